internal import Glibc
internal import QuorateContracts
internal import QuoratePluginHost
internal import QuoratePluginMessages
internal import QuorateTesting

extension PluginTrial {
  private static let leakTitle = "it leaks no memory and no file descriptors"

  /// Growth in this many consecutive rounds counts as a leak.
  private static let rounds = 8

  /// Runs rounds of calls until a round shows no growth.
  @Sendable func leaks() async -> TrialCheck {
    if kind == .transport, host == nil { return withoutHost(Self.leakTitle) }
    let box = CarrierBox()
    let remote = remote(in: box)
    let check: TrialCheck
    do {
      let ask = try await question(remote)
      let time = try await ContinuousClock().measure { try await ask() }
      // A slow plugin gets fewer calls: a round takes ten seconds.
      let most = kind == .certIssuer ? requestCount.map { $0 / smallBatchSize } ?? 150 : 150
      let calls = max(10, min(150, most, Int(Duration.seconds(10) / max(time, .microseconds(1)))))
      var usages: [ProcessUsage] = []
      repeat {
        for _ in 0..<calls { try await ask() }
        guard let usage = box.process.flatMap(ProcessUsage.init) else {
          await remote.close()
          return .skipped(Self.leakTitle, "it runs in this process, so its memory cannot be measured")
        }
        usages.append(usage)
      } while usages.count < 3 || usages.count < Self.rounds && !Self.growth(usages, calls: calls).isEmpty
      check = Self.judge(usages, calls: calls)
    } catch let error as PluginError { check = .failed(Self.leakTitle, [error.why], fix: error.fix) } catch {
      check = .failed(Self.leakTitle, [Self.words(error)], fix: "")
    }
    await remote.close()
    return check
  }

  /// A request of this kind to send repeatedly.
  private func question(_ remote: RemotePlugin) async throws -> () async throws -> Void {
    switch kind {
    case .certIssuer:
      let batch = try await smallBatch(asIssuer(remote))
      // A new request each time: a run never asks twice for the same approval.
      return { _ = try await asIssuer(remote).issue(batch) }
    case .serviceManager, .manifestWriter:
      guard let member = MemberFixture.member() else { return {} }
      if kind == .serviceManager { return { _ = try await asServiceManager(remote).probes(for: member) } }
      return { _ = try await asManifestWriter(remote).probes(for: member) }
    case .snapshotStore:
      let store = RemoteSnapshotStore(remote)
      return { _ = try await Self.started(store) }
    case .transport:
      guard let host else { return {} }
      let transport = RemoteTransport(remote)
      let opened = try await transport.open(OpenRequest(name: host.name, endpoint: host.endpoint))
      return {
        _ = try await transport.run(
          RunRequest(command: FixedCommand(shell: "echo done"), timeoutSeconds: 60), on: opened.connection)
      }
    }
  }

  /// How many bytes a garbage-collected program may allocate before its first collection, which a few calls never
  /// trigger.
  private static let uncollected = 16 << 20

  /// What grew in every round, one sentence each. An allocator grows now and then, per thread; a leak per call never
  /// stops growing.
  private static func growth(_ usages: [ProcessUsage], calls: Int) -> [String] {
    var found: [String] = []
    let growth = zip(usages, usages.dropFirst()).map { $1.bytes - $0.bytes }
    let isEnough = calls >= 100 || growth.reduce(0, +) > uncollected
    if isEnough, growth.allSatisfy({ $0 > calls * 1024 }) {
      found.append("its memory grows by about \((growth.last ?? 0) / calls / 1024) KiB with every call")
    }
    let files = usages.compactMap(\.files)
    // It may reach its limit of open files before the last round.
    if files.count == usages.count, let first = files.first, let last = files.last, last - first >= max(8, calls / 2) {
      found.append("it has \(last) files open, more with every call")
    }
    return found
  }

  private static func judge(_ usages: [ProcessUsage], calls: Int) -> TrialCheck {
    let notes = growth(usages, calls: calls)
    guard notes.isEmpty else {
      return .failed(
        leakTitle, notes,
        fix: "free what a call used once it is over; run the plugin under valgrind or with -fsanitize=address")
    }
    // Only root can inspect a library's process, because it may hold secrets.
    let uncounted = usages.contains { $0.files == nil } ? ["open files were not counted: only root can see them"] : []
    return .passed(leakTitle, ["\(calls * usages.count) calls, \((usages.last?.bytes ?? 0) >> 20) MiB"] + uncounted)
  }
}

/// A process's resource usage.
struct ProcessUsage {
  /// Its private resident memory, in bytes.
  let bytes: Int
  /// Its open descriptors; nil if only root can count them.
  let files: Int?

  init?(process: Int32) {
    guard let statistics = KernelFile.text("/proc/\(process)/statm") else { return nil }
    let pages = statistics.split(separator: " ").compactMap { Int($0) }
    guard pages.count > 2 else { return nil }
    bytes = (pages[1] - pages[2]) * Int(getpagesize())
    if let folder = opendir("/proc/\(process)/fd") {
      var count = 0
      while readdir(folder) != nil { count += 1 }
      closedir(folder)
      files = count
    } else {
      files = nil
    }
  }
}

extension ProcessUsage {
  /// A process's peak memory, in bytes; nil if it has exited.
  static func peak(process: Int32) -> Int? {
    let line = KernelFile.text("/proc/\(process)/status")?.split(separator: "\n").first { $0.hasPrefix("VmHWM:") }
    return line.flatMap { Int($0.filter(\.isNumber)) }.map { $0 << 10 }
  }
}

/// Files in `/proc`, which report a size of 0.
private enum KernelFile {
  static func text(_ path: String) -> String? {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    guard let bytes = FileDescriptors.read(4096, from: descriptor), !bytes.isEmpty else { return nil }
    return String(decoding: bytes, as: UTF8.self)
  }
}

internal import Glibc
internal import QuorateContracts
internal import QuoratePluginHost
internal import QuoratePluginMessages
internal import QuorateTesting

extension PluginTrial {
  private static let leakTitle = "it keeps no memory and no open files of calls that are over"

  /// After how many rounds something that grew in each is a leak.
  private static let rounds = 8

  /// Rounds of calls, until there was one in which nothing grew.
  @Sendable func leaks() async -> TrialCheck {
    if kind == .transport, host == nil { return withoutHost(Self.leakTitle) }
    let box = CarrierBox()
    let remote = remote(in: box)
    let check: TrialCheck
    do {
      let ask = try await question(remote)
      let time = try await ContinuousClock().measure { try await ask() }
      // A plugin that takes long for each is asked less often: ten seconds a round.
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

  /// A question of the kind, to be asked again and again.
  private func question(_ remote: RemotePlugin) async throws -> () async throws -> Void {
    switch kind {
    case .certIssuer:
      let batch = try await smallBatch(asIssuer(remote))
      // A new one each time: an approval is not asked for twice in a run.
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

  /// What a program with a garbage collector may take before the first collection, in bytes: few calls never come to it.
  private static let uncollected = 16 << 20

  /// What grew in every round, a sentence each. An allocator takes some more now and then, for each thread by itself; what is
  /// kept of each call never stops growing.
  private static func growth(_ usages: [ProcessUsage], calls: Int) -> [String] {
    var found: [String] = []
    let growth = zip(usages, usages.dropFirst()).map { $1.bytes - $0.bytes }
    let isEnough = calls >= 100 || growth.reduce(0, +) > uncollected
    if isEnough, growth.allSatisfy({ $0 > calls * 1024 }) {
      found.append("its memory grows by about \((growth.last ?? 0) / calls / 1024) KiB with every call")
    }
    let files = usages.compactMap(\.files)
    // It may come to the number that it may have open before the last round.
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
    // The process of a library can be looked into by root alone, as it may hold secrets.
    let uncounted = usages.contains { $0.files == nil } ? ["open files were not counted: only root can see them"] : []
    return .passed(leakTitle, ["\(calls * usages.count) calls, \((usages.last?.bytes ?? 0) >> 20) MiB"] + uncounted)
  }
}

/// How much a process has.
struct ProcessUsage {
  /// Bytes of memory that are its own and present.
  let bytes: Int
  /// Open descriptors; nil if only root may know.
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
  /// The most memory that a process has had so far, in bytes; nil: it is gone.
  static func peak(process: Int32) -> Int? {
    let line = KernelFile.text("/proc/\(process)/status")?.split(separator: "\n").first { $0.hasPrefix("VmHWM:") }
    return line.flatMap { Int($0.filter(\.isNumber)) }.map { $0 << 10 }
  }
}

/// Files of the kernel, which say that they are empty until they are read.
private enum KernelFile {
  static func text(_ path: String) -> String? {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    var bytes = [UInt8](repeating: 0, count: 4096)
    let count = read(descriptor, &bytes, bytes.count)
    return count > 0 ? String(decoding: bytes[..<count], as: UTF8.self) : nil
  }
}

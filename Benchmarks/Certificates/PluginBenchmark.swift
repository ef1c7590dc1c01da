internal import Glibc
internal import OpenSSLIssuer
internal import QuorateCore
internal import QuoratePluginHost
internal import QuoratePluginMessages
internal import Synchronization

/// What it costs that an issuer is loaded from outside: one call, and the certificates of many members, by each carrier.
struct PluginBenchmark {
  /// Where the libraries are.
  let folder: String
  /// An issuer that is a program.
  let executable: String

  /// The plugin in a process of its own, once it was started.
  private let child = StartedChild()

  /// Makes a benchmark.
  init(folder: String, executable: String) {
    self.folder = folder
    self.executable = executable
  }

  /// Each way to an issuer, by the name that its samples have.
  private func ways() async throws -> [(name: String, issuer: any CertIssuer)] {
    let library = folder + "/libquorate-openssl.so"
    func remote(_ start: @escaping RemotePlugin.Start) -> any CertIssuer {
      RemoteCertIssuer(
        RemotePlugin(
          name: "bench", setup: PluginSetup(kind: .certIssuer, settings: .object([:]), baseFolder: "/"), start: start))
    }
    let executable = executable
    return [
      ("linked", OpenSSLIssuer()),
      (
        "process",
        remote { () throws(PluginFault) in
          try await InProcessCarrier.start(library: library, kind: .certIssuer, hostVersion: "0.1.0") { _ in }
        }
      ),
      (
        "child",
        remote { [child] () throws(PluginFault) in
          let carrier = try await ChildCarrier.start(library: library, kind: .certIssuer, hostVersion: "0.1.0") { _ in }
          child.process.store(carrier.processID, ordering: .relaxed)
          return carrier
        }
      ),
      (
        "executable",
        remote { () throws(PluginFault) in
          try await ExecutableCarrier.start(
            executable: PluginFile(path: executable), kind: .certIssuer, hostVersion: "0.1.0"
          ) { _ in }
        }
      ),
    ]
  }

  /// Prints, for each way, `call-NAME SECONDS` for one call of a thousand in a row, and `start-NAME SECONDS` for the first.
  func calls() async throws {
    let now = Instant(secondsSinceEpoch: Int64(time(nil)))
    let profile = AuthorityProfile(
      commonName: "etcd-ca", commonNameIsSAN: true, keyAlgorithm: .ecdsaP256, notBefore: now,
      notAfter: now.advanced(bySeconds: 86_400))
    let existing = try await OpenSSLIssuer().authority(AuthorityRequest(existing: nil, profile: profile)).material
    // Which CA? The answer takes no more than reading a certificate and a key.
    let request = AuthorityRequest(existing: existing, profile: profile)
    for (name, issuer) in try await ways() {
      let first = try await CertificateBenchmark.milliseconds { _ = try await issuer.authority(request) }
      print("start-\(name) \(first / 1000)")
      let all = try await CertificateBenchmark.milliseconds {
        for _ in 0..<1000 { _ = try await issuer.authority(request) }
      }
      print("call-\(name) \(all / 1_000_000)")
    }
  }

  /// How many members' certificates are asked for at once.
  private static let batch = 50

  /// Prints, for each way by a library, `whole-NAME SECONDS` for keys, requests, certificates and their checks, as a run
  /// makes them; `cpu-NAME SECONDS`, the processor time of this process and the child's; and `ratio-NAME TIMES`, how much
  /// longer it took than linked in.
  ///
  /// The ways take turns after every batch, a fraction of a second each: a machine that is slower for a while is slower for
  /// all of them.
  func certificates(members: Int, rounds: Int) async throws {
    let cluster = try Cluster(.ecdsaP256, members: min(members, Self.batch))
    let ways = try await ways().dropLast()
    // The first call starts a process, however many certificates there are.
    for way in ways { _ = try await cluster.makeCertificates(by: way.issuer) }
    for _ in 0..<rounds {
      var whole = [Double](repeating: 0, count: ways.count)
      var processor = whole
      for batch in 0..<max(1, members / Self.batch) {
        for turn in 0..<ways.count {
          // Who comes first changes too.
          let way = (turn + batch) % ways.count
          let before = processorTime()
          whole[way] += try await CertificateBenchmark.milliseconds {
            _ = try await cluster.makeCertificates(by: ways[way].issuer)
          }
          processor[way] += processorTime() - before
        }
      }
      for (way, name) in ways.map(\.name).enumerated() {
        print("whole-\(name) \(whole[way] / 1000)")
        print("cpu-\(name) \(processor[way])")
        if way > 0 { print("ratio-\(name) \(whole[way] / whole[0])") }
      }
    }
  }

  /// Seconds that this process and the child have used.
  private func processorTime() -> Double {
    var time = timespec()
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time)
    let own = Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
    guard let file = fopen("/proc/\(child.process.load(ordering: .relaxed))/stat", "r") else { return own }
    defer { fclose(file) }
    var line = [CChar](repeating: 0, count: 1024)
    guard fgets(&line, 1024, file) != nil else { return own }
    let text = String(decoding: line.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    // proc(5): utime and stime are the fields 14 and 15, the twelfth and thirteenth behind the name.
    let fields = text[(text.lastIndex(of: ")") ?? text.startIndex)...].split(separator: " ").compactMap { Double($0) }
    return own + (fields.count > 11 ? fields[10] + fields[11] : 0) / Double(sysconf(Int32(_SC_CLK_TCK)))
  }
}

/// The process of a plugin.
private final class StartedChild: Sendable {
  let process = Atomic<Int32>(0)
}

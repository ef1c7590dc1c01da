internal import Glibc
internal import QuorateCore
internal import QuorateEtcd
internal import QuorateProcesses

/// The etcd of a trial: one member on this machine's loopback address. Only the trial has a certificate that it accepts.
struct TrialEtcd: Sendable {
  let folder: TrialFolder
  let programs: EtcdPrograms
  let credentials: TrialCredentials
  private let files: (certificate: String, key: String, authority: String)

  /// How long etcd may take to read a large database, in seconds, and one of its answers.
  private static let patience = 3600

  /// Writes what etcd needs to the trial's folder.
  init(folder: TrialFolder, programs: EtcdPrograms, credentials: TrialCredentials) throws(RunFailure) {
    (self.folder, self.programs, self.credentials) = (folder, programs, credentials)
    files = (
      try folder.write(SecretBytes(credentials.certificate), to: "etcd.crt"),
      try folder.write(credentials.key, to: "etcd.key"),
      try folder.write(SecretBytes(credentials.authority), to: "ca.crt")
    )
  }

  /// Restores a snapshot.
  ///
  /// - Parameter snapshot: Its file in the trial's folder, in plain text. It stays.
  /// - Throws: ``RunFailure``, with the code `snapshot.not-proven` if it cannot be restored.
  func restore(_ snapshot: String) async throws(RunFailure) {
    // The script takes its snapshot away when it is done.
    guard link(snapshot, "\(data).db") == 0 else {
      throw .noTrial("the snapshot cannot be restored here", why: String(cString: strerror(errno)), fix: "try again")
    }
    // The address for other members, of which there will be none.
    let url = "https://127.0.0.1:2380"
    let run = try await programs.restore("prepare", ["trial", "trial=\(url)", "trial", url, "-", ""], for: folder)
    guard run.ending != .ended(.exited(0)) else { return }
    throw Self.failure(of: run, "the snapshot cannot be restored")
  }

  /// Starts etcd with what was restored, until the body has ended.
  ///
  /// - Parameter body: Called when etcd serves.
  /// - Throws: ``RunFailure``, with the code `snapshot.not-proven` if etcd does not start with it.
  func serve<Value: Sendable>(
    _ body: (EtcdClient) async throws(RunFailure) -> Value
  ) async throws(RunFailure) -> Value {
    // Another program may take a port after it was found free, and before etcd listens on it.
    for _ in 0..<4 {
      guard let client = LoopbackPort.free(), let peer = LoopbackPort.free(), client != peer else { continue }
      let program = try TrialProgram(
        words(client: client, peer: peer), searchPath: programs.searchPath, seconds: 86_400, for: folder)
      let etcd = EtcdClient(
        endpoint: NetworkEndpoint(address: .loopbackV4, port: client), host: "the trial's etcd",
        credentials: credentials.client, timeoutSeconds: Double(Self.patience)
      ) { () async throws(TransportError) in try await LoopbackPort.connect(to: client) }
      let result: Result<Value, RunFailure>
      do throws(RunFailure) {
        try await awaitService(of: etcd, program)
        result = .success(try await body(etcd))
      } catch {
        // If it ended meanwhile, that is why.
        let run = Task.isCancelled ? nil : program.run
        result = .failure(run.map { Self.failure(of: $0, "etcd does not run with what was restored") } ?? error)
      }
      await etcd.close()
      let isPortTaken = program.run?.lastWords.contains("address already in use") == true
      await program.end()
      if isPortTaken, case .failure = result { continue }
      return try result.get()
    }
    throw .noTrial("etcd finds no free port on 127.0.0.1", why: "other programs took them", fix: "try again")
  }

  private var data: String { "\(folder.path)/quorate-restore-\(EtcdPrograms.id)" }

  private func words(client: UInt16, peer: UInt16) -> [String] {
    let (clients, peers) = ("https://127.0.0.1:\(client)", "https://127.0.0.1:\(peer)")
    return [
      programs.etcd, "--name", "trial", "--data-dir", data, "--listen-client-urls", clients, "--advertise-client-urls",
      clients, "--listen-peer-urls", peers, "--cert-file", files.certificate, "--key-file", files.key,
      "--trusted-ca-file", files.authority, "--client-cert-auth", "--peer-cert-file", files.certificate,
      "--peer-key-file", files.key, "--peer-trusted-ca-file", files.authority, "--peer-client-cert-auth",
    ]
  }

  private func awaitService(of etcd: EtcdClient, _ program: TrialProgram) async throws(RunFailure) {
    let clock = ContinuousClock()
    let end = clock.now + .seconds(Self.patience)
    while true {
      do throws(EtcdError) { return try await etcd.health() } catch {
        if Task.isCancelled { throw .cancelledTrial }
        if program.run != nil { throw .notProven("etcd does not start") }
        // It serves, and will not let itself be read: one that was found corrupt, for example.
        if error.code == .refused, !error.isRetryable { throw .notProven("etcd cannot be read: \(error.why)") }
        guard clock.now < end else {
          throw .noTrial(
            "the trial's etcd does not serve", why: error.why, fix: "try again when this machine is less busy")
        }
      }
      // It listens after some tenths of a second, and reads its data then.
      try? await Task.sleep(for: .milliseconds(50))
    }
  }

  private static func failure(of run: ProgramRun, _ what: String) -> RunFailure {
    if let cause = run.outerCause {
      return .noTrial(
        "the trial was cut short", why: cause,
        fix: "check this machine's memory and disk, then run the same command again")
    }
    return .notProven("\(what): \(run.lastWords)")
  }
}

extension RunFailure {
  /// The failure for a snapshot that did not pass.
  static func notProven(_ why: String) -> RunFailure {
    RunFailure(
      code: .snapshotNotProven, what: "the snapshot is not proven", why: why,
      fix: "take another one and prove it: quorate snapshot save, then quorate snapshot prove")
  }
}

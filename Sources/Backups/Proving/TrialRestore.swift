internal import Glibc
internal import QuorateCore
internal import QuorateEtcd

/// Restores a snapshot into an etcd of its own, and compares what that etcd serves with the snapshot's file.
struct TrialRestore: Sendable {
  let folder: TrialFolder
  let programs: EtcdPrograms
  let report: BackupReport

  /// What etcd said.
  private struct Served: Sendable {
    var answer: SnapshotProof.Answer
    /// The revision up to which it dropped history before it made the hash.
    var compacted: Int64
    /// How long it took until it served.
    var seconds: Double
  }

  /// - Parameter path: The snapshot in plain text, in the trial's folder.
  /// - Throws: ``RunFailure``, with the code `snapshot.not-proven` if the snapshot is the cause.
  func run(_ path: String, _ checked: CheckedSnapshot, _ proof: inout SnapshotProof) async throws(RunFailure) {
    proof.etcdVersion = programs.version.description
    let file = try SnapshotInput.open(path)
    defer { close(file) }
    // The file's own keys are read while etcd's tool restores it.
    async let expected = DetachedThread.value {
      Result { () throws(RunFailure) in try RestoredKeys(of: file, checked.pages, scratch: folder.path) }
    }
    let served: Result<Served, RunFailure>
    do throws(RunFailure) { served = .success(try await serve(path, at: checked.contents.lastRevision)) } catch {
      served = .failure(error)
    }
    let keys = await expected ?? .failure(.noThread)
    let said = try served.get()
    (proof.answer, proof.restoreSeconds) = (said.answer, said.seconds)
    report(.step("Compare \(said.answer.keys) keys with the snapshot"))
    let differences = try await DetachedThread.run { () throws(RunFailure) in
      try Self.differences(between: said, try keys.get())
    }
    guard differences.isEmpty else { throw .notProven(differences.joined(separator: "; ")) }
  }

  private func serve(_ path: String, at revision: Int64) async throws(RunFailure) -> Served {
    let credentials = try await TrialCredentials.make(at: Instant(secondsSinceEpoch: Int64(time(nil))))
    let member = try TrialEtcd(folder: folder, programs: programs, credentials: credentials)
    report(.step("Restore it into an etcd \(programs.version) of its own"))
    let start = ContinuousClock.now
    try await member.restore(path)
    return try await member.serve { etcd throws(RunFailure) -> Served in
      try await ask(etcd, at: revision, after: (ContinuousClock.now - start).roundedSeconds)
    }
  }

  /// Asks etcd for all that the snapshot can be compared with.
  private func ask(
    _ etcd: EtcdClient, at revision: Int64, after seconds: Double
  ) async throws(RunFailure) -> Served {
    let status: EtcdMemberStatus
    do throws(EtcdError) { status = try await etcd.status() } catch { throw Self.unreadable(error) }
    guard status.revision >= revision else {
      throw .notProven("etcd has revision \(status.revision), and the snapshot \(revision)")
    }
    do throws(EtcdError) {
      // Leases end while this goes on, and their keys with them. That makes new revisions, which do not count.
      let keys = try await etcd.keys(at: revision, reading: 10)
      let hash: EtcdHash
      do throws(EtcdError) { hash = try await etcd.hashKV(revision: revision) } catch {
        // Older versions do not hash up to the very revision that was compacted, but for the latest one they do.
        guard error.refusal?.message.contains("compacted") == true else { throw error }
        hash = try await etcd.hashKV()
      }
      return Served(
        answer: SnapshotProof.Answer(revision: revision, keys: keys.count, hash: hash.hash),
        compacted: hash.compactRevision ?? -1, seconds: seconds)
    } catch { throw Self.unreadable(error) }
  }

  private static func unreadable(_ error: EtcdError) -> RunFailure {
    if Task.isCancelled { return .cancelledTrial }
    guard error.code == .refused else {
      return .noTrial("the trial's etcd does not answer", why: error.why, fix: "run the same command again")
    }
    return .notProven("etcd cannot be read: \(error.why)")
  }

  /// Blocks.
  private static func differences(between served: Served, _ keys: RestoredKeys) throws(RunFailure) -> [String] {
    let answer = served.answer
    var differences: [String] = []
    if keys.count != answer.keys { differences.append("etcd has \(answer.keys) keys, and the snapshot \(keys.count)") }
    let hash = try keys.hash(compactedAt: served.compacted)
    if hash != answer.hash, try keys.hash(compactedAt: served.compacted, countsLastDeletion: true) != answer.hash {
      differences.append(
        "the hash of etcd's keys is \(String(answer.hash, radix: 16)), and the snapshot's \(String(hash, radix: 16))")
    }
    return differences
  }
}

extension Duration {
  /// In seconds, to the millisecond.
  var roundedSeconds: Double { (self / .milliseconds(1)).rounded() / 1000 }
}

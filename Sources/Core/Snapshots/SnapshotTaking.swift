internal import Synchronization

/// A snapshot that was taken from a member.
public struct TakenSnapshot: Sendable, Hashable {
  /// The member's host.
  public var host: String
  /// The member's status just before.
  public var status: EtcdMemberStatus
  /// The ids of the clusters that this one replaced through restores; nil if none are known.
  public var formerClusterIDs: [String]?
  /// Why the latest acknowledged writes may be missing: the member could not serve a read that needs a quorum. Nil:
  /// nothing is missing.
  public var behind: String?
  /// Its size and checksum.
  public var snapshot: EtcdSnapshot
  /// Its contents.
  public var contents: SnapshotContents
  /// The peer URLs of the configuration's hosts.
  var peerURLs: [String]?
  /// The clusters that this one is a copy of.
  var sources: [FormerCluster]?
}

/// Takes a snapshot of a member from the operator's machine.
struct SnapshotTaking: Sendable {
  let settings: RunSettings

  func take(_ session: HostSession, to descriptor: Int32) async throws(RunFailure) -> TakenSnapshot {
    let host = session.host
    let reader = SnapshotReader()
    let report = settings.report
    do {
      let progress = SnapshotProgress { received, total in
        report(.snapshotReceived(host: host.name, received: received, total: total))
      }
      let own = try await record(session)
      return try await MemberAccess(makeClient: settings.etcdClients).call(session) { client in
        let status = try await client.status()
        var behind: String?
        // After a read that needs a quorum, a member has applied everything acknowledged before (etcd `v3_server.go`,
        // `linearizableReadNotify`). A snapshot contains everything applied.
        do throws(EtcdError) { try await client.health() } catch { behind = error.why }
        let snapshot = try await client.snapshot(to: descriptor, reader: reader, progress: progress.take)
        let contents = try contents(of: reader, client, host)
        let former = own?.clusterID == status.clusterID.description ? own?.formerClusters : nil
        let sources = former?.filter { $0.isSource == true } ?? []
        return TakenSnapshot(
          host: host.name, status: status, formerClusterIDs: former?.filter { $0.isSource != true }.map(\.clusterID),
          behind: behind, snapshot: snapshot,
          contents: contents, peerURLs: settings.spec.hosts.map(\.peerURL), sources: sources.isEmpty ? nil : sources)
      }
    } catch let error as EtcdError {
      throw RunFailure(error, of: host)
    } catch { throw RunFailure(error, doing: "take a snapshot of the member on", host: host) }
  }

  /// The host's record of its member's identity.
  private func record(_ session: HostSession) async throws -> MemberRecord? {
    let path = session.host.layout.memberRecord
    let answer = try await session.perform([.files(limit: Probe.fileLimit, paths: [path])], timeoutSeconds: 30)
    guard case .files(let found)? = answer.replies.first, let content = found[path]?.content else { return nil }
    return MemberRecord(json: answer.content(content))
  }

  /// Takes a snapshot into a new file in a folder, and creates the folder if it is missing.
  func keep(_ session: HostSession, in folder: String) async throws(RunFailure) -> (path: String, SnapshotRecord) {
    let (cluster, now) = (settings.spec.name, Instant(secondsSinceEpoch: Int64(settings.wallClock())))
    SnapshotFile.makeFolders(folder)
    let (file, date) = try await SnapshotFile.dated(now, clock: settings.clock) {
      "\(folder)/\(SnapshotFile.name(of: cluster, at: $0))"
    }
    let record: SnapshotRecord
    do throws(RunFailure) {
      let taken = try await take(session, to: file.descriptor)
      record = SnapshotRecord(taken, cluster: cluster, at: date, through: nil, storedBytes: file.size)
    } catch {
      let cause = file.writeFailure() ?? error
      file.discard()
      throw cause
    }
    try await DetachedThread.run { () throws(RunFailure) in try file.commit(record) }
    return (file.path, record)
  }

  private func contents(
    of reader: SnapshotReader, _ client: any EtcdAccess, _ host: HostSpec
  ) throws(EtcdError) -> SnapshotContents {
    do throws(SnapshotFault) { return try reader.finish() } catch {
      throw EtcdError(.snapshotFailed, member: host.name, call: "snapshot save", why: error.why)
    }
  }
}

extension RunFailure {
  /// The failure for a snapshot that could not be taken.
  fileprivate init(_ error: EtcdError, of host: HostSpec) {
    let code = error.code == .cancelled ? FindingCode.transportCancelled.rawValue : "etcd.\(error.code.rawValue)"
    self.init(
      host: host.name, code: code, what: "cannot take a snapshot of \(host.name)'s member", why: error.why,
      fix: error.fix.isEmpty ? "see `quorate status`; to ask another member, add --from HOST" : error.fix)
  }
}

/// Reports the progress of a snapshot at its beginning, at every twentieth, and at its end.
private final class SnapshotProgress: Sendable {
  private let tell: @Sendable (Int64, Int64) -> Void
  private let told = Mutex<Int64>(-1)

  init(_ tell: @escaping @Sendable (Int64, Int64) -> Void) { self.tell = tell }

  func take(_ received: Int64, _ remaining: Int64) {
    let total = received + remaining
    let part = total > 0 ? received * 20 / total : 20
    let before = told.withLock { told in
      defer { told = max(told, part) }
      return told
    }
    if before < 0 { tell(0, total) }
    if part > max(0, before) { tell(received, total) }
  }
}

extension ClusterHealth {
  /// The hosts whose members can provide a snapshot, best first: healthy followers, to spare the leader; then the
  /// leader; then members that answer but are not healthy; last, those whose hashes differ from the majority's.
  /// Learners are left out, since they may not have everything yet.
  public func snapshotSources(_ observation: ClusterObservation) -> [String] {
    let answering = observation.members.filter { $0.status?.isLearner == false }
    let odd = observation.oddMembers
    let rank = { (member: MemberObservation) in
      odd.contains(member.host) ? 3 : !member.health.isHealthy ? 2 : member.memberID == self.leaderID ? 1 : 0
    }
    return (0...3).flatMap { wanted in answering.filter { rank($0) == wanted }.map(\.host) }
  }
}

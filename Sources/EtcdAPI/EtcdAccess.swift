/// What Core needs from an etcd client: the calls to one member's client endpoint. The module Etcd implements it with
/// libcurl; Core itself links no library.
///
/// **Who calls it.** The runner, if a host cannot ask its own member: the host has neither curl nor openssl, or the
/// member's JSON gateway accepts no calls (etcd's authentication is on, or the gateway is off). This concerns the
/// survey, the health gate, and the ids of members after founding. Hashes that are to be compared are always read
/// this way. All other questions are asked on the host, as part of the survey (``EtcdProbe``). Calls that change a
/// cluster are made for steps of a plan (``EtcdChange``), under the hosts' locks.
///
/// **Order.** Calls to one member are carried out one after the other on one connection. Each has a timeout.
///
/// **Cancellation.** A call whose task is cancelled throws ``EtcdError/Code/cancelled`` promptly. A requested change
/// may have been made anyway; ``EtcdError/mayHaveHappened`` says so.
///
/// **Errors.** ``EtcdError``. If an idle connection turns out to be lost, the client retries a read once. It never
/// retries a change.
public protocol EtcdAccess: Sendable {
  /// The members, as this member knows them.
  ///
  /// - Parameter linearizable: Whether the list must be at least as new as the call, which needs a quorum.
  func memberList(linearizable: Bool) async throws(EtcdError) -> EtcdMemberList
  /// The member's status, as it reports it.
  func status() async throws(EtcdError) -> EtcdMemberStatus
  /// Whether the member serves a linearizable read, like `etcdctl endpoint health`.
  func health() async throws(EtcdError)
  /// Whether any key begins with a prefix. Needs a quorum.
  func holdsKeys(beginningWith prefix: String) async throws(EtcdError) -> Bool
  /// The first keys from one key up to, but not including, another, as this member has them. Needs no quorum. Clients
  /// without this call throw.
  func keys(from first: String, to end: String, limit: Int64) async throws(EtcdError) -> [[UInt8]]
  /// The active alarms.
  func alarms() async throws(EtcdError) -> [EtcdAlarm]
  /// Clears an alarm. etcd raises it again if the cause is still there.
  func disarm(_ alarm: EtcdAlarm) async throws(EtcdError)
  /// The hash of the member's key-value store up to a revision; 0: the newest.
  func hashKV(revision: Int64) async throws(EtcdError) -> EtcdHash
  /// Makes another member the leader. Only the current leader can do this.
  func moveLeader(to member: EtcdID) async throws(EtcdError)
  /// Adds a member. A learner has no vote.
  ///
  /// - Returns: The new member, and the list that includes it.
  func addMember(peerURLs: [String], asLearner: Bool) async throws(EtcdError) -> (EtcdMember, EtcdMemberList)
  /// Gives a learner a vote. etcd refuses until the learner has caught up.
  func promote(_ member: EtcdID) async throws(EtcdError)
  /// Removes a member.
  func remove(_ member: EtcdID) async throws(EtcdError)
  /// Changes the URLs at which the other members reach one.
  func updateMember(_ member: EtcdID, peerURLs: [String]) async throws(EtcdError)
  /// Frees unused space in the member's database file. The member serves nothing meanwhile.
  func defragment() async throws(EtcdError)
  /// Drops all history before a revision, in the whole cluster.
  func compact(revision: Int64) async throws(EtcdError)
  /// Whether etcd's own authentication is on.
  func isAuthenticationEnabled() async throws(EtcdError) -> Bool
  /// Checks whether the cluster can be downgraded to a version of etcd, allows it, or cancels it (`etcdctl
  /// downgrade`). Clients without this call throw.
  ///
  /// - Parameter version: The version to go back to: one minor version below the cluster's. `cancel` ignores it.
  /// - Returns: The cluster's current version, as etcd writes it.
  func downgrade(_ action: EtcdDowngradeAction, to version: Version) async throws(EtcdError) -> String
  /// Carries out a transaction. Clients without this call throw.
  ///
  /// - Throws: ``EtcdError``. A transaction that writes may have been carried out anyway;
  ///   ``EtcdError/mayHaveHappened`` says so.
  func transaction(_ transaction: EtcdTransaction) async throws(EtcdError) -> EtcdTransactionAnswer
  /// Writes a snapshot of the member's database with its checksum at the end, and verifies that checksum.
  ///
  /// - Parameters:
  ///   - descriptor: The file or pipe to write to. The caller keeps it.
  ///   - reader: Inspects the bytes as they pass.
  ///   - progress: Called after each piece with the bytes written and the bytes left.
  func snapshot(
    to descriptor: Int32, reader: SnapshotReader?, progress: (@Sendable (Int64, Int64) -> Void)?
  ) async throws(EtcdError) -> EtcdSnapshot
  /// Makes a TLS handshake on a separate connection and returns the certificates that the member showed: the proof
  /// that a renewed certificate is in use.
  ///
  /// - Parameter verifying: Whether to fail for a certificate that this client does not trust.
  func servedCertificate(verifying: Bool) async throws(EtcdError) -> ServedCertificate
  /// Makes all the calls that an observation needs. A call that fails is recorded in it.
  ///
  /// - Parameters:
  ///   - host: The host whose member this is.
  ///   - hashRevision: The revision to hash up to; nil: no hash.
  func observe(_ host: HostSpec, hashRevision: Int64?) async -> MemberObservation
  /// Closes the connection and ends every call in progress.
  func close() async
}

extension EtcdAccess {
  /// For clients written before this call existed. With authentication on, a member refuses a read that comes without
  /// a user name.
  public func isAuthenticationEnabled() async throws(EtcdError) -> Bool {
    do {
      try await health()
      return false
    } catch {
      guard let refusal = error.refusal else { throw error }
      return refusal.message.contains("user name is empty")
    }
  }

  /// For clients written before this call existed: throws.
  public func keys(from first: String, to end: String, limit: Int64) async throws(EtcdError) -> [[UInt8]] {
    throw EtcdError(.internal, member: "the member", call: "get", why: "this client does not offer the call")
  }

  /// For clients written before this call existed: throws.
  public func downgrade(_ action: EtcdDowngradeAction, to version: Version) async throws(EtcdError) -> String {
    throw EtcdError(
      .internal, member: "the member", call: "downgrade \(action.rawValue)", why: "this client does not offer the call")
  }
}

/// Opens a connected stream socket to a member's client endpoint, as ``Transport/stream(to:on:)`` does; the caller
/// owns the descriptor. It is called again if the earlier stream has ended.
public typealias EtcdStream = @Sendable () async throws(TransportError) -> Int32

/// Makes a client for a host's member. It connects at the first call.
public typealias EtcdClientFactory = @Sendable (HostSpec, EtcdCredentials, @escaping EtcdStream) -> any EtcdAccess

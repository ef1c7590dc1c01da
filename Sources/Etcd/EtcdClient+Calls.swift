internal import FoundationEssentials
public import QuorateContracts
public import QuorateEtcdAPI

// Each call has a path for the JSON gateway, and a method and fields from etcd's `rpc.proto` for gRPC.

extension EtcdClient: EtcdAccess {
  /// The members, as this member knows them (`/v3/cluster/member/list`).
  ///
  /// - Parameter linearizable: Whether the list must be at least as new as the call. Since 3.5, etcd asks a quorum for
  ///   that. With older versions, a linearizable read is made first; after it, the member has applied everything that
  ///   came before.
  public func memberList(linearizable: Bool = false) async throws(EtcdError) -> EtcdMemberList {
    if linearizable { try await health() }
    let request = EtcdRequest().with(1, "linearizable", linearizable)
    return try await ask(
      EtcdCall("member list", "/v3/cluster/member/list", "Cluster/MemberList", request, EtcdResponses.memberList))
  }

  /// The member's status as it reports it (`/v3/maintenance/status`).
  public func status() async throws(EtcdError) -> EtcdMemberStatus {
    try await ask(
      EtcdCall("endpoint status", "/v3/maintenance/status", "Maintenance/Status", .init(), EtcdResponses.status))
  }

  /// Whether the member serves a linearizable read: a range over the key `health`, which does not have to exist.
  public func health() async throws(EtcdError) {
    do {
      _ = try await ask(Self.range(key: Array("health".utf8), call: "endpoint health"), explains: false)
    } catch  where error.refusal?.code == 7 {
      // "Permission denied" comes only after consensus, so the member is healthy (etcdctl's `ep_command.go` agrees).
    }
  }

  /// Whether any key begins with a prefix. Reads at most one key, without its value.
  public func holdsKeys(beginningWith prefix: String) async throws(EtcdError) -> Bool {
    let key = Array(prefix.utf8)
    // The first key after all those with this prefix (etcd's `clientv3.GetPrefixRangeEnd`).
    let end = key.last.map { key.dropLast() + [$0 + 1] } ?? [0]
    return try await !range(key: key, end: end, limit: 1).pairs.isEmpty
  }

  /// The first keys from one key up to, but not including, another, as this member has them.
  public func keys(from first: String, to end: String, limit: Int64) async throws(EtcdError) -> [[UInt8]] {
    try await range(key: Array(first.utf8), end: Array(end.utf8), limit: limit, serializable: true).pairs.map(\.key)
  }

  /// The active alarms (`/v3/maintenance/alarm`).
  public func alarms() async throws(EtcdError) -> [EtcdAlarm] {
    // The default action is GET.
    try await ask(
      EtcdCall("alarm list", "/v3/maintenance/alarm", "Maintenance/Alarm", .init(), EtcdResponses.alarms))
  }

  /// Clears an alarm. etcd raises it again if the cause is still there.
  public func disarm(_ alarm: EtcdAlarm) async throws(EtcdError) {
    let number: UInt64 =
      switch alarm.kind {
      case .noSpace: 1
      case .corrupt: 2
      case .other(let name): UInt64(name) ?? 0
      }
    let request = EtcdRequest().with(1, "action", case: (2, "DEACTIVATE"))
      .with(2, "memberID", alarm.memberID?.value ?? 0).with(3, "alarm", case: (number, alarm.kind.rawValue))
    try await ask(
      EtcdCall("alarm disarm", "/v3/maintenance/alarm", "Maintenance/Alarm", request, EtcdResponses.ignored))
  }

  /// Makes another member the leader (`/v3/maintenance/transfer-leadership`). Only the current leader can do this.
  public func moveLeader(to member: EtcdID) async throws(EtcdError) {
    let request = EtcdRequest().with(1, "targetID", member.value)
    try await change("move-leader", "/v3/maintenance/transfer-leadership", "Maintenance/MoveLeader", request)
  }

  /// Adds a member (`/v3/cluster/member/add`). A learner has no vote.
  ///
  /// - Returns: The new member, and the list that includes it.
  public func addMember(
    peerURLs: [String], asLearner: Bool
  ) async throws(EtcdError) -> (EtcdMember, EtcdMemberList) {
    let request = EtcdRequest().with(1, "peerURLs", peerURLs).with(2, "isLearner", asLearner)
    return try await ask(
      EtcdCall("member add", "/v3/cluster/member/add", "Cluster/MemberAdd", request, EtcdResponses.addedMember),
      repeatable: false, timeoutSeconds: max(timeoutSeconds, 10))
  }

  /// Gives a learner a vote (`/v3/cluster/member/promote`). etcd refuses until the learner has caught up.
  public func promote(_ member: EtcdID) async throws(EtcdError) {
    let request = EtcdRequest().with(1, "ID", member.value)
    try await change("member promote", "/v3/cluster/member/promote", "Cluster/MemberPromote", request)
  }

  /// Removes a member (`/v3/cluster/member/remove`).
  public func remove(_ member: EtcdID) async throws(EtcdError) {
    let request = EtcdRequest().with(1, "ID", member.value)
    try await change("member remove", "/v3/cluster/member/remove", "Cluster/MemberRemove", request)
  }

  /// Changes the URLs at which the other members reach one (`/v3/cluster/member/update`).
  public func updateMember(_ member: EtcdID, peerURLs: [String]) async throws(EtcdError) {
    let request = EtcdRequest().with(1, "ID", member.value).with(2, "peerURLs", peerURLs)
    try await change("member update", "/v3/cluster/member/update", "Cluster/MemberUpdate", request)
  }

  /// Frees unused space in the member's database file (`/v3/maintenance/defragment`). Takes up to ten minutes, during
  /// which the member serves nothing.
  public func defragment() async throws(EtcdError) {
    try await change("defrag", "/v3/maintenance/defragment", "Maintenance/Defragment", EtcdRequest(), atLeast: 600)
  }

  /// Drops all history before a revision (`/v3/kv/compaction`). Returns once the space is free.
  public func compact(revision: Int64) async throws(EtcdError) {
    let request = EtcdRequest().with(1, "revision", signed: revision).with(2, "physical", true)
    try await change("compaction", "/v3/kv/compaction", "KV/Compact", request, atLeast: 300)
  }

  /// Checks whether the cluster can be downgraded to a version, allows it, or cancels it. Uses gRPC, because the
  /// gateway lacks this path in some versions that have the call.
  ///
  /// - Returns: The cluster's current version, as etcd writes it.
  public func downgrade(_ action: EtcdDowngradeAction, to version: Version) async throws(EtcdError) -> String {
    let number: UInt64 =
      switch action {
      case .validate: 0
      case .enable: 1
      case .cancel: 2
      }
    let request = EtcdRequest().with(1, "action", number).with(2, "version", action == .cancel ? "" : version.minorText)
    do {
      return try await unary(
        "downgrade \(action.rawValue)", "Maintenance/Downgrade", request, EtcdResponses.downgrade,
        repeatable: action == .validate, timeoutSeconds: max(timeoutSeconds, 10))
    } catch { throw await explained(error) }
  }

  /// Sends a change without retrying, and waits as long as etcd itself may take.
  private func change(
    _ call: String, _ path: String, _ method: String, _ request: EtcdRequest, atLeast seconds: Double = 10
  ) async throws(EtcdError) {
    let question = EtcdCall(call, path, method, request, EtcdResponses.ignored)
    try await ask(question, repeatable: false, timeoutSeconds: max(timeoutSeconds, seconds))
  }
}

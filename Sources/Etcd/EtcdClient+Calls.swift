internal import FoundationEssentials
public import QuorateContracts
public import QuorateEtcdAPI

// Each call has a path for the JSON gateway, and a method and fields from etcd's `rpc.proto` for gRPC.

extension EtcdClient: EtcdAccess {
  /// The members, as this member knows them (`/v3/cluster/member/list`).
  ///
  /// - Parameter linearizable: Whether the list must be at least as new as the call. Since 3.5, etcd asks a quorum for
  ///   that. With older versions, a read that needs a quorum is made first; after it, the member has applied
  ///   everything that came before.
  public func memberList(linearizable: Bool = false) async throws(EtcdError) -> EtcdMemberList {
    if linearizable { try await health() }
    // MemberListRequest { bool linearizable = 1 }
    return try await ask(
      EtcdQuestion(
        call: "member list", path: "/v3/cluster/member/list", json: MemberListRequest(linearizable: linearizable).json,
        method: "Cluster/MemberList", message: ProtobufMessage().with(1, linearizable),
        readJSON: EtcdGateway.memberList, readMessage: EtcdMessages.memberList))
  }

  /// The member's status as it reports it (`/v3/maintenance/status`).
  public func status() async throws(EtcdError) -> EtcdMemberStatus {
    try await ask(
      EtcdQuestion(
        call: "endpoint status", path: "/v3/maintenance/status", method: "Maintenance/Status",
        readJSON: EtcdGateway.status, readMessage: EtcdMessages.status))
  }

  /// Whether the member serves a read that needs a quorum: a range over the key `health`, which does not have to
  /// exist.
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
    // AlarmRequest { AlarmAction action = 1 }, GET = 0
    try await ask(
      EtcdQuestion(
        call: "alarm list", path: "/v3/maintenance/alarm", json: AlarmRequest(action: "GET").json,
        method: "Maintenance/Alarm", readJSON: EtcdGateway.alarms, readMessage: EtcdMessages.alarms))
  }

  /// Clears an alarm. etcd raises it again if the cause is still there.
  public func disarm(_ alarm: EtcdAlarm) async throws(EtcdError) {
    let member = alarm.memberID.map { String($0.value) }
    // AlarmRequest { AlarmAction action = 1; uint64 memberID = 2; AlarmType alarm = 3 }, DEACTIVATE = 2
    try await ask(
      EtcdQuestion(
        "alarm disarm", path: "/v3/maintenance/alarm",
        json: AlarmRequest(action: "DEACTIVATE", memberID: member, alarm: alarm.kind.rawValue).json,
        method: "Maintenance/Alarm",
        message: ProtobufMessage().with(1, 2).with(2, alarm.memberID?.value ?? 0).with(
          3, EtcdMessages.number(of: alarm.kind))))
  }

  /// Makes another member the leader (`/v3/maintenance/transfer-leadership`). Only the current leader can do this.
  public func moveLeader(to member: EtcdID) async throws(EtcdError) {
    // MoveLeaderRequest { uint64 targetID = 1 }
    try await change(
      EtcdQuestion(
        "move-leader", path: "/v3/maintenance/transfer-leadership",
        json: MoveLeaderRequest(targetID: String(member.value)).json, method: "Maintenance/MoveLeader",
        message: ProtobufMessage().with(1, member.value)))
  }

  /// Adds a member (`/v3/cluster/member/add`). A learner has no vote.
  ///
  /// - Returns: The new member, and the list that includes it.
  public func addMember(
    peerURLs: [String], asLearner: Bool
  ) async throws(EtcdError) -> (EtcdMember, EtcdMemberList) {
    // MemberAddRequest { repeated string peerURLs = 1; bool isLearner = 2 }
    try await change(
      EtcdQuestion(
        call: "member add", path: "/v3/cluster/member/add",
        json: MemberAddRequest(peerURLs: peerURLs, isLearner: asLearner).json, method: "Cluster/MemberAdd",
        message: ProtobufMessage().with(1, peerURLs).with(2, asLearner),
        readJSON: { body throws(EtcdFormatError) in
          let (member, list) = try EtcdGateway.addedMember(body)
          return (member, list)
        }, readMessage: EtcdMessages.addedMember))
  }

  /// Gives a learner a vote (`/v3/cluster/member/promote`). etcd refuses until the learner has caught up.
  public func promote(_ member: EtcdID) async throws(EtcdError) {
    // MemberPromoteRequest { uint64 ID = 1 }
    try await change(
      EtcdQuestion(
        "member promote", path: "/v3/cluster/member/promote", json: MemberRequest(id: member).json,
        method: "Cluster/MemberPromote", message: ProtobufMessage().with(1, member.value)))
  }

  /// Removes a member (`/v3/cluster/member/remove`).
  public func remove(_ member: EtcdID) async throws(EtcdError) {
    // MemberRemoveRequest { uint64 ID = 1 }
    try await change(
      EtcdQuestion(
        "member remove", path: "/v3/cluster/member/remove", json: MemberRequest(id: member).json,
        method: "Cluster/MemberRemove", message: ProtobufMessage().with(1, member.value)))
  }

  /// Changes the URLs at which the other members reach one (`/v3/cluster/member/update`).
  public func updateMember(_ member: EtcdID, peerURLs: [String]) async throws(EtcdError) {
    // MemberUpdateRequest { uint64 ID = 1; repeated string peerURLs = 2 }
    try await change(
      EtcdQuestion(
        "member update", path: "/v3/cluster/member/update",
        json: MemberUpdateRequest(id: member, peerURLs: peerURLs).json,
        method: "Cluster/MemberUpdate", message: ProtobufMessage().with(1, member.value).with(2, peerURLs)))
  }

  /// Frees unused space in the member's database file (`/v3/maintenance/defragment`). Takes up to ten minutes, during
  /// which the member serves nothing.
  public func defragment() async throws(EtcdError) {
    try await change(
      EtcdQuestion("defrag", path: "/v3/maintenance/defragment", method: "Maintenance/Defragment"), atLeast: 600)
  }

  /// Drops all history before a revision (`/v3/kv/compaction`). Returns once the space is free.
  public func compact(revision: Int64) async throws(EtcdError) {
    // CompactionRequest { int64 revision = 1; bool physical = 2 }
    try await change(
      EtcdQuestion(
        "compaction", path: "/v3/kv/compaction",
        json: CompactionRequest(revision: String(revision), physical: true).json, method: "KV/Compact",
        message: ProtobufMessage().with(1, signed: revision).with(2, true)), atLeast: 300)
  }

  /// Checks whether the cluster can be downgraded to a version, allows it, or cancels it. Uses gRPC, because the
  /// gateway lacks this path in some versions that have the call.
  ///
  /// - Returns: The cluster's current version, as etcd writes it.
  public func downgrade(_ action: EtcdDowngradeAction, to version: Version) async throws(EtcdError) -> String {
    // DowngradeRequest { DowngradeAction action = 1; string version = 2 }: VALIDATE = 0, ENABLE = 1, CANCEL = 2
    let number: UInt64 =
      switch action {
      case .validate: 0
      case .enable: 1
      case .cancel: 2
      }
    do {
      let answer = try await unary(
        "downgrade \(action.rawValue)", "Maintenance/Downgrade",
        ProtobufMessage().with(1, number).with(2, action == .cancel ? "" : version.minorText),
        repeatable: action == .validate, timeoutSeconds: max(timeoutSeconds, 10))
      return answer.text(2)
    } catch { throw await explained(error) }
  }

  /// Sends a change, once only, and waits as long as etcd itself may take.
  private func change<Value>(
    _ question: EtcdQuestion<Value>, atLeast seconds: Double = 10
  ) async throws(EtcdError) -> Value {
    try await ask(question, repeatable: false, timeoutSeconds: max(timeoutSeconds, seconds))
  }
}

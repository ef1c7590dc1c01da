/// etcd's responses. Field numbers are those of `api/etcdserverpb/rpc.proto` and `api/mvccpb/kv.proto`, which are the
/// same in etcd 3.4 to 3.7.
package enum EtcdResponses {
  /// Any response whose content does not matter.
  package static let ignored = EtcdResponse<Void>("an answer") { _ in }

  static let header = EtcdResponse("an answer") { try $0.optionalHeader() }

  /// The revision in any response's header.
  package static let revision = EtcdResponse("an answer") { try $0.header().revision }

  /// `MemberListResponse`.
  package static let memberList = EtcdResponse<EtcdMemberList>("a member list") { fields in
    let list = try fields.memberList(2)
    guard !list.members.isEmpty else { throw MalformedMessage("", "has no members") }
    return list
  }

  /// `MemberAddResponse`.
  package static let addedMember = EtcdResponse<(EtcdMember, EtcdMemberList)>("an added member") { fields in
    guard let added = try fields.message(2, "member") else { throw MalformedMessage("", "names no member") }
    return (try added.member(), try fields.memberList(3))
  }

  /// `StatusResponse`.
  package static let status = EtcdResponse<EtcdMemberStatus>("a status") { fields in
    let header = try fields.header()
    let (quota, storage) = (try fields.signed(12, "dbsizequota"), try fields.text(11, "storageversion"))
    var status = try EtcdMemberStatus(
      memberID: header.memberID, clusterID: header.clusterID, leaderID: EtcdID(fields.unsigned(4, "leader")),
      version: fields.text(2, "version"), databaseSize: fields.signed(3, "dbsize"),
      databaseSizeInUse: fields.signed(9, "dbsizeinuse"), databaseQuota: quota == 0 ? nil : quota,
      revision: header.revision, raftTerm: fields.unsigned(6, "raftterm"), raftIndex: fields.unsigned(5, "raftindex"),
      raftAppliedIndex: fields.unsigned(7, "raftappliedindex"), isLearner: fields.truth(10, "islearner"),
      errors: fields.texts(8, "errors"))
    status.storageVersion = storage.isEmpty ? nil : storage
    if let downgrade = try fields.message(13, "downgradeinfo"), try downgrade.truth(1, "enabled") {
      status.downgradeTarget = try downgrade.text(2, "targetversion")
    }
    return status
  }

  /// `AlarmResponse`.
  package static let alarms = EtcdResponse<[EtcdAlarm]>("a list of alarms") { fields in
    try fields.messages(2, "alarms").compactMap { alarm in
      let member = EtcdID(try alarm.unsigned(1, "memberid"))
      switch try alarm.enumeration(2, "alarm") {
      case "", "0", "NONE": return nil
      case "1": return EtcdAlarm(.noSpace, memberID: member)
      case "2": return EtcdAlarm(.corrupt, memberID: member)
      case let name: return EtcdAlarm(.init(rawValue: name), memberID: member)
      }
    }
  }

  /// `HashKVResponse`, which has `hash_revision` since 3.6; or the gateway's `HashResponse`.
  ///
  /// - Parameter asked: The requested revision; 0: the latest.
  package static func hash(asked: Int64) -> EtcdResponse<EtcdHash> {
    EtcdResponse("a hash") { fields in
      let header = try fields.header()
      guard let hash = UInt32(exactly: try fields.unsigned(2, "hash")) else {
        throw MalformedMessage("the hash", "has more than 32 bits")
      }
      let hashed = try fields.signed(4, "hashrevision")
      return try EtcdHash(
        memberID: header.memberID, hash: hash, revision: hashed != 0 ? hashed : asked != 0 ? asked : header.revision,
        compactRevision: fields.has("compactrevision") ? fields.signed(3, "compactrevision") : nil)
    }
  }

  /// `RangeResponse`.
  package static let range = EtcdResponse("a range") {
    try EtcdRange(header: $0.header(), pairs: $0.pairs(), count: $0.signed(4, "count"))
  }

  /// `TxnResponse`.
  package static let transaction = EtcdResponse<EtcdTransactionAnswer>("a transaction's answer") { fields in
    let pairs = try fields.messages(3, "responses").map { try $0.message(1, "responserange")?.pairs().first }
    return try EtcdTransactionAnswer(header: fields.header(), succeeded: fields.truth(2, "succeeded"), pairs: pairs)
  }

  /// The cluster's version in a `DowngradeResponse`.
  package static let downgrade = EtcdResponse("an answer to a downgrade") { try $0.text(2, "version") }

  /// The roles in an `AuthUserGetResponse`.
  package static let roles = EtcdResponse("a user") { try $0.texts(2, "roles") }

  /// `SnapshotResponse`.
  package static let snapshotChunk = EtcdResponse("a part of a snapshot") {
    try (remaining: $0.unsigned(2, "remainingbytes"), bytes: $0.bytes(3, "blob"))
  }
}

extension EtcdFields {
  /// `ResponseHeader`, field 1 of every response; nil if it is missing or names no member.
  fileprivate func optionalHeader() throws -> EtcdAnswerHeader? {
    guard let header = try message(1, "header"), let cluster = EtcdID(try header.unsigned(1, "clusterid")),
      let member = EtcdID(try header.unsigned(2, "memberid"))
    else { return nil }
    return try EtcdAnswerHeader(
      clusterID: cluster, memberID: member, revision: header.signed(3, "revision"),
      raftTerm: header.unsigned(4, "raftterm"))
  }

  fileprivate func header() throws -> EtcdAnswerHeader {
    guard let header = try optionalHeader() else { throw MalformedMessage(path, "names no member") }
    return header
  }

  fileprivate func member() throws -> EtcdMember {
    guard let id = EtcdID(try unsigned(1, "id")) else { throw MalformedMessage(path, "has no id") }
    return try EtcdMember(
      id: id, name: text(2, "name"), peerURLs: texts(3, "peerurls"), clientURLs: texts(4, "clienturls"),
      isLearner: truth(5, "islearner"))
  }

  fileprivate func memberList(_ number: UInt64) throws -> EtcdMemberList {
    try EtcdMemberList(header: header(), members: messages(number, "members").map { try $0.member() })
  }

  fileprivate func pairs() throws -> [EtcdRange.Pair] {
    try messages(2, "kvs").map {
      try EtcdRange.Pair(key: $0.bytes(1, "key"), value: $0.bytes(5, "value"), modRevision: $0.signed(3, "modrevision"))
    }
  }
}

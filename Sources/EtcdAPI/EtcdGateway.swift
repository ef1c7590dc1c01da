/// Reads the answers of a member's JSON gateway (etcd `rpc.proto` through grpc-gateway; etcd 3.4 to 3.7), no matter
/// who asked: the survey on the host, or the client on the operator's machine.
public enum EtcdGateway {
  /// Reads the answer of `/v3/cluster/member/list`.
  ///
  /// - Throws: ``EtcdFormatError`` if the bytes are not such an answer.
  public static func memberList(_ body: [UInt8]) throws(EtcdFormatError) -> EtcdMemberList {
    try EtcdResponses.memberList.read(json: body)
  }

  /// Reads the answer of `/v3/cluster/member/add`: the new member, and the list with it.
  ///
  /// - Throws: ``EtcdFormatError`` if the bytes are not such an answer.
  public static func addedMember(
    _ body: [UInt8]
  ) throws(EtcdFormatError) -> (member: EtcdMember, list: EtcdMemberList) {
    try EtcdResponses.addedMember.read(json: body)
  }

  /// Reads the answer of `/v3/maintenance/status`.
  ///
  /// - Throws: ``EtcdFormatError`` if the bytes are not such an answer.
  public static func status(_ body: [UInt8]) throws(EtcdFormatError) -> EtcdMemberStatus {
    try EtcdResponses.status.read(json: body)
  }

  /// Reads the answer of `/v3/maintenance/alarm`. An answer without alarms may be an empty object.
  ///
  /// - Throws: ``EtcdFormatError`` if the bytes are not such an answer.
  public static func alarms(_ body: [UInt8]) throws(EtcdFormatError) -> [EtcdAlarm] {
    try EtcdResponses.alarms.read(json: body)
  }

  /// Reads the answer of `/v3/maintenance/hash` or, since etcd 3.5, `/v3/maintenance/hashkv`. Below 3.5 both calls
  /// share one path and the gateway answers the first, so the value has no ``EtcdHash/compactRevision``.
  ///
  /// - Parameters:
  ///   - body: The answer.
  ///   - asked: The revision that was asked for; 0: the newest.
  /// - Throws: ``EtcdFormatError`` if the bytes are not such an answer.
  public static func hash(_ body: [UInt8], asked: Int64 = 0) throws(EtcdFormatError) -> EtcdHash {
    try EtcdResponses.hash(asked: asked).read(json: body)
  }

  /// Reads the header of any answer; nil if it has none.
  ///
  /// - Throws: ``EtcdFormatError`` if the bytes are not a JSON object.
  public static func header(_ body: [UInt8]) throws(EtcdFormatError) -> EtcdAnswerHeader? {
    try EtcdResponses.header.read(json: body)
  }

  /// Reads the answer of `/v3/kv/range`.
  ///
  /// - Throws: ``EtcdFormatError`` if the bytes are not such an answer.
  public static func range(_ body: [UInt8]) throws(EtcdFormatError) -> EtcdRange {
    try EtcdResponses.range.read(json: body)
  }

  /// Reads the answer of `/v3/kv/txn`.
  ///
  /// - Throws: ``EtcdFormatError`` if the bytes are not such an answer.
  public static func transaction(_ body: [UInt8]) throws(EtcdFormatError) -> EtcdTransactionAnswer {
    try EtcdResponses.transaction.read(json: body)
  }

  /// Reads the body of an answer whose HTTP status is not 200: etcd's refusal, in its own words. Nil if the body is
  /// something else.
  public static func refusal(_ body: [UInt8]) -> EtcdRefusal? {
    try? EtcdResponse<EtcdRefusal?>("a refusal") { fields in
      guard let message = try [fields.text(0, "message"), fields.text(0, "error")].first(where: { !$0.isEmpty })
      else { return nil }
      return EtcdRefusal(code: Int(try fields.signed(0, "code")), message: message)
    }.read(json: body)
  }

  /// Reads the body of `/health`: `{"health":"true"}` in etcd 3.4, with a `reason` from 3.5 on.
  ///
  /// - Throws: ``EtcdFormatError`` if the bytes are not such an answer.
  public static func health(_ body: [UInt8]) throws(EtcdFormatError) -> MemberHealth {
    try EtcdResponse<MemberHealth>("a health answer") { fields in
      guard try fields.has("health") else { throw MalformedMessage("", "has no field `health`") }
      if try fields.truth(0, "health") { return .healthy }
      let reason = try fields.text(0, "reason")
      return .unhealthy(reason.isEmpty ? "its health check fails" : "etcd says: \(reason)")
    }.read(json: body)
  }

  /// Reads the body of `/version`: the server's version, and the cluster's.
  ///
  /// - Throws: ``EtcdFormatError`` if the bytes are not such an answer.
  public static func version(_ body: [UInt8]) throws(EtcdFormatError) -> (server: String, cluster: String) {
    try EtcdResponse<(server: String, cluster: String)>("a version") { fields in
      let server = try fields.text(0, "etcdserver")
      guard !server.isEmpty else { throw MalformedMessage("", "names no version") }
      return (server, try fields.text(0, "etcdcluster"))
    }.read(json: body)
  }

  /// A member's text, safe to print: a host must not be able to control the reader's terminal.
  public static func printable(_ text: String) -> String {
    guard text.unicodeScalars.contains(where: \.isUnprintable) else { return text }
    return String(String.UnicodeScalarView(text.unicodeScalars.map { $0.isUnprintable ? "\u{FFFD}" : $0 }))
  }

}

/// Why the bytes are not an answer from etcd.
public struct EtcdFormatError: Error, Sendable, Codable, Hashable, CustomStringConvertible {
  /// What they were read as: `a member list`.
  public var what: String
  /// What is wrong with them, as a sentence without a full stop.
  public var why: String

  /// Creates an error.
  public init(_ what: String, _ why: String) {
    self.what = what
    self.why = why
  }

  /// `the answer is not a member list: it has no members`.
  public var description: String { "the answer is not \(what): \(why)" }
}

/// A refusal from etcd, with its message.
public struct EtcdRefusal: Sendable, Codable, Hashable {
  /// The gRPC status code (`google.golang.org/grpc/codes`): 5 not found, 9 failed precondition, 14 unavailable, …
  public var code: Int
  /// etcd's message: `etcdserver: member not found`.
  public var message: String

  /// Creates a value.
  public init(code: Int, message: String) {
    self.code = code
    self.message = message
  }
}

/// Keys and values, as a member answers a range.
public struct EtcdRange: Sendable, Codable, Hashable {
  /// A key and its value.
  public struct Pair: Sendable, Codable, Hashable {
    /// The key.
    public var key: [UInt8]
    /// Its value.
    public var value: [UInt8]
    /// The revision of its last change.
    public var modRevision: Int64

    /// Creates a pair.
    public init(key: [UInt8], value: [UInt8], modRevision: Int64) {
      self.key = key
      self.value = value
      self.modRevision = modRevision
    }
  }

  /// Who answered, at which revision.
  public var header: EtcdAnswerHeader
  /// The pairs.
  public var pairs: [Pair]
  /// The number of keys in the range, which is more than `pairs` has if there was a limit.
  public var count: Int64

  /// Creates a range.
  public init(header: EtcdAnswerHeader, pairs: [Pair], count: Int64) {
    self.header = header
    self.pairs = pairs
    self.count = count
  }
}

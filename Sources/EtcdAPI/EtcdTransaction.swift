/// Reads and writes that are carried out at one revision, depending on the current state of some keys (`etcdctl
/// txn`).
public struct EtcdTransaction: Sendable {
  /// What must be true of a key.
  public struct Condition: Sendable, Hashable {
    /// The key.
    public var key: [UInt8]
    /// The revision of its last change; 0: the key does not exist (etcd `txn.go`, `applyCompare`).
    public var modRevision: Int64

    /// Creates a condition.
    public init(key: [UInt8], modRevision: Int64) {
      self.key = key
      self.modRevision = modRevision
    }

    /// The condition that a key does not exist.
    public static func absent(_ key: [UInt8]) -> Condition { Condition(key: key, modRevision: 0) }
  }

  /// One read or write.
  public enum Operation: Sendable {
    /// Reads a key.
    case get([UInt8])
    /// Sets a key, without a lease.
    case put(SecretBytes, at: [UInt8])
  }

  /// The conditions. All of them must hold.
  public var conditions: [Condition]
  /// What to do if they hold.
  public var operations: [Operation]
  /// What to do otherwise.
  public var otherwise: [Operation]

  /// Creates a transaction.
  public init(when conditions: [Condition] = [], _ operations: [Operation], otherwise: [Operation] = []) {
    self.conditions = conditions
    self.operations = operations
    self.otherwise = otherwise
  }

  /// The most operations that etcd accepts in one transaction by default (`--max-txn-ops`).
  public static let mostOperations = 128

  /// Whether it writes nothing, whether or not the conditions hold.
  public var isReadOnly: Bool {
    (operations + otherwise).allSatisfy { if case .get = $0 { true } else { false } }
  }
}

/// The result of a transaction.
public struct EtcdTransactionAnswer: Sendable {
  /// Who answered, at which revision.
  public var header: EtcdAnswerHeader
  /// Whether the conditions held.
  public var succeeded: Bool
  /// What each operation has read, in order; nil if the key does not exist, and for a write.
  public var pairs: [EtcdRange.Pair?]

  /// Creates an answer.
  public init(header: EtcdAnswerHeader, succeeded: Bool, pairs: [EtcdRange.Pair?]) {
    self.header = header
    self.succeeded = succeeded
    self.pairs = pairs
  }
}

extension EtcdAccess {
  /// For clients written before this call existed: throws.
  public func transaction(_ transaction: EtcdTransaction) async throws(EtcdError) -> EtcdTransactionAnswer {
    throw EtcdError(
      .internal, member: "the member", call: "txn", why: "this etcd client offers no transactions")
  }
}

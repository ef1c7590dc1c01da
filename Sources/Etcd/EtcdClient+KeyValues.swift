public import QuorateEtcdAPI

extension EtcdClient {
  /// Writes a value (`/v3/kv/put`).
  ///
  /// - Returns: The revision of this write.
  @discardableResult
  public func put(_ value: [UInt8], at key: [UInt8]) async throws(EtcdError) -> Int64 {
    let request = EtcdRequest().with(1, "key", bytes: key).with(2, "value", bytes: value)
    return try await ask(
      EtcdCall("put", "/v3/kv/put", "KV/Put", request, EtcdResponses.revision), repeatable: false)
  }

  /// Reads a value.
  ///
  /// - Parameters:
  ///   - key: The key.
  ///   - serializable: Whether this member may answer from its own data, without asking the others.
  /// - Returns: The value; nil if the key does not exist.
  public func get(_ key: [UInt8], serializable: Bool = false) async throws(EtcdError) -> [UInt8]? {
    try await range(key: key, serializable: serializable).pairs.first?.value
  }

  /// Reads keys and values (`/v3/kv/range`).
  ///
  /// - Parameters:
  ///   - key: The first key.
  ///   - end: The key to stop before; nil: only `key` is read.
  ///   - limit: The most pairs; 0: all.
  ///   - serializable: Whether this member may answer from its own data, without asking the others.
  ///   - call: The call's name in messages.
  public func range(
    key: [UInt8], end: [UInt8]? = nil, limit: Int64 = 0, serializable: Bool = false, call: String = "get"
  ) async throws(EtcdError) -> EtcdRange {
    try await ask(Self.range(key: key, end: end, limit: limit, serializable: serializable, call: call))
  }

  /// Counts all keys as they were at a revision, and reads the first ones.
  ///
  /// - Parameters:
  ///   - revision: The revision, which must not be compacted.
  ///   - limit: How many are read, 1 or more.
  public func keys(at revision: Int64, reading limit: Int64) async throws(EtcdError) -> EtcdRange {
    // From the first possible key on; an end of one zero byte means that there is none (etcd `rpc.proto`).
    try await ask(Self.range(key: [0], end: [0], limit: limit, revision: revision, call: "get"))
  }

  static func range(
    key: [UInt8], end: [UInt8]? = nil, limit: Int64 = 0, revision: Int64 = 0, serializable: Bool = false, call: String
  ) -> EtcdCall<EtcdRange> {
    let request = EtcdRequest().with(1, "key", bytes: key).with(2, "range_end", bytes: end ?? [])
      .with(3, "limit", signed: max(0, limit)).with(4, "revision", signed: max(0, revision))
      .with(7, "serializable", serializable)
    return EtcdCall(call, "/v3/kv/range", "KV/Range", request, EtcdResponses.range)
  }

  /// Deletes keys (`/v3/kv/deleterange`).
  ///
  /// - Parameters:
  ///   - key: The first key.
  ///   - end: The key to stop before; nil: only `key` is deleted.
  public func delete(_ key: [UInt8], end: [UInt8]? = nil) async throws(EtcdError) {
    let request = EtcdRequest().with(1, "key", bytes: key).with(2, "range_end", bytes: end ?? [])
    try await ask(
      EtcdCall("del", "/v3/kv/deleterange", "KV/DeleteRange", request, EtcdResponses.ignored), repeatable: false)
  }
}

public import QuorateEtcdAPI

extension EtcdClient {
  /// Carries out a transaction (`/v3/kv/txn`).
  public func transaction(_ transaction: EtcdTransaction) async throws(EtcdError) -> EtcdTransactionAnswer {
    let request = EtcdRequest().with(1, "compare", transaction.conditions.map(\.request))
      .with(2, "success", transaction.operations.map(\.request)).with(
        3, "failure", transaction.otherwise.map(\.request))
    // A large value may take long over a slow connection.
    return try await ask(
      EtcdCall("txn", "/v3/kv/txn", "KV/Txn", request, EtcdResponses.transaction),
      repeatable: transaction.isReadOnly, timeoutSeconds: max(timeoutSeconds, 30))
  }
}

extension EtcdTransaction.Condition {
  /// `Compare`. The default result is EQUAL.
  fileprivate var request: EtcdRequest {
    EtcdRequest().with(2, "target", case: (2, "MOD")).with(3, "key", bytes: key).with(
      6, "mod_revision", signed: modRevision)
  }
}

extension EtcdTransaction.Operation {
  /// `RequestOp`.
  fileprivate var request: EtcdRequest {
    switch self {
    case .get(let key): return EtcdRequest().with(1, "request_range", EtcdRequest().with(1, "key", bytes: key))
    case .put(let value, let key):
      let put = EtcdRequest().with(1, "key", bytes: key).with(2, "value", bytes: value.withBytes { Array($0) })
      return EtcdRequest().with(2, "request_put", put)
    }
  }
}

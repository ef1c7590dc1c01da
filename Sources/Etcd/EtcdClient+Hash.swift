public import QuorateEtcdAPI

extension EtcdClient {
  /// The hash of the member's key-value store up to a revision (`HashKV`). Uses gRPC, the only way that works with
  /// every etcd since 3.4: the gateway has had the call since 3.5.10 (etcd#16490), and before that its path led to
  /// `Hash`.
  ///
  /// - Parameter revision: The last revision to include; 0: the newest. Hashes can be compared at the same revision
  ///   only, so ask all members for the lowest of their revisions.
  public func hashKV(revision: Int64 = 0) async throws(EtcdError) -> EtcdHash {
    do {
      return try await unary(
        "endpoint hashkv", "Maintenance/HashKV", EtcdRequest().with(1, "revision", signed: revision),
        EtcdResponses.hash(asked: revision), timeoutSeconds: max(timeoutSeconds, 120))
    } catch { throw await explained(error) }
  }
}

public import QuorateEtcdAPI

extension EtcdClient {
  /// Writes a snapshot of the member's database to a descriptor, in the format of `etcdctl snapshot save`
  /// (`Maintenance/Snapshot`), and checks it against the checksum that etcd sends at the end. Uses gRPC: the JSON
  /// gateway costs the member several times the processor time.
  ///
  /// There is no overall timeout, but a member that is silent for 30 seconds counts as lost. The client can do nothing
  /// else meanwhile, so use a separate one. After an error, what was written is not a snapshot: write to a temporary
  /// name.
  ///
  /// - Parameters:
  ///   - descriptor: The file or pipe to write to. The caller keeps it and must leave it open until this returns.
  ///   - reader: Inspects the bytes as they pass; nil: nothing does.
  ///   - progress: Called after each piece of 32 KB, on the client's thread, with the bytes written and the bytes
  ///     left.
  public func snapshot(
    to descriptor: Int32, reader: SnapshotReader? = nil, progress: (@Sendable (Int64, Int64) -> Void)? = nil
  ) async throws(EtcdError) -> EtcdSnapshot {
    let sink = SnapshotSink(descriptor: descriptor, reader: reader, progress: progress)
    let exchange = Exchange(
      call: "snapshot save", form: .grpc(sink), path: Self.path(of: "Maintenance/Snapshot"),
      body: GRPCMessage.framed(EtcdRequest()), timeoutMilliseconds: 0, limit: 1 << 20, isRepeatable: false)
    do { try checkStatus(of: try await carryOut(exchange), to: exchange) } catch {
      var error = error
      error.mayHaveHappened = false
      throw await explained(error)
    }
    switch sink.finish() {
    case .success(let snapshot): return snapshot
    case .failure(let unusable):
      throw EtcdError(.snapshotFailed, member: name, call: exchange.call, why: unusable.why)
    }
  }
}

internal import QuorateEtcdAPI

/// A call that a member accepts in two forms: JSON through its gateway, and protobuf over gRPC.
struct EtcdCall<Value: Sendable>: Sendable {
  /// The call's name in etcdctl.
  let call: String
  /// The gateway's path.
  let path: String
  /// The gRPC service in `etcdserverpb`, and its method: `Maintenance/Status`.
  let method: String
  let request: EtcdRequest
  let response: EtcdResponse<Value>

  init(
    _ call: String, _ path: String, _ method: String, _ request: EtcdRequest,
    _ response: EtcdResponse<Value>
  ) {
    (self.call, self.path, self.method, self.request, self.response) = (call, path, method, request, response)
  }
}

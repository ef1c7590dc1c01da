internal import QuorateEtcdAPI

/// How a call is sent: through the JSON gateway on the open connection, or by gRPC if the gateway does not accept
/// calls.
extension EtcdClient {
  /// Asks a member. The gateway accepts no calls from a client whose certificate has a CN while etcd's authentication
  /// is on (etcd `embed/serve.go`, `accessController`: HTTP 400 and a text), and it may be disabled (404). In both
  /// cases nothing was done. This and all later calls then use gRPC, which takes the CN as the user.
  ///
  /// - Parameter explains: Whether a "permission denied" error should say which right is missing. That takes another
  ///   call.
  func ask<Value>(
    _ question: EtcdCall<Value>, repeatable: Bool = true, timeoutSeconds: Double? = nil,
    explains: Bool = true
  ) async throws(EtcdError) -> Value {
    var closed: (status: Int, error: EtcdError)?
    if !isGatewayClosed {
      let exchange = Exchange(
        call: question.call, form: .json, path: question.path, body: question.request.json,
        timeoutMilliseconds: milliseconds(timeoutSeconds), limit: 16 << 20, isRepeatable: repeatable)
      switch try await gatewayAnswer(to: exchange) {
      case .success(let answer) where answer.status == 200:
        do { return try question.response.read(json: answer.body) } catch {
          throw notUnderstood(error, question.call, mayHaveHappened: !repeatable)
        }
      case .success(let answer):
        let error = refusal(answer, of: exchange)
        guard Self.isFromClosedGateway(answer) else { throw explains ? await explained(error) : error }
        closed = (answer.status, error)
      case .failure(let error): closed = (404, error)
      }
    }
    do {
      let value = try await unary(
        question.call, question.method, question.request, question.response, repeatable: repeatable,
        timeoutSeconds: timeoutSeconds)
      if let closed { closeGateway(closed.status) }
      return value
    } catch {
      if let closed {
        if error.refusal != nil { closeGateway(closed.status) }
        // A server that speaks neither is not etcd, and the first answer describes it best. A member whose
        // authentication is on has already shown that it is etcd; it may be restarting.
        let isLost = error.code == .unreachable || error.code == .connectionLost
        if error.code == .notEtcd || isLost && closed.status != 400 { throw closed.error }
      }
      throw explains ? await explained(error) : error
    }
  }

  /// The gateway's answer. It is a failure if the server does not speak HTTP/1.1: with `--listen-client-http-urls`,
  /// the client port serves gRPC only, and no such request is carried out.
  func gatewayAnswer(to exchange: Exchange) async throws(EtcdError) -> Result<Answer, EtcdError> {
    do { return .success(try await carryOut(exchange)) } catch {
      guard error.code == .notEtcd else { throw error }
      return .failure(error)
    }
  }

  /// Whether the answer comes from a gateway that accepts no calls at all, rather than from etcd refusing this one.
  static func isFromClosedGateway(_ answer: Answer) -> Bool {
    (answer.status == 400 || answer.status == 404) && EtcdGateway.refusal(answer.body) == nil
  }

  /// A gRPC call with one request message and one response message, on the connection kept for gRPC.
  ///
  /// - Parameters:
  ///   - call: The call's name in etcdctl.
  ///   - method: gRPC's service in `etcdserverpb`, and its method: `Maintenance/Status`.
  ///   - message: The message, with the fields of etcd's `rpc.proto`.
  func unary<Value>(
    _ call: String, _ method: String, _ message: EtcdRequest, _ response: EtcdResponse<Value>, repeatable: Bool = true,
    timeoutSeconds: Double? = nil
  ) async throws(EtcdError) -> Value {
    let exchange = Exchange(
      call: call, form: .grpc(nil), path: Self.path(of: method), body: GRPCMessage.framed(message),
      timeoutMilliseconds: milliseconds(timeoutSeconds), limit: 16 << 20, isRepeatable: repeatable)
    let answer = try await carryOut(exchange)
    try checkStatus(of: answer, to: exchange)
    do { return try GRPCMessage.read(answer.body, as: response) } catch {
      throw notUnderstood(error, call, mayHaveHappened: !repeatable)
    }
  }

  static func path(of method: String) -> String { "/etcdserverpb.\(method)" }

  /// Throws if the trailers of a gRPC answer report an error: a status code and its reason.
  func checkStatus(of answer: Answer, to exchange: Exchange) throws(EtcdError) {
    guard answer.status == 200, answer.fields["content-type"]?.hasPrefix("application/grpc") == true,
      let code = answer.fields["grpc-status"].flatMap({ Int($0) })
    else {
      throw EtcdError(
        .notEtcd, member: name, call: exchange.call,
        why: "what answers there does not speak gRPC (HTTP status \(answer.status))")
    }
    guard code != 0 else { return }
    let message = answer.fields["grpc-message"].map(EtcdGateway.printable) ?? "no reason given"
    throw refused(EtcdRefusal(code: code, message: message), exchange)
  }

  /// The error for a refusal from etcd itself.
  func refused(_ refusal: EtcdRefusal, _ exchange: Exchange) -> EtcdError {
    // After a timeout or the loss of the leader, the request may or may not have been applied.
    let isOpen = !exchange.isRepeatable && (refusal.code == 4 || refusal.code == 14)
    return EtcdError(
      .refused, member: name, call: exchange.call, why: refusal.message, refusal: refusal, mayHaveHappened: isOpen)
  }
}

internal import Glibc
public import QuorateContracts
public import QuorateEtcdAPI
internal import Synchronization

/// Talks to one member's client endpoint over HTTPS with a client certificate, using libcurl. It uses the JSON
/// gateway, and gRPC for calls that the gateway does not accept.
///
/// The caller's closure opens the connection when one is needed: a stream from a Transport
/// (``Transport/stream(to:on:)``). The operator's machine therefore needs no route to the member. The connection is
/// kept between calls; gRPC has its own.
///
/// Calls are carried out one at a time on the client's own thread. Use a separate client for a long call such as a
/// snapshot.
///
/// The member's certificate must be issued by the given CA and name the endpoint's address. Proxies and the system's
/// CAs are ignored.
public final class EtcdClient: Sendable {
  /// Makes clients for Core, which knows only this module's contract.
  public static let factory: EtcdClientFactory = { host, credentials, stream in
    EtcdClient(endpoint: host.clientEndpoint, host: host.name, credentials: credentials, stream: stream)
  }

  /// The member's client endpoint. Its certificate must name this address.
  public let endpoint: NetworkEndpoint
  /// The timeout of a call in seconds. Calls that take longer by nature have their own.
  public let timeoutSeconds: Double

  let name: String
  let credentials: EtcdCredentials
  private let stream: EtcdStream
  private let thread: CurlThread
  /// Carries out the gRPC calls. On the other thread, libcurl would reuse the open HTTP/1.1 connection for them.
  private let grpcThread: CurlThread
  /// The HTTP status with which the JSON gateway refused to accept any calls; 0 if it did not.
  private let gatewayRefusal = Atomic(0)

  /// Creates a client. It connects at the first call.
  ///
  /// - Parameters:
  ///   - endpoint: The member's client endpoint.
  ///   - host: The host's name, for messages; nil: they show the endpoint only.
  ///   - credentials: The client's certificate and key, and the CA to trust.
  ///   - timeoutSeconds: The timeout of a call.
  ///   - stream: Opens a stream to the endpoint when one is needed.
  public init(
    endpoint: NetworkEndpoint, host: String? = nil, credentials: EtcdCredentials, timeoutSeconds: Double = 5,
    stream: @escaping EtcdStream
  ) {
    self.endpoint = endpoint
    self.timeoutSeconds = timeoutSeconds
    self.credentials = credentials
    self.stream = stream
    name = host.map { "\($0) (\(endpoint))" } ?? endpoint.description
    thread = CurlThread(endpoint: endpoint, credentials: credentials)
    grpcThread = CurlThread(endpoint: endpoint, credentials: credentials)
  }

  deinit {
    thread.abandon()
    grpcThread.abandon()
  }

  /// Closes the connections. Calls in progress and all later ones throw ``EtcdError/Code/cancelled``.
  public func close() async {
    await thread.close()
    await grpcThread.close()
  }

  /// Whether the member's JSON gateway has refused to accept any calls.
  var isGatewayClosed: Bool { gatewayRefusal.load(ordering: .acquiring) != 0 }

  func closeGateway(_ status: Int) { gatewayRefusal.store(status, ordering: .releasing) }

  /// Whether etcd's authentication is on. The gateway usually shows it; if the gateway is disabled, etcd is asked.
  func authenticates() async -> Bool {
    switch gatewayRefusal.load(ordering: .acquiring) {
    case 0: false
    case 400: true
    default: (try? await isAuthenticationEnabled()) == true
    }
  }

  func milliseconds(_ seconds: Double?) -> Int { max(1, Int(min(seconds ?? timeoutSeconds, 86_400) * 1000)) }

  /// Carries out an exchange, opening a stream if one is needed.
  func carryOut(_ exchange: Exchange) async throws(EtcdError) -> Answer {
    var descriptor: Int32?
    let thread = exchange.form.isGRPC ? grpcThread : thread
    // Two attempts at most: the open connection, which may turn out to be lost, then a new one.
    for _ in 0..<2 {
      switch await thread.run(exchange, descriptor: descriptor) {
      case .answered(let answer): return answer
      case .failed(let failure):
        let error = EtcdError(failure, of: exchange, with: name, credentials: credentials)
        guard error.code == .connectionLost, failure.wasSilent else { throw error }
        throw await refusalOfCertificate(for: exchange) ?? error
      case .needsStream(let hasBeenSent):
        guard !hasBeenSent || exchange.isRepeatable else {
          throw EtcdError(
            .connectionLost, member: name, call: exchange.call, why: "the connection ended before the answer",
            mayHaveHappened: true)
        }
        descriptor = try await connect(for: exchange)
      }
    }
    throw EtcdError(
      .connectionLost, member: name, call: exchange.call, why: "the connection ended before the answer",
      mayHaveHappened: !exchange.isRepeatable)
  }

  /// A member that refuses the client certificate may close the connection without an answer: its alert can get lost
  /// when the request is already on its way. This connects again without sending a request, to see if that was the
  /// reason.
  private func refusalOfCertificate(for exchange: Exchange) async -> EtcdError? {
    guard let descriptor = try? await connect(for: exchange) else { return nil }
    let diagnosis = Exchange(
      call: exchange.call, form: .diagnosis, path: "/", body: [], timeoutMilliseconds: milliseconds(nil), limit: 0,
      isRepeatable: true)
    guard case .failed(let failure) = await thread.run(diagnosis, descriptor: descriptor) else { return nil }
    let error = EtcdError(failure, of: diagnosis, with: name, credentials: credentials)
    return error.code == .clientCertificateRefused || error.code == .clientCertificateExpired ? error : nil
  }

  private func connect(for exchange: Exchange) async throws(EtcdError) -> Int32 {
    do {
      return try await stream()
    } catch {
      let code: EtcdError.Code =
        switch error.code {
        case .cancelled: .cancelled
        case .timedOut: .timedOut
        case .connectionLost: .connectionLost
        default: .unreachable
        }
      throw EtcdError(code, member: name, call: exchange.call, why: error.why, fix: error.fix)
    }
  }

  /// The error for an answer whose status is not 200.
  func refusal(_ answer: Answer, of exchange: Exchange) -> EtcdError {
    if let refusal = EtcdGateway.refusal(answer.body) { return refused(refusal, exchange) }
    let isAbsent = answer.status == 404
    return EtcdError(
      .notEtcd, member: name, call: exchange.call,
      why: isAbsent
        ? "what answers there does not know \(exchange.path) (HTTP status 404)"
        : "what answers there is not etcd (HTTP status \(answer.status))",
      fix: isAbsent ? "etcd's JSON gateway may be switched off (--enable-grpc-gateway=false)" : "")
  }

  /// The error for an answer that cannot be read.
  func notUnderstood(_ error: EtcdFormatError, _ call: String, mayHaveHappened: Bool = false) -> EtcdError {
    EtcdError(.notEtcd, member: name, call: call, why: error.description, mayHaveHappened: mayHaveHappened)
  }
}

internal import QuorateHTTP
internal import CCurl
internal import Glibc
internal import QuorateContracts
internal import QuorateEtcdAPI

/// A libcurl handle with its one connection cache, and the exchange that is in progress. Used on one thread only.
///
/// All options of libcurl are set again before each exchange, so that only the connection remains from the one
/// before. Each client has its own handle, to keep members apart whose addresses look the same from their own hosts
/// (127.0.0.1 through two SSH connections): libcurl would mistake one connection for the other.
final class CurlSession {
  let multi: UnsafeMutableRawPointer
  private let curl: CurlHandle
  private let endpoint: NetworkEndpoint
  private let credentials: EtcdCredentials
  private var transfer = Transfer()

  /// The state of the present exchange.
  private struct Transfer {
    var stream = StreamHandover(nil)

    var stop: Failure.Stop?
    /// libcurl's line about a TLS alert. The error buffer may hold an earlier message instead, for example that a
    /// connection closed by the member has no peer.
    var alert: String?

  }

  init?(endpoint: NetworkEndpoint, credentials: EtcdCredentials) {
    guard let curl = CurlHandle(), let multi = curl_multi_init() else { return nil }
    self.multi = multi
    self.curl = curl
    self.endpoint = endpoint
    self.credentials = credentials
  }

  /// Closes the connection. The multi handle must not be woken after this.
  func close() { curl_multi_cleanup(multi) }

  /// Returns when the multi handle is woken, or after a minute.
  func wait() { curl_multi_poll(multi, nil, 0, 60_000, nil) }

  /// Carries out an exchange.
  ///
  /// - Parameters:
  ///   - exchange: What to send.
  ///   - descriptor: A connected stream for the next connection; this call owns it.
  ///   - isCancelled: Asked whenever libcurl wakes.
  func run(_ exchange: Exchange, descriptor: Int32?, isCancelled: @escaping @Sendable () -> Bool) -> Outcome {
    transfer = Transfer(stream: StreamHandover(descriptor))
    defer {
      curl.reset()
      transfer.stream.closeUnused()
    }
    curl.begin(endpoint.url() + exchange.path, limit: exchange.limit) { [self] bytes in
      guard let sink = exchange.form.sink, curl.status == 200 else { return .collect }
      guard let why = sink.take(bytes, isCancelled: isCancelled) else { return .consumed }
      transfer.stop = isCancelled() ? .cancelled : .sink(why)
      return .abort
    }
    configure()
    configure(exchange)
    let (key, certificate, authority) = (credentials.key, credentials.certificate, credentials.authority)
    // All three may be empty together; a single empty one is an error.
    if key.count == 0, certificate.isEmpty, authority.isEmpty { return perform(exchange, isCancelled) }
    return curl.withTLS(key: key, certificate: certificate, authority: authority) { perform(exchange, isCancelled) }
  }

  private func perform(_ exchange: Exchange, _ isCancelled: () -> Bool) -> Outcome {
    guard curl.optionError == nil else {
      return .failed(
        failure(CURLE_FAILED_INIT, stop: .unavailable("this libcurl accepts no certificates from memory with OpenSSL")))
    }
    guard curl_multi_add_handle(multi, easy) == CURLM_OK else { return .failed(failure(CURLE_FAILED_INIT)) }
    defer { curl_multi_remove_handle(multi, easy) }
    guard var code = drive(isCancelled) else { return .failed(failure(CURLE_ABORTED_BY_CALLBACK, stop: .cancelled)) }
    if code == CURLE_OK, case .diagnosis = exchange.form { code = awaitRefusal(isCancelled) }
    if transfer.stream.wasMissed { return .needsStream(hasBeenSent: curl.response.wasConnected) }
    let (body, fields) = (curl.response.body, curl.response.headers)
    if curl.response.isTooLarge { transfer.stop = .tooLarge }
    // A gRPC server that refuses a call before it has read all of it answers, and then resets the stream (RFC 9113,
    // 8.1).
    let isReset = code == CURLE_HTTP2_STREAM && transfer.stop == nil && fields["grpc-status"] != nil
    guard code == CURLE_OK || isReset else { return .failed(failure(code, stop: transfer.stop)) }
    return .answered(Answer(status: curl.status, body: body, fields: fields, certificates: certificates()))
  }

  /// Lets libcurl work until the exchange has ended; nil: it was cancelled.
  private func drive(_ isCancelled: () -> Bool) -> CURLcode? {
    while true {
      var running: Int32 = 0
      guard curl_multi_perform(multi, &running) == CURLM_OK else { return CURLE_FAILED_INIT }
      if running == 0 { break }
      if isCancelled() { return nil }
      curl_multi_poll(multi, nil, 0, 1000, nil)
    }
    var left: Int32 = 0
    var code = CURLE_FAILED_INIT
    while let message = curl_multi_info_read(multi, &left) {
      if message.pointee.msg == CURLMSG_DONE { code = message.pointee.data.result }
    }
    return code
  }

  /// Waits a moment for what a member says after the handshake: in TLS 1.3 it refuses a client certificate only then.
  private func awaitRefusal(_ isCancelled: () -> Bool) -> CURLcode {
    var byte: CChar = 0
    var count = 0
    for _ in 0..<10 where !isCancelled() {
      let code = curl_easy_recv(easy, &byte, 1, &count)
      guard code == CURLE_AGAIN else { return code }
      var wish = pollfd(fd: quorate_curl_active_socket(easy), events: Int16(POLLIN), revents: 0)
      poll(&wish, 1, 100)
    }
    return CURLE_OK
  }

  private func failure(_ code: CURLcode, stop: Failure.Stop? = nil) -> Failure {
    Failure(
      code: code.rawValue, text: transfer.alert ?? curl.message(for: code),
      verification: quorate_curl_long(easy, CURLINFO_SSL_VERIFYRESULT), hasBeenSent: curl.response.wasConnected,
      wasSilent: transfer.stream.isInUse && curl.response.headerBytes == 0, stop: stop)
  }

  /// The settings for every exchange.
  private func configure() {
    // No proxy from the operator's environment may come between a stream and its member.
    curl.set(CURLOPT_PROXY, "")
    curl.set(CURLOPT_NOPROXY, "*")
    // A resumed session presents no certificate, and we want the current one.
    curl.set(CURLOPT_SSL_SESSIONID_CACHE, 0)
    curl.trustOnly()
    let context = Unmanaged.passUnretained(self).toOpaque()
    let onOpen: quorate_curl_open = { context, _, address in
      CurlSession.at(context)?.transfer.stream.open(for: address) ?? -1
    }
    let onTLS: curl_ssl_ctx_callback = { _, _, context in
      CurlSession.at(context)?.transfer.stream.begin() == true ? CURLE_OK : CURLE_ABORTED_BY_CALLBACK
    }
    let onLog: curl_debug_callback = { _, kind, data, count, context in
      if kind == CURLINFO_TEXT { CurlSession.at(context)?.takeLog(data, count) }
      return 0
    }
    curl.check(quorate_curl_on_open(easy, onOpen, context))
    curl.check(quorate_curl_on_socket(easy, { _, _, _ in StreamHandover.answerToConnect }, context))
    curl.check(quorate_curl_on_tls(easy, onTLS, context))
    curl.check(quorate_curl_on_log(easy, onLog, context))
  }

  /// The settings for one exchange.
  private func configure(_ exchange: Exchange) {
    curl.set(CURLOPT_TIMEOUT_MS, exchange.timeoutMilliseconds)
    curl.set(CURLOPT_HTTP_VERSION, Int(exchange.form.isGRPC ? CURL_HTTP_VERSION_2TLS : CURL_HTTP_VERSION_1_1))
    switch exchange.form {
    case .json:
      curl.set(headers: ["Content-Type: application/json", "Accept:", "Expect:"])
      curl.post(exchange.body)
    case .grpc(let sink):
      curl.set(headers: ["Content-Type: application/grpc", "TE: trailers", "Accept:", "Expect:"])
      curl.post(exchange.body)
      guard sink != nil else { return }
      curl.set(CURLOPT_LOW_SPEED_LIMIT, 1)
      curl.set(CURLOPT_LOW_SPEED_TIME, Exchange.silenceLimit)
    case .diagnosis:
      // The connection must outlive the handshake here; it is closed when the handle leaves the multi handle.
      for option in [CURLOPT_CONNECT_ONLY, CURLOPT_FRESH_CONNECT] { curl.set(option, 1) }
    case .handshake(let verifying):
      for option in [CURLOPT_CONNECT_ONLY, CURLOPT_FRESH_CONNECT, CURLOPT_FORBID_REUSE, CURLOPT_CERTINFO] {
        curl.set(option, 1)
      }
      guard !verifying else { return }
      for option in [CURLOPT_SSL_VERIFYPEER, CURLOPT_SSL_VERIFYHOST] { curl.set(option, 0) }
    }
  }

  private var easy: UnsafeMutableRawPointer { curl.easy }

  private static func at(_ context: UnsafeMutableRawPointer?) -> CurlSession? {
    context.map { Unmanaged<CurlSession>.fromOpaque($0).takeUnretainedValue() }
  }

  private func takeLog(_ data: UnsafeMutablePointer<CChar>?, _ count: Int) {
    guard let data else { return }
    let line = String(decoding: UnsafeRawBufferPointer(start: data, count: count), as: UTF8.self)
    // `OpenSSL SSL_read: … sslv3 alert bad certificate …`; not `TLS alert, close notify`, which only reports one.
    if line.hasPrefix("OpenSSL SSL_"), line.contains(" alert ") {
      transfer.alert = String(line.prefix { !$0.isNewline })
    }
  }

  private func certificates() -> [[String]] {
    guard let chain = quorate_curl_certificates(easy)?.pointee, chain.num_of_certs > 0, let lists = chain.certinfo
    else {
      return []
    }
    return (0..<Int(chain.num_of_certs)).map { index in
      var fields: [String] = []
      var next = lists[index]
      while let entry = next {
        if let data = entry.pointee.data { fields.append(String(cString: data)) }
        next = entry.pointee.next
      }
      return fields
    }
  }
}

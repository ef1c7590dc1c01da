internal import QuorateHTTP
internal import CCurl
internal import Glibc
internal import QuorateContracts

/// The result of a request.
enum S3Exchange: Sendable {
  case answered(S3Answer)
  /// There was no connection. `isRetryable`: a retry may help.
  case unreachable(why: String, fix: String, isRetryable: Bool)
  /// The connection ended too early. `hasMoved`: a part of the answer's body had already been used.
  case lost(why: String, hasMoved: Bool)
  /// Nothing was sent, because no keys could be fetched.
  case noKeys(PluginError)
  /// The receiver of the body aborted the request, and knows why.
  case stopped
}

/// A server's address, and how to talk to it.
struct S3Server: Sendable {
  /// The start of the URLs: the scheme and the server, with the bucket's name if it is part of it.
  var url: String
  /// The bucket, if it is part of the path.
  var bucketInPath: String?
  var region: String
  /// The file with the CAs to trust; nil: the system's.
  var caFile: String?
  /// Whether it is on this machine, so that no proxy is used.
  var isLocal: Bool
  var keys: AWSKeySource

  private var afterScheme: Substring { url.drop { $0 != ":" }.dropFirst(3) }

  /// The header field `host`. As in other clients, it leaves out the scheme's own port.
  var host: String {
    let host = afterScheme.prefix { $0 != "/" }.lowercased()
    let port = url.lowercased().hasPrefix("https:") ? ":443" : ":80"
    return host.hasSuffix(port) ? String(host.dropLast(port.count)) : host
  }

  /// The path in the endpoint; usually empty.
  var basePath: String { String(afterScheme.drop { $0 != "/" }) }
}

/// A connection to the server, kept from one request to the next. Used on one thread; its calls block.
final class S3Connection {
  /// Receives a piece of a body; returns false if no more is wanted.
  typealias Sink = (UnsafeRawBufferPointer) -> Bool

  private let curl: CurlHandle
  private let server: S3Server
  private let stop: StopFlag

  /// The most bytes that are collected. A list of 1,000 keys of 1,024 bytes, each encoded, is smaller.
  private static let limit = 8 << 20

  /// Opens nothing yet.
  init(_ server: S3Server, stop: StopFlag) throws(SnapshotStoreError) {
    guard let curl = CurlHandle() else {
      throw SnapshotStoreError(.failed, what: "libcurl does not start", why: "it has no memory")
    }
    self.curl = curl
    self.server = server
    self.stop = stop
  }

  /// Sends a request and waits for the answer.
  ///
  /// - Parameter sink: Takes the body of an expected answer; nil: it is collected.
  func send(_ request: S3Request, to sink: Sink? = nil) -> S3Exchange {
    let keys: AWSKeys
    do throws(PluginError) { keys = try server.keys.keys(stop: stop) } catch {
      return stop.isSet ? .stopped : .noKeys(error)
    }
    let query = request.query.isEmpty ? "" : "?" + request.queryText
    var (isStopped, hasMoved) = (false, false)
    curl.begin(server.url + request.path(bucket: server.bucketInPath) + query, limit: Self.limit) { [self] bytes in
      guard let sink, status == request.expected else { return .collect }
      if sink(bytes) { hasMoved = true } else { isStopped = true }
      return isStopped ? .abort : .consumed
    }
    defer { curl.reset() }
    let now = Instant(secondsSinceEpoch: Int64(time(nil)))
    curl.set(headers: S3Signature.fields(of: request, to: server, keys: keys, at: now))
    configure(request)
    // The body is not copied: it stays in place until the request is done.
    let code = request.body.withUnsafeBytes { body in
      configure(request.method, body)
      return curl.perform()
    }
    if isStopped { return .stopped }
    // Report what the server did, even if the caller has cancelled meanwhile.
    guard code == CURLE_OK else { return stop.isSet ? .stopped : failure(code, hasMoved: hasMoved) }
    return .answered(S3Answer(status: status, fields: curl.response.headers, body: curl.response.body))
  }

  /// The answer's status. rclone sends a part of an object with 200 instead of 206.
  private var status: Int { curl.status == 200 && curl.response.headers["content-range"] != nil ? 206 : curl.status }

  private func configure(_ request: S3Request) {
    curl.set(CURLOPT_PATH_AS_IS, 1)
    curl.set(CURLOPT_HTTP_VERSION, Int(CURL_HTTP_VERSION_1_1))
    curl.set(CURLOPT_CONNECTTIMEOUT_MS, 10_000)
    curl.set(CURLOPT_LOW_SPEED_LIMIT, 1)
    curl.set(CURLOPT_LOW_SPEED_TIME, request.silence)
    // How long to wait for `100 Continue` before a large body; some servers never send it.
    curl.set(CURLOPT_EXPECT_100_TIMEOUT_MS, 300)
    curl.continue { [stop] _ in !stop.isSet }
    if let caFile = server.caFile { curl.trustOnly(file: caFile) }
    if server.isLocal { curl.set(CURLOPT_NOPROXY, "*") }
  }

  private func configure(_ method: S3Request.Method, _ body: UnsafeRawBufferPointer) {
    switch method {
    case .get: curl.set(CURLOPT_HTTPGET, 1)
    case .head: curl.set(CURLOPT_NOBODY, 1)
    case .delete: curl.set(CURLOPT_CUSTOMREQUEST, method.rawValue)
    // libcurl's own upload reads through a callback, so it could not retry by itself on a stale connection.
    case .put, .post:
      curl.set(CURLOPT_CUSTOMREQUEST, method.rawValue)
      guard !body.isEmpty else { return curl.post([]) }
      curl.set(CURLOPT_POSTFIELDSIZE, body.count)
      curl.check(quorate_curl_set_pointer(curl.easy, CURLOPT_POSTFIELDS, body.baseAddress))
    }
  }

  private func failure(_ code: CURLcode, hasMoved: Bool) -> S3Exchange {
    let text = curl.message(for: code)
    switch code {
    case CURLE_COULDNT_RESOLVE_HOST, CURLE_COULDNT_RESOLVE_PROXY, CURLE_COULDNT_CONNECT:
      return .unreachable(
        why: "there is no connection (\(text))", fix: "check the endpoint, and that nothing is in between",
        isRetryable: true)
    case CURLE_PEER_FAILED_VERIFICATION, CURLE_SSL_CACERT_BADFILE:
      return .unreachable(
        why: "its certificate is not trusted (\(text))",
        fix: "name the file with the CA that issued it by `caFile`, and the server as its certificate does",
        isRetryable: false)
    case CURLE_URL_MALFORMAT, CURLE_UNSUPPORTED_PROTOCOL, CURLE_NOT_BUILT_IN, CURLE_UNKNOWN_OPTION,
      CURLE_BAD_FUNCTION_ARGUMENT:
      return .unreachable(why: text, fix: "check the endpoint", isRetryable: false)
    case CURLE_OPERATION_TIMEDOUT:
      return .lost(why: "it was silent for too long (\(text))", hasMoved: hasMoved)
    default:
      return .lost(why: "the connection ended too early (\(text))", hasMoved: hasMoved)
    }
  }
}

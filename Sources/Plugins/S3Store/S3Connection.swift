internal import CCurl
internal import Glibc
internal import QuorateContracts

/// The result of a request.
enum S3Exchange: Sendable {
  case answered(S3Answer)
  /// There was no connection. `mayPass`: trying again may help.
  case unreachable(why: String, fix: String, mayPass: Bool)
  /// The connection ended too early. `hasMoved`: a part of the answer's body had already been used.
  case lost(why: String, hasMoved: Bool)
  /// Nothing was sent, because no keys could be fetched.
  case noKeys(PluginError)
  /// The receiver of the body wanted no more, and knows why.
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
  var isHere: Bool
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

  private let easy: UnsafeMutableRawPointer
  private let errorText: UnsafeMutablePointer<CChar>
  private let server: S3Server
  private let stop: StopFlag
  private var transfer = Transfer()

  private struct Transfer {
    var expected = 200
    var sink: Sink?
    var body: [UInt8] = []
    var fields: [String: String] = [:]
    var fieldBytes = 0
    var isStopped = false
    var hasMoved = false
  }

  /// The most bytes that are collected. A list of 1,000 keys of 1,024 bytes, each encoded, is smaller.
  private static let limit = 8 << 20
  private static let isLibraryReady = curl_global_init(Int(CURL_GLOBAL_DEFAULT)) == CURLE_OK

  /// Opens nothing yet.
  init(_ server: S3Server, stop: StopFlag) throws(SnapshotStoreError) {
    guard Self.isLibraryReady, let easy = curl_easy_init() else {
      throw SnapshotStoreError(.failed, what: "libcurl does not start", why: "it has no memory")
    }
    self.easy = easy
    self.server = server
    self.stop = stop
    errorText = .allocate(capacity: Int(CURL_ERROR_SIZE))
    errorText.initialize(repeating: 0, count: Int(CURL_ERROR_SIZE))
  }

  deinit {
    curl_easy_cleanup(easy)
    errorText.deallocate()
  }

  /// Sends a request and waits for the answer.
  ///
  /// - Parameter sink: Takes the body of an expected answer; nil: it is collected.
  func send(_ request: S3Request, to sink: Sink? = nil) -> S3Exchange {
    let keys: AWSKeys
    do throws(PluginError) { keys = try server.keys.keys(stop: stop) } catch {
      return stop.isSet ? .stopped : .noKeys(error)
    }
    transfer = Transfer()
    transfer.expected = request.expected
    transfer.sink = sink
    errorText[0] = 0
    defer {
      curl_easy_reset(easy)
      transfer = Transfer()
    }
    var fields: UnsafeMutablePointer<curl_slist>?
    let now = Instant(secondsSinceEpoch: Int64(time(nil)))
    for field in S3Signature.fields(of: request, to: server, keys: keys, at: now) {
      field.withBytes {
        fields = curl_slist_append(fields, $0.baseAddress?.assumingMemoryBound(to: CChar.self)) ?? fields
      }
    }
    defer { curl_slist_free_all(fields) }
    // The body is not copied: it stays in place for as long as this takes.
    let code = request.body.withUnsafeBytes { body in
      let codes = configure(request, fields) + configure(request.method, body)
      return codes.first { $0 != CURLE_OK } ?? curl_easy_perform(easy)
    }
    if transfer.isStopped { return .stopped }
    // What the server has done is reported, even if the caller gave up meanwhile.
    guard code == CURLE_OK else { return stop.isSet ? .stopped : failure(code) }
    return .answered(S3Answer(status: status, fields: transfer.fields, body: transfer.body))
  }

  /// The answer's status. rclone sends a part of an object with 200 instead of 206.
  private var status: Int {
    let status = quorate_curl_long(easy, CURLINFO_RESPONSE_CODE)
    return status == 200 && transfer.fields["content-range"] != nil ? 206 : status
  }

  private func configure(_ request: S3Request, _ fields: UnsafeMutablePointer<curl_slist>?) -> [CURLcode] {
    let context = Unmanaged.passUnretained(self).toOpaque()
    let query = request.query.isEmpty ? "" : "?" + request.queryText
    var codes = [
      quorate_curl_set_pointer(easy, CURLOPT_ERRORBUFFER, errorText),
      quorate_curl_set_text(easy, CURLOPT_URL, server.url + request.path(bucket: server.bucketInPath) + query),
      quorate_curl_set_long(easy, CURLOPT_PATH_AS_IS, 1),
      quorate_curl_set_long(easy, CURLOPT_HTTP_VERSION, Int(CURL_HTTP_VERSION_1_1)),
      quorate_curl_set_long(easy, CURLOPT_NOSIGNAL, 1),
      quorate_curl_set_long(easy, CURLOPT_SSLVERSION, Int(CURL_SSLVERSION_TLSv1_2)),
      quorate_curl_set_long(easy, CURLOPT_CONNECTTIMEOUT_MS, 10_000),
      quorate_curl_set_long(easy, CURLOPT_LOW_SPEED_LIMIT, 1),
      quorate_curl_set_long(easy, CURLOPT_LOW_SPEED_TIME, request.silence),
      // How long to wait until the server asks for a large body; some servers never do.
      quorate_curl_set_long(easy, CURLOPT_EXPECT_100_TIMEOUT_MS, 300),
      quorate_curl_set_pointer(easy, CURLOPT_HTTPHEADER, fields),
      quorate_curl_on_body(
        easy, { data, size, count, context in S3Connection.at(context)?.take(data, size * count) ?? 0 }, context),
      quorate_curl_on_header(
        easy, { data, size, count, context in S3Connection.at(context)?.takeField(data, size * count) ?? 0 }, context),
      quorate_curl_on_progress(
        easy, { context, _, _, _, _ in S3Connection.at(context)?.stop.isSet == false ? 0 : 1 }, context),
    ]
    if let caFile = server.caFile {
      // Only these CAs are trusted.
      codes.append(quorate_curl_set_text(easy, CURLOPT_CAINFO, caFile))
      codes.append(quorate_curl_set_text(easy, CURLOPT_CAPATH, QUORATE_CURL_NO_CA))
    }
    if server.isHere { codes.append(quorate_curl_set_text(easy, CURLOPT_NOPROXY, "*")) }
    return codes
  }

  private func configure(_ method: S3Request.Method, _ body: UnsafeRawBufferPointer) -> [CURLcode] {
    switch method {
    case .get: [quorate_curl_set_long(easy, CURLOPT_HTTPGET, 1)]
    case .head: [quorate_curl_set_long(easy, CURLOPT_NOBODY, 1)]
    case .delete: [quorate_curl_set_text(easy, CURLOPT_CUSTOMREQUEST, method.rawValue)]
    // libcurl's own upload reads through a callback, and could not be repeated automatically if a kept connection has
    // ended.
    case .put, .post:
      [
        quorate_curl_set_long(easy, CURLOPT_POST, 1),
        quorate_curl_set_long(easy, CURLOPT_POSTFIELDSIZE, body.count),
        body.isEmpty
          ? quorate_curl_set_text(easy, CURLOPT_COPYPOSTFIELDS, "")
          : quorate_curl_set_pointer(easy, CURLOPT_POSTFIELDS, body.baseAddress),
        quorate_curl_set_text(easy, CURLOPT_CUSTOMREQUEST, method.rawValue),
      ]
    }
  }

  private static func at(_ context: UnsafeMutableRawPointer?) -> S3Connection? {
    context.map { Unmanaged<S3Connection>.fromOpaque($0).takeUnretainedValue() }
  }

  private func take(_ data: UnsafeMutablePointer<CChar>?, _ count: Int) -> Int {
    guard let data, count > 0 else { return count }
    let bytes = UnsafeRawBufferPointer(start: data, count: count)
    if let sink = transfer.sink, status == transfer.expected {
      guard sink(bytes) else {
        transfer.isStopped = true
        return 0
      }
      transfer.hasMoved = true
      return count
    }
    guard transfer.body.count + count <= Self.limit else { return 0 }
    transfer.body.append(contentsOf: bytes)
    return count
  }

  private func takeField(_ data: UnsafeMutablePointer<CChar>?, _ count: Int) -> Int {
    guard let data, count > 0 else { return count }
    transfer.fieldBytes += count
    guard transfer.fieldBytes <= 64 << 10 else { return 0 }
    let line = String(decoding: UnsafeRawBufferPointer(start: data, count: count), as: UTF8.self)
    // An interim answer comes before the real one.
    if line.hasPrefix("HTTP/") { transfer.fields = [:] }
    guard let colon = line.firstIndex(of: ":") else { return count }
    transfer.fields[line[..<colon].lowercased()] = String(
      line[line.index(after: colon)...].drop { $0 == " " }.prefix { !$0.isNewline })
    return count
  }

  private func failure(_ code: CURLcode) -> S3Exchange {
    let own = String(cString: errorText)
    let text = own.isEmpty ? String(cString: curl_easy_strerror(code)) : own
    switch code {
    case CURLE_COULDNT_RESOLVE_HOST, CURLE_COULDNT_RESOLVE_PROXY, CURLE_COULDNT_CONNECT:
      return .unreachable(
        why: "there is no connection (\(text))", fix: "check the endpoint, and that nothing is in between",
        mayPass: true)
    case CURLE_PEER_FAILED_VERIFICATION, CURLE_SSL_CACERT_BADFILE:
      return .unreachable(
        why: "its certificate is not to be trusted (\(text))",
        fix: "name the file with the CA that issued it by `caFile`, and the server as its certificate does",
        mayPass: false)
    case CURLE_URL_MALFORMAT, CURLE_UNSUPPORTED_PROTOCOL, CURLE_NOT_BUILT_IN, CURLE_UNKNOWN_OPTION,
      CURLE_BAD_FUNCTION_ARGUMENT:
      return .unreachable(why: text, fix: "check the endpoint", mayPass: false)
    case CURLE_OPERATION_TIMEDOUT:
      return .lost(why: "it was silent for too long (\(text))", hasMoved: transfer.hasMoved)
    default:
      return .lost(why: "the connection ended too early (\(text))", hasMoved: transfer.hasMoved)
    }
  }
}

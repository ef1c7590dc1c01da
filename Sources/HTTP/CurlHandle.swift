package import CCurl
package import QuorateContracts

/// A libcurl handle that sends one request at a time and keeps its connection between them. Not thread-safe.
///
/// A request is ``begin(_:limit:sink:)``, any options, ``perform()`` and ``reset()``.
package final class CurlHandle {
  /// What a sink does with a chunk of the response's body.
  package enum Chunk {
    case consumed
    /// Appends it to ``Response/body``.
    case collect
    /// Aborts the request.
    case abort
  }

  /// What has arrived so far.
  package struct Response {
    package fileprivate(set) var body: [UInt8] = []
    /// Headers and trailers, by lowercase name.
    package fileprivate(set) var headers: [String: String] = [:]
    package fileprivate(set) var headerBytes = 0
    /// Whether the connection was ready, so that the request may have been sent.
    package fileprivate(set) var wasConnected = false
    /// Whether the request was aborted because the body or the headers exceeded their limit.
    package fileprivate(set) var isTooLarge = false
  }

  /// The `CURL *`.
  package let easy: UnsafeMutableRawPointer
  package private(set) var response = Response()
  /// The first error from setting an option.
  package private(set) var optionError: CURLcode?
  private let errorBuffer: UnsafeMutablePointer<CChar>
  private var headers: UnsafeMutablePointer<curl_slist>?
  private var limit = 0
  private var sink: ((UnsafeRawBufferPointer) -> Chunk)?
  private var shouldContinue: ((Int) -> Bool)?

  private static let isLibraryReady = curl_global_init(Int(CURL_GLOBAL_DEFAULT)) == CURLE_OK

  /// Nil if libcurl cannot be initialized.
  package init?() {
    guard Self.isLibraryReady, let easy = curl_easy_init() else { return nil }
    self.easy = easy
    errorBuffer = .allocate(capacity: Int(CURL_ERROR_SIZE))
  }

  deinit {
    curl_easy_cleanup(easy)
    errorBuffer.deallocate()
  }

  /// Starts to set up a request.
  ///
  /// - Parameters:
  ///   - limit: The most bytes of the body to collect.
  ///   - sink: Sees each chunk of the body first; nil: all are collected.
  package func begin(_ url: String, limit: Int = 0, sink: ((UnsafeRawBufferPointer) -> Chunk)? = nil) {
    (self.limit, self.sink, errorBuffer[0]) = (limit, sink, 0)
    check(quorate_curl_set_pointer(easy, CURLOPT_ERRORBUFFER, errorBuffer))
    set(CURLOPT_URL, url)
    set(CURLOPT_NOSIGNAL, 1)
    set(CURLOPT_SSLVERSION, Int(CURL_SSLVERSION_TLSv1_2))
    check(quorate_curl_on_body(easy, { CurlHandle.at($3)?.take(body: $0, $1 * $2) ?? 0 }, context))
    check(quorate_curl_on_header(easy, { CurlHandle.at($3)?.take(header: $0, $1 * $2) ?? 0 }, context))
    let onReady: quorate_curl_ready = { context, _, _, _, _ in
      CurlHandle.at(context)?.response.wasConnected = true
      return CURL_PREREQFUNC_OK
    }
    check(quorate_curl_on_ready(easy, onReady, context))
  }

  /// Sends the request and waits for the response.
  package func perform() -> CURLcode { optionError ?? curl_easy_perform(easy) }

  /// Forgets the request and its response. The connection stays open.
  package func reset() {
    curl_easy_reset(easy)
    curl_slist_free_all(headers)
    (headers, sink, shouldContinue, optionError, response) = (nil, nil, nil, nil, Response())
  }

  /// The response's HTTP status; 0 until it is known.
  package var status: Int { quorate_curl_long(easy, CURLINFO_RESPONSE_CODE) }

  /// libcurl's message for a failed request.
  package func message(for code: CURLcode) -> String {
    errorBuffer[0] == 0 ? String(cString: curl_easy_strerror(code)) : String(cString: errorBuffer)
  }

  // MARK: Options

  package func set(_ option: CURLoption, _ value: Int) { check(quorate_curl_set_long(easy, option, value)) }

  package func set(_ option: CURLoption, _ value: String) { check(quorate_curl_set_text(easy, option, value)) }

  /// Records the result of setting an option.
  package func check(_ code: CURLcode) { if code != CURLE_OK { optionError = optionError ?? code } }

  package func set(headers lines: [String]) {
    for line in lines { headers = curl_slist_append(headers, line) ?? headers }
    check(quorate_curl_set_pointer(easy, CURLOPT_HTTPHEADER, headers))
  }

  /// Makes the request a POST with a copy of this body.
  package func post(_ body: [UInt8]) {
    set(CURLOPT_POST, 1)
    set(CURLOPT_POSTFIELDSIZE, body.count)
    check(quorate_curl_set_pointer(easy, CURLOPT_COPYPOSTFIELDS, body))
  }

  /// Trusts the CAs in this file and those passed to ``withTLS(key:certificate:authority:_:)``, not the system's.
  package func trustOnly(file: String = QUORATE_CURL_NO_CA) {
    set(CURLOPT_CAINFO, file)
    set(CURLOPT_CAPATH, QUORATE_CURL_NO_CA)
  }

  /// Aborts the request when the closure returns false. It is called with each chunk and at least once a second, with
  /// the size of the body, or 0 if that is unknown.
  package func `continue`(while shouldContinue: @escaping (Int) -> Bool) {
    self.shouldContinue = shouldContinue
    let onProgress: curl_xferinfo_callback = { context, size, _, _, _ in
      CurlHandle.at(context)?.shouldContinue?(Int(size)) == true ? 0 : 1
    }
    check(quorate_curl_on_progress(easy, onProgress, context))
  }

  /// Lends libcurl a client's key and certificate and a CA, all PEM, until the closure returns. They are not copied.
  package func withTLS<Value>(
    key: SecretBytes?, certificate: [UInt8]?, authority: [UInt8]?, _ body: () -> Value
  ) -> Value {
    func lend(_ bytes: [UInt8]?, as option: CURLoption, _ body: () -> Value) -> Value {
      guard let bytes else { return body() }
      return bytes.withUnsafeBytes {
        check(quorate_curl_set_blob(easy, option, $0.baseAddress, $0.count))
        return body()
      }
    }
    // Reject an encrypted key instead of prompting for its passphrase.
    set(CURLOPT_KEYPASSWD, "")
    key?.withBytes { check(quorate_curl_set_blob(easy, CURLOPT_SSLKEY_BLOB, $0.baseAddress, $0.count)) }
    return withExtendedLifetime(key) {
      lend(certificate, as: CURLOPT_SSLCERT_BLOB) { lend(authority, as: CURLOPT_CAINFO_BLOB, body) }
    }
  }

  /// Whether a URL points to this machine, which no proxy could reach.
  package static func isLocal(_ url: String) -> Bool {
    let authority = (url.firstRange(of: "://").map { url[$0.upperBound...] } ?? url[...]).prefix { $0 != "/" }
    let server = authority.split(separator: "@").last ?? ""
    let name = server.hasPrefix("[") ? server.dropFirst().prefix { $0 != "]" } : server.prefix { $0 != ":" }
    return name == "localhost" || IPAddress(String(name))?.isLoopback == true
  }

  // MARK: Callbacks

  private var context: UnsafeMutableRawPointer { Unmanaged.passUnretained(self).toOpaque() }

  private static func at(_ context: UnsafeMutableRawPointer?) -> CurlHandle? {
    context.map { Unmanaged<CurlHandle>.fromOpaque($0).takeUnretainedValue() }
  }

  /// - Returns: `count`; any other number aborts the request.
  private func take(body data: UnsafeMutablePointer<CChar>?, _ count: Int) -> Int {
    guard let data, count > 0 else { return count }
    let bytes = UnsafeRawBufferPointer(start: data, count: count)
    let chunk = sink?(bytes) ?? .collect
    guard chunk == .collect else { return chunk == .consumed ? count : 0 }
    response.isTooLarge = response.body.count + count > limit
    if response.isTooLarge { return 0 }
    response.body.append(contentsOf: bytes)
    return count
  }

  private func take(header data: UnsafeMutablePointer<CChar>?, _ count: Int) -> Int {
    guard let data, count > 0 else { return count }
    response.headerBytes += count
    response.isTooLarge = response.headerBytes > 64 << 10
    if response.isTooLarge { return 0 }
    let line = String(decoding: UnsafeRawBufferPointer(start: data, count: count), as: UTF8.self)
    // Interim responses and redirects come before the final one.
    if line.hasPrefix("HTTP/") { response.headers = [:] }
    guard let colon = line.firstIndex(of: ":") else { return count }
    let value = line[colon...].dropFirst().drop { $0 == " " }.prefix { !$0.isNewline }
    response.headers[line[..<colon].lowercased()] = String(value)
    return count
  }
}

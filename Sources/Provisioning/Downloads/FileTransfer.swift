internal import QuorateHTTP
internal import CCurl
internal import Glibc
internal import QuoratePlan
internal import QuorateProcesses

/// A request for a file by HTTP, whose bytes go straight to the disk. Used on one thread; it blocks.
///
/// Proxies are those of curl's variables (`https_proxy`, `no_proxy`), and the CAs those of the system.
final class FileTransfer {
  /// How a request ended.
  enum Outcome: Sendable, Hashable {
    /// The server sent the whole file.
    case whole
    /// It answered with this status, and not with the file.
    case refused(status: Int)
    /// There was no connection.
    case unreachable(why: String)
    /// What answers does not speak HTTP.
    case notHTTP(why: String)
    /// The connection ended, or was silent for too long. What came before that is in the file.
    case lost(why: String)
    /// The bytes could not be written: an `errno`.
    case notWritten(Int32)
    /// It was cancelled.
    case stopped
  }

  private let curl: CurlHandle
  private let stop: CallStop
  /// Told the number of bytes in the file, and of the whole file if that is known.
  private let report: (_ received: Int, _ total: Int?) -> Void

  private var descriptor: Int32 = -1
  /// Where the body's first byte goes if the server sends only the rest of the file.
  private var start = 0
  /// Where the next byte goes; nil: no part of the file has come yet.
  private var position: Int?
  private var writeError: Int32 = 0

  private let clock = ContinuousClock()
  private var silence = 0
  private var lastMove: ContinuousClock.Instant
  private var isSilent = false

  /// Opens nothing yet; nil if libcurl does not start.
  init?(stop: CallStop, report: @escaping (_ received: Int, _ total: Int?) -> Void) {
    guard let curl = CurlHandle() else { return nil }
    self.curl = curl
    self.stop = stop
    self.report = report
    lastMove = clock.now
  }

  /// Downloads a file, or the rest of it.
  ///
  /// - Parameters:
  ///   - url: Its address. If that begins with `https`, no redirect to an unencrypted address is followed.
  ///   - descriptor: The file to write to. If the server cannot send only the rest, the whole file is written again.
  ///   - start: How many bytes are already there.
  ///   - silence: The number of seconds without a byte after which it times out.
  func fetch(_ url: String, to descriptor: Int32, from start: Int, silence: Int) -> Outcome {
    (self.descriptor, self.start, position, writeError) = (descriptor, start, nil, 0)
    (self.silence, lastMove, isSilent) = (silence, clock.now, false)
    curl.begin(url, sink: take)
    defer { curl.reset() }
    curl.check(quorate_curl_follow(curl.easy, url.lowercased().hasPrefix("http://") ? 1 : 0))
    curl.set(CURLOPT_USERAGENT, "quorate")
    curl.set(CURLOPT_HTTP_VERSION, Int(CURL_HTTP_VERSION_1_1))
    curl.set(CURLOPT_CONNECTTIMEOUT_MS, 15_000)
    curl.continue(while: shouldContinue)
    // Not CURLOPT_RESUME_FROM: libcurl would fail if the server sends the whole file.
    if start > 0 { curl.set(CURLOPT_RANGE, "\(start)-") }
    if CurlHandle.isLocal(url) { curl.set(CURLOPT_NOPROXY, "*") }
    let code = curl.perform()
    if writeError != 0 { return .notWritten(writeError) }
    if stop.reason != nil { return .stopped }
    if isSilent { return .lost(why: "nothing came for \(silence) seconds") }
    guard code == CURLE_OK else { return failure(code) }
    let status = curl.status
    // The range is not satisfiable: the server's file has no more bytes than are already here.
    if status == 416, start > 0 { return .whole }
    guard status == 200 || status == 206 else { return .refused(status: status) }
    // An empty file has no body.
    if position == nil, status == 200, ftruncate(descriptor, 0) != 0 { return .notWritten(errno) }
    return .whole
  }

  /// Writes a chunk of the body.
  private func take(_ bytes: UnsafeRawBufferPointer) -> CurlHandle.Chunk {
    lastMove = clock.now
    // An error page is dropped.
    guard curl.status == 200 || curl.status == 206 else { return .consumed }
    let offset = position ?? (curl.status == 206 ? start : 0)
    guard position != nil || curl.status == 206 || ftruncate(descriptor, 0) == 0,
      lseek(descriptor, off_t(offset), SEEK_SET) >= 0, FileDescriptors.write(all: bytes, to: descriptor)
    else {
      writeError = errno
      return .abort
    }
    position = offset + bytes.count
    return .consumed
  }

  /// Called with each piece, and once a second if none comes.
  ///
  /// - Parameter expected: How many bytes the body has; 0: the server does not say.
  private func shouldContinue(expecting expected: Int) -> Bool {
    // libcurl's own limit looks at the last five seconds together, and so ends later than it is told.
    isSilent = clock.now - lastMove > .seconds(silence)
    guard !isSilent, stop.reason == nil else { return false }
    if let position {
      let isRest = curl.status == 206
      report(position, expected > 0 ? expected + (isRest ? start : 0) : nil)
    }
    return true
  }

  private func failure(_ code: CURLcode) -> Outcome {
    let text = curl.message(for: code)
    // With https, a proxy that refuses the connection answers instead of the server.
    let proxyStatus = quorate_curl_long(curl.easy, CURLINFO_HTTP_CONNECTCODE)
    if proxyStatus == 407 { return .refused(status: 407) }
    if proxyStatus >= 300 { return .unreachable(why: text) }
    switch code {
    case CURLE_UNSUPPORTED_PROTOCOL where text.contains("HTTP/0.9"), CURLE_WEIRD_SERVER_REPLY:
      return .notHTTP(why: text)
    case CURLE_COULDNT_RESOLVE_HOST, CURLE_COULDNT_RESOLVE_PROXY, CURLE_COULDNT_CONNECT, CURLE_SSL_CONNECT_ERROR,
      CURLE_PEER_FAILED_VERIFICATION, CURLE_SSL_CACERT_BADFILE, CURLE_URL_MALFORMAT, CURLE_UNSUPPORTED_PROTOCOL,
      CURLE_OPERATION_TIMEDOUT, CURLE_TOO_MANY_REDIRECTS, CURLE_NOT_BUILT_IN, CURLE_UNKNOWN_OPTION,
      CURLE_BAD_FUNCTION_ARGUMENT:
      return .unreachable(why: text)
    default: return .lost(why: text)
    }
  }
}

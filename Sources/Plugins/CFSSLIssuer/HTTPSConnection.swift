internal import QuorateHTTP
internal import CCurl
internal import QuoratePluginKit

/// The result of a request to the server.
enum Exchange: Sendable, Hashable {
  /// The server, or a proxy in front of it, answered.
  case answered(status: Int, body: [UInt8])
  /// The request never left this machine. `isPermanent`: a retry would not help.
  case notSent(why: String, fix: String, setting: String?, isPermanent: Bool)
  /// It was sent, and no answer came.
  case lost(why: String)
}

/// A connection to the server, kept from one request to the next. Used on one thread; its calls block.
final class HTTPSConnection {
  private let curl: CurlHandle
  private let settings: ServerSettings
  private let stop: StopFlag

  /// Opens nothing yet; nil if libcurl has no memory.
  init?(_ settings: ServerSettings, stop: StopFlag) {
    guard let curl = CurlHandle() else { return nil }
    self.curl = curl
    self.settings = settings
    self.stop = stop
  }

  /// Sends a JSON object.
  func post(_ path: String, _ json: [UInt8]) -> Exchange {
    curl.begin(settings.url + path, limit: 1 << 20)
    defer { curl.reset() }
    curl.set(CURLOPT_TIMEOUT_MS, settings.timeoutSeconds * 1000)
    curl.set(CURLOPT_CONNECTTIMEOUT_MS, settings.timeoutSeconds * 1000)
    curl.set(headers: ["Content-Type: application/json", "Expect:"])
    curl.post(json)
    curl.continue { [stop] _ in !stop.isSet }
    if settings.tlsCA != nil { curl.trustOnly() }
    let code = curl.withTLS(
      key: settings.clientKey, certificate: settings.clientCertificate, authority: settings.tlsCA, curl.perform)
    return code == CURLE_OK ? .answered(status: curl.status, body: curl.response.body) : failure(code)
  }

  private func failure(_ code: CURLcode) -> Exchange {
    let text = curl.message(for: code)
    let (why, fix, setting, isPermanent): (String, String, String?, Bool) =
      switch code {
      case CURLE_URL_MALFORMAT: ("its address cannot be read: \(text)", "correct `url`", "url", true)
      case CURLE_COULDNT_RESOLVE_HOST:
        ("its name cannot be resolved: \(text)", "check `url`, and the resolver", "url", false)
      case CURLE_COULDNT_CONNECT:
        (
          "it cannot be reached: \(text)", "check that `cfssl serve` runs there and that nothing is in between", nil,
          false
        )
      case CURLE_PEER_FAILED_VERIFICATION, CURLE_SSL_CACERT_BADFILE:
        (
          "its TLS certificate is not trusted: \(text)",
          "set `tlsCA` to the CA that issued it, and use the name in its certificate in `url`", "tlsCA", true
        )
      case CURLE_SSL_CERTPROBLEM:
        (
          "the certificate for this connection cannot be used: \(text)",
          "check `clientCertificate` and `clientKeyFile`",
          "clientCertificate", true
        )
      case CURLE_SSL_CONNECT_ERROR:
        ("cannot make a TLS connection to it: \(text)", "check that it listens with `-tls-cert` there", nil, false)
      case CURLE_OPERATION_TIMEDOUT:
        (
          "it did not answer within \(settings.timeoutSeconds) s", "find out what it is waiting for, or set `timeout`",
          nil,
          false
        )
      default: ("the exchange with it failed: \(text)", "check the server's log", nil, false)
      }
    let server = "the cfssl server \(settings.url): "
    return curl.response.wasConnected
      ? .lost(why: server + why) : .notSent(why: server + why, fix: fix, setting: setting, isPermanent: isPermanent)
  }
}

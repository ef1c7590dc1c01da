internal import FoundationEssentials
internal import QuoratePKI
internal import QuoratePluginKit

/// The calls to the server (cfssl's API v1), over one connection.
struct SigningServer {
  private let connection: HTTPSConnection
  private let settings: ServerSettings

  init(_ settings: ServerSettings, stop: StopFlag) throws(PluginError) {
    guard let connection = HTTPSConnection(settings, stop: stop) else {
      throw PluginError(plugin: ServerSettings.plugin, why: "libcurl could not be started")
    }
    self.connection = connection
    self.settings = settings
  }

  /// The server's answer.
  enum Answer: Sendable, Hashable {
    /// The certificate, PEM.
    case certificate(String)
    /// The server refused. `isAuthentication`: it did not accept the request's HMAC.
    case refused(why: String, isAuthentication: Bool)
    /// A transient failure: the server, or a proxy in front of it, answered with an HTTP status.
    case unavailable(why: String)
    /// There is no answer.
    case failed(Exchange)

    /// Whether a retry may succeed.
    var isRetryable: Bool {
      switch self {
      case .unavailable, .failed(.notSent(_, _, _, isPermanent: false)), .failed(.lost): true
      case .certificate, .refused, .failed: false
      }
    }
  }

  /// Asks for the CA's certificate (`/info`).
  func authority() -> Answer {
    struct Question: Encodable { var label: String }
    return read(connection.post("/api/v1/cfssl/info", encoded(Question(label: settings.label ?? ""))))
  }

  /// Asks for a certificate (`/authsign`).
  ///
  /// - Parameters:
  ///   - request: The signing request, PEM.
  ///   - profile: The server's profile.
  func sign(_ request: [UInt8], profile: String) throws(PluginError) -> Answer {
    // Without `hosts` and `subject`, the server uses those of the request.
    struct Order: Encodable {
      var certificateRequest: String
      var profile: String
      var label: String?
      private enum CodingKeys: String, CodingKey { case certificateRequest = "certificate_request", profile, label }
    }
    struct Question: Encodable { var token, request: String }
    let order = encoded(
      Order(certificateRequest: String(decoding: request, as: UTF8.self), profile: profile, label: settings.label))
    guard let token = OpenSSLToolkit.hmacSHA256(of: order, key: settings.authKey) else {
      throw PluginError(plugin: ServerSettings.plugin, why: "OpenSSL has no memory")
    }
    let question = Question(token: Data(token).base64EncodedString(), request: Data(order).base64EncodedString())
    return read(connection.post("/api/v1/cfssl/authsign", encoded(question)))
  }

  private func encoded(_ value: some Encodable) -> [UInt8] {
    // There are only texts in it, so encoding cannot fail.
    (try? JSONEncoder().encode(value)).map { Array($0) } ?? []
  }

  private func read(_ exchange: Exchange) -> Answer {
    guard case .answered(let status, let body) = exchange else { return .failed(exchange) }
    return Self.read(status: status, body: body)
  }

  /// Reads what the server answered.
  static func read(status: Int, body: [UInt8]) -> Answer {
    struct Reply: Decodable {
      struct Result: Decodable { var certificate: String? }
      struct Failure: Decodable {
        var code: Int?
        var message: String?
      }
      var success: Bool
      var result: Result?
      var errors: [Failure]?
    }
    guard let reply = try? JSONDecoder().decode(Reply.self, from: Data(body)) else {
      let isRetryable = status == 429 || (500...599).contains(status)
      return isRetryable
        ? .unavailable(why: "the HTTP status \(status)")
        : .refused(why: "it answers with the HTTP status \(status), and not like cfssl", isAuthentication: false)
    }
    if reply.success, let certificate = reply.result?.certificate { return .certificate(certificate) }
    let messages = (reply.errors ?? []).map { failure in
      let text = (failure.message ?? "no reason").unicodeScalars.prefix(300).map {
        $0.properties.generalCategory == .control ? " " : String($0)
      }.joined()
      return text + (failure.code.map { " (\($0))" } ?? "")
    }
    return .refused(
      why: messages.isEmpty ? "it gives no reason" : messages.prefix(4).joined(separator: "; "),
      isAuthentication: reply.errors?.contains { $0.message == "invalid token" } == true)
  }
}

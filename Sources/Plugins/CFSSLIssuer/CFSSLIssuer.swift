internal import QuoratePKI
public import QuoratePluginKit

/// The issuer `cfssl`: a cfssl server has the CA's key, and signs requests that are authenticated with a shared key.
public struct CFSSLIssuer: CertIssuer {
  /// Its name, its settings and how it is created.
  public static let registration = PluginRegistration(
    descriptor: PluginDescriptor(
      id: ServerSettings.plugin, kind: .certIssuer, version: "1.0.0",
      summary: "Has certificates signed by a cfssl server, with authenticated requests.",
      settings: ServerSettings.schema, keepsAuthorityKey: true),
    make: .certIssuer { (settings, context) throws(PluginError) in
      CFSSLIssuer(try ServerSettings(settings, context), toolkit: OpenSSLToolkit())
    })

  private let settings: ServerSettings
  private let toolkit: OpenSSLToolkit

  init(_ settings: ServerSettings, toolkit: OpenSSLToolkit) {
    self.settings = settings
    self.toolkit = toolkit
  }

  /// Returns the server's CA. If the user supplies a CA, it must be the same one.
  public func authority(_ request: AuthorityRequest) async throws(PluginError) -> AuthorityReply {
    let certificate = try Self.authority(
      try await serversAuthority(), settings, toolkit, existing: request.existing?.certificate)
    return AuthorityReply(material: AuthorityMaterial(certificate: certificate), isNew: false)
  }

  /// The delays in seconds before the two retries of the request for the CA. They match a run's delays between retries.
  private static let pauses = [1, 5]

  /// The server's CA. An unreachable server may be restarting, so the request is retried for up to a minute.
  private func serversAuthority() async throws(PluginError) -> SigningServer.Answer {
    let settings = settings
    let ask = { () async throws(PluginError) in
      try await Self.stoppable { (stop) throws(PluginError) in try SigningServer(settings, stop: stop).authority() }
    }
    let start = ContinuousClock.now
    var answer = try await ask()
    for pause in Self.pauses where answer.isRetryable && start.duration(to: .now) < .seconds(60) {
      // A cancelled task does not wait.
      guard (try? await Task.sleep(for: .seconds(pause))) != nil else { break }
      answer = try await ask()
    }
    return answer
  }

  private static func authority(
    _ answer: SigningServer.Answer, _ settings: ServerSettings, _ toolkit: OpenSSLToolkit, existing: [UInt8]?
  ) throws(PluginError) -> [UInt8] {
    guard case .certificate(let text) = answer else {
      throw PluginError(
        plugin: ServerSettings.plugin, why: "cannot get the server's CA: \(Self.words(answer, settings).why)",
        fix: Self.words(answer, settings).fix, setting: Self.words(answer, settings).setting)
    }
    // cfssl's text has no newline at its end.
    let certificate = Array((text.hasSuffix("\n") ? text : text + "\n").utf8)
    do throws(PluginError) {
      let own = try toolkit.parse(certificate: certificate)
      guard let existing else {
        guard own.isAuthority == true else {
          throw PluginError(
            plugin: ServerSettings.plugin, why: "the certificate that the server issues from is not a CA certificate",
            fix: "start it with the certificate and key of a CA", setting: "url")
        }
        return certificate
      }
      let brought = try toolkit.parse(certificate: existing)
      guard own.publicKeyFingerprint == brought.publicKeyFingerprint else {
        throw PluginError(
          plugin: ServerSettings.plugin,
          why: "the server \(settings.url) issues from another CA (\(own.commonName ?? "without a name"), SHA-256 "
            + "\(own.fingerprint)) than the cluster's (\(brought.commonName ?? "without a name"), SHA-256 "
            + "\(brought.fingerprint))",
          fix: "name the server, or the `label`, of the cluster's CA; or set ca.certificate to the server's CA",
          setting: "url")
      }
      return existing
    } catch { throw PluginError(plugin: ServerSettings.plugin, why: error.why, fix: error.fix, setting: error.setting) }
  }

  /// Has a batch signed, one request after the other over one connection.
  public func issue(_ batch: IssueBatch) async throws(PluginError) -> [IssueReply] {
    let (settings, toolkit) = (settings, toolkit)
    return try await Self.stoppable { (stop) throws(PluginError) in
      var signing = Signing(
        settings: settings, toolkit: toolkit, authority: batch.authority.certificate,
        server: try SigningServer(settings, stop: stop))
      return try signing.replies(to: batch.requests)
    }
  }

  /// Runs a blocking body on its own thread; if the task is cancelled, the body is told to stop.
  private static func stoppable<Value: Sendable>(
    _ body: @escaping @Sendable (StopFlag) throws(PluginError) -> Value
  ) async throws(PluginError) -> Value {
    let noThread = PluginError(plugin: ServerSettings.plugin, why: "no thread could be started")
    return try await DetachedThread.run(orThrow: noThread, body)
  }

  /// The error for an answer that is not a certificate.
  static func words(
    _ answer: SigningServer.Answer, _ settings: ServerSettings
  ) -> (why: String, fix: String, setting: String?) {
    switch answer {
    case .refused(_, true):
      (
        "the cfssl server \(settings.url) rejects the key for authenticated signing",
        "use the key that the server's `auth_keys` has for these profiles",
        "authKeyFile"
      )
    case .refused(let why, false): ("the cfssl server \(settings.url): \(why)", "check the server's configuration", nil)
    case .unavailable(let why):
      ("the cfssl server \(settings.url) answers with \(why)", "check the server, then run the same command again", nil)
    case .failed(.notSent(let why, let fix, let setting, _)): (why, fix, setting)
    case .failed(.lost(let why)): (why, "check the server, then run the same command again", nil)
    case .failed(.answered), .certificate:
      ("the cfssl server \(settings.url) gave an answer that does not fit the request", "", nil)
    }
  }
}

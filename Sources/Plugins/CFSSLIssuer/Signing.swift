internal import QuoratePKI
internal import QuoratePluginKit

/// Has the server sign one batch.
///
/// Requests that were certainly not signed are left for later. If an answer was lost, the certificate may have been
/// signed; only that request is sent again, because giving up would have the whole batch signed again.
struct Signing {
  let settings: ServerSettings
  let toolkit: OpenSSLToolkit
  /// The CA's certificate, PEM.
  let authority: [UInt8]
  let server: SigningServer

  private var hasIssued = false

  init(settings: ServerSettings, toolkit: OpenSSLToolkit, authority: [UInt8], server: SigningServer) {
    self.settings = settings
    self.toolkit = toolkit
    self.authority = authority
    self.server = server
  }

  /// Answers each request once.
  ///
  /// - Throws: ``PluginError`` if nothing was signed, and no request can be at present.
  mutating func replies(to requests: [IssueRequest]) throws(PluginError) -> [IssueReply] {
    var replies: [IssueReply] = []
    /// Why no further requests are sent to the server.
    var obstacle: String?
    for request in requests {
      let answer: IssueAnswer
      if let fault = objection(to: request) {
        answer = .refused(why: fault, retryable: false)
      } else if let obstacle {
        answer = .refused(why: obstacle, retryable: true)
      } else {
        (answer, obstacle) = try ask(request)
      }
      replies.append(IssueReply(id: request.id, answer: answer))
    }
    return replies
  }

  /// Why a request must not be granted. The server cannot check this: it does not know what was wanted.
  private func objection(to request: IssueRequest) -> String? {
    do throws(PluginError) { try toolkit.check(request, authority: authority) } catch { return error.why }
    return nil
  }

  /// Has one request signed. Returns an obstacle that concerns the others too.
  private mutating func ask(_ request: IssueRequest) throws(PluginError) -> (IssueAnswer, obstacle: String?) {
    let profile = settings.profile(for: request.profile)
    let answer = try server.sign(try toolkit.pem(signingRequest: request.csr), profile: profile)
    let words = CFSSLIssuer.words(answer, settings)
    switch answer {
    case .certificate(let text):
      let checked = check(text, request, profile)
      if case .issued = checked { hasIssued = true }
      return (checked, nil)
    case .refused(_, isAuthentication: true), .failed(.notSent(_, _, _, isPermanent: true)):
      // The same error for every request. Certificates that were already issued must not be lost because of it.
      guard hasIssued else {
        throw PluginError(plugin: ServerSettings.plugin, why: words.why, fix: words.fix, setting: words.setting)
      }
      return (.refused(why: words.why, retryable: false), nil)
    case .refused: return (.refused(why: words.why, retryable: false), nil)
    case .unavailable, .failed(.notSent): return (.refused(why: words.why, retryable: true), words.why)
    case .failed(.lost):
      let why = "\(words.why); the certificate may have been signed, but the answer was lost"
      return (.refused(why: why, retryable: true), words.why)
    case .failed(.answered): return (.refused(why: words.why, retryable: false), nil)
    }
  }

  /// The server signs what its profile says. If that profile is unsuitable, the error is reported here, where the
  /// profile's name is known.
  private func check(_ text: String, _ request: IssueRequest, _ profile: String) -> IssueAnswer {
    do throws(PluginError) {
      let chain = try toolkit.certificates(in: Array(text.utf8))
      _ = try toolkit.verify(chain: chain, against: request, authority: authority)
      return .issued(chain: chain)
    } catch {
      return .refused(
        why: "\(error.why); the profile `\(profile)` of the cfssl server \(settings.url) does not fit, or does not "
          + "exist and the server used its default", retryable: false)
    }
  }
}

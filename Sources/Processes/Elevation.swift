package import QuorateContracts
import Synchronization

/// The privileges that commands run with on a connection, and what is known about sudo there.
package final class Elevation: Sendable {
  /// How a command is to be tried.
  package struct Attempt: Sendable {
    /// The privileges.
    package var form: ElevationForm
    /// The password for sudo, if the form may need one.
    package var password: SecretBytes?
    /// Whether to leave out `sudo -n` if it counts as a failed login.
    package var checksSudo = false
    /// Set if it does count and there is no password: lets a single command find out whether a password is needed.
    package var sudoTrial: PasswordTrial?
  }

  /// What is known about sudo.
  private enum Sudo {
    case unknown
    /// `sudo -n` costs nothing.
    case harmless
    /// `sudo -n` counts as a failed login if a password is needed.
    case countsLogins
    /// It asks for a password.
    case asks
  }

  private let becomesRoot: Bool
  private let secrets: any SecretSource
  private let sudo = Mutex(Sudo.unknown)
  private let sudoTrial = PasswordTrial()
  /// What the commands know together about sudo's password.
  package let trial = PasswordTrial()

  /// Creates a value.
  ///
  /// - Parameters:
  ///   - becomesRoot: Whether elevated commands run through sudo.
  ///   - secrets: Where sudo's password comes from.
  package init(becomesRoot: Bool, secrets: any SecretSource) {
    self.becomesRoot = becomesRoot
    self.secrets = secrets
  }

  /// Runs a command in the form that this host needs. It tries `sudo -n` first. If that says that a password is
  /// needed, it runs the command again in the form that can answer.
  ///
  /// - Parameter body: Makes one attempt.
  package func run(
    _ request: RunRequest, host: String, user: String,
    _ body: (Attempt) async throws(TransportError) -> CommandProcess.Ending
  ) async throws(TransportError) -> RunReply {
    let isElevated = request.elevated && becomesRoot
    while true {
      let attempt = isElevated ? try await attempt(host: host, user: user) : Attempt(form: .none)
      switch try await body(attempt) {
      case .reply(let reply):
        if attempt.checksSudo { sudo.withLock { if $0 == .unknown { $0 = .harmless } } }
        return reply
      case .notStarted(let error, _, _): throw error
      case .passwordWrong(let error): throw error
      // In both cases nothing ran and nothing was read.
      case .passwordRequired: sudo.withLock { $0 = .asks }
      case .sudoSpared: sudo.withLock { if $0 == .unknown { $0 = .countsLogins } }
      }
    }
  }

  /// How to try the next command.
  private func attempt(host: String, user: String) async throws(TransportError) -> Attempt {
    if sudo.withLock({ $0 == .countsLogins }), await password(of: user) != nil { sudo.withLock { $0 = .asks } }
    switch sudo.withLock({ $0 }) {
    case .unknown: return Attempt(form: .sudo, checksSudo: true)
    case .harmless: return Attempt(form: .sudo)
    case .countsLogins: return Attempt(form: .sudo, sudoTrial: sudoTrial)
    case .asks: break
    }
    // A password that was refused once is not retried: hosts lock accounts.
    if trial.isWrong { throw trial.refusal(on: host) ?? .becomePasswordWrong(host: host, user: user) }
    guard let password = await password(of: user) else { throw .becomePasswordMissing(host: host, user: user) }
    return Attempt(form: .sudoWithPassword, password: password)
  }

  private func password(of user: String) async -> SecretBytes? {
    await secrets.secret(SecretRequest(purpose: .becomePassword, subject: user))
  }
}

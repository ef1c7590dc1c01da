package import QuorateContracts
import Synchronization

/// Lets several commands on a host share one sudo password: one of them tries it, and the others wait until sudo has
/// accepted or rejected it. Hosts lock accounts after a few wrong attempts.
package final class PasswordTrial: Sendable {
  /// What a command must do when sudo asks for the password.
  package enum Turn: Sendable, Hashable {
    /// Send the password, and report the result with ``end(isRight:)``.
    case send
    /// Wait: another command is trying it.
    case wait
    /// Give up: the password is wrong.
    case giveUp
  }

  private enum State { case untried, onTrial, right, wrong(TransportError?) }

  private let state = Mutex(State.untried)

  /// Creates a value for a password that has not been tried yet.
  package init() {}

  /// Whether sudo refused the password.
  package var isWrong: Bool { state.withLock { if case .wrong = $0 { true } else { false } } }

  /// Why sudo refused the password, or accepted it and asked for more; nil if neither happened, or if the reason is
  /// not known.
  package func refusal(on host: String) -> TransportError? {
    guard case .wrong(var error?) = state.withLock({ $0 }) else { return nil }
    error.host = host
    return error
  }

  /// Asks for a turn.
  package func takeTurn() -> Turn {
    state.withLock { state in
      switch state {
      case .untried:
        state = .onTrial
        return .send
      case .onTrial: return .wait
      case .right: return .send
      case .wrong: return .giveUp
      }
    }
  }

  /// Ends the turn of a command that sent the password.
  ///
  /// - Parameters:
  ///   - isRight: What sudo said; nil: the command ended before it said anything, and the next one tries.
  ///   - error: Why the password is not right.
  package func end(isRight: Bool?, error: TransportError? = nil) {
    state.withLock { state in
      if let isRight {
        state = isRight ? .right : .wrong(error)
      } else if case .onTrial = state {
        state = .untried
      }
    }
  }
}

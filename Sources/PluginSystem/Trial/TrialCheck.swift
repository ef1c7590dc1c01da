internal import QuoratePluginHost

/// The result of one check.
public struct TrialCheck: Sendable, Hashable {
  /// The outcome.
  public enum Outcome: String, Sendable, Hashable {
    /// The plugin does what it must.
    case passed
    /// It does not.
    case failed
    /// The check was skipped.
    case skipped
  }

  /// What is checked, as a sentence about the plugin.
  public var title: String
  /// The outcome.
  public var outcome: Outcome
  /// Each violation if the check failed, otherwise notes.
  public var notes: [String]
  /// How the author can fix a failure or enable a skipped check; may be empty.
  public var fix: String

  static func passed(_ title: String, _ notes: [String] = []) -> TrialCheck {
    TrialCheck(title: title, outcome: .passed, notes: notes, fix: "")
  }

  static func failed(_ title: String, _ notes: [String], fix: String) -> TrialCheck {
    TrialCheck(title: title, outcome: .failed, notes: notes, fix: forAuthor(fix))
  }

  /// Rewords a fix for the plugin's author, who is the one running the checks.
  public static func forAuthor(_ fix: String) -> String {
    fix.replacing(PluginFault.report, with: "fix this in the plugin")
  }

  static func skipped(_ title: String, _ why: String, fix: String = "") -> TrialCheck {
    TrialCheck(title: title, outcome: .skipped, notes: [why], fix: fix)
  }
}

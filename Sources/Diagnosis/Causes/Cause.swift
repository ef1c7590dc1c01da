public import QuorateCore

/// Something that makes a cluster slow or stops it, or will.
public struct Cause: Sendable, Hashable {
  var kind: CauseKind
  /// The hosts that have it; empty: the cluster as a whole.
  public var hosts: [String]
  /// What it is, in a sentence without a full stop.
  public var what: String
  /// What was measured.
  public var evidence: [String]
  /// The limit that this is held against; empty: it needs none.
  public var limit = ""
  /// What to do.
  public var fix: String
  /// What else was seen that it explains.
  public var symptoms: [Cause] = []
  /// Orders causes of one kind: the highest comes first.
  var weight = 0.0

  /// A stable name for programs: `doctor.slow-disk`.
  public var code: String { kind.rawValue }

  /// An error if a member or the cluster does not serve, a warning if it is slow or at risk, a note for housekeeping.
  public var severity: Finding.Severity { symptoms.contains { $0.severity == .error } ? .error : kind.severity }

  /// Its hosts, and what it is.
  public var headline: String { hosts.isEmpty ? what : "\(hosts.joined(separator: ", ")): \(what)" }

  /// What is shown below the headline: each label, with its lines.
  package var details: [(label: String, lines: [String])] {
    let explained = symptoms.map {
      $0.headline + ($0.evidence.isEmpty ? "" : ": " + $0.evidence.joined(separator: "; "))
    }
    let all = [("seen", evidence), ("limit", limit.isEmpty ? [] : [limit]), ("explains", explained), ("fix", [fix])]
    return all.filter { !$1.isEmpty }
  }
}

extension Double {
  /// Seconds as `0.4 ms`, `85 ms` or `1.2 s`.
  package var latencyText: String {
    guard isFinite else { return "more than 8 s" }
    func tenths(_ value: Double) -> String { "\((value * 10).rounded() / 10)".replacing(/\.0$/, with: "") }
    return self >= 0.9995
      ? tenths(self) + " s" : self >= 0.01 ? "\((self * 1000).wholeText) ms" : tenths(self * 1000) + " ms"
  }

  /// A share as `12 %`.
  var percentText: String { "\((self * 100).wholeText) %" }

  var wholeText: String { "\(whole)" }

  /// The nearest whole number. What a host says may be anything.
  var whole: Int64 { isNaN ? 0 : Int64(Swift.max(-1e18, Swift.min(1e18, rounded()))) }
}

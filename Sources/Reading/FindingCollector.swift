package import QuorateContracts

/// Collects findings, each once.
package struct FindingCollector: Sendable {
  /// More than anyone reads. A file with more findings is not a configuration.
  static let limit = 200

  package private(set) var findings: [Finding] = []
  private var seen: Set<Finding> = []
  /// The highest severity among the findings that were left out; nil if none was.
  private var leftOut: Finding.Severity?

  package init() {}

  /// Whether no further findings are accepted.
  package var isFull: Bool { findings.count >= Self.limit }

  /// Whether an error was found.
  package var hasErrors: Bool { leftOut == .error || findings.contains { $0.severity == .error } }

  package mutating func add(_ finding: Finding) {
    guard !isFull else {
      leaveOut(finding.severity)
      return
    }
    if seen.insert(finding).inserted { findings.append(finding) }
  }

  private mutating func leaveOut(_ severity: Finding.Severity) {
    if leftOut != .error { leftOut = severity }
  }

  /// Adds the findings of another pass over the same text. A finding is dropped if the same error is already reported
  /// at the same position, even with another path.
  package mutating func merge(_ other: FindingCollector) {
    let known = Set(findings.map(Place.init))
    for finding in other.findings where !known.contains(Place(finding)) { add(finding) }
    if let severity = other.leftOut { leaveOut(severity) }
  }

  private struct Place: Hashable {
    var position: SourcePosition?
    var code: String

    init(_ finding: Finding) {
      position = finding.position
      code = finding.code
    }
  }

  package mutating func error(
    _ code: String, at position: SourcePosition?, _ what: String, why: String = "", fix: String = ""
  ) {
    add(Finding(.error, code: "config." + code, position: position, what: what, why: why, fix: fix))
  }

  package mutating func warning(
    _ code: String, at position: SourcePosition?, _ what: String, why: String = "", fix: String = ""
  ) {
    add(Finding(.warning, code: "config." + code, position: position, what: what, why: why, fix: fix))
  }

  /// The findings in text order; those without a position come first.
  package var ordered: [Finding] {
    let numbered = findings.enumerated().sorted { left, right in
      let (a, b) = (left.element.position, right.element.position)
      let places = (a?.line ?? 0, a?.column ?? 0, left.offset)
      return places < (b?.line ?? 0, b?.column ?? 0, right.offset)
    }
    var all = numbered.map(\.element)
    if let leftOut {
      all.append(
        Finding(
          leftOut, code: "config.more", position: all.last?.position,
          what: "there are more than these \(Self.limit) findings", fix: "fix these first"))
    }
    return all
  }
}

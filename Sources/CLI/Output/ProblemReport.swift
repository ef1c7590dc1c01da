internal import ArgumentParser
internal import QuorateBundle

/// How errors and findings are shown: what, why, the present state, and the fix.
struct ProblemReport {
  let console: Console

  /// What ended a call of the library.
  ///
  /// - Returns: The status to end with.
  func report(_ problem: ClusterProblem) -> ExitCode {
    problem.diagnostics.forEach(report)
    return ExitStatus(problem.cause).code
  }

  func report(_ diagnostics: Diagnostics) {
    let failures = console.format == .json ? diagnostics.failures : Self.merged(diagnostics.failures)
    report(diagnostics.findings, now: failures.isEmpty ? diagnostics.now : "")
    for (index, failure) in failures.enumerated() {
      // Once, with the last: it is the same for all. Programs find it with each.
      let isLast = index == failures.count - 1 || console.format == .json
      report(failure, now: isLast ? diagnostics.now : "", place: diagnostics.positions[failure]?.description)
    }
  }

  /// Faults with one cause as one, such as a key that no host accepts.
  private static func merged<Fault: HostFault>(_ faults: [Fault]) -> [Fault] {
    var groups: [[Fault]] = []
    for fault in faults {
      let same = groups.firstIndex {
        fault.mayBeMerged && ($0[0].code, $0[0].fix) == (fault.code, fault.fix) && $0[0].cause == fault.cause
      }
      if let same { groups[same].append(fault) } else { groups.append([fault]) }
    }
    return groups.map { group in
      var first = group[0]
      let hosts = group.dropFirst().compactMap(\.host).filter { $0 != first.host }
      if group.count > 1 {
        first.what += hosts.count == group.count - 1 ? "; the same on \(list(hosts))" : ", and \(group.count - 1) more"
      }
      return first
    }
  }

  /// A failure of a run.
  func report(_ failure: RunFailure, now: String, place: String? = nil) {
    var failure = failure
    failure.fix = console.completed(failure.fix)
    let now = console.completed(now)
    if console.format == .json {
      console.object(
        "diagnostic",
        [
          ("severity", .string("error")), ("code", .string(failure.code)), ("host", .optional(failure.host)),
          ("stage", .optional(failure.stage?.rawValue)), ("what", .string(failure.what)),
          ("why", .string(failure.why)), ("now", .string(now)), ("fix", .string(failure.fix)),
        ])
    }
    tell("error", .red, failure.what, failure.why, now, failure.fix, place)
  }

  /// A finding of the configuration or of the survey.
  func report(_ finding: Finding, now: String = "") {
    var finding = finding
    finding.fix = console.completed(finding.fix)
    let now = console.completed(now)
    if console.format == .json { console.result(finding.json.text) }
    let style: Console.Style = finding.severity == .error ? .red : .yellow
    tell(
      finding.severity.rawValue, style, finding.headline, finding.why, now, finding.fix, finding.position?.description)
  }

  /// Warns of options that have no effect. Refusing them would break scripts that pass them today.
  func reportUnused(_ options: [String], with other: String) {
    guard !options.isEmpty else { return }
    report(
      Finding(
        .warning, code: "usage.no-effect", what: "no effect with \(other): \(options.joined(separator: ", "))",
        fix: options.count == 1 ? "leave it out" : "leave them out"))
  }

  /// Shows findings in order. For people, the same finding about several hosts is shown once, with the hosts' names.
  ///
  /// - Parameter now: The state that things are in, told with the last error.
  func report(_ findings: [Finding], now: String = "") {
    guard console.format == .text else {
      for finding in findings { report(finding) }
      return
    }
    var groups: [(first: Finding, hosts: [String])] = []
    var indices: [Finding: Int] = [:]
    for finding in Self.merged(findings) {
      var key = finding
      (key.host, key.position) = (nil, nil)
      if let host = finding.host, let index = indices[key] {
        if !groups[index].hosts.contains(host) { groups[index].hosts.append(host) }
      } else {
        if finding.host != nil { indices[key] = groups.count }
        groups.append((finding, finding.host.map { [$0] } ?? []))
      }
    }
    let last = groups.lastIndex { $0.first.severity == .error }
    for (index, (first, hosts)) in groups.enumerated() {
      var finding = first
      if hosts.count > 1 {
        finding.host = nil
        finding.what = "\(Self.list(hosts)): \(first.what)"
      }
      report(finding, now: index == last ? now : "")
    }
  }

  /// `infra0, infra1, infra2`, and a count of those that do not fit on the line.
  private static func list(_ hosts: [String]) -> String {
    hosts.count <= 9
      ? hosts.joined(separator: ", ") : hosts.prefix(8).joined(separator: ", ") + " and \(hosts.count - 8) more"
  }

  private func tell(
    _ word: String, _ style: Console.Style, _ what: String, _ why: String, _ now: String, _ fix: String,
    _ place: String?
  ) {
    console.complaint("\(place.map { "\($0): " } ?? "")\(console.styled(word + ":", style)) \(what)", hanging: 2)
    for (label, text) in [("why", why), ("now", now), ("fix", fix)] where !text.isEmpty {
      let lines = text.split(separator: "\n").map(String.init)
      // A fix may be a command, which must stay one line.
      console.complaint("  \(label): \(lines.joined(separator: "\n       "))", hanging: label == "fix" ? nil : 7)
    }
  }
}

/// What failures and findings have in common.
private protocol HostFault {
  var host: String? { get }
  var code: String { get }
  var what: String { get set }
  var why: String { get }
  var fix: String { get }
  /// Whether one with the same cause says enough.
  var mayBeMerged: Bool { get }
}

extension HostFault {
  /// Why it failed, without the host's name, and without the address that follows the name in ``what``.
  fileprivate var cause: String {
    let address = what.firstMatch(of: /\(\[?(\S+?)\]?(?::\d+)?\)$/).map { String($0.output.1) }
    return [address, host].compactMap(\.self).reduce(why) { $0.replacing($1, with: "") }
  }
}

extension RunFailure: HostFault {
  fileprivate var mayBeMerged: Bool { !why.isEmpty }
}

extension Finding: HostFault {
  fileprivate var mayBeMerged: Bool { isOfConnection && !why.isEmpty }
}

extension Finding {
  /// What was found, with the host's name.
  var headline: String { host.map { what.names($0) ? what : "\($0): \(what)" } ?? what }

  /// The finding as an object of `--output json`.
  var json: JSONLine {
    JSONLine(
      "diagnostic",
      [
        ("severity", .string(severity.rawValue)), ("code", .string(code)), ("host", .optional(host)),
        ("file", .optional(position?.file)), ("line", position.map { .integer($0.line) } ?? .null),
        ("column", position.map { .integer($0.column) } ?? .null), ("what", .string(what)), ("why", .string(why)),
        ("fix", .string(fix)),
      ])
  }
}

extension String {
  /// Whether a host's name appears in the sentence on its own, not as part of a path: it is then not named twice.
  fileprivate func names(_ host: String) -> Bool {
    split { $0 == " " || $0 == "," || $0 == ":" || $0 == "(" || $0 == ")" }.contains { $0 == host }
  }
}

internal import QuorateBundle

/// What `doctor` prints.
struct DiagnosisText {
  let invocation: Invocation

  private var console: Console { invocation.console }

  func show(_ diagnosis: Diagnosis) {
    invocation.tell([], diagnosis.failures)
    guard console.format == .text else { return showObjects(diagnosis) }
    Table(rows: [Diagnosis.Member.columns] + diagnosis.members.map(\.cells), optional: 2).show(console)
    for cause in diagnosis.causes {
      let word = console.styled(cause.severity.rawValue + ":", cause.severity == .error ? .red : .yellow)
      console.result("\n\(word) \(cause.headline)", hanging: 2)
      for (label, lines) in cause.details {
        for (index, line) in lines.enumerated() {
          console.result("  " + (index == 0 ? label + ":" : "").padded(to: 10) + console.completed(line), hanging: 12)
        }
      }
    }
    if !diagnosis.causes.isEmpty { console.result("") }
    for unknown in diagnosis.unknowns { console.result("unknown: " + console.completed(unknown), hanging: 2) }
  }

  /// Prints the last line.
  ///
  /// - Throws: The exit status, unless all is well.
  func end(_ diagnosis: Diagnosis) throws {
    if console.format == .text {
      console.result(diagnosis.summary, hanging: 2)
    } else {
      console.object(
        "summary", [("causes", .integer(diagnosis.causes.count)), ("unknown", .strings(diagnosis.unknowns))])
    }
    let worst = diagnosis.causes.first?.severity
    try end(isBroken: worst == .error, isDue: worst == .warning, diagnosis.failures)
  }

  private func end(isBroken: Bool = false, isDue: Bool, _ failures: [RunFailure]) throws {
    if isBroken { throw ExitStatus.failed.code }
    if failures.contains(where: \.isOfLostHost) { throw ExitStatus.unreachable.code }
    try ExitStatus.check(failures)
    if isDue { throw ExitStatus.changesDue.code }
  }

  private func showObjects(_ diagnosis: Diagnosis) {
    func seconds(_ value: Double?) -> JSONLine.Value { value.flatMap { $0.isFinite ? .number($0) : nil } ?? .null }
    func bytes(_ value: Int64?) -> JSONLine.Value { value.map { .integer(Int($0)) } ?? .null }
    for member in diagnosis.members {
      console.object(
        "measured",
        [
          ("host", .string(member.name)), ("role", .optional(member.role)), ("version", .optional(member.version)),
          ("fsyncSeconds", seconds(member.fsyncSeconds)), ("commitSeconds", seconds(member.commitSeconds)),
          ("roundTripSeconds", seconds(member.roundTripSeconds)), ("dbSize", bytes(member.databaseBytes)),
          ("quota", bytes(member.quotaBytes)),
        ])
    }
    for cause in diagnosis.causes { console.result(json(cause).text) }
  }

  private func json(_ cause: Cause) -> JSONLine {
    JSONLine(
      "cause",
      [
        ("code", .string(cause.code)), ("severity", .string(cause.severity.rawValue)), ("hosts", .strings(cause.hosts)),
        ("what", .string(cause.what)), ("evidence", .strings(cause.evidence)), ("limit", .string(cause.limit)),
        ("fix", .string(console.completed(cause.fix))), ("symptoms", .list(cause.symptoms.map { json($0).value })),
      ])
  }

  /// - Throws: The exit status, unless all disks are fast enough.
  func show(_ result: (tests: [DiskTest], failures: [RunFailure])) throws {
    for test in result.tests where console.format == .json {
      console.object(
        "disk",
        [
          ("host", .string(test.host)), ("folder", .string(test.folder)), ("writes", .integer(test.count)),
          ("medianMilliseconds", .number(test.medianSeconds * 1000)),
          ("p99Milliseconds", .number(test.percentile99Seconds * 1000)), ("fastEnough", .boolean(test.isFastEnough)),
        ])
    }
    if console.format == .text, !result.tests.isEmpty {
      let rows = result.tests.map { test in
        [
          test.host, test.folder, "\(test.count)", test.medianSeconds.latencyText, test.percentile99Seconds.latencyText,
          test.isFastEnough ? console.styled("fast enough", .green) : console.styled("too slow", .red),
        ]
      }
      Table(rows: [["host", "folder", "syncs", "median", "p99", ""]] + rows).show(console)
      console.result("etcd needs 99 % of its syncs to take less than \(DiskTest.limitSeconds.latencyText).")
      let tried = result.tests.map(\.host) + result.failures.compactMap(\.host)
      let others = invocation.cluster.spec.hosts.map(\.name).filter { !tried.contains($0) }
      if !others.isEmpty { console.result("Not tested, because etcd runs there: \(others.joined(separator: ", ")).") }
    }
    invocation.tell([], result.failures)
    try end(isDue: result.tests.contains { !$0.isFastEnough }, result.failures)
  }

  /// - Throws: The exit status, if a control fails.
  func show(_ result: (controls: [SecurityControl], failures: [RunFailure])) throws {
    for control in result.controls {
      guard console.format == .text else {
        console.object(
          "control",
          [
            ("number", .string(control.number)), ("title", .string(control.title)),
            ("result", .string(control.result.rawValue)), ("details", .strings(control.details)),
          ])
        continue
      }
      let style: Console.Style = control.result == .pass ? .green : control.result == .fail ? .red : .yellow
      console.result(
        "  \(control.number.padded(to: 7)) \(console.styled(control.result.rawValue.padded(to: 10), style)) \(control.title)"
      )
      for detail in control.details { console.result("".padded(to: 21) + detail, hanging: 21) }
    }
    invocation.tell([], result.failures)
    try end(isDue: result.controls.contains { $0.result == .fail }, result.failures)
  }
}

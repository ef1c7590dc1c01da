internal import QuorateBundle

/// The rows of a look at many clusters: as a table, as JSON lines, and as metrics.
struct FleetText<Report: JudgedReport> {
  typealias Row = Fleet.Row<Report>

  let view: FleetView<Report>
  /// The worst first.
  let rows: [Row]
  let console: Console
  let pluginFolders: [String]
  /// Further options of the single command, each with a blank before it.
  let options: String

  static func count(_ clusters: Int) -> String { clusters == 1 ? "1 cluster" : "\(clusters) clusters" }

  /// Prints the table, and then why rows are not good.
  func showRows() {
    guard console.format == .text else { return rows.forEach(showObject) }
    guard !rows.isEmpty else { return }
    let titles = titles
    let head = ["cluster", "state"] + view.columns.map(\.key)
    let cells = zip(titles, rows).map { title, row in
      [title, console.styled(state(of: row), style(of: row))] + view.columns.map { row.report.flatMap($0.value) ?? "-" }
    }
    Table(rows: [head] + cells, optional: head.firstIndex { $0 == view.optional }).show(console, indent: "")
    for (title, row) in zip(titles, rows) {
      guard let reason = reason(of: row) else { continue }
      console.result("\n\(console.styled(title, .bold)): \(reason)", hanging: 2)
      console.result("  details: \(details(of: row))")
    }
  }

  /// Prints what it amounts to.
  ///
  /// - Parameter status: What the command ends with; nil: success.
  func summarize(_ status: ExitStatus?) {
    guard console.format == .text else {
      return console.object(
        "summary",
        [
          ("clusters", .integer(rows.count)), ("good", .integer(rows.count { $0.verdict == .good })),
          ("exitStatus", .integer(Int(status?.rawValue ?? 0))),
        ])
    }
    let states = rows.map(state)
    let counts = states.indices.filter { !states[..<$0].contains(states[$0]) }.map { first in
      "\(states.count { $0 == states[first] }) \(states[first])"
    }
    console.result("\n\(Self.count(rows.count)): \(counts.joined(separator: ", ")).", hanging: 2)
  }

  /// The metrics of all clusters. File and environment are labels of each, because names can repeat.
  var metrics: String {
    let now = ThisMachine.moment().secondsSinceEpoch
    return PrometheusText.text(
      rows.flatMap { row in
        let name = row.entry.name ?? ""
        let labels = [("cluster", name), ("command", view.command)]
        let own = [
          PrometheusText.gauge(
            "quorate_fleet_exit_status", "The exit status of the command for this cluster alone; 0: all is well.",
            [(labels, "\(exitStatus(of: row))")]),
          PrometheusText.gauge(
            "quorate_fleet_checked_timestamp_seconds", "When the command ran, in seconds since 1970.",
            [(labels, "\(now)")]),
        ]
        let place = [("file", row.entry.file), ("environment", row.entry.environment ?? "")]
        return (own + (row.report.map { view.gauges($0, name) } ?? [])).map { $0.labeled(place) }
      })
  }

  /// Each cluster's name, or its file and environment if it has no name of its own.
  private var titles: [String] {
    let uses = Dictionary(rows.map { ($0.entry.name, 1) }, uniquingKeysWith: +)
    return rows.map(\.entry).map { entry in
      if let name = entry.name, uses[name] == 1 { return name }
      return entry.file + (entry.environment.map { ":\($0)" } ?? "")
    }
  }

  private func state(of row: Row) -> String {
    switch row.verdict {
    case .good: view.words.good
    case .due: view.words.due
    case .broken: view.words.broken
    case .incomplete(.unreachable): "unreachable"
    case .incomplete(.configuration): "unusable"
    case .incomplete(.waiting): "waiting"
    case .incomplete: "unknown"
    }
  }

  private func style(of row: Row) -> Console.Style {
    row.verdict == .good ? .green : row.verdict == .due ? .yellow : .red
  }

  /// The first thing that is wrong; nil: nothing is, and there is no warning.
  private func reason(of row: Row) -> String? {
    var all = row.reasons.filter { $0.severity != .note }.map { finding in
      // Where the file is at fault, its line says more than a host's name.
      let place = row.report == nil ? finding.position.map { "line \($0.line): " } : nil
      return (finding.severity == .warning ? "warning: " : "") + (place ?? "") + finding.headline
        + (finding.why.split(separator: "\n").first.map { ": \($0)" } ?? "")
    }
    if row.verdict == .due, let due = row.report.flatMap(view.due) { all.insert(due, at: 0) }
    guard let first = all.first else { return row.verdict == .good ? nil : state(of: row) }
    return first + (all.count > 1 ? " (and \(all.count - 1) more)" : "")
  }

  private func exitStatus(of row: Row) -> Int { Int(ExitStatus(row.verdict)?.rawValue ?? 0) }

  /// What names a row's configuration to another command.
  private func arguments(of row: Row) -> String {
    ConfigurationReference(file: row.entry.file, environment: row.entry.environment, pluginFolders: pluginFolders)
      .arguments
  }

  /// The command that says all about a row.
  private func details(of row: Row) -> String { "quorate " + view.command + arguments(of: row) + options }

  private func showObject(_ row: Row) {
    let findings = row.reasons.map { finding in
      var finding = finding
      finding.fix = NamedCommands.completed(finding.fix, with: arguments(of: row))
      return finding.json.value
    }
    let summary = row.report.map { view.summary($0, row.entry.name ?? "").value }
    console.object(
      "cluster",
      [
        ("name", .optional(row.entry.name)), ("file", .string(row.entry.file)),
        ("environment", .optional(row.entry.environment)), ("exitStatus", .integer(exitStatus(of: row))),
        ("details", .string(details(of: row))), ("summary", summary ?? .null), ("findings", .list(findings)),
      ] + (row.report.map(view.fields) ?? []))
  }
}

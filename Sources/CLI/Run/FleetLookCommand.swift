internal import ArgumentParser
internal import QuorateBundle

/// A command that looks at many clusters, as another one does at one.
protocol FleetLookCommand: AsyncParsableCommand {
  var clusters: FleetOptions { get }
  var connection: ConnectionOptions { get }
  var outputOptions: OutputOptions { get }
}

extension FleetLookCommand {
  /// The whole of such a command.
  ///
  /// - Parameters:
  ///   - view: What is shown of each report.
  ///   - options: Those that the single command needs to come to the same verdict; nil: it is not given.
  ///   - textfile: Where the metrics go; nil: nowhere.
  /// - Throws: The worst exit status, unless all is well.
  func look<Report>(
    _ view: FleetView<Report>, options: KeyValuePairs<String, String?> = [:], textfile: String?,
    _ look: @escaping @Sendable (ManagedCluster) async throws -> Report
  ) async throws {
    let console = outputOptions.begin("fleet \(view.command)")
    let (fleet, secrets) = (clusters.load(), await FleetSecrets(connection))
    let (timeout, isVerbose) = (connection.connectTimeout?.seconds, connection.verbose)
    let rows = await Interruption.cancelling(Signals.listen) {
      var done = 0
      console.transient("Looking at \(FleetText<Report>.count(fleet.entries.count))")
      return await fleet.look { cluster in
        (cluster.secrets, cluster.connectTimeout) = (secrets, timeout)
        cluster.onEvent = { event in
          guard case .plugin(let note) = event.content, isVerbose || note.level == .warning else { return }
          console.complaint("\(event.cluster): \(note.sentence)")
        }
        return try await look(cluster)
      } onRow: { _ in
        done += 1
        console.transient("Looked at \(done) of \(FleetText<Report>.count(fleet.entries.count))")
      }
    }
    let words = options.compactMap { name, value in value.map { " \(name) \(ShellWord.quoted($0))" } }.joined()
    try finish(rows, of: fleet.entries.count, view, console, options: words, textfile: textfile)
  }

  /// Prints the rows, and writes their metrics.
  ///
  /// - Parameters:
  ///   - count: How many clusters there are. Those without a row were not reached after a failure.
  ///   - options: Those of the single command, each with a blank before it.
  /// - Throws: The worst exit status, unless all is well.
  func finish<Report>(
    _ rows: [Fleet.Row<Report>], of count: Int, _ view: FleetView<Report>, _ console: Console,
    options: String, textfile: String?
  ) throws {
    let finished = rows.filter { $0.verdict != .incomplete(.interrupted) }
    let text = FleetText(
      view: view, rows: finished, console: console, pluginFolders: clusters.pluginDir, options: options)
    text.showRows()
    var status = rows.first.flatMap { ExitStatus($0.verdict) }
    if case .failure(let problem)? = rows.first?.result, problem.cause == .interrupted {
      let now =
        (problem.state == .unchanged ? "" : "\(rows[0].entry.file): \(problem.now); ")
        + "\(count - finished.count) of \(FleetText<Report>.count(count)) not looked at"
        + (textfile.map { "; \($0) is unchanged" } ?? "")
      ProblemReport(console: console).report(Diagnostics(failures: problem.diagnostics.flatMap(\.failures), now: now))
      throw console.end(ExitStatus.interrupted.code)
    }
    do { if let textfile { try PrometheusText.write(text.metrics, to: textfile) } } catch {
      ProblemReport(console: console).report(error, now: ClusterProblem.nothingChanged)
      status = .failed
    }
    if rows.count < count {
      let left = FleetText<Report>.count(count - rows.count)
      ProblemReport(console: console).report(
        Finding(
          .warning, code: "fleet.stopped", what: "\(left) had no turn", why: "changes stop at the first failure",
          fix: "fix that cluster, or add --keep-going"))
    }
    text.summarize(status)
    if let status { throw status.code }
  }
}

internal import ArgumentParser
internal import QuorateBundle

/// One command's use of the library. It prints events as they come, and turns a problem into an exit status.
struct Invocation {
  var cluster: ManagedCluster
  let console: Console
  private let reporter: EventReporter
  private let journal: Journal?
  private let startedAt = ThisMachine.now()

  /// - Parameters:
  ///   - connection: How hosts are reached; nil: the command reaches none.
  ///   - journaled: The command's name in its journal; nil: it changes nothing, and keeps none.
  ///   - showsDifferences: Whether plans show what changes inside files.
  ///   - skipsIdleRuns: Whether a run without events leaves no journal.
  init(
    _ cluster: ManagedCluster, _ console: Console, _ connection: ConnectionOptions? = nil, journaled: String? = nil,
    showsDifferences: Bool = false, skipsIdleRuns: Bool = false
  ) {
    (self.cluster, self.console) = (cluster, console)
    journal = journaled.flatMap { Journal(cluster: cluster.spec.name, command: $0, skipsIdleRuns: skipsIdleRuns) }
    reporter = EventReporter(
      console: console, journal: journal, cluster: cluster.spec.name, isVerbose: connection?.verbose == true,
      showsDifferences: showsDifferences,
      nodes: Set(cluster.spec.controlPlane.map(\.name)))
    self.cluster.secrets = connection?.secrets ?? ConnectionOptions.none
    self.cluster.connectTimeout = connection?.connectTimeout?.seconds
    self.cluster.interruptions = Signals.listen
    self.cluster.reportsEachFailure = console.format == .json
    self.cluster.onEvent = reporter.report
  }

  /// How long the command has run.
  var seconds: Double { ThisMachine.now() - startedAt }

  /// Makes a call.
  ///
  /// - Parameters:
  ///   - summarizes: Whether `--output json` ends with a summary if it fails.
  ///   - now: The state that things are in, for a failure of the command's own.
  /// - Throws: The exit status, after the reason was printed.
  func call<Value>(
    summarizes: Bool = false, now: String = ClusterProblem.nothingChanged,
    _ body: (inout ManagedCluster) async throws -> Value
  ) async throws -> Value {
    var cluster = cluster
    let status: ExitCode
    do {
      let value = try await body(&cluster)
      reporter.finish()
      journal?.end(0)
      return value
    } catch let code as ExitCode { status = code } catch {
      reporter.finish()
      status = report(cluster.problem(error, now: now))
    }
    journal?.end(status.rawValue)
    throw summarizes ? console.end(status) : status
  }

  /// Makes a call that carries out a plan, and prints its result.
  ///
  /// - Parameters:
  ///   - confirmation: Who approves; nil: `--yes`, or the user on the terminal.
  ///   - next: What to type next.
  func change(
    _ options: ExecutionOptions, confirmation: Confirmation? = nil, next: String,
    _ body: (inout ManagedCluster) async throws -> ClusterChange
  ) async throws {
    try await call(summarizes: true) { cluster in
      cluster.acceptsDowntime = options.acceptDowntime
      cluster.takesSnapshots = !options.noBackup
      cluster.approve = (confirmation ?? Confirmation(console, cluster: cluster.spec.name, yes: options.yes)).approve
      cluster.isDryRun = options.onlyPlans
      if let file = options.plan, cluster.savedPlan == nil { cluster.reviewedPlan = try SavedPlan.read(file) }
      do {
        let change = try await body(&cluster)
        if let file = options.out { try cluster.saving(dryRun: change).write(to: file) }
        let again = options.out.map {
          change.plan.goal == .bootstrap
            ? "quorate apply --plan \(ShellWord.quoted($0))" : "the same command with --plan \(ShellWord.quoted($0))"
        }
        finish(change, next: again ?? (options.dryRun ? "the same command without --dry-run" : next))
      } catch let problem as ClusterProblem {
        reporter.finish()
        let status = report(problem)
        // Programs get the summary only if the cluster is in order, as when just the file could not be written.
        if let change = problem.change, console.format == .text || change.plan.isEmpty || problem.isOfFileOnly {
          finish(change, next: next)
        }
        throw status
      }
    }
  }

  /// Ends a call that was made without ``call(summarizes:now:_:)``, and whose findings are printed elsewhere.
  func end(_ status: ExitStatus?, _ findings: [Finding]) {
    reporter.finish()
    journal?.record(errorsIn: findings)
    journal?.end(status?.rawValue ?? 0)
  }

  /// Prints a problem, and keeps its errors in the journal.
  ///
  /// - Returns: The status to end with.
  @discardableResult
  func report(_ problem: ClusterProblem) -> ExitCode {
    if problem.cause != .usage { journal?.record(errorsIn: problem.findings) }
    return ProblemReport(console: console).report(problem)
  }

  /// Prints findings and failures of a report, each with its place in the configuration.
  func tell(_ findings: [Finding] = [], _ failures: [RunFailure] = [], now: String = "") {
    tell(Diagnostics(findings: findings, failures: failures, now: now))
  }

  func tell(_ diagnostics: Diagnostics) { ProblemReport(console: console).report(cluster.placed(diagnostics)) }

  private func finish(_ change: ClusterChange, next: String) {
    reporter.finish()
    let (plan, report) = (change.plan, change.report)
    guard console.format == .json else {
      console.finished(in: seconds, console.completed(change.summary))
      return console.progress("Next: \(console.completed(next))")
    }
    let times = (report?.stageSeconds ?? [:]).sorted { $0.key < $1.key }
    let outcomes = (report?.outcomes ?? [:]).sorted { $0.key < $1.key }
    console.object(
      "summary",
      [
        ("outcome", .string("done")), ("changed", .boolean(report != nil && plan.hasChanges)),
        ("seconds", .number(seconds)), ("stages", .object(times.map { ($0.key, .number($0.value)) })),
        ("outcomes", .object(outcomes.map { ($0.key, .string($0.value)) })),
        ("leftOut", .strings(plan.leftOut.map(\.id.rawValue))),
      ])
  }
}

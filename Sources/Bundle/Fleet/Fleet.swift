internal import QuorateConfiguration
public import QuorateCore

/// Many clusters, looked at in parallel and changed one at a time. `quorate fleet` prints its rows.
///
/// ```swift
/// let fleet = Fleet(paths: ["clusters"])
/// for row in await fleet.look({ try await $0.report() }) where row.verdict != .good {
///   print(row.entry.file, row.reasons.first?.what ?? "")
/// }
/// ```
///
/// Nothing here throws. A file that cannot be used, or a cluster that cannot be looked at, is a row like any other.
public struct Fleet: Sendable {
  /// Which of each file's environments are clusters of the fleet.
  public enum Environments: Sendable {
    /// These. If there are none, the file is one cluster, without any environment.
    case named([String])
    /// All. The file without an environment counts too, if it gives hosts' addresses and no environment has the same hosts.
    case all
  }

  /// A cluster, and where it is described. Names can repeat in a fleet; file and environment together do not.
  public struct Entry: Sendable {
    /// The file, as it was named or found. If a folder yields no file, this is the folder.
    public var file: String
    /// The environment in it; nil: none.
    public var environment: String?
    /// The cluster, or why its configuration cannot be used.
    public var cluster: Result<ManagedCluster, ClusterProblem>

    /// The cluster's name; nil: its configuration cannot be used.
    public var name: String? { if case .success(let cluster) = cluster { cluster.spec.name } else { nil } }
  }

  /// What a look at one cluster gave.
  public struct Row<Report: JudgedReport>: Sendable {
    /// The cluster.
    public var entry: Entry
    /// The report, or why there is none.
    public var result: Result<Report, ClusterProblem>

    /// The report; nil: there is none.
    public var report: Report? { if case .success(let report) = result { report } else { nil } }

    /// What it amounts to.
    public var verdict: ClusterVerdict {
      switch result {
      case .success(let report): report.verdict
      case .failure(let problem): .incomplete(problem.cause)
      }
    }

    /// All that was found, also about the configuration: errors, then warnings, then notes.
    public var reasons: [Finding] {
      var all: [Finding]
      switch result {
      case .success(let report): all = report.reasons
      case .failure(let problem): all = problem.findings
      }
      if case .success(let cluster) = entry.cluster { all += cluster.warnings }
      return [Finding.Severity.error, .warning, .note].flatMap { severity in all.filter { $0.severity == severity } }
    }
  }

  /// The usual ``parallelism``. With its default `MaxStartups`, the sshd of a shared jump host drops logins beyond ten.
  public static let defaultParallelism = 10

  /// The clusters.
  public var entries: [Entry]
  /// How many clusters are looked at at once; at least 1.
  public var parallelism = Fleet.defaultParallelism

  /// Reads configurations. No host is reached yet.
  ///
  /// - Parameters:
  ///   - paths: Files and folders. A folder stands for its `.yaml` and `.yml` files, except those with another program's
  ///     `apiVersion`, and for each `cluster.yaml` below it. A file that is named twice counts once.
  ///   - environments: Which environments of each file count.
  ///   - finder: Where plugins are.
  public init(paths: [String], environments: Environments = .named([]), finder: PluginFinder = PluginFinder()) {
    entries = FleetFiles(paths).found.flatMap { file, problem in
      problem.map { [Entry(file: file, cluster: .failure($0))] } ?? Self.entries(of: file, environments, finder)
    }
  }

  /// Looks at every cluster.
  ///
  /// If the task is cancelled, each cluster that was not finished gets the verdict `.incomplete(.interrupted)`.
  ///
  /// - Parameters:
  ///   - look: Makes one cluster's report. It gets its own copy of the cluster, whose `secrets` and `onEvent` it may set.
  ///   - onRow: Receives each row when it is finished, one at a time.
  /// - Returns: One row for each entry, the worst first. Equal ones keep their order.
  public func look<Report: JudgedReport>(
    _ look: @escaping @Sendable (inout ManagedCluster) async throws -> Report, onRow: (Row<Report>) -> Void = { _ in }
  ) async -> [Row<Report>] {
    var rows: [(index: Int, row: Row<Report>)] = []
    await withTaskGroup(of: (index: Int, row: Row<Report>).self) { group in
      var waiting = entries.enumerated().makeIterator()
      func startNext() {
        guard let (index, entry) = waiting.next() else { return }
        group.addTask { (index, Row(entry: entry, result: await Self.result(of: entry, look))) }
      }
      for _ in entries.prefix(max(1, parallelism)) { startNext() }
      while let finished = await group.next() {
        startNext()
        rows.append(finished)
        onRow(finished.row)
      }
    }
    return rows.sorted {
      ($0.row.verdict.rank, $1.row.report?.urgency ?? .max, $0.index)
        < ($1.row.verdict.rank, $0.row.report?.urgency ?? .max, $1.index)
    }.map(\.row)
  }

  /// Changes the clusters, one at a time and in their order.
  ///
  /// - Parameters:
  ///   - keepsGoing: Whether it continues after a cluster that has failed. One that waits for a lock or an issuer has not.
  ///   - change: Works on one cluster.
  /// - Returns: A row for each cluster that had its turn, the worst first.
  public func change<Report: JudgedReport>(
    keepsGoing: Bool = false, _ change: (inout ManagedCluster) async throws -> Report
  ) async -> [Row<Report>] {
    var rows: [Row<Report>] = []
    for entry in entries {
      let row = Row(entry: entry, result: await Self.result(of: entry, change))
      rows.append(row)
      let hasFailed = ![.good, .due, .incomplete(.waiting)].contains(row.verdict)
      if hasFailed && !keepsGoing || row.verdict == .incomplete(.interrupted) { break }
    }
    return rows.sorted { $0.verdict.rank < $1.verdict.rank }
  }

  private static func result<Report>(
    of entry: Entry, _ look: (inout ManagedCluster) async throws -> Report
  ) async -> Result<Report, ClusterProblem> {
    var cluster: ManagedCluster
    do { cluster = try entry.cluster.get() } catch { return .failure(error) }
    do {
      try Task.checkCancellation()
      let report = try await look(&cluster)
      // A look that was cut off takes the hosts for unreachable.
      try Task.checkCancellation()
      return .success(report)
    } catch { return .failure(cluster.problem(error, now: ClusterProblem.nothingChanged)) }
  }

  private static func entries(of file: String, _ environments: Environments, _ finder: PluginFinder) -> [Entry] {
    var finder = finder
    finder.arguments = PluginFinder.arguments(file: file, folders: finder.folders)
    func read(_ environment: String?) -> (entry: Entry, loaded: LoadedConfiguration) {
      let reference = ConfigurationReference(file: file, environment: environment, pluginFolders: finder.folders)
      let loaded = finder.read(reference)
      let cluster = Result { () throws(ClusterProblem) in try ManagedCluster(loaded, reference, finder) }
      return (Entry(file: file, environment: environment, cluster: cluster), loaded)
    }
    if case .named(let names) = environments {
      let distinct = names.indices.filter { !names[..<$0].contains(names[$0]) }.map { names[$0] }
      return names.isEmpty ? [read(nil).entry] : distinct.map { read($0).entry }
    }
    let base = read(nil)
    let overlaid = base.loaded.environments.map(read)
    let hasHosts = base.loaded.positions["spec.hosts[0].address"] != nil
    // One that cannot be used must not vanish just because its environments override the fault.
    let isCluster =
      base.loaded.spec.map { spec in !overlaid.contains { $0.loaded.spec?.hosts == spec.hosts } }
      ?? (hasHosts || overlaid.isEmpty)
    return (isCluster ? [base.entry] : []) + overlaid.map(\.entry)
  }
}

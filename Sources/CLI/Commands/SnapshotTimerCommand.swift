internal import QuorateBackups
internal import ArgumentParser
internal import QuorateBundle

/// `quorate snapshot timer`: snapshots by the clock, from this machine.
struct SnapshotTimerCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "timer",
    abstract: "Installs a systemd timer on this machine that takes and prunes snapshots, or proves them.",
    discussion: """
      Root gets a system timer, other users one in their own systemd (which runs without a login only after `loginctl \
      enable-linger`). The first snapshot is taken at once, the way the timer will do it: without a terminal and \
      without an SSH agent. If that fails, or would have to ask for a password, nothing is installed.

      Older snapshots are removed after each run, as `quorate snapshot prune` does it. The latest 28 stay, unless the \
      --keep options say something else.

      --prove installs another timer, which proves the latest snapshot as `quorate snapshot prove` does it, every night at \
      3:30. It can be on another machine, and needs no way to the hosts.
      """)

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions

  @Option(
    name: .customLong("on-calendar"),
    help: """
      When it runs, in the format of systemd.time(7). The default is every six hours; with --prove, every night at 3:30.
      """)
  var calendar: String?

  @OptionGroup var retention: RetentionOptions

  @Option(name: .long, help: "The folder. The default is the cluster's own.")
  var folder: String?

  @Option(
    name: .long,
    help: "A program, with its arguments, that each snapshot goes through; with --prove, the one that decrypts it.")
  var through: String?

  @Flag(name: .long, help: "Prove the latest snapshot by the clock, instead of taking some.")
  var prove = false

  @Option(
    name: .long, help: ArgumentHelp("With --prove: as for `quorate snapshot prove`; a full path.", valueName: "path"))
  var etcd: String?

  @OptionGroup var release: EtcdReleaseOptions
  @OptionGroup var timer: TimerOptions
  @OptionGroup var storing: StoreOptions

  func validate() throws {
    if folder != nil, storing.store != nil { throw ValidationError("Give --folder or --store, but not both.") }
    if prove, retention.isGiven { throw ValidationError("--prove removes no snapshot: leave out the --keep options.") }
    if etcd != nil, !prove { throw ValidationError("--etcd is for --prove: taking a snapshot needs no etcd here.") }
    if !release.words.isEmpty, !prove { throw ValidationError("--install and --bundle are for --prove.") }
    if let etcd, !etcd.hasPrefix("/") {
      throw ValidationError("--etcd takes a full path: a timer does not start in your current folder.")
    }
  }

  func run() async throws {
    let console = outputOptions.begin("snapshot timer")
    let spec = try configuration.load(console).spec
    let calendar = calendar ?? (prove ? "*-*-* 03:30:00" : "*-*-* 00/6:15:00")
    if prove, !timer.remove { ProblemReport(console: console).reportUnused(connection.given, with: "--prove") }
    try await OperatorTimer.carryOut(
      timer, calendar: calendar, console: console, connection: connection,
      settings: [
        "--on-calendar": self.calendar != nil, "the --keep options": retention.isGiven, "--folder": folder != nil,
        "--store": storing.store != nil, "--through": through != nil, "--etcd": etcd != nil,
        "--install or --bundle": !release.words.isEmpty,
      ],
      timer: { () throws(RunFailure) in
        try prove ? prover(spec, at: calendar) : described(spec, at: calendar)
      }
    ) { timer throws(RunFailure) in
      if prove {
        try await timer.rehearse(try proving(), fix: "let `quorate snapshot prove` succeed by itself; then try again")
      } else {
        try await timer.rehearse(try saving(spec))
      }
    }
  }

  /// The words that prove the latest snapshot.
  private func proving() throws(RunFailure) -> [String] {
    let folder = try checkedFolder().map { ["--store", $0] } ?? []
    return ["snapshot", "prove"] + configuration.words + store + folder + throughWords
      + (etcd.map { ["--etcd", $0] } ?? []) + release.words
  }

  private func prover(_ spec: ClusterSpec, at calendar: String) throws(RunFailure) -> OperatorTimer {
    try OperatorTimer(
      name: "quorate-prove-\(spec.name)", about: "Trial restore of the etcd cluster \(spec.name)", calendar: calendar,
      commands: [try proving()])
  }

  /// The words that take one snapshot.
  private func saving(_ spec: ClusterSpec) throws(RunFailure) -> [String] {
    let destination = try checkedFolder().map { [$0 + ($0.hasSuffix("/") ? "" : "/")] } ?? []
    return ["snapshot", "save"] + configuration.words + connection.words + store + throughWords + destination
  }

  private var throughWords: [String] { through.map { ["--through", $0] } ?? [] }

  /// The folder that is named here, after the options were checked.
  private func checkedFolder() throws(RunFailure) -> String? {
    _ = try CommandWords.through(through)
    if let folder, !folder.hasPrefix("/") {
      throw RunFailure(
        code: "usage.folder", what: "--folder is not a full path", why: "a timer does not start in your current folder",
        fix: "give it with all its folders")
    }
    return folder
  }

  /// The words that name the store, if one is named here; every run finds the configuration's.
  private var store: [String] {
    storing.store.map { ["--store", SnapshotReference.parts(of: $0) == nil ? ThisMachine.absolute($0) : $0] } ?? []
  }

  private func described(_ spec: ClusterSpec, at calendar: String) throws(RunFailure) -> OperatorTimer {
    let keeping = retention.isGiven ? retention.words : ["--keep", "28"]
    let prune = ["snapshot", "prune", "--yes"] + keeping + configuration.words
    var commands = [try saving(spec), prune + store + (folder.map { [$0] } ?? [])]
    // What a store did not take stays on this machine, and must not fill its disk.
    let named = storing.store.map { SnapshotReference.parts(of: $0) != nil }
    let isElsewhere = folder == nil && (named ?? spec.snapshotStore.map { !$0.isFolderStore } ?? false)
    if isElsewhere { commands.insert(prune + [try ThisMachine.snapshotFolder(of: spec.name)], at: 0) }
    return try OperatorTimer(
      name: "quorate-snapshot-\(spec.name)", about: "Snapshot of the etcd cluster \(spec.name)", calendar: calendar,
      commands: commands, mayFail: isElsewhere ? 1 : 0)
  }
}

internal import ArgumentParser
internal import QuorateBundle

/// `quorate upkeep`: what is due by the configuration's policy.
struct UpkeepCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "upkeep", abstract: "Does what is due: backup, pruning, proof, renewal, defragmentation.",
    subcommands: [Run.self, Off.self, On.self, Timer.self], defaultSubcommand: Run.self)

  struct Run: ClusterCommand {
    static let configuration = CommandConfiguration(
      commandName: "run", abstract: "Does what is due by `spec.upkeep`, without asking.",
      discussion: """
        A run renews or defragments, not both, and only while all members are healthy and none is paused. It never \
        removes a member and never restores: it names the trouble, and calls `onFailure`.

        Exits with 1 if a task has failed or the cluster needs you, and with 2 if something that is due was held back.
        """)

    @Flag(name: .long, help: "Say what is due, and do nothing.")
    var dryRun = false

    @OptionGroup var configuration: ConfigurationOptions
    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var outputOptions: OutputOptions

    func run() async throws {
      let console = outputOptions.begin("upkeep")
      let invocation = Invocation(
        try configuration.load(console), console, connection, journaled: dryRun ? nil : "upkeep", skipsIdleRuns: true)
      try await invocation.call { _ in try ExitStatus.check(try await UpkeepText(invocation).run(isDryRun: dryRun)) }
    }
  }

  struct Off: ClusterCommand {
    static let configuration = CommandConfiguration(
      commandName: "off", abstract: "Switches upkeep off, wherever it runs; backups too.")

    @Option(name: .long, help: "A note that later runs print while upkeep is off.")
    var reason: String?

    @OptionGroup var configuration: ConfigurationOptions
    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var outputOptions: OutputOptions

    func run() async throws {
      let invocation = try begin("upkeep off", connection, journaled: "upkeep off")
      try await invocation.call(summarizes: true) { try await $0.switchUpkeepOff(reason: reason) }
      UpkeepText(invocation).switched("Upkeep is off, and takes no backups. To switch it on: quorate upkeep on")
    }
  }

  struct On: ClusterCommand {
    static let configuration = CommandConfiguration(
      commandName: "on", abstract: "Switches upkeep on again, and resets its count of failed attempts.")

    @OptionGroup var configuration: ConfigurationOptions
    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var outputOptions: OutputOptions

    func run() async throws {
      let invocation = try begin("upkeep on", connection, journaled: "upkeep on")
      try await invocation.call(summarizes: true) { try await $0.switchUpkeepOn() }
      UpkeepText(invocation).switched("Upkeep is on.")
    }
  }

  struct Timer: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "timer", abstract: "Installs a systemd timer on this machine that runs upkeep.",
      discussion: """
        Root gets a system timer, other users one in their own systemd. A dry run is tried first, without a terminal \
        and without an SSH agent. If that fails, nothing is installed.
        """)

    private static let usualCalendar = "*:0/15"

    @Option(name: .customLong("on-calendar"), help: "When it runs, in the format of systemd.time(7).")
    var calendar = usualCalendar

    @OptionGroup var configuration: ConfigurationOptions
    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var outputOptions: OutputOptions
    @OptionGroup var timer: TimerOptions

    func run() async throws {
      let console = outputOptions.begin("upkeep timer")
      let cluster = try configuration.load(console)
      do { if !timer.remove { _ = try cluster.configuredUpkeep() } } catch {
        throw ProblemReport(console: console).report(error)
      }
      let (name, words) = (cluster.spec.name, ["upkeep"] + configuration.words + connection.words)
      try await OperatorTimer.carryOut(
        timer, calendar: calendar, console: console, connection: connection,
        settings: ["--on-calendar": calendar != Self.usualCalendar],
        timer: { () throws(RunFailure) in
          try OperatorTimer(
            name: "quorate-upkeep-\(name)", about: "Upkeep of the etcd cluster \(name)", calendar: calendar,
            commands: [words])
        }
      ) { timer throws(RunFailure) in
        try await timer.rehearse(words + ["--dry-run"]) { status, _ in [.exited(0), .exited(2)].contains(status) }
      }
    }
  }
}

internal import ArgumentParser
internal import QuorateBundle

/// `quorate certs timer`: certificates are checked by the clock, from this machine, and renewed if that is wanted.
struct CertsTimerCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "timer",
    abstract: "Installs a systemd timer on this machine that checks the certificates, and renews them if you want.",
    discussion: """
      Root gets a system timer, other users one in their own systemd (which runs without a login only after `loginctl \
      enable-linger`). The unit fails if the check finds anything due, so monitoring that watches units, or the \
      metrics of --textfile, sees it. What the timer will run is tried first, without a terminal and without an SSH \
      agent: if that would have to ask for a password or passphrase, nothing is installed.
      """)

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions

  private static let usualCalendar = "*-*-* 04:30:00"

  @Option(name: .customLong("on-calendar"), help: "When it runs, in the format of systemd.time(7).")
  var calendar = usualCalendar

  @Flag(name: .long, help: "Before the check, replace certificates that are due, as `quorate certs renew --yes` does.")
  var renew = false

  @Option(name: .long, help: ArgumentHelp("As for `quorate certs check`.", valueName: "time"))
  var warn: LifetimeArgument?

  @Option(name: .long, help: ArgumentHelp("As for `quorate certs check`.", valueName: "time"))
  var critical: LifetimeArgument?

  @Option(
    name: .long,
    help: ArgumentHelp("Where each check writes metrics, for node_exporter; a full path.", valueName: "file"))
  var textfile: String?

  @OptionGroup var timer: TimerOptions

  func validate() throws {
    if let textfile, !textfile.hasPrefix("/") {
      throw ValidationError("--textfile takes a full path: a timer does not start in your current folder.")
    }
    if let warn, let critical, critical.seconds > warn.seconds {
      throw ValidationError("--critical is more than --warn: a certificate would be critical without a warning before.")
    }
  }

  func run() async throws {
    let console = outputOptions.begin("certs timer")
    let spec = try configuration.load(console).spec
    try await OperatorTimer.carryOut(
      timer, calendar: calendar, console: console, connection: connection,
      settings: [
        "--on-calendar": calendar != Self.usualCalendar, "--renew": renew, "--warn": warn != nil,
        "--critical": critical != nil, "--textfile": textfile != nil,
      ],
      timer: { () throws(RunFailure) in try described(spec) }
    ) { timer throws(RunFailure) in
      // Its findings do not matter here, only that its last line appears, with every host reached.
      try await timer.rehearse(["certs", "check"] + configuration.words) { _, said in
        // Before there is a cluster, there is no old one to end.
        (said.contains("; the first ") || said.contains(" warnings among ")) && !said.contains("Not reached:")
      }
    }
  }

  /// If the warning comes earlier than the usual renewal, the renewal is as early: otherwise the unit would fail
  /// every night until then.
  private func within(_ spec: ClusterSpec) -> [String] {
    let window = CertificateJudgement.renewalWindow(validitySeconds: spec.certificates.validitySeconds)
    // A certificate with a warning from its first day on would be renewed every night.
    guard let warn, warn.seconds > window, warn.seconds < spec.certificates.validitySeconds else { return [] }
    return ["--within", "\(warn.seconds)s"]
  }

  private func described(_ spec: ClusterSpec) throws(RunFailure) -> OperatorTimer {
    let times = [("--warn", warn), ("--critical", critical)].flatMap { option, time in
      time.map { [option, "\($0.seconds)s"] } ?? []
    }
    let cluster = configuration.words + connection.words
    let check = ["certs", "check"] + cluster + times + (textfile.map { ["--textfile", $0] } ?? [])
    // The check that follows tells what could not be renewed.
    let renewal = renew ? [["certs", "renew", "--yes"] + cluster + within(spec)] : []
    return try OperatorTimer(
      name: "quorate-certs-\(spec.name)",
      about: "\(renew ? "Renewal and check" : "Check") of the certificates of the etcd cluster \(spec.name)",
      calendar: calendar, commands: renewal + [check], mayFail: renewal.count)
  }
}

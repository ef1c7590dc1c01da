internal import ArgumentParser
internal import QuorateBundle

/// `quorate certs check`: how every certificate is, and how long it lasts.
struct CertsCheckCommand: ClusterCommand {
  static let configuration = CommandConfiguration(
    commandName: "check",
    abstract: "Checks every certificate: days left, issuer, names, key, mode, and what members really present.",
    discussion: """
      Looks at the certificates of every host, at the CA's files on this machine, at folders that `quorate export \
      certs` wrote to (--exported) and at control-plane nodes (`controlPlane` in the configuration, and \
      --control-plane). A handshake with each member shows which certificate it presents; it must be the one on disk. \
      Nothing is changed.

      The worst finding decides the exit status: 0 all are good, 2 a warning, 1 something is critical; 69 if a host \
      could not be reached and nothing critical was found on the others.
      """)

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions

  @Option(
    name: .long,
    help: ArgumentHelp(
      "Warn if less than this is left: 30d, 2w, 36h. The default is 30 days, or a third of the validity if that is "
        + "less.",
      valueName: "time"))
  var warn: LifetimeArgument?

  @Option(
    name: .long,
    help: ArgumentHelp(
      "Critical if less than this is left. The default is 7 days, or a quarter of --warn if that is less.",
      valueName: "time"))
  var critical: LifetimeArgument?

  @Option(
    name: .long,
    help: ArgumentHelp(
      "Also write metrics to this file, for node_exporter's textfile collector; it is replaced atomically.",
      valueName: "file"))
  var textfile: String?

  @Option(
    name: .long, parsing: .upToNextOption,
    help: ArgumentHelp(
      "Control-plane nodes to check as well, separated by spaces or commas: [USER@]ADDRESS[:PORT] each.",
      valueName: "host"))
  var controlPlane: [String] = []

  @Option(
    name: .long, parsing: .upToNextOption,
    help: ArgumentHelp("Folders on this machine that `quorate export certs --to` wrote to.", valueName: "folder"))
  var exported: [String] = []

  func validate() throws {
    let names = controlPlane.separatedAtCommas
    for text in names where NodeAddress(text) == nil {
      throw ValidationError("--control-plane takes [USER@]ADDRESS[:PORT], not '\(text)'.")
    }
    if Set(names).count < names.count { throw ValidationError("--control-plane names a host twice.") }
    if let warn, let critical, critical.seconds > warn.seconds {
      throw ValidationError("--critical is more than --warn: a certificate would be critical without a warning before.")
    }
  }

  func run() async throws {
    let invocation = try begin("certs check", connection)
    try await invocation.call { cluster in
      let report = try await cluster.checkCertificates(
        nodes: controlPlane.separatedAtCommas.compactMap { NodeAddress($0)?.host }, exported: exported,
        thresholds: thresholds(cluster.spec))
      let check = report.check
      if let textfile {
        try PrometheusText.write(CertificateMetrics(check, cluster: cluster.spec.name).text, to: textfile)
      }
      let text = CertificateText(console: invocation.console)
      text.show(check, of: cluster.spec)
      invocation.tell(
        report.findings, report.failures, now: report.failures.isEmpty ? "" : ClusterProblem.nothingChanged)
      text.summarize(check)
      // The worst decides; a host that is not reached may hide something worse than a warning.
      if check.level == .critical { throw ExitStatus.failed.code }
      try ExitStatus.check(report.failures)
      if check.level == .warning { throw ExitStatus.changesDue.code }
    }
  }

  private func thresholds(_ spec: ClusterSpec) -> CertificateCheck.Thresholds {
    var thresholds = CertificateCheck.Thresholds(validitySeconds: spec.certificates.validitySeconds)
    if let warn {
      thresholds = .init(warningSeconds: warn.seconds, criticalSeconds: min(7 * 86_400, warn.seconds / 4))
    }
    if let critical {
      thresholds.criticalSeconds = critical.seconds
      thresholds.warningSeconds = max(thresholds.warningSeconds, critical.seconds)
    }
    return thresholds
  }
}

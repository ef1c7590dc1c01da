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
  @OptionGroup var expiry: ThresholdOptions

  @Option(name: .long, help: PrometheusText.help) var textfile: String?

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
  }

  func run() async throws {
    let invocation = try begin("certs check", connection)
    try await invocation.call { cluster in
      let report = try await cluster.checkCertificates(
        nodes: controlPlane.separatedAtCommas.compactMap { NodeAddress($0)?.host }, exported: exported,
        thresholds: expiry.thresholds(cluster.spec))
      let check = report.check
      if let textfile {
        try PrometheusText.write(CertificateMetrics(check, cluster: cluster.spec.name).text, to: textfile)
      }
      let text = CertificateText(console: invocation.console)
      text.show(check, of: cluster.spec)
      invocation.tell(
        report.findings, report.failures, now: report.failures.isEmpty ? "" : ClusterProblem.nothingChanged)
      text.summarize(check)
      try ExitStatus.check(report)
    }
  }
}

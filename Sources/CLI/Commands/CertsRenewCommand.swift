internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateBundle

/// `quorate certs renew`: new pairs if they are due or asked for.
struct CertsRenewCommand: ChangingCommand {
  static let configuration = CommandConfiguration(
    commandName: "renew",
    abstract: "Replaces certificates that expire soon, each with a new key, without restarting a member.",
    discussion: """
      Without names, it replaces certificates that have expired, expire soon or differ from the configuration. \
      Certificates that you name are replaced however long they are still valid, unless --within is given; `all` means \
      all of them. Names: \(CertificateRole.allCases.map(\.rawValue).joined(separator: ", ")).

      Members keep running: etcd reads its files at every handshake, and each member must present its new certificates \
      before the next host's turn. If everything has expired and the cluster is down, all pairs are replaced at once, \
      and the run waits until the members are back. A host with a problem, such as a wrong clock or a full disk, is \
      skipped: the others' certificates are renewed, and the exit status is 1, or 69 if the host cannot be reached.
      """)

  @Argument(help: ArgumentHelp("Which certificates to replace. The default is those that are due.", valueName: "name"))
  var names: [String] = []

  @Option(
    name: .long,
    help: ArgumentHelp(
      "A certificate is due if less than this is left: 30d, 2w, 36h. The default is 30 days, or a third of the "
        + "validity if that is less.",
      valueName: "time"))
  var within: LifetimeArgument?

  @Option(
    name: .long, parsing: .upToNextOption,
    help: ArgumentHelp("Only on these hosts, separated by spaces or commas.", valueName: "host"))
  var hosts: [String] = []

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var execution: ExecutionOptions

  func validate() throws {
    let known = CertificateRole.allCases.map(\.rawValue) + ["all"]
    for name in names where !known.contains(name) {
      let near = NearestName.find(name, among: known).map { " Did you mean '\($0)'?" } ?? ""
      throw ValidationError("There is no certificate '\(name)'.\(near) Known: \(known.joined(separator: ", ")).")
    }
  }

  func run() async throws {
    let request = RenewalRequest(
      withinSeconds: within?.seconds, hosts: hosts.isEmpty ? nil : hosts.separatedAtCommas,
      roles: names.isEmpty || names.contains("all")
        ? nil : CertificateRole.allCases.filter { names.contains($0.rawValue) },
      isUnconditional: !names.isEmpty && within == nil)
    try await perform("certs renew", .renew(request), next: "quorate certs check")
  }
}

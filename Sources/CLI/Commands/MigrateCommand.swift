internal import ArgumentParser
internal import QuorateBundle
internal import QuorateConfiguration

/// `quorate migrate --from USER@NODE NAME=ADDRESS …`.
struct MigrateCommand: ChangingCommand {
  static let configuration = CommandConfiguration(
    commandName: "migrate", abstract: "Moves kubeadm's own (stacked) etcd to hosts of its own, while Kubernetes runs.",
    usage: """
      quorate migrate --from ubuntu@cp0 infra0=10.0.0.11 infra1=10.0.0.12 infra2=10.0.0.13 --install
      quorate migrate [--until <phase>]
      quorate migrate --undo
      """,
    discussion: """
      Finds the other control-plane nodes, writes cluster.yaml, and shows one plan. Its phases are save (a snapshot, \
      and copies of kubeadm's files), join (the new members, one at a time), switch (the API servers and \
      kubeadm-config) and leave (the stacked members). Until a stacked member has left, --undo goes back. After an \
      interruption, run the same command again. Once cluster.yaml exists, it decides.
      """)

  @Argument(help: "A new member's name and its IP address, NAME=ADDRESS.")
  var hosts: [NewMember] = []
  @Option(name: .long, help: ArgumentHelp("A control-plane node, [USER@]HOST[:PORT].", valueName: "node"))
  var from: String?
  @Option(name: .long, help: "The cluster's name, for a configuration that is written.")
  var name = "etcd"
  @Option(
    name: .long, help: ArgumentHelp("Stop after this phase: \(MigrationRequest.Phase.names).", valueName: "phase"),
    transform: MigrationRequest.Phase.named)
  var until: MigrationRequest.Phase?
  @Flag(name: .long, help: "Go back to the stacked members.")
  var undo = false

  @OptionGroup var login: LoginOptions
  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var execution: ExecutionOptions
  @OptionGroup var installation: InstallationOptions

  func validate() throws {
    if undo, until != nil { throw ValidationError("--undo goes all the way back: leave out --until.") }
    if let from {
      _ = try login.transportChoice(try LoginOptions.logins(of: [from]), plugins: configuration.plugins)
    } else if !hosts.isEmpty || login.isGiven {
      throw ValidationError("Name a control-plane node too: --from USER@HOST.")
    }
  }

  func run() async throws {
    let console = outputOptions.begin("migrate")
    var cluster = try await described(console) ?? configuration.load(console)
    installation.apply(to: &cluster)
    let request = MigrationRequest(until: until ?? .leaving, undoes: undo)
    let next =
      undo
      ? "kubectl get nodes"
      : request.until == .leaving ? "quorate status" : "quorate migrate goes on, and quorate migrate --undo goes back"
    let node = try from.flatMap { try LoginOptions.logins(of: [$0]).first }
    let invocation = Invocation(
      cluster, console, connection, journaled: execution.onlyPlans ? nil : "migrate", showsDifferences: execution.diff)
    try await invocation.change(execution, next: next) { cluster in
      try cluster.checkIsMigrating(to: hosts, from: node)
      return try await cluster.migrate(request)
    }
  }

  /// Writes the configuration if there is none yet.
  ///
  /// - Returns: The cluster of a dry run, which writes no file; nil: the file is there.
  private func described(_ console: Console) async throws -> ManagedCluster? {
    let file = configuration.file
    guard file != ConfigurationFile.standardInput, !OperatorFiles().exists(file) else { return nil }
    guard let from else {
      throw ValidationError("There is no \(file). To have it written, name a control-plane node: --from USER@HOST.")
    }
    let (logins, finder) = (try LoginOptions.logins(of: [from]), configuration.plugins.finder(of: file))
    let node = ManagedCluster(
      name: name, logins: logins, transport: try login.transportChoice(logins, plugins: configuration.plugins),
      finder: finder)
    return try await Invocation(node, console, connection).call(summarizes: true, now: "nothing was written") { node in
      let bytes = Array(try await node.describeMigration(to: hosts).utf8)
      guard !execution.dryRun else {
        return try ManagedCluster(finder.read(configuration.reference, bytes), nil, finder)
      }
      try OperatorFiles().write(SecretBytes(bytes), to: file, mode: 0o644)
      if console.format == .text { console.progress("Wrote \(file).") }
      return nil
    }
  }
}

extension MigrationRequest.Phase {
  fileprivate static let names = allCases.map(\.rawValue).joined(separator: ", ")

  fileprivate static func named(_ name: String) throws -> Self {
    guard let phase = Self(rawValue: name) else { throw ValidationError("The phases are \(names).") }
    return phase
  }
}

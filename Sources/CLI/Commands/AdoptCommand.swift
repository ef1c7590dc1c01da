internal import ArgumentParser
internal import QuorateBundle
internal import QuorateConfiguration

/// `quorate adopt`: the configuration of a cluster that runs already.
struct AdoptCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "adopt", abstract: "Writes the cluster.yaml of a cluster that somebody else made.",
    usage: """
      quorate adopt ubuntu@10.0.0.6 ubuntu@10.0.0.7 ubuntu@10.0.0.8 --name prod
      quorate adopt root@node1 root@node2 root@node3 --become none --transport openssh
      """,
    discussion: """
      Looks at the hosts and changes nothing there: a cluster of the kubeadm guide, with etcd as a static pod, or one with \
      TLS and etcd as the unit etcd.service, as kubespray and etcdadm leave it. `quorate plan` then shows what is wrong \
      with it, and `quorate apply` repairs it, one member at a time. An existing file is never overwritten.
      """)

  @Argument(help: "A member's host, [USER@]HOST[:PORT].")
  var hosts: [String]

  @Option(name: .long, help: "The cluster's name.")
  var name = "etcd"

  @OptionGroup var login: LoginOptions

  @Option(name: [.customShort("f"), .long], help: "The file to write; - for standard output.")
  var file = ConfigurationFile.defaultName

  @OptionGroup var plugins: PluginOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions

  func validate() throws { _ = try login.transportChoice(try LoginOptions.logins(of: hosts), plugins: plugins) }

  func run() async throws {
    let console = outputOptions.begin("adopt", isData: file == "-")
    let logins = try LoginOptions.logins(of: hosts)
    let cluster = ManagedCluster(
      name: name, logins: logins, transport: try login.transportChoice(logins, plugins: plugins),
      finder: plugins.finder())
    let adopted = try await Invocation(cluster, console, connection).call(now: "no host was contacted") { cluster in
      guard file != "-", OperatorFiles().exists(file) else { return try await cluster.adopt() }
      throw RunFailure(
        code: "adopt.file-exists", what: "\(file) exists", why: "an existing file is never overwritten",
        fix: "choose another file with -f, or move \(file) away")
    }
    let next =
      adopted.isStacked
      ? "status\(plugins.arguments(file: file)) shows how the cluster is"
      : "plan\(plugins.arguments(file: file)) shows what is wrong with the cluster"
    try write(adopted.text, hosts: adopted.hostCount, next: next, console, ProblemReport(console: console))
  }

  private func write(_ text: String, hosts: Int, next: String, _ console: Console, _ problems: ProblemReport) throws {
    guard file != "-" else { return console.configuration(text) }
    do {
      try OperatorFiles().write(SecretBytes(Array(text.utf8)), to: file, mode: 0o644)
    } catch {
      problems.report(error, now: "nothing was written")
      throw ExitStatus.failed.code
    }
    guard console.format == .text else {
      console.object("summary", [("outcome", .string("done")), ("file", .string(file)), ("hosts", .integer(hosts))])
      return
    }
    console.progress(
      "Wrote \(file) with \(hosts == 1 ? "1 member" : "\(hosts) members"). No host was changed. "
        + "Next: quorate \(next)."
    )
  }
}

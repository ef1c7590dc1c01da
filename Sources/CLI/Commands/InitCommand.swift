internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateBundle

/// `quorate init`: writes a commented configuration.
struct InitCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "init", abstract: "Writes a commented cluster.yaml for some hosts.",
    usage: """
      quorate init infra0=10.0.0.6 infra1=10.0.0.7 infra2=10.0.0.8 --user ubuntu
      quorate init --from-ansible hosts.ini [--group etcd]
      quorate init --from-terraform output.json [--output-name etcd]
      quorate init --from-ssh-config 'etcd*' [--ssh-config FILE]
      quorate init --from-kubeadm HOST0/kubeadmcfg.yaml HOST1/kubeadmcfg.yaml HOST2/kubeadmcfg.yaml
      """,
    discussion: """
      Name the hosts one by one, or take them from a file that already describes them. Anything that could not be \
      taken over is reported with its place; names are resolved, because etcd listens on addresses. An existing file \
      is never overwritten.
      """)

  @Argument(help: "A member's name and its IP address, NAME=ADDRESS.")
  var hosts: [String] = []

  @OptionGroup var inventory: InventoryOptions

  @Option(name: .long, help: "The login name on the hosts.")
  var user: String?

  @Option(name: .long, help: "The cluster's name.")
  var name = "etcd"

  @Option(name: .long, help: "The Kubernetes version; members are set up as its kubeadm does it.")
  var kubernetesVersion: String?

  @Option(name: .long, help: "The URL of a mirror to download programs from, instead of the projects' servers.")
  var mirror: String?

  @Option(name: [.customShort("f"), .long], help: "The file to write; - for standard output.")
  var file = ConfigurationFile.defaultName

  @OptionGroup var outputOptions: OutputOptions

  func validate() throws {
    if let option = inventory.chosen, !hosts.isEmpty {
      throw ValidationError("Name hosts or use \(option), but not both.")
    }
  }

  func run() async throws {
    let console = outputOptions.begin("init")
    let problems = ProblemReport(console: console)
    var starter = StarterConfiguration(hosts: hosts, user: user, name: name, kubernetesVersion: kubernetesVersion)
    starter.mirror = mirror
    starter.inventory = await inventory.read(writing: file)
    let outcome = starter.make(checkedBy: PluginOptions([]).finder().configurationLoader)
    problems.report(outcome.findings)
    guard let text = outcome.text, !outcome.findings.contains(where: { $0.severity == .error }) else {
      throw ExitStatus.usage.code
    }
    if file == "-" { return console.configuration(text) }
    do {
      try OperatorFiles().write(SecretBytes(Array(text.utf8)), to: file, mode: 0o644)
    } catch {
      var failure = error
      failure.fix =
        OperatorFiles().exists(file)
        ? "choose another file with -f, or move \(file) away: an existing file is never overwritten"
        : "choose another file with -f"
      problems.report(failure, now: "nothing was written")
      throw ExitStatus.failed.code
    }
    guard console.format == .text else {
      console.object(
        "summary", [("outcome", .string("done")), ("file", .string(file)), ("hosts", .integer(outcome.hostCount))]
      )
      return
    }
    let count = outcome.hostCount == 1 ? "1 host" : "\(outcome.hostCount) hosts"
    let named = PluginFinder.arguments(file: file, folders: [])
    console.progress("Wrote \(file) with \(count). Next: quorate apply\(named) --install")
  }
}

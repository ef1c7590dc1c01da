internal import ArgumentParser
internal import QuorateCore

/// `quorate reset`: hosts without etcd.
struct ResetCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "reset", abstract: "Removes etcd from hosts: everything that Quorate put there, and nothing else.",
    discussion: """
      Stops the members, removes their files and units, and gives the kubelet back to its package. etcd's data and the \
      CA's key stay, unless --delete-data names the cluster. If you name some of the hosts, their members leave the \
      cluster first, one at a time; nothing is done if no quorum would be left.

      A host that was down while the cluster was restored still has a member of the old cluster. If you name that host \
      with --hosts, the old member is removed and its data kept; the new cluster is not touched. Write NAME=ADDRESS \
      for a host that is not in the configuration.
      """)

  @Option(name: .long, parsing: .upToNextOption, help: "The hosts. The default is all of them, which ends the cluster.")
  var hosts: [String] = []

  @Option(
    name: .long, help: ArgumentHelp("Delete etcd's data and the CA's key as well.", valueName: "cluster's name"))
  var deleteData: String?

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var execution: ExecutionOptions

  func run() async throws {
    let console = outputOptions.console
    console.begin("reset")
    let (configured, loaded) = try configuration.load(console)
    var spec = configured
    let problems = ProblemReport(console: console)
    func refuse(_ code: String, _ what: String, why: String, fix: String) -> any Error {
      problems.report(
        RunFailure(code: "usage." + code, what: what, why: why, fix: fix), now: "nothing was changed on any host")
      return ExitStatus.usage.code
    }
    if let deleteData, deleteData != spec.name {
      throw refuse(
        "cluster-name", "--delete-data names \(deleteData), but the cluster is \(spec.name)",
        why: "the name confirms which cluster's data is deleted",
        fix: "check which cluster you mean, and name its configuration with -f: this one is not for \(deleteData)")
    }
    // Blanks or commas are between them. What names nothing stays, and is refused: no host at all would mean every one.
    let hosts = try hosts.flatMap { text -> [String] in
      let names = text.split(separator: ",").map(String.init)
      return names.isEmpty ? [text] : names
    }.map { text -> String in
      guard let named = NamedAddress(argument: text) else { return text }
      if try !named.isAmong(spec.hosts, console) {
        // Every host is a folder of this machine then, and without its own this one would be the machine itself.
        if spec.transport.plugin == "local" {
          throw refuse(
            "no-root", "\(text) does not say which folder of this machine \(named.name) is",
            why: "the transport is `local`, and a host without a `root` would be this machine's /",
            fix: "add \(named.name) to the configuration with its `root`, then quorate reset --hosts \(named.name)")
        }
        spec.hosts.append(HostSpec(name: named.name, address: named.address, beside: spec.hosts))
      }
      return named.name
    }
    let known = spec.hosts.map(\.name)
    if let unknown = hosts.first(where: { !known.contains($0) }) {
      throw refuse(
        "unknown-host", "there is no host \(unknown)", why: "it is not in the configuration",
        fix: "the hosts are \(known.joined(separator: ", "))")
    }
    let isWhole = hosts.isEmpty || Set(hosts) == Set(known)
    let new = spec.hosts.filter { !configured.hosts.contains($0) }.map { "\($0.name)=\($0.address)" }
    let next =
      isWhole
      ? "quorate apply\(configuration.arguments) creates a cluster again"
        + (deleteData == nil ? ", once the data that was kept is moved away" : "")
      : new.isEmpty
        ? "remove \(hosts.joined(separator: ", ")) from the configuration, unless it should join again (two members "
          + "need `allowEvenMembers: true`); then quorate plan\(configuration.arguments)"
        : "quorate member add\(configuration.arguments) \(new.joined(separator: " "))"
    try await PlanApplication.carryOut(
      "reset", .reset(ResetRequest(hosts: isWhole ? nil : hosts, deletesData: deleteData != nil)), spec: spec,
      loaded: loaded, console: console, connection: connection, execution: execution, next: next)
  }
}

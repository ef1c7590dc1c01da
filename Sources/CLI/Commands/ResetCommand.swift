internal import ArgumentParser
internal import QuorateBundle

/// `quorate reset`: hosts without etcd.
struct ResetCommand: ChangingCommand {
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
    let invocation = try prepare("reset")
    let spec = invocation.cluster.spec
    let given = hosts.separatedAtCommas.map { (text: $0, host: NewMember(argument: $0)) }
    let names = given.map { $0.host?.name ?? $0.text }
    let new = given.compactMap(\.host).filter { host in !spec.hosts.contains { $0.name == host.name } }
    let next =
      names.isEmpty || spec.hosts.allSatisfy({ names.contains($0.name) })
      ? "quorate apply creates a cluster again"
        + (deleteData == nil ? ", once the data that was kept is moved away" : "")
      : new.isEmpty
        ? "remove \(names.joined(separator: ", ")) from the configuration, unless it should join again (two members "
          + "need `allowEvenMembers: true`); then quorate plan"
        : "quorate member add " + new.map { "\($0.name)=\($0.address)" }.joined(separator: " ")
    try await invocation.change(execution, next: next) { cluster in
      if let deleteData, deleteData != spec.name {
        throw RunFailure(
          code: "usage.cluster-name", what: "--delete-data names \(deleteData), but the cluster is \(spec.name)",
          why: "the name confirms which cluster's data is deleted",
          fix: "check which cluster you mean, and name its configuration with -f: this one is not for \(deleteData)")
      }
      for host in given.compactMap(\.host) { try cluster.include(host) }
      return try await cluster.perform(
        .reset(ResetRequest(hosts: names.isEmpty ? nil : names, deletesData: deleteData != nil)))
    }
  }
}

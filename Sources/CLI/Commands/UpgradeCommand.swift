internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateBundle

/// `quorate upgrade`: another version of Kubernetes or etcd, member by member.
struct UpgradeCommand: HookedCommand {
  static let configuration = CommandConfiguration(
    commandName: "upgrade", abstract: "Moves the members to another version, one at a time, the leader last.",
    discussion: """
      VERSION is a version of Kubernetes (v1.33.9), whose kubeadm then decides etcd's version, or a version of etcd \
      (3.5.32). An upgrade is refused if etcd's own guides warn against it: more than one minor version at once, to \
      3.6 before 3.5.26, to 3.7 before 3.6.11, to a release that loses data, with flags that no longer exist, or from \
      3.4 to 3.5 with authentication on. The error names the versions to go through. An upgrade is also refused if an \
      image is missing on a host. From 3.6 on, you can also go back one minor version.

      A snapshot is taken first. A member that does not start with the new version gets the old one back, and the run \
      ends; that is possible until the last member is restarted. With --install, each host gets at its turn the images \
      that it lacks, and new versions of what Quorate has installed there: etcd, or the kubelet, containerd and runc. If \
      etcd is a program that you have installed, install the new one first: it is found in the search path.

      At the end, the configuration is changed to the new version too.
      """)

  @Option(name: .long, help: ArgumentHelp("The version of Kubernetes or etcd.", valueName: "version"))
  var to: TargetVersion

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var execution: ExecutionOptions
  @OptionGroup var hooks: PipelineOption
  @OptionGroup var installation: InstallationOptions

  func run() async throws {
    let invocation = try prepare("upgrade", installing: installation)
    let version = to.version
    let line = version.isOfKubernetes ? "kubernetesVersion: v\(version)" : "etcd: {version: \(version)}"
    let byHand = invocation.cluster.canRecord(version) ? "" : "set `\(line)` in \(configuration.reference.title), then "
    try await invocation.change(execution, next: byHand + "quorate status") { try await $0.upgrade(to: version) }
  }
}

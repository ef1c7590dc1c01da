internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateCore

/// `quorate upgrade`: another version of Kubernetes or etcd, member by member.
struct UpgradeCommand: AsyncParsableCommand {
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
  @OptionGroup var installation: InstallationOptions

  func run() async throws {
    let console = outputOptions.console
    console.begin("upgrade")
    let (configured, loaded) = try configuration.load(console, at: to)
    var spec = configured
    spec.installation = installation.source(besides: configured.installation)
    let version = to.version
    let etcd = spec.etcdVersion ?? spec.kubernetesVersion.flatMap { KubernetesRelease($0)?.etcdVersion } ?? version
    let secrets = connection.secrets
    let request = try await request(etcd, spec, loaded, console, secrets)
    let line = to.isKubernetes ? "kubernetesVersion: v\(version)" : "etcd: {version: \(version)}"
    let change = change(version, spec, loaded)
    try await PlanApplication.carryOut(
      "upgrade", .upgrade(request), spec: spec, loaded: loaded, console: console, connection: connection,
      secrets: secrets, execution: execution,
      next: (change == nil ? "set `\(line)` in \(configuration.title), then " : "")
        + "quorate status\(configuration.arguments)", change: change)
  }

  /// The file with the new version; nil if it cannot be changed from here: then the user is asked to.
  private func change(_ version: Version, _ spec: ClusterSpec, _ loaded: LoadedConfiguration) -> ConfigurationChange? {
    guard configuration.file != ConfigurationFile.standardInput,
      case .success(let before) = ConfigurationFile.read(configuration.file, from: ConfigurationOptions.workingFolder)
    else { return nil }
    let edit = VersionEdit(before, loaded)
    guard let after = to.isKubernetes ? edit.text(kubernetes: version) : edit.text(etcd: version),
      let read = configuration.read(after).spec, read.kubernetesVersion == spec.kubernetesVersion,
      read.etcdVersion == spec.etcdVersion, read.hosts == spec.hosts
    else { return nil }
    let line = to.isKubernetes ? "kubernetesVersion: v\(version)" : "etcd.version: \(version)"
    return ConfigurationChange(
      path: configuration.file, before: before, after: after, sentence: "The configuration now says \(line).",
      byHand: "write \(line)", fields: [("version", .string("\(version)"))])
  }

  /// Asks the hosts what an upgrade must know beforehand.
  private func request(
    _ etcd: Version, _ spec: ClusterSpec, _ loaded: LoadedConfiguration?, _ console: Console,
    _ secrets: TerminalSecrets
  ) async throws -> UpgradeRequest {
    let driver = try RunDriver(
      spec: spec, loaded: loaded, console: console, connection: connection, secrets: secrets)
    do {
      return try await driver.withConnections {
        let survey = try await driver.survey(locking: false)
        driver.tell(survey.failures, now: "nothing was changed on any host")
        guard survey.failures.isEmpty else { throw ExitStatus(of: survey.failures.map(\.code)).code }
        let required = try await driver.run.requiredImages(survey)
        let (images, failures) = await driver.run.presentImages(required)
        driver.tell(failures, now: "nothing was changed on any host")
        guard failures.isEmpty else { throw ExitStatus(of: failures.map(\.code)).code }
        var missing: [String: [String]] = [:]
        for host in images where !host.missing.isEmpty { missing[host.host] = host.missing }
        let authentication = await driver.run.authenticationState()
        var request = UpgradeRequest(
          etcd: etcd, missingImages: missing, isAuthenticationEnabled: authentication == true)
        request.isAuthenticationUnknown = authentication == nil ? true : nil
        return request
      }
    } catch { throw driver.fail(error, now: "nothing was changed on any host") }
  }
}

public import QuorateConfiguration
public import QuorateCore

/// A cluster that a program looks after. The command `quorate` is such a program: each of its verbs is one call here.
///
/// ```swift
/// var cluster = try ManagedCluster(configuration: "cluster.yaml")
/// cluster.onEvent = { print($0) }
/// let change = try await cluster.apply()
/// print("\(change.health.healthyVoters) members are healthy")
/// ```
///
/// Each call connects to the hosts, does its work and closes the connections. Calls that change something hold the locks of
/// all hosts for that time. Cancelling the task ends such a call after the current step, and the same call continues from
/// there. Any number of clusters can be worked on at once.
///
/// Signals are left to your program, with one exception: `SIGPIPE` is ignored unless you handle it, since it would end the
/// program when a connection is lost.
public struct ManagedCluster: Sendable {
  /// What the cluster should be.
  public var spec: ClusterSpec
  /// The pipelines of its configuration. Every goal has one of its own besides, such as `bootstrap`.
  public var pipelines: [Pipeline]
  /// What is worth knowing about the configuration. No error is among it.
  public private(set) var warnings: [Finding] = []

  /// The plugins that are linked into your program. Those in `plugins.d` are found as the command finds them.
  public var plugins: [PluginRegistration] {
    get { finder.linked }
    set { finder.linked = newValue }
  }
  /// The folder that relative paths in plugins' settings start from.
  public var baseFolder: String
  /// Where passwords and passphrases come from. Without one, use an SSH agent, or a key without a passphrase.
  public var secrets: any SecretSource = NoSecrets()
  /// Hosts that ``spec`` no longer has, and whose members are to leave the cluster.
  public var leavingHosts: [HostSpec] = []
  /// Whether a cluster of one or two members may stop while one of them is changed.
  public var acceptsDowntime = false
  /// The source of programs that hosts lack; nil: the one that the configuration names (`install`). If it names none, nothing is
  /// installed.
  public var programSupply: (any ProgramSupply)?
  /// Whether a snapshot is taken before data or membership is changed.
  public var takesSnapshots = true
  /// How many seconds connecting to a host may take; nil: the transport's own setting.
  public var connectTimeout: Double?

  /// One of ``pipelines``, whose commands run around an upgrade, a defragmentation, a rotation of the CA or a change of
  /// members. It must have that goal.
  public var pipeline: String?
  /// Whether calls that carry out a plan return when it is made. They take no lock, and change nothing.
  public var isDryRun = false
  /// The result of a dry run that somebody has reviewed. The same call plans again, and goes on only if it would do the same.
  public var reviewedPlan: SavedPlan?

  /// Receives what happens, as it happens, on any thread.
  public var onEvent: @Sendable (ClusterEvent) -> Void = { _ in }
  /// Decides before anything is changed. Return false to refuse, or throw a `RunFailure` that says why.
  ///
  /// Without it, everything is approved that loses no data.
  public var approve: (@Sendable (Proposal) async throws -> Bool)?

  /// What asks calls to stop, besides the cancellation of their task.
  package var interruptions: InterruptionSource?
  /// Whether each member's failure to give a snapshot is reported when it happens, instead of once for each reason.
  package var reportsEachFailure = false
  package var finder: PluginFinder
  /// Whether nothing is known of the hosts but how to log in.
  var hasOnlyLogins = false
  /// The configuration; nil: the specification was made in code, or is a saved plan's.
  package var loaded: LoadedConfiguration?
  /// The file that it was read from, which verbs keep up to date; nil: there is none.
  var reference: ConfigurationReference?
  /// The plan that ``apply(_:)`` carries out; nil: it makes one.
  package var savedPlan: Plan?

  /// Reads a configuration.
  ///
  /// - Parameters:
  ///   - path: The file. A relative path starts from the current folder.
  ///   - environment: The environment in it whose values count; nil: none.
  ///   - plugins: The plugins that are linked in. Your own can be among them.
  /// - Throws: ``ClusterProblem`` with everything that is wrong with the file.
  public init(
    configuration path: String, environment: String? = nil, plugins: [PluginRegistration] = BundledPlugins.all
  ) throws(ClusterProblem) {
    try self.init(configuration: path, environment: environment, finder: PluginFinder(linked: plugins))
  }

  /// Reads a configuration, with your own settings for where plugins are.
  public init(configuration path: String, environment: String? = nil, finder: PluginFinder) throws(ClusterProblem) {
    let reference = ConfigurationReference(file: path, environment: environment, pluginFolders: finder.folders)
    try self.init(finder.read(reference), reference, finder)
  }

  /// Takes a configuration that was read.
  ///
  /// - Throws: ``ClusterProblem`` with everything that is wrong with it.
  public init(
    _ loaded: LoadedConfiguration, plugins: [PluginRegistration] = BundledPlugins.all
  ) throws(ClusterProblem) {
    try self.init(loaded, nil, PluginFinder(linked: plugins))
  }

  package init(
    _ loaded: LoadedConfiguration, _ reference: ConfigurationReference?, _ finder: PluginFinder
  ) throws(ClusterProblem) {
    guard let spec = loaded.spec, !loaded.findings.hasErrors else {
      throw ClusterProblem(.configurationUnusable, loaded.findings)
    }
    self.init(spec, pipelines: loaded.pipelines, baseFolder: loaded.baseFolder)
    (warnings, self.loaded, self.reference, self.finder) = (loaded.findings, loaded, reference, finder)
  }

  /// Takes a specification that was made in code.
  ///
  /// - Parameters:
  ///   - spec: What the cluster should be.
  ///   - pipelines: Pipelines of its own.
  ///   - baseFolder: The folder that relative paths in plugins' settings start from; nil: the current one.
  ///   - plugins: The plugins that are linked in.
  public init(
    _ spec: ClusterSpec, pipelines: [Pipeline] = [], baseFolder: String? = nil,
    plugins: [PluginRegistration] = BundledPlugins.all
  ) {
    self.spec = spec
    self.pipelines = pipelines
    self.baseFolder = baseFolder ?? ThisMachine.workingFolder
    finder = PluginFinder(linked: plugins)
  }

  /// Takes hosts that no configuration describes: to ``adopt()`` them. Without hosts, it can check, prove and compare
  /// snapshots.
  public init(
    name: String = "etcd", logins: [HostEndpoint], transport: PluginChoice = PluginChoice("ssh"),
    finder: PluginFinder = PluginFinder()
  ) {
    let spec = ClusterSpec(
      name: name, kubernetesVersion: nil, hosts: HostSpec.named(logins), transport: transport,
      issuer: PluginChoice("openssl"), serviceManager: PluginChoice("process"),
      manifestWriter: PluginChoice("unit-file"))
    self.init(finder.completed(spec, baseFolder: ThisMachine.workingFolder))
    (self.finder, hasOnlyLogins) = (finder, true)
  }
}

/// Nobody is asked.
private struct NoSecrets: SecretSource {
  func secret(_ request: SecretRequest) async -> SecretBytes? { nil }
}

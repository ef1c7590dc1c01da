/// What a run is given.
public struct RunSettings: Sendable {
  /// What the user wants.
  public var spec: ClusterSpec
  /// Hosts that are no longer in the specification, and whose members leave. They need not be reachable.
  public var otherHosts: [HostSpec]
  /// The plugins that do the work.
  public var plugins: PluginSet
  /// Makes etcd clients on this machine, for hosts that have no program that speaks TLS.
  public var etcdClients: EtcdClientFactory
  /// Keys and certificates.
  public var toolkit: any CertificateToolkit
  /// Seconds since 1970, as this machine's clock has it.
  public var wallClock: @Sendable () -> Double
  /// The clock of waits and timeouts.
  package var clock = RunClock.system
  /// Who runs this, for the lock: user, machine, process, since when.
  public var holder: String
  /// Whether a cluster of one or two members may be interrupted.
  public var acceptsDowntime: Bool
  /// Whether a snapshot is taken before data or membership is changed.
  public var takesSnapshot: Bool
  /// The folder on this machine for such snapshots, which is made if it does not exist.
  public var snapshotFolder: String?
  /// The source of a snapshot to restore.
  public var snapshotSource: SnapshotSource?
  /// The source of programs that hosts lack, or need in another version; nil: nothing is installed on them.
  public var programSupply: (any ProgramSupply)?
  /// How long one attempt to connect may take, in seconds; nil: what the transport's own setting says.
  public var connectSeconds: Double?
  /// Runs the commands that a pipeline has on this machine; nil: they fail.
  public var operatorCommands: OperatorCommandRunner?
  /// The folder that these start in: the configuration's; nil: the current one.
  public var baseFolder: String?
  /// Receives the run's events.
  public var report: @Sendable (RunEvent) -> Void

  /// Makes settings.
  public init(
    spec: ClusterSpec, otherHosts: [HostSpec] = [], plugins: PluginSet, toolkit: any CertificateToolkit,
    etcdClients: @escaping EtcdClientFactory,
    wallClock: @escaping @Sendable () -> Double,
    holder: String, acceptsDowntime: Bool = false, takesSnapshot: Bool = true,
    snapshotFolder: String? = nil, connectSeconds: Double? = nil,
    report: @escaping @Sendable (RunEvent) -> Void = { _ in }
  ) {
    self.spec = spec
    self.otherHosts = otherHosts
    self.plugins = plugins
    self.toolkit = toolkit
    self.etcdClients = etcdClients
    self.wallClock = wallClock
    self.holder = holder
    self.acceptsDowntime = acceptsDowntime
    self.takesSnapshot = takesSnapshot
    self.snapshotFolder = snapshotFolder
    self.connectSeconds = connectSeconds
    self.report = report
  }

  /// What a plugin is given about a host's member.
  func context(of host: HostSpec, token: String?, phase: MemberPhase) -> MemberContext {
    // If it is unknown, there is no plan, and a mere look asks for the newest.
    let version = spec.kubernetesVersion ?? Version(1, KubernetesRelease.knownMinors.upperBound)
    let release = KubernetesRelease(version)
    let etcd = spec.etcdVersion ?? release?.etcdVersion ?? Version(3, 5)
    let repository = spec.imageRepository ?? release?.imageRepository ?? "registry.k8s.io"
    let tag = spec.imageTag ?? KubernetesRelease.imageTag(etcd: etcd)
    var arguments = spec.extraArguments.filter { own in !host.extraArguments.contains { $0.name == own.name } }
    arguments += host.extraArguments
    var member = MemberContext(
      clusterName: spec.name, token: token, host: host, isFirst: host == spec.hosts.first, members: spec.hosts,
      phase: phase, kubernetesVersion: version, etcdVersion: etcd, image: "\(repository)/etcd:\(tag)",
      imageRepository: spec.imageRepository, imageTag: spec.imageTag, extraArguments: arguments,
      keyAlgorithm: spec.certificates.keyAlgorithm)
    let (usual, usualAuthority) = (CertificateSpec(), AuthoritySpec())
    if spec.certificates.validitySeconds != usual.validitySeconds {
      member.certificateValiditySeconds = spec.certificates.validitySeconds
    }
    if spec.authority.validitySeconds != usualAuthority.validitySeconds {
      member.authorityValiditySeconds = spec.authority.validitySeconds
    }
    return member
  }
}

/// Where a run gets what hosts lack. `QuorateProvisioning` has the bundled ones; Core knows no address and no package.
public protocol ProgramSupply: Sendable {
  /// Says what to put on a host so that its needs are met, and fetches it to this machine. Nothing on the host is changed.
  ///
  /// - Parameters:
  ///   - needs: The host's needs that are not met.
  ///   - system: The host.
  /// - Returns: What to put there. A need that this supply cannot meet is a finding.
  func installation(of needs: [HostNeed], on system: HostSystem) async throws(RunFailure) -> HostInstallation

  /// Opens the content of a file that an installation names.
  ///
  /// - Parameter slot: The name in the file's ``DesiredFile/Content/slot(_:)``.
  /// - Returns: A descriptor at the content's first byte, which the caller closes, and the number of bytes. Each call gives
  ///   another descriptor, because hosts are served at the same time.
  func open(_ slot: String) async throws(RunFailure) -> (descriptor: Int32, count: Int)
}

/// What must be known of a host to choose programs for it.
public struct HostSystem: Sendable, Codable, Hashable {
  /// The host's name.
  public var host: String
  /// What `uname -m` says: `x86_64`.
  public var machine: String
  /// `ID` of `/etc/os-release`: `debian`.
  public var distribution: String
  /// `VERSION_ID` there: `12`; empty if it has none.
  public var release: String
  /// `ID_LIKE` there, in its order: `["debian"]`.
  public var relatives: [String]
  /// The version of Kubernetes that the cluster is made for.
  public var kubernetesVersion: Version
  /// The version of etcd that the cluster is to run.
  public var etcdVersion: Version
  /// The image of a pod's sandbox that containerd is told to use.
  public var sandboxImage: String
  /// The container runtime that the service manager uses: `unix:///run/crio/crio.sock`. Nil: the host has none yet.
  public var runtimeEndpoint: String?

  /// Makes a value.
  public init(
    host: String, machine: String, distribution: String, release: String, relatives: [String],
    kubernetesVersion: Version,
    etcdVersion: Version, sandboxImage: String
  ) {
    self.host = host
    self.machine = machine
    self.distribution = distribution
    self.release = release
    self.relatives = relatives
    self.kubernetesVersion = kubernetesVersion
    self.etcdVersion = etcdVersion
    self.sandboxImage = sandboxImage
  }
}

/// What is put on a host that lacks something.
public struct HostInstallation: Sendable, Codable, Hashable {
  /// One thing that it brings, as the plan shows it.
  public struct Item: Sendable, Codable, Hashable {
    /// `kubelet`, or an image's name.
    public var name: String
    /// Its version, `v1.33.4`; empty: it has none, or the distribution decides.
    public var version: String
    /// How many bytes are sent to the host for it; nil: the host fetches it itself.
    public var bytes: Int?
    /// Where it comes from: `dl.k8s.io`, `Debian's packages`, `the bundle site.quorate`.
    public var origin: String

    /// Makes a value.
    public init(name: String, version: String, bytes: Int? = nil, origin: String) {
      self.name = name
      self.version = version
      self.bytes = bytes
      self.origin = origin
    }

    /// `kubelet v1.33.4`.
    public var title: String { version.isEmpty ? name : "\(name) \(version)" }
  }

  /// What it brings.
  public var items: [Item]
  /// What runs before the files are written, in this order.
  public var preparation: [HostCommand]
  /// The files, in the order in which they are written. Large ones have a slot as their content, which the supply opens.
  /// A file that is there and was not put there by Quorate is never replaced.
  public var files: [DesiredFile]
  /// What runs after the files are in place: `systemctl enable --now containerd`.
  public var activation: [HostCommand]
  /// What runs before the files are removed, and after that.
  public var removal: Removal
  /// What cannot be brought, and what is worth knowing.
  public var findings: [Finding]

  /// How all of it is taken off a host.
  public struct Removal: Sendable, Codable, Hashable {
    /// Before the files are removed: `systemctl disable --now containerd`.
    public var before: [HostCommand]
    /// After it: `systemctl daemon-reload`.
    public var after: [HostCommand]

    /// Makes a value.
    public init(before: [HostCommand] = [], after: [HostCommand] = []) {
      self.before = before
      self.after = after
    }
  }

  /// Makes a value.
  public init(
    items: [Item] = [], preparation: [HostCommand] = [], files: [DesiredFile] = [], activation: [HostCommand] = [],
    removal: Removal = Removal(), findings: [Finding] = []
  ) {
    self.items = items
    self.preparation = preparation
    self.files = files
    self.activation = activation
    self.removal = removal
    self.findings = findings
  }

  /// Whether there is nothing to do.
  public var isEmpty: Bool { preparation.isEmpty && files.isEmpty && activation.isEmpty }
}

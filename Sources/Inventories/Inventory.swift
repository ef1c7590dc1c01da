public import QuorateContracts
internal import QuorateReading

/// Hosts, and what else a first configuration needs, read from something that people already have: an Ansible
/// inventory, a Terraform output, an SSH client's configuration, or kubeadm's own files.
public struct Inventory: Sendable {
  /// A host.
  public struct Host: Sendable {
    /// The member's name.
    public var name: String
    /// The address that etcd advertises, as it is written: an IP address, or a name to resolve.
    public var address: String
    /// The address to log in at, if it is not ``address``.
    public var login: String?
    /// The port that sshd listens on; nil: 22.
    public var port: UInt16?
    /// The login name; nil: the one of all hosts.
    public var user: String?
    /// The private key for logging in; nil: the one of all hosts.
    public var identityFile: String?
    /// The jump hosts, the nearest one first: `[USER@]HOST[:PORT]`.
    public var jump: [String] = []
    /// The private keys of the jump hosts that have their own, by their text in ``jump``.
    public var jumpIdentityFiles: [String: String] = [:]
    /// The member's ports, if they are not etcd's own.
    public var ports: MemberPorts?
    /// The member's data folder; nil: the default.
    public var dataFolder: String?
    /// Additional SANs of the server certificate.
    public var serverSANs: [String] = []
    /// Additional SANs of the peer certificate.
    public var peerSANs: [String] = []
    /// Extra arguments for etcd.
    public var extraArguments: [EtcdArgument] = []
    /// How its member runs, if it is adopted and its files are not where kubeadm puts them.
    public var adopted: AdoptedMember?
    /// Where it is written.
    public var position: SourcePosition

    /// Creates a host.
    public init(name: String, address: String, position: SourcePosition) {
      self.name = name
      self.address = address
      self.position = position
    }
  }

  /// The hosts, in their order.
  public var hosts: [Host] = []
  /// How commands become root (`sudo`, `none`); nil if the source does not say.
  public var become: String?
  /// The Kubernetes version; nil if the source does not say.
  public var kubernetesVersion: String?
  /// Whether the source is of a kind that can name a Kubernetes version. This no longer decides anything: Quorate
  /// never makes up a version.
  public var mayNameKubernetesVersion = false
  /// etcd's image repository, if it is not the default for the version.
  public var imageRepository: String?
  /// etcd's image tag, if it is not the default for the version.
  public var imageTag: String?
  /// Extra arguments for every member's etcd.
  public var extraArguments: [EtcdArgument] = []
  /// A CA that was found there: the paths of its certificate and key on this machine.
  public var authority: (certificate: String, key: String)?
  /// What adopting a cluster needs in addition; nil: a new cluster is made.
  public var adoption: Adoption?
  /// What it was read from, for the file's first line: `the Ansible inventory hosts.ini`.
  public var source: String
  /// Errors, and what was left out, each with its position.
  public var findings: [Finding] = []

  /// Creates an empty inventory.
  public init(source: String) { self.source = source }

  /// The same inventory for a configuration that is written elsewhere: paths relative to the inventory's folder
  /// become absolute, unless the configuration is written to that folder.
  ///
  /// - Parameters:
  ///   - file: The configuration's file as the user named it; `-`: standard output.
  ///   - folder: The folder that the inventory's paths start from, absolute.
  public func written(to file: String, from folder: String) -> Inventory {
    guard file != "-", file.contains("/") else { return self }
    let full = { (path: String) in
      path.hasPrefix("/") || path.hasPrefix("~") ? path : PathCheck.normalized(folder + "/" + path)
    }
    var inventory = self
    if let authority { inventory.authority = (full(authority.certificate), full(authority.key)) }
    for index in hosts.indices {
      inventory.hosts[index].identityFile = hosts[index].identityFile.map(full)
      inventory.hosts[index].jumpIdentityFiles = hosts[index].jumpIdentityFiles.mapValues(full)
    }
    return inventory
  }
}

/// The result of a program that was run to read an inventory.
public struct ProgramAnswer: Sendable {
  /// Whether it exited with 0.
  public var isSuccess: Bool
  /// Its standard output.
  public var output: [UInt8]
  /// Its error message in one line; may be empty.
  public var complaint: String
  /// All lines of its error messages.
  public var complaints: [String] = []

  /// Creates an answer.
  public init(isSuccess: Bool, output: [UInt8], complaint: String = "") {
    self.isSuccess = isSuccess
    self.output = output
    self.complaint = complaint
  }
}

/// What reading an inventory may need from the machine besides the file itself.
public struct InventorySurroundings: Sendable {
  /// A file's content by its absolute path; nil if there is no such file.
  public var file: @Sendable (String) -> [UInt8]?
  /// The paths that match a pattern of `glob(7)`, in their order.
  public var matches: @Sendable (String) -> [String]
  /// The addresses of a name. Blocks until a resolver has answered.
  public var addresses: @Sendable (String) -> [IPAddress]
  /// Runs a local program to completion, given its name and arguments, without a shell. Nil if it is not installed. By
  /// default, no program is run.
  public var answer: @Sendable (_ words: [String]) -> ProgramAnswer? = { _ in nil }
  /// The user's home folder, absolute.
  public var homeFolder: String?
  /// The folder that relative paths start from, absolute.
  public var workingFolder: String

  /// Makes surroundings.
  public init(
    file: @escaping @Sendable (String) -> [UInt8]?, matches: @escaping @Sendable (String) -> [String],
    addresses: @escaping @Sendable (String) -> [IPAddress], homeFolder: String?, workingFolder: String
  ) {
    self.file = file
    self.matches = matches
    self.addresses = addresses
    self.homeFolder = homeFolder
    self.workingFolder = workingFolder
  }

  /// Makes a path absolute, lexically.
  func absolute(_ path: String) -> String {
    if path.hasPrefix("~/"), let homeFolder { return PathCheck.normalized(homeFolder + path.dropFirst()) }
    return PathCheck.normalized(path.hasPrefix("/") ? path : workingFolder + "/" + path)
  }
}

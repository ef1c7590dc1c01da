public import QuorateContracts

/// A member in a message.
public struct MemberBody: Codable, Sendable {
  /// The cluster's name.
  public var clusterName: String
  /// etcd's `--initial-cluster-token`; absent before the survey.
  public var token: String?
  /// The member's host.
  public var host: HostBody
  /// Where things are on the host.
  public var paths: PathsBody
  /// Whether it is the configuration's first host.
  public var isFirst: Bool
  /// All hosts of the cluster, this one included, in the configuration's order.
  public var members: [HostBody]
  /// etcd's `--initial-cluster-state`: `new` while the cluster is being founded, then `existing`.
  public var phase: String
  /// The Kubernetes version whose kubeadm's behaviour is followed (`1.20.2`).
  public var kubernetesVersion: String
  /// The etcd version (`3.4.13`).
  public var etcdVersion: String
  /// The etcd image, repository and tag.
  public var image: String
  /// The image's repository without `/etcd`, if the configuration sets it.
  public var imageRepository: String?
  /// The image's tag, if the configuration sets it.
  public var imageTag: String?
  /// Extra arguments of etcd: the cluster's, then the host's; a host's overrides the cluster's of the same name.
  public var extraArguments: [ArgumentBody]
  /// The keys' algorithm.
  public var keyAlgorithm: KeyAlgorithm
  /// How long a leaf certificate is valid, in seconds; absent: as kubeadm has it.
  public var certificateValiditySeconds: Int64?
  /// How long a new CA is valid, in seconds; absent: as kubeadm has it.
  public var authorityValiditySeconds: Int64?

  init(_ member: MemberContext) {
    clusterName = member.clusterName
    token = member.token
    host = HostBody(member.host)
    paths = PathsBody(member.host.layout)
    isFirst = member.isFirst
    members = member.members.map { HostBody($0) }
    phase = member.phase.rawValue
    kubernetesVersion = member.kubernetesVersion.description
    etcdVersion = member.etcdVersion.description
    image = member.image
    imageRepository = member.imageRepository
    imageTag = member.imageTag
    extraArguments = member.extraArguments.map { ArgumentBody($0) }
    keyAlgorithm = member.keyAlgorithm
    certificateValiditySeconds = member.certificateValiditySeconds
    authorityValiditySeconds = member.authorityValiditySeconds
  }

  func member() throws(MessageFault) -> MemberContext {
    guard let phase = MemberPhase(rawValue: phase) else { throw MessageFault("phase `\(phase)` is not known") }
    guard let kubernetes = Version(kubernetesVersion), let etcd = Version(etcdVersion) else {
      throw MessageFault("kubernetesVersion or etcdVersion is not a version")
    }
    var member = MemberContext(
      clusterName: clusterName, token: token, host: host.host, isFirst: isFirst, members: members.map(\.host),
      phase: phase, kubernetesVersion: kubernetes, etcdVersion: etcd, image: image, imageRepository: imageRepository,
      imageTag: imageTag, extraArguments: extraArguments.map(\.argument), keyAlgorithm: keyAlgorithm)
    member.certificateValiditySeconds = certificateValiditySeconds
    member.authorityValiditySeconds = authorityValiditySeconds
    return member
  }
}

/// A host in a message.
public struct HostBody: Codable, Sendable {
  /// The member's name, etcd's `--name`.
  public var name: String
  /// The IP that etcd advertises and listens on.
  public var address: IPAddress
  /// Where to log in.
  public var endpoint: LoginBody
  /// A folder on that machine that is used as `/`; absent: `/` itself.
  public var root: String?
  /// The member's ports.
  public var ports: PortsBody
  /// etcd's data folder, below `root`.
  public var dataFolder: String
  /// Further names and addresses of the server certificate.
  public var serverSANs: [String]
  /// Further names and addresses of the peer certificate.
  public var peerSANs: [String]
  /// Extra arguments for this member's etcd.
  public var extraArguments: [ArgumentBody]
  /// How the member ran before Quorate took it over; absent: its files were in place, or there were none.
  public var adopted: AdoptedBody?

  init(_ host: HostSpec) {
    name = host.name
    address = host.address
    endpoint = LoginBody(host.endpoint)
    root = host.root
    ports = PortsBody(client: host.ports.client, peer: host.ports.peer, metrics: host.ports.metrics)
    dataFolder = host.dataFolder
    serverSANs = host.serverSANs
    peerSANs = host.peerSANs
    extraArguments = host.extraArguments.map { ArgumentBody($0) }
    adopted = host.adopted.map { AdoptedBody($0) }
  }

  var host: HostSpec {
    var host = HostSpec(
      name: name, address: address, endpoint: endpoint.endpoint, root: root,
      ports: MemberPorts(client: ports.client, peer: ports.peer, metrics: ports.metrics), dataFolder: dataFolder,
      serverSANs: serverSANs, peerSANs: peerSANs, extraArguments: extraArguments.map(\.argument))
    host.adopted = adopted?.member
    return host
  }
}

/// How an adopted member ran.
public struct AdoptedBody: Codable, Sendable {
  /// The systemd unit that runs it, to be stopped and disabled when another takes its place.
  public var unit: String
  /// A client certificate on the host that the member accepts.
  public var certificate: String
  /// The certificate's key.
  public var key: String
  /// The CA that issued it.
  public var authority: String
  /// The CA's key, if it is on this host.
  public var authorityKey: String?

  init(_ member: AdoptedMember) {
    unit = member.unit
    certificate = member.certificate
    key = member.key
    authority = member.authority
    authorityKey = member.authorityKey
  }

  var member: AdoptedMember {
    AdoptedMember(unit: unit, certificate: certificate, key: key, authority: authority, authorityKey: authorityKey)
  }
}

/// The TCP ports of a member.
public struct PortsBody: Codable, Sendable {
  /// For clients.
  public var client: UInt16
  /// For other members.
  public var peer: UInt16
  /// For metrics and probes, on loopback, plain HTTP.
  public var metrics: UInt16
}

/// Where to log in.
public struct LoginBody: Codable, Sendable {
  /// An IP address or a DNS name, without brackets.
  public var host: String
  /// A TCP port.
  public var port: UInt16
  /// The login name; absent: the transport's own default.
  public var user: String?

  init(_ endpoint: HostEndpoint) {
    host = endpoint.host
    port = endpoint.port
    user = endpoint.user
  }

  var endpoint: HostEndpoint { HostEndpoint(host: host, port: port, user: user) }
}

/// One argument for etcd, `--name=value`.
public struct ArgumentBody: Codable, Sendable {
  /// The flag's name without dashes.
  public var name: String
  /// Its value.
  public var value: String

  init(_ argument: EtcdArgument) {
    name = argument.name
    value = argument.value
  }

  var argument: EtcdArgument { EtcdArgument(name: name, value: value) }
}

public import QuoratePlan

/// A host whose etcd is to be adopted, as far as it was seen: by two looks, since what the second one asks for is what the
/// first one told.
public struct AdoptableHost: Sendable {
  /// The login that was used; its member's address is not known yet.
  public let login: HostSpec
  /// Every etcd that runs there.
  public let running: [RunningEtcd]
  /// What it calls itself.
  public let hostname: String?
  let kubelet: Version?
  let kubeadm: Version?
  let manifest: String?
  /// Whether its member is kubeadm's own, on a control-plane node.
  package let isStacked: Bool
  /// The cluster that Quorate knows it by; nil: it has no record.
  let record: MemberRecord?
  /// What the second look saw.
  public var observed: ObservedHost?
  /// What its member answered to this machine, if the host could not ask it (``unanswered``).
  public var asked: MemberObservation?

  private static let kubeletID = "adopt.kubelet"
  private static let nameID = "adopt.name"
  private static let listID = "adopt.members"
  private static let statusID = "adopt.status"

  /// What the first look asks for.
  public static func firstProbes(_ host: HostSpec) -> [Probe] {
    [
      RunningEtcd.probe, HostKubeadm.probe, .command(id: nameID, HostCommand(["uname", "-n"], timeoutSeconds: 10)),
      .command(id: kubeletID, HostCommand(["kubelet", "--version"], timeoutSeconds: 10)),
      .file(path: host.layout.staticPodManifest, limit: 65_536), .file(path: host.layout.memberRecord, limit: 65_536),
      .folder(path: host.layout.manifestsFolder),
    ]
  }

  /// Makes a value from the first look.
  public init(login: HostSpec, seen: ObservedHost) {
    self.login = login
    let answers = seen.answers
    running = RunningEtcd.all(in: answers.output(RunningEtcd.id) ?? "")
    hostname = answers.output(Self.nameID)?.split(whereSeparator: \.isWhitespace).first.map(String.init)
    kubelet = answers.version(of: .kubelet, Self.kubeletID)
    kubeadm = HostKubeadm.version(in: answers)
    manifest = answers.file(login.layout.staticPodManifest).text
    isStacked = seen.hasStackedMember(login)
    record = seen.record(login.layout)
  }

  /// The etcd that runs there, if there is exactly one.
  var etcd: RunningEtcd? { running.count == 1 ? running.first : nil }

  // MARK: the second look

  /// The possible paths of the CA's key, by the names that kubeadm, etcdadm and kubespray give it.
  private var authorityKeys: [String] {
    guard let authority = etcd?.path("trusted-ca-file"), let slash = authority.lastIndex(of: "/") else { return [] }
    let folder = authority[..<slash]
    return ["\(folder)/ca.key", "\(folder)/ca-key.pem"]
  }

  /// What the second look asks for: certificates, the CA's key, and the member itself, with the pair that it uses
  /// towards other members.
  public var secondProbes: [Probe] {
    guard let etcd, let authority = etcd.path("trusted-ca-file") else { return [] }
    var probes: [Probe] = [.file(path: authority, limit: 65_536)]
    for flag in ["cert-file", "peer-cert-file", "peer-trusted-ca-file"] {
      if let path = etcd.path(flag) { probes.append(.file(path: path, limit: 65_536)) }
    }
    for path in authorityKeys { probes.append(.file(path: path, limit: 0)) }
    for role in CertificateRole.allCases { probes.append(.file(path: login.layout.certificate(role), limit: 0)) }
    guard let (endpoint, pair) = access else { return probes }
    for (id, path) in [(Self.listID, "/v3/cluster/member/list"), (Self.statusID, "/v3/maintenance/status")] {
      probes.append(
        .etcd(
          id: id,
          EtcdProbe(
            endpoint: endpoint, path: path, certificate: pair.certificate, key: pair.key, authority: pair.authority)))
    }
    return probes
  }

  /// The address and credentials for asking its member.
  private var access: (endpoint: NetworkEndpoint, pair: AdoptedMember)? {
    guard let etcd, let endpoint = etcd.clientEndpoint,
      let authority = etcd.path("trusted-ca-file"), let certificate = etcd.path("peer-cert-file"),
      let key = etcd.path("peer-key-file")
    else { return nil }
    return (
      endpoint, AdoptedMember(unit: etcd.unit ?? "", certificate: certificate, key: key, authority: authority)
    )
  }

  /// How to ask its member from the operator's side, if one listens but the second look got no answer; nil: there is
  /// no need, or no way.
  public var unanswered: HostSpec? {
    switch observed?.answers.byKey[Self.listID] {
    case .http(let status, _)?: if status == 200 || status == 0 { return nil }
    case .unavailable?: break
    default: return nil
    }
    guard let (endpoint, pair) = access else { return nil }
    var member = login
    (member.address, member.ports.client, member.adopted) = (endpoint.address, endpoint.port, pair)
    return member
  }

  /// Whether etcd's authentication is on: its JSON gateway refuses every client certificate with a CN then (etcd
  /// `embed/serve.go`, `accessController`).
  var authenticates: Bool { asked != nil && observed?.answers.http(Self.listID)?.status == 400 }

  /// Whether it has the client pair that Quorate asks members with, as kubeadm makes it.
  var hasHealthcheckClient: Bool {
    observed?.answers.file(login.layout.certificate(.healthcheckClient)).kind == .regular
  }

  /// The member list that its member answered; nil: it answered none.
  var members: EtcdMemberList? {
    guard case (200, let body)? = observed?.answers.http(Self.listID) else { return asked?.memberList }
    return try? EtcdGateway.memberList(Array(body.utf8))
  }

  /// The version that its member says it has.
  var version: Version? {
    guard case (200, let body)? = observed?.answers.http(Self.statusID) else {
      return asked?.version.flatMap { Version($0) }
    }
    return (try? EtcdGateway.status(Array(body.utf8))).flatMap { Version($0.version) }
  }

  /// The path of the CA's key, if it is there.
  var authorityKey: String? { authorityKeys.first { observed?.answers.file($0).kind == .regular } }

  /// The server certificate.
  func certificate(_ toolkit: any CertificateToolkit) -> ParsedCertificate? {
    guard let path = etcd?.path("cert-file"), let content = observed?.answers.file(path).content else { return nil }
    return try? toolkit.parse(certificate: content)
  }

  /// Whether it has the kube-apiserver's client certificate.
  var hasApiserverClient: Bool {
    observed?.answers.file(login.layout.certificate(.apiserverEtcdClient)).kind == .regular
  }

  /// The image in the manifest, `REPOSITORY/etcd:TAG`.
  var image: (repository: String, tag: String)? {
    guard let name = MemberManifest(manifest ?? "").images.first, let mark = name.firstRange(of: "/etcd:") else {
      return nil
    }
    return (String(name[..<mark.lowerBound]), String(name[mark.upperBound...]))
  }
}

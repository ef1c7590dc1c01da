public import QuoratePlan

/// Makes an inventory of the members that run on hosts.
public struct AdoptedInventory {
  let hosts: [AdoptableHost]
  let unreachable: [HostSpec]
  let transport: PluginChoice
  let toolkit: any CertificateToolkit
  private var findings: [Finding] = []

  /// Makes a reader.
  ///
  /// - Parameters:
  ///   - hosts: The hosts as they were seen twice, in the user's order.
  ///   - unreachable: Those that were named and could not be seen.
  ///   - transport: How they were reached.
  ///   - toolkit: Reads certificates.
  public init(
    hosts: [AdoptableHost], unreachable: [HostSpec], transport: PluginChoice, toolkit: any CertificateToolkit
  ) {
    self.hosts = hosts
    self.unreachable = unreachable
    self.transport = transport
    self.toolkit = toolkit
  }

  /// The findings, and the inventory if none of them is an error.
  public mutating func read() -> (inventory: Inventory?, findings: [Finding]) {
    for host in hosts { check(host) }
    checkRights()
    guard !hasErrors, let list = agreedList() else { return (nil, findings) }
    let form = form()
    let version = version()
    let ordered = order(list)
    guard !hasErrors, let form, let version else { return (nil, findings) }
    var inventory = Inventory(source: "a running cluster, as `quorate adopt` saw it")
    inventory.kubernetesVersion = "v\(version.kubernetes)"
    inventory.mayNameKubernetesVersion = true
    let flags = ordered.compactMap(\.host).map { extraArguments(of: $0, version) }
    inventory.extraArguments = flags.first?.filter { flag in flags.allSatisfy { $0.contains(flag) } } ?? []
    inventory.imageRepository = version.repository
    inventory.imageTag = version.tag
    for (member, host) in ordered {
      if let entry = entry(member, host, form, version, ordered, shared: inventory.extraArguments) {
        inventory.hosts.append(entry)
      }
    }
    guard !hasErrors else { return (nil, findings) }
    inventory.adoption = adoption(list, form, version, ordered)
    return (inventory, findings)
  }

  private var hasErrors: Bool { findings.contains { $0.severity == .error } }

  mutating func add(
    _ severity: Finding.Severity, _ code: String, host: String? = nil, _ what: String, why: String = "",
    fix: String = ""
  ) {
    findings.append(Finding(severity, code: "adopt." + code, host: host, what: what, why: why, fix: fix))
  }

  mutating func report(_ others: [Finding]) { findings += others }

  // MARK: each host

  private mutating func check(_ host: AdoptableHost) {
    let name = host.login.name
    if let record = host.record {
      add(
        .error, "known", host: name, "Quorate already manages this host, in the cluster \(record.cluster)",
        why: "\(host.login.layout.memberRecord) says so", fix: "use that cluster's configuration")
      return
    }
    guard let etcd = host.etcd else {
      add(
        .error, "etcd", host: name,
        host.running.isEmpty ? "no etcd runs on the host" : "\(host.running.count) etcds run on the host",
        why: "a cluster is adopted as it runs, with one member on each host",
        fix: host.running.isEmpty
          ? "start it, or leave the host out: the other members know about it" : "describe this cluster by hand")
      return
    }
    if host.isStacked {
      add(
        .warning, FindingCode.adoptStacked.name, host: name,
        "the host is a control-plane node with kubeadm's own (stacked) etcd",
        why: "kubeadm manages that member, so Quorate changes nothing there",
        fix: "use the file for quorate status, quorate health and quorate snapshot save")
    }
    guard etcd.isRead else {
      add(
        .error, "config-file", host: name, "cannot read etcd's configuration file, \(shown(etcd.file ?? ""))",
        why: "it is gone, or is no longer valid YAML, so the member's settings are unknown",
        fix: "put back the file that etcd was started with, and run the same command again")
      return
    }
    for flag in ["cert-file", "key-file", "trusted-ca-file", "peer-cert-file", "peer-key-file", "peer-trusted-ca-file"]
    where etcd.path(flag) == nil {
      add(
        .error, "without-tls", host: name, "etcd runs without --\(flag), or with a path that is not absolute",
        why: "Quorate manages only clusters whose members and clients use certificates",
        fix: "turn on TLS first (etcd's page \"Transport security model\")")
    }
    let authorities = ["trusted-ca-file", "peer-trusted-ca-file"].compactMap { etcd.path($0) }.map {
      host.observed?.answers.file($0).content
    }
    if authorities.count == 2, authorities[0] != authorities[1] {
      add(
        .error, "two-cas", host: name, "clients and members have different CAs",
        why: "Quorate uses one CA for both", fix: "move the cluster to one CA, then describe it by hand")
    }
    if host.members == nil, let address = etcd.clientEndpoint?.address,
      host.certificate(toolkit)?.addresses.contains(address) == false
    {
      add(
        .error, "address", host: name, "the member's server certificate does not name its address \(address)",
        why: "Quorate asks members by their addresses, and checks their certificates",
        fix: "issue \(etcd.path("cert-file") ?? "it") again with that address too; etcd reads it without a restart")
    } else if host.members == nil, host.asked?.denial == nil {
      add(
        .warning, "no-answer", host: name, "the host's member did not return the member list",
        why: host.asked?.health.reason
          ?? "it was asked on its client URL, with the certificate that it uses for other members",
        fix: "check that it is healthy; plan and apply need its answer")
    }
  }

  /// What etcd's own authentication keeps from Quorate, now or once it asks with certificates of its own.
  private mutating func checkRights() {
    let denial = hosts.lazy.compactMap(\.asked?.denial).first
    if let denial {
      let isBlind = hosts.allSatisfy { $0.members == nil } || hosts.allSatisfy { $0.version == nil }
      add(
        isBlind ? .error : .warning, "denied",
        isBlind
          ? "etcd does not let Quorate see enough of its members to describe them"
          : "etcd lets Quorate look at the members, but not change them", why: denial.why, fix: denial.fix)
    }
    guard denial?.user != Self.ownUser,
      let member = hosts.lazy.filter({ $0.authenticates && !$0.hasHealthcheckClient }).compactMap(\.unanswered).first,
      let pair = member.adopted
    else { return }
    let commands = EtcdDenial(.user, user: Self.ownUser).told(
      for: member, with: (pair.certificate, pair.key, pair.authority)
    ).fix
    add(
      .warning, "user", "etcd's authentication is on, and Quorate needs the user \(Self.ownUser) there",
      why: "the client certificates that the first quorate apply issues name that user, and it needs the role root",
      fix: "before the first quorate apply, unless etcd has that user: \(commands)")
  }

  /// The CN of the client certificates that Quorate asks members with, which kubeadm chose.
  private static let ownUser = "kube-etcd-healthcheck-client"

  /// The list of members that all give.
  private mutating func agreedList() -> EtcdMemberList? {
    let lists = hosts.compactMap { host in host.members.map { (host.login.name, $0) } }
    guard let first = lists.first else {
      add(
        .error, "no-members", "no member returned the member list", why: "only a working cluster can be adopted",
        fix: "bring back a quorum first")
      return nil
    }
    for (name, list) in lists where list.header.clusterID != first.1.header.clusterID {
      add(
        .error, "two-clusters", host: name,
        "the member is in the cluster \(list.header.clusterID), and \(first.0)'s in \(first.1.header.clusterID)",
        why: "one configuration describes one cluster", fix: "name the hosts of one cluster")
    }
    for member in first.1.members where member.isLearner || !member.hasStarted {
      add(
        .error, "learner", "the member \(member.label) is \(member.isLearner ? "a learner" : "not started")",
        why: "somebody is changing the members", fix: "finish that first, or undo it (etcdctl member remove)")
    }
    for member in first.1.members where member.hasStarted {
      guard let fault = TextCheck.fault(in: member.name, form: ConfigurationForm.machineName) else { continue }
      add(
        .error, "name", "a member's name is \(shown(member.name)), \(fault.what)",
        why: "\(fault.why), and a member's name cannot be changed",
        fix: "replace that member with one that has such a name (etcdctl member add), then adopt the cluster")
    }
    return first.1
  }

  /// How the members run.
  enum Form: Equatable { case staticPod, unit(String) }

  private mutating func form() -> Form? {
    let forms = hosts.map { host -> (AdoptableHost, Form?) in
      (host, host.etcd?.isStaticPod == true ? .staticPod : host.etcd?.unit.map { .unit($0) })
    }
    for (host, form) in forms {
      let name = host.login.name
      switch form {
      case nil:
        add(
          .error, "form", host: name, "etcd runs neither under a kubelet nor in a systemd unit",
          why: "its process is not in the cgroup of either", fix: "describe this cluster by hand")
      case .unit(let unit)? where unit != "etcd.service":
        add(
          .error, "form", host: name, "etcd is run by \(unit)", why: "only etcd.service can be taken over",
          fix: "rename the unit, one member at a time")
      case .staticPod? where host.manifest == nil:
        add(
          .error, "form", host: name, "etcd is a static pod, but \(host.login.layout.staticPodManifest) does not exist",
          why: "the kubelet runs it from another file", fix: "move that file there")
      case .staticPod? where host.etcd?.path("cert-file") != host.login.layout.certificate(.server):
        add(
          .error, "form", host: name, "the pod's certificates are not in \(host.login.layout.etcdPKIFolder)",
          why: "Quorate keeps them where kubeadm does", fix: "describe this cluster by hand")
      default: break
      }
    }
    let all = Set(forms.compactMap { $0.1 == .staticPod })
    if all.count > 1 {
      add(
        .error, "form", "some members are static pods, others are not", why: "one service manager runs them all",
        fix: "describe this cluster by hand")
    }
    return forms.first?.1
  }

  /// The members, each with the host where it was seen: those whose host has the CA's key first, then in the user's
  /// order.
  private mutating func order(_ list: EtcdMemberList) -> [(member: EtcdMember, host: AdoptableHost?)] {
    var rest = list.members
    var ordered: [(member: EtcdMember, host: AdoptableHost?)] = []
    for host in hosts {
      let own = rest.first { member in
        host.members.map { $0.header.memberID == member.id } ?? (host.etcd?.flags["name"] == member.name)
      }
      guard let own else {
        add(
          .error, "not-a-member", host: host.login.name, "no member of the cluster runs on the host",
          why: "the members are \(list.members.map(\.label).joined(separator: ", "))", fix: "leave the host out")
        continue
      }
      rest.removeAll { $0.id == own.id }
      ordered.append((own, host))
    }
    ordered = ordered.filter { $0.host?.authorityKey != nil } + ordered.filter { $0.host?.authorityKey == nil }
    for member in rest {
      add(
        .warning, "not-seen",
        "the member \(member.label) was not checked (\(member.peerURLs.joined(separator: " ")))",
        why: "its host was not named or could not be reached, so what only that host knows is missing",
        fix: "name it too, or complete the file by hand")
      ordered.append((member, nil))
    }
    return ordered
  }
}

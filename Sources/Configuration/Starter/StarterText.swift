internal import QuoratePlan

/// The text of a first configuration.
struct StarterText {
  let starter: StarterConfiguration
  let hosts: [Inventory.Host]
  /// Whether the transport `ssh` has a setting for hosts on the way.
  let knowsJumpHosts: Bool

  private var inventory: Inventory? { starter.inventory }

  func text(_ findings: inout FindingCollector) -> String {
    let version = (starter.kubernetesVersion ?? inventory?.kubernetesVersion).map { $0.hasPrefix("v") ? $0 : "v" + $0 }
    // What the hosts have is better known there than here.
    let versionLine =
      version.map { "kubernetesVersion: \($0)" }
      ?? "# kubernetesVersion: \(newest)   # not set: your hosts' kubeadm decides"
    let origin = inventory.map { "# The hosts are those of \(oneLine($0.source)).\n" } ?? ""
    return origin + """
      # An etcd cluster for Kubernetes. \(verb): quorate apply\(adoption == nil ? " --install" : ""). It shows its plan, and asks.
      # All keys are described in docs/configuration.md; `quorate schema` prints a JSON Schema for your editor.
      apiVersion: \(ConfigurationSchema.apiVersion)
      kind: EtcdCluster
      metadata:
        name: \(scalar(starter.name))
      spec:
        # The version of your hosts' kubelet. It decides etcd's version, flags and image. Without this line, your hosts'
        # kubeadm are asked for theirs.
        \(versionLine)

        # One member on each host. `address` is the IP address that etcd advertises and listens on; DNS names that
        # clients use go under `sans`. Log in elsewhere with `ssh: {host: …, port: …, user: …}`.
        hosts:
      \(hostLines.joined(separator: "\n"))
      \(evenMembers)\(etcd)\(adopted)\(install)
        # Where the CA's key is kept: first-host (as in the kubeadm guide), operator, or issuer.
        ca:
          keyAt: first-host\(authority)
      \(apiserverClient)
        # How the hosts are reached. Your agent's keys are tried first; name a key file with `identityFile: ~/.ssh/…`.
        transport:
          plugin: \(adoption?.transport.plugin ?? "ssh")
          with: \(adoption.map(login) ?? login(&findings))

        # \(issuerComment)
        issuer:
          plugin: openssl
          with: {keyAlgorithm: \(adoption?.keyAlgorithm.rawValue ?? "ECDSA-P256"), validity: 8760h}

      \(managers)\(laptop)
      """
  }

  private var adoption: Adoption? { inventory?.adoption }

  /// A cluster that runs is described as it is, or nobody could look at it or back it up.
  private var evenMembers: String {
    guard adoption != nil, hosts.count.isMultiple(of: 2) else { return "" }
    return
      "  # The cluster has an even number of members. That is no safer than one member less.\n  allowEvenMembers: true\n"
  }

  /// How the hosts were reached, in short lines.
  private func login(_ adoption: Adoption) -> String {
    let whole = YAMLText.value(adoption.transport.settings)
    guard whole.count > 100, let settings = adoption.transport.settings.object else { return whole }
    return settings.sorted { $0.key < $1.key }.map { "\n      \($0.key): \(YAMLText.value($0.value))" }.joined()
  }

  private var newest: String { "v1.\(KubernetesRelease.releasedMinors.upperBound).0" }

  private var verb: String { adoption == nil ? "Make it" : "Repair it" }

  private var issuerComment: String {
    adoption == nil
      ? "How certificates are made: kubeadm's validity, and the kind of keys that is fastest to create and check."
      : "How certificates are made: kubeadm's validity, and keys as the cluster has them."
  }

  private var managers: String {
    let isPod = adoption.map { $0.serviceManager == "systemd-kubelet" } ?? true
    let writer = adoption?.manifestWriter ?? PluginChoice("static-pod")
    let settings = writer.settings == .object([:]) ? "" : ", with: \(YAMLText.value(writer.settings))"
    let what =
      isPod
      ? "A kubelet under systemd runs etcd as a static pod, as in the kubeadm guide."
      : "etcd runs in its own systemd unit."
    return "  # \(what)\n  serviceManager: {plugin: \(adoption?.serviceManager ?? "systemd-kubelet")}\n"
      + "  manifestWriter: {plugin: \(writer.plugin)\(settings)}\n"
  }

  private var laptop: String {
    guard adoption == nil else { return "" }
    return """

      # The same cluster on this machine alone, without root: remove the `# ` below, and
      # `quorate apply --environment laptop`.
      # environments:
      #   laptop:\(laptopVersion)
      #     hosts:
      \(laptopLines.joined(separator: "\n"))
      #     transport: {plugin: local}
      #     serviceManager: {plugin: process}
      #     manifestWriter: {plugin: unit-file}

      """
  }

  /// This machine most likely has no kubeadm to ask.
  private var laptopVersion: String {
    (starter.kubernetesVersion ?? inventory?.kubernetesVersion) == nil ? "\n#     kubernetesVersion: \(newest)" : ""
  }

  /// How the cluster was known before.
  private var adopted: String {
    guard let cluster = adoption?.cluster else { return "" }
    return [
      "",
      "  # The cluster as it was before Quorate: only data of this cluster is touched, and it keeps its token. The block",
      "  # is used until the hosts have a record of their own; you can leave it here.",
      "  adopted: {clusterID: \(scalar(cluster.clusterID)), token: \(scalar(cluster.token))}", "",
    ].joined(separator: "\n")
  }

  private var install: String {
    guard let mirror = starter.mirror else { return "" }
    return "\n  # Hosts get the programs that they lack from here.\n  install:\n    mirror: \(scalar(mirror))\n"
  }

  private var apiserverClient: String {
    guard let adoption, adoption.apiserverClient != .every else { return "" }
    return "  apiserverClient: \(adoption.apiserverClient.rawValue)\n"
  }

  // MARK: Hosts

  private var hostLines: [String] {
    let width = hosts.map { scalar($0.name).count }.max() ?? 0
    return hosts.flatMap { host -> [String] in
      let pairs = pairs(of: host)
      let padding = String(repeating: " ", count: width - scalar(host.name).count)
      let flow =
        "    - {name: \(scalar(host.name)),\(padding) "
        + pairs.dropFirst().map { "\($0.0): \($0.1)" }.joined(separator: ", ") + "}"
      if flow.count <= 118, host.extraArguments.isEmpty, host.adopted == nil { return [flow] }
      let lines = pairs.enumerated().map { index, pair in
        "    \(index == 0 ? "- " : "  ")\(pair.0): \(pair.1)"
      }
      let adopted = host.adopted.map(adoptedLines) ?? []
      guard !host.extraArguments.isEmpty else { return lines + adopted }
      return lines + adopted + ["      extraArgs:"] + host.extraArguments.map { "        \(argument($0))" }
    }
  }

  private func adoptedLines(_ member: AdoptedMember) -> [String] {
    let paths = [
      ("unit", member.unit), ("certificate", member.certificate), ("key", member.key), ("authority", member.authority),
    ]
    return ["      adopted:"]
      + (paths + (member.authorityKey.map { [("authorityKey", $0)] } ?? [])).map { "        \($0): \(scalar($1))" }
  }

  private func pairs(of host: Inventory.Host) -> [(String, String)] {
    var pairs = [("name", scalar(host.name)), ("address", address(host.address))]
    var ssh: [String] = []
    if let login = host.login { ssh.append("host: \(IPAddress(login) == nil ? scalar(login) : address(login))") }
    if let port = host.port { ssh.append("port: \(port)") }
    if let user = host.user, user != commonUser { ssh.append("user: \(scalar(user))") }
    if !ssh.isEmpty { pairs.append(("ssh", "{\(ssh.joined(separator: ", "))}")) }
    if let ports = host.ports {
      let standard = MemberPorts()
      let own = [
        ("client", ports.client, standard.client), ("peer", ports.peer, standard.peer),
        ("metrics", ports.metrics, standard.metrics),
      ].filter { $0.1 != $0.2 }.map { "\($0.0): \($0.1)" }
      if !own.isEmpty { pairs.append(("ports", "{\(own.joined(separator: ", "))}")) }
    }
    if let folder = host.dataFolder { pairs.append(("dataFolder", scalar(folder))) }
    // Names in both certificates are written once.
    let both = host.serverSANs.filter(host.peerSANs.contains)
    for (key, names) in [
      ("sans", both), ("serverSANs", host.serverSANs.filter { !both.contains($0) }),
      ("peerSANs", host.peerSANs.filter { !both.contains($0) }),
    ] where !names.isEmpty {
      pairs.append((key, "[\(names.map { quotedInFlow($0) }.joined(separator: ", "))]"))
    }
    return pairs
  }

  private var laptopLines: [String] {
    hosts.enumerated().map { index, host in
      // 12379, 22379, … as long as there are ports, and closer together for more members.
      let first = hosts.count <= 5 ? 2379 + 10_000 * (index + 1) : 12379 + 10 * index
      return "#       - {name: \(scalar(host.name)), address: 127.0.0.1, root: ./\(host.name), "
        + "ports: {client: \(first), peer: \(first + 1), metrics: \(first + 2)}}"
    }
  }

  // MARK: Settings for all hosts

  private var etcd: String {
    guard let inventory else { return "" }
    var lines: [String] = []
    if let version = inventory.adoption?.etcdVersion { lines.append("    version: \(scalar("\(version)"))") }
    if let repository = inventory.imageRepository { lines.append("    imageRepository: \(scalar(repository))") }
    if let tag = inventory.imageTag { lines.append("    imageTag: \(scalar(tag))") }
    if !inventory.extraArguments.isEmpty {
      lines += ["    extraArgs:"] + inventory.extraArguments.map { "      \(argument($0))" }
    }
    return lines.isEmpty ? "" : (["", "  etcd:"] + lines + [""]).joined(separator: "\n")
  }

  private var authority: String {
    inventory?.authority.map { "\n    certificate: \(scalar($0.certificate))\n    key: \(scalar($0.key))" } ?? ""
  }

  private func login(_ findings: inout FindingCollector) -> String {
    var settings: [String] = []
    let user = commonUser
    if let user { settings.append("user: \(scalar(user))") }
    let named = hosts.compactMap(\.identityFile)
    let keys = Set(named)
    if let key = keys.first, keys.count == 1, named.count == hosts.count {
      settings.append("identityFile: \(scalar(key))")
    } else if !keys.isEmpty {
      let list = keys.sorted().prefix(4).map { shown($0) }.joined(separator: ", ")
      findings.warning(
        "init.identity-files", at: hosts.first { $0.identityFile != nil }?.position,
        keys.count == 1
          ? "only \(named.count) of the \(hosts.count) hosts name a private key, which is left out: \(list)"
          : "the hosts' private keys differ, and are left out: \(list)",
        why: "a transport has one setting for all hosts",
        fix: "add the keys to your agent (`ssh-add`), or set `identityFile` to one that all hosts accept")
    }
    if let jump = jump(&findings) { settings.append("jump: [\(jump.joined(separator: ", "))]") }
    settings.append("become: \(inventory?.become ?? (inventory != nil && user == "root" ? "none" : "sudo"))")
    return "{\(settings.joined(separator: ", "))}"
  }

  /// A jump host, with its own key if it has one.
  private func hop(_ text: String, of host: Inventory.Host) -> String {
    guard let key = host.jumpIdentityFiles[text] else { return quotedInFlow(text) }
    let hop = SSHJumpHost(text)
    var pairs = ["host: \(quotedInFlow(hop.host))"]
    if let port = hop.port { pairs.append("port: \(port)") }
    if let user = hop.user { pairs.append("user: \(scalar(user))") }
    return "{\((pairs + ["identityFile: \(scalar(key))"]).joined(separator: ", "))}"
  }

  /// The jump hosts for every host, if they can be written.
  private func jump(_ findings: inout FindingCollector) -> [String]? {
    let ways = Set(hosts.map { host in host.jump.map { hop($0, of: host) } })
    guard let jumping = hosts.first(where: { !$0.jump.isEmpty }) else { return nil }
    if ways.count == 1, knowsJumpHosts { return jumping.jump.map { hop($0, of: jumping) } }
    let list = jumping.jump.prefix(4).map { shown($0) }.joined(separator: ", ")
    findings.warning(
      "init.jump-hosts", at: jumping.position,
      ways.count == 1
        ? "the jump host \(list) is left out" : "the jump hosts differ, and are left out: \(list)",
      why: ways.count == 1
        ? "the transport `ssh` has no jump hosts here" : "a transport has one setting for all hosts",
      fix:
        "choose a transport that reads the SSH client's configuration, or one that supports jump hosts; `quorate "
        + "plugins` lists them")
    return nil
  }

  /// The user for all hosts; nil if they differ, or none is given.
  private var commonUser: String? {
    if let user = starter.user { return user }
    let users = Set(hosts.map(\.user))
    return users.count == 1 ? users.first ?? nil : nil
  }

  // MARK: Values

  private func argument(_ argument: EtcdArgument) -> String {
    let isNumber = PlainText(argument.value) == .integer || ["true", "false"].contains(argument.value)
    return "\(scalar(argument.name)): \(isNumber ? argument.value : scalar(argument.value))"
  }

  private func scalar(_ text: String) -> String { YAMLText.scalar(Interpolation.escaped(text)) }

  /// An address in a flow mapping, where a colon needs quotes.
  private func address(_ text: String) -> String { text.contains(":") ? "\"\(text)\"" : text }

  private func quotedInFlow(_ text: String) -> String { text.contains(":") ? "\"\(text)\"" : scalar(text) }

  /// A text that stays within a comment.
  private func oneLine(_ text: String) -> String {
    var view = String.UnicodeScalarView()
    view.append(contentsOf: text.unicodeScalars.map { $0.isInvisible ? "?" : $0 })
    return String(view)
  }
}

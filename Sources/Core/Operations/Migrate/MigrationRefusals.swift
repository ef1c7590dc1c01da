/// What a migration cannot do safely, found before it changes anything.
struct MigrationRefusals {
  let state: MigrationState
  private var input: PlanInput { state.input }
  private var facts: ClusterFacts { state.facts }

  private static let again = "then run the same command again"

  private func refuse(_ code: String, on host: String? = nil, _ what: String, why: String, fix: String) -> Finding {
    Finding(.error, code: "migrate." + code, host: host, what: what, why: why, fix: fix)
  }

  // MARK: either way

  /// What forbids going on and going back alike.
  var ofAnyPlan: [Finding] {
    guard let adopted = state.spec.adopted, !state.spec.controlPlane.isEmpty else {
      return [
        refuse(
          "not-described", "the configuration describes no migration",
          why: "it needs `adopted` and `controlPlane`, which say what is migrated",
          fix: "have one written, into a file that does not exist yet: quorate migrate --help")
      ]
    }
    var found = state.spec.controlPlane.compactMap { node -> Finding? in
      guard state.nodes.first(where: { $0.name == node.name })?.isLookedAt != true else { return nil }
      let failure = input.controlPlane?.failures.first { $0.host == node.name }
      return refuse(
        "node-unseen", on: node.name, "the node \(node.name) cannot be looked at",
        why: failure.map { "\($0.what): \($0.why)" } ?? "it did not finish its answer",
        fix:
          "bring it back, or correct its `ssh` under `controlPlane`; if it is gone for good, remove its entry there; "
          + Self.again)
    }
    for node in state.nodes {
      for command in node.kubeadmRuns.prefix(1) {
        found.append(
          refuse(
            "kubeadm-busy", on: node.name, "kubeadm \(command) runs on \(node.name)",
            why: "it writes the same manifests, and may change the members",
            fix: "let it finish on all nodes, \(Self.again)"))
      }
      if !node.server.isManaged || node.hasManifest && !node.hasKnownData {
        found.append(
          refuse(
            "not-kubeadm", on: node.name, "the manifests on \(node.name) are not as kubeadm writes them",
            why: "kube-apiserver.yaml must have --etcd-servers once, and etcd.yaml --name and --data-dir",
            fix: "remove the patch or the edit that changed this, \(Self.again)"))
      }
    }
    if let other = facts.clusterIDs.first(where: { $0.description != adopted.clusterID }), state.isStacked {
      found.append(
        refuse(
          "other-cluster", "a member is in the cluster \(other), and the configuration is for \(adopted.clusterID)",
          why: "Quorate never mixes up two clusters",
          fix: "check the addresses under `hosts` and `controlPlane`, and that this is the right file"))
    }
    return found
  }

  /// That a stacked member does not serve.
  func unhealthy(_ node: StackedNode) -> Finding {
    refuse(
      "unhealthy", on: node.name, "the stacked member on \(node.name) does not serve",
      why: input.observation[node.host.name]?.health.reason ?? "it is not in the member list",
      fix: "read its log on the node, in /var/log/pods/kube-system_etcd-*; bring it back, \(Self.again)")
  }

  /// That members are on machines that the configuration does not name.
  var strangers: [Finding] {
    let node = state.nodes.first(where: state.serves)
    let login = node.map { node in
      " --cacert \(node.layout.authorityCertificate) --cert \(node.layout.certificate(.peer)) --key \(node.layout.key(.peer))"
    }
    return state.strangers.map { member in
      refuse(
        "unknown-member", "the member \(member.label) is on no machine of the configuration",
        why: "it is at \(member.peerURLs.joined(separator: ", ")), and an API server may depend on it",
        fix: "name its machine under `controlPlane` or `hosts`; if that is gone for good, run on "
          + "\(node?.name ?? "a node"): etcdctl\(login ?? "") member remove \(member.id)")
    }
  }

  // MARK: going on

  private var ways: String {
    state.nodes.allSatisfy { $0.member != nil || facts.list == nil && $0.hasManifest }
      ? ". To go back instead: quorate migrate --undo" : ""
  }

  /// Why the members cannot be compared with the hosts.
  var ofUnseenCluster: [Finding] {
    let silent = input.findings.filter { $0.isOfConnection && $0.severity == .error }
    // Hosts that cannot be reached may serve all the same. Only a stacked member can tell that they do not.
    if state.isUnderWay, state.isStacked, !state.hasQuorum,
      silent.isEmpty || state.nodes.contains(where: { $0.member != nil })
    {
      return silent + [
        refuse(
          "no-quorum", "no member serves, so the API of Kubernetes is down",
          why: "too many members are down, or cannot reach each other",
          fix: "bring back members until more than half of them run, \(Self.again)"
            + (state.nodes.count == 1 && state.nodes.allSatisfy(\.usesOwnMember) ? ways : ""))
      ]
    }
    if let host = silent.first?.host, state.nodes.contains(where: \.hasRecord) {
      return silent + [
        refuse(
          "host-down", on: host, "the migration cannot go on without \(host)", why: "each new host must get its member",
          fix: "bring it back, or give its entry under `hosts` another name and address; \(Self.again)" + ways)
      ]
    }
    guard input.membership == nil, state.isStacked || input.hosts.isEmpty else { return [] }
    let causes = state.verb.findings(of: input).filter { finding in
      // What is said of members that cannot be seen is meant for a cluster that has lost them.
      finding.severity == .error && !finding.isOfMember
    }
    guard causes.isEmpty else { return causes }
    return [
      refuse(
        "unhealthy", "no member returned the member list", why: "Quorate does not change a cluster that it cannot see",
        fix: "bring back the members that are down, \(Self.again)")
    ]
  }

  /// - Parameters:
  ///   - members: What `apply` would do to the members.
  ///   - isSwitched: Whether no API server needs a stacked member any more, and these may leave.
  func ofGoingOn(_ members: Plan, isSwitched: Bool) -> [Finding] {
    var found = state.verb.closedPorts + ofAuthority + ofEndpoints + ofMembers(members, isSwitched: isSwitched)
    found += state.nodes.filter { !$0.manifestCopies.isEmpty }.map { node in
      refuse(
        "manifest-copy", on: node.name,
        "the manifests' folder on \(node.name) has a second file for etcd or the API server",
        why:
          "the kubelet reads \(node.manifestCopies.joined(separator: " and ")) too, and would bring the old pod back",
        fix:
          "move each copy out of that folder, a node at a time: the kubelet restarts that pod. Wait until it is back, \(Self.again)"
      )
    }
    found += state.nodes.filter(\.isUntouched).flatMap(ofBeginning)
    guard !state.nodes.contains(where: \.hasRecord), state.isStacked else { return found }
    found += strangers
    if state.spec.hosts.count < 3 {
      found.append(
        refuse(
          "few-hosts", "a migration needs at least three new hosts", why: "fewer survive the loss of none",
          fix: "add hosts under `hosts`"))
    }
    for node in state.nodes where !node.hasManifest {
      found.append(
        refuse(
          "not-stacked", on: node.name, "\(node.name) has no stacked member",
          why: "\(node.layout.staticPodManifest) does not exist", fix: "put that file back, \(Self.again)"))
    }
    let versions = Set(state.nodes.compactMap { input.observation[$0.host.name]?.version })
    if versions.count > 1 {
      found.append(
        refuse(
          "kubeadm-busy", "the stacked members run different versions of etcd",
          why: versions.sorted().joined(separator: ", "), fix: "finish kubeadm upgrade on all nodes, \(Self.again)"))
    }
    return found
  }

  /// What must hold of a node before it is touched.
  private func ofBeginning(_ node: StackedNode) -> [Finding] {
    var found: [Finding] = []
    if let member = node.member, member.peerURLs.map(ClusterFacts.plain) != [node.host.peerURL] {
      found.append(.unreachablePeer(on: node.name, member.peerURLs.joined(separator: ", ")))
    }
    if let why = node.server.readiness.reason ?? node.server.pairFault.map({ "its certificate for etcd \($0)" }) {
      found.append(
        refuse(
          "unhealthy", on: node.name, "the kube-apiserver on \(node.name) is not in order", why: why,
          fix: "mend that first, \(Self.again)"))
    }
    if node.server.isManaged, !node.usesOwnMember || !node.server.hasUsualPaths {
      found.append(
        refuse(
          "overridden", on: node.name, "the kube-apiserver on \(node.name) has other flags for etcd than kubeadm's",
          why: node.server.hasUsualPaths
            ? "its endpoints are \(node.server.endpoints.joined(separator: ", ")); whatever set them would set them again"
            : "it reads its certificates for etcd from other paths",
          fix: "remove the patch, the extra argument or the edit, from kube-apiserver.yaml too; \(Self.again)"))
    }
    return found
  }

  /// What would take an API server back to a stacked member, or leave it there.
  private var ofEndpoints: [Finding] {
    var overrides = state.nodes.flatMap { node -> [(host: String?, place: String)] in
      let urls = (node.server.flags["etcd-servers-overrides"] ?? "").split { "#;,".contains($0) }.map(String.init)
      let isStacked = urls.contains { url in state.nodes.contains { $0.isOwn([url]) } }
      return node.patches.map { (node.name, "the patch \($0)") }
        + (isStacked ? [(node.name, "--etcd-servers-overrides of the kube-apiserver")] : [])
    }
    if state.configMap?.isOverridden == true {
      overrides.append((nil, "apiServer.extraArgs in the ConfigMap kubeadm-config"))
    }
    var found = overrides.map { host, place in
      refuse(
        "overridden", on: host, "\(place) names etcd's endpoints",
        why: "sooner or later an API server would turn to a stacked member that is gone",
        fix: "take the endpoints out there, \(Self.again)")
    }
    if case .unavailable(let why)? = state.configMapReading {
      found.append(
        refuse(
          "no-configmap", "the ConfigMap kubeadm-config cannot be read", why: why,
          fix: "make kubectl work on a node with /etc/kubernetes/admin.conf, \(Self.again)"))
    }
    guard state.isStacked, let plane = input.controlPlane else { return found }
    let unknown = plane.unknownAPIServers().map(\.description).joined(separator: ", ")
    if !unknown.isEmpty || plane.isUseUnknown {
      found.append(
        refuse(
          "unknown-node",
          unknown.isEmpty
            ? "it is unknown which API servers use the cluster"
            : "the configuration does not name the API server at \(unknown)",
          why: plane.useFailure ?? "it would lose its etcd", fix: "name every node under `controlPlane`, \(Self.again)")
      )
    }
    return found
  }

  private func ofMembers(_ members: Plan, isSwitched: Bool) -> [Finding] {
    var found = state.nodes.filter { node in
      !state.serves(node) && (node.isUntouched || node.member != nil && !isSwitched)
    }.map(unhealthy)
    for node in state.nodes where node.isHalfRescued {
      found.append(
        refuse(
          "half-rescued", on: node.name, "the stacked member on \(node.name) has --force-new-cluster",
          why: "at its next start it would throw out all other members",
          fix: node.hasRecord && state.nodes.count == 1
            ? "finish that first: quorate migrate --undo" : "take that flag out of its manifest, \(Self.again)"))
    }
    // At the end, the gate waits for a member that is being restarted.
    guard state.isStacked || input.membership?.joining.isEmpty == false else { return found }
    let mended = members.stages.filter { [.starting, .removing, .joining].contains($0.id) }.flatMap(\.hosts).map(\.host)
    for host in state.spec.hosts where !mended.contains(host.name) && !members.onlyResumes {
      guard let member = facts.member(on: host.name), !facts.serves(member, apartFromAlarms: true) else { continue }
      found.append(
        refuse(
          "host-down", on: host.name, "the new member \(host.name) does not serve",
          why: input.observation[host.name]?.health.reason ?? "it answers as another member",
          fix: "quorate health says what is wrong; mend that, \(Self.again)" + ways))
    }
    return found
  }

  private var ofAuthority: [Finding] {
    var found: [Finding] = []
    let stacked = state.spec.stackedMembers.map(\.name)
    if let other = input.findings.first(where: { $0.subject == .authority(.foreign) && stacked.contains($0.host ?? "") }
    ) {
      found.append(
        refuse(
          "other-ca", "the nodes and the new hosts do not have one CA for etcd",
          why: "on \(other.host ?? ""), \(other.what)",
          fix: "leave the nodes' files as they are. Use hosts without etcd's files, and name no other CA under `ca`"))
    }
    if input.authority.isKeyMissing, input.membership?.joining.isEmpty == false, let node = state.nodes.first {
      found.append(
        refuse(
          "no-ca-key", "no node has the key of etcd's CA",
          why: "the new members need certificates from the CA that the stacked ones trust",
          fix: "put it at \(node.layout.authorityKey) on \(node.name); or set ca.keyAt to operator, and ca.certificate "
            + "and ca.key to the CA's files on this machine"))
    }
    return found
  }
}

extension Finding {
  /// That a stacked member is not where the new hosts would look for it.
  ///
  /// - Parameter place: Where the member list has it.
  package static func unreachablePeer(on node: String, _ place: String) -> Finding {
    Finding(
      .error, code: "migrate.peer-url", host: node, what: "the cluster knows the member on \(node) at \(place)",
      why: "the new members must reach it at the node's address, on port 2380",
      fix: "make it listen there in its manifest, with a peer certificate for that address; then: "
        + "etcdctl member update ID --peer-urls=https://ADDRESS:2380")
  }
}

/// Everything a plan is made from. Equal inputs make equal plans.
struct PlanInput: Sendable {
  var spec: ClusterSpec
  var identity: ClusterIdentity
  var authority: AuthorityPlan
  /// The hosts whose CA file an interrupted run left, and no member uses.
  var abandonedAuthorities: Set<String> = []
  var hosts: [HostInput]
  var findings: [Finding]
  var now: Instant
  var acceptsDowntime: Bool
  /// Whether a snapshot is taken before data or membership is changed.
  var takesSnapshot = true
  /// The folder on the operator's machine for it.
  var snapshotFolder: String?
  /// The control-plane nodes that were surveyed, if they are part of it.
  var nodes: [NodeInput] = []
  /// The control plane; nil: it was not looked at.
  var controlPlane: ControlPlane?
  /// What a restore restarts on control-plane nodes.
  var readers: [ControlPlaneReaders] = []
  /// Whether a rotation of the CA waits between two phases: pairs are left as they are, and so is what waits for them.
  var leavesCertificates = false
  /// How far a rotation of the CA is; nil if none was requested.
  var rotation: AuthorityRotation?
  /// Whether a Kubernetes control plane may keep its objects in the cluster, for a rotation that must know it.
  var servesControlPlane = false
  /// Hosts whose member was not started since its file of CAs was written, as far as that is known.
  var staleTrust: Set<String> = []
  /// Which members join and leave; nil if there is no cluster yet, or its members are unknown.
  var membership: Membership?
  /// Members whose address or data folder is another one than the configuration's.
  var moves = MemberMoves()
  /// Hosts whose members exit at every start, and are retried now.
  var retrying: Set<String> = []
  /// Hosts that leave the configuration and can be reached.
  var departing: [DepartingHost] = []
  /// Every host that is not the configuration's and that the plan has to do with.
  var otherHosts: [HostSpec] = []
  /// What the members answered.
  var observation = ClusterObservation(members: [])
  /// What is put on hosts because they lack it, by host name.
  var installations: [String: PlannedInstallation] = [:]
  /// The objects of a snapshot that are put back.
  var selectedObjects: SelectedObjects?
  /// Whether the run has a source of programs.
  var hasSupply = false
  /// The programs that get another version at their members' turns, by host name. Everything else about these hosts is as it will
  /// be with the new version.
  var exchanges: [String: ProgramExchange] = [:]
  /// What is left of the files that Quorate has installed on hosts, by host name. Known only if they may be removed.
  var installedFiles: [String: FilesOnHost] = [:]
}

/// One host's part of what a plan is made from.
struct HostInput: Sendable {
  var host: HostSpec
  var observed: ObservedHost
  var service: ServiceReply
  /// The files that describe the member while the cluster is founded.
  var founding: ManifestReply
  /// And once it exists.
  var existing: ManifestReply
  /// The certificates that it should have, and the state of those that it has.
  var pairs: [PairState]
  /// etcd's image, as the configuration and the version have it.
  var image = ""
  /// The version of etcd that its member will have once the wanted manifest has started it; nil: unknown.
  var etcdVersion: Version?
  /// Whether the host's own program decides that: a member with another version has not been restarted since its
  /// program was replaced.
  var programDecidesVersion: Bool { existing.etcdVersion != nil }
  /// Whether its member answers that it is healthy.
  var isHealthy: Bool
  /// Whether its member ends at every start. Its service manager may wait long before the next one.
  var isFailing: Bool { !isHealthy && service.findings.contains { $0.subject == .member(.failing) } }

  func seen(_ path: String) -> ObservedFile { observed.answers.file(path) }

  /// The mount point that its record should name. A member that serves without its disk has left that disk.
  var dataMount: String? {
    let mount = DataMount(host: host, seen: observed)
    return mount.missing != nil && !isHealthy ? observed.record(host.layout)?.dataMount : mount.toRecord
  }

  /// The folders in which interrupted runs left what they had staged.
  var stagingFolders: [String] {
    Stage.ID.own.map(host.layout.stagingFolder).filter { observed.answers.folder($0) != nil }
  }
}

/// A control-plane node's part of what a plan is made from.
struct NodeInput: Sendable {
  var node: HostSpec
  var observed: ObservedHost
  /// The kube-apiserver's client pair.
  var pair: PairState

  /// Whether its kube-apiserver was not restarted since its CA file was written.
  var awaitsRestart: Bool { observed.awaitsRestart(node.layout) }

  func seen(_ path: String) -> ObservedFile { observed.answers.file(path) }
}

/// A certificate and its key on a host, as they should be and as they are.
struct PairState: Sendable, Hashable {
  var role: CertificateRole
  var profile: CertificateProfile
  /// Why both must be replaced; empty: they need not.
  var renewal: [String]
  /// Whether the certificate that is there has expired.
  var isExpired = false
  /// When the certificate that is there ends; nil: there is none that can be read.
  var notAfter: Instant?
  /// An earlier request that still matches what is wanted; nil: none.
  var pending: PendingRequest?
  /// Why only mode or owner must be corrected, by path.
  var attributes: [String: [String]]
}

extension PlanInput {
  /// Whether the cluster exists.
  var isFounded: Bool { identity.phase == .existing }

  /// Whether a host's member joins the cluster, or joins it again.
  func joins(_ host: HostInput) -> Bool { membership?.joining.contains { $0.host == host.host.name } == true }

  /// Whether a host's member is adopted, and Quorate does not run it yet.
  func isAdopting(_ host: HostInput) -> Bool {
    spec.adopted != nil && (host.observed.record(host.host.layout) == nil || FormerUnit(host) != nil)
  }

  /// Whether a program on the host decides its member's version, and this run does not replace that program.
  func keepsProgram(_ host: HostInput) -> Bool {
    host.programDecidesVersion && exchanges[host.host.name]?.member == nil
  }

  /// What the members say that they run, by host name; of one that does not answer nothing is known.
  var runningVersions: [String: Version] {
    var running: [String: Version] = [:]
    for member in observation.members { running[member.host] = member.status.flatMap { Version($0.version) } }
    return running
  }

  /// What must hold of the other members before one is touched.
  var gate: GateRule { GateRule(acceptsDowntime: acceptsDowntime) }

  /// A plan of these stages, for this cluster.
  func plan(for goal: Goal, _ stages: [Stage], findings: [Finding], alreadyRight: [String: [String]] = [:]) -> Plan {
    let full = DiskRoom(input: self).findings(for: stages).filter { own in
      !findings.contains { $0.subject == own.subject && $0.host == own.host && $0.severity == .error }
    }
    var plan = Plan(
      goal: goal, spec: spec, token: identity.token, madeAt: now, authority: authority, stages: stages,
      findings: findings + full, alreadyRight: alreadyRight)
    plan.otherHosts = otherHosts
    return plan
  }

  /// The finding that there is no cluster yet, for verbs that need one.
  var notFounded: Finding { .noCluster }

  /// The finding that a host which joins, or was reinstalled, cannot get certificates: found before anything is done
  /// for it.
  func missingKey(for stages: [Stage]) -> [Finding] {
    guard authority.isKeyMissing, let first = spec.hosts.first,
      stages.contains(where: { $0.rules.contains(.asksIssuerFirst) && !$0.certificates.isEmpty })
    else { return [] }
    return [
      Finding(
        .error, code: .caKeyMissing, what: "the CA's key was not found",
        why: "a new host needs certificates, and only that key can sign them; it was kept on the first host",
        fix:
          "put it at \(first.layout.authorityKey) on \(first.name), or set ca.key to its file; if it is lost, create a "
          + "new CA: quorate certs rotate-ca")
    ]
  }
}

extension HostInput {
  /// When the member was paused; nil if it is not paused.
  var pausedSince: Instant? { isHealthy ? nil : observed.pausedSince(host, service) }

  /// The step that removes the record of a pause; none if there is no record.
  var endingPause: [Step] {
    let path = host.layout.pauseRecord
    return seen(path).kind == .absent ? [] : [.remove(path: path, seen: seen(path), reasons: ["the pause is over"])]
  }
}

/// A host that leaves the configuration, while it can be reached.
struct DepartingHost: Sendable {
  var host: HostSpec
  var service: ServiceReply
  /// Its member's record; nil if it has none, or if its data disk is not mounted: nothing is written there then.
  var record: MemberRecord?
}

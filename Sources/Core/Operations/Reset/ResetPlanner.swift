/// Taking etcd off hosts: what Quorate put there goes, and nothing else.
struct ResetPlanner {
  let input: PlanInput
  let request: ResetRequest

  private var names: [String] { request.hosts ?? input.spec.hosts.map(\.name) }
  private var targets: [HostInput] { input.hosts.filter { names.contains($0.host.name) } }
  /// Whether the cluster ends.
  private var isWhole: Bool { Set(names) == Set(input.spec.hosts.map(\.name)) }
  /// If their members belong to another cluster, this one loses none.
  private var isApart: Bool {
    !isWhole && !targets.isEmpty && targets.allSatisfy { input.identity.apart[$0.host.name] != nil }
  }

  /// What blocks it: a host that belongs to something else, or cannot be reached.
  func relevance(of finding: Finding) -> Relevance {
    switch finding.subject {
    // Beside a member of another cluster no gate opens: such hosts are reset first, by themselves.
    case .cluster(.leftBehind): return isWhole || isApart ? .irrelevant : .counts
    // It is the way out of that.
    case .cluster(.halfFounded) where isWhole: return .irrelevant
    // The data would seem deleted, and still be on its disk.
    case .host(.unmounted): guard request.deletesData else { return .irrelevant }
    // Data that an earlier reset set aside belongs to nothing now, and stays where it is.
    case .foreignData:
      if !request.deletesData, let target = targets.first(where: { $0.host.name == finding.host }),
        removal(of: target).isEmpty
      {
        return .irrelevant
      }
    case .cluster, .host(.otherOwner), .host(.kubernetesNode), .host(.rights), .member(.otherServiceManager),
      .connection:
      break
    default: return .irrelevant
    }
    return finding.host.map(names.contains) ?? true ? .counts : .irrelevant
  }

  func plan() -> Plan {
    let (targets, isWhole, isApart) = (targets, isWhole, isApart)
    var findings = request.findings(of: input)
    // A host that could not be looked at is not one without etcd.
    let isUnseen = names.contains { name in !targets.contains { $0.host.name == name } }
    if isUnseen, !findings.contains(where: { $0.severity == .error }) {
      findings += input.findings.filter { $0.severity == .error }
    }
    let facts = ClusterFacts(input.observation)
    let members = targets.compactMap { target in facts.member(on: target.host.name).map { (target, $0) } }
    if !isWhole, !members.isEmpty { findings += arithmetic(without: members.map(\.1), facts) }
    let hosts = targets.compactMap { target -> HostSteps? in
      var steps = removal(of: target)
      guard !steps.isEmpty else { return nil }
      // Once it is out of the cluster its member may go; before, it would only be one that is missing.
      if !isWhole, let member = members.first(where: { $0.0.host == target.host })?.1 {
        let leads = facts.leaders(among: facts.voters).contains(member.id)
        steps =
          (leads ? [.etcd(.moveLeader(to: nil))] : []) + [.etcd(.remove(member.id, name: member.label))] + steps
      }
      return HostSteps(host: target.host.name, steps: steps)
    }
    findings += targets.flatMap { installation(on: $0).findings }
    if isApart { findings += targets.compactMap(otherClusterServes) }
    if !hosts.isEmpty { findings += losses(targets, facts, isApart: isApart) }
    let isRefused = findings.contains { $0.severity == .error }
    // Nothing will use what is kept on a host without a member: a snapshot can be restored anywhere.
    let changes = request.deletesData && !isApart || !members.isEmpty
    let stage = Stage(
      id: .reset, after: [],
      rollout: isWhole || isApart ? .together : .oneAtATime(gate: GateRule(acceptsDowntime: input.acceptsDowntime)),
      hosts: hosts)
    var stages =
      hosts.isEmpty || isRefused
      ? [] : changes ? SnapshotFirst(input: input).before([stage], findings: &findings) : [stage]
    if !isWhole, !members.isEmpty, !stages.isEmpty, let nodes = ControlPlaneStages(input, without: names) {
      stages = nodes.adding(to: stages, findings: &findings)
    }
    var plan = input.plan(for: ResetRequest.goal, stages, findings: findings)
    plan.looksAtHealth = false
    return plan
  }

  // MARK: what is reported first

  /// What remains of the cluster, in numbers.
  private func arithmetic(without leaving: [EtcdMember], _ facts: ClusterFacts) -> [Finding] {
    let ids = Set(leaving.map(\.id))
    let rest = facts.voters.filter { !ids.contains($0.id) }
    let serving = rest.filter { facts.serves($0) }
    let needed = ClusterFacts.quorum(of: rest.count)
    let left = rest.map(\.label).sorted().joined(separator: ", ")
    let what =
      "\(leaving.map(\.label).joined(separator: ", ")) leaves the cluster; \(rest.count) "
      + "\(rest.count == 1 ? "voter is" : "voters are") left (\(left)), \(serving.count) of them "
      + "\(serving.count == 1 ? "serves" : "serve"), and the quorum is \(needed)"
    guard serving.count >= needed, !rest.isEmpty else {
      return [
        Finding(
          .error, code: "reset.quorum", what: what, why: "the cluster would stop",
          fix: "bring the others up first; see `quorate health`")
      ]
    }
    let margin = serving.count - needed
    return [
      Finding(
        .warning, code: "reset.quorum", what: what,
        why: margin == 0 ? "after that, none of them may fail" : "after that, \(margin) of them may fail",
        fix: "remove the host from the configuration afterwards, or replace it with another: "
          + "quorate member replace OLD NAME=ADDRESS")
    ]
  }

  /// A member of another cluster that has its quorum: unless a restore replaced that cluster, it belongs to someone
  /// else.
  private func otherClusterServes(_ target: HostInput) -> Finding? {
    let name = target.host.name
    guard target.isHealthy, let record = input.identity.apart[name] else { return nil }
    let isReplaced = input.identity.restoredWithout(name) != nil
    return Finding(
      isReplaced ? .warning : .error, code: "reset.other-cluster-serves", host: name,
      what: "\(name)'s member is serving: its cluster \(record.clusterID ?? record.token) still has a quorum",
      why: isReplaced
        ? "what clients wrote there since the restore is not in any other cluster"
        : "Quorate knows of no restore that replaced it, so it may be in use",
      fix: isReplaced
        ? "quorate snapshot save --from \(name) keeps a copy here; its data stays on the host"
        : "correct the host's address; to remove its member, reset it with the configuration of its own cluster")
  }

  /// - Parameter isApart: Whether the hosts' members are of another cluster than the rest.
  private func losses(
    _ targets: [HostInput], _ facts: ClusterFacts, isApart: Bool
  ) -> [Finding] {
    let holding = targets.filter { !data(on: $0).isEmpty }
    let keyed = targets.filter(holdsAuthorityKey)
    func places(_ hosts: [HostInput], _ path: (HostLayout) -> String) -> String {
      hosts.map { "\($0.host.name) \(path($0.host.layout))" }.joined(separator: ", ")
    }
    guard request.deletesData else {
      let kept = [places(holding, \.dataFolder), places(keyed, \.authorityKey)].filter { !$0.isEmpty }
      return kept.isEmpty
        ? []
        : [
          Finding(
            .warning, code: "reset.keeps", what: "etcd's data and the CA stay: \(kept.joined(separator: "; "))",
            why: "they cannot be recreated; no later run uses or overwrites that data unless you ask for it",
            fix: "--delete-data \(input.spec.name) deletes them as well")
        ]
    }
    var found: [Finding] = []
    if !holding.isEmpty {
      let statuses = isApart ? [] : facts.voters.compactMap { facts.status(of: $0) }
      let size = statuses.map(\.databaseSize).max().map { ", a database of \($0 >> 10) KiB" } ?? ""
      let others = input.hosts.filter { host in
        !targets.contains { $0.host == host.host } && host.observed.hasData(host.host.layout)
      }
      let keeping = others.count == 1 ? "keeps its own" : "keep theirs"
      let copies =
        others.isEmpty
        ? "no member keeps a copy" : "\(others.map(\.host.name).joined(separator: ", ")) \(keeping)"
      found.append(
        Finding(
          .warning, code: "reset.loses-data",
          what: "etcd's data is deleted: \(places(holding, \.dataFolder))\(size)",
          why: isApart ? "the other hosts have another cluster's data" : copies,
          fix: isApart ? "without --delete-data it is kept" : "quorate snapshot save keeps a copy here"))
    }
    if !keyed.isEmpty, input.spec.adopted == nil {
      found.append(
        Finding(
          .warning, code: "reset.loses-ca", what: "the CA's key is deleted: \(places(keyed, \.authorityKey))",
          why: "this CA can issue no more certificates after that", fix: "copy it first if anybody trusts this CA"))
    }
    return found
  }

  private func holdsAuthorityKey(_ host: HostInput) -> Bool {
    host.seen(host.host.layout.authorityKey).kind == .regular
  }

  // MARK: what is done on a host

  /// The member goes first, then the programs that were installed for it.
  private func removal(of host: HostInput) -> [Step] {
    let steps = memberRemoval(of: host) + installation(on: host).steps
    guard !steps.isEmpty else { return [] }
    return steps + [
      .execute(Self.command(Self.emptyText, folders(on: host), "remove the empty folders that Quorate made"))
    ]
  }

  private func installation(on host: HostInput) -> InstallationRemoval {
    InstallationRemoval(host: host, there: input.installedFiles[host.host.name])
  }

  private func memberRemoval(of host: HostInput) -> [Step] {
    let layout = host.host.layout
    let removed = paths(on: host).filter { host.seen($0).kind != .absent && host.seen($0).kind != .folder }
    let staged = host.stagingFolders
    let data = data(on: host)
    let isKnown = host.seen(layout.memberRecord).kind == .regular
    guard isKnown || !removed.isEmpty || !staged.isEmpty || (!data.isEmpty && request.deletesData) else { return [] }
    var steps = host.service.stop.map(Step.execute)
    steps += removed.map { .remove(path: $0, seen: host.seen($0), reasons: []) }
    steps += staged.map(Step.discardStaged)
    if request.deletesData, !data.isEmpty {
      steps.append(
        .execute(
          Self.command(
            "cd -- \"$1\" && shift && rm -rf -- \"$@\"", [layout.dataFolder] + data,
            "delete the data in \(layout.dataFolder)")))
    } else if input.identity.apart[host.host.name] != nil, host.observed.hasRemains(layout) {
      // The host is to join the others: data in place would forbid it.
      steps.append(.setAside(host.host, at: input.now))
    } else if !data.isEmpty {
      let staying = input.spec.hosts.filter { !names.contains($0.name) }
      let removal = RemovalRecord(of: host.observed.record(layout), staying: staying, at: input.now)
      steps += [removal?.writing(on: host.host)].compactMap(\.self)
    }
    let traces = host.service.traces
    if !traces.isEmpty {
      steps.append(.execute(Self.command("rm -f -- \"$@\"", traces, "remove what the member left")))
    }
    steps += host.service.retirement.map(Step.execute)
    // The record comes last: as long as it exists, an interrupted run is continued.
    if isKnown {
      steps.append(.remove(path: layout.memberRecord, seen: host.seen(layout.memberRecord), reasons: []))
    }
    return steps
  }

  /// The files that are removed, those that start something first.
  private func paths(on host: HostInput) -> [String] {
    let layout = host.host.layout
    let manifests = [host.founding, host.existing].flatMap { $0.manifest + $0.configuration }.map(\.path)
    var paths = manifests + host.service.files.map(\.path)
    for role in CertificateRole.allCases {
      paths += [
        layout.certificate(role), layout.key(role), layout.pendingKey(role), layout.pendingRequest(role),
      ]
    }
    // The CA of an adopted cluster was there before; with its key it is kept like the data, for it cannot be made again.
    let keepsAuthority = input.spec.adopted != nil || (holdsAuthorityKey(host) && !request.deletesData)
    if !keepsAuthority {
      paths += [
        layout.authorityCertificate, layout.authorityKey, layout.nextAuthorityKey, layout.nextAuthorityCertificate,
      ]
    }
    paths += [layout.restoreScript, layout.restoreRecord, layout.pauseRecord] + layout.notes
    var seen: Set<String> = []
    return paths.filter { seen.insert($0).inserted }
  }

  /// The folders that were made for the member, the innermost first.
  private func folders(on host: HostInput) -> [String] {
    let layout = host.host.layout
    let made = host.observed.record(layout)?.madeFolders ?? [layout.etcdPKIFolder, layout.pkiFolder]
    let all = Set(
      made + installation(on: host).folders + [layout.quorateFolder, layout.pendingFolder, layout.rotationFolder])
    return all.sorted { ($0.split(separator: "/").count, $1) > ($1.split(separator: "/").count, $0) }
  }

  /// Removes folders as far as they are empty.
  private static let emptyText = "for d; do rmdir -- \"$d\" 2>/dev/null; done; true"

  /// The names in the data folder that are or were the member's data: what was set aside contains everything that
  /// clients wrote.
  private func data(on host: HostInput) -> [String] {
    (host.observed.answers.folder(host.host.layout.dataFolder) ?? []).filter { name in
      name == "member" || name == RemovalRecord.name
        || ["member.before-", "member.removed-", "member.undone-", "quorate-restore-", "quorate-swapped-"].contains {
          name.hasPrefix($0)
        }
    }
  }

  private static func command(_ text: String, _ arguments: [String], _ summary: String) -> HostCommand {
    HostCommand(["sh", "-c", text, "quorate"] + arguments, timeoutSeconds: 120, summary: summary)
  }
}

/// New pairs of key and certificate for members that keep running: etcd reads its files at every handshake.
struct RenewalPlanner {
  let input: PlanInput
  let request: RenewalRequest

  private var comparison: HostComparison { HostComparison(input: input) }

  func plan() -> Plan {
    var right: [String: [String]] = [:]
    let (found, trouble) = renewalFindings
    var findings = found
    let resuming = InterruptedWork(input: input).stages(on: input.hosts.filter { trouble[$0.host.name] == nil })
    let parts = input.hosts.map { renewal(of: $0, right: &right[$0.host.name, default: []]) }
      .filter { !$0.orders.isEmpty || !$0.files.isEmpty }
    let due = parts.filter { trouble[$0.host.host.name] == nil }
    let nodes = input.nodes.filter {
      request.includes($0.node.name) && request.includes(CertificateRole.apiserverEtcdClient)
    }
    .compactMap(update)
    let isBlind = isBlind
    if isBlind, !due.isEmpty {
      findings.append(
        Finding(
          .warning, code: "gate.blind", what: "certificates have expired, so the cluster's health cannot be checked",
          why:
            "the health gate is skipped: the pairs are replaced on all hosts at once, and the run waits until the "
            + "members are back"
        ))
    }
    var stage = isBlind ? blindly(due) : gated(due)
    stage.add(nodes)
    findings += input.controlPlane?.downtime(restarting: nodes.filter { $0.restart != nil }.map(\.host.name)) ?? []
    if resuming.isEmpty { findings += unreachableKey(for: stage, trouble) }
    let stages = !resuming.isEmpty ? resuming : stage.hosts.isEmpty ? [] : [stage]
    var plan = input.plan(for: RenewalRequest.goal, stages, findings: findings, alreadyRight: right)
    plan.otherHosts += input.nodes.map(\.node)
    let clients = request.includes(CertificateRole.apiserverEtcdClient) ? input.spec.controlPlane : []
    plan.leftOut = (input.spec.hosts + clients).compactMap { host in
      // It is unknown what is due on a host that was not surveyed.
      let isRight = input.hosts.contains { $0.host == host } && !parts.contains { $0.host.host == host }
      return trouble[host.name].flatMap { isRight ? nil : LeftOutStage(id: .renewal, hosts: [host.name], why: $0) }
    }
    return plan
  }

  /// A node's pair; and its CA file, because the pair is of no use beside another one. Nil: nothing is due there.
  private func update(_ own: NodeInput) -> NodeUpdate? {
    let (node, layout) = (input.controlPlane?[own.node.name], own.node.layout)
    var update = NodeUpdate(own.node, own.observed)
    update.renewal = NodeRenewal(of: own, because: request.isUnconditional ? "requested" : nil)
    if node?.trust == .other || own.seen(layout.authorityCertificate).kind == .absent && node?.trust != .unknown {
      update.trust(input.authority)
    }
    let isStaticPod = own.observed.hasStaticAPIServer(layout)
    // An earlier run ended between the CA file and the restart. Manifests that a restore has moved are that restore's.
    let isMarked =
      own.seen(ControlPlaneNode.restartMark(layout)).kind != .absent
      && own.seen(ControlPlaneNode.manifest(layout)).kind != .absent
    guard update.renewal != nil || update.authority != nil || isMarked else { return nil }
    guard isStaticPod else { return update }
    if update.needsRestart || isMarked {
      update.restart = NodeScript(own.node).restart(mustBeReady: node?.readiness.isDown != true || isMarked)
    } else if node?.readiness.isDown == true, node?.pairFault != nil, !own.observed.awaitsRestart(layout) {
      update.restart = NodeScript(own.node).revive
    }
    return update
  }

  private var isBlind: Bool { ExpiredCertificates(input: input).stopCluster }

  /// One host's pairs, and nothing else of what may be wrong there.
  private func renewal(of host: HostInput, right: inout [String]) -> HostDifference {
    var part = HostDifference(host: host)
    guard request.includes(host.host.name) else { return part }
    // If one has expired and the cluster is down because of it, the host's other certificates are renewed with it.
    let isSwept = isBlind && host.pairs.contains { $0.isExpired }
    for pair in host.pairs where request.includes(pair.role) || isSwept {
      var pair = pair
      // What one certificate alone is asked for says nothing of what the host's others were issued by.
      if pair.renewal.isEmpty, request.roles == nil, let reason = host.reasonToReissue(for: input.spec.certificates) {
        pair.renewal = [reason]
      }
      if pair.renewal.isEmpty, request.isUnconditional || isSwept {
        pair.renewal = [isSwept ? "with the others" : "requested"]
      }
      comparison.append(pair, host, into: &part, &right)
    }
    comparison.keep([], host, into: &part)
    recordValidity(host, into: &part)
    let written = part.files.compactMap { step in
      if case .write(let change) = step { change.file.path } else { nil }
    }
    part.folders = comparison.missingFolders(for: written, host)
    return part
  }

  /// Each behind the gate, which asks for less than before a restart: the member keeps running.
  private func gated(_ parts: [HostDifference]) -> Stage {
    var gate = input.gate
    gate.disturbs = false
    return renewal(parts, rollout: .oneAtATime(gate: gate)) { part in
      // A member that does not run shows nothing; one that is not healthy for an expired pair recovers by the new one.
      part.host.isHealthy || part.host.pairs.contains { $0.isExpired }
    }
  }

  private func blindly(_ parts: [HostDifference]) -> Stage { renewal(parts, rollout: .together) { _ in true } }

  private func renewal(_ parts: [HostDifference], rollout: Rollout, watches: (HostDifference) -> Bool) -> Stage {
    var stage = Stage(
      id: .renewal, after: [], rollout: rollout, certificates: parts.flatMap(\.orders),
      hosts: parts.map { part in
        let host = part.host.host
        let waits: [Step] =
          part.orders.isEmpty || !watches(part)
          ? []
          : (rollout == .together && part.host.service.needsStart ? part.host.service.start.map(Step.execute) : [])
            + [.awaitHealth(endpoint: host.metricsEndpoint, seconds: 180, restarted: false)]
            + part.awaitServed
        return HostSteps(part, part.folders + part.files + waits + part.leftovers)
      })
    stage.keeping = parts.keeping
    return stage
  }

  /// The findings that block new certificates, and the hosts that are skipped because of one, each with the reason.
  private var renewalFindings: (findings: [Finding], leftOut: [String: String]) {
    let isKept = { (finding: Finding) in request.relevance(of: finding, in: input) != .irrelevant }
    let clocks = clocksDiffer
    let full = DiskRoom(input: input).findings { host in
      guard request.includes(host.host.name) else { return 0 }
      return host.pairs.count { request.includes($0.role) && (request.isUnconditional || !$0.renewal.isEmpty) }
    }
    let all = input.findings + full
    var leftOut: [String: String] = [:]
    for finding in all where finding.severity == .error && (clocks == nil || finding.subject != .host(.clock)) {
      guard let host = finding.host, leftOut[host] == nil, isKept(finding),
        finding.subject.keepsFromOneHost
      else { continue }
      leftOut[host] = finding.what
    }
    // If no host is left, nothing is done, and the errors stay errors.
    let asked = input.spec.hosts.filter { request.includes($0.name) }
    if !asked.isEmpty, asked.allSatisfy({ leftOut[$0.name] != nil }) { leftOut = [:] }
    var findings = all.compactMap { finding -> Finding? in
      guard isKept(finding) else { return nil }
      guard finding.severity == .error, let host = finding.host, leftOut[host] != nil else { return finding }
      guard request.includes(host) else { return nil }
      var finding = finding
      finding.severity = .warning
      finding.fix =
        finding.subject == .connection(.unreachable) || finding.fix.isEmpty
        ? "its certificates stay as they are; run quorate certs renew again when it is back"
        : "\(finding.fix); its certificates stay as they are until quorate certs renew is run again"
      return finding
    }
    if let clocks { findings.append(clocks) }
    if !input.isFounded, !input.hosts.isEmpty { findings.append(input.notFounded) }
    return (findings, leftOut.filter { request.includes($0.key) })
  }

  /// The finding that too few hosts agree with this machine's time. New certificates start at that time: hosts that
  /// are behind may not accept the others' new ones yet, and the others must be a quorum without them. And if most
  /// hosts have another time, theirs may be right.
  private var clocksDiffer: Finding? {
    let others = Set(input.findings.filter { $0.subject == .host(.clock) && $0.severity == .error }.compactMap(\.host))
    let agreeing = input.hosts.count { !others.contains($0.host.name) }
    let (all, needed) = (input.spec.hosts.count, ClusterFacts.quorum(of: input.spec.hosts.count))
    guard !others.isEmpty, agreeing < needed else { return nil }
    return Finding(
      .error, code: "operator.clock",
      what:
        "\(agreeing) of \(all) hosts \(agreeing == 1 ? "agrees" : "agree") with this machine's clock, and \(needed) "
        + "must",
      why:
        "certificates become valid by this machine's clock, and a member with a different time may reject them at "
        + "first",
      fix: "find out whose clock is wrong, this machine's or the hosts', and set up time synchronisation (chrony) there"
    )
  }

  /// That nothing can be issued, since the CA's key rests on a host that cannot be reached.
  private func unreachableKey(for stage: Stage, _ leftOut: [String: String]) -> [Finding] {
    guard !stage.certificates.isEmpty, input.authority.isKeyMissing, let first = input.spec.hosts.first,
      leftOut[first.name] != nil
    else { return [] }
    return [
      Finding(
        .error, code: .caKeyMissing, host: first.name,
        what: "the CA's key is on \(first.name), and cannot be read there now",
        why: "certificates are due on other hosts, and only that key can sign them",
        fix: "bring the host back, or set ca.key to a copy of the key")
    ]
  }
}

extension RenewalPlanner {
  /// Writes down for which time the host's pairs are issued, if all of them are.
  private func recordValidity(_ host: HostInput, into part: inout HostDifference) {
    let path = host.host.layout.memberRecord
    guard part.orders.count == host.pairs.count, var record = host.observed.record(host.host.layout),
      record.validitySeconds != input.spec.certificates.validitySeconds
    else { return }
    record.validitySeconds = input.spec.certificates.validitySeconds
    part.files.append(
      .write(
        FileChange(
          file: DesiredFile(path: path, mode: 0o600, owner: host.service.owner, content: .bytes(record.json)),
          seen: host.seen(path), reasons: ["validity of the certificates"])))
  }
}

extension Finding.Subject {
  /// Whether it leaves one host out, and no other. Another CA on a host does not: which one is the cluster's would be a guess.
  fileprivate var keepsFromOneHost: Bool {
    switch self {
    case .host, .member(.otherServiceManager), .authority(.unreadable), .connection: true
    default: false
    }
  }
}

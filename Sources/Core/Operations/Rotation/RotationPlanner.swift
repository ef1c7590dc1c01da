/// A new CA, in three phases: all members trust both, every certificate is issued by the new one, all members trust
/// only that one. Everything works between two phases. Each phase contains what is missing of it, so the same plan
/// continues a run that was stopped, and going back is the same path in the other direction.
struct RotationPlanner {
  let input: PlanInput
  let request: RotationRequest

  /// Neither finishing nor undoing works then, so neither is proposed.
  private static let neitherKeyFix =
    "put back the key of the old or of the new CA, from a copy: both are missing. The members keep serving meanwhile"

  private var comparison: HostComparison { HostComparison(input: input) }

  func plan() -> Plan {
    guard let rotation = input.rotation else { return plan([], input.findings) }
    var findings = rotationFindings(rotation)
    let resuming = InterruptedWork(input: input).stages()
    guard resuming.isEmpty else { return plan(resuming, findings) }
    guard request.begins || rotation.isUnderWay else { return plan([], findings) }
    if request.undoes, !rotation.isUnderWay { return plan([], findings) }
    var stages: [Stage] = []
    func add(_ stage: Stage?, _ phase: RotationRequest.Phase) {
      guard var stage, request.includes(phase) else { return }
      stage.after = stages.map(\.id)
      stages.append(stage)
    }
    if isDown(by: rotation) {
      findings.append(
        Finding(
          .warning, code: "gate.blind", what: "the CA has expired, so the cluster is down",
          why:
            "the phases are skipped: CA and certificates are replaced on all hosts at once, all members are restarted, "
            + "and the run waits until they are back"))
      add(replaceAtOnce(rotation), .trustNew)
    } else {
      add(trustBoth(rotation), .trustBoth)
      add(reissue(rotation), .reissue)
      add(trustOne(rotation), .trustNew)
    }
    findings += unrestarted(in: stages)
    let restarted = stages.filter { $0.id != .reissue }.flatMap(\.hosts).map(\.host)
    findings += input.controlPlane?.downtime(restarting: restarted) ?? []
    add(settle(rotation) ?? deleteOldKey(rotation), .trustNew)
    if request.undoes, input.hosts.contains(where: { host in host.pairs.contains { !$0.renewal.isEmpty } }),
      input.spec.authority.keyAt == .firstHost, rotation.oldKey == nil
    {
      findings.append(
        Finding(
          .error, code: .caKeyMissing, what: "the rotation cannot be undone: the old CA's key is missing",
          why: "certificates were issued by the new CA, and only the old CA's key could issue the old ones again",
          fix: rotation.newKey == nil ? Self.neitherKeyFix : "finish the rotation: quorate certs rotate-ca"))
    }
    var plan = plan(stages, findings)
    plan.oldAuthority = rotation.old?.certificate
    plan.otherHosts += input.nodes.map(\.node)
    return plan
  }

  private func plan(_ stages: [Stage], _ findings: [Finding]) -> Plan {
    input.plan(for: RotationRequest.goal, stages, findings: findings)
  }

  /// The CA that all trust in the end; nil: it is made in this run.
  private func target(_ rotation: AuthorityRotation) -> AuthorityRotation.Authority? {
    request.undoes ? rotation.old : rotation.new
  }

  /// Whether the old CA has ended and the cluster with it: nothing is left that phases could keep going.
  private func isDown(by rotation: AuthorityRotation) -> Bool {
    guard let old = rotation.old, old.notAfter < input.now, !request.undoes else { return false }
    return !ClusterHealth(input.observation).hasQuorum
  }

  /// The new CA and everything that it issues, everywhere.
  private func replaceAtOnce(_ rotation: AuthorityRotation) -> Stage? {
    let content: DesiredFile.Content =
      rotation.new.map { .bytes($0.certificate) } ?? .slot(Slot.authorityCertificate)
    let parts = pairParts()
    let nodes = input.nodes.map { node in (node, NodeRenewal(of: node)) }
    let hosts =
      parts.map { part -> HostSteps in
        let host = part.host
        let keeps = host.host == input.spec.hosts.first && rotation.new == nil ? keepNext(host) : []
        let own = trusting(host, content, writes: true, before: keeps + part.files, "trust only the new CA")
        // All of them are down: which of their processes answers first tells nothing.
        let steps = own.steps.map { step -> Step in
          guard case .awaitHealth(let endpoint, let seconds, _, _, _) = step else { return step }
          return .awaitHealth(endpoint: endpoint, seconds: seconds, restarted: false)
        }
        return HostSteps(
          host: own.host,
          steps: steps + part.awaitServed + part.leftovers)
      }
      + nodes.map { node, renewal in trusting(node, content, with: renewal, "trust only the new CA") }
    var stage = Stage(
      id: .trustNew, after: [], rollout: .together,
      certificates: parts.flatMap(\.orders) + nodes.compactMap(\.1?.order), hosts: hosts)
    stage.keeping = parts.keeping + nodes.compactMap(\.1?.keeping)
    return stage
  }

  // MARK: phases

  /// Members that do not trust both get both, as long as one of the CAs is still to be introduced: if every
  /// certificate is already right, trusting only one is next.
  private func trustBoth(_ rotation: AuthorityRotation) -> Stage? {
    let wanted = Set([rotation.old?.fingerprint, rotation.new?.fingerprint].compactMap(\.self))
    let isReissued =
      input.hosts.allSatisfy { host in host.pairs.allSatisfy(\.renewal.isEmpty) }
      && input.nodes.allSatisfy(\.pair.renewal.isEmpty)
    guard rotation.old != nil, !isReissued || rotation.new == nil else { return nil }
    let content: DesiredFile.Content = rotation.bundle().map { .bytes($0) } ?? .slot(Slot.authorityBundle)
    let hosts =
      input.hosts.compactMap { host -> HostSteps? in
        let trusts = rotation.new != nil && Set(rotation.trusted[host.host.name] ?? []) == wanted
        guard !trusts || input.staleTrust.contains(host.host.name) else { return nil }
        let keeps = host.host == input.spec.hosts.first && rotation.new == nil ? keepNext(host) : []
        return trusting(host, content, writes: !trusts, before: keeps, "trust both CAs")
      }
      + input.nodes.compactMap { node -> HostSteps? in
        let trusts = rotation.new != nil && Set(rotation.trusted[node.node.name] ?? []) == wanted
        guard !trusts || node.awaitsRestart else { return nil }
        return trusting(node, content, writes: !trusts, "trust both CAs")
      }
    return hosts.isEmpty ? nil : Stage(id: .trustBoth, after: [], rollout: .oneAtATime(gate: input.gate), hosts: hosts)
  }

  /// The new CA's files on the first host, before any member trusts it: a run that continues finds them there.
  private func keepNext(_ host: HostInput) -> [Step] {
    guard input.spec.authority.keyAt == .firstHost else { return [] }
    let layout = host.host.layout
    let files: [(String, String, UInt16)] = [
      (layout.nextAuthorityKey, Slot.authorityKey, 0o600),
      (layout.nextAuthorityCertificate, Slot.authorityCertificate, 0o644),
    ]
    return comparison.missingFolders(for: files.map(\.0), host)
      + files.map { path, slot, mode in
        .write(
          FileChange(
            file: DesiredFile(path: path, mode: mode, owner: host.service.owner, content: .slot(slot)),
            seen: host.seen(path), isSecret: slot == Slot.authorityKey, reasons: ["the new CA"]))
      }
  }

  /// The changes to each host's pairs, and nothing else about it.
  private func pairParts() -> [HostDifference] {
    var right: [String] = []
    return input.hosts.map { host in
      var part = HostDifference(host: host)
      for pair in host.pairs { comparison.append(pair, host, into: &part, &right) }
      comparison.keep([], host, into: &part)
      return part
    }
  }

  /// Pairs that another CA issued, or that are due anyway.
  private func reissue(_ rotation: AuthorityRotation) -> Stage? {
    var gate = input.gate
    gate.disturbs = false
    let parts = pairParts().filter { !$0.orders.isEmpty }
    let nodes = input.nodes.compactMap { node -> NodeUpdate? in
      var update = NodeUpdate(node.node, node.observed)
      update.renewal = NodeRenewal(of: node)
      return update.renewal == nil ? nil : update
    }
    guard !parts.isEmpty || !nodes.isEmpty else { return nil }
    var stage = Stage(
      id: .reissue, after: [], rollout: .oneAtATime(gate: gate),
      certificates: parts.flatMap(\.orders),
      hosts: parts.map { part in
        HostSteps(
          part,
          part.files + [.awaitHealth(endpoint: part.host.host.metricsEndpoint, seconds: 180, restarted: false)]
            + part.awaitServed + part.leftovers)
      })
    stage.keeping = parts.keeping
    stage.add(nodes)
    return stage
  }

  private func trustOne(_ rotation: AuthorityRotation) -> Stage? {
    let target = target(rotation)
    let content: DesiredFile.Content = target.map { .bytes($0.certificate) } ?? .slot(Slot.authorityCertificate)
    // If it writes a host's file, that file is then not the one that was seen.
    let first = trustBoth(rotation)
    let hosts =
      input.hosts.compactMap { host -> HostSteps? in
        let trusts = target != nil && rotation.trusted[host.host.name] == target.map { [$0.fingerprint] }
        guard !trusts || input.staleTrust.contains(host.host.name) else { return nil }
        return trusting(
          host, content, writes: !trusts,
          isPlanned: first?.hosts.first { $0.host == host.host.name }?.writesFiles == true, before: [],
          "trust only \(target?.name ?? "the new CA")")
      }
      + input.nodes.compactMap { node -> HostSteps? in
        let trusts = target != nil && rotation.trusted[node.node.name] == target.map { [$0.fingerprint] }
        guard !trusts || node.awaitsRestart else { return nil }
        return trusting(
          node, content, writes: !trusts, after: first?.hosts.first { $0.host == node.node.name },
          "trust only \(target?.name ?? "the new CA")")
      }
    return hosts.isEmpty
      ? nil
      : Stage(
        id: request.undoes ? .trustOld : .trustNew, after: [], rollout: .oneAtATime(gate: input.gate), hosts: hosts)
  }

  /// The new CA's key takes the old one's place, or goes.
  private func settle(_ rotation: AuthorityRotation) -> Stage? {
    guard input.spec.authority.keyAt == .firstHost, let host = input.hosts.first, host.host == input.spec.hosts.first
    else { return nil }
    let layout = host.host.layout
    let isMade = rotation.new == nil
    let (key, certificate) = (host.seen(layout.nextAuthorityKey), host.seen(layout.nextAuthorityCertificate))
    guard isMade || key.kind != .absent || certificate.kind != .absent else { return nil }
    var own: [Step] = []
    let reasons = [request.undoes ? "the new CA is dropped" : "it is the CA now"]
    if isMade || key.kind != .absent {
      own.append(
        request.undoes
          ? .remove(path: layout.nextAuthorityKey, seen: key, reasons: reasons)
          : .execute(
            HostCommand(
              ["mv", "-f", "-T", "--", layout.nextAuthorityKey, layout.authorityKey],
              summary: "replace the old CA's key with the new one; the old key is deleted")))
    }
    var seen = certificate
    if isMade { seen = ObservedFile(kind: .regular, fingerprint: ObservedFile.planned) }
    own.append(.remove(path: layout.nextAuthorityCertificate, seen: seen, reasons: reasons))
    return Stage(
      id: .forgetOld, after: [], rollout: .together, hosts: [HostSteps(host: host.host.name, steps: own)])
  }

  /// A cluster that moves to an issuer's CA leaves the key of its own behind.
  private func deleteOldKey(_ rotation: AuthorityRotation) -> Stage? {
    guard input.spec.authority.keyAt == .issuer, rotation.old != nil else { return nil }
    let hosts = input.hosts.compactMap { host -> HostSteps? in
      let path = host.host.layout.authorityKey
      guard host.seen(path).kind == .regular else { return nil }
      return HostSteps(
        host: host.host.name, steps: [.remove(path: path, seen: host.seen(path), reasons: ["the old CA's key"])])
    }
    return hosts.isEmpty ? nil : Stage(id: .forgetOld, after: [], rollout: .together, hosts: hosts)
  }

  /// A file of CAs, and a member that takes it: etcd reads it when it starts, and then only.
  private func trusting(
    _ host: HostInput, _ content: DesiredFile.Content, writes: Bool, isPlanned: Bool = false, before: [Step],
    _ reason: String
  ) -> HostSteps {
    let layout = host.host.layout
    var seen = host.seen(layout.authorityCertificate)
    if isPlanned { seen = ObservedFile(kind: .regular, mode: 0o644, fingerprint: ObservedFile.planned) }
    let file = DesiredFile(
      path: layout.authorityCertificate, mode: 0o644, owner: host.service.owner, content: content)
    let write: [Step] = writes ? [.write(FileChange(file: file, seen: seen, reasons: [reason]))] : []
    return HostSteps(
      host: host.host.name,
      steps: before + write + host.service.restartUnchanged.map(Step.execute) + [
        // The pod of an unchanged manifest is the same pod to a kubelet; its process tells.
        .awaitHealth(endpoint: host.host.metricsEndpoint, seconds: 180, restarted: true),
        .awaitTrust(endpoint: host.host.clientEndpoint, authorities: layout.authorityCertificate),
        .awaitTrust(endpoint: host.host.peerEndpoint, authorities: layout.authorityCertificate),
      ])
  }

  // MARK: objections

  private func rotationFindings(_ rotation: AuthorityRotation) -> [Finding] {
    // Members are restarted: what they come up as matters here too.
    var findings =
      request.findings(of: input) + rotation.findings + EtcdVersions(input: input).change
    let health = ClusterHealth(input.observation)
    if !input.isFounded {
      findings.append(input.notFounded)
    } else if !health.isHealthy, InterruptedWork(input: input).stages().isEmpty, !isDown(by: rotation) {
      findings.append(
        Finding(
          .error, code: "rotation.not-healthy",
          what: "the cluster is not healthy, and only a healthy cluster's CA can be rotated",
          why: "each phase must be complete on every member before the next: "
            + health.findings.filter { $0.severity == .error }.map(\.what).joined(separator: "; "),
          fix:
            "see quorate health; quorate apply starts members that are down, and quorate member remove NAME removes one "
            + "that is gone: the rotation can wait that long"))
    }
    // A run that stopped after the first phase has dealt with them, or means to continue without them. That the
    // configuration names another CA proves nothing; the members' files do.
    let cutsOff =
      request.includes(.reissue) && !request.undoes && !rotation.isTrusted(by: input.spec.hosts)
      && !isDown(by: rotation)
    if request.begins, let unknown = unknownControlPlane(cutsOff: cutsOff) { findings.append(unknown) }
    for node in input.spec.controlPlane
    where input.spec.apiserverClient != .none && !input.nodes.contains(where: { $0.node == node }) {
      if findings.contains(where: { $0.host == node.name && $0.severity == .error }) { continue }
      findings.append(
        Finding(
          .error, code: "control-plane.unseen", host: node.name, what: "the control-plane node could not be checked",
          why: "it would be cut off", fix: "make it reachable, or remove it from `controlPlane`"))
    }
    if request.undoes, input.spec.authority.keyAt != .firstHost {
      findings.append(
        Finding(
          .error, code: "rotation.undo", what: "--undo is for a CA whose key is kept on the first host",
          why: "if the configuration names the CA, the configuration decides which one is new",
          fix: "set `issuer` and `ca` back to the old CA, and run quorate certs rotate-ca; add --undo only if its key "
            + "is on the first host"))
    }
    let issues =
      input.hosts.contains { host in host.pairs.contains { !$0.renewal.isEmpty } }
      || input.nodes.contains { !$0.pair.renewal.isEmpty }
    if !request.undoes, rotation.new != nil, rotation.newKey == nil, rotation.isUnderWay, issues {
      findings.append(
        Finding(
          .error, code: .caKeyMissing, what: "the new CA's key is not there",
          why: "without it nothing more can be issued",
          fix: rotation.oldKey == nil && input.spec.authority.keyAt == .firstHost
            ? Self.neitherKeyFix : "undo the rotation: quorate certs rotate-ca --undo"))
    }
    if request.begins, !request.undoes, !rotation.isUnderWay, input.spec.authority.keyAt != .firstHost,
      rotation.new != nil, input.staleTrust.isEmpty, !input.nodes.contains(where: \.awaitsRestart)
    {
      findings.append(
        Finding(
          .note, code: "rotation.configured",
          what: "every host trusts the CA that the configuration names, and no other",
          fix: "to rotate, name the new CA under `ca`, or give the issuer another one"))
    }
    return findings
  }
}

extension HostSteps {
  /// Whether a file is written among them.
  var writesFiles: Bool { steps.contains { if case .write = $0 { true } else { false } } }
}

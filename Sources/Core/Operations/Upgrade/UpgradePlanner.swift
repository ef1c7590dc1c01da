/// Another version of etcd, or of Kubernetes.
struct UpgradePlanner {
  let input: PlanInput
  let request: UpgradeRequest
  private let versions: EtcdVersions

  init(input: PlanInput, request: UpgradeRequest) {
    self.input = input
    self.request = request
    versions = EtcdVersions(input: input)
  }

  func plan() -> Plan {
    var plan = ApplyPlanner(input: input).plan()
    plan.goal = UpgradeRequest.goal
    // ``UpgradePath`` already describes the path, and the other plan's findings about versions are about staying.
    plan.findings.removeAll { $0.subject == .upgrade || $0.subject == .etcd(.version) }
    guard input.isFounded else {
      plan.findings.append(input.notFounded)
      return plan
    }
    if plan.onlyResumes, input.hasSupply {
      // The supply is asked for the next plan. Only that one knows which programs and images will be missing.
      plan.findings.removeAll { $0.subject == .host(.lacks) && $0.severity != .error }
      return plan
    }
    plan.findings += upgradeFindings
    guard !plan.onlyResumes else { return plan }
    let facts = ClusterFacts(input.observation)
    let leader = facts.voters.first { facts.status(of: $0)?.isLeader == true }.flatMap { facts.host(of: $0)?.host }
    for index in plan.stages.indices where plan.stages[index].id == .update {
      // The leader last: a version that the followers do not run yet never leads before it must.
      plan.stages[index].hosts.sort { left, right in left.host != leader && right.host == leader }
      plan.stages[index].hosts = input.unfinishedFirst(plan.stages[index].hosts)
    }
    lead(to: request.etcd, &plan.stages)
    plan.stages = SnapshotFirst(input: input).before(plan.stages, findings: &plan.findings)
    plan.findings += wayBack(plan, to: request.etcd)
    return plan
  }

  /// Tells the cluster its target before the first member is touched, if that is a downgrade, or an upgrade that
  /// cancels one.
  private func lead(to target: Version, _ stages: inout [Stage]) {
    let change: EtcdChange
    if UpgradePath(running: versions.runningVersions, target: target).isDowngrade {
      change = .enableDowngrade(to: target)
    } else if let lower = versions.downgradeTarget, lower < target, lower.minorText != target.minorText {
      change = .cancelDowngrade
    } else {
      return
    }
    if let index = stages.firstIndex(where: { $0.id == .update }), !stages[index].hosts.isEmpty {
      stages[index].hosts[0].steps.insert(.etcd(change), at: 0)
    } else if let host = input.hosts.first {
      stages.append(
        Stage(
          id: .update, after: stages.map(\.id), rollout: .oneAtATime(gate: input.gate),
          hosts: [HostSteps(host: host.host.name, steps: [.etcd(change)])]))
    }
  }

  /// How long a new minor version can be undone. Etcd's leader raises the cluster's version some seconds after the
  /// last member has answered with the new one, healthy or not; after that, an older etcd does not start (etcd
  /// `server/etcdserver/version/monitor.go`, `downgrade.go`).
  private func wayBack(_ plan: Plan, to target: Version) -> [Finding] {
    guard !plan.isRefused, let update = plan.stages.first(where: { $0.id == .update }), !update.undoing.isEmpty,
      let last = update.hosts.last?.host, let old = versions.runningVersions.values.min(), old < target,
      old.minorText != target.minorText
    else { return [] }
    return [
      Finding(
        .note, code: "upgrade.way-back", what: "you can go back until \(last), the last member, is restarted",
        why:
          "seconds after that, the whole cluster switches to \(target.minorText), and etcd \(old.minorText) no longer "
          + "starts"
          + (input.hosts.contains(where: input.keepsProgram)
            ? "; if the old program was replaced, install it again to go back" : ""),
        fix: target >= UpgradePath.firstWithWayBack
          ? "after that, go back with `quorate upgrade --to \(old)`, or restore the snapshot taken first: quorate "
            + "restore FILE"
          : "after that, the only way back is the snapshot taken first: quorate restore FILE")
    ]
  }

  /// The release that the members will run. A version of Kubernetes accepts any release of its etcd's minor version, so
  /// then the hosts' own programs count, and the oldest one is the least safe.
  private var target: Version {
    guard input.spec.etcdVersion == nil else { return request.etcd }
    let programs = input.hosts.filter(\.programDecidesVersion).compactMap(\.etcdVersion)
    return programs.filter { $0.minorText == request.etcd.minorText }.min() ?? request.etcd
  }

  private var upgradeFindings: [Finding] {
    let running = versions.runningVersions
    var findings = UpgradePath(running: running, target: target).findings
    // A version that is refused should not be installed, or brought to the hosts.
    let hasWay = !findings.contains { $0.severity == .error }
    if hasWay { findings += otherPrograms }
    for host in input.spec.hosts where running[host.name] == nil {
      findings.append(
        Finding(
          .error, code: "upgrade.unknown", host: host.name, what: "\(host.name)'s member does not say its version",
          why: "an upgrade starts only when all members are healthy", fix: "see quorate health"))
    }
    let facts = ClusterFacts(input.observation)
    for learner in facts.learners {
      findings.append(
        Finding(
          .error, code: "upgrade.learner", what: "\(learner.label) is a learner",
          why: "an upgrade starts only when every member has a vote", fix: "wait until it is promoted, or remove it"))
    }
    let mixesVersions = running.values.contains { $0 < Version(3, 5) } && request.etcd >= Version(3, 5)
    if mixesVersions, request.isAuthenticationUnknown == true {
      findings.append(
        Finding(
          .error, code: "upgrade.authentication", what: "cannot tell whether etcd's authentication is on",
          why: "no member answered that, and with it a cluster of 3.4 and 3.5 members does not serve",
          fix: "see `quorate health`; when the members answer, run the same command again"))
    }
    if mixesVersions, request.isAuthenticationEnabled, let host = input.spec.hosts.first {
      let layout = host.layout
      let files = (layout.certificate(.healthcheckClient), layout.key(.healthcheckClient), layout.authorityCertificate)
      findings.append(
        Finding(
          .error, code: "upgrade.authentication", what: "etcd's authentication is on",
          why: "with it, a cluster of 3.4 and 3.5 members does not serve (etcd's upgrade guide)",
          fix: "turn it off for the upgrade, and on again afterwards (etcdctl auth enable): "
            + EtcdDenial.typed("etcdctl --user root auth disable", on: host, with: files)))
    }
    // The version that the images are named after: that of Kubernetes, if it decides etcd's.
    let kubernetes = input.spec.etcdVersion == nil ? input.spec.kubernetesVersion.map { "v\($0)" } : nil
    let hasOwnImage = input.spec.imageTag != nil || input.spec.imageRepository != nil
    let published = hasOwnImage ? nil : KubernetesRelease.substitute(forUnpublishedEtcd: request.etcd)
    for (host, missing) in request.missingImages.sorted(by: { $0.key < $1.key }) where hasWay {
      let images = missing.filter { input.exchanges[host]?.images.contains($0) != true }
      if images.isEmpty { continue }
      let loading =
        "load it first: quorate images load ARCHIVE --to \(kubernetes ?? "\(request.etcd)")"
        + (input.hasSupply ? "" : "; or add --install, if skopeo is installed here")
      findings.append(
        Finding(
          .error, code: "images.missing", host: host, what: "\(host) has no \(images.joined(separator: ", "))",
          why: "a member would wait for its image while it is down",
          fix: published.map { "Kubernetes has published no image of that version: upgrade to \($0) instead" }
            ?? loading))
    }
    return findings
  }

  /// Hosts whose own program is not the one that is asked for: nothing that a plan writes would change that.
  private var otherPrograms: [Finding] {
    // A version of Kubernetes names one of etcd that a distribution may have with other corrections.
    let isExact = input.spec.etcdVersion != nil
    return input.hosts.compactMap { host in
      guard host.programDecidesVersion, let program = host.etcdVersion,
        isExact ? program != request.etcd : program.minorText != request.etcd.minorText
      else { return nil }
      let canBeBrought = !input.hasSupply && host.observed.installed(host.host.layout)?.path(of: "etcd") != nil
      return Finding(
        .error, code: "upgrade.program", host: host.host.name,
        what: "the host's program is etcd \(program), not \(request.etcd)",
        why: "the members run the program that is on the host",
        fix: (canBeBrought ? "add --install, and Quorate replaces what it has installed; or " : "")
          + "install etcd \(isExact ? "\(request.etcd)" : request.etcd.minorText) on every host first: the members keep "
          + "running the old one until they are restarted")
    }
  }
}

/// The whole cluster from one snapshot, and back from a restore that was interrupted.
///
/// The restored data is next to the old data before any member is stopped, so that anything that can fail does so
/// while the cluster still runs. Then all members stop, the old data is set aside, and all start as a new cluster
/// with its own token: a member that kept the old data can never mix with it.
struct RestorePlanner {
  let input: PlanInput
  let request: RestoreRequest

  func plan() -> Plan {
    var findings = request.findings(of: input)
    let records = input.hosts.compactMap { $0.observed.restore($0.host.layout) }
    if let other = records.first(where: { $0.sha256 != request.snapshot.sha256 }) {
      findings.append(
        Finding(
          .error, code: "restore.other", what: "a restore from another snapshot was interrupted",
          why: "its checksum is \(other.sha256), its revision \(other.revision)",
          fix: "finish it with that file, or undo it: quorate restore --undo"))
    }
    if records.isEmpty { findings += request.origin?.findings(restoringInto: .init(input)) ?? [] }
    let installing = InstallationStage(input: input)
    findings += installing.findings
    if let stage = installing.stage {
      return input.plan(for: RestoreRequest.goal, [stage], findings: installing.relevant(findings))
    }
    findings += versionFindings + otherTerms
    if records.isEmpty {
      findings += othersServe
      // What an interrupted run staged would be put over the restored cluster's files by the next one. All members are
      // restarted anyway: none has to show its certificates before.
      let resuming = InterruptedWork(input: input).stages(awaitingServed: false)
      guard resuming.isEmpty else { return input.plan(for: RestoreRequest.goal, resuming, findings: findings) }
    }
    // If one was interrupted before any member was stopped, the cluster may have served for days since.
    let losesData =
      records.isEmpty
      || input.hosts.contains { $0.isHealthy && ![.swapped, .done].contains(input.restoreProgress(of: $0)) }
    if losesData { findings.append(loss) }
    findings += withoutRoom + withoutQuota + clientFindings
    let id = records.first?.id ?? request.id
    var right: [String: [String]] = [:]
    let parts = input.hosts.map {
      HostComparison(input: input).difference(of: $0, right: &right[$0.host.name, default: []])
    }
    // If a member is down anyway, it gets what it lacks first; for one that serves, there are other commands.
    // But one that is still to be taken over is taken over by the restore.
    let isReadied = { (part: HostDifference) in !part.host.isHealthy || input.isAdopting(part.host) }
    for part in parts where !isReadied(part) && !part.orders.isEmpty {
      findings.append(
        Finding(
          .error, code: "restore.not-ready", host: part.host.host.name,
          what: "\(part.host.host.name) is not ready for a restore",
          why: "certificates are missing or must be replaced: "
            + "\(part.orders.map(\.role.rawValue).joined(separator: ", "))",
          fix: "fix that first: quorate apply, or quorate certs renew"))
    }
    guard parts.count == input.spec.hosts.count, !parts.isEmpty else {
      return input.plan(for: RestoreRequest.goal, [], findings: findings + [withoutSome(findings)].compactMap(\.self))
    }
    var stages: [Stage] = []
    func add(_ stage: Stage.ID, _ steps: (HostDifference) -> [Step]) {
      let hosts = parts.map { HostSteps($0, steps($0)) }.filter { !$0.steps.isEmpty }
      guard !hosts.isEmpty else { return }
      stages.append(Stage(id: stage, after: stages.map(\.id), rollout: .together, hosts: hosts))
    }
    // If one is done, all of them run: only the records are left to remove.
    if parts.contains(where: { input.restoreProgress(of: $0.host) == .done }) {
      add(.finishing) { input.restoreProgress(of: $0.host) == .done ? [] : recordOnly($0) + cleared($0, id) }
      return input.plan(for: RestoreRequest.goal, stages, findings: findings)
    }
    stages += parts.filter(isReadied).readying
    add(.preparing) { preparing($0, id) }
    // What runs a member may be out of date, as after an update of Quorate. That must not stand in a restore's way.
    add(.stopping) { part in
      ((FormerUnit(part.host)?.ending ?? []) + part.host.service.stop).map(Step.execute)
        + (isReadied(part) ? [] : part.service)
    }
    add(.restoring) { restoring($0, id) }
    let nodes = RestoredControlPlane(input: input)
    if let stage = nodes.stage(after: stages.map(\.id)) { stages.append(stage) }
    add(.finishing) { finishing($0, id) }
    stages = input.readers.restarting(in: stages, startingIn: nil)
    findings += nodes.findings
    findings += input.missingKey(for: stages).map { finding in
      var finding = finding
      finding.fix =
        "put it back; if it is lost, remove the reinstalled hosts from the configuration and restore without them, "
        + "create a new CA (quorate certs rotate-ca), and add them again: quorate member add NAME=ADDRESS"
      return finding
    }
    if losesData { stages = SnapshotFirst(input: input).before(stages, findings: &findings) }
    return input.plan(for: RestoreRequest.goal, stages, findings: findings)
  }

  /// Members that no configured host has, of a cluster with its quorum: they would continue next to the restored one,
  /// as another cluster with the same clients.
  private var othersServe: [Finding] {
    let facts = ClusterFacts(input.observation)
    // A member that says it is healthy has just read by a quorum (etcd's `/health`).
    guard facts.voters.contains(where: { facts.serves($0) }) else { return [] }
    let others = facts.voters.filter { facts.host(of: $0) == nil }
    // Fewer can do nothing by themselves.
    guard others.count >= ClusterFacts.quorum(of: facts.voters.count) else { return [] }
    let names = others.map(\.label).joined(separator: ", ")
    return [
      Finding(
        .error, code: "restore.others-serve",
        what:
          "the cluster has its quorum, and \(names) \(others.count == 1 ? "is" : "are") in it but not in the "
          + "configuration",
        why:
          "a restore stops only the members in the configuration; the others might continue as a cluster of their own",
        fix:
          "if they are gone, remove them first (quorate member remove NAME); otherwise add them to the configuration")
    ]
  }

  /// How to continue if hosts are gone for good.
  private func withoutSome(_ findings: [Finding]) -> Finding? {
    let gone = Set(findings.filter { $0.isOfConnection }.compactMap(\.host)).sorted()
    guard !gone.isEmpty, gone.count < input.spec.hosts.count else { return nil }
    let names = gone.joined(separator: ", ")
    return Finding(
      .note, code: "restore.without", what: "the cluster can be restored without \(names)",
      why: "every host in the configuration becomes a member, and no other",
      fix:
        "if they are gone for good, remove \(names) from the configuration (two members need `allowEvenMembers: "
        + "true`), restore, and add others afterwards: quorate member add NAME=ADDRESS")
  }

  /// The members that the restored cluster has.
  private var restoredMembers: String { input.spec.hosts.initialCluster }

  /// A restore that is continued must be the same one on every host.
  private var otherTerms: [Finding] {
    input.hosts.compactMap { host in
      guard let record = host.observed.restore(host.host.layout), input.restoreProgress(of: host) == .swapped,
        !isPrepared(record)
      else { return nil }
      let bump = record.bumpRevision.map { "--bump-revision \($0)" } ?? "no --bump-revision"
      return Finding(
        .error, code: "restore.other-terms", host: host.host.name,
        what: "\(host.host.name) was already restored with other options",
        why: "with \(bump), and the members \(record.members ?? restoredMembers)",
        fix: "continue with the same ones, or undo it: quorate restore --undo")
    }
  }

  /// Whether the data that was restored, in place by now or not, matches this request.
  private func isPrepared(_ record: RestoreRecord) -> Bool {
    record.bumpRevision == request.bumpRevision && (record.members ?? restoredMembers) == restoredMembers
  }

  private func preparing(_ part: HostDifference, _ id: String) -> [Step] {
    let host = part.host
    let layout = host.host.layout
    let before = host.observed.restore(layout)
    let isStale = input.restoreProgress(of: host) == .prepared && before.map { !isPrepared($0) } == true
    guard [.nothing, .begun].contains(input.restoreProgress(of: host)) || isStale else {
      // What follows needs it, and taking a snapshot of this member (`--from-member`) takes it away.
      return host.seen(layout.restoreScript).kind != .absent
        ? [] : [host.write(RestoreScript.bytes, to: layout.restoreScript, mode: 0o700)]
    }
    let owner = host.service.memberOwner ?? host.service.owner
    let record = RestoreRecord(
      id: id, token: input.identity.token, sha256: request.snapshot.sha256, revision: request.contents.revision,
      before: before.map(\.before) ?? host.observed.record(layout),
      hadData: before?.hadData ?? host.observed.hasData(layout), bumpRevision: request.bumpRevision,
      members: restoredMembers)
    var steps: [Step] = []
    if host.seen(layout.dataFolder).kind == .absent {
      steps.append(.makeFolder(path: layout.dataFolder, mode: 0o700, owner: owner))
    }
    if before != record { steps.append(host.write(record.json, to: layout.restoreRecord, mode: 0o600)) }
    steps.append(host.write(RestoreScript.bytes, to: layout.restoreScript, mode: 0o700))
    if isStale { steps.append(host.restoreScript("discard", id, "remove what was restored with other options")) }
    steps.append(
      .receive(
        SnapshotUpload(
          path: "\(layout.dataFolder)/quorate-restore-\(id).db", bytes: request.snapshot.bytes,
          sha256: request.snapshot.sha256)))
    steps.append(
      .execute(
        HostCommand(
          [
            "sh", layout.restoreScript, "prepare", layout.dataFolder, id,
          ] + host.toolArguments + [
            host.host.name, restoredMembers, input.identity.token, host.host.peerURL, "\(owner)",
            request.bumpRevision.map { "\($0)" } ?? "",
          ], timeoutSeconds: 1800, summary: "restore revision \(request.contents.revision) next to the data")))
    return steps
  }

  private func restoring(_ part: HostDifference, _ id: String) -> [Step] {
    // etcd reads the whole database when it starts: some 20 MiB a second, and less on a slow disk.
    let seconds = 180 + Int(request.contents.size >> 22)
    let aside =
      part.host.observed.hasRemains(part.host.host.layout) ? ", and keep the old data as member.before-\(id)" : ""
    let swap =
      input.restoreProgress(of: part.host) == .swapped
      ? [] : [part.host.restoreScript("swap", id, "put the restored data into place\(aside)")]
    let layout = part.host.host.layout
    return swap + recordOnly(part)
      + part.files.filter { $0.writes(layout.kubeadmConfiguration) } + part.startAfterStop
      + [.awaitHealth(endpoint: part.host.host.metricsEndpoint, seconds: seconds, restarted: false)]
  }

  private func finishing(_ part: HostDifference, _ id: String) -> [Step] {
    let host = part.host
    let path = host.host.layout.memberRecord
    let record = DesiredFile(
      path: path, mode: 0o600, owner: host.service.owner, content: .slot(Slot.record(of: host.host.name)))
    var planned = ObservedFile(kind: .regular, mode: 0o600, fingerprint: ObservedFile.planned)
    planned.content = host.seen(path).content
    return [
      .etcd(.compare(revision: request.contents.revision + (request.bumpRevision ?? 0))),
      .write(FileChange(file: record, seen: planned, reasons: ["cluster id and member id"])),
    ] + cleared(part, id)
  }

  /// The member's record of the new cluster, as far as it is known.
  private func recordOnly(_ part: HostDifference) -> [Step] {
    part.files.filter { $0.writes(part.host.host.layout.memberRecord) }
  }

  /// Removes what is left of the restore; the earlier data stays.
  private func cleared(_ part: HostDifference, _ id: String) -> [Step] {
    let layout = part.host.host.layout
    let planned = ObservedFile(kind: .regular, mode: 0o600, fingerprint: ObservedFile.planned)
    return [
      part.host.restoreScript("finish", id, "keep what was there before"),
      .remove(path: layout.restoreScript, seen: planned, reasons: ["the restore is done"]),
      .remove(path: layout.restoreRecord, seen: planned, reasons: ["the restore is done"]),
    ]
  }

  /// What would be lost.
  private var loss: Finding {
    let revision = request.contents.revision
    let known = input.observation.members.compactMap(\.status?.revision).max()
    let why =
      known.map { newest in
        // A store in which nothing was written yet answers that it is at 1, and its database says 0.
        let missing = newest - max(revision, 1)
        return missing > 0
          ? "the members are at revision \(newest): \(missing) of their changes "
            + "\(missing == 1 ? "is" : "are") not in the snapshot"
          : "the members are at revision \(newest)"
      } ?? "no member reports its revision"
    return Finding(
      .warning, code: "restore.loss", what: "everything written after revision \(revision) is lost", why: why,
      fix: "the members' current data is kept next to the restored data, and Quorate never removes it")
  }

  /// A snapshot of a newer etcd cannot be read by an older one; one of two minor versions before is not upgraded at once.
  private var versionFindings: [Finding] {
    guard let text = request.contents.clusterVersion, let from = Version(text),
      let to = input.hosts.first?.etcdVersion, from.major == to.major, from.minor > to.minor
    else { return [] }
    return [
      Finding(
        .error, code: "restore.version",
        what: "the snapshot is from etcd \(from.major).\(from.minor), and the members are \(to.minorText)",
        why: "an older etcd does not read the data of a newer one",
        fix:
          "set the snapshot's version (kubernetesVersion or etcd.version), and apply it when the restore is done")
    ]
  }
}

extension [HostDifference] {
  /// What runs the members, certificates and folders, on hosts that may have been reinstalled, or are adopted:
  /// the cluster's own files come with the data. Meanwhile, no member may be started without its data.
  var readying: [Stage] {
    var stages: [Stage] = []
    let service = filter { !$0.service.isEmpty }
    if !service.isEmpty {
      stages.append(
        Stage(
          id: .service, after: [], rollout: .together,
          hosts: service.map {
            HostSteps($0, ($0.host.isHealthy ? [] : $0.host.service.stop.map(Step.execute)) + $0.service)
          }))
    }
    let files = filter { !$0.orders.isEmpty }
    if !files.isEmpty {
      var stage = Stage(
        id: .files, after: stages.map(\.id), rollout: .together, certificates: files.flatMap(\.orders),
        hosts: files.map { part in
          let layout = part.host.host.layout
          let own = part.files.filter { !$0.writes(layout.memberRecord) && !$0.writes(layout.kubeadmConfiguration) }
          return HostSteps(part, part.folders + own + part.leftovers)
        })
      stage.keeping = files.keeping
      stages.append(stage)
    }
    return stages
  }
}

extension Step {
  /// Whether it replaces a member's data with the restored data (`restore.sh`, `swap`).
  package var exchangesData: Bool {
    if case .execute(let command) = self { command.arguments.dropFirst(2).first == "swap" } else { false }
  }
}

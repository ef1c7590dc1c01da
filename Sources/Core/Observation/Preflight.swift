/// The errors and warnings about the hosts that do not depend on plugins.
struct Preflight {
  let spec: ClusterSpec
  private let observed: [String: ObservedHost]
  /// The members' answers, whichever side asked them.
  private let members: ClusterObservation
  let identity: ClusterIdentity

  /// Hosts whose members join, or join again: they are expected to have no data.
  let joining: Set<String>

  init(
    spec: ClusterSpec, observed: [String: ObservedHost], members: ClusterObservation = ClusterObservation(members: []),
    identity: ClusterIdentity, joining: Set<String> = []
  ) {
    self.joining = joining
    self.spec = spec
    self.observed = observed
    self.members = members
    self.identity = identity
  }

  /// Everything that was found, host by host.
  var findings: [Finding] {
    sameMachines + spec.hosts.flatMap { host in observed[host.name].map { findings(host, $0) } ?? [] }
  }

  /// Two entries that turn out to be one machine with one root.
  private var sameMachines: [Finding] {
    var first: [String: String] = [:]
    var findings: [Finding] = []
    for host in spec.hosts {
      guard let seen = observed[host.name], let machine = seen.machineID, !machine.isEmpty else { continue }
      let key = [machine, seen.hostKeyFingerprint ?? "", host.layout.root].joined(separator: "|")
      if let other = first[key] {
        findings.append(
          Finding(
            .error, code: "hosts.same-machine", host: host.name, what: "\(other) and \(host.name) are one machine",
            why: "both have the machine id \(machine)\(seen.hostKeyFingerprint == nil ? "" : " and the same host key")",
            fix:
              "correct the address of one of them, or give each a `root` of its own; if one is a clone of the other, renew "
              + "its id: rm /etc/machine-id && systemd-machine-id-setup && reboot"))
      } else {
        first[key] = host.name
      }
    }
    return findings
  }

  /// A member of a founded cluster whose data is gone. Under a kubelet nothing keeps it from starting empty. If
  /// the member was removed, that is the finding.
  static func lostData(_ host: HostSpec, _ seen: ObservedHost) -> Finding? {
    if let removed = seen.removal(host.layout)?.finding(on: host.name) { return removed }
    guard let record = seen.record(host.layout), record.isFounded, !seen.hasData(host.layout),
      DataMount(host: host, seen: seen).missing == nil
    else { return nil }
    if DataMount(host: host, seen: seen).isUnknown {
      return Finding(
        .error, code: .memberDataUnreadable, host: host.name,
        what: "it is unknown whether the disk for etcd's data is mounted",
        why: "`df` failed or timed out on the host, and \(host.layout.dataFolder) shows no data",
        fix: "check the disk on the host (findmnt, dmesg), then run quorate apply")
    }
    if let folder = seen.closedDataFolder(host.layout) {
      return Finding(
        .error, code: .memberDataUnreadable, host: host.name, what: "\(folder) cannot be read",
        why: "the user \(seen.user ?? "") has no access to it, so the state of the member's data is unknown",
        fix: "give that user the folder and everything in it (chown -R), then run quorate apply")
    }
    if let error = seen.dataReadError {
      return Finding(
        .error, code: .memberDataUnreadable, host: host.name, what: "\(host.layout.walFolder) cannot be read",
        why: "\(error), so the state of the member's data is unknown",
        fix: "check the disk on the host (dmesg), then run quorate apply. If it is broken for good: quorate member "
          + "replace \(host.name) NAME=ADDRESS")
    }
    if let folder = seen.formerDataFolder(host.layout) {
      return Finding(
        .error, code: .memberDataLost, host: host.name,
        what: "\(host.layout.dataFolder) holds no data: the member was started with \(folder)",
        why: "the `dataFolder` in the configuration has changed since",
        fix: "quorate apply moves the data, one member at a time")
    }
    let place =
      seen.hasRemains(host.layout)
      ? "\(host.layout.walFolder) holds no log" : "\(host.layout.dataFolder) is empty"
    return Finding(
      .error, code: .memberDataLost, host: host.name, what: "the member has lost its data: \(place)",
      why:
        "it was a member of cluster \(record.clusterID ?? ""); started like this, it would vote without knowing its "
        + "earlier votes",
      fix:
        "if the others are a quorum, quorate apply removes the member and adds it again as a learner; do not start it "
        + "as it is")
  }

  /// The probe that reads whose data a host has.
  static let ownerID = "core:data-owner"

  /// Data that another host's record claims: disks or folders were mixed up. An id that no record has proves nothing,
  /// because a member that joins gets its record last.
  static func otherData(
    _ host: HostSpec, among hosts: [HostSpec], _ observed: [String: ObservedHost], _ members: ClusterObservation
  ) -> Finding? {
    guard let seen = observed[host.name], seen.restore(host.layout) == nil,
      let own = seen.record(host.layout)?.memberID,
      let id = members[host.name]?.memberID
        ?? SurvivorData(host: host.name, looked: seen.answers.output(ownerID) ?? "").memberID,
      id.description != own,
      let owner = hosts.first(where: { observed[$0.name]?.record($0.layout)?.memberID == id.description })
    else { return nil }
    return Finding(
      .error, code: .memberOtherData, host: host.name,
      what: "\(host.layout.dataFolder) holds the data of \(owner.name), not of \(host.name)",
      why: "the data is that of the member \(id), but \(host.layout.memberRecord) says \(own)",
      fix: "stop the member if it runs, and put the host's own data back (is the right disk mounted?); then run "
        + "quorate apply. If that data is gone: quorate member rebuild \(host.name)")
  }

  /// Data on a host that has no record of a member.
  ///
  /// - Parameter isServed: Whether members on other hosts serve: the cluster then does not need this data.
  static func unrecordedData(_ host: HostSpec, _ seen: ObservedHost, isServed: Bool) -> Finding {
    let folder = host.layout.dataFolder
    let aside = "mv \(ShellWord.quoted(folder + "/member")) \(ShellWord.quoted(folder + "/member.old"))"
    let mayBeNeeded = !isServed && seen.hasData(host.layout) && seen.removal(host.layout)?.members.isEmpty != false
    return Finding(
      .error, code: .dataForeign, host: host.name,
      what: "\(folder) holds the data of a member that Quorate has no record of",
      why: "the host may have been reinstalled or reset, or the data may be another cluster's; it is never overwritten",
      fix: (mayBeNeeded
        ? "if it is this cluster's data, bring the cluster back from it: quorate restore --from-member. Otherwise "
        : "")
        + "check the host's address; if no etcd uses the data, set it aside on the host: \(aside)")
  }

  /// A data disk that is short of space.
  ///
  /// - Parameter needed: The free space below which it is reported, in bytes.
  static func littleRoom(_ host: HostSpec, _ seen: ObservedHost, needed: Int) -> Finding? {
    guard let free = seen.freeBytes, free < needed else { return nil }
    return Finding(
      .warning, code: .hostDisk, host: host.name,
      what: "\(free >> 20) MiB are free on the disk of etcd's data (\(host.layout.dataFolder))",
      why: "etcd's default quota is 2 GiB, its log grows by 64 MiB at a time, and it exits when it cannot write",
      fix: "free some space, or set dataFolder to another disk")
  }

  /// A restore that was interrupted on a host.
  static func unfinishedRestore(_ host: HostSpec, _ seen: ObservedHost) -> Finding? {
    guard let restore = seen.restore(host.layout) else {
      guard seen.answers.file(host.layout.restoreRecord).kind == .regular else { return nil }
      return Finding(
        .error, code: "restore.unfinished", host: host.name,
        what: "a restore was started here, and its state is unknown",
        why: "\(host.layout.restoreRecord) is damaged, or a newer version of Quorate wrote it",
        fix: "use the version that started the restore. If the file is damaged, check which data is in "
          + "\(host.layout.dataFolder), then move the file away")
    }
    return Finding(
      .error, code: "restore.unfinished", host: host.name, what: "a restore was started here, but not finished",
      why: "\(host.layout.restoreRecord) says so: revision \(restore.revision), checksum \(restore.sha256.prefix(12))…",
      fix:
        "finish it with the same snapshot (quorate restore FILE\(restore.options)), or go back: quorate restore --undo")
  }

  /// A member that was made for another service manager than the configured one, according to its host's record. Both
  /// would start it, on the same data and ports: `apply` must not move it from one to the other. If nothing was
  /// started there yet, it is only worth knowing: the finding is a warning.
  static func otherServiceManager(_ spec: ClusterSpec, _ host: HostSpec, _ seen: ObservedHost) -> Finding? {
    let wanted = spec.serviceManager.plugin
    guard let record = seen.record(host.layout), let manager = record.serviceManager, manager != wanted,
      manager != spec.memberRunner
    else { return nil }
    guard record.isFounded || seen.hasData(host.layout) else {
      return Finding(
        .warning, code: "host.prepared-otherwise", host: host.name,
        what: "the host was prepared for the service manager \(manager), but no member was started there",
        why: "the files for \(manager) stay where they are", fix: "remove them if nobody needs them")
    }
    return Finding(
      .error, code: .memberOtherServiceManager, host: host.name,
      what: "the member is run by \(manager), but the configuration says \(wanted)",
      why: "a member is not moved from one service manager to another: both would start it, on the same data",
      fix: "set serviceManager back to {plugin: \(manager)}, with the manifest writer that goes with it")
  }

  /// A host that was to be adopted, but whose data is not known to be the cluster's: another member answers there, or
  /// none confirms it.
  private func unadoptable(_ host: HostSpec) -> Finding? {
    let own = members[host.name]?.clusterID
    // A restore makes a cluster that has no id yet.
    let wanted = identity.clusterID ?? spec.adopted?.clusterID ?? ""
    let isListed = members.members.compactMap(\.memberList).contains { list in
      list.header.clusterID.description == wanted
        && list.members.contains { member in
          member.peerURLs.contains(host.peerURL)
            || member.name == host.name && member.peerURLs.contains { EtcdURL.hasName($0, port: host.ports.peer) }
        }
    }
    if let own, own.description != wanted {
      return Finding(
        .error, code: .dataForeign, host: host.name,
        what: "the host's member is in the cluster \(own), but you are adopting \(wanted)",
        why: "Quorate never mixes up two clusters", fix: "correct the host's address, or adopt that cluster separately")
    }
    guard !isListed else { return nil }
    return Finding(
      .error, code: .dataForeign, host: host.name,
      what: "\(host.layout.dataFolder) holds data, but no member of the cluster \(wanted) lists \(host.peerURL)",
      why: "it may be another cluster's, and is never overwritten",
      fix: "start the members that are down, and check that they answer: etcdctl member list")
  }

  private func findings(_ host: HostSpec, _ seen: ObservedHost) -> [Finding] {
    let layout = host.layout
    let record = seen.record(layout)
    // To etcd, a database without a log is not data, but it may be all that someone has left.
    let hasData = seen.hasData(layout) || seen.hasDatabase(layout)
    var findings: [Finding] = []
    func add(_ severity: Finding.Severity, _ code: String, _ what: String, _ why: String, _ fix: String) {
      findings.append(Finding(severity, code: code, host: host.name, what: what, why: why, fix: fix))
    }
    if hasData, record == nil, spec.adopted != nil, seen.restore(layout) == nil {
      if let foreign = unadoptable(host) { findings.append(foreign) }
    } else if hasData, record == nil, seen.restore(layout) == nil {
      let isServed = members.members.contains { $0.host != host.name && $0.health.isHealthy }
      findings.append(Self.unrecordedData(host, seen, isServed: isServed))
    }
    let serves = members[host.name]?.health.isHealthy == true
    if let unmounted = DataMount(host: host, seen: seen).finding(serves: serves) { findings.append(unmounted) }
    if let restore = Self.unfinishedRestore(host, seen) { findings.append(restore) }
    if let other = Self.otherServiceManager(spec, host, seen) { findings.append(other) }
    let lost = Self.lostData(host, seen) ?? Self.otherData(host, among: spec.hosts, observed, members)
    if let lost, !joining.contains(host.name), identity.apart[host.name] == nil {
      findings.append(lost)
    }
    if identity.phase == .existing, record == nil, !hasData, !joining.contains(host.name) {
      add(
        .error, "member.not-joined", "the cluster exists, but this host is not a member of it",
        "a new member joins an existing cluster as a learner, and no member returned the member list",
        "bring the cluster's members back first: see `quorate health`"
          + (spec.adopted == nil
            ? "" : "; if the cluster that `adopted` names is gone for good, remove `adopted` from the configuration"))
    }
    findings += networkFindings(host, seen)
    if let offset = seen.clockOffsetSeconds, abs(offset) > 2 {
      let amount = "\(Int(abs(offset).rounded())) s \(offset > 0 ? "ahead of" : "behind") this machine's"
      // Certificates are backdated by five minutes (kubeadm `CertificateBackdate`).
      add(
        abs(offset) > 240 ? .error : .warning, FindingCode.hostClock.rawValue, "the host's clock is \(amount)",
        "members and certificates rely on clocks that agree", "set up time synchronisation (chrony) on the host")
    }
    // What a plan's steps need is asked for with them (DiskRoom).
    if let full = Self.littleRoom(host, seen, needed: 2 << 30) { findings.append(full) }
    return findings
  }
}

extension ObservedHost {
  /// Whether the member's data is known to be gone, as opposed to unmounted, unreadable or in another folder.
  func hasLostData(_ host: HostSpec) -> Bool {
    Preflight.lostData(host, self)?.code == FindingCode.memberDataLost.rawValue && formerDataFolder(host.layout) == nil
  }
}

extension [Finding] {
  /// Drops a service manager's finding that a member does not run if others give the cause: it would advise a plain start.
  func besidesCauses(_ others: [Finding]) -> [Finding] {
    let causes: [Finding.Subject] = [.member(.lostData), .member(.paused), .host(.unmounted)]
    return filter { finding in
      let known = others.filter { $0.host == finding.host && causes.contains($0.subject) }.map(\.subject)
      return switch finding.subject {
      case .member(.notRunning): known.isEmpty
      // A member that had to be killed when it was paused counts as failed.
      case .member(.failing): !known.contains(.member(.paused))
      case .member(.refused): !known.contains(.host(.unmounted))
      default: true
      }
    }
  }

  /// Replaces the fixes that propose `quorate apply`, which is refused until a restore is finished or undone.
  func duringRestore(fix: String) -> [Finding] {
    let fixedByApply: [FindingCode] = [
      .memberNotRunning, .memberUnsupervised, .memberDataLost, .memberDataUnreadable, .memberOtherData, .hostUnmounted,
      .etcdNoLeader,
      .etcdQuorumLost, .etcdMembersUnknown, .etcdMemberSilent, .etcdMemberUnhealthy, .etcdMemberUnreachable,
      .etcdMemberNotConfigured, .etcdMemberPeerURL,
    ]
    return map { finding in
      var finding = finding
      if !finding.fix.isEmpty, fixedByApply.contains(where: { $0.rawValue == finding.code }) { finding.fix = fix }
      return finding
    }
  }

  /// The same for a service manager's findings, if a restore is under way on their host.
  func besidesRestore(_ restore: RestoreRecord?) -> [Finding] {
    restore == nil ? self : duringRestore(fix: "finish the restore, or undo it: either starts the member")
  }
}

internal import QuorateCore

/// What the members say of themselves and of each other. Most of it is a symptom of another cause.
struct RaftCauses {
  let watch: ClusterWatch

  var all: [Cause] {
    [noLeader, elections].compactMap(\.self) + lag + reads + releases + watch.members.flatMap(logged)
  }

  private var noLeader: Cause? {
    let alone = watch.members.filter { $0.metrics?.known.hasLeader == false }
    guard !alone.isEmpty else { return nil }
    return Cause(
      kind: .noLeader, hosts: alone.map(\.name), what: "there is no leader, so writes fail",
      evidence: ["none was known at the end of the watch"],
      limit: "more than half of the members must reach each other",
      fix: "bring back the members that are missing; see their logs")
  }

  /// etcd's own alert takes four changes in 15 minutes. A leader that hands over, as before a restart, does not count.
  private var elections: Cause? {
    // Term 2 is a new cluster's first.
    let recent = watch.elections.filter {
      !$0.isTransfer && $0.election.term != 2 && $0.election.time > watch.now.advanced(bySeconds: -900)
    }
    let meanwhile = watch.members.compactMap { $0.rise(of: "etcd_server_leader_changes_seen_total") }.max() ?? 0
    guard recent.count >= 4 || meanwhile >= 2 else { return nil }
    let times = recent.suffix(6).map { String($0.election.time.text.dropFirst(11).prefix(8)) }
    return Cause(
      kind: .elections, hosts: [], what: "the leader changes often, and each election stops writes",
      evidence: (recent.isEmpty
        ? [] : ["\(recent.count) elections in 15 minutes, the last at \(times.joined(separator: ", ")) UTC"])
        + (meanwhile > 0 ? ["\(meanwhile.wholeText) while it was watched"] : []),
      limit: "3 in 15 minutes",
      fix: "nothing that was measured now explains them. Look at what disks, network and processors did at those times")
  }

  /// Readings are not taken at the same moment, so a member's last one is compared with the leader's first.
  private var lag: [Cause] {
    guard let committed = watch.leader?.earlier?["etcd_server_proposals_committed_total"] else { return [] }
    return watch.members.compactMap { member in
      guard let applied = member.metrics?["etcd_server_proposals_applied_total"], applied > 0, applied < committed
      else {
        return nil
      }
      return Cause(
        kind: .lag, hosts: [member.name], what: "the member lags behind the leader",
        evidence: [
          "at the end it still lacked \((committed - applied).wholeText) entries that the leader had at the start"
        ],
        limit: "reads from it wait until it has caught up",
        fix: "if it has just started, wait. Otherwise check its disk and its network; a restart does not help",
        weight: committed - applied)
    }
  }

  /// Clients that read much, while requests are slow.
  private var reads: [Cause] {
    watch.members.compactMap { member in
      guard let seconds = member.activity?.seconds, let slow = member.rise(of: "etcd_server_slow_apply_total"),
        let sent = member.rise(of: "etcd_network_client_grpc_sent_bytes_total"), slow >= 2, sent / seconds >= 20e6
      else { return nil }
      return Cause(
        kind: .largeReads, hosts: [member.name], what: "clients read large amounts of data",
        evidence: [
          "etcd sent them \((sent / seconds).whole.bytesText) a second",
          "\(slow.wholeText) requests took longer than 100 ms",
        ], limit: "20 MB a second, if requests are slow",
        fix: "find the client that lists so much: etcd's log names the keys, and kube-apiserver's audit log the user",
        weight: sent)
    }
  }

  private var releases: [Cause] {
    Dictionary(grouping: watch.members) { $0.known?.version.flatMap { Version($0) } }.compactMap { version, members in
      guard let version, let fault = FaultyRelease.of(version) else { return nil }
      return Cause(
        kind: .faultyRelease, hosts: members.map(\.name), what: "etcd \(version) has a known fault",
        evidence: [fault.why],
        fix: "upgrade to etcd \(fault.successor)")
    }
  }

  /// The warnings of the last minute.
  private func logged(by member: WatchedMember) -> [Cause] {
    let since = watch.now.advanced(bySeconds: (member.target.clockOffset ?? 0).whole - 60)
    let recent = member.log?.warnings.filter { $0.time >= since }.map(\.warning) ?? []
    func line(_ warning: MemberLogLines.Warning) -> String? {
      let count = recent.count { $0 == warning }
      return count == 0 ? nil : "\(warning.text) (\(count == 1 ? "once" : "\(count) times"))"
    }
    var causes: [Cause] = []
    if recent.count(where: { $0 == .badCertificate }) >= 5 {
      causes.append(
        Cause(
          kind: .certificates, hosts: [member.name], what: "etcd refuses certificates, or its own is refused",
          evidence: line(.badCertificate).map { ["in the last minute, \($0)"] } ?? [],
          fix: "its log names the other end. Check for certificates that have expired: quorate certs check"))
    }
    let others = MemberLogLines.Warning.allCases.filter { $0 != .badCertificate }.compactMap(line)
    // A healthy member logs one now and then.
    if recent.count(where: { $0 != .badCertificate }) >= 5 {
      causes.append(
        Cause(
          kind: .warnings, hosts: [member.name], what: "etcd logged warnings in the last minute", evidence: others,
          fix: "nothing that was measured explains them. Its log names the requests; large lists are the usual reason",
          weight: Double(recent.count { $0 != .badCertificate })))
    }
    return causes
  }
}

/// The cluster according to the hosts' records: whether it was founded, its token and id.
struct ClusterIdentity: Sendable, Hashable {
  /// Founded or not. One founded record decides: the cluster's data exists somewhere.
  var phase: MemberPhase
  /// The token, read back or new.
  var token: String
  /// The cluster id, once founded.
  var clusterID: String?
  /// The clusters whose place it took by restores, for the records of hosts that have none yet.
  var formerClusters: [FormerCluster]?
  /// The hosts that hold a member of another cluster, by name: they have no say in this one.
  var apart: [String: MemberRecord]
  /// Records that contradict each other or the configuration.
  var findings: [Finding]

  /// Reads the hosts' records.
  ///
  /// - Parameters:
  ///   - spec: The configuration.
  ///   - records: The record of each host that has one, by host name.
  ///   - newToken: The token of a cluster that no record knows.
  ///   - isRestoring: Whether a restore is under way: the records are still to change.
  ///   - resetting: The hosts that are to be without etcd: what the others' records say counts.
  init(
    spec: ClusterSpec, records: [String: MemberRecord], newToken: String, isRestoring: Bool = false,
    resetting: Set<String> = []
  ) {
    var findings: [Finding] = []
    for host in spec.hosts {
      guard let record = records[host.name] else { continue }
      let path = host.layout.memberRecord
      if record.cluster != spec.name {
        findings.append(
          Finding(
            .error, code: .hostOtherCluster, host: host.name,
            what: "the host belongs to the cluster \(record.cluster), not to \(spec.name)", why: "\(path) says so",
            fix: "correct metadata.name or the host's address"))
      } else if record.member != host.name {
        findings.append(
          Finding(
            .error, code: .hostOtherMember, host: host.name,
            what: "the host is the member \(record.member), not \(host.name)", why: "\(path) says so",
            fix: "correct the host's name or address"))
      }
    }
    let own = records.filter { name, record in
      record.cluster == spec.name && spec.hosts.contains { $0.name == name }
    }
    let apart = isRestoring ? [:] : Self.apart(own, resetting)
    let known = spec.hosts.compactMap { apart[$0.name] == nil ? own[$0.name] : nil }
    let tokens = Set(known.map(\.token))
    let ids = Set(known.compactMap(\.clusterID))
    if tokens.count > 1 || ids.count > 1 {
      let each = Dictionary(grouping: spec.hosts.map(\.name).filter { apart[$0] == nil && own[$0] != nil }) { name in
        (ids.count > 1 ? own[name]?.clusterID : own[name]?.token) ?? "no id yet"
      }
      let names = each.sorted { $0.key < $1.key }.map { "\($0.key) (\($0.value.joined(separator: ", ")))" }
      findings.append(
        Finding(
          .error, code: .clusterSplit,
          what: "the hosts' records name more than one cluster: \(names.joined(separator: ", "))",
          why: "members of two clusters can never form one",
          fix:
            "find out which hosts hold the data you need, and remove etcd from all the others at once; their data is "
            + "kept: quorate reset --hosts NAME…"))
    }
    // An adopted cluster has no record until the first host has one.
    let adopted = ids.isEmpty ? spec.adopted : nil
    phase = ids.isEmpty && adopted == nil ? .founding : .existing
    token = known.first?.token ?? adopted?.token ?? newToken
    clusterID = ids.sorted().first ?? adopted?.clusterID
    formerClusters = known.compactMap(\.formerClusters).first
    self.apart = apart
    self.findings = findings
  }

  /// Those whose cluster was replaced by a restore while they were out. When hosts are reset, also those whose
  /// cluster differs from all others': no restore is known there.
  private static func apart(_ records: [String: MemberRecord], _ resetting: Set<String>) -> [String: MemberRecord] {
    let former = Set(records.values.flatMap { $0.formerClusters ?? [] }.map(\.clusterID))
    let isLeft = { (record: MemberRecord) in record.clusterID.map(former.contains) == true }
    let rest = records.filter { !resetting.contains($0.key) && !isLeft($0.value) }.values
    let token = rest.contains(where: \.isFounded) && Set(rest.map(\.token)).count == 1 ? rest.first?.token : nil
    return records.filter { name, record in
      isLeft(record) || token != nil && record.token != token && resetting.contains(name)
    }
  }

  /// When a restore replaced the cluster of a host's member; nil: no restore is known.
  func restoredWithout(_ host: String) -> String? {
    formerClusters?.first { $0.clusterID == apart[host]?.clusterID }?.restoredAt
  }

  /// The findings about hosts with a member of another cluster.
  ///
  /// - Parameter joining: Hosts that the configuration's file may not have yet.
  func apartFindings(_ spec: ClusterSpec, joining: [String] = []) -> [Finding] {
    spec.hosts.compactMap { host in
      guard let record = apart[host.name] else { return nil }
      let new = clusterID ?? token
      let isListed = !joining.contains(host.name)
      let isPlain = host == HostSpec(name: host.name, address: host.address, beside: spec.hosts)
      return Finding(
        .error, code: .clusterLeftBehind, host: host.name,
        what: "\(host.name) holds a member of the cluster \(record.clusterID ?? record.token), "
          + (restoredWithout(host.name).map { "which was restored on \($0) without this host, and is now \(new)" }
            ?? "but the others belong to \(new)"),
        why: "its data belongs to the old cluster, and cannot become part of another one",
        fix: (isListed || isPlain ? "" : "add the host to the configuration, then ")
          + "remove that member from it, which keeps its data: quorate reset --hosts \(host.name)"
          + (isListed || !isPlain ? "" : "=\(host.address)") + "; then run the same command again")
    }
  }

  /// Checks whether the cluster exists although no record says so, because the run that founded it ended before it
  /// wrote them. With other hosts or addresses than it has, or if one of its members has lost its data, founding
  /// again would make a second cluster next to it.
  ///
  /// - Parameters:
  ///   - observed: What was seen of the hosts.
  ///   - facts: What the members answered.
  mutating func recognizeCluster(_ spec: ClusterSpec, _ observed: [String: ObservedHost], _ facts: ClusterFacts) {
    let isOurs = { (host: HostSpec) in observed[host.name]?.record(host.layout)?.cluster == spec.name }
    let isEmpty = { (host: HostSpec) in observed[host.name].map { !$0.hasData(host.layout) } ?? false }
    guard phase == .founding, spec.hosts.contains(where: isOurs) else { return }
    // Founding members know each other's names before any of them has started. One that has started tells the cluster
    // its client address (etcd `cluster_util.go`, `isMemberBootstrapped`), and that takes a quorum.
    let list = facts.clusterIDs.count == 1 ? facts.list ?? [] : []
    if let id = facts.clusterID, list.contains(where: { !$0.clientURLs.isEmpty }) {
      let members = Set(list.flatMap(\.peerURLs).map(ClusterFacts.plain))
      let hasLostData = list.contains { member in
        !member.clientURLs.isEmpty && spec.hosts.contains { $0.name == facts.host(of: member)?.host && isEmpty($0) }
      }
      guard members != Set(spec.hosts.map { ClusterFacts.plain($0.peerURL) }) || hasLostData else { return }
      (phase, clusterID) = (.existing, id.description)
    } else if !spec.hosts.contains(where: { observed[$0.name]?.restore($0.layout) != nil }),
      let member = spec.hosts.first(where: { isOurs($0) && !isEmpty($0) })
    {
      // Every host has its record before the first member starts.
      let new = spec.hosts.filter { isEmpty($0) && observed[$0.name]?.record($0.layout) == nil }.map(\.name)
      let begun = observed[member.name]?.initialCluster(member.layout) ?? [:]
      let moved = spec.hosts.compactMap { host -> String? in
        guard let url = begun[host.name], ClusterFacts.plain(url) != ClusterFacts.plain(host.peerURL) else {
          return nil
        }
        return "\(host.name) at \(url.split(separator: "/").last ?? "?")"
      }
      guard !new.isEmpty || !moved.isEmpty else { return }
      let other =
        moved.isEmpty
        ? "that \(new.joined(separator: ", ")) was never part of"
        : "that was created with other addresses: \(moved.joined(separator: ", "))"
      findings.append(
        Finding(
          .error, code: .clusterHalfFounded, host: member.name,
          what: "\(member.name) has data of a cluster \(other)",
          why: "no member of that cluster serves, and creating it again would make a second one",
          fix: "put back the hosts and addresses it was created with, and run quorate apply. To start over instead: "
            + "quorate reset, which keeps the data; then move that data aside, and run quorate apply"))
    }
  }
}

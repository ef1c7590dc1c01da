/// Members that are somewhere else than the configuration says: their data in another folder, or at another address.
struct MemberMoves: Sendable {
  /// Data that is to be moved on its own host.
  struct Data: Sendable, Hashable {
    /// The data folder that the member has now.
    var folder: String
    /// Ends the member there.
    var stop: [HostCommand]
  }

  /// By host, the data that is to come into the configuration's folder.
  var data: [String: Data] = [:]
  /// The hosts whose former data folder is on a disk that is not mounted.
  var unmounted: Set<String> = []
  /// The hosts whose member's data is not lost, although the configuration's folder has none.
  var elsewhere: Set<String> { unmounted.union(data.keys) }
  /// The hosts that the cluster's list of members has at another peer URL.
  var addresses: Set<String> = []
  /// Those of them that are listed by a DNS name, as in an adopted cluster. They stay where they are, and only their URL
  /// changes.
  var named: Set<String> = []
  /// The hosts whose members cannot be asked before they are restarted, since clients reach them elsewhere: they come first.
  var unasked: Set<String> = []
  /// What forbids to move them.
  var findings: [Finding] = []

  /// Notes who is reached at another address than the configuration's.
  ///
  /// Members are asked for their addresses; if none answers, the files show the ones they were started with. Members
  /// find each other at their old addresses while one moves at a time: etcd's guide to runtime reconfiguration
  /// changes one URL, restarts that member, and continues with the next (etcd.io/docs, "Update advertise peer URLs").
  mutating func findAddresses(_ spec: ClusterSpec, _ facts: ClusterFacts, _ observed: [String: ObservedHost]) {
    var moving: Set<String> = []
    for host in spec.hosts {
      let member = facts.member(on: host.name)
      guard member?.hasStarted != false else { continue }
      let flags = observed[host.name]?.memberFlags(host.layout) ?? [:]
      // One that clients reach elsewhere cannot be asked before it is restarted, and counts as down until then.
      let isAsked = facts.observation[host.name]?.memberID != nil
      if !isAsked, let url = flags["advertise-client-urls"], !EtcdURL.hasName(url, port: host.ports.client),
        ClusterFacts.plain(url) != ClusterFacts.plain(host.clientURL)
      {
        moving.insert(host.name)
      }
      let file = flags["initial-advertise-peer-urls"]
      guard let known = member?.peerURLs ?? (facts.list == nil ? file.map { [$0] } : nil) else { continue }
      if !known.map(ClusterFacts.plain).contains(ClusterFacts.plain(host.peerURL)) { addresses.insert(host.name) }
      if known.count == 1, EtcdURL.hasName(known[0], port: host.ports.peer) { named.insert(host.name) }
    }
    moving.formUnion(addresses.subtracting(named))
    unasked = moving
    let staying = spec.hosts.count - moving.count
    guard moving.count > 1, staying < ClusterFacts.quorum(of: spec.hosts.count) else { return }
    let names = spec.hosts.map(\.name).filter(moving.contains)
    findings.append(
      Finding(
        .error, code: "etcd.addresses",
        what: "\(names.joined(separator: ", ")) cannot all change address or port at once",
        why:
          "members find each other by the addresses that they know; with only \(staying) of \(spec.hosts.count) where "
          + "they were, the cluster is down",
        fix:
          "put the old address and ports back for all of them but one, run quorate apply, then change the next; if the "
          + "hosts no longer have their old addresses, recreate the cluster from one member's data: quorate restore "
          + "--from-member \(names.first ?? "NAME")"))
  }
}

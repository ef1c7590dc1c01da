internal import QuorateCore

/// What is wrong between the members.
struct NetworkCauses {
  let watch: ClusterWatch

  /// The links between hosts on which etcd runs. Nothing listens on the others. A bad network may also keep this
  /// machine from a host, so that one counts if a member reaches it.
  private var links: [PeerLink] {
    watch.links.filter { link in
      guard watch[link.from]?.target.process != nil, let to = watch[link.to]?.target else { return false }
      return to.process != nil || to.failure != nil && watch.links(to: link.to).contains { $0.fault == nil }
    }
  }

  private func reverse(of link: PeerLink) -> PeerLink? { links.first { ($0.from, $0.to) == (link.to, link.from) } }

  var all: [Cause] { [partition, delay, loss].compactMap(\.self) }

  private var partition: Cause? {
    let cut = links.filter { $0.fault != nil }
    guard !cut.isEmpty else { return nil }
    let isOneWay = cut.allSatisfy { reverse(of: $0)?.roundTrip != nil }
    let ports = Set(cut.compactMap { watch[$0.to]?.target.peer?.port }).sorted().map { "\($0)" }
    return Cause(
      kind: .partition, hosts: blamed(for: cut, among: links),
      what: "members cannot connect to each other" + (isOneWay ? ", in one direction" : ""),
      evidence: cut.map { "\($0.name): \($0.fault ?? "")" }, limit: "each member must reach every other one",
      fix:
        "allow TCP port \(ports.joined(separator: " and ")) between all members, in both directions: check firewalls, "
        + "security groups and routes")
  }

  private var delay: Cause? {
    guard let timing = watch.members.first(where: { $0.target.process != nil })?.target else { return nil }
    // A round trip is as long from either end. If only one end finds it slow, that host was busy.
    let slow = links.filter { link in
      link.isSlow(for: timing) && reverse(of: link).map { $0.roundTrip == nil || $0.isSlow(for: timing) } != false
    }
    guard let worst = slow.compactMap(\.roundTrip).max() else { return nil }
    // etcd's tuning guide: a heartbeat of about one round trip, and an election timeout of ten.
    let (heartbeat, timeout) = ((worst * 10).rounded(.up).whole * 100, (worst * 10).rounded(.up).whole * 1000)
    let tuning =
      worst * 10 > timing.electionTimeout
      ? ". If the distance is intended, set heartbeat-interval: \(heartbeat) and election-timeout: \(timeout) on all members"
      : ""
    return Cause(
      kind: .delay, hosts: blamed(for: slow, among: links.filter { $0.roundTrip != nil }),
      what: "the network between members is slow",
      evidence: slow.map { "\($0.name): a round trip takes \(($0.roundTrip ?? 0).latencyText)" },
      limit: "\((timing.heartbeat / 2).latencyText), which is half the heartbeat interval",
      fix: "check the route and the load of the network; keep the members in one region" + tuning)
  }

  private var loss: Cause? {
    let lossy = links.filter(\.isLossy)
    // One or two lost segments are normal.
    guard lossy.compactMap(\.segments?.lost).reduce(0, +) >= 3 else { return nil }
    return Cause(
      kind: .loss, hosts: blamed(for: lossy, among: links.filter { $0.loss != nil }),
      what: "packets between members are lost",
      evidence: lossy.map { link in
        "\(link.name): \((link.segments?.lost ?? 0).wholeText) of \((link.segments?.sent ?? 0).wholeText) segments were sent again"
      }, limit: "1 %; each loss can hold a write back for 200 ms",
      fix: "check the network card's errors (ip -s link), the MTU, rate limits in firewalls, and the switch")
  }

  /// The host that bad links have in common. Of two, the one with fewer good links; both if nothing tells them apart.
  /// Without one in common, all that are involved.
  private func blamed(for bad: [PeerLink], among measured: [PeerLink]) -> [String] {
    func has(_ link: PeerLink, _ name: String) -> Bool { link.from == name || link.to == name }
    let involved = watch.members.map(\.name).filter { name in bad.contains { has($0, name) } }
    let common = involved.filter { name in bad.allSatisfy { has($0, name) } }
    let counts = common.map { name in measured.count { has($0, name) } }
    let blamed = zip(common, counts).filter { $1 == counts.min() }.map(\.0)
    // A filter on the way in is more usual than one on the way out.
    return common.isEmpty ? involved : blamed.sorted { first, _ in bad.allSatisfy { $0.to == first } }
  }
}

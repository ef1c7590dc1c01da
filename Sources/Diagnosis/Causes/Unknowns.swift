internal import QuorateCore

extension ClusterWatch {
  /// What could not be measured, and why.
  var unknowns: [String] {
    let running = members.filter { $0.target.process != nil && $0.activity?.hasEnded != true }
    func missing(_ what: String, _ why: String, on isMissing: (WatchedMember) -> Bool) -> String? {
      let names = running.filter(isMissing).map(\.name)
      return names.isEmpty ? nil : "\(what) on \(names.joined(separator: ", ")): \(why)"
    }
    func links(from member: WatchedMember) -> [PeerLink] { self.links.filter { $0.from == member.name } }
    let others = Set(members.flatMap { $0.list ?? [] }.map(\.label)).subtracting(members.map(\.name)).sorted()
    let all: [String?] = [
      missing("etcd's metrics", running.compactMap(\.whyNotAsked).first.map(HostWords.printable) ?? "") {
        $0.whyNotAsked != nil
      },
      missing("etcd's metrics", "it did not answer in 3 s") { $0.metrics == nil && $0.whyNotAsked == nil },
      missing("the disk's speed now", "no fsync ended meanwhile") {
        $0.times(of: .fsync)?.count == 0 && $0.activity?.isStalled != true
      },
      missing("the disk's own speed", "syncs were slow, but the processors were never idle, which slows them too") {
        DiskCauses(member: $0).isInDoubt && $0.activity?.isStalled != true
      },
      missing("processor, memory and disk", "the host did not answer in 4 s") { $0.activity == nil },
      missing("the wait for a processor", "the kernel has no scheduler statistics") {
        $0.activity != nil && $0.activity?.scheduling == nil
      },
      missing("room and other writers", "the login may not read etcd's process") {
        $0.activity != nil && $0.activity?.after.fileSystem == nil
      },
      missing("round trips", "the host has no bash, a member's address is unknown, or no attempt was quick enough") {
        links(from: $0).contains { $0.roundTrip == nil && $0.fault == nil }
      },
      missing("packet loss", "the host has no ss") { $0.activity != nil && $0.activity?.after.sockets == nil },
      missing("etcd's log", "it is empty, is neither a file nor in the journal, or took more than 4 s to read") {
        $0.log == nil
      },
      running.isEmpty || running.contains { $0.alarms != nil }
        ? nil : "alarms: no member answered the request for them",
      others.isEmpty
        ? nil
        : "the members \(others.map(HostWords.printable).joined(separator: ", ")): their hosts were not looked at",
      withoutUsage.isEmpty ? nil : "what fills the database: \(withoutUsage)",
    ]
    return all.compactMap(\.self)
  }
}

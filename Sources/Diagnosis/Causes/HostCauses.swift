internal import QuorateCore

/// What is wrong with the hosts: processes, processors, memory and clocks.
struct HostCauses {
  let watch: ClusterWatch

  var all: [Cause] {
    watch.members.flatMap {
      [absence(of: $0), slowness(of: $0), Self.starvation(of: $0), memory(of: $0), files(of: $0)].compactMap(\.self)
    } + clocks
  }

  private func absence(of member: WatchedMember) -> Cause? {
    let name = member.name
    if let failure = member.target.failure {
      // A host that only this machine cannot reach is unknown, not down.
      let inward = watch.links(to: name)
      guard !inward.isEmpty, inward.allSatisfy({ $0.fault != nil }) else { return nil }
      // Only a host that is up refuses a connection.
      if inward.contains(where: { $0.fault == "connection refused" }) {
        return Cause(
          kind: .memberDown, hosts: [name], what: "etcd is not running, or a firewall rejects the other members",
          evidence: inward.map { "\($0.name): \($0.fault ?? "")" }, fix: "see its log on the host")
      }
      return Cause(
        kind: .hostDown, hosts: [name], what: "the host is down, or cut off",
        evidence: ["this machine cannot reach it: \(failure.why)"] + inward.map { "\($0.name): \($0.fault ?? "")" },
        fix: "check its console and its network. The member catches up by itself when the host is back")
    }
    if member.target.isPaused {
      return Cause(
        kind: .paused, hosts: [name], what: "the member is paused", evidence: [],
        fix: "when the work on its host is done: quorate member resume \(name)")
    }
    guard let process = member.target.process else {
      return Cause(
        kind: .memberDown, hosts: [name], what: "etcd is not running", evidence: ["the host has no such process"],
        fix: "see its log on the host. With a configuration, quorate health says why it ended"
          + (watch.members.allSatisfy { $0.target.process == nil }
            ? ". If the cluster is not set up yet, test its disks: quorate doctor --disk" : ""))
    }
    if member.activity?.hasEnded == true {
      return Cause(
        kind: .memberDown, hosts: [name], what: "etcd ended during the watch",
        evidence: ["process \(process) is gone" + (member.metrics == nil ? "" : ", and a new one answers")],
        fix: "unless somebody restarted it, see its log on the host, and dmesg for a lack of memory")
    }
    if member.activity?.isSuspended == true {
      return Cause(
        kind: .suspended, hosts: [name], what: "etcd's process is suspended", evidence: ["none of its threads can run"],
        fix: "let it continue, on the host: kill -CONT \(process). If its cgroup or container is frozen, thaw that")
    }
    // It runs, but takes no request. A host that answers nothing says nothing about etcd.
    guard member.metrics == nil, member.whyNotAsked == nil, member.activity != nil else { return nil }
    return Cause(
      kind: .silent, hosts: [name], what: "etcd does not answer", evidence: ["it did not give its metrics within 3 s"],
      fix: "see its log on the host. A member that is starting may be waiting for a quorum")
  }

  /// A host that is too slow to be measured.
  private func slowness(of member: WatchedMember) -> Cause? {
    let evidence: [String]
    if let failure = member.target.failure {
      guard member.target.isLate, watch.links(to: member.name).contains(where: { $0.roundTrip != nil })
      else { return nil }
      evidence = [failure.why, "other members can connect to it"]
    } else {
      guard member.activity == nil else { return nil }
      evidence = ["it did not give its counters within 4 s"]
    }
    return Cause(
      kind: .slowHost, hosts: [member.name], what: "the host is up, but did not answer in time", evidence: evidence,
      fix:
        "check its processors and memory on its console: top. If they are fine, check the way from this machine to it")
  }

  private func files(of member: WatchedMember) -> Cause? {
    guard let open = member.metrics?["process_open_fds"], let limit = member.metrics?["process_max_fds"], limit > 0,
      open >= limit * 0.8
    else { return nil }
    return Cause(
      kind: .openFiles, hosts: [member.name], what: "etcd is running out of file descriptors",
      evidence: ["\(open.wholeText) of \(limit.wholeText) are open"], limit: "80 %; each connection takes one",
      fix: "find the client with the most connections (ss -tn on the host), or raise LimitNOFILE")
  }

  static func starvation(of member: WatchedMember) -> Cause? {
    guard let activity = member.activity, member.target.process != nil else { return nil }
    var (evidence, fix): ([String], [String]) = ([], [])
    if activity.throttledShare >= 0.25 {
      evidence.append("a cgroup's limit stopped it in \(activity.throttledShare.percentText) of its periods")
      fix.append("raise or remove the CPU limit of etcd's pod, unit or container")
    }
    // On a busy host threads wait too, but briefly each time.
    if let (ran, waited, turns) = activity.scheduling, waited >= max(activity.seconds / 5, 4 * ran),
      waited >= 0.004 * turns
    {
      evidence.append(
        "in \(activity.seconds.latencyText) its threads ran for \(ran.latencyText), and waited \(waited.latencyText) for a "
          + "processor: \((waited / max(1, turns)).latencyText) each time")
      if let hog = activity.busiest(by: \.seconds), hog.rate >= 0.1 {
        evidence.append("\(hog.label) used \(hog.rate.percentText) of a processor")
      }
      if fix.isEmpty { fix.append("move other programs off the host, or give it more processors") }
    }
    if let stolen = activity.processorShares?.stolen, stolen >= 0.2 {
      evidence.append("the hypervisor gave \(stolen.percentText) of the processors' time to other machines")
      fix.append("use a machine with dedicated processors")
    }
    guard !evidence.isEmpty else { return nil }
    return Cause(
      kind: .processor, hosts: [member.name], what: "etcd does not get enough processor time", evidence: evidence,
      limit: "it must answer each heartbeat, every \(member.target.heartbeat.latencyText)",
      fix: fix.joined(separator: "; "), weight: activity.scheduling?.waited ?? 0)
  }

  private func memory(of member: WatchedMember) -> Cause? {
    guard let reading = member.activity?.after, let used = reading.memory["VmRSS"] else { return nil }
    var evidence: [String] = []
    if let swapped = reading.memory["VmSwap"], swapped >= max(4 << 20, used / 10) {
      evidence.append("\(swapped.bytesText) of etcd is in swap")
    }
    if let all = reading.memory["MemTotal"], let free = reading.memory["MemAvailable"], free < all / 20 {
      evidence.append("\(free.bytesText) of the host's \(all.bytesText) is available")
    }
    if let limit = reading.memoryLimit, used >= limit / 10 * 9 {
      evidence.append("it uses \(used.bytesText), and its cgroup allows \(limit.bytesText)")
    }
    guard !evidence.isEmpty else { return nil }
    return Cause(
      kind: .memory, hosts: [member.name], what: "etcd is short of memory", evidence: evidence,
      limit: "no swap, and 5 % of the host's memory available",
      fix: "give the host or the cgroup more memory, at least as much as the database's quota, and turn swap off")
  }

  /// The clocks that are more than a second from the middle one.
  private var clocks: [Cause] {
    let offsets = watch.members.compactMap { member in
      member.target.clockOffset.map { (name: member.name, offset: $0) }
    }
    // This machine's own clock decides between two.
    let sorted = (offsets.map(\.offset) + (offsets.count == 2 ? [0] : [])).sorted()
    guard offsets.count > 1, abs((offsets.map(\.offset).max() ?? 0) - (offsets.map(\.offset).min() ?? 0)) > 1 else {
      return []
    }
    let middle = sorted[sorted.count / 2]
    return offsets.filter { abs($0.offset - middle) > 0.5 }.map { name, offset in
      Cause(
        kind: .clocks, hosts: [name], what: "the host's clock is off",
        evidence: ["it is \(abs(offset - middle).latencyText) \(offset > middle ? "ahead of" : "behind") the others"],
        limit: "1 s between members", fix: "turn on time synchronization there: timedatectl set-ntp true",
        weight: abs(offset - middle))
    }
  }
}

/// Which version of etcd the members run, and which one they would come up as.
struct EtcdVersions {
  let input: PlanInput
  /// What the members say that they run, by host name; of one that does not answer nothing is known.
  let runningVersions: [String: Version]

  init(input: PlanInput) {
    self.input = input
    runningVersions = input.runningVersions
  }

  /// Whether the host's program was exchanged since its member was started.
  func runsOtherProgram(_ host: HostInput) -> Bool {
    guard host.programDecidesVersion, let wanted = host.etcdVersion, let running = runningVersions[host.host.name]
    else {
      return false
    }
    return running != wanted
  }

  /// That members are restarted for no file's sake.
  var exchangedPrograms: [Finding] {
    guard input.isFounded else { return [] }
    return input.hosts.filter { runsOtherProgram($0) && input.keepsProgram($0) }.compactMap { host in
      guard let running = runningVersions[host.host.name], let wanted = host.etcdVersion else { return nil }
      return Finding(
        .note, code: .etcdProgram, host: host.host.name,
        what: "the member runs etcd \(running), but the host now has \(wanted) installed",
        why: "it uses the new one after its next restart")
    }
  }

  /// Whether a host's member would start with another minor version than it runs, and this is not a way back. While
  /// one member still runs the old version, the cluster speaks that version, and the others may return to it (etcd's
  /// upgrade guides).
  func changesMinorVersion(_ host: HostInput) -> Bool {
    guard input.isFounded, let running = runningVersions[host.host.name], let wanted = host.etcdVersion,
      let oldest = runningVersions.values.min()
    else { return false }
    return running.minorText != wanted.minorText && wanted.minorText != oldest.minorText
      && wanted.minorText != downgradeTarget?.minorText
  }

  /// The minor version to which a downgrade was enabled (`etcdctl downgrade enable`): members may start with it. Nil:
  /// none.
  var downgradeTarget: Version? { input.observation.members.lazy.compactMap { $0.status?.downgradeVersion }.first }

  /// Whether every member reports its version. Without that there is no upgrade, and repairs of the cluster must not
  /// wait for one.
  var knowsAllVersions: Bool { input.spec.hosts.allSatisfy { runningVersions[$0.name] != nil } }

  /// That a member which is down, or new, would come up with a minor version that none runs, because the configuration says
  /// so: that is an upgrade without its rules, and the version that runs can be set.
  private var unknownVersionChange: Finding? {
    let minors = Set(runningVersions.values.map(\.minorText))
    guard input.isFounded, let running = runningVersions.values.min() else { return nil }
    let hosts = input.hosts.filter { host in
      !host.programDecidesVersion && runningVersions[host.host.name] == nil
        && host.etcdVersion.map { !minors.contains($0.minorText) } == true
        && host.etcdVersion?.minorText != downgradeTarget?.minorText
    }
    guard let wanted = hosts.first?.etcdVersion else { return nil }
    return Finding(
      .error, code: "upgrade.needed",
      what: "the members run etcd \(running.minorText), and "
        + "\(hosts.map(\.host.name).joined(separator: ", ")) would come up as \(wanted.minorText)",
      why: "another minor version has rules of its own, and all members must serve before the change",
      fix: "set the version that runs: `etcd: {version: \(running)}`"
        + (wanted > running ? "; when every member serves: quorate upgrade --to \(wanted)" : ""))
  }

  /// The findings that keep a new minor version apart from other changes: it has its own path, a snapshot before it,
  /// and a way back.
  var change: [Finding] {
    if let target = downgradeTarget, !input.hosts.contains(where: changesMinorVersion) {
      return [goingBack(to: target)]
    }
    if let finding = unknownVersionChange { return [finding] }
    let others = input.hosts.filter(changesMinorVersion)
    guard let first = others.first, let running = runningVersions[first.host.name], let wanted = first.etcdVersion
    else {
      return []
    }
    // From 3.6 on, `upgrade` can go back by one minor version.
    let isBack = wanted < running && !UpgradePath(running: runningVersions, target: wanted).isDowngrade
    let fix =
      isBack
      ? input.keepsProgram(first)
        ? "install etcd \(running.minorText) on the hosts again"
        : "set the version that runs: `etcd: {version: \(running)}`, or the kubernetesVersion that has it"
      : "quorate upgrade --to \(wanted)"
    return [
      Finding(
        knowsAllVersions ? .error : .warning, code: "upgrade.needed",
        what: "the members run etcd \(running.minorText), and would come up as \(wanted.minorText): "
          + others.map(\.host.name).joined(separator: ", "),
        why: isBack
          ? "etcd does not go back: no member would start on its data"
          : "an upgrade has rules of its own: which version may follow, a snapshot first, a way back",
        fix: knowsAllVersions ? fix : "they are left as they are until every member serves; then: \(fix)")
    ]
  }

  /// Hosts whose member joins or is down, and whose own program must not run beside the other members. One that joins is
  /// refused. One that is down gets a warning, because the cluster may need it.
  var unfitPrograms: [Finding] {
    guard input.isFounded, let newest = runningVersions.values.max() else { return [] }
    let joining = (input.membership?.joining ?? []).map(\.host)
    let fitting = FaultyRelease.of(newest)?.isForbidden == true ? UpgradePath.sound(like: newest) : newest
    return input.hosts.compactMap { host in
      let name = host.host.name
      let isJoining = joining.contains(name)
      guard host.programDecidesVersion, isJoining || runningVersions[name] == nil, let program = host.etcdVersion,
        !runningVersions.values.contains(program), program.minorText != downgradeTarget?.minorText,
        // A member that is down may be the last one of an upgrade. Then the cluster still has its minor version.
        isJoining || program.minor >= newest.minor
      else { return nil }
      let path = UpgradePath(running: runningVersions, target: program)
      // Only `upgrade` enables a downgrade.
      let back = (
        code: "upgrade.downgrade", why: "etcd admits no member with an older minor version than the cluster's"
      )
      let refusal = path.findings.first { $0.severity == .error }.map { (code: $0.code, why: $0.why) }
      guard let fault = path.isDowngrade ? back : refusal else { return nil }
      return Finding(
        isJoining ? .error : .warning, code: fault.code, host: name,
        what: "the members run etcd \(newest), and \(name) would come up as \(program)", why: fault.why,
        fix: "install etcd \(fitting) on \(name) first")
    }
  }

  /// The finding that a downgrade was enabled, and how far it is.
  private func goingBack(to target: Version) -> Finding {
    let later = input.hosts.filter { runningVersions[$0.host.name].map { $0.minorText != target.minorText } == true }
    let isWanted = input.hosts.contains { $0.etcdVersion?.minorText == target.minorText }
    return Finding(
      .note, code: "upgrade.going-back", what: "the cluster is going back to etcd \(target.minorText)",
      why: "a downgrade is enabled; a later version still runs on "
        + later.map(\.host.name).joined(separator: ", "),
      fix: isWanted
        ? "quorate apply takes the others back too, one at a time"
        : "to continue: quorate upgrade --to \(UpgradePath.sound(like: target)); to cancel it: etcdctl downgrade cancel"
    )
  }

  /// That members would come up with an older release of the minor version that they run, or with one that loses data.
  func releaseChange(_ parts: [HostDifference]) -> [Finding] {
    guard input.isFounded else { return faultyFounding }
    let going = parts.compactMap { part -> (host: String, running: Version, wanted: Version)? in
      let host = part.host
      guard let running = runningVersions[host.host.name], let wanted = host.etcdVersion,
        running.minorText == wanted.minorText, running != wanted, part.changesImage || runsOtherProgram(host)
      else { return nil }
      return (host.host.name, running, wanted)
    }
    guard let first = going.first(where: { $0.wanted < $0.running || FaultyRelease.of($0.wanted)?.isForbidden == true })
    else { return stayingFaulty(besides: Set(going.map(\.host))) }
    let fault = FaultyRelease.of(first.wanted).flatMap { $0.isForbidden ? $0 : nil }
    let isProgram = input.hosts.contains { $0.host.name == first.host && input.keepsProgram($0) }
    return [
      Finding(
        fault == nil ? .warning : .error, code: fault == nil ? "upgrade.older-release" : "upgrade.faulty",
        what: "the members run etcd \(first.running), and would come up as \(first.wanted): "
          + going.map(\.host).joined(separator: ", "),
        why: fault?.why ?? "fixes made in between would be lost",
        fix: fault != nil
          ? "quorate upgrade --to \(UpgradePath.sound(like: first.wanted))"
          : isProgram
            ? "install etcd \(first.running) or later on the hosts again"
            : "to stay with what runs, set `etcd: {version: \(first.running)}`")
    ]
  }

  /// That a new cluster would begin with a release that loses data, as the kubeadm of some Kubernetes releases deploys it.
  private var faultyFounding: [Finding] {
    guard let host = input.hosts.first, let wanted = host.etcdVersion, let fault = FaultyRelease.of(wanted) else {
      return []
    }
    let sound = UpgradePath.sound(like: wanted)
    return [
      Finding(
        .warning, code: .etcdFaultyRelease, what: "the members would run etcd \(wanted)", why: fault.why,
        fix: host.programDecidesVersion
          ? "install a later release on the hosts first, such as \(sound)"
          : "set another one: `etcd: {version: \(sound)}`"
      )
    ]
  }

  /// That members run such a release, and nothing is planned that would change it.
  ///
  /// - Parameter going: Hosts whose members come up with another one.
  private func stayingFaulty(besides going: Set<String>) -> [Finding] {
    let staying = runningVersions.filter { !going.contains($0.key) && FaultyRelease.of($0.value)?.isForbidden == true }
    guard let running = staying.values.min(), let fault = FaultyRelease.of(running),
      !input.hosts.contains(where: changesMinorVersion)
    else { return [] }
    return [
      Finding(
        .warning, code: .etcdFaultyRelease, what: "members run etcd \(running)", why: fault.why,
        fix: "quorate upgrade --to \(UpgradePath.sound(like: running))")
    ]
  }
}

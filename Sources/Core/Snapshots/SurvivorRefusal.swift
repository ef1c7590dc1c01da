extension ClusterSurvey {
  /// Why the cluster must not be rebuilt from what one member has left; nil if it may be.
  ///
  /// - Parameters:
  ///   - host: The name of the member's host.
  ///   - snapshot: Finds the snapshot with a given checksum (``EtcdSnapshot/sha256``) on this machine; nil if it is
  ///     not known.
  public func refusal(
    toRescue spec: ClusterSpec, from host: String, snapshot: (String) -> String?
  ) -> RunFailure? {
    stacked(spec) ?? unreachable(host) ?? unfinished(spec, snapshot) ?? quorum(spec) ?? unmounted(spec)
      ?? withoutData(spec, host)
  }

  private func stacked(_ spec: ClusterSpec) -> RunFailure? {
    StackedMembers(spec.hosts, observed).refusals.first.map { RunFailure($0) }
  }

  /// A disk that is not mounted may hold more than any other, and the restored data would end up below its mount point.
  private func unmounted(_ spec: ClusterSpec) -> RunFailure? {
    spec.hosts.lazy.compactMap { host in
      observed[host.name].flatMap { DataMount(host: host, seen: $0).finding(serves: false) }
    }.first.map { RunFailure($0) }
  }

  private func unreachable(_ host: String) -> RunFailure? {
    guard var failure = failures.first(where: { $0.host == host }) ?? failures.first else { return nil }
    if failure.host != host, let name = failure.host {
      failure.fix +=
        (failure.fix.isEmpty ? "" : "; ")
        + "if \(name) is gone for good, remove it from the configuration, restore, and add another host afterwards: "
        + "quorate member add NAME=ADDRESS"
    }
    return failure
  }

  /// An interrupted restore can only be finished with its own snapshot. Another one would be refused.
  private func unfinished(_ spec: ClusterSpec, _ snapshot: (String) -> String?) -> RunFailure? {
    let records = spec.hosts.compactMap { host in observed[host.name]?.restore(host.layout).map { (host, $0) } }
    guard let (host, record) = records.first else { return nil }
    return RunFailure(
      host: host.name, code: "restore.unfinished", what: "a restore was started, but not finished",
      why: "\(host.name) has its record: revision \(record.revision), checksum \(record.sha256.prefix(12))…",
      fix:
        "finish it with its own snapshot (quorate restore \(snapshot(record.sha256) ?? "FILE")\(record.options)), or "
        + "undo it: quorate restore --undo")
  }

  private func quorum(_ spec: ClusterSpec) -> RunFailure? {
    let observation = cluster(spec)
    let health = ClusterHealth(observation)
    // Reading the alarms needs a quorum, and so does the read that makes a member report healthy.
    let serves = observation.members.contains { $0.health == .healthy }
    guard health.hasQuorum || serves || !health.alarms.isEmpty else { return nil }
    return RunFailure(
      code: "restore.quorum", what: "\(spec.name) has a quorum: there is no need to rescue the data of one member",
      why: health.alarms.isEmpty
        ? "\(health.healthyVoters) of \(health.voters) members serve"
        : "the members take no writes because of an alarm: "
          + "\(health.alarms.map(\.kind.rawValue).joined(separator: ", "))",
      fix: health.alarms.isEmpty ? "take a snapshot, and restore that: quorate snapshot save" : "see quorate alarms")
  }

  /// This is checked before the member is stopped: it would be started again without data.
  private func withoutData(_ spec: ClusterSpec, _ name: String) -> RunFailure? {
    guard let host = spec.hosts.first(where: { $0.name == name }), observed[name]?.hasData(host.layout) != true else {
      return nil
    }
    let others = spec.hosts.filter { observed[$0.name]?.hasData($0.layout) == true }.map(\.name)
    return RunFailure(
      host: name, code: "restore.no-data", what: "\(name) has no data that can be rescued",
      why: "\(host.layout.dataFolder) contains no member's data",
      fix: others.isEmpty
        ? "restore the latest snapshot: quorate restore FILE"
        : "name a host whose member has its data: \(others.joined(separator: ", "))")
  }
}

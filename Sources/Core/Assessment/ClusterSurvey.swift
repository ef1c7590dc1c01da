/// What all hosts answered, and what the plugins will make of it.
public struct ClusterSurvey: Sendable {
  /// What was seen, by host name; a host that could not be surveyed is missing.
  public var observed: [String: ObservedHost]
  /// The hosts that could not be surveyed.
  public var failures: [RunFailure]
  /// What the hosts' kubeadm said about the version, if the configuration has none. If there is an error among
  /// these, the version is unknown, and so is the hosts' wanted state.
  public var versionFindings: [Finding] = []
  /// What was asked from this machine because the host itself could not ask.
  var askedFromHere: [String: MemberObservation] = [:]
  /// The members' hashes, by host, if they were asked for.
  var hashes: [String: EtcdHash] = [:]
  /// The control plane; nil until it was looked at (``ClusterRun/lookingAtControlPlane(_:for:)``).
  package internal(set) var controlPlane: ControlPlane?

  /// The members of a founded cluster that have lost their data, or have another member's.
  public func lostData(_ spec: ClusterSpec) -> [Finding] {
    let members = cluster(spec)
    return spec.hosts.compactMap { host in
      observed[host.name].flatMap { Preflight.lostData(host, $0) }
        ?? Preflight.otherData(host, among: spec.hosts, observed, members)
    }
  }

  /// The finding that the hosts have no cluster: every host was seen, none has the record of a founded member, and no
  /// member answers. A cluster made without Quorate has no records before the first `apply`. If the hosts show what
  /// became of the cluster, the finding says that.
  public func notFounded(_ spec: ClusterSpec) -> Finding? {
    guard cluster(spec).members.allSatisfy({ !$0.health.isHealthy && $0.memberList == nil }) else { return nil }
    let seen = spec.hosts.compactMap { host in observed[host.name].map { (host: host, seen: $0) } }
    let removals = seen.compactMap { $0.seen.removal($0.host.layout)?.finding(on: $0.host.name) }
    if removals.count == seen.count, let removal = removals.last { return removal }
    guard failures.isEmpty, spec.adopted == nil,
      !seen.contains(where: { $0.seen.record($0.host.layout)?.isFounded == true })
    else { return nil }
    // The members of a restored cluster have no ids before they start.
    if let restore = seen.lazy.compactMap({ Preflight.unfinishedRestore($0.host, $0.seen) }).first { return restore }
    if let (host, seen) = seen.first(where: {
      $0.seen.record($0.host.layout) == nil && $0.seen.hasData($0.host.layout)
    }) {
      return Preflight.unrecordedData(host, seen, isServed: false)
    }
    return seen.lazy.compactMap { DataMount(host: $0.host, seen: $0.seen).finding(serves: false) }.first ?? .noCluster
  }

  /// What `status` and `health` report of the members.
  ///
  /// - Parameter others: The service manager's findings about them.
  package func findings(_ health: ClusterHealth, after others: [Finding], _ spec: ClusterSpec) -> [Finding] {
    let lost = lostData(spec)
    let rest = notFounded(spec).map { others + [$0] } ?? health.findings(after: others)
    return besidesRestore(lost + rest.filter { !lost.contains($0) }, spec)
  }

  /// What the members answered, each asked alone.
  ///
  /// - Parameter others: Further hosts that were asked.
  public func cluster(_ spec: ClusterSpec, besides others: [HostSpec] = []) -> ClusterObservation {
    ClusterObservation(
      members: (spec.hosts + others).map { host in
        var member =
          askedFromHere[host.name]
          ?? observed[host.name].map { EtcdSurvey.observation(of: host, answers: $0.answers) }
          ?? MemberObservation(of: host, health: .unreachable("the host could not be reached"))
        member.hash = hashes[host.name] ?? member.hash
        return member
      })
  }

  /// Findings about a cluster, with what can be done about them while a restore is unfinished: `apply` refuses until
  /// it is finished or undone, so it is not advised.
  ///
  /// - Returns: The findings unchanged if no restore was started; otherwise the restore comes first.
  public func besidesRestore(_ findings: [Finding], _ spec: ClusterSpec) -> [Finding] {
    let restores = spec.hosts.compactMap { host in
      observed[host.name].flatMap { Preflight.unfinishedRestore(host, $0) }
    }
    guard let restore = restores.first else { return findings }
    return [restore]
      + findings.filter { $0.code != restore.code }.duringRestore(fix: "finish the restore first, or undo it")
  }
}

extension Finding {
  /// The finding that the hosts have no cluster. Hosts that were all lost and replaced look like new ones.
  static let noCluster = Finding(
    .error, code: "cluster.not-founded", what: "there is no cluster on the hosts",
    why: "no host has a member's record: the cluster has not been created yet, or all its hosts were lost",
    fix: "if it existed before, restore its latest snapshot: quorate restore FILE. To create a new, empty cluster, run "
      + "quorate plan, then quorate apply")
}

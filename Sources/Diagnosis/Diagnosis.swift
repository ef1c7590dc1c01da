public import QuorateCore

/// Why a cluster is slow or does not serve, by what was measured in some seconds.
public struct Diagnosis: Sendable {
  /// A member in figures. What is nil is unknown.
  public struct Member: Sendable, Hashable {
    /// Its name.
    public var name: String
    /// `leader`, `follower`, `learner`, `no leader` or `down`.
    public var role: String?
    /// Its version of etcd.
    public var version: String?
    /// The seconds within which 99 % of its log's fsyncs ended.
    public var fsyncSeconds: Double?
    /// The same of its database's commits.
    public var commitSeconds: Double?
    /// The longest round trip from its host to another member, in seconds.
    public var roundTripSeconds: Double?
    /// The size of its database.
    public var databaseBytes: Int64?
    /// The quota for that.
    public var quotaBytes: Int64?
  }

  /// The members, in the order in which their hosts were named.
  public let members: [Member]
  /// The causes, the worst first. A symptom is under the cause that explains it.
  public let causes: [Cause]
  /// What could not be measured, and why.
  public let unknowns: [String]
  /// Why hosts could not be looked at, unless that is a cause.
  public let failures: [RunFailure]
  /// What fills the database; nil: no snapshot was read.
  public var usage: SnapshotUsage? { watch.usage }
  let watch: ClusterWatch

  package init(_ watch: ClusterWatch) {
    self.watch = watch
    members = watch.members.map { Member($0, in: watch) }
    let found =
      watch.members.flatMap { DiskCauses(member: $0).all } + HostCauses(watch: watch).all
      + NetworkCauses(watch: watch).all
      + RaftCauses(watch: watch).all + DatabaseCauses(watch: watch).all
    let causes = Self.ranked(Self.joined(found))
    self.causes = causes
    failures = watch.members.filter { member in !causes.contains { $0.kind == .hostDown && $0.hosts == [member.name] } }
      .compactMap(\.target.failure)
    unknowns = watch.unknowns
  }

  /// Makes one cause of slow disks that are about equally slow, and that nothing else may explain.
  static func joined(_ found: [Cause]) -> [Cause] {
    let disks = found.filter { own in
      own.kind == .slowDisk
        && !found.contains { $0.hosts == own.hosts && $0.kind.explains(.slowDisk, onSameHost: true) }
    }
    guard var worst = disks.max(by: { $0.weight < $1.weight }),
      case let alike = disks.filter({ $0.what == worst.what && $0.weight * 2 >= worst.weight }), alike.count > 1
    else { return found }
    worst.hosts = alike.flatMap(\.hosts)
    worst.evidence = alike.flatMap { disk in disk.evidence.map { "\(disk.hosts.joined()): \($0)" } }
    return found.filter { !alike.contains($0) } + [worst]
  }

  /// Puts each symptom under a cause that explains it, one of its own host if there is one, and orders the rest.
  static func ranked(_ found: [Cause]) -> [Cause] {
    let all = found.sorted { ($0.kind.rank, $1.weight, $0.headline) < ($1.kind.rank, $0.weight, $1.headline) }
    func isNear(_ one: Cause, _ other: Cause) -> Bool { one.hosts.contains(where: other.hosts.contains) }
    func explains(_ one: Cause, _ other: Cause) -> Bool {
      one.kind.explains(other.kind, onSameHost: isNear(one, other))
    }
    let isSymptom = all.map { own in all.contains { explains($0, own) } }
    var roots = zip(all, isSymptom).filter { !$1 }.map(\.0)
    for (symptom, isSymptom) in zip(all, isSymptom) where isSymptom {
      let able = roots.indices.filter { index in
        ([roots[index]] + roots[index].symptoms).contains { explains($0, symptom) }
      }
      if let index = able.first(where: { isNear(roots[$0], symptom) }) ?? able.first {
        roots[index].symptoms.append(symptom)
        // An alarm outlasts its cause.
        if symptom.kind == .alarm { roots[index].fix += ". Writes fail until the alarm is cleared: quorate alarms" }
      } else {
        roots.append(symptom)
      }
    }
    // Alone, it takes many warnings to be worth a line.
    roots.removeAll { $0.kind == .warnings && $0.weight < 30 }
    return [Finding.Severity.error, .warning, .note].flatMap { severity in roots.filter { $0.severity == severity } }
  }

  /// What it amounts to, in a sentence.
  public var summary: String {
    guard let first = causes.first else {
      return failures.isEmpty && members.allSatisfy({ $0.role != nil })
        ? "No cause of trouble was found." : "No cause was found, but not every member could be measured."
    }
    return (causes.count == 1 ? "1 cause was found: " : "\(causes.count) causes were found. The worst: ")
      + first.headline + "."
  }
}

extension Diagnosis.Member {
  fileprivate init(_ member: WatchedMember, in watch: ClusterWatch) {
    let known = member.known
    self.init(
      name: member.name, version: known?.version, fsyncSeconds: member.recentOrAllTimes(of: .fsync)?.times.percentile99,
      commitSeconds: member.recentOrAllTimes(of: .commit)?.times.percentile99,
      roundTripSeconds: watch.links.filter { $0.from == member.name }.compactMap(\.roundTrip).max(),
      databaseBytes: known?.databaseSize, quotaBytes: known?.databaseQuota)
    if let known {
      role =
        known.isLeader == true
        ? "leader" : known.isLearner == true ? "learner" : known.hasLeader == true ? "follower" : "no leader"
    } else if member.target.failure == nil, member.target.process == nil {
      role = "down"
    }
  }

  /// The heads of ``cells``.
  package static let columns = ["member", "role", "version", "fsync p99", "commit p99", "round trip", "database"]

  /// Its row in a table.
  package var cells: [String] {
    func bound(_ seconds: Double?) -> String? { seconds.map { ($0.isFinite ? "< " : "") + $0.latencyText } }
    let trip = roundTripSeconds.map { $0 < 0.001 ? "< 1 ms" : $0.latencyText }
    let cells: [String?] = [
      name, role, version, bound(fsyncSeconds), bound(commitSeconds), trip, databaseBytes?.bytesText,
    ]
    return cells.map { $0 ?? "unknown" }
  }
}

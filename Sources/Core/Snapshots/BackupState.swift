/// How a cluster's backups are: when the last one was taken, and whether it was tried that they can be restored.
public struct BackupState: Sendable, Hashable {
  /// A snapshot.
  public struct Backup: Sendable, Hashable {
    /// Its path, or its address in a store.
    public var address: String
    /// When it was taken.
    public var takenAt: Instant
    /// Its file's size.
    public var bytes: Int64

    /// Makes a value.
    public init(address: String, takenAt: Instant, bytes: Int64) {
      (self.address, self.takenAt, self.bytes) = (address, takenAt, bytes)
    }
  }

  /// A trial restore.
  public struct Trial: Sendable, Hashable {
    /// The snapshot that was tried.
    public var address: String
    /// When that was.
    public var triedAt: Instant
    /// Why it failed; nil: it did not.
    public var failure: String?
    /// How long it took until etcd served the data, the way from the store included; nil: it never did.
    public var seconds: Double?

    /// Makes a value.
    public init(address: String, triedAt: Instant, failure: String? = nil, seconds: Double? = nil) {
      (self.address, self.triedAt, self.failure, self.seconds) = (address, triedAt, failure, seconds)
    }
  }

  /// The last backup; nil: there is none, or it is unknown.
  public var last: Backup?
  /// The last trial; nil: there was none, or it is unknown.
  public var lastTrial: Trial?
  /// The last trial that succeeded, likewise.
  public var lastProof: Trial?
  /// Why the backups could not be looked at; nil: they were.
  public var fault: RunFailure?
  /// The snapshots that are there and do not count: refuted, damaged or doubtful ones.
  package var unusable: [ListedSnapshot] = []

  /// Makes a value.
  public init(last: Backup? = nil, lastTrial: Trial? = nil, lastProof: Trial? = nil, fault: RunFailure? = nil) {
    self.last = last
    self.lastTrial = lastTrial
    self.lastProof = lastProof
    self.fault = fault
  }

  /// Reads it from the records and proofs in a store.
  ///
  /// - Parameter series: The snapshots that are of the cluster.
  public init(_ contents: SnapshotArchive.Contents, of series: SnapshotSeries) {
    let all = contents.snapshots(of: series).filter(\.exists)
    if let entry = all.first(where: \.standing.isUsable)?.entry, let takenAt = Instant(entry.record.takenAt) {
      last = Backup(address: entry.address, takenAt: takenAt, bytes: entry.record.storedBytes)
    }
    // Files of other tools may be in the same folder. They matter only if there is nothing else.
    unusable = all.filter { snapshot in
      !snapshot.standing.isUsable && !snapshot.standing.isForeign
        && (snapshot.entry != nil || last == nil || SnapshotArchive.isDated(snapshot.name))
    }
    let good = Set(all.filter { $0.standing == .good }.map(\.address))
    let trials = contents.proofs(in: series).filter { $0.proof.isDamage != true }.compactMap {
      Trial($0.entry, $0.proof)
    }
    .filter { $0.failure != nil || good.contains($0.address) && !$0.triedAt.isFuture(at: contents.lookedAt) }
    lastTrial = trials.first
    lastProof = trials.first { $0.failure == nil }
  }

  /// Compares the backups with the limits.
  ///
  /// - Parameters:
  ///   - limits: What the user allows.
  ///   - now: The time.
  /// - Returns: The findings, and whether all limits are kept. A limit that cannot be checked counts as exceeded.
  public func judged(by limits: BackupLimits, at now: Instant) -> (findings: [Finding], isWithinLimits: Bool) {
    if let fault {
      let why = fault.why.isEmpty ? fault.what : "\(fault.what): \(fault.why)"
      return (
        [
          Finding(
            .warning, code: "backup.unknown", what: "the backups cannot be looked at", why: why, fix: fault.fix)
        ], !limits.isSet
      )
    }
    // The snapshot whose trial failed last has a finding of its own.
    let others = unusable.filter { lastTrial?.failure == nil || $0.address != lastTrial?.address }
    var findings = Finding.unusable(others.map { ($0.address, $0.standing) }).map { [$0] } ?? []
    if let lastTrial, let failure = lastTrial.failure {
      findings.append(
        Finding(
          .warning, code: "backup.broken", what: "the last trial restore failed, at \(lastTrial.triedAt.text)",
          why: "\(lastTrial.address): \(failure)",
          fix: "take another snapshot: quorate snapshot save; then try that one: quorate snapshot prove"))
    }
    guard let last else { return (findings + (limits.isSet ? [Self.none] : []), !limits.isSet) }
    var isWithinLimits = true
    if let limit = limits.snapshotSeconds, last.takenAt.advanced(bySeconds: limit) < now {
      isWithinLimits = false
      findings.insert(
        Finding(
          .warning, code: "backup.old", what: "the last backup is older than \(limit.spanText)",
          why: "\(last.address) was taken at \(last.takenAt.text)",
          fix: "take one now: quorate snapshot save; then find out why the timer took none"), at: 0)
    }
    if lastTrial?.failure != nil {
      isWithinLimits = isWithinLimits && limits.proofSeconds == nil
    } else if let limit = limits.proofSeconds, lastProof.map({ $0.triedAt.advanced(bySeconds: limit) < now }) ?? true {
      isWithinLimits = false
      findings.append(
        Finding(
          .warning, code: "backup.unproven", what: "no backup was proven in the last \(limit.spanText)",
          why: lastProof.map { "the last trial restore was at \($0.triedAt.text)" } ?? "there was no trial restore",
          fix: "try the last one: quorate snapshot prove"))
    }
    return (findings, isWithinLimits)
  }

  private static let none = Finding(
    .warning, code: "backup.none", what: "there is no backup of the cluster",
    why: "the configuration or the command line says how old the last one may be",
    fix: "take one: quorate snapshot save; if there are some elsewhere, name the place with `--store`, or by "
      + "`snapshotStore` in the configuration")
}

extension BackupState.Trial {
  /// Reads a proof; nil if its time cannot be read.
  fileprivate init?(_ entry: SnapshotArchive.Entry, _ proof: SnapshotProof) {
    guard let triedAt = Instant(proof.triedAt) else { return nil }
    self.init(
      address: entry.address, triedAt: triedAt,
      failure: proof.failure, seconds: proof.restoreSeconds.map { $0 + proof.fetchSeconds })
  }
}

extension SnapshotArchive.Contents {
  /// What there is before the first snapshot.
  package static func empty(at now: Instant) -> Self { Self(entries: [], leftovers: [], lookedAt: now) }
}

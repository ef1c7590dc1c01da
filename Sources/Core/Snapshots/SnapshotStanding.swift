/// What a stored snapshot is. Everything that lists, counts, prunes or restores snapshots goes by this value.
package enum SnapshotStanding: Sendable, Hashable {
  /// A trial restore proved it, and no fault is known.
  case good
  /// No fault is known, but it had no trial restore.
  case unproven
  /// A trial restore failed.
  case refuted(why: String)
  /// Its bytes are not the ones that were taken.
  case damaged(why: String)
  /// It may be whole, but its record is missing or cannot be right.
  case doubtful(why: String)
  /// It is of another cluster with the same name.
  ///
  /// - Parameter there: What it is to that cluster.
  indirect case foreign(clusterID: String, there: SnapshotStanding)

  /// How many seconds two clocks may differ before one of them counts as wrong.
  package static let clockTolerance: Int64 = 60

  /// Whether it counts as a backup of the cluster.
  package var isUsable: Bool { self == .good || self == .unproven }

  /// Whether it is of another cluster.
  package var isForeign: Bool { self != apartFromOwner }

  /// What it is to the cluster that it was taken from.
  package var apartFromOwner: SnapshotStanding { if case .foreign(_, let there) = self { there } else { self } }

  /// Its name in JSON and metrics.
  package var name: String {
    switch self {
    case .good: "good"
    case .unproven: "unproven"
    case .refuted: "refuted"
    case .damaged: "damaged"
    case .doubtful: "doubtful"
    case .foreign: "other-cluster"
    }
  }

  /// Why it does not count; nil: it does.
  package var why: String? {
    switch self {
    case .good, .unproven: nil
    case .refuted(let why), .damaged(let why), .doubtful(let why): why
    case .foreign(let clusterID, _): "its cluster is \(clusterID)"
    }
  }

  /// `damaged: it has 0 bytes, and its record says 20512`
  package var text: String {
    if case .foreign(let clusterID, let there) = self { return "of another cluster (\(clusterID)), \(there.text)" }
    return why.map { "\(name): \($0)" } ?? name
  }
}

extension SnapshotStanding {
  /// Judges snapshots, each for its own cluster, by their records, sizes and proofs. No snapshot is read.
  ///
  /// A date comes from one machine's clock. So it must not be in the future, and must agree with the hosts'
  /// clocks or with the order of revisions.
  ///
  /// - Returns: The standings, in the order of the entries.
  static func of(_ entries: [SnapshotArchive.Entry], at now: Instant) -> [SnapshotStanding] {
    var standings = entries.map { SnapshotStanding($0, at: now) }
    let oldestFirst = entries.indices.filter { standings[$0].isUsable }.sorted {
      entries[$0].record.isBefore(entries[$1].record)
    }
    var newest: [String: SnapshotArchive.Entry] = [:]
    for index in oldestFirst {
      let record = entries[index].record
      if let earlier = newest[record.clusterID], earlier.record.contents.lastRevision > record.contents.lastRevision {
        // The revision does go back if a host is rolled back, and the other snapshot's date may be the wrong one.
        guard record.isDateConfirmed != true else { continue }
        standings[index] = .doubtful(why: "it is dated after \(earlier.name), but has an older revision")
      } else {
        newest[record.clusterID] = entries[index]
      }
    }
    return standings
  }

  /// Judges one snapshot by itself.
  private init(_ entry: SnapshotArchive.Entry, at now: Instant) {
    let record = entry.record
    if let why = entry.file.map({ record.fault(ofSize: $0.bytes) }) ?? "only its record is there" {
      self = .damaged(why: why)
    } else if let proof = entry.proof, let why = proof.failure {
      self = proof.isDamage == true ? .damaged(why: why) : .refuted(why: why)
    } else if entry.proof == nil, let file = entry.proofFiles.first {
      self = .doubtful(why: "the result of its last trial restore cannot be read: \(file.name)")
    } else if Instant(record.takenAt) == nil {
      self = .doubtful(why: "its record does not say when it was taken")
    } else if record.isDatedAfter(now) {
      self = .doubtful(why: "its date, \(record.takenAt), is in the future")
    } else {
      self = entry.proof == nil ? .unproven : .good
    }
  }
}

extension Instant {
  /// Whether it is later than now by more than clocks usually differ.
  package func isFuture(at now: Instant) -> Bool { now.advanced(bySeconds: SnapshotStanding.clockTolerance) < self }
}

extension SnapshotContents {
  /// The revision that etcd has with this data (etcd `server/storage/mvcc/kvstore.go`, `restore`): never less than 1, nor
  /// less than what was compacted.
  package var lastRevision: Int64 { max(revision, compactRevision ?? 1, 1) }
}

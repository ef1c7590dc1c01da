internal import QuorateCore

/// What is wrong with the size and the content of the database.
struct DatabaseCauses {
  let watch: ClusterWatch

  /// The member with the largest database.
  private var largest: WatchedMember? {
    watch.members.max { ($0.known?.databaseSize ?? 0) < ($1.known?.databaseSize ?? 0) }
  }

  /// Less than this is not worth naming, unless the quota is small.
  private var noticeable: Int64 { min(16 << 20, (largest?.known?.databaseQuota ?? .max) / 4) }

  var all: [Cause] { [rewritten, events, history, fragmentation, alarm ?? quota].compactMap(\.self) }

  private var rewritten: Cause? {
    guard let usage = watch.usage, let object = usage.mostRewritten.first, object.changes >= 10,
      object.historyBytes >= max(noticeable, usage.total.bytes / 4), object.bytes / object.changes >= 16 << 10
    else { return nil }
    return Cause(
      kind: .rewrittenObject, hosts: [],
      what: "one large object is rewritten often: \(HostWords.printable(object.name))",
      evidence: [
        "\(object.changes) versions of about \((object.bytes / object.changes).bytesText) are stored: "
          + "\(object.bytes.bytesText) of all \(usage.total.bytes.bytesText)"
      ], limit: "a quarter of the data; each write stores a whole copy until the next compaction",
      fix: "find its writer (metadata.managedFields), and have it write less often, or split the object")
  }

  private var events: Cause? {
    guard let usage = watch.usage, let events = usage.kinds.first(where: { $0.name == "events" }),
      events.bytes >= usage.total.bytes / 3, events.keys >= 5000 || events.keys >= 500 && events.liveBytes >= noticeable
    else { return nil }
    let namespace = usage.namespaces.first.map {
      ["the largest namespace is \(HostWords.printable($0.name)), with \($0.bytes.bytesText)"]
    }
    return Cause(
      kind: .eventFlood, hosts: [], what: "events flood the database",
      evidence: ["\(events.keys) events take \(events.bytes.bytesText) of all \(usage.total.bytes.bytesText)"]
        + (namespace ?? []),
      limit: "a third of the data",
      fix:
        "see what keeps failing: kubectl get events -A. They expire by themselves; kube-apiserver's --event-ttl says when"
    )
  }

  /// A kube-apiserver compacts every five minutes, from five minutes after its start on.
  private var history: Cause? {
    guard let member = largest, let metrics = member.metrics, let revision = metrics.known.revision,
      (member.target.flags["auto-compaction-retention"] ?? "0").allSatisfy({ $0 == "0" || $0.isLetter })
    else { return nil }
    let age = (member.activity?.age ?? 0).whole
    let last = metrics["etcd_debugging_mvcc_db_compaction_last"].flatMap {
      $0 > 0 ? watch.now.secondsSinceEpoch - $0.whole : nil
    }
    let compacted = max(0, metrics.known.compactRevision ?? 0)
    let hasAPIServer = watch.usage.map { $0.kinds.contains { $0.name == "masterleases" && $0.keys > 0 } } ?? true
    let isIdle = metrics["etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count"] == 0
    let isOverdue = last.map { $0 > 900 } ?? (isIdle && age > 900)
    // Without one, a compaction by hand says nothing about the next.
    let isOrphaned = !hasAPIServer && (compacted == 0 || (watch.usage?.total.historyBytes ?? 0) >= 2 * noticeable)
    guard isOverdue || isOrphaned else { return nil }
    var evidence = [
      compacted == 0
        ? "none of its \(revision) revisions was ever compacted"
        : "the last compaction was at revision \(compacted) of \(revision)"
    ]
    if !hasAPIServer { evidence.append("no kube-apiserver uses this etcd, and auto-compaction is off") }
    if let total = watch.usage?.total {
      guard total.historyBytes >= total.liveBytes,
        total.historyBytes >= noticeable || total.changes - total.keys >= 50_000
      else { return nil }
      evidence.append(
        "history takes \(total.historyBytes.bytesText), and the present data \(total.liveBytes.bytesText)")
    } else {
      // A restore raises the revision without any write.
      let writes = (metrics["etcd_mvcc_put_total"] ?? 0).whole
      guard min(writes, revision - compacted) >= max(50_000, 3 * (metrics["etcd_debugging_mvcc_keys_total"] ?? 0).whole)
      else { return nil }
    }
    return Cause(
      kind: .noCompaction, hosts: [], what: "nobody compacts the history, so the database only grows",
      evidence: evidence,
      limit: "a kube-apiserver compacts every 5 minutes",
      fix: "check that no kube-apiserver has --etcd-compaction-interval=0. Without Kubernetes, give etcd "
        + "auto-compaction-retention: 1h. To free the space now: quorate defrag --compact")
  }

  /// OpenShift's rule for its own defragmentation.
  private var fragmentation: Cause? {
    let sparse = watch.members.compactMap { member -> (name: String, text: String)? in
      guard let size = member.known?.databaseSize, let used = member.known?.databaseSizeInUse,
        size >= min(100 << 20, (member.known?.databaseQuota ?? .max) / 2), size - used >= size / 100 * 45
      else { return nil }
      return (member.name, "\(member.name): \((size - used).bytesText) of \(size.bytesText) is unused")
    }
    guard !sparse.isEmpty else { return nil }
    return Cause(
      kind: .fragmentation, hosts: sparse.map(\.name), what: "the database is fragmented", evidence: sparse.map(\.text),
      limit: "45 % unused; unused space counts against the quota",
      fix: "give it back, one member at a time: quorate defrag")
  }

  private var size: [String] {
    guard let size = largest?.known?.databaseSize, let quota = largest?.known?.databaseQuota else { return [] }
    let kind = watch.usage?.kinds.first.map {
      ["the largest part is \(HostWords.printable($0.name)), with \($0.bytes.bytesText)"]
    }
    return ["the database has \(size.bytesText), and its quota is \(quota.bytesText)"] + (kind ?? [])
  }

  private var alarm: Cause? {
    let alarms = watch.members.flatMap { $0.alarms ?? [] }
    guard let kind = (alarms.first { $0.kind != .noSpace } ?? alarms.first)?.kind else { return nil }
    let hosts = Set(alarms.filter { $0.kind == kind }.compactMap { watch.name(of: $0.memberID) }).sorted()
    return Cause(
      kind: .alarm, hosts: hosts, what: "the \(kind.rawValue) alarm is active, and the cluster takes no writes",
      evidence: kind == .noSpace ? size : [], fix: "quorate alarms says what caused it, and how to clear it")
  }

  private var quota: Cause? {
    guard let member = largest, let bytes = member.known?.databaseSize, let quota = member.known?.databaseQuota,
      quota > 0, bytes >= quota / 10 * 8
    else { return nil }
    return Cause(
      kind: .quota, hosts: [member.name], what: "the database is near its quota", evidence: size,
      limit: "80 % of the quota; at 100 % etcd takes no more writes",
      fix: "delete what fills it (quorate snapshot usage), or raise quota-backend-bytes")
  }
}

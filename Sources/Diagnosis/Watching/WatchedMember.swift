internal import QuorateCore

/// All that was measured of one member and its host. What is nil is unknown.
struct WatchedMember: Sendable {
  var target: DoctorTarget
  var activity: HostActivity?
  /// The metrics at the start, and at the end.
  var earlier: MemberMetrics?, metrics: MemberMetrics?
  /// Why its host cannot ask it for them; nil: it can.
  var whyNotAsked: String?
  var log: MemberLogLines?
  var alarms: [EtcdAlarm]?
  /// The members that it knows of.
  var list: [EtcdMember]?

  var name: String { target.name }
  var known: EtcdMetrics? { (metrics ?? earlier)?.known }

  /// How much a counter rose while the member was watched.
  func rise(of name: String) -> Double? {
    guard let start = earlier?[name], let end = metrics?[name] else { return nil }
    return end >= start ? end - start : end
  }

  /// The operations of a kind while the member was watched.
  func times(of operation: DiskOperation) -> Histogram? {
    metrics?.histogram(operation.series)?.since(earlier?.histogram(operation.series))
  }

  /// The same, or all since etcd's start if there were none meanwhile.
  func recentOrAllTimes(of operation: DiskOperation) -> (times: Histogram, isRecent: Bool)? {
    if let recent = times(of: operation), recent.count > 0 { return (recent, true) }
    return (metrics ?? earlier)?.histogram(operation.series).map { ($0, false) }
  }
}

/// What etcd waits for its disk for.
enum DiskOperation: CaseIterable {
  case fsync, commit

  var series: String {
    self == .fsync ? "etcd_disk_wal_fsync_duration_seconds" : "etcd_disk_backend_commit_duration_seconds"
  }

  var plural: String { self == .fsync ? "fsyncs of the log" : "commits of the database" }

  /// What 99 % of them should keep, in seconds (etcd's FAQ).
  var limit: Double { self == .fsync ? 0.010 : 0.025 }
}

/// A member's compactions since its start, from its metrics.
///
/// Since 3.5.5 a member hashes its keys while it compacts, stores that hash in memory, and answers `HashKV` for the
/// compacted revision from there (etcd `server/storage/mvcc/hash.go`, `HashByRev`). If it has none, the same call
/// reads the whole database while writes wait. The call cannot ask which of the two it will be, but the metrics tell.
package struct Compactions: Sendable, Hashable {
  /// The revision of the last one.
  package private(set) var revision: Int64 = 0
  private var storesHashes = false
  /// How many were requested, including those that were refused as done already.
  private var requested = 0.0
  /// How many have compacted the index, which comes first.
  private var indexed = 0.0
  private var indexMilliseconds = 0.0
  private var finished = 0.0

  /// Reads the body of `/metrics`.
  package init(metrics body: [UInt8]) {
    for sample in EtcdMetricsText.samples(body) {
      switch sample.name {
      case "etcd_server_version":
        storesHashes = sample.labels["server_version"].flatMap { Version($0) }.map { $0 >= Version(3, 5, 5) } == true
      case "etcd_debugging_mvcc_compact_revision": revision = Int64(exactly: sample.value) ?? 0
      case "etcd_server_apply_duration_seconds_count":
        if sample.labels["op"] == "Compaction", sample.labels["success"] == "true" { requested = sample.value }
      case "etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds_count": indexed = sample.value
      case "etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds_sum": indexMilliseconds = sample.value
      case "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count": finished = sample.value
      default: break
      }
    }
  }

  /// Whether the member has a hash for ``revision``. A compaction that it only resumed at its start leaves none.
  package var hasStoredHash: Bool {
    storesHashes && revision > 0 && requested > 0 && finished > 0 && indexed == finished
  }

  /// How long until ``hasStoredHash`` can be trusted, if the metrics are still the same then; nil: at once. A compaction
  /// that is still busy with the index looks like one that was refused.
  package var doubt: Duration? {
    guard hasStoredHash, requested > finished else { return nil }
    return .milliseconds(min(max(100, 2 * indexMilliseconds / indexed), 5000))
  }
}

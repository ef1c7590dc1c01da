internal import QuorateCore

/// A member's metrics at one moment. The names that are used here are the same in etcd 3.4 to 3.7.
struct MemberMetrics: Sendable {
  private var samples: [String: [MetricSample]]
  /// Those that have a field of their own.
  let known: EtcdMetrics

  /// Nil if it is not a page of etcd's metrics.
  init?(_ body: [UInt8]) {
    // Histograms for each gRPC method and each peer are most of the page.
    let unused = [
      "grpc_", "go_", "#", "etcd_network_peer", "etcd_debugging_disk", "etcd_debugging_lease", "etcd_debugging_snap",
    ]
    let lines = body.split(separator: 10).filter { line in !unused.contains { line.starts(with: $0.utf8) } }
    samples = Dictionary(grouping: lines.compactMap(MetricSample.init), by: \.name)
    known = EtcdMetricsText.read(
      Array(
        lines.filter { !$0.contains(UInt8(ascii: "=")) || $0.starts(with: "etcd_server_".utf8) }.joined(separator: [10])
      ))
    if known.hasLeader == nil { return nil }
  }

  /// A series' value, added up over its labels; nil: this version of etcd does not have it.
  subscript(name: String) -> Double? { samples[name]?.map(\.value).reduce(0, +) }

  func histogram(_ name: String) -> Histogram? {
    guard let sum = self[name + "_sum"], let buckets = samples[name + "_bucket"] else { return nil }
    let bounds = buckets.compactMap { sample in sample.labels["le"].flatMap(Double.init).map { ($0, sample.value) } }
    return Histogram(buckets: bounds.sorted { $0.0 < $1.0 }, seconds: sum)
  }
}

/// How long operations took. etcd counts them from its start, in buckets that double from 1 ms on.
struct Histogram: Sendable {
  /// Each bound in seconds, and how many operations took no longer. The last bound is infinite.
  var buckets: [(bound: Double, count: Double)]
  /// All of them together.
  var seconds: Double

  var count: Double { buckets.last?.count ?? 0 }
  var mean: Double { count > 0 ? seconds / count : 0 }

  /// The operations since an earlier reading. If etcd was restarted meanwhile, all of them are.
  func since(_ earlier: Histogram?) -> Histogram? {
    guard let earlier, earlier.buckets.count == buckets.count else { return nil }
    guard earlier.count <= count else { return self }
    return Histogram(
      buckets: zip(buckets, earlier.buckets).map { ($0.bound, $0.count - $1.count) }, seconds: seconds - earlier.seconds
    )
  }

  /// The first bound that is not below a limit, and how many operations took longer than that.
  func slower(than limit: Double) -> (bound: Double, count: Double) {
    buckets.first { $0.bound >= limit }.map { ($0.bound, count - $0.count) } ?? (limit, 0)
  }

  /// The bound that 99 % of the operations kept; nil: there were none.
  var percentile99: Double? { count > 0 ? buckets.first { $0.count >= count * 0.99 }?.bound : nil }
}

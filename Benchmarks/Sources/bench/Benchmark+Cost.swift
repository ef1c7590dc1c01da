/// What Quorate costs a running cluster.
extension Benchmark {
  /// The cases with a database of this size, in megabytes.
  static func withDatabase(of size: Int) -> [Benchmark] {
    [restore(size), looking(size), snapshotSave(size), snapshotUsage(size), defrag(size)]
  }

  static let restart = Benchmark(
    name: "restart", title: "the slowest turn of a member under kubelet 1.33",
    series: [
      Series(title: "a flag has changed", series: "flag", metric: "slowest"),
      Series(title: "a dead member was removed", series: "dead", metric: "slowest"),
    ],
    figures: [
      Figure(title: "a flag has changed", limit: 4) { $0("flag", "slowest") },
      Figure(title: "a dead member was removed", limit: 4) { $0("dead", "slowest") },
    ])

  static let wholeInstall = Benchmark(
    name: "whole-install", title: "quorate apply --install on three bare hosts, with Kubernetes 1.33",
    series: [
      Series(title: "the whole command", series: "now", metric: "wall", digits: 1),
      Series(title: "  until all members are healthy", series: "now", metric: "healthy", digits: 1),
      Series(title: "that of commit c080bfc2", series: "before", metric: "wall", digits: 1),
      Series(title: "  until all members are healthy", series: "before", metric: "healthy", digits: 1),
    ],
    figures: [Figure(title: "now / c080bfc2", unit: "", limit: 0.5) { ratio($0("now", "wall"), $0("before", "wall")) }])

  static let migrate = Benchmark(
    name: "migrate", title: "quorate migrate from three stacked nodes with 250 MB",
    series: [
      Series(title: "the whole command", series: "quorate", metric: "wall", digits: 1),
      Series(title: "  its own processor time", series: "quorate", metric: "cpu", digits: 1),
    ],
    figures: [Figure(title: "the whole command", limit: 120) { $0("quorate", "wall") }])

  private static func looking(_ size: Int) -> Benchmark {
    let verbs = ["health", "status", "alarms", "doctor"]
    return Benchmark(
      name: "looking-\(size)", title: "the slowest write to any member, \(size) MB",
      series: [Series(title: "idle", series: "idle", metric: "slowest", digits: 3)]
        + verbs.map { Series(title: "during \($0)", series: $0, metric: "slowest", digits: 3) }
        + [Series(title: "during health --fresh-hashes", series: "fresh", metric: "slowest", digits: 3)],
      figures: verbs.map { verb in Figure(title: "during \(verb)", digits: 3, limit: 0.1) { $0(verb, "slowest") } })
  }

  private static func defrag(_ size: Int) -> Benchmark {
    let ways = [
      ("defrag, to any member", "etcd"), ("defrag --online, to any member", "etcd-online"),
      ("defrag, through an API server", "kubernetes"), ("defrag --online, through an API server", "kubernetes-online"),
      ("floor: a bare restart, to any member", "floor"),
    ]
    return Benchmark(
      name: "defrag-\(size)", title: "the slowest write, \(size) MB",
      series: ways.flatMap { title, series in
        [
          Series(title: title, series: series, metric: "slowest"),
          Series(title: "  writes that failed", series: series, metric: "failed", unit: "", digits: 0),
          Series(title: "  the command's own time", series: series, metric: "wall", digits: 1),
        ]
      },
      // A member that starts has the others hash their data. At 2 GB that alone takes more than half a second.
      figures: ways.filter { ["etcd", "kubernetes"].contains($0.1) }.map { title, series in
        size < 1000
          ? Figure(title: title, limit: 0.5) { $0(series, "slowest") }
          : Figure(title: "\(title), above the floor", limit: 0.5) {
            difference($0(series, "slowest"), $0("floor", "slowest"))
          }
      })
  }

  private static func snapshotSave(_ size: Int) -> Benchmark {
    Benchmark(
      name: "snapshot-save-\(size)", title: "a snapshot of \(size) MB into a file",
      series: ["quorate", "etcdctl"].flatMap { program in
        [
          Series(title: "\(program) snapshot save", series: program, metric: "wall"),
          Series(title: "  its processor time", series: program, metric: "cpu"),
          Series(title: "  the member's", series: program, metric: "member"),
        ]
      },
      figures: [
        Figure(title: "quorate / etcdctl", unit: "", limit: size < 1000 ? 1.2 : 1.1) {
          ratio($0("quorate", "wall"), $0("etcdctl", "wall"))
        },
        Figure(title: "the member's processor time, quorate / etcdctl", unit: "") {
          ratio($0("quorate", "member"), $0("etcdctl", "member"))
        },
      ])
  }

  private static func snapshotUsage(_ size: Int) -> Benchmark {
    Benchmark(
      name: "snapshot-usage-\(size)", title: "what fills a snapshot of \(size) MB",
      series: ["usage", "status"].map { Series(title: "quorate snapshot \($0)", series: $0, metric: "wall") },
      figures: [
        Figure(title: "usage / status", unit: "", limit: 2) { ratio($0("usage", "wall"), $0("status", "wall")) },
        Figure(title: "peak memory", unit: "MB", digits: 0, limit: 300) { $0("usage", "memory") },
      ])
  }

  private static func restore(_ size: Int) -> Benchmark {
    Benchmark(
      name: "restore-\(size)", title: "a snapshot of \(size) MB is restored, and proven",
      series: [
        Series(title: "quorate restore, three members", series: "quorate", metric: "wall", digits: 1),
        Series(title: "  copy and restore next to the data", series: "quorate", metric: "preparing", digits: 1),
        Series(title: "  stop the members", series: "quorate", metric: "stopping", digits: 1),
        Series(title: "  start them", series: "quorate", metric: "restoring", digits: 1),
        Series(title: "  compare them", series: "quorate", metric: "finishing", digits: 1),
        Series(title: "quorate snapshot prove", series: "prove", metric: "wall", digits: 1),
        Series(title: "etcdutl snapshot restore", series: "etcdutl", metric: "wall", digits: 1),
        Series(title: "  three at once", series: "etcdutl-three", metric: "wall", digits: 1),
      ],
      figures: [
        Figure(title: "copy and restore / three etcdutl", unit: "") {
          ratio($0("quorate", "preparing"), $0("etcdutl-three", "wall"))
        },
        Figure(title: "the whole restore / three etcdutl", unit: "") {
          ratio($0("quorate", "wall"), $0("etcdutl-three", "wall"))
        },
        Figure(title: "prove / etcdutl", unit: "") { ratio($0("prove", "wall"), $0("etcdutl", "wall")) },
      ])
  }
}

/// One case of `run`: which series it has, and what is worked out from their medians.
struct Benchmark: Sendable {
  /// Values of one kind, as they are listed.
  struct Series: Sendable {
    var title: String
    var series: String
    var metric: String
    var unit = "s"
    var digits = 2
  }

  /// What follows from medians. The limits are the project's own bars.
  struct Figure: Sendable {
    typealias Median = (_ series: String, _ metric: String) -> Double?

    var title: String
    var unit = "s"
    var digits = 2
    var limit: Double?
    var value: @Sendable (Median) -> Double?
  }

  var name: String
  var title: String
  var series: [Series]
  var figures: [Figure]

  static let all =
    [
      bootstrap, process, roundTrips, secondApply, installing, certificates, plugins, startUp, snapshotDiff, upload,
      fleet, restart, wholeInstall, migrate,
    ] + [250, 2000].flatMap(withDatabase)

  static let bootstrap = Benchmark(
    name: "bootstrap", title: "from fresh hosts until all three members are healthy",
    series: [
      Series(title: "quorate apply, until healthy", series: "quorate", metric: "healthy"),
      Series(title: "  its hardening", series: "quorate", metric: "hardening"),
      Series(title: "  all of it", series: "quorate", metric: "wall"),
      Series(title: "  its processor time here", series: "quorate", metric: "cpu", digits: 3),
      Series(title: "  its peak memory here", series: "quorate", metric: "memory", unit: "MB", digits: 1),
      Series(title: "the guide by script, real kubeadm, until healthy", series: "guide", metric: "healthy"),
      Series(title: "floor: kubelets restarted, all in place", series: "floor", metric: "healthy"),
      Series(title: "three bare manifest changes in turn", series: "floor", metric: "changes"),
    ],
    figures: [
      Figure(title: "quorate above the floor", limit: 1) {
        difference($0("quorate", "healthy"), $0("floor", "healthy"))
      },
      Figure(title: "quorate / guide", unit: "") { ratio($0("quorate", "healthy"), $0("guide", "healthy")) },
      Figure(title: "hardening above the bare changes", limit: 1) {
        difference($0("quorate", "hardening"), $0("floor", "changes"))
      },
      Figure(title: "peak memory", unit: "MB", digits: 1, limit: 60) { $0("quorate", "memory") },
    ])

  static let process = Benchmark(
    name: "process", title: "three members on this machine, without root, until healthy",
    series: [
      Series(title: "quorate apply, until healthy", series: "quorate", metric: "healthy", digits: 3),
      Series(title: "  all of it", series: "quorate", metric: "wall", digits: 3),
      Series(title: "  of it, certificates", series: "quorate", metric: "certificates", digits: 3),
      Series(title: "  its processor time and its children's", series: "quorate", metric: "cpu", digits: 3),
      Series(title: "three bare etcd, the first 0.15 s ahead", series: "bare", metric: "healthy", digits: 3),
    ],
    figures: [
      Figure(title: "quorate above bare etcd", digits: 3, limit: 0.5) {
        difference($0("quorate", "healthy"), $0("bare", "healthy"))
      }
    ])

  static let roundTrips = Benchmark(
    name: "round-trips", title: "how many round trips in a row a run waits for, at 50 ms each",
    series: [
      Series(title: "first run, near, until healthy", series: "first-near", metric: "healthy"),
      Series(title: "first run, far, until healthy", series: "first-far", metric: "healthy"),
      Series(title: "first run, near, all of it", series: "first-near", metric: "wall"),
      Series(title: "first run, far, all of it", series: "first-far", metric: "wall"),
      Series(title: "nothing to change, near", series: "again-near", metric: "wall", digits: 3),
      Series(title: "nothing to change, far", series: "again-far", metric: "wall", digits: 3),
      Series(title: "ssh HOST true (OpenSSH), near", series: "ssh-near", metric: "wall", digits: 3),
      Series(title: "ssh HOST true (OpenSSH), far", series: "ssh-far", metric: "wall", digits: 3),
    ],
    figures: [
      Figure(title: "first run, until healthy", unit: "round trips", digits: 1, limit: 16) {
        trips($0, "first", "healthy")
      },
      Figure(title: "first run, hardening and all", unit: "round trips", digits: 1) { trips($0, "first", "wall") },
      Figure(title: "nothing to change", unit: "round trips", digits: 1, limit: 12) { trips($0, "again", "wall") },
      Figure(title: "ssh HOST true (OpenSSH)", unit: "round trips", digits: 1) { trips($0, "ssh", "wall") },
    ])

  static let secondApply = Benchmark(
    name: "second-apply", title: "a run that finds nothing to change, three hosts",
    series: [
      Series(title: "quorate apply", series: "quorate", metric: "wall", digits: 3),
      Series(title: "  its processor time here", series: "quorate", metric: "cpu", digits: 3),
      Series(title: "  its peak memory here", series: "quorate", metric: "memory", unit: "MB", digits: 1),
      Series(title: "three parallel ssh HOST sudo, same survey", series: "ssh", metric: "wall", digits: 3),
      Series(title: "  their processor time here", series: "ssh", metric: "cpu", digits: 3),
      Series(title: "connections, the host with the most", series: "count", metric: "connections", unit: "", digits: 0),
      Series(title: "commands, the host with the most", series: "count", metric: "commands", unit: "", digits: 0),
    ],
    figures: [
      Figure(title: "quorate / three ssh", unit: "", limit: 1.25) { ratio($0("quorate", "wall"), $0("ssh", "wall")) },
      Figure(title: "connections a host", unit: "", digits: 0, limit: 1) { $0("count", "connections") },
      Figure(title: "commands a host", unit: "", digits: 0, limit: 2) { $0("count", "commands") },
      Figure(title: "peak memory", unit: "MB", digits: 1, limit: 60) { $0("quorate", "memory") },
    ])

  static let installing = Benchmark(
    name: "installing", title: "from three bare hosts until all members are healthy, in units of their own",
    series: [
      Series(title: "quorate apply --install, from a mirror", series: "mirror", metric: "healthy"),
      Series(title: "  all of it", series: "mirror", metric: "wall"),
      Series(title: "  its processor time here", series: "mirror", metric: "cpu"),
      Series(title: "  its peak memory here", series: "mirror", metric: "memory", unit: "MB", digits: 1),
      Series(title: "quorate apply --install, from a bundle", series: "bundle", metric: "healthy"),
      Series(title: "  all of it", series: "bundle", metric: "wall"),
      Series(title: "Ansible, with the release here already", series: "ansible", metric: "healthy"),
      Series(title: "  all of it", series: "ansible", metric: "wall"),
      Series(title: "  its processor time here", series: "ansible", metric: "cpu"),
    ],
    figures: [
      Figure(title: "quorate, from a mirror / Ansible", unit: "", limit: 0.5) {
        ratio($0("mirror", "healthy"), $0("ansible", "healthy"))
      },
      Figure(title: "quorate, from a bundle", limit: 10) { $0("bundle", "healthy") },
    ])

  static let certificates = Benchmark(
    name: "certificates", title: "the CA and all certificates of three members",
    series: [
      Series(title: "ECDSA-P256", series: "ECDSA-P256", metric: "seconds", digits: 4),
      Series(title: "RSA-2048", series: "RSA-2048", metric: "seconds", digits: 3),
      Series(title: "as many RSA-2048 keys on all cores, bare", series: "RSA-2048", metric: "bare", digits: 3),
    ],
    figures: [
      Figure(title: "ECDSA-P256", digits: 4, limit: 0.05) { $0("ECDSA-P256", "seconds") },
      Figure(title: "RSA-2048 / bare keys", unit: "", limit: 1.15) {
        ratio($0("RSA-2048", "seconds"), $0("RSA-2048", "bare"))
      },
    ])

  static let plugins = Benchmark(
    name: "plugins", title: "an issuer linked in, and by each carrier",
    series: [
      Series(title: "a call, linked in", series: "linked", metric: "call", digits: 6),
      Series(title: "a call in the process", series: "process", metric: "call", digits: 6),
      Series(title: "a call in a child", series: "child", metric: "call", digits: 6),
      Series(title: "a call of a program in Python", series: "executable", metric: "call", digits: 6),
      Series(title: "the first call, which starts it: a child", series: "child", metric: "start", digits: 3),
      Series(title: "  a program in Python", series: "executable", metric: "start", digits: 3),
      Series(title: "certificates of 200 members, linked in", series: "linked", metric: "whole", digits: 4),
      Series(title: "  in the process", series: "process", metric: "whole", digits: 4),
      Series(title: "  in a child", series: "child", metric: "whole", digits: 4),
      Series(title: "  their processor time, linked in", series: "linked", metric: "cpu", digits: 3),
      Series(title: "  in the process", series: "process", metric: "cpu", digits: 3),
      Series(title: "  in a child, both processes", series: "child", metric: "cpu", digits: 3),
    ],
    figures: [
      Figure(title: "200 members, in the process / linked in", unit: "", digits: 3, limit: 1.05) {
        $0("process", "ratio")
      },
      Figure(title: "200 members, in a child / linked in", unit: "", digits: 3, limit: 1.05) {
        $0("child", "ratio")
      },
    ])

  static let startUp = Benchmark(
    name: "start-up", title: "quorate validate, with plugins from outside to be found",
    series: [
      Series(title: "none in plugins.d", series: "none", metric: "wall", digits: 4),
      Series(title: "twenty in plugins.d", series: "twenty", metric: "wall", digits: 4),
    ],
    figures: [
      Figure(title: "twenty above none", digits: 4, limit: 0.01) {
        difference($0("twenty", "wall"), $0("none", "wall"))
      }
    ])

  static let snapshotDiff = Benchmark(
    name: "snapshot-diff", title: "quorate snapshot diff, two files of about 1 GB",
    series: [
      Series(title: "750,000 objects of 1200 bytes", series: "usual", metric: "wall", digits: 1),
      Series(title: "  processor time", series: "usual", metric: "cpu", digits: 1),
      Series(title: "ten million objects of 8 bytes", series: "many", metric: "wall", digits: 1),
      Series(title: "  processor time", series: "many", metric: "cpu", digits: 1),
    ],
    figures: [
      Figure(title: "objects of a usual size", digits: 1, limit: 60) { $0("usual", "wall") },
      Figure(title: "  peak memory", unit: "MB", digits: 0, limit: 400) { $0("usual", "memory") },
      Figure(title: "ten million objects", digits: 1, limit: 60) { $0("many", "wall") },
      Figure(title: "  peak memory", unit: "MB", digits: 0, limit: 400) { $0("many", "memory") },
    ])

  static let upload = Benchmark(
    name: "upload", title: "1 GB to an S3 server on this machine",
    series: [
      Series(title: "the store s3", series: "quorate", metric: "wall"),
      Series(title: "  processor time", series: "quorate", metric: "cpu"),
      Series(title: "aws s3 cp", series: "aws", metric: "wall"),
      Series(title: "  processor time", series: "aws", metric: "cpu"),
      Series(title: "  peak memory", series: "aws", metric: "memory", unit: "MB", digits: 0),
      Series(title: "the store s3, 8 GB", series: "large", metric: "wall", digits: 1),
    ],
    figures: [
      Figure(title: "the store s3 / aws s3 cp", unit: "", limit: 1) { ratio($0("quorate", "wall"), $0("aws", "wall")) },
      Figure(title: "peak memory with 1 GB", unit: "MB", digits: 0, limit: 100) { $0("quorate", "memory") },
      Figure(title: "peak memory with 8 GB", unit: "MB", digits: 0, limit: 100) { $0("large", "memory") },
    ])

  static let fleet = Benchmark(
    name: "fleet", title: "the health of many clusters of three, over SSH with 50 ms of latency",
    series: [
      Series(title: "clusters", series: "fleet", metric: "clusters", unit: "", digits: 0),
      Series(title: "quorate fleet health", series: "fleet", metric: "wall", digits: 1),
      Series(title: "  its processor time here", series: "fleet", metric: "cpu", digits: 1),
      Series(title: "quorate health in a shell loop", series: "loop", metric: "wall", digits: 1),
      Series(title: "  its processor time here", series: "loop", metric: "cpu", digits: 1),
      Series(title: "the fleet, ten silent ones and a broken file", series: "mixed", metric: "wall", digits: 1),
      Series(title: "one silent cluster", series: "one-silent", metric: "wall", digits: 1),
      Series(title: "ten silent clusters", series: "ten-silent", metric: "wall", digits: 1),
    ],
    figures: [
      Figure(title: "fleet / shell loop", unit: "", limit: 0.5) { ratio($0("fleet", "wall"), $0("loop", "wall")) },
      Figure(title: "peak memory", unit: "MB", digits: 0, limit: 300) { $0("fleet", "memory") },
      Figure(title: "ten silent clusters", unit: "timeouts", limit: 1.1) {
        ratio($0("ten-silent", "wall"), $0("one-silent", "wall"))
      },
      Figure(title: "what they add to the fleet", unit: "timeouts") {
        ratio(difference($0("mixed", "wall"), $0("fleet", "wall")), $0("one-silent", "wall"))
      },
    ])

  static func difference(_ a: Double?, _ b: Double?) -> Double? { a.flatMap { a in b.map { a - $0 } } }

  static func ratio(_ a: Double?, _ b: Double?) -> Double? { a.flatMap { a in b.map { a / $0 } } }

  /// How many delays the far runs took longer than the near ones.
  private static func trips(_ median: Figure.Median, _ run: String, _ metric: String) -> Double? {
    guard let growth = difference(median("\(run)-far", metric), median("\(run)-near", metric)) else { return nil }
    return median("wire", "round-trip").map { growth / $0 }
  }
}

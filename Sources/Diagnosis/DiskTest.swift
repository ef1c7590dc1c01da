package import QuorateCore

/// etcd's usual test of a disk: appends of 2300 bytes, each followed by fdatasync.
public struct DiskTest: Sendable, Hashable {
  /// The host's name.
  public var host: String
  /// The folder that was written in: the data folder, or the nearest one above it that exists.
  public var folder: String
  /// How many appends were timed.
  public var count: Int
  /// The time of the middle one, in seconds.
  public var medianSeconds: Double
  /// The seconds within which 99 % of them ended.
  public var percentile99Seconds: Double

  /// What that should stay below.
  public static let limitSeconds = DiskOperation.fsync.limit

  /// Whether the disk is fast enough for etcd.
  public var isFastEnough: Bool { percentile99Seconds < Self.limitSeconds }

  /// Tests the disks of the hosts on which no etcd runs. It would slow a member down.
  package static func run(on targets: [DoctorTarget], by run: ClusterRun) async -> (
    tests: [DiskTest], failures: [RunFailure]
  ) {
    var failures = targets.compactMap(\.failure)
    if targets.allSatisfy({ $0.process != nil }) {
      failures.append(
        RunFailure(
          code: "doctor.member-runs", what: "no disk was tested",
          why: "etcd runs on every host, and the test would slow it down",
          fix: "quorate doctor measures the disks of running members. Or pause one first: quorate member pause NAME"))
    }
    var tests: [DiskTest] = []
    // Hosts may share a disk, so they take turns.
    for target in targets where target.failure == nil && target.process == nil {
      let probe = WatchScript.probe("disk", [target.dataFolder], seconds: 60)
      for (_, seen) in await run.look([target.host.name: [probe]]) {
        do { tests.append(try DiskTest(on: target.name, WatchScript.lines(in: try seen.get().answers) ?? [])) } catch {
          failures.append(error)
        }
      }
    }
    return (tests, failures)
  }

  init(on host: String, _ lines: [Substring]) throws(RunFailure) {
    func values(_ name: String) -> [Substring] {
      lines.filter { $0.hasPrefix(name + " ") }.map { $0.dropFirst(name.count + 1) }
    }
    let times = values("seconds").compactMap { Double($0) }.sorted()
    (self.host, folder, count) = (host, HostWords.printable(String(values("folder").first ?? "")), times.count)
    guard !times.isEmpty, values("failed").isEmpty else {
      throw RunFailure(
        host: host, code: "doctor.disk-test", what: "cannot test the disk of \(folder) on \(host)",
        why: HostWords.printable(String(values("failed").first ?? "no write ended within 8 s, or dd reports no times")),
        fix: "check that the login may write there, and that the disk has room")
    }
    (medianSeconds, percentile99Seconds) = (times[count / 2], times[min(count - 1, count * 99 / 100)])
  }
}

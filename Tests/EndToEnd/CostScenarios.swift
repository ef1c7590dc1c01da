import Foundation
import QuorateTesting
import Testing

/// What Quorate costs a running cluster, by the members' own counters. `make bench` measures the times.
@Suite(.timeLimit(.minutes(10))) struct CostScenarios {
  private static let newer = ProcessInfo.processInfo.environment["QUORATE_NEWER_ETCD"]
  private static let value = "a value that one member will lose"

  /// Founds a cluster with a database of this many megabytes. Its members do not hash each other when they start.
  private func found(_ laptop: Laptop, megabytes: Int, programs: String? = nil) async throws {
    let someone = laptop.someone
    let flag = "spec:\n  etcd: {extraArgs: {experimental-initial-corrupt-check: \"false\"}}\n"
    try someone.write(try someone.read("cluster.yaml").replacing("spec:\n", with: flag), to: "cluster.yaml")
    let apply = try await someone.start(["apply", "--yes"], programs: programs).ended()
    try #require(apply.status == 0, "\(apply.everything)")
    try someone.write(String(repeating: "0123456789abcdef", count: 65_536), to: "value")
    let file = someone.folder.appending(path: "value").path
    for number in 0..<megabytes {
      try #require(try await laptop.etcdctl(0, ["put", "big\(number)"], input: file).status == 0)
    }
    try #require(try await laptop.etcdctl(0, ["put", "small", Self.value]).status == 0)
  }

  /// A series of each member's metrics.
  private func metric(_ name: String, of laptop: Laptop) async throws -> [String] {
    var values: [String] = []
    for member in 0..<3 {
      let metrics = try await laptop.someone.run(
        "curl", "-s", "http://127.0.0.1:\(laptop.ports[member * 3 + 2])/metrics")
      let line = metrics.output.split(separator: "\n").first { $0.hasPrefix(name + " ") }
      values.append(String(line?.dropFirst(name.count + 1) ?? ""))
    }
    return values
  }

  /// How often each member has read its whole database for a hash since it started.
  private func hashings(_ laptop: Laptop) async throws -> [String] {
    try await metric("etcd_mvcc_hash_rev_duration_seconds_count", of: laptop)
  }

  /// Restarts infra1, and changes a value in its database meanwhile.
  private func corrupt(_ laptop: Laptop, programs: String? = nil) async throws {
    try #require(try await laptop.etcdctl(1, ["get", "small"]).status == 0)
    try await laptop.stop(1)
    let url = URL(fileURLWithPath: laptop.root(1) + "/var/lib/etcd/member/snap/db")
    var database = try Data(contentsOf: url)
    while let place = database.range(of: Data(Self.value.utf8)) { database[place.lowerBound] = UInt8(ascii: "A") }
    try database.write(to: url)
    let resume = try await laptop.someone.start(["member", "resume", "infra1", "--yes"], programs: programs).ended()
    try #require(resume.status == 0, "\(resume.everything)")
  }

  @Test func `Looking at a large database makes no member hash it, unless that is asked for`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try await found(laptop, megabytes: 18)
      try await corrupt(laptop)
      for command in ["status", "alarms"] { #expect(try await someone.quorate(command).status == 0) }
      let health = try await someone.quorate("health")
      #expect(health.status == 0 && health.errorOutput.contains("data was not compared"), "\(health.everything)")
      #expect(try await hashings(laptop) == ["0", "0", "0"])
      let fresh = try await someone.quorate("health", "--fresh-hashes")
      #expect(fresh.status == 1 && fresh.errorOutput.contains("hashes differ"), "\(fresh.everything)")
      #expect(try await hashings(laptop) == ["1", "1", "1"])
      let rebuild = try await someone.quorate("member", "rebuild", "infra1")
      #expect(rebuild.output.contains("remove the member infra1"), "\(rebuild.everything)")
    }
  }

  @Test(.enabled(if: newer != nil, "QUORATE_NEWER_ETCD is not set"))
  func `A member whose data differs is found by the hashes of the last compaction, at no cost`() async throws {
    try await Laptop.scenario { laptop in
      func health() async throws -> Program.Ending {
        try await laptop.someone.start(["health"], programs: Self.newer).ended()
      }
      try await found(laptop, megabytes: 18, programs: Self.newer)
      try #require(try await laptop.etcdctl(0, ["compact", "--physical", "5"]).status == 0)
      try await corrupt(laptop, programs: Self.newer)
      // infra1 has lost its stored hash, and would compute one if it were asked.
      let early = try await health()
      #expect(early.errorOutput.contains("data was not compared"), "\(early.everything)")
      try #require(try await laptop.etcdctl(0, ["compact", "--physical", "20"]).status == 0)
      let finished = "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count"
      while try await metric(finished, of: laptop) != ["2", "1", "2"] { try Task.checkCancellation() }
      let later = try await health()
      #expect(later.status == 1 && later.errorOutput.contains("hashes differ at revision 20"), "\(later.everything)")
      #expect(try await hashings(laptop) == ["0", "0", "0"])
    }
  }

  @Test func `A restore hashes each member once`() async throws {
    try await Laptop.scenario { laptop in
      try await found(laptop, megabytes: 0)
      try #require(try await laptop.someone.quorate("snapshot", "save", "backup.db").status == 0)
      let restore = try await laptop.someone.quorate("restore", "backup.db", "--cluster", "laptop", "--yes")
      try #require(restore.status == 0, "\(restore.everything)")
      #expect(try await hashings(laptop) == ["1", "1", "1"])
    }
  }

  @Test(.long)
  func `A member with a large database is defragmented while it is stopped, and loses no write`() async throws {
    try await Laptop.scenario { laptop in
      try await found(laptop, megabytes: 36)
      try #require(try await laptop.etcdctl(0, ["del", "big", "--prefix"]).status == 0)
      let traffic = try await laptop.traffic()
      let defrag = try await laptop.someone.quorate("defrag", "--yes", "--compact")
      #expect(defrag.status == 0, "\(defrag.everything)")
      try await traffic.expectAllIsWell()
      #expect(try await metric("etcd_disk_backend_defrag_duration_seconds_count", of: laptop) == ["0", "0", "0"])
      for member in 0..<3 {
        let data = laptop.root(member) + "/var/lib/etcd"
        #expect(try Data(contentsOf: URL(fileURLWithPath: data + "/member/snap/db")).count < 8 << 20)
        #expect(try FileManager.default.contentsOfDirectory(atPath: data) == ["member"])
      }
    }
  }

  @Test func `If an offline defragmentation fails, the member runs again with the database it had`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try await found(laptop, megabytes: 0)
      let tool = """
        #!/bin/sh
        [ "$1" = defrag ] || exec /usr/bin/etcdctl "$@"
        rm "$3/member/snap/db"; echo "no space left on device"; exit 1
        """
      try someone.write(tool, to: "etcdctl")
      try #require(try await someone.run("chmod", "755", "etcdctl").status == 0)
      let defrag = try await someone.start(["defrag", "infra1", "--offline", "--yes"], programs: someone.folder.path)
        .ended()
      #expect(defrag.status == 1 && defrag.errorOutput.contains("no space left on device"), "\(defrag.everything)")
      #expect(try await laptop.etcdctl(1, ["get", "small", "--print-value-only"]).output == Self.value + "\n")
    }
  }
}

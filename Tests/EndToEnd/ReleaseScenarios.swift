import Foundation
import QuorateKubeadm
import Testing

/// Upgrades through several releases of etcd, with the real programs: this machine's 3.4, the 3.5 in
/// QUORATE_NEWER_ETCD, and those in QUORATE_OTHER_ETCD, which has one folder per version, named after it
/// (`Tests/Lab/build` makes both).
@Suite(.timeLimit(.minutes(10))) struct ReleaseScenarios {
  private static let others = ProcessInfo.processInfo.environment["QUORATE_OTHER_ETCD"]
  private static let next = ProcessInfo.processInfo.environment["QUORATE_NEWER_ETCD"]

  /// The newest 3.5 available.
  private static let newest: Version? = {
    let names = others.flatMap { try? FileManager.default.contentsOfDirectory(atPath: $0) } ?? []
    return names.compactMap { Version($0) }.filter { $0.minorText == "3.5" && $0 > faulty }.max()
  }()

  /// A release that loses writes.
  private static let faulty = Version(3, 5, 1)
  private static let hasFaulty =
    others.map { FileManager.default.isExecutableFile(atPath: "\($0)/\(faulty)/etcd") } ?? false

  private static func programs(_ version: Version) -> String { "\(others ?? "")/\(version)" }

  /// Runs `quorate` with the etcd of a certain folder on the hosts.
  private func quorate(_ laptop: Laptop, _ programs: String, _ arguments: String...) async throws -> Program.Ending {
    try await laptop.someone.start(arguments, programs: programs).ended()
  }

  private func expect(_ version: String, of laptop: Laptop) async throws {
    for member in 0..<3 {
      let status = try await laptop.etcdctl(member, ["endpoint", "status"])
      #expect(status.output.contains(" \(version),"), "\(status.everything)")
    }
  }

  @Test(.long, .enabled(if: next != nil && newest != nil, "there are no two releases of etcd 3.5: Tests/Lab/build"))
  func `Members go from 3.4 to 3.5, to its newest release and back to an earlier one, and writes continue`()
    async throws
  {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      let next = try #require(Self.next)
      let newest = try #require(Self.newest)
      let said = try await someone.run("\(next)/etcd", "--version").output
      let earlier = try #require(said.firstMatch(of: /etcd Version: (\S+)/).map { String($0.output.1) })
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      let traffic = try await laptop.traffic()

      // If a configured flag no longer exists in 3.5, no member is touched.
      let processes = try (0..<3).map(laptop.process)
      let file = try someone.read("cluster.yaml")
      try someone.write(
        file.replacing("spec:\n", with: "spec:\n  etcd: {extraArgs: {debug: \"true\"}}\n", maxReplacements: 1),
        to: "flag.yaml")
      let flag = try await quorate(laptop, next, "upgrade", "--file", "flag.yaml", "--to", earlier, "--yes")
      #expect(flag.status != 0 && flag.errorOutput.contains("no longer has the flag `debug`"), "\(flag.everything)")
      #expect(try (0..<3).map(laptop.process) == processes)

      for (programs, version) in [(next, earlier), (Self.programs(newest), "\(newest)")] {
        let upgraded = try await quorate(laptop, programs, "upgrade", "--to", version, "--yes")
        #expect(upgraded.status == 0, "\(upgraded.everything)")
        #expect(!upgraded.everything.contains("is older than"), "\(upgraded.everything)")
        try await expect(version, of: laptop)
      }
      // Within a minor version, going back is possible, and the plan calls it a downgrade.
      let back = try await quorate(laptop, next, "upgrade", "--to", earlier, "--yes")
      #expect(
        back.status == 0 && !back.output.contains("its restart switches the whole cluster to the new version"),
        "\(back.everything)")
      #expect(
        back.everything.contains("etcd \(earlier) is older than \(newest), which members run"), "\(back.everything)")
      try await expect(earlier, of: laptop)
      try await traffic.expectAllIsWell()
    }
  }

  @Test(.long, .enabled(if: hasFaulty && newest != nil, "there is no etcd 3.5.1 with a later one: Tests/Lab/build"))
  func `A release that loses writes is never proposed, and a cluster that runs one can leave it as advised`()
    async throws
  {
    let newest = try #require(Self.newest)
    let faulty = Self.programs(Self.faulty)
    try await Laptop.scenario { laptop in
      try #require(try await laptop.someone.quorate("apply", "--yes").status == 0)
      let processes = try (0..<3).map(laptop.process)
      let refused = try await quorate(laptop, faulty, "upgrade", "--to", "\(Self.faulty)", "--yes")
      #expect(refused.status != 0)
      #expect(refused.errorOutput.contains("do not go to etcd \(Self.faulty)"), "\(refused.everything)")
      #expect(refused.errorOutput.contains("can lose writes that were confirmed"), "\(refused.everything)")
      #expect(try (0..<3).map(laptop.process) == processes)
    }
    try await Laptop.scenario { laptop in
      try #require(try await quorate(laptop, faulty, "apply", "--yes").status == 0)
      try await expect("\(Self.faulty)", of: laptop)
      let told = try await quorate(laptop, faulty, "plan")
      #expect(told.everything.contains("members run etcd \(Self.faulty)"), "\(told.everything)")
      #expect(told.everything.contains("quorate upgrade --to 3.5."), "\(told.everything)")
      let traffic = try await laptop.traffic()
      let left = try await quorate(laptop, Self.programs(newest), "upgrade", "--to", "\(newest)", "--yes")
      #expect(left.status == 0, "\(left.everything)")
      try await expect("\(newest)", of: laptop)
      try await traffic.expectAllIsWell()
      let after = try await quorate(laptop, Self.programs(newest), "plan")
      #expect(after.status == 0 && !after.everything.contains("confirmed"), "\(after.everything)")
    }
  }
}

import Foundation
import Testing

/// Members behind a real firewall, in a network namespace of the test's own.
@Suite(.timeLimit(.minutes(10)), .enabled("needs user namespaces and iptables") { await Firewall.isAvailable })
struct FirewallScenarios {
  @Test func `A peer port that drops packets is named before anything is founded`() async throws {
    try await Firewall.scenario { laptop, firewall in
      try await firewall.close(1, with: "DROP")
      let apply = try await firewall.quorate("apply", "--yes")
      #expect(apply.status == 1, "\(apply.everything)")
      #expect(apply.errorOutput.contains("infra0 cannot reach infra1 on \(laptop.ports[4])"), "\(apply.everything)")
      #expect(!FileManager.default.fileExists(atPath: laptop.root(0) + "/etc"))
    }
  }

  @Test func `Peer ports that reject connections are named early in the founding, and by health`() async throws {
    try await Firewall.scenario { laptop, firewall in
      for member in 0..<3 { try await firewall.close(member, with: "REJECT") }
      let apply = try await firewall.quorate("apply", "--yes")
      #expect(apply.status == 1 && !apply.errorOutput.contains("after 180 s"), "\(apply.everything)")
      #expect(apply.errorOutput.contains("infra0 cannot reach infra"), "\(apply.everything)")
      try await firewall.open()
      let again = try await firewall.quorate("apply", "--yes")
      try #require(again.status == 0, "\(again.everything)")
      for member in 0..<3 { try await firewall.close(member, with: "REJECT") }
      let health = try await firewall.quorate("health")
      #expect(health.status == 1 && health.errorOutput.contains("infra2 cannot reach infra"), "\(health.everything)")
      #expect(!health.errorOutput.contains("quorate restore"), "\(health.everything)")
    }
  }
}

/// A network namespace for a laptop's cluster, with its firewall.
private struct Firewall {
  let laptop: Laptop
  /// The words that run a program in the namespace.
  let entering: [String]

  static var isAvailable: Bool {
    get async {
      let trial = ["unshare", "--map-root-user", "--net", "iptables", "-A", "INPUT", "-j", "REJECT"]
      let folder = FileManager.default.temporaryDirectory
      return await (try? Program(trial, in: folder, environment: Laptop.systemPath))?.ended().status == 0
    }
  }

  static func scenario(_ body: (Laptop, Firewall) async throws -> Void) async throws {
    try await Laptop.scenario { laptop in
      let holder = try Program(
        ["unshare", "--map-root-user", "--net", "sh", "-c", "ip link set lo up && echo up && exec sleep 600"],
        in: laptop.someone.folder, environment: Laptop.systemPath)
      defer { holder.signal(SIGKILL) }
      try #require(await holder.wrote("up"))
      let entering = ["nsenter", "--target", "\(holder.process)", "--user", "--net", "--preserve-credentials"]
      try await body(laptop, Firewall(laptop: laptop, entering: entering))
    }
  }

  /// Closes a member's peer port in both directions. Members send from that port on the streams that are open already, so
  /// with only the way in closed they would keep their quorum for a moment.
  func close(_ member: Int, with target: String) async throws {
    let port = "\(laptop.ports[member * 3 + 1])"
    for end in ["--dport", "--sport"] {
      try await laptop.succeed(entering + ["iptables", "-A", "INPUT", "-p", "tcp", end, port, "-j", target])
    }
  }

  func open() async throws { try await laptop.succeed(entering + ["iptables", "-F"]) }

  func quorate(_ arguments: String...) async throws -> Program.Ending {
    let environment = ["PATH": "/usr/local/bin:/usr/bin:/bin", "HOME": laptop.someone.folder.path + "/home"]
    return try await Program(
      entering + [Repository.quorate] + arguments, in: laptop.someone.folder, environment: environment
    ).ended()
  }
}

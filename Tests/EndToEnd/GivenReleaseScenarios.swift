import Foundation
import QuorateKubeadm
import Testing

/// Real clusters of the etcd releases that you have. `QUORATE_ETCD_RELEASES` names their folders, oldest first, with colons
/// between them. Each holds `etcd` and its tools, as a release archive does.
@Suite(.timeLimit(.minutes(10))) struct GivenReleaseScenarios {
  private static let folders =
    (ProcessInfo.processInfo.environment["QUORATE_ETCD_RELEASES"] ?? ProcessInfo.processInfo.environment[
      "QUORATE_NEWER_ETCD"] ?? "")
    .split(separator: ":").map(String.init)

  /// Each release with the one before it. The first one follows this machine's own, unless several are given.
  private static let steps =
    folders.count == 1 ? [["/usr/bin"] + folders] : zip(folders, folders.dropFirst()).map { [$0, $1] }

  private func version(_ laptop: Laptop, _ folder: String) async throws -> Version {
    let said = try await laptop.someone.run("\(folder)/etcd", "--version").output
    return try #require(said.firstMatch(of: /etcd Version: (\S+)/).flatMap { Version(String($0.output.1)) })
  }

  /// Runs `quorate` with the programs of a folder on the hosts. It must succeed.
  @discardableResult
  private func quorate(_ laptop: Laptop, _ folder: String, _ arguments: String...) async throws -> Program.Ending {
    let ending = try await laptop.someone.start(arguments, programs: folder).ended()
    try #require(ending.status == 0, "\(arguments): \(ending.everything)")
    return ending
  }

  /// Writes a configuration for a release, with the defaults of a recent Kubernetes.
  private func configure(_ laptop: Laptop, _ version: Version, arguments: String = "") throws {
    var file = ClusterFile.laptop(ports: laptop.ports)
    file.kubernetes = "v1.34.3"
    file.spec.append("etcd:\n    version: \(version)\n    extraArgs: {\(arguments)}")
    try laptop.someone.write(file.text, to: "cluster.yaml")
  }

  @Test(.long, arguments: folders)
  func `A cluster of the release is founded with the user's flags, repaired and restored`(_ folder: String) async throws
  {
    try await Laptop.scenario { laptop in
      let version = try await version(laptop, folder)
      let old = "experimental-initial-corrupt-check: true, experimental-watch-progress-notify-interval: 9s"
      let gates = "feature-gates: CompactHashCheck=true"
      try configure(
        laptop, version, arguments: version.minor < 6 ? old : version.minor == 6 ? "\(old), \(gates)" : gates)
      try await quorate(laptop, folder, "apply", "--yes")
      #expect(try await laptop.etcdctl(0, ["put", "key", "saved"]).status == 0)
      try await quorate(laptop, folder, "snapshot", "save", "backup.db")
      #expect(try await laptop.etcdctl(0, ["put", "key", "later"]).status == 0)
      try await quorate(laptop, folder, "member", "rebuild", "infra2", "--even-if-healthy", "--yes")
      try await quorate(laptop, folder, "defrag", "--yes")
      try await quorate(laptop, folder, "restore", "backup.db", "--cluster", "laptop")
      #expect(try await laptop.etcdctl(2, ["get", "key"]).output == "key\nsaved\n")
      try await quorate(laptop, folder, "health")
    }
  }

  @Test(.long, arguments: steps)
  func `An upgrade ends when the cluster's version has followed, so a downgrade can begin at once`(_ step: [String])
    async throws
  {
    try await Laptop.scenario { laptop in
      let (old, new) = (try await version(laptop, step[0]), try await version(laptop, step[1]))
      try configure(laptop, old)
      try await quorate(laptop, step[0], "apply", "--yes")
      let traffic = try await laptop.traffic()
      try await quorate(laptop, step[1], "upgrade", "--to", "\(new)", "--yes")
      for member in 0..<3 {
        let metrics = try await laptop.someone.run(
          "curl", "--silent", "--noproxy", "*", "http://127.0.0.1:\(laptop.ports[member * 3 + 2])/metrics")
        #expect(metrics.output.contains("etcd_cluster_version{cluster_version=\"\(new.minorText)\"} 1"))
      }
      if new >= Version(3, 6) {
        try await quorate(laptop, step[0], "upgrade", "--to", "\(old)", "--yes")
        #expect(!(try await quorate(laptop, step[0], "health").everything.contains("downgrade")))
      }
      try await traffic.expectAllIsWell()
    }
  }
}

import Foundation
import Testing

/// Bare hosts, and the commands of the pages as they are written. The lab's mirror stands in for the projects' servers.
extension OnTheLab.Installing {
  @Test(.long, .needsRecentMirror)
  func `One command of the README brings a recent kubelet and containerd 2, with images from a registry`() async throws
  {
    let someone = try await Lab.blank()
    let before = try await files()
    let preparing = try await someone.run(
      "sh", "-ec", #"rm cluster.yaml; mkdir home/.ssh; cp "$0/id_ed25519" "$1/known_hosts" home/.ssh/"#, Lab.cache,
      Lab.folder)
    try #require(preparing.status == 0, "\(preparing.everything)")
    let naming = #"sed -i '/^spec:/a\  install: {mirror: "\#(Mirror.url)"}' cluster.yaml"#
    try await Registry.serving(someone) {
      try await Mirror.serving(Mirror.recent) {
        let ending = try await someone.follow(
          PageBlock("README.md"),
          replacing: [
            "10.0.0.11": Lab.hosts[0].address, "10.0.0.12": Lab.hosts[1].address, "10.0.0.13": Lab.hosts[2].address,
            "quorate apply": naming + "\nquorate apply",
          ])
        #expect(ending.output.contains("+ kubelet v1.33.4"), "\(ending.everything)")
      }
    }
    try await expectHealth(someone)
    try await expectReset(by: someone, to: before)
  }

  @Test(.long, .needsOldest, .needsRecentMirror)
  func `A site without a network is installed and upgraded as its page says`() async throws {
    let someone = try await Lab.blank()
    try await Registry.serving(someone) {
      try await Mirror.serving {
        try await someone.follow(
          .operation("without-a-network", 0), replacing: ["v1.33.4": "v1.20.2 --mirror \(Mirror.url)"])
      }
      try await Mirror.serving(Mirror.recent) {
        try await someone.follow(
          .operation("without-a-network", 0), replacing: ["site.quorate": "new.quorate --mirror \(Mirror.url)"])
      }
    }
    try await someone.follow(.operation("without-a-network", 1))
    try await someone.follow(.operation("without-a-network", 2))
    try await someone.follow(.operation("without-a-network", 3), replacing: ["v1.33.9": "v1.33.4"])
    for host in Lab.hosts { #expect(try await host.shell("kubelet --version") == "Kubernetes v1.33.4\n") }
    try await expectHealth(someone)
  }

  @Test(.long) func `A snapshot is restored to bare hosts as its page says`() async throws {
    let file = try ownUnits("{mirror: \"\(Mirror.url)\"}")
    let first = try await Lab.blank(file)
    try await Mirror.serving {
      try #require(try await first.quorate("apply", "--install", "--yes").status == 0)
      _ = try await Lab.etcdctl(0, "put early kept")
      try #require(try await first.quorate("snapshot", "save", "backup.db").status == 0)
      let second = try await Lab.blank(file)
      try await second.follow(
        .operation("restore"),
        replacing: ["s3://backups/prod/prod-20261101T060001Z.db": "\(first.folder.path)/backup.db --cluster prod"])
      #expect(try await Lab.etcdctl(1, "get early --print-value-only") == "kept\n")
      try await expectHealth(second)
    }
    // Its folder has the snapshot.
    withExtendedLifetime(first) {}
  }
}

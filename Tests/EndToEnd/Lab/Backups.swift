import Foundation
import S3TestServer
import Testing

/// Backups in a store, when nothing else is left.
extension OnTheLab.Installing {
  @Test(.long, .enabled("MinIO is not here") { await S3TestServer.Program.minio.isInstalled })
  func `All hosts are lost while clients write, and bare ones get every write from before the last backup`()
    async throws
  {
    try await Mirror.serving { try await loseAndRestoreAllHosts() }
  }

  private func loseAndRestoreAllHosts() async throws {
    let server = try await S3TestServer(.minio, through: [Lab.verb("run")])
    defer { server.stop() }
    var file = try ownUnits()
    file.spec.append(server.setting)
    let someone = try await Lab.blank(file)
    try someone.takeKeys(of: server)
    let founded = try await someone.quorate("apply", "--yes")
    try #require(founded.status == 0, "\(founded.everything)")
    let traffic = try await Lab.traffic([0, 1, 2], of: someone)

    // No systemd runs on the operator's side: its part is to start these commands again and again.
    let timer = try await someone.quorate("snapshot", "timer", "--show", "--keep", "2", "--keep-hourly", "24")
    let commands = Self.commands(in: timer.output)
    #expect(commands.count == 3, "\(timer.everything)")
    var lastBackup = 0.0
    for _ in 0..<3 {
      lastBackup = Date().timeIntervalSince1970
      for (words, mayFail) in commands {
        let ending = try await someone.start(words).ended()
        try #require(ending.status == 0 || mayFail, "\(words): \(ending.everything)")
      }
    }

    // The last host loses its power, and all of them their disks, by the reset: a lab without any host is not up.
    try await Lab.call("power-cut", "host1", "host2")
    try await traffic.stop()
    try await Lab.call("reset")
    try FileManager.default.removeItem(at: someone.folder.appending(path: "home/.local"))

    let list = try await someone.quorate("snapshot", "list")
    let name = try #require(list.output.firstMatch(of: #/s3://backups/prod/(\S+)/#), "\(list.everything)").output.1
    let restored = try await someone.quorate(
      "restore", "s3://backups/prod/\(name)", "--install", "--cluster", "prod")
    try #require(restored.status == 0, "\(restored.everything)")
    let account = try await traffic.end(at: Lab.hosts.map { "https://\($0.address):2379" }, before: lastBackup)
    #expect(account.writes > 0 && account.lost.isEmpty, "\(account)")
    let diff = try await someone.quorate("snapshot", "diff", "s3://backups/prod/\(name)", "--detailed-exit-code")
    #expect(diff.status == 0, "\(diff.everything)")
    let plan = try await someone.quorate("plan", "--detailed-exit-code")
    #expect(plan.status == 0, "\(plan.everything)")
  }

  /// What a unit has systemd start, one after the other, without the program's own name.
  private static func commands(in unit: String) -> [(words: [String], mayFail: Bool)] {
    unit.split(separator: "\n").filter { $0.hasPrefix("ExecStart=") }.map { line in
      let parts = line.split(separator: "\"").map(String.init)
      return (parts.dropFirst(2).filter { $0 != " " }, parts.first == "ExecStart=-")
    }
  }
}

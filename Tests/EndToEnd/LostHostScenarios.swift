import Foundation
import Testing

/// Hosts that look as if their data were lost or somebody else's, and are not: with three members on this machine.
@Suite(.timeLimit(.minutes(10))) struct LostHostScenarios {
  @Test func `A member whose disk is not mounted has not lost its data, and is not removed`() async throws {
    // A link into another file system stands for the mount, which would need root.
    let disk = "/dev/shm/quorate-disk-\(UUID().uuidString.prefix(8))"
    let files = FileManager.default
    try files.createDirectory(atPath: disk + "/etcd", withIntermediateDirectories: true)
    defer { try? files.removeItem(atPath: disk) }
    // The usual folder for temporary files may be on that very file system.
    try await Laptop.scenario(in: URL(filePath: "/var/tmp")) { laptop in
      let (someone, folder) = (laptop.someone, laptop.root(2) + "/var/lib/etcd")
      try await laptop.found()
      let ids = try await laptop.memberIDs()
      try await laptop.stop(2)
      try await laptop.succeed([
        "sh", "-c", #"mv "$0/member" "$1" && rmdir "$0" && ln -s "$1" "$0""#, folder, disk + "/etcd",
      ])
      try await laptop.found()
      try await laptop.stop(2)
      try files.removeItem(atPath: folder)
      try files.createDirectory(atPath: folder, withIntermediateDirectories: false)
      for command in [["status"], ["apply", "--yes"], ["member", "rebuild", "infra2", "--yes"]] {
        let told = try await someone.start(command).ended()
        #expect(told.status == 1, "\(told.everything)")
        #expect(told.errorOutput.contains("is not mounted on /dev/shm"), "\(told.everything)")
        #expect(
          !told.everything.contains("lost its data") && !told.everything.contains("starts it"), "\(told.everything)")
      }
      #expect(try files.contentsOfDirectory(atPath: folder).isEmpty)
      try files.removeItem(atPath: folder)
      try files.createSymbolicLink(atPath: folder, withDestinationPath: disk + "/etcd")
      try await laptop.found()
      #expect(try await laptop.memberIDs() == ids)
    }
  }

  @Test func `If all hosts were reinstalled and their data disks are intact, one command brings the data back`()
    async throws
  {
    try await Laptop.scenario { laptop in
      try await laptop.found()
      try #require(try await laptop.etcdctl(0, ["put", "kept", "on the disks"]).status == 0)
      for member in 0..<3 {
        try await laptop.stop(member)
        try FileManager.default.removeItem(atPath: laptop.root(member) + "/etc")
      }
      for command in ["status", "plan"] {
        let told = try await laptop.someone.quorate(command)
        #expect(told.status == 1 && told.errorOutput.contains("quorate restore --from-member"), "\(told.everything)")
      }
      let restore = try await laptop.someone.quorate("restore", "--from-member", "--cluster", "laptop")
      try #require(restore.status == 0, "\(restore.everything)")
      #expect(!restore.everything.contains("quorate apply"), "\(restore.everything)")
      #expect(try await laptop.etcdctl(2, ["get", "kept"]).output.contains("on the disks"))
      #expect(try await laptop.someone.quorate("plan", "--detailed-exit-code").status == 0)
    }
  }

  @Test func `A reset deletes the data that an earlier reset kept, but not another cluster's`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try await laptop.found()
      try #require(try await someone.quorate("reset", "--hosts", "infra2", "--yes").status == 0)
      let data = laptop.root(2) + "/var/lib/etcd/member"
      try FileManager.default.moveItem(atPath: data, toPath: data + ".ours")
      try await Laptop.scenario(members: 1) { other in
        try await other.found()
        try await other.stop(0)
        try FileManager.default.moveItem(atPath: other.root(0) + "/var/lib/etcd/member", toPath: data)
      }
      let refused = try await someone.quorate("reset", "--delete-data", "laptop", "--yes")
      #expect(refused.status == 1 && refused.errorOutput.contains("has no record of"), "\(refused.everything)")
      try FileManager.default.removeItem(atPath: data)
      try FileManager.default.moveItem(atPath: data + ".ours", toPath: data)
      // After this one, no host has a member's record.
      try #require(try await someone.quorate("reset", "--yes").status == 0)
      let deleted = try await someone.quorate("reset", "--delete-data", "laptop", "--yes")
      #expect(deleted.status == 0, "\(deleted.everything)")
      for member in 0..<3 {
        #expect(try FileManager.default.contentsOfDirectory(atPath: laptop.root(member) + "/var/lib/etcd").isEmpty)
      }
    }
  }

  @Test func `A removed host says that it was removed and who the members were, until it joins again`() async throws {
    try await Laptop.scenario(spare: 1) { laptop in
      let someone = laptop.someone
      try await laptop.found()
      let removed = try await someone.quorate("member", "remove", "infra2", "--yes", "--accept-downtime")
      try #require(removed.status == 0, "\(removed.everything)")
      try laptop.configure([2])
      for command in [["status"], ["snapshot", "save"], ["apply", "--yes"]] {
        let told = try await someone.start(command).ended()
        #expect(told.status == 1, "\(told.everything)")
        #expect(told.errorOutput.contains("the members were then infra0=127.0.0.1, infra1="), "\(told.everything)")
        #expect(
          !told.errorOutput.contains("lost its data") && !told.errorOutput.contains("quorate restore"),
          "\(told.everything)")
      }
      try laptop.configure([0, 1, 2])
      try await laptop.found()
      try await laptop.wipe(2)
      let wiped = try await someone.quorate("status")
      #expect(wiped.errorOutput.contains("lost its data") && !wiped.errorOutput.contains("removed from"))
    }
  }
}

extension Laptop {
  /// Runs a program in the user's folder, which must succeed.
  func succeed(_ arguments: [String]) async throws {
    let ending = try await Program(arguments, in: someone.folder, environment: Self.systemPath).ended()
    try #require(ending.status == 0, "\(arguments): \(ending.everything)")
  }

  static let systemPath = ["PATH": "/usr/sbin:/usr/bin:/sbin:/bin"]
}

import Foundation
import Testing

@testable import QuorateCore
@testable import QuorateEtcdAPI

/// The part of a restore that is done on hosts (`restore.sh`).
@Suite struct RestoreScriptTests {
  /// Whether a copy of a member "serves", for a given process.
  private func serves(_ member: RestlessMember, process: Int32) async throws -> (status: Int32, said: String) {
    try await TemporaryFolder.with { folder in
      let copy = folder.path + "/quorate-restore-0123abcd.copy"
      try FileManager.default.createDirectory(atPath: copy, withIntermediateDirectories: true)
      try folder.write("restore.sh", String(decoding: RestoreScript.bytes, as: UTF8.self), mode: 0o700)
      try Data("\(process) host -\n".utf8).write(to: URL(fileURLWithPath: copy + "/pid"))
      try Data("starting\nrecovering from the snapshot\n".utf8).write(to: URL(fileURLWithPath: copy + "/log"))
      let answer = try await ShellTransport().perform([
        .command(
          HostCommand(
            ["sh", folder.path + "/restore.sh", "serves", folder.path, "0123abcd", "\(member.port)"],
            timeoutSeconds: 60))
      ])
      guard case .command(let status, let output)? = answer.replies.first else { throw Unexpected() }
      return (Int32(status), String(decoding: output, as: UTF8.self))
    }
  }

  @Test func `etcd is given time to read a large copied database, unless it has ended`() async throws {
    let own = ProcessInfo.processInfo.processIdentifier
    // The port is open long before etcd serves.
    let reading = try RestlessMember(refusals: 0, saying: "etcd_server_has_leader 0\n")
    defer { reading.end() }
    let first = try await serves(reading, process: own)
    #expect(first.status == 0 && first.said == "recovering from the snapshot\n")
    let ready = try RestlessMember(refusals: 3, saying: "etcd_server_has_leader 1\n")
    defer { ready.end() }
    let second = try await serves(ready, process: own)
    #expect(second.status == 0 && second.said == "yes\n")
    // No process has a number above 2^22 (proc(5), pid_max).
    let ended = try await serves(reading, process: 1 << 23)
    #expect(ended.status == 1 && ended.said.hasPrefix("etcd ended: starting"))
  }

  @Test(arguments: [true, false])
  func `The revision is raised by default if every host's tool can, and those that cannot are named`(
    _ canRaise: Bool
  ) async throws {
    try await TemporaryFolder.with { folder in
      try await folder.writeProgram("etcd", "#!/bin/sh\necho 'etcd Version: 3.6.5'\n")
      try await folder.writeProgram(
        "etcdutl",
        """
        #!/bin/sh
        case "$*" in
        version) echo 'etcdutl version: 3.6.5' ;;
        'snapshot restore --help') echo '\(canRaise ? "--bump-revision uint" : "--name string")' ;;
        *) exit 1 ;;
        esac

        """)
      var input = PlannerInputs().input(isFounded: true)
      let run = ClusterRun.quiet(input.spec, programs: folder.path)
      #expect(await run.connect().isEmpty)
      var request = RestoreRequest(
        file: "backup.db", snapshot: EtcdSnapshot(bytes: 4096, sha256: ""),
        contents: SnapshotContents(
          hash: 1, revision: 7, keys: 3, size: 4096, members: [], isAuthenticationEnabled: false))
      request.raisesRevision = true
      let completed = try await request.completed(by: await run.assessment, &input)
      let settled = try #require(completed as? RestoreRequest)
      #expect(settled.bumpRevision == (canRaise ? RestoreRequest.usualBump : nil))
      #expect(settled.cannotRaise == (canRaise ? [] : ["a", "b", "c"].map { "etcdutl 3.6 on \($0)" }))
    }
  }

  @Test(arguments: [("3.5.30", true), ("3.6.14", false), ("3.7.1", false)])
  func `etcdctl is not taken for a restore tool from 3.6 on, though its help exits with 0`(
    _ version: String, _ restores: Bool
  ) async throws {
    try await TemporaryFolder.with { folder in
      try await folder.writeProgram("etcd", "#!/bin/sh\necho 'etcd Version: \(version)'\n")
      try await folder.writeProgram("etcdctl", "#!/bin/sh\necho 'etcdctl version: \(version)'\n")
      let answer = try await ShellTransport(folder: folder.path).perform([
        .command(RestoreScript.looking("tool", HostLayout(), ["", ""]))
      ])
      guard case .command(let status, let output)? = answer.replies.first else { throw Unexpected() }
      #expect((status == 0) == restores)
      #expect(String(decoding: output, as: UTF8.self).contains("only etcdutl restores") != restores)
    }
  }

  private struct Unexpected: Error {}
}

import Glibc
import QuorateTesting
import Testing

@testable import QuorateCore

/// How the program that runs on hosts waits for commands and for members, and how it ends when they fail.
@Suite struct HostProgramWaitingTests {
  @Test func `A command that fails ends the program, which reports its output`() async throws {
    try await TemporaryFolder.with { folder in
      let error = await #expect(throws: HostProgramError.self) {
        try await perform([
          .execute(HostCommand(["sh", "-c", "echo it broke >&2; exit 4"])),
          .makeFolder(path: folder.path + "/x", mode: 0o700, owner: nil),
        ])
      }
      #expect(error?.index == 0)
      #expect(error?.why == "ended with status 4: it broke")
      #expect(folder.names() == [])
    }
  }

  @Test func `A program started by a test can be ended by a signal`() async throws {
    let result = await LocalProgram.run(["sh", "-c", "kill -TERM $$; echo still here"])
    #expect(result.status == 128 + SIGTERM)
    #expect(result.output.isEmpty)
  }

  @Test func `A command that does not end in time is ended`() async throws {
    let error = await #expect(throws: HostProgramError.self) {
      try await perform([.execute(HostCommand(["sleep", "600"], timeoutSeconds: 1))])
    }
    #expect(error?.why == "did not end in time")
  }

  @Test func `Waiting for a member that nothing runs ends with the last state seen`() async throws {
    let error = await #expect(throws: HostProgramError.self) {
      try await perform([.await(NetworkEndpoint(address: .loopbackV4, port: 1), seconds: 1, restarted: false)])
    }
    #expect(error?.why == "not healthy after 1 s: nothing listens on 127.0.0.1 port 1")
  }

  @Test func `A member that closes connections right after accepting them is asked until it answers`() async throws {
    let member = try RestlessMember(refusals: 20)
    defer { member.end() }
    _ = try await perform([
      .await(NetworkEndpoint(address: .loopbackV4, port: member.port), seconds: 60, restarted: false)
    ])
  }

  @Test func `While an alarm is active, a member that answers is enough, because none is healthy`() async throws {
    let member = try RestlessMember(refusals: 0, isHealthy: false)
    defer { member.end() }
    let endpoint = NetworkEndpoint(address: .loopbackV4, port: member.port)
    _ = try await perform([.await(endpoint, seconds: 60, restarted: false, despiteAlarms: true)])
    let error = await #expect(throws: HostProgramError.self) {
      // Long enough for a busy machine to ask the member once.
      try await perform([.await(endpoint, seconds: 8, restarted: false)])
    }
    #expect(error?.why.contains("the member says") == true)
  }

  @Test(arguments: HostProgramTests.shells)
  func `A restart counts when another instance answers, if the service manager can tell them apart`(
    _ shell: String
  ) async throws {
    try await TemporaryFolder.with { folder in
      try folder.write("instance", "old\n", mode: 0o600)
      let member = try RestlessMember(refusals: 0)
      defer { member.end() }
      let endpoint = NetworkEndpoint(address: .loopbackV4, port: member.port)
      let instance = HostCommand(["cat", folder.path + "/instance"])
      func become(_ lines: String) -> HostOperation {
        .execute(HostCommand(["sh", "-c", "printf \"$1\" >\"$2\"", "x", lines, folder.path + "/instance"]))
      }
      _ = try await perform(
        [
          .mark(endpoint, instance: instance), become("new\\n"),
          .await(endpoint, seconds: 60, restarted: true, instance: instance),
        ], shell: shell)
      // The old instance is still there too, and may be the one that answers.
      for lines in ["new\\n", "other\\nnew\\n", ""] {
        let error = await #expect(throws: HostProgramError.self) {
          try await perform(
            [
              .mark(endpoint, instance: instance), become(lines),
              .await(endpoint, seconds: 1, restarted: true, instance: instance),
            ], shell: shell)
        }
        #expect(error?.operation == "await")
        _ = try await perform([become("new\\n")], shell: shell)
      }
    }
  }

  @Test func `A member that has not applied its change does not count as restarted`() async throws {
    try await TemporaryFolder.with { folder in
      try folder.write("instance", "old\n", mode: 0o600)
      let member = try RestlessMember(refusals: 0)
      defer { member.end() }
      let endpoint = NetworkEndpoint(address: .loopbackV4, port: member.port)
      let instance = HostCommand(["cat", folder.path + "/instance"])
      func wait(seconds: Int, unchangedAfter: Int?) async throws {
        _ = try await perform([
          .mark(endpoint, instance: instance),
          .await(endpoint, seconds: seconds, restarted: true, instance: instance, unchangedAfter: unchangedAfter),
        ])
      }
      // The kubelet may have had nothing to do.
      try await wait(seconds: 60, unchangedAfter: 0)
      let error = await #expect(throws: HostProgramError.self) { try await wait(seconds: 1, unchangedAfter: nil) }
      #expect(error?.operation == "await")
    }
  }

  @Test(arguments: HostProgramTests.shells)
  func `A wait ends with its run, and nothing after it is started`(_ shell: String) async throws {
    try await TemporaryFolder.with { folder in
      let member = try RestlessMember(refusals: 0)
      defer { member.end() }
      let endpoint = NetworkEndpoint(address: .loopbackV4, port: member.port)
      try folder.write("lock.holder", "ann\n", mode: 0o600)
      let holding = HostOperation.holding(file: folder.path + "/lock", holder: "ann")
      // The host removes the holder's name when it notices the end of the run's connection. Here this happens when
      // the wait asks for the running instance for the second time.
      let instance = HostCommand([
        "sh", "-c", "[ ! -e \"$1/asked\" ] || rm -f \"$1/lock.holder\"; : >\"$1/asked\"; echo same", "sh", folder.path,
      ])
      let waiting = await #expect(throws: HostProgramError.self) {
        try await perform(
          [
            holding, .mark(endpoint, instance: instance),
            .await(endpoint, seconds: 600, restarted: true, instance: instance, unchangedAfter: nil),
          ], shell: shell)
      }
      #expect(waiting?.operation == "await" && waiting?.why == "this run no longer holds the lock")
      try folder.write("lock.holder", "ann\n", mode: 0o600)
      let next = await #expect(throws: HostProgramError.self) {
        try await perform(
          [
            holding, .remove(folder.path + "/lock.holder"),
            .makeFolder(path: folder.path + "/more", mode: 0o700, owner: nil),
          ], shell: shell)
      }
      #expect(next?.operation == "makefolder" && next?.why == "this run no longer holds the lock")
      #expect(!folder.names().contains("more"))
    }
  }

  @Test(arguments: HostProgramTests.shells)
  func `What a run starts on a host does not inherit its lock`(_ shell: String) async throws {
    try await TemporaryFolder.with { folder in
      try folder.write("lock.holder", "ann\n", mode: 0o600)
      let answer = try await perform(
        [
          .holding(file: folder.path + "/lock", holder: "ann"),
          .execute(HostCommand(["sh", "-c", "for f in /proc/$$/fd/*; do readlink \"$f\"; done; echo listed"])),
        ], shell: shell)
      guard case .command(0, let output)? = answer.replies.last else { throw Unexpected() }
      let open = String(decoding: output, as: UTF8.self)
      #expect(open.contains("listed") && !open.contains(folder.path), "\(open)")
    }
  }

  @Test func `A missing HTTP listener has status 0`() async throws {
    let answer = try await perform([.http(host: "127.0.0.1", port: 1, path: "/health")])
    guard case .http(let raw)? = answer.replies.first else { throw Unexpected() }
    #expect(HTTPAnswer.parse(raw) == .http(status: 0, body: []))
  }

  // MARK: -

  private struct Unexpected: Error {}

  @discardableResult
  private func perform(_ operations: [HostOperation], shell: String = "sh") async throws -> HostAnswer {
    try await ShellTransport(shell: shell).perform(operations)
  }
}

import Foundation
import LocalTransport
import QuorateTesting
import Synchronization
import Testing

@testable import QuorateCore

/// A host's lock after a run was killed, tested with the program that hosts run.
@Suite(.timeLimit(.minutes(10))) struct KilledRunLockTests {
  private struct NoSecrets: SecretSource {
    func secret(_ request: SecretRequest) async -> SecretBytes? { nil }
  }

  /// Runs a test on a host that is a folder of this machine.
  private func withHost(_ body: (HostSession) async throws -> Void) async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "quorate-lock-\(UUID().uuidString)")
    defer { try? FileManager.default.removeItem(at: folder) }
    let context = PluginContext(baseFolder: "/", secrets: NoSecrets())
    let transport = LocalTransport(settings: .object([:]), context: context)
    let opened = try await transport.open(OpenRequest(name: "infra0", endpoint: HostEndpoint(host: "localhost")))
    try await body(
      HostSession(
        host: HostSpec(name: "infra0", address: .loopbackV4, root: folder.path), transport: transport, opened: opened))
    await transport.shutdown()
  }

  private func notes(_ session: HostSession) -> [String] {
    let folder = URL(filePath: session.host.layout.lockFile).deletingLastPathComponent().path
    let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
    return names.filter { $0.hasSuffix(".holder") || $0.hasSuffix(".former") }
  }

  /// Takes the lock like a run whose machine dies at once: its input ends without a last word.
  private func takeAndDie(_ session: HostSession, holder: String) async throws {
    let nonce = HostSession.nonce()
    let operations: [HostOperation] = [.lock(file: session.host.layout.lockFile, holder: holder)]
    _ = try await session.transport.run(
      RunRequest(command: HostProgram.command, input: try operations.input(nonce: nonce, host: "infra0")),
      on: session.opened.connection)
  }

  @Test func `A run after a killed one recognises it, and leaves no trace of it`() async throws {
    try await withHost { session in
      try await takeAndDie(session, holder: "ann")
      #expect(notes(session) == ["lock.former"])
      let next = try await HostLock.take(session, holder: "bob")
      #expect(next.followsEndedRun)
      #expect(notes(session) == ["lock.holder"])
      await next.release()
      #expect(notes(session).isEmpty)
      let last = try await HostLock.take(session, holder: "bob")
      #expect(!last.followsEndedRun)
      await last.release()
    }
  }

  @Test func `The error names who holds the lock, and the command that ends it`() async throws {
    try await withHost { session in
      let lock = try await HostLock.take(session, holder: "ann on laptop")
      let held = await #expect(throws: HostLock.Held.self) { _ = try await HostLock.take(session, holder: "bob") }
      #expect(held?.holder == "ann on laptop" && held?.hasEnded == false)
      await lock.release()
      for hasEnded in [false, true] {
        let failure = HostLock.Held(holder: "ann", hasEnded: hasEnded).failure(on: session.host)
        #expect(failure.why.contains("ann") && failure.fix.contains("quorate unlock"))
      }
    }
  }

  @Test func `A killed run's step is waited for, and the message says whose it is`() async throws {
    try await withHost { session in
      let folder = session.host.layout.root
      try await takeAndDie(session, holder: "nobody")
      let lock = session.host.layout.lockFile
      try Data("ann\n".utf8).write(to: URL(filePath: lock + ".holder"))
      // A long step, for example a restart. It continues until the file is created.
      let step = HostCommand(["sh", "-c", ": >\"$1/begun\"; until [ -e \"$1/end\" ]; do sleep 0.1; done", "sh", folder])
      async let work = session.perform([.holding(file: lock, holder: "ann"), .execute(step)], timeoutSeconds: 600)
      while !FileManager.default.fileExists(atPath: folder + "/begun") {
        try Task.checkCancellation()
        await Task.yield()
      }
      let awaited = Mutex<[String]>([])
      let next = try await HostLock.take(session, holder: "bob") { former in
        awaited.withLock { $0.append(former) }
        _ = FileManager.default.createFile(atPath: folder + "/end", contents: nil)
      }
      #expect(awaited.withLock { $0 } == ["ann"])
      #expect(next.followsEndedRun)
      _ = try await work
      await next.release()
    }
  }
}

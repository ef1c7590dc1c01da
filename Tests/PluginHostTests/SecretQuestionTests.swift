import Foundation
import QuorateContracts
import QuoratePluginHost
import QuoratePluginMessages
import Synchronization
import Testing

/// What a plugin may ask the user for, and for how long.
@Suite(.timeLimit(.minutes(10))) struct SecretQuestionTests {
  /// Has every secret, and records what it was asked for.
  private actor Everything: SecretSource {
    private(set) var requests: [SecretRequest] = []

    func secret(_ request: SecretRequest) async -> SecretBytes? {
      requests.append(request)
      return SecretBytes(Array("typed".utf8))
    }
  }

  private func start(
    _ plugin: CompiledPlugin, as kind: PluginKind, isolated: Bool, _ secrets: any SecretSource
  ) async throws(PluginFault) -> any PluginCarrier {
    isolated
      ? try await plugin.inChild(as: kind, secrets: secrets) : try await plugin.inProcess(as: kind, secrets: secrets)
  }

  @Test(arguments: PluginKind.allCases, [false, true])
  func `Only a transport is given sudo's password and the passphrases of keys`(_ kind: PluginKind, isolated: Bool)
    async throws
  {
    let plugin = try await CompiledPlugin(test: "secret-question")
    let secrets = Everything()
    let carrier = try await start(plugin, as: kind, isolated: isolated, secrets)
    var given: [String] = []
    for purpose in ["become-password", "key-passphrase", "login-password", "secret-of-life"] {
      let reply = try await carrier.call(purpose, PluginMessage(), deadline: .seconds(30))
      #expect((reply.status == .ok) == !reply.message.secrets.isEmpty)
      if reply.status == .ok { given.append(purpose) }
    }
    #expect(
      given == (kind == .transport ? ["become-password", "key-passphrase", "login-password"] : ["login-password"]))
    // The user can see which plugin asks.
    #expect(Set(await secrets.requests.map(\.plugin)) == ["faulty"])
    await carrier.close()
  }

  @Test(arguments: [false, true])
  func `A plugin may ask for a secret, and its deadline is paused meanwhile`(isolated: Bool) async throws {
    struct Slow: SecretSource {
      /// A call with the same deadline, to a plugin that never answers.
      let hanging: ChildCarrier
      let deadline: Duration

      func secret(_ request: SecretRequest) async -> SecretBytes? {
        guard request == SecretRequest(purpose: .loginPassword, subject: "root", plugin: "faulty") else { return nil }
        // This call begins after the one that asks. So when its deadline has passed, the other one's has too.
        guard (try? await hanging.call("one", PluginMessage(), deadline: deadline)) == nil else { return nil }
        return SecretBytes(Array("typed".utf8))
      }
    }
    let deadline = Duration.seconds(2)
    let secrets = Slow(hanging: try await CompiledPlugin(test: "hang").inChild(), deadline: deadline)
    let plugin = try await CompiledPlugin(test: "secret-question")
    let carrier = try await start(plugin, as: .certIssuer, isolated: isolated, secrets)
    let reply = try await carrier.call("login-password", PluginMessage(), deadline: deadline)
    #expect(reply.message.secrets.first?.isEqual(to: SecretBytes(Array("typed".utf8))) == true)
    await carrier.close()
  }

  @Test func `A plugin that asks for a secret while it is being ended gets none`() async throws {
    let lines = Mutex<[String]>([])
    let carrier = try await CompiledPlugin(test: "last-words").inChild(secrets: Everything()) { line in
      lines.withLock { $0.append(line.text) }
    }
    await carrier.close()
    #expect(lines.withLock { $0 }.last == "ended")
  }

  @Test func `A plugin cannot extend its deadline by asking for known secrets`() async throws {
    let plugin = try await CompiledPlugin(test: "repeated-question")
    let carrier = try await plugin.inChild(secrets: Everything())
    let fault = await #expect(throws: PluginFault.self) {
      try await carrier.call("x", PluginMessage(), deadline: .milliseconds(300))
    }
    #expect(fault?.kind == .deadline(milliseconds: 300, stopped: true))
  }

  @Test func `A plugin cannot extend its deadline by asking for more and more new secrets`() async throws {
    let plugin = try await CompiledPlugin(test: "new-questions")
    let carrier = try await plugin.inChild(secrets: Everything())
    let fault = await #expect(throws: PluginFault.self) {
      try await carrier.call("x", PluginMessage(), deadline: .seconds(2))
    }
    #expect(fault?.kind == .deadline(milliseconds: 2000, stopped: true))
  }

  @Test func `A plugin gets at most 256 different secrets`() async throws {
    let plugin = try await CompiledPlugin(test: "new-questions")
    let secrets = Everything()
    let lines = Mutex<[String]>([])
    let (refused, signal) = AsyncStream.makeStream(of: Void.self)
    let carrier = try await plugin.inChild(secrets: secrets) { line in
      lines.withLock { $0.append(line.text) }
      signal.yield()
    }
    let call = Task { try? await carrier.call("x", PluginMessage(), deadline: nil) }
    for await _ in refused { break }
    // The last requests may still be on their way. The test's time limit bounds this.
    while await secrets.requests.count < 256 {
      try Task.checkCancellation()
      await Task.yield()
    }
    await carrier.close()
    #expect(await call.value == nil)
    #expect(await secrets.requests.count == 256)
    #expect(lines.withLock { $0 } == ["256 secrets were asked for; it is given no others"])
  }
}

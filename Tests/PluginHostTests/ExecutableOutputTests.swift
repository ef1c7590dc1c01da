import Foundation
import QuorateContracts
import QuoratePluginHost
import QuoratePluginMessages
import Synchronization
import Testing

/// Output of an executable that is not an answer.
@Suite struct ExecutableOutputTests {
  @Test(.timeLimit(.minutes(10)))
  func `An executable ends when it is closed, even if a child keeps its output open`() async throws {
    let script = try await Script(#"any() { setsid sleep 3600 & ok "{\"process\":$!}"; }"#)
    let carrier = try await script.start(limits: .init(mayStartPrograms: true))
    let reply = try await carrier.call("x", PluginMessage(), deadline: .seconds(30))
    let started = try #require(Int32(String(decoding: reply.message.body, as: UTF8.self).filter(\.isNumber)))
    // It has its own session, so it does not end with the plugin.
    defer { kill(started, SIGKILL) }
    await carrier.close()
  }

  @Test func `A long log line is cut, and the executable continues`() async throws {
    let lines = Mutex<[PluginLogLine]>([])
    let script = try await Script(#"any() { say "{\"log\":\"$long\"}"; ok '{}'; }"#)
    let carrier = try await script.start { line in lines.withLock { $0.append(line) } }
    #expect(try await carrier.call("x", PluginMessage(), deadline: .seconds(30)).status == .ok)
    await carrier.close()
    #expect(lines.withLock { $0 }.contains { $0.text == String(repeating: "x", count: 4096) })
  }
}

import Foundation
import QuorateContracts
import QuoratePluginMessages
import Testing

/// The page about the messages is made from the code. `QUORATE_RECORD=1 swift test --filter ProtocolTests` writes it.
@Suite struct ProtocolTests {
  @Test func `The page about the messages is up to date`() throws {
    var page = try ProtocolPage()
    let text = try page.text()
    let file = CompiledPlugin.repository.appending(path: "docs/plugin-protocol.md")
    if ProcessInfo.processInfo.environment["QUORATE_RECORD"] != nil { try Data(text.utf8).write(to: file) }
    #expect(try String(contentsOf: file, encoding: .utf8) == text)
    #expect(page.silent == [], "each key has a comment in the code")
  }

  @Test func `The page has every error code of transports and snapshot stores`() throws {
    let page = try String(
      contentsOf: CompiledPlugin.repository.appending(path: "docs/plugin-protocol.md"), encoding: .utf8)
    let codes = TransportError.Code.allCases.map(\.rawValue) + SnapshotStoreError.Code.allCases.map(\.rawValue)
    #expect(codes.filter { !page.contains("\n| `\($0)` | ") } == [])
  }

  @Test func `A type's optional fields are told apart from the required ones`() throws {
    let shapes = BodyShapes()
    _ = try shapes.note(OpenRequest.Body.self)
    #expect(
      shapes.objects["OpenRequest.Body"] == [
        BodyField(name: "name", isOptional: false, shape: .word("text")),
        BodyField(name: "endpoint", isOptional: false, shape: .object("LoginBody")),
        BodyField(name: "timeoutSeconds", isOptional: true, shape: .word("number")),
      ])
  }
}

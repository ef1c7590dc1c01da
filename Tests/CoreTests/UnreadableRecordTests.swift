import Testing

@testable import QuorateCore

/// A record on a host that cannot be read does not count as no record.
@Suite struct UnreadableRecordTests {
  @Test func `A damaged record of a restore does not mean that no restore is under way`() {
    let host = HostSpec(name: "a", address: .loopbackV4)
    let file = ObservedFile(kind: .regular, content: Array("{".utf8))
    let seen = ObservedHost(name: "a", answers: ProbeAnswers([host.layout.restoreRecord: .file(file)]))
    #expect(Preflight.unfinishedRestore(host, seen)?.severity == .error)
    #expect(Preflight.unfinishedRestore(host, ObservedHost(name: "a")) == nil)
  }
}

import Glibc
import QuorateContracts
import Testing

@Suite struct SecretBytesTests {
  private struct Unreadable: Error {}

  @Test func `A secret that could not be filled frees its memory once`() {
    #expect(throws: Unreadable.self) { try SecretBytes(count: 1000) { _ in throw Unreadable() } }
    // Memory that was freed twice would be allocated twice.
    let next = [malloc(1000), malloc(1000)]
    #expect(next[0] != next[1])
    if next[0] != next[1] { next.forEach { free($0) } }
  }
}

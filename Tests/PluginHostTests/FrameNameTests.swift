import Glibc
import QuorateContracts
import QuoratePluginMessages
import Testing

@testable import QuoratePluginHost

@Suite struct FrameNameTests {
  @Test func `A name that is not UTF-8 is refused, and does not become longer`() async throws {
    var ends: [Int32] = [-1, -1]
    try #require(socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0, &ends) == 0)
    let (socket, other) = (FrameSocket(OwnedDescriptor(owning: ends[0])), OwnedDescriptor(owning: ends[1]))
    // A repair of the text would turn each of these bytes into three.
    let bytes =
      Frame.Head(Frame(form: .askSecret, name: String(repeating: "x", count: 200))).bytes
      + [UInt8](repeating: 0xFF, count: 200)
    #expect(write(other.number, bytes, bytes.count) == bytes.count)
    let ending = await DetachedThread.value { () -> FrameSocket.Ending? in
      do throws(FrameSocket.Ending) {
        _ = try socket.receive()
        return nil
      } catch { return error }
    }
    #expect(ending == .garbage("a name that is not UTF-8"))
  }
}

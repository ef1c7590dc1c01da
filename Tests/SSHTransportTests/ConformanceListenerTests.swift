import Glibc
import SSHTestHost
import Testing

@testable import QuorateTesting

struct ConformanceListenerTests {
  /// The next socket usually gets the number of the closed one, before the listener's thread has started.
  @Test func `A listener that is stopped at once takes no connection from the next one`() throws {
    for _ in 0..<500 {
      try ConformanceListener(address: "127.0.0.1").stop()
      let next = try TestSignal.listener()
      defer { close(next.descriptor) }
      let client = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
      defer { close(client) }
      var name = sockaddr()
      var size = socklen_t(MemoryLayout<sockaddr>.size)
      try #require(getsockname(next.descriptor, &name, &size) == 0 && connect(client, &name, size) == 0)
      var waiting = pollfd(fd: next.descriptor, events: Int16(POLLIN), revents: 0)
      while poll(&waiting, 1, 10_000) < 0 && errno == EINTR {}
      try #require(waiting.revents != 0, "the connection is gone")
    }
  }
}

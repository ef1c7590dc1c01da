import QuorateCore
import Synchronization
import Testing

@testable import QuorateBundle

@Suite(.timeLimit(.minutes(5))) struct InterruptionTests {
  @Test func `The first Ctrl-C asks the run to stop, and the second one cancels its step`() async {
    let listener = Mutex<(@Sendable () -> Void)?>(nil)
    let source: InterruptionSource = { given in
      listener.withLock { $0 = given }
      return {}
    }
    let interruption = Interruption(source)
    let press = listener.withLock { $0 }
    press?()
    #expect(interruption.stop.isRequested)
    let isCancelled = await interruption.run(cancelledAfter: 2) {
      #expect(!Task.isCancelled)
      press?()
      // Only a cancellation ends this stream.
      let (silence, writer) = AsyncStream<Void>.makeStream()
      for await _ in silence {}
      writer.finish()
      return Task.isCancelled
    }
    #expect(isCancelled)
  }
}

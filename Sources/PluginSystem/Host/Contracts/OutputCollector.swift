internal import CPluginProcess
internal import Glibc
internal import QuorateContracts
internal import QuoratePluginMessages
internal import Synchronization

/// Collects what a plugin writes to a pipe, on its own thread, for the duration of its call, even if the plugin keeps
/// the pipe open after its answer.
final class OutputCollector: Sendable {
  /// What was written.
  struct Collected: Sendable {
    var bytes: [UInt8] = []
    var isTooLarge = false
  }

  private let limit: Int
  private let readEnd: OwnedDescriptor
  /// Becomes readable when the call is over.
  private let over: (read: OwnedDescriptor, write: OwnedDescriptor)
  private let writeEnd: Mutex<OwnedDescriptor?>

  /// Creates a pipe; nil when no descriptors are left.
  init?(limit: Int) {
    guard let ends = try? OwnedDescriptor.pipe(), let over = try? OwnedDescriptor.pipe() else { return nil }
    readEnd = ends.read
    writeEnd = Mutex(ends.write)
    self.over = over
    self.limit = limit
    _ = fcntl(readEnd.number, F_SETFL, O_NONBLOCK)
  }

  /// Hands over the pipe's write end.
  func takeWriteEnd() -> OwnedDescriptor { writeEnd.withLock { $0.take() } ?? readEnd }

  /// Collects while a call runs. The call is cancelled if it writes more than the limit.
  ///
  /// - Returns: The call's result and its output; nil if the system allows no more threads.
  func collect<Value: Sendable, Failure: Error>(
    during call: @escaping @Sendable () async throws(Failure) -> Value
  ) async -> (result: Result<Value, Failure>, output: Collected)? {
    let task = Task { () -> Result<Value, Failure> in
      var byte: UInt8 = 1
      defer { _ = write(over.write.number, &byte, 1) }
      do throws(Failure) { return .success(try await call()) } catch { return .failure(error) }
    }
    let output = await DetachedThread.value(of: { self.collect { task.cancel() } }, onCancel: { task.cancel() })
    guard let output else {
      task.cancel()
      return nil
    }
    // The plugin may close the pipe long before it answers.
    return await withTaskCancellationHandler {
      (await task.value, output)
    } onCancel: {
      task.cancel()
    }
  }

  private func collect(_ tooLarge: () -> Void) -> Collected {
    var collected = Collected()
    let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 128 << 10, alignment: 16)
    defer { buffer.deallocate() }
    while true {
      var entries = [
        pollfd(fd: readEnd.number, events: Int16(POLLIN), revents: 0),
        pollfd(fd: over.read.number, events: Int16(POLLIN), revents: 0),
      ]
      poll(&entries, 2, -1)
      let isOver = entries[1].revents != 0
      while true {
        let count = read(readEnd.number, buffer.baseAddress, buffer.count)
        if count < 0 && errno == EINTR { continue }
        if count == 0 { return collected }
        guard count > 0 else { break }
        if collected.isTooLarge { continue }
        if collected.bytes.count + count > limit {
          collected = Collected(isTooLarge: true)
          tooLarge()
        } else {
          collected.bytes.append(contentsOf: buffer[..<count])
        }
      }
      if isOver { return collected }
    }
  }
}

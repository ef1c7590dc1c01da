internal import Glibc
internal import QuoratePluginKit
internal import Synchronization

/// Work that blocks, on a thread of its own: never on one of those that Swift shares. It stops soon after its task was
/// cancelled.
final class BlockingWork: Sendable {
  private let what: String
  private let isStopped = Atomic(false)

  private init(_ what: String) { self.what = what }

  /// Does it.
  ///
  /// - Parameter what: What is said to have failed if it does.
  static func perform<Value: Sendable>(
    _ what: String, _ body: @escaping @Sendable (BlockingWork) throws(SnapshotStoreError) -> Value
  ) async throws(SnapshotStoreError) -> Value {
    let work = BlockingWork(what)
    let result = await withTaskCancellationHandler {
      await DetachedThread.value { () -> Result<Value, SnapshotStoreError> in
        do throws(SnapshotStoreError) { return .success(try body(work)) } catch { return .failure(error) }
      }
    } onCancel: {
      work.isStopped.store(true, ordering: .relaxed)
    }
    guard let result else { throw work.error(.failed, "the system allows no more threads") }
    return try result.get()
  }

  /// An error of this work.
  func error(_ code: SnapshotStoreError.Code, _ why: String, fix: String = "") -> SnapshotStoreError {
    SnapshotStoreError(code, what: what, why: why, fix: fix)
  }

  /// The last error of the system.
  var systemError: SnapshotStoreError {
    let number = errno
    return error(number == ENOENT ? .absent : .file, String(cString: strerror(number)), fix: "check the folder")
  }

  /// Moves bytes from one descriptor to another in pieces, so that a file of any size needs little memory.
  ///
  /// - Parameter count: The most that are moved.
  /// - Returns: How many were; fewer only if the source ended.
  func copy(from source: Int32, to target: Int32, count: Int64 = .max) throws(SnapshotStoreError) -> Int64 {
    let (input, output) = (DescriptorIO(source), DescriptorIO(target))
    let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 256 << 10, alignment: 16)
    defer { buffer.deallocate() }
    var copied: Int64 = 0
    while copied < count {
      let piece = UnsafeMutableRawBufferPointer(rebasing: buffer[..<Int(min(Int64(buffer.count), count - copied))])
      let filled = try wait(for: source, POLLIN) { input.read(into: piece) }
      if filled == 0 { break }
      var written = 0
      while written < filled {
        let rest = UnsafeRawBufferPointer(rebasing: UnsafeRawBufferPointer(piece)[written..<filled])
        let moved = try wait(for: target, POLLOUT) { output.write(rest) }
        if moved == 0 { throw error(.file, "nobody reads it any more") }
        written += moved
      }
      copied += Int64(filled)
    }
    return copied
  }

  /// Tries until something was moved.
  ///
  /// - Returns: How many bytes; 0: the other side has ended.
  private func wait(
    for descriptor: Int32, _ events: Int32, _ attempt: () -> DescriptorIO.Outcome
  ) throws(SnapshotStoreError) -> Int {
    while !isStopped.load(ordering: .relaxed) {
      switch attempt() {
      case .moved(let count): return count
      case .ended: return 0
      case .failed(let number): throw error(.file, String(cString: strerror(number)), fix: "check the space there")
      case .wouldBlock:
        var entry = pollfd(fd: descriptor, events: Int16(events), revents: 0)
        poll(&entry, 1, 200)
      }
    }
    throw error(.cancelled, "it was cancelled")
  }
}

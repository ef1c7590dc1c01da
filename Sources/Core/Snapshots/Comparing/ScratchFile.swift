internal import Glibc
internal import Synchronization

/// A file for what does not fit into memory. It has no name, so nobody else can open it, and it is gone when the program ends,
/// however it ends. It exists once something is written to it.
final class ScratchFile: Sendable {
  private struct State {
    var descriptor: Int32 = -1
    var size: Int64 = 0
  }

  private let folder: String
  private let state = Mutex(State())

  /// - Parameter folder: Where there is room for it.
  init(in folder: String) { self.folder = folder }

  deinit {
    state.withLock { if $0.descriptor >= 0 { close($0.descriptor) } }
  }

  /// How many bytes were written to it.
  var size: Int64 { state.withLock { $0.size } }

  /// Writes to its end.
  func append(_ bytes: UnsafeRawBufferPointer) throws(RunFailure) {
    try state.withLock { state throws(RunFailure) in
      if state.descriptor < 0 { state.descriptor = try make() }
      var offset = 0
      while offset < bytes.count {
        let count = pwrite(
          state.descriptor, bytes.baseAddress?.advanced(by: offset), bytes.count - offset, off_t(state.size))
        if count < 0 && errno == EINTR { continue }
        guard count > 0 else { throw failure(String(cString: strerror(errno))) }
        offset += count
        state.size += Int64(count)
      }
    }
  }

  /// Reads so many bytes from a place in it.
  func read(_ range: Range<Int64>, into buffer: inout [UInt8]) throws(RunFailure) {
    let descriptor = state.withLock { $0.descriptor }
    let start = buffer.count
    buffer.append(contentsOf: repeatElement(0, count: range.count))
    var offset = 0
    while offset < range.count {
      let count = buffer.withUnsafeMutableBytes {
        pread(
          descriptor, $0.baseAddress?.advanced(by: start + offset), range.count - offset,
          off_t(range.lowerBound) + off_t(offset))
      }
      if count < 0 && errno == EINTR { continue }
      guard count > 0 else { throw failure(count == 0 ? "it became shorter" : String(cString: strerror(errno))) }
      offset += count
    }
  }

  private func make() throws(RunFailure) -> Int32 {
    let path = "\(folder)/quorate-\(String(UInt64.random(in: .min ... .max), radix: 36))"
    // As long as it has a name, only this user can open it.
    let descriptor = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw failure(String(cString: strerror(errno))) }
    unlink(path)
    return descriptor
  }

  private func failure(_ why: String) -> RunFailure {
    RunFailure(
      code: .snapshotFile, what: "cannot use a temporary file in \(folder)", why: why,
      fix: "make room there, or name another folder in the variable TMPDIR")
  }
}

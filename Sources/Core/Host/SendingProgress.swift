internal import Glibc

/// How much of some files has been sent, by the offsets of their descriptors: reading moves them.
struct SendingProgress: Sendable {
  let descriptors: [Int32]
  /// How many bytes there are.
  let total: Int

  /// How many bytes have been read, starting with 0, then at every twentieth until the end. Checked every tenth of a
  /// second.
  func updates() -> AsyncStream<Int> {
    let (descriptors, total) = (descriptors, total)
    return AsyncStream { continuation in
      let watching = Task {
        var told = 0
        continuation.yield(0)
        while !Task.isCancelled {
          let sent = descriptors.reduce(0) { $0 + Int(lseek($1, 0, SEEK_CUR)) }
          if sent - told >= max(1, total / 20) || sent == total && told < total {
            told = sent
            continuation.yield(sent)
          }
          guard sent < total, (try? await Task.sleep(for: .milliseconds(100))) != nil else { break }
        }
        continuation.finish()
      }
      continuation.onTermination = { _ in watching.cancel() }
    }
  }
}

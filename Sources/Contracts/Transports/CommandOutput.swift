internal import Glibc

/// Where a command's standard output goes, for a transport that passes it on without blocking.
package final class CommandOutput {
  /// What happened to the bytes.
  package enum Progress {
    /// All were passed on; there is room for more.
    case open
    /// Some are kept until the reader accepts them.
    case full
    /// There were more than the caller's limit.
    case tooLarge
    /// The reader is gone.
    case readerGone
    /// The descriptor failed: an `errno`.
    case failed(Int32)

    /// The error that ends the command; nil: it continues.
    package func error(host: String) -> TransportError? {
      switch self {
      case .open, .full: nil
      case .tooLarge: .outputTooLarge(host: host)
      case .readerGone: TransportError(.cancelled, host: host, why: "the reader of the command's output went away")
      case .failed(let code):
        TransportError(
          .internal, host: host, why: "the command's output cannot be written: \(String(cString: strerror(code)))")
      }
    }
  }

  /// The collected output.
  package private(set) var collected: [UInt8] = []
  private let limit: Int
  private let io: DescriptorIO?
  private var kept: [UInt8] = []

  /// Collects the output.
  ///
  /// - Parameter limit: The most bytes that the caller takes.
  package init(collectingUpTo limit: Int) {
    self.limit = limit
    io = nil
  }

  /// Passes the output on to a descriptor, which stays the caller's.
  package init(to io: DescriptorIO) {
    limit = 0
    self.io = io
  }

  /// Does what a request asks for.
  package convenience init(_ sink: OutputSink) {
    switch sink {
    case .collected(let limit): self.init(collectingUpTo: limit)
    case .descriptor(let number): self.init(to: DescriptorIO(number))
    }
  }

  /// Whether bytes are waiting for the reader.
  package var isFull: Bool { !kept.isEmpty }

  /// The descriptor that the output goes to.
  package var descriptor: Int32? { io?.descriptor }

  /// Takes bytes. Must not be called while ``isFull``.
  package func take(_ bytes: UnsafeRawBufferPointer) -> Progress {
    guard let io else {
      guard collected.count + bytes.count <= limit else { return .tooLarge }
      collected.appendWiping(bytes)
      return .open
    }
    var rest = bytes
    while !rest.isEmpty {
      switch io.write(rest) {
      case .moved(let count): rest = UnsafeRawBufferPointer(rebasing: rest[count...])
      case .wouldBlock:
        kept = Array(rest)
        return .full
      case .ended: return .readerGone
      case .failed(let code): return .failed(code)
      }
    }
    return .open
  }

  /// Tries again to write the kept bytes.
  package func flush() -> Progress {
    let bytes = kept
    kept = []
    return bytes.withUnsafeBytes { take($0) }
  }
}

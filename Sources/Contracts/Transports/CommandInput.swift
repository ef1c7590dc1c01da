/// A command's standard input, for a transport that writes it in order without blocking.
package final class CommandInput {
  /// The result of an attempt to write.
  package enum Progress: Equatable {
    /// Something was written or read.
    case moved
    /// Nothing can be done right now, or all is written.
    case waiting
    /// The command no longer reads.
    case closed
    /// A descriptor could not be read: an `errno`.
    case failed(Int32)
  }

  private var parts: [InputPart]
  /// How much of the first part is written.
  private var offset = 0

  package init(_ parts: [InputPart]) { self.parts = parts }

  /// Adds the answer to sudo's prompt.
  package func append(password: SecretBytes) { parts += [.secret(password), .bytes([UInt8(ascii: "\n")])] }

  /// Whether all is written.
  package var isDone: Bool { parts.isEmpty }

  /// The descriptor that must be read before anything more can be written.
  package var awaited: Int32? { if case .descriptor(let number)? = parts.first { number } else { nil } }

  /// Writes what the command accepts right now, up to about a mebibyte, so that the caller can do other work.
  ///
  /// - Parameters:
  ///   - mayRead: Whether descriptors may be read yet.
  ///   - scratch: A buffer for reading them.
  ///   - write: Writes to the command without blocking. After `wouldBlock` it is offered the same bytes again.
  package func write(
    mayRead: Bool, scratch: UnsafeMutableRawBufferPointer, _ write: (UnsafeRawBufferPointer) -> DescriptorIO.Outcome
  ) -> Progress {
    func writeRest(of bytes: UnsafeRawBufferPointer) -> DescriptorIO.Outcome {
      let outcome = bytes.isEmpty ? .moved(0) : write(UnsafeRawBufferPointer(rebasing: bytes[offset...]))
      if case .moved(let count) = outcome { offset += count }
      if offset == bytes.count { removePart() }
      return outcome
    }
    var (progress, budget) = (Progress.waiting, 1 << 20)
    while budget > 0, let part = parts.first {
      let outcome: DescriptorIO.Outcome
      switch part {
      case .bytes(let bytes): outcome = bytes.withUnsafeBytes(writeRest)
      case .secret(let secret): outcome = secret.withBytes(writeRest)
      case .descriptor(let number):
        switch mayRead ? DescriptorIO(number).read(into: scratch) : .wouldBlock {
        case .moved(let count): parts.insert(.bytes(Array(scratch[..<count])), at: 0)
        case .wouldBlock: return progress
        case .ended: removePart()
        case .failed(let code): return .failed(code)
        }
        outcome = .moved(0)
      }
      guard case .moved(let count) = outcome else { return outcome == .wouldBlock ? progress : .closed }
      (progress, budget) = (.moved, budget - count)
    }
    return progress
  }

  private func removePart() {
    parts.removeFirst()
    offset = 0
  }
}

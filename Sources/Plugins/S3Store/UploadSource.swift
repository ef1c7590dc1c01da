internal import Glibc
internal import QuorateContracts

/// The bytes of an upload, read in order from a file or a pipe.
struct UploadSource: Sendable {
  let source: Int32
  /// How many bytes it has.
  let count: Int64
  let stop: StopFlag
  /// What could not be done, for the error.
  let what: String
  /// How many bytes were read.
  var offset: Int64 = 0

  /// Reads the next bytes; fewer only at the end.
  mutating func read(upTo limit: Int64) throws(SnapshotStoreError) -> [UInt8] {
    let wanted = Int(min(limit, count - offset))
    let descriptor = DescriptorIO(source)
    var bytes = [UInt8](repeating: 0, count: wanted)
    var filled = 0
    while filled < wanted {
      switch bytes.withUnsafeMutableBytes({ descriptor.read(into: .init(rebasing: $0[filled...])) { stop.isSet } }) {
      case .moved(let count): filled += count
      case .wouldBlock, .failed(ECANCELED):
        throw SnapshotStoreError(.cancelled, what: what, why: "it was cancelled", fix: "run the same command again")
      case .ended:
        throw SnapshotStoreError(
          .damaged, what: what, why: "of its \(count) bytes only \(offset + Int64(filled)) came",
          fix: "run the same command again")
      case .failed(let number):
        throw SnapshotStoreError(
          .file, what: what, why: "it cannot be read: \(String(cString: strerror(number)))", fix: "check the disk")
      }
    }
    offset += Int64(wanted)
    return bytes
  }
}

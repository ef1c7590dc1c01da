internal import Glibc
internal import QuorateEtcdAPI
internal import Synchronization

/// Receives a snapshot, one gRPC message per piece, and writes the pieces to a descriptor. Only one of them is in memory
/// at a time.
///
/// etcd sends the database file, and then its SHA-256 as the last piece (etcd `maintenance.go`). The file that
/// `etcdctl snapshot save` writes contains both, and so does the output here.
final class SnapshotSink: BodySink {
  /// The longest message accepted, in bytes; etcd's are 32 KB.
  private static let messageLimit = 4 << 20
  /// How many bytes of a file are sent to the disk at a time.
  private static let writeBackSize: Int64 = 8 << 20
  private static let notASnapshot = "the member sent something other than a snapshot"

  private let output: DescriptorIO
  /// Whether the output is a file with a name. One without is never synced, and need not reach the disk.
  private let isKept: Bool
  private let reader: SnapshotReader?
  private let progress: (@Sendable (Int64, Int64) -> Void)?
  private let state = Mutex(State())

  private struct State {
    /// The part of the current message that has arrived, with its prefix.
    var message: [UInt8] = []
    /// The size of that message, once its prefix has arrived.
    var size: Int?
    var digest = SnapshotDigest()
    /// How many bytes were sent to the disk.
    var writtenBack: Int64 = 0
  }

  /// Creates a sink.
  ///
  /// - Parameters:
  ///   - descriptor: Where the pieces are written. The caller keeps it.
  ///   - reader: Inspects the bytes as they pass.
  ///   - progress: Called after each piece with the bytes written and the bytes left.
  init(descriptor: Int32, reader: SnapshotReader? = nil, progress: (@Sendable (Int64, Int64) -> Void)?) {
    output = DescriptorIO(descriptor)
    var status = stat()
    isKept = output.isAlwaysReady && fstat(descriptor, &status) == 0 && status.st_nlink > 0
    self.reader = reader
    self.progress = progress
  }

  func take(_ bytes: UnsafeRawBufferPointer, isCancelled: @Sendable () -> Bool) -> String? {
    state.withLock { state in
      var rest = bytes
      while !rest.isEmpty {
        let count = min(rest.count, (state.size ?? GRPCMessage.prefixLength) - state.message.count)
        state.message.append(contentsOf: UnsafeRawBufferPointer(rebasing: rest[..<count]))
        rest = UnsafeRawBufferPointer(rebasing: rest[count...])
        if state.size == nil, state.message.count == GRPCMessage.prefixLength {
          guard let length = GRPCMessage.length(state.message), length <= Self.messageLimit else {
            return Self.notASnapshot
          }
          state.size = GRPCMessage.prefixLength + length
        }
        guard state.message.count == state.size else { continue }
        if let why = takeMessage(&state, isCancelled) { return why }
        state.message.removeAll(keepingCapacity: true)
        state.size = nil
      }
      return nil
    }
  }

  /// Checks the end of the stream.
  ///
  /// - Returns: The number of bytes and the checksum, or the reason why the snapshot cannot be used.
  func finish() -> Result<EtcdSnapshot, SnapshotFault> { state.withLock { $0.digest.finish() } }

  private func takeMessage(_ state: inout State, _ isCancelled: @Sendable () -> Bool) -> String? {
    guard let chunk = try? EtcdResponses.snapshotChunk.read(protobuf: state.message[GRPCMessage.prefixLength...]),
      let remaining = Int64(exactly: chunk.remaining)
    else { return Self.notASnapshot }
    let piece = chunk.bytes
    if let code = piece.withUnsafeBytes({ output.write(all: $0, until: isCancelled) }) {
      return code == ECANCELED
        ? "it was cancelled" : "the snapshot could not be written: \(String(cString: strerror(code)))"
    }
    piece.withUnsafeBytes { state.digest.take($0) }
    if let reader { piece.withUnsafeBytes { reader.take($0) } }
    if isKept, state.digest.count - state.writtenBack >= Self.writeBackSize {
      // Linux starts to write these pages and does not wait, so little is left for the sync at the end.
      posix_fadvise(output.descriptor, off_t(state.writtenBack), 0, POSIX_FADV_DONTNEED)
      state.writtenBack = state.digest.count
    }
    progress?(state.digest.count, remaining)
    return nil
  }

}

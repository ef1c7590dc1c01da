internal import Glibc
internal import QuorateCore

extension SnapshotInput {
  /// Checks what a program made of a snapshot, as far as that is possible without a key.
  ///
  /// - Returns: Why it cannot be that snapshot; nil: it can.
  /// - Throws: ``RunFailure`` if it cannot be read.
  func formFault(against record: SnapshotRecord) async throws(RunFailure) -> String? {
    var raw = SnapshotInput(path: path, stored: stored)
    let (form, bytes) = try await raw.outline()
    switch form {
    case .plain:
      return bytes == record.snapshot.bytes ? nil : "it has \(bytes) of the snapshot's \(record.snapshot.bytes) bytes"
    case .message where bytes < record.snapshot.bytes: return "it is \(bytes) bytes of text"
    case .messageFirst: return "a line of text comes before the data"
    case .packed(let program, _) where SnapshotForm.compressors.contains(program):
      // A machine without that program cannot tell.
      raw.through = ["sh", "-c", #"command -v "$0" >/dev/null || exec cat; exec "$0" -dc"#, program]
      do throws(RunFailure) {
        let (form, bytes) = try await raw.outline()
        return form != .plain || bytes == record.snapshot.bytes
          ? nil : "it unpacks to \(bytes) of \(record.snapshot.bytes) bytes"
      } catch {
        guard error.subject == .snapshot(.program) else { throw error }
        return "\(program) cannot unpack it: \(error.why)"
      }
    case .packed: return nil
    case .message, .unknown:
      return record.through.map { SnapshotFolder.parts(of: $0).name } == "age"
        ? "it does not begin like a file of age" : nil
    }
  }

  /// Reads it to its end.
  private func outline() async throws(RunFailure) -> (form: SnapshotForm, bytes: Int64) {
    try await pass { descriptor in
      var (beginning, bytes) = ([UInt8](), Int64(0))
      var buffer = [UInt8](repeating: 0, count: 256 << 10)
      while true {
        let count = Glibc.read(descriptor, &buffer, buffer.count)
        if count < 0 && errno == EINTR { continue }
        guard count > 0 else {
          return count == 0 ? .success((SnapshotForm(beginning), bytes)) : .failure(.unreadable(path))
        }
        beginning += buffer[..<min(count, SnapshotForm.length - beginning.count)]
        bytes += Int64(count)
      }
    }
  }
}

internal import Glibc
internal import QuorateCore
internal import QuorateEtcd

/// Reads a snapshot in plain text from a descriptor to its end. It blocks.
enum SnapshotBytes {
  /// - Parameters:
  ///   - path: What errors call it.
  ///   - program: The program that writes the bytes; nil: they come as they are stored.
  ///   - copy: A file that gets the bytes; nil: none.
  static func read(_ descriptor: Int32, _ path: String, decryptedBy program: String?, copy: Int32? = nil) -> Result<
    CheckedSnapshot, RunFailure
  > {
    let reader = SnapshotReader()
    var digest = SnapshotDigest()
    var beginning: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 256 << 10)
    while true {
      let count = Glibc.read(descriptor, &buffer, buffer.count)
      if count < 0 && errno == EINTR { continue }
      guard count >= 0 else { return .failure(.unreadable(path)) }
      if count == 0 { break }
      beginning += buffer[..<min(count, SnapshotForm.length - beginning.count)]
      if let copy, let why = SnapshotFilter.write(buffer[..<count], to: copy) {
        return .failure(
          RunFailure(
            code: .snapshotFile, what: "cannot write a copy of \(path) on this machine", why: why,
            fix: "make room on that disk"))
      }
      buffer.withUnsafeBytes { bytes in
        let piece = UnsafeRawBufferPointer(rebasing: bytes[..<count])
        digest.take(piece)
        reader.take(piece)
      }
    }
    let form = SnapshotForm(beginning)
    if case .packed(let packer, let command) = form {
      let command = program.map { #"sh -c "\#($0) … | \#(command)""# } ?? command
      return .failure(.encrypted(path, by: packer, undoneBy: command))
    }
    // Some programs take a wrong key without a word.
    if let program, form != .plain {
      return .failure(
        RunFailure(
          code: .snapshotCommand, what: "\(program) does not turn \(path) into a snapshot",
          why: "its output does not begin like an etcd database",
          fix: "check the key, and that the command writes to its standard output"))
    }
    do throws(SnapshotFault) {
      // What is cut off is known better from its pages than from its checksum.
      let contents = try reader.finish()
      guard digest.count % 512 != 0 else {
        throw SnapshotFault(
          why: "it has no checksum at its end: it is a copy of a database file, not what `snapshot save` writes")
      }
      return .success(
        CheckedSnapshot(snapshot: try digest.finish().get(), contents: contents, pages: try reader.keyPages()))
    } catch { return .failure(.damaged(path, why: error.why)) }
  }
}

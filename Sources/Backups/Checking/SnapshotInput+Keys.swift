internal import Glibc
internal import QuorateCore

extension SnapshotInput {
  /// Where keys go that do not fit into memory. /tmp can be in memory, and /var/tmp is for large files (systemd's
  /// file-hierarchy(7)).
  static var scratchFolder: String { environment("TMPDIR").flatMap { $0.isEmpty ? nil : $0 } ?? "/var/tmp" }

  /// Reads the snapshot again, and collects its keys.
  ///
  /// - Parameter accepts: Which keys are collected; nil: all.
  func collectKeys(
    _ pages: SnapshotKeyPages, digest: ValueDigest? = nil,
    accepting accepts: (@Sendable (UnsafeRawBufferPointer) -> Bool)? = nil
  ) async throws(RunFailure) -> CollectedKeys {
    try await pass { descriptor in
      var collector = KeyCollector(in: Self.scratchFolder, digest: digest, accepting: accepts)
      return Result { () throws(RunFailure) in
        try read(pages, from: descriptor) { collector.add($0) }.get()
        return try collector.finish()
      }
    }
  }

  /// Reads the revisions of all keys from the open snapshot, to its end. Blocks.
  func read(_ pages: SnapshotKeyPages, from descriptor: Int32, _ body: (StoredRevision) -> Void) -> Result<
    Void, RunFailure
  > {
    var revisions = SnapshotRevisions(pages)
    var buffer = [UInt8](repeating: 0, count: 256 << 10)
    var fault: SnapshotFault?
    while true {
      let count = Glibc.read(descriptor, &buffer, buffer.count)
      if count < 0 && errno == EINTR { continue }
      guard count > 0 else {
        if count < 0 { fault = SnapshotFault(why: String(cString: strerror(errno))) }
        break
      }
      // What a program writes is read to its end, so that it ends well.
      if fault != nil { continue }
      buffer.withUnsafeBytes { bytes in
        do throws(SnapshotFault) {
          try revisions.take(UnsafeRawBufferPointer(rebasing: bytes[..<count]), body)
        } catch { fault = error }
      }
    }
    if fault == nil, !revisions.isComplete { fault = SnapshotFault(why: "it became shorter while it was read") }
    return fault.map { .failure(.damaged(path, why: $0.why)) } ?? .success(())
  }
}

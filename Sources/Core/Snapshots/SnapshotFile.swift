import Glibc

/// A snapshot file on the operator's machine. It is called `FILE.partial` until it is complete and checked. Then
/// `FILE.json` and FILE get their names, in that order. So a file with a snapshot's name is always a complete snapshot
/// with a record.
public struct SnapshotFile: Sendable {
  private let file: PartialFile

  /// Its final path.
  public var path: String { file.path }
  /// The open partial file.
  public var descriptor: Int32 { file.descriptor }

  /// Creates the partial file, readable by this user only. Replaces one left by an interrupted run.
  ///
  /// - Throws: ``RunFailure`` if it cannot be created, if the path already exists, or if another run is writing it.
  public init(_ path: String) throws(RunFailure) {
    file = try PartialFile(path, record: SnapshotRecord.path(of: path))
  }

  /// Empties the file, to start again with another member.
  ///
  /// - Throws: ``RunFailure`` if that fails.
  public func rewind() throws(RunFailure) { try file.rewind() }

  /// Its current size in bytes.
  public var size: Int64 { file.size }

  /// Why no more can be written to the file; nil: more can. After a failure, this tells a full disk from a member's
  /// fault. The content is useless afterwards.
  package func writeFailure() -> RunFailure? {
    let zeros = [UInt8](repeating: 0, count: 1 << 20)
    // The first write may only fill the last block.
    for _ in 0..<2 where pwrite(descriptor, zeros, zeros.count, off_t(size)) < 0 {
      let why = String(cString: strerror(errno))
      return RunFailure(
        code: .snapshotFile, what: "cannot write the snapshot to \(path) on this machine",
        why: "\(why), after \(size.bytesText)", fix: "make room on that disk, or save the snapshot to another one")
    }
    return nil
  }

  /// Syncs the file, writes its record and gives both their final names. Blocks. This value cannot be used afterwards.
  ///
  /// - Throws: ``RunFailure`` if that fails. The partial file is then gone.
  public func commit(_ record: SnapshotRecord) throws(RunFailure) { try commit(json: record.json) }

  /// Likewise, with a record as it was kept elsewhere.
  ///
  /// - Parameter json: The record; nil: the snapshot has none.
  package func commit(json: [UInt8]?) throws(RunFailure) {
    let record = SnapshotRecord.path(of: path)
    do throws(RunFailure) {
      try file.sync()
      if var json { try OperatorFiles().write(SecretBytes(wiping: &json), to: record, mode: 0o600) }
    } catch {
      file.discard()
      throw error
    }
    do throws(RunFailure) { try file.place() } catch {
      if json != nil { unlink(record) }
      throw error
    }
  }

  /// Removes the partial file. This value cannot be used afterwards.
  public func discard() { file.discard() }

  /// The file name for a snapshot taken now: `prod-20261129T060512Z.db`.
  public static func name(of cluster: String, at moment: Instant) -> String {
    "\(cluster)-\(moment.text.filter { $0 != ":" && $0 != "-" }).db"
  }

  /// Creates a folder and its missing parents, for this user only.
  public static func makeFolders(_ path: String) { OperatorFiles.makeFolders(path) }
}

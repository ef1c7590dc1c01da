package import QuorateCore

/// A snapshot that was read to its end, and is whole.
package struct CheckedSnapshot: Sendable {
  package var snapshot: EtcdSnapshot
  package var contents: SnapshotContents
  /// Where its keys are.
  var pages: SnapshotKeyPages
  /// Its record, which agrees with it; nil: it has none.
  package var record: SnapshotRecord?
}

extension SnapshotInput {
  /// The record next to it; nil: there is none that can be read.
  func record() async throws(RunFailure) -> SnapshotRecord? { try await home.archive.record(of: home.name) }

  /// Reads all of it, and compares it with its record.
  ///
  /// - Throws: ``RunFailure`` if it is not whole, or its record describes something else.
  package func check() async throws(RunFailure) -> CheckedSnapshot { try await check(against: try await record()) }

  /// Likewise.
  ///
  /// - Parameter copy: A file that gets the snapshot in plain text meanwhile; nil: none.
  func check(against record: SnapshotRecord?, copy: Int32? = nil) async throws(RunFailure) -> CheckedSnapshot {
    var checked: CheckedSnapshot
    do throws(RunFailure) {
      if let program = record?.through, through == nil { throw .encrypted(path, by: program, undoneBy: "COMMAND") }
      checked = try await pass { SnapshotBytes.read($0, path, decryptedBy: through?.first, copy: copy) }
    } catch {
      let isLocked = error.subject == .snapshot(.program) || error.subject == .snapshot(.encrypted)
      guard let record, record.through != nil, isLocked else { throw error }
      throw try await cause(of: error, record)
    }
    if let record, let difference = difference(between: checked, record) {
      let members = checked.contents.members.map(\.name).joined(separator: ", ")
      throw RunFailure(
        code: .snapshotOther, what: "\(path) is a whole snapshot, but not the one that its record describes",
        why: "the file's own checksum is right, but \(difference)",
        fix:
          "the file has revision \(checked.contents.revision) and the members \(members). If that is the one you want, "
          + "restore it with --ignore-record")
    }
    checked.record = record
    return checked
  }

  /// Counts the keys that a client would find. This reads the snapshot a second time.
  package func liveKeys(of checked: CheckedSnapshot) async throws(RunFailure) -> Int64 {
    let keys = try await collectKeys(checked.pages)
    return try await DetachedThread.run { () throws(RunFailure) in try keys.countLive() }
  }

  /// Finds out what fills it. This reads the snapshot a second time.
  package func usage(of checked: CheckedSnapshot, keys names: ObjectKeys) async throws(RunFailure) -> SnapshotUsage {
    let keys = try await collectKeys(checked.pages)
    return try await DetachedThread.run { () throws(RunFailure) in
      try SnapshotUsage(of: keys, named: names, checked.contents)
    }
  }

  /// Tells a damaged file from a wrong or missing key.
  private func cause(of failure: RunFailure, _ record: SnapshotRecord) async throws(RunFailure) -> RunFailure {
    if let why = try await storedFault(against: record) { return .damaged(path, why: why) }
    guard record.storedSHA256 != nil else { return failure }
    var failure = failure
    failure.why += "; the file has not changed since it was saved"
    return failure
  }

  private func difference(between file: CheckedSnapshot, _ record: SnapshotRecord) -> String? {
    let pairs = [
      ("revision", "\(file.contents.revision)", "\(record.contents.revision)"),
      ("size", "\(file.snapshot.bytes)", "\(record.snapshot.bytes)"),
      ("hash", file.contents.hashText, record.contents.hashText),
      ("SHA-256", file.snapshot.sha256, record.snapshot.sha256),
    ]
    if let (name, own, said) = pairs.first(where: { $1 != $2 }) {
      return "its \(name) is \(own), and the record says \(said)"
    }
    return through == nil ? record.fault(ofSize: file.snapshot.bytes) : nil
  }
}

extension RunFailure {
  /// The failure for a snapshot that nothing can be restored from.
  static func damaged(_ path: String, why: String) -> RunFailure {
    RunFailure(
      code: .snapshotDamaged, what: "\(path) is not a complete snapshot", why: why,
      fix: "use another snapshot: `quorate snapshot status FILE` checks one without reaching a host")
  }

  /// The failure for a snapshot that went through a program, if none is given that undoes it.
  static func encrypted(_ path: String, by program: String, undoneBy command: String) -> RunFailure {
    RunFailure(
      code: .snapshotEncrypted, what: "cannot look inside \(path)", why: "it went through \(program)",
      fix: "give the command that undoes it: --through '\(command)'")
  }
}

internal import Glibc
internal import QuorateCore
internal import QuoratePKI

extension SnapshotInput {
  /// Reads the file as it is stored, without a key, and says why it is not the one that was taken.
  ///
  /// One bad download proves nothing, so a file that fails is read again.
  ///
  /// - Returns: Nil if it is that one. If it is encrypted, and its record has no checksum of the file, only its form is checked.
  /// - Throws: ``RunFailure`` if it cannot be read.
  func storedFault(against record: SnapshotRecord) async throws(RunFailure) -> String? {
    let raw = SnapshotInput(path: path, stored: stored)
    guard try await raw.readFault(record) != nil else { return nil }
    return try await raw.forVerdict.readFault(record)
  }

  private func readFault(_ record: SnapshotRecord) async throws(RunFailure) -> String? {
    guard record.through != nil else {
      do throws(RunFailure) { _ = try await check(against: record) } catch {
        guard error.subject == .snapshot(.useless) || error.subject == .snapshot(.encrypted) else { throw error }
        return error.why
      }
      return nil
    }
    guard let wanted = record.storedSHA256 else { return try await formFault(against: record) }
    let found = try await pass { [path] descriptor in
      OpenSSLToolkit.sha256(descriptor: descriptor).map(Result.success) ?? .failure(.unreadable(path))
    }
    return found == wanted
      ? nil : "its bytes have changed since it was taken: their SHA-256 is not the one in its record"
  }
}

extension RunFailure {
  /// The failure for a read that has just failed.
  static func unreadable(_ path: String) -> RunFailure {
    RunFailure(
      code: .snapshotFile, what: "cannot read \(path)", why: String(cString: strerror(errno)), fix: "check the file")
  }
}

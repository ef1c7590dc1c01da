internal import Glibc
internal import QuoratePlan
internal import QuorateProcesses

/// Extracts single files from archives with the system's `tar`. They are cached by the archive's checksum, so each is
/// extracted once.
struct ArchiveMembers: Sendable {
  private let folder: CacheFolder

  /// Creates a value for a cache. The files are kept in its folder `members`.
  init(folder: String) { self.folder = CacheFolder(folder) }

  /// Extracts regular files from an archive.
  ///
  /// - Parameters:
  ///   - names: Their paths in the archive: `bin/containerd`.
  ///   - archive: The archive; `tar` recognizes how it is compressed.
  /// - Returns: The files by these names.
  /// - Throws: ``RunFailure`` if one of them is not in the archive.
  func members(_ names: [String], of archive: CachedFile) async throws(RunFailure) -> [String: CachedFile] {
    try await CancellableWork.run { [self] stop throws(RunFailure) in
      try take(names, outOf: archive.path, into: "members/\(archive.sha256)", stop)
    }
  }

  /// Extracts a file from an archive and verifies its checksum.
  ///
  /// - Parameter checksum: The file's SHA-256. It is kept by this checksum, whichever archive it came from.
  func member(_ name: String, ofArchiveAt path: String, sum: String) async throws(RunFailure) -> CachedFile {
    try await CancellableWork.run { [self] stop throws(RunFailure) in
      let place = "members/\(sum)"
      let found = try take([name], outOf: path, into: place, stop)[name]
      if let found, found.sha256 == sum { return found }
      // Otherwise it would be reused, even if the next archive has the right file.
      if let found { unlink(found.path) }
      throw RunFailure.wrongSum(
        "\(name) in \(path)", found: found?.sha256 ?? "unknown", expected: sum,
        fix: "the archive was damaged on its way: copy it again")
    }
  }

  private func take(
    _ names: [String], outOf archive: String, into place: String, _ stop: CallStop
  ) throws(RunFailure) -> [String: CachedFile] {
    let root = try folder.path(of: place)
    var paths: [String: String] = [:]
    for name in names { paths[name] = try folder.path(of: "\(place)/\(name)") }
    if let kept = kept(paths) { return kept }
    // This is only a lock; nothing is written to it. An extracted file counts once its checksum is recorded.
    let lock = try LockedPartial(for: root, stop)
    defer { lock.release() }
    if let kept = kept(paths) { return kept }
    let outcome = try CancellableWork.runProgram(
      ["tar", "-x", "--no-same-owner", "--no-same-permissions", "-f", archive, "--"] + names, in: root, stop)
    if case .notInstalled = outcome {
      throw RunFailure(
        code: "install.archive", what: "cannot unpack \(archive)", why: "this machine has no tar", fix: "install tar")
    }
    var found: [String: CachedFile] = [:]
    for (name, path) in paths.sorted(by: { $0.key < $1.key }) {
      guard case .succeeded = outcome, let file = folder.file(at: path) else {
        var why = "\(name) is not a file in it"
        if case .failed(let said) = outcome { why = said }
        throw RunFailure(
          code: "install.archive", what: "cannot take \(name) out of \(archive)", why: why,
          fix: "check that the archive is whole and has it: tar -tf \(archive)")
      }
      found[name] = file
    }
    for file in found.values { try folder.record(file) }
    return found
  }

  private func kept(_ paths: [String: String]) -> [String: CachedFile]? {
    let files = paths.compactMapValues { folder.recordedFile(at: $0) }
    return files.count == paths.count ? files : nil
  }
}

internal import Glibc
package import QuorateCore

/// Where snapshots lie on this machine, and how they are called there.
package enum SnapshotFolder {
  /// The path for a new snapshot.
  ///
  /// - Parameters:
  ///   - destination: A file, or a folder that exists.
  ///   - suffix: The program that it goes through, whose name ends the file's.
  package static func path(
    _ destination: String, cluster: String, at moment: Instant, suffix: String? = nil
  ) throws(RunFailure) -> String {
    guard destination.hasSuffix("/") || isFolder(destination) else { return destination }
    guard isFolder(destination) else {
      throw RunFailure(
        code: .snapshotFile, what: "there is no folder \(destination)", why: "it ends with a slash and is not there",
        fix: "make it, for this user alone: mkdir -m 700 \(destination)")
    }
    let program = suffix.map { "." + parts(of: $0).name } ?? ""
    return destination + (destination.hasSuffix("/") ? "" : "/") + SnapshotFile.name(of: cluster, at: moment) + program
  }

  /// Makes a folder and its parents, unless it is there.
  package static func make(_ folder: String) throws(RunFailure) {
    SnapshotFile.makeFolders(folder)
    guard !isFolder(folder), mkdir(folder, 0o700) != 0 else { return }
    throw RunFailure(
      code: .snapshotFile, what: "cannot make the folder \(folder)", why: String(cString: strerror(errno)),
      fix: "check that its disk is mounted, and that you may write there")
  }

  /// A path's folder and last part.
  package static func parts(of path: String) -> (folder: String, name: String) {
    guard let slash = path.lastIndex(of: "/") else { return (".", path) }
    return (slash == path.startIndex ? "/" : String(path[..<slash]), String(path[slash...].dropFirst()))
  }

  /// Whether nothing has a path. One that may not be looked at is not missing.
  static func isMissing(_ path: String) -> Bool { access(path, F_OK) != 0 && errno == ENOENT }

  /// Removes a snapshot and its record.
  static func remove(_ path: String) {
    for file in [path, SnapshotRecord.path(of: path)] { unlink(file) }
  }

  private static func isFolder(_ path: String) -> Bool {
    var status = stat()
    return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
  }
}

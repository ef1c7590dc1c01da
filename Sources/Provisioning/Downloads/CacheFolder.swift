internal import Glibc
internal import QuoratePlan
internal import QuoratePKI
internal import Synchronization

/// The download cache. It has the same tree as a mirror and a bundle; images, and extracted files, have folders of
/// their own.
///
/// A file with its final name is complete. Its checksum is computed once, and again if the file changes.
final class CacheFolder: Sendable {
  /// Its absolute path.
  let path: String

  /// What changes with a file's content. The time is `ctime`, because `tar` sets `mtime` to what the archive says.
  private struct Stamp: Hashable {
    var device: UInt
    var file: UInt
    var size: Int
    var seconds: Int
    var nanoseconds: Int
  }

  private let sums = Mutex<[Stamp: String]>([:])

  /// Names a folder. It is made when it is needed.
  init(_ path: String) { self.path = path }

  /// The path for a cache entry. Creates its folder.
  ///
  /// - Throws: ``RunFailure`` if the place would be outside the cache, or other users may write there.
  func path(of place: String) throws(RunFailure) -> String {
    let parts = place.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.allSatisfy({ !$0.isEmpty && $0 != "." && $0 != ".." }), place.utf8.allSatisfy({ $0 > 0x20 }) else {
      throw RunFailure(
        code: "install.file", what: "cannot keep a file at '\(place)'", why: "that is not a path below a folder",
        fix: "correct the name, or the version that it has")
    }
    let full = "\(path)/\(place)"
    OperatorFiles.makeFolders(full.split(separator: "/").dropLast().map { "/" + $0 }.joined())
    var status = stat()
    guard stat(path, &status) == 0 else { throw .notStored(path, error: errno) }
    // Anyone who can write here could change a file together with its checksum.
    guard status.st_uid == geteuid() || status.st_uid == 0, status.st_mode & 0o022 == 0 else {
      throw RunFailure(
        code: "install.file", what: "cannot keep files in \(path)", why: "other users can write there",
        fix: "chmod go-w \(path), and see that it belongs to you")
    }
    return full
  }

  /// A file, with the checksum of what is in it now; nil if there is none. Blocks while it is read.
  func file(at path: String) -> CachedFile? {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    var status = stat()
    guard fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return nil }
    let stamp = Stamp(
      device: UInt(status.st_dev), file: UInt(status.st_ino), size: Int(status.st_size),
      seconds: status.st_ctim.tv_sec, nanoseconds: status.st_ctim.tv_nsec)
    if let sum = sums.withLock({ $0[stamp] }) { return CachedFile(path: path, sha256: sum, count: stamp.size) }
    guard let sum = OpenSSLToolkit.sha256(descriptor: descriptor) else { return nil }
    sums.withLock { $0[stamp] = sum }
    return CachedFile(path: path, sha256: sum, count: stamp.size)
  }

  /// A file that was made here, if it is still as ``record(_:)`` saw it.
  func recordedFile(at path: String) -> CachedFile? {
    guard let record = try? OperatorFiles().read(path + Self.recordSuffix), let file = file(at: path),
      PublishedSums.sum(of: Self.name(path), in: String(decoding: record, as: UTF8.self)) == file.sha256
    else { return nil }
    return file
  }

  /// Keeps the checksum of a file that was made here, in a file next to it.
  func record(_ file: CachedFile) throws(RunFailure) {
    let text = PublishedSums.text(file.sha256, of: Self.name(file.path))
    try OperatorFiles().replace(SecretBytes(Array(text.utf8)), at: file.path + Self.recordSuffix, mode: 0o600)
  }

  private static let recordSuffix = ".sha256"

  private static func name(_ path: String) -> String { String(path.split(separator: "/").last ?? "") }
}

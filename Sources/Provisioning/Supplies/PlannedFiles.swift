internal import Glibc
internal import QuoratePlan
internal import Synchronization

/// The files that plans will install on hosts, by checksum.
///
/// A saved plan has the checksums alone, and another run may carry it out. So the cache has a link for each checksum. A
/// host compares what arrives with the checksum; a link to a file that has changed since does no harm.
final class PlannedFiles: Sendable {
  private let folder: String?
  private let known = Mutex<[String: CachedFile]>([:])

  /// Creates an empty collection.
  ///
  /// - Parameter cacheFolder: The cache; nil: the files are remembered in memory only.
  init(cacheFolder: String?) { folder = cacheFolder.map { $0 + "/planned" } }

  /// Keeps a file for hosts that are to get it.
  func add(_ file: CachedFile) {
    known.withLock { $0[file.sha256] = file }
    guard let folder else { return }
    mkdir(folder, 0o700)
    let link = folder + "/" + file.sha256
    // Without a link, a saved plan has to be made again; that is no reason to stop.
    if symlink(file.path, link) != 0, errno == EEXIST, unlink(link) == 0 { _ = symlink(file.path, link) }
  }

  /// Opens the file with a checksum at its first byte; the caller closes the descriptor.
  ///
  /// - Returns: The descriptor, and the size in bytes.
  /// - Throws: ``RunFailure`` if no plan has it, or is gone.
  func open(_ sum: String) throws(RunFailure) -> (descriptor: Int32, count: Int) {
    let isSum = sum.utf8.count == 64 && sum.utf8.allSatisfy { (48...57).contains($0) || (97...102).contains($0) }
    let link = folder.flatMap { isSum ? $0 + "/" + sum : nil }
    guard let path = known.withLock({ $0[sum]?.path }) ?? link else { throw Self.missing("it was never fetched") }
    let descriptor = Glibc.open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw Self.missing("\(path): \(String(cString: strerror(errno)))") }
    var status = stat()
    guard fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG else {
      close(descriptor)
      throw Self.missing("\(path) is not a file")
    }
    return (descriptor, Int(status.st_size))
  }

  private static func missing(_ why: String) -> RunFailure {
    RunFailure(
      code: "install.content", what: "a program that the plan installs is not on this machine", why: why,
      fix: "make the plan again: what is missing is fetched then")
  }
}

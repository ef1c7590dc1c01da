internal import QuorateContracts
import Glibc
import Synchronization

/// A transport's known hosts files, each read once as long as it does not change.
final class KnownHostsFiles: Sendable {
  private struct Stamp: Hashable {
    var device: UInt64
    var inode: UInt64
    var size: Int
    var seconds: Int
    var nanoseconds: Int
  }

  private struct Cached {
    var stamp: Stamp
    var content: KnownHosts
  }

  /// The files' paths, the user's own first.
  let paths: [String]
  private let cache = Mutex<[String: Cached]>([:])

  init(_ paths: [String]) { self.paths = paths }

  /// The files that exist, and a clause about each one that cannot be read.
  func read() -> (files: [KnownHosts], unreadable: [String]) {
    var (files, unreadable) = ([KnownHosts](), [String]())
    for path in paths {
      do { if let file = try read(path) { files.append(file) } } catch {
        unreadable.append("\(path) cannot be read (\(SystemError.text(error.code)))")
      }
    }
    return (files, unreadable)
  }

  private struct Unreadable: Error { var code = errno }

  /// Nil if there is no such file, or if it is a device such as `/dev/null`.
  private func read(_ path: String) throws(Unreadable) -> KnownHosts? {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    if descriptor < 0, errno == ENOENT { return nil }
    guard descriptor >= 0 else { throw Unreadable() }
    defer { close(descriptor) }
    var status = stat()
    guard fstat(descriptor, &status) == 0 else { throw Unreadable() }
    if status.st_mode & S_IFMT == S_IFDIR { throw Unreadable(code: EISDIR) }
    guard status.st_mode & S_IFMT == S_IFREG else { return nil }
    guard status.st_size < 64 << 20 else { throw Unreadable(code: EFBIG) }
    let stamp = Stamp(
      device: UInt64(status.st_dev), inode: UInt64(status.st_ino), size: Int(status.st_size),
      seconds: status.st_mtim.tv_sec, nanoseconds: status.st_mtim.tv_nsec)
    if let cached = cache.withLock({ $0[path] }), cached.stamp == stamp { return cached.content }
    guard let content = FileDescriptors.read(Int(status.st_size), from: descriptor) else { throw Unreadable() }
    let known = KnownHosts(content, file: path)
    cache.withLock { $0[path] = Cached(stamp: stamp, content: known) }
    return known
  }
}

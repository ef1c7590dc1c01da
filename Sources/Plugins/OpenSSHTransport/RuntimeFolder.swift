import Glibc
import QuorateContracts

/// The private folder of a transport's control sockets, for one run: mode 0700, with a path that leaves room for the
/// names that ssh makes from it (a socket's path has 108 bytes at most), and on a file system that can be written.
final class RuntimeFolder: Sendable {
  /// Its path.
  let path: String

  /// Makes one in the system's usual places; nil if none of them can be written.
  init?() {
    let runtime = getenv("XDG_RUNTIME_DIR").map { String(cString: $0) } ?? ""
    for place in [runtime, "/run/user/\(geteuid())", "/tmp", "/dev/shm", "/var/tmp"] {
      guard Self.isUsable(place) else { continue }
      var template = Array("\(place)/quorate-XXXXXX".utf8CString)
      guard mkdtemp(&template) != nil else { continue }
      path = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
      return
    }
    return nil
  }

  /// If ssh uses a jump host, it gives the path to a shell without quotes.
  private static func isUsable(_ place: String) -> Bool {
    place.hasPrefix("/") && place.utf8.count <= 48 && place.isAlphanumeric(or: "/_.-")
  }

  /// Writes a file that only this user can read.
  ///
  /// - Parameter mode: Its mode.
  /// - Returns: Its path; nil when it cannot be written.
  func write(_ text: String, to name: String, mode: mode_t = 0o600) -> String? {
    let file = "\(path)/\(name)"
    let descriptor = open(file, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, mode)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    return Array(text.utf8).withUnsafeBytes { FileDescriptors.write(all: $0, to: descriptor) } ? file : nil
  }

  /// Makes a link to a file.
  ///
  /// - Returns: Its path; nil when it cannot be made.
  func link(_ name: String, to file: String) -> String? {
    let place = "\(path)/\(name)"
    return symlink(file, place) == 0 ? place : nil
  }

  /// Removes it with its remaining content.
  func remove() {
    for name in OperatorFiles().names(in: path) ?? [] { unlink("\(path)/\(name)") }
    rmdir(path)
  }
}

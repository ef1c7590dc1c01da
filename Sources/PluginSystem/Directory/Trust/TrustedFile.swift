internal import Glibc
internal import QuoratePlan
internal import QuoratePKI
internal import QuoratePluginMessages

/// A plugin's open file, which belongs to root or the user and cannot be written by others. What was checked is what
/// is read and loaded, because everything uses the descriptor.
final class TrustedFile: Sendable {
  /// The file as it was named.
  let path: String
  /// Its descriptor, to read from.
  let descriptor: OwnedDescriptor
  /// Cheaply identifies the file and its version.
  let stamp: FileStamp
  /// Whether anyone may execute it.
  let isExecutable: Bool

  /// Takes over an open file.
  ///
  /// - Throws: Its faults.
  init(_ descriptor: OwnedDescriptor, path: String, at position: SourcePosition?) throws(FindingsError) {
    self.path = path
    self.descriptor = descriptor
    var status = stat()
    guard fstat(descriptor.number, &status) == 0 else {
      throw FindingsError(Self.finding(of: errno, path: path, at: position))
    }
    let standing = FileOwnership(status, path: path)
    guard standing.isFile else {
      throw FindingsError(
        Finding(
          .error, code: "plugin.file", position: position,
          what: "`\(path)` is \(standing.isFolder ? "a folder" : "not a regular file")", fix: "name a file"))
    }
    let faults = standing.faults(at: position)
    if !faults.isEmpty { throw FindingsError(faults) }
    stamp = FileStamp(status)
    isExecutable = status.st_mode & (S_IXUSR | S_IXGRP | S_IXOTH) != 0
  }

  /// Its path without links.
  var realPath: String? { FileOwnership.realPath(of: descriptor.number) }

  /// Reads it whole.
  ///
  /// - Parameter limit: The most bytes; one more is read, to detect a larger file.
  func read(limit: Int) throws(FindingsError) -> [UInt8] {
    guard let bytes = FileDescriptors.read(limit + 1, from: descriptor.number) else {
      throw FindingsError(Self.finding(of: errno, path: path, at: nil))
    }
    return bytes
  }

  /// SHA-256 of an open file, in hexadecimal; nil if it cannot be read. Blocks while it reads.
  static func sha256(of descriptor: OwnedDescriptor) -> String? {
    OpenSSLToolkit.sha256(descriptor: descriptor.number)
  }

  static func finding(of number: Int32, path: String, at position: SourcePosition?) -> Finding {
    switch number {
    case ENOENT, ENOTDIR:
      Finding(
        .error, code: "plugin.missing", position: position, what: "there is no file `\(path)`",
        fix: "put it there, or correct the path in the manifest")
    case EACCES, EPERM:
      Finding(
        .error, code: "plugin.unreadable", position: position, what: "you may not read `\(path)`",
        fix: "give your user permission to read it")
    default:
      Finding(
        .error, code: "plugin.unreadable", position: position, what: "`\(path)` cannot be read",
        why: String(cString: strerror(number)))
    }
  }
}

/// Identifies a file and its version without reading it.
public struct FileStamp: Sendable, Codable, Hashable {
  /// Device, number, size in bytes, and the moments of the last change of content and of attributes, in nanoseconds.
  var parts: [Int64]

  init(_ status: stat) {
    parts = [
      Int64(bitPattern: UInt64(status.st_dev)), Int64(bitPattern: UInt64(status.st_ino)), Int64(status.st_size),
      Int64(status.st_mtim.tv_sec) &* 1_000_000_000 &+ Int64(status.st_mtim.tv_nsec),
      Int64(status.st_ctim.tv_sec) &* 1_000_000_000 &+ Int64(status.st_ctim.tv_nsec),
    ]
  }
}

internal import COpenBeneath
internal import Glibc
internal import QuoratePlan
internal import QuoratePluginMessages

/// An open folder of plugins, with its faults.
final class TrustedFolder: Sendable {
  /// The folder as it was named.
  let path: String
  /// Its path without links.
  let realPath: String
  /// Its device and inode.
  let identity: [UInt64]
  /// Why nothing in it may be used; empty: it may.
  let faults: [Finding]
  private let descriptor: OwnedDescriptor

  /// Why a folder cannot be opened.
  enum Failure: Error {
    /// There is none.
    case absent
    /// The system's error number.
    case system(Int32)

    /// The system's error number, whichever it is.
    var number: Int32 { if case .system(let number) = self { number } else { ENOENT } }
  }

  /// Opens a folder.
  ///
  /// - Parameter path: Its absolute path.
  init(_ path: String) throws(Failure) {
    let number = Glibc.open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard number >= 0 else { throw errno == ENOENT ? .absent : .system(errno) }
    descriptor = OwnedDescriptor(owning: number)
    self.path = path
    var status = stat()
    guard fstat(number, &status) == 0 else { throw .system(errno) }
    identity = [UInt64(status.st_dev), UInt64(status.st_ino)]
    realPath = FileOwnership.realPath(of: number) ?? path
    var faults = FileOwnership(status, path: path).faults() + FileOwnership.faults(around: path)
    // If links led here, the parents of each link and of its target are checked too.
    if realPath != path {
      for place in FileOwnership.links(on: path) + [realPath] {
        for fault in FileOwnership.faults(around: place) where !faults.contains(fault) { faults.append(fault) }
      }
    }
    self.faults = faults
  }

  /// The names of the files in it, sorted.
  func names() throws(Failure) -> [String] {
    guard let names = OperatorFiles().names(in: "/proc/self/fd/\(descriptor.number)") else { throw .system(errno) }
    return names
  }

  /// Opens a file below it.
  ///
  /// - Parameters:
  ///   - name: Its path from here. No link in it may leave the folder.
  ///   - position: Where the manifest names it.
  /// - Throws: The faults of the file, or of a folder on its path.
  func open(_ name: String, at position: SourcePosition? = nil) throws(FindingsError) -> TrustedFile {
    let full = (path == "/" ? "" : path) + "/" + name
    var number = quorate_open_beneath(descriptor.number, name)
    if number == -ENOSYS {
      // Without the kernel's help no link is followed.
      number =
        name.contains("/") ? -EXDEV : openat(descriptor.number, name, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK)
      if number == -1 { number = errno == ELOOP ? -EXDEV : -errno }
    }
    guard number >= 0 else { throw FindingsError(Self.finding(of: -number, path: full, folder: path, at: position)) }
    let file = try TrustedFile(OwnedDescriptor(owning: number), path: full, at: position)
    guard let real = file.realPath, real.hasPrefix(realPath == "/" ? "/" : realPath + "/") else {
      throw FindingsError(Self.finding(of: EXDEV, path: full, folder: path, at: position))
    }
    let faults = FileOwnership.faults(around: real, below: realPath, at: position)
    if !faults.isEmpty { throw FindingsError(faults) }
    return file
  }

  private static func finding(
    of number: Int32, path: String, folder: String, at position: SourcePosition?
  ) -> Finding {
    if number == EXDEV || number == ELOOP {
      return Finding(
        .error, code: "plugin.link", position: position,
        what: "`\(path)` is a symbolic link that leads out of its folder, or begins with /",
        why: "the file must be in `\(folder)`", fix: "put the file itself there, or a link relative to it")
    }
    return TrustedFile.finding(of: number, path: path, at: position)
  }
}

/// All findings.
struct FindingsError: Error {
  let findings: [Finding]

  init(_ findings: [Finding]) { self.findings = findings }
  init(_ finding: Finding) { self.findings = [finding] }
}

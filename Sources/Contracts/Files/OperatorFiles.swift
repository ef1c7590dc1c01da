import Glibc

/// Files on the operator's machine, such as a CA that the user supplies or keeps there (`ca.keyAt: operator`).
public struct OperatorFiles: Sendable {
  /// Creates a value. All paths are absolute.
  public init() {}

  /// Reads a small file.
  ///
  /// - Parameters:
  ///   - path: Where it is.
  ///   - limit: The largest size that is read, in bytes.
  /// - Throws: ``RunFailure`` when it cannot be read, or is larger.
  public func read(_ path: String, limit: Int = 65_536) throws(RunFailure) -> [UInt8] {
    let secret = try readSecret(path, limit: limit)
    return secret.withBytes { Array($0) }
  }

  /// Reads a small file that contains a secret.
  ///
  /// - Parameters:
  ///   - path: Where it is.
  ///   - limit: The largest size that is read, in bytes.
  /// - Throws: ``RunFailure`` when it cannot be read, or is larger.
  public func readSecret(_ path: String, limit: Int = 65_536) throws(RunFailure) -> SecretBytes {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    guard descriptor >= 0 else { throw failure("cannot read \(path)") }
    defer { close(descriptor) }
    return try contents(of: descriptor, path, limit: limit)
  }

  /// Reads an open file whole.
  func contents(of descriptor: Int32, _ path: String, limit: Int) throws(RunFailure) -> SecretBytes {
    var status = stat()
    guard fstat(descriptor, &status) == 0 else { throw failure("cannot read \(path)") }
    guard status.st_mode & S_IFMT == S_IFREG, status.st_size <= limit else {
      throw RunFailure(
        code: "operator.file", what: "cannot read \(path)",
        why: "it is not a regular file of at most \(limit >> 10) KiB",
        fix: "check the path")
    }
    var length: Int?
    let whole = SecretBytes(count: Int(status.st_size)) { length = FileDescriptors.fill($0, from: descriptor) }
    guard length == whole.count else { throw failure("cannot read \(path)") }
    return whole
  }

  /// Whether there is something at a path.
  public func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

  /// The names in a folder, sorted; nil if it cannot be read, with the reason in `errno`.
  public func names(in folder: String) -> [String]? {
    guard let stream = opendir(folder) else { return nil }
    defer { closedir(stream) }
    var names: [String] = []
    while let entry = readdir(stream) {
      let name = withUnsafeBytes(of: entry.pointee.d_name) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
      if name != ".", name != ".." { names.append(name) }
    }
    return names.sorted()
  }

  /// A file's permission bits; nil if there is no file.
  public func mode(of path: String) -> UInt16? {
    var status = stat()
    return stat(path, &status) == 0 ? UInt16(truncatingIfNeeded: status.st_mode & 0o7777) : nil
  }

  /// Writes a file: under another name, synced, renamed into place. Never over an existing one.
  ///
  /// - Throws: ``RunFailure`` when it cannot be written, or exists.
  public func write(_ content: SecretBytes, to path: String, mode: UInt16) throws(RunFailure) {
    try writeTogether([(content, path, UInt32(mode))])
  }

  /// Writes files like ``write(_:to:mode:)``. None gets its final name until all are written and synced.
  ///
  /// - Throws: ``RunFailure`` when one cannot be written, or exists: then none of them is there.
  package func writeTogether(_ writes: [(content: SecretBytes, path: String, mode: UInt32)]) throws(RunFailure) {
    var staged: [(temporary: String, path: String)] = []
    defer { for file in staged { unlink(file.temporary) } }
    for write in writes {
      staged.append((try stage(write.content, for: write.path, mode: write.mode), write.path))
    }
    for (index, file) in staged.enumerated() where link(file.temporary, file.path) != 0 {
      let refusal = failure("cannot write \(file.path)")
      // These got their names just now, and nothing else uses them yet.
      for placed in staged[..<index] { unlink(placed.path) }
      throw refusal
    }
    Self.syncFolders(of: staged.map(\.path))
  }

  /// Writes a file like ``write(_:to:mode:)``, and replaces an existing one.
  ///
  /// - Throws: ``RunFailure`` when it cannot be written.
  public func replace(_ content: SecretBytes, at path: String, mode: UInt16) throws(RunFailure) {
    let temporary = try stage(content, for: path, mode: UInt32(mode))
    guard rename(temporary, path) == 0 else {
      let error = errno
      unlink(temporary)
      errno = error
      throw failure("cannot write \(path)")
    }
  }

  /// Writes files like ``replace(_:at:mode:)``. None is renamed until all are written and synced.
  ///
  /// - Throws: ``RunFailure`` when one cannot be written; before the first rename nothing was changed.
  package func replaceTogether(_ writes: [(content: SecretBytes, path: String, mode: UInt32)]) throws(RunFailure) {
    var staged: [(temporary: String, path: String)] = []
    // What was renamed no longer has its temporary name.
    defer { for file in staged { unlink(file.temporary) } }
    for write in writes {
      staged.append((try stage(write.content, for: write.path, mode: write.mode), write.path))
    }
    for file in staged where rename(file.temporary, file.path) != 0 { throw failure("cannot write \(file.path)") }
    Self.syncFolders(of: staged.map(\.path))
  }

  /// Syncs the folders that files are in, so that their names survive a crash, if the system can do that.
  package static func syncFolders(of paths: [String]) {
    let folders = paths.map { path in
      path.lastIndex(of: "/").map { $0 == path.startIndex ? "/" : String(path[..<$0]) } ?? "."
    }
    for folder in Set(folders) {
      let descriptor = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
      guard descriptor >= 0 else { continue }
      fsync(descriptor)
      close(descriptor)
    }
  }

  /// Makes a folder if there is none.
  ///
  /// - Throws: ``RunFailure`` when it cannot be made.
  package func makeFolder(_ path: String, mode: UInt32) throws(RunFailure) {
    guard mkdir(path, mode) != 0, errno != EEXIST else { return }
    throw failure("cannot make the folder \(path)")
  }

  /// Creates a folder and its missing parents, for this user only. A failure shows when the folder is used.
  package static func makeFolders(_ path: String) {
    var made = path.hasPrefix("/") ? "" : "."
    for part in path.split(separator: "/") {
      made += "/" + part
      mkdir(made, 0o700)
    }
  }

  /// Corrects a file's mode.
  ///
  /// - Returns: Whether the mode changed.
  package func correct(mode: UInt16, of path: String) throws(RunFailure) -> Bool {
    var status = stat()
    guard stat(path, &status) == 0 else { throw failure("cannot look at \(path)") }
    guard UInt16(truncatingIfNeeded: status.st_mode & 0o7777) != mode else { return false }
    guard chmod(path, mode_t(mode)) == 0 else { throw failure("cannot set the mode of \(path)") }
    return true
  }

  private func stage(_ content: SecretBytes, for path: String, mode: UInt32) throws(RunFailure) -> String {
    let temporary = "\(path).\(Nonce.make())"
    let descriptor = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, mode)
    guard descriptor >= 0 else { throw failure("cannot write \(path)") }
    let isWhole =
      fchmod(descriptor, mode) == 0 && content.withBytes { FileDescriptors.write(all: $0, to: descriptor) }
      && fsync(descriptor) == 0
    let error = errno
    close(descriptor)
    guard isWhole else {
      unlink(temporary)
      errno = error
      throw failure("cannot write \(path)")
    }
    return temporary
  }

  func failure(_ what: String) -> RunFailure {
    RunFailure(
      code: "operator.file", what: what, why: String(cString: strerror(errno)),
      fix: "check the path in the configuration, and who may read it")
  }
}

internal import Glibc
package import QuorateCore

/// A snapshot that is to be read: a file of this machine or one in a store, and the program that decrypts it.
///
/// It is decrypted each time that it is read, and is never on the disk in plain text.
package struct SnapshotInput: Sendable {
  /// A snapshot in a store.
  package struct Stored: Sendable {
    package let archive: SnapshotArchive
    package let name: String
    /// Its address, with the store's.
    let address: String

    package init(_ name: String, in place: SnapshotPlace) {
      (archive, self.name, address) = (place.archive, name, "\(place.address)/\(name)")
    }
  }

  /// Its path, or its address in the store.
  package let path: String
  /// The program that decrypts it, with its arguments; nil: none.
  package var through: [String]?
  /// Where it is in a store; nil: it is a file.
  package let stored: Stored?
  /// Whether a download fails if its size cannot be compared with the store's list.
  private var needsListedSize = false

  package init(path: String, through: [String]? = nil, stored: Stored? = nil) {
    (self.path, self.through, self.stored) = (path, through, stored)
  }

  /// The same snapshot, for a read that may condemn it. Only the store's list tells a proxy's page from damage.
  var forVerdict: SnapshotInput {
    var input = self
    input.needsListedSize = true
    return input
  }

  /// Its store and its name there. The store of a file is its folder.
  var home: Stored {
    if let stored { return stored }
    let (folder, name) = SnapshotFolder.parts(of: path)
    return Stored(name, in: SnapshotPlace(folder: folder))
  }

  /// The snapshot in plain text, to be opened as often as it is needed.
  package var source: SnapshotSource { SnapshotSource { () async throws(RunFailure) in try await open().stream } }

  /// Reads it once, on a thread of its own.
  func pass<Value: Sendable>(
    _ read: @escaping @Sendable (Int32) -> Result<Value, RunFailure>
  ) async throws(RunFailure) -> Value {
    let (stream, download) = try await open()
    let result = await withTaskCancellationHandler {
      await DetachedThread.value { read(stream.descriptor) }
    } onCancel: {
      download?.cancel()
    }
    let failure = await stream.close()
    guard let result else { throw .noThread }
    // A reader that gave up breaks the pipe. Otherwise the store or the program knows why something is missing.
    if case .failure(let own) = result, own.isOfLocalFile { throw own }
    if let failure { throw failure }
    return try result.get()
  }

  private typealias Download = Task<RunFailure?, Never>

  private func open() async throws(RunFailure) -> (stream: SnapshotSource.Stream, download: Download?) {
    let (stream, download) = if let stored { try self.download(stored) } else { (try openFile(), nil as Download?) }
    guard let through else { return (stream, download) }
    do throws(RunFailure) { return (try Self.filtered(stream, through), download) } catch {
      _ = await stream.close()
      throw error
    }
  }

  private func openFile() throws(RunFailure) -> SnapshotSource.Stream {
    let file = try Self.open(path)
    return SnapshotSource.Stream(descriptor: file) {
      close(file)
      return nil
    }
  }

  /// Opens a regular file.
  static func open(_ path: String) throws(RunFailure) -> Int32 {
    let file = Glibc.open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    var status = stat()
    if file >= 0, fstat(file, &status) == 0, status.st_mode & S_IFMT == S_IFREG { return file }
    let why = file < 0 ? String(cString: strerror(errno)) : "it is not a regular file"
    if file >= 0 { close(file) }
    throw RunFailure(code: .snapshotFile, what: "cannot read \(path)", why: why, fix: "check the path")
  }

  private func download(_ stored: Stored) throws(RunFailure) -> (SnapshotSource.Stream, Download?) {
    let (reader, writer) = try Self.pipe()
    let download = Task { () -> RunFailure? in
      defer { close(writer) }
      let bytes: Int64
      do throws(RunFailure) { bytes = try await stored.archive.read(stored.name, to: writer) } catch { return error }
      let listed: StoredFile?
      do throws(RunFailure) { listed = try await stored.archive.file(named: stored.name) } catch {
        // Keys that may only read are enough for a snapshot that turns out whole.
        return needsListedSize ? error : nil
      }
      guard let listed, listed.bytes != bytes else { return nil }
      return RunFailure(
        code: "snapshot.store", what: "the store did not send \(listed.address)",
        why: "it lists \(listed.bytes) bytes, and \(bytes) came", fix: "check the store, and any proxy in front of it")
    }
    let stream = SnapshotSource.Stream(descriptor: reader) {
      close(reader)
      return await download.value
    }
    return (stream, download)
  }

  private static func filtered(
    _ stream: SnapshotSource.Stream, _ words: [String]
  ) throws(RunFailure) -> SnapshotSource.Stream {
    let (reader, writer) = try pipe()
    let filter: SnapshotFilter
    do throws(RunFailure) { filter = try SnapshotFilter(words, output: writer) } catch {
      for descriptor in [reader, writer] { close(descriptor) }
      throw error
    }
    let feeding = Task { () -> RunFailure? in
      let failure = await filter.feed(from: stream.descriptor)
      close(writer)
      // A program that stops reading breaks the store's pipe; a store that fails cuts the program's input off.
      guard let cause = await stream.close() else { return failure }
      return cause.isOfLocalFile ? failure ?? cause : cause
    }
    return SnapshotSource.Stream(descriptor: reader) {
      close(reader)
      return await feeding.value
    }
  }

  private static func pipe() throws(RunFailure) -> (reader: Int32, writer: Int32) {
    var ends: [Int32] = [-1, -1]
    guard Glibc.pipe(&ends) == 0 else {
      throw RunFailure(code: "run.internal", what: "no pipe can be made", why: String(cString: strerror(errno)))
    }
    for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
    return (ends[0], ends[1])
  }
}

extension RunFailure {
  static let noThread = RunFailure(
    code: "run.internal", what: "no thread can be started", why: "the system allows no more")

  /// Whether a file or pipe of this machine could not be read or written.
  var isOfLocalFile: Bool { subject == .snapshot(.localFile) }
}

internal import Glibc
internal import QuoratePluginKit

/// Keeps snapshots in a folder. Yours will keep them elsewhere: what it is asked for, and what it promises, is the
/// same.
///
/// A file is written under another name, which ends in `.partial`, and renamed when all of it is there. While it is
/// written, it is locked: so what an interrupted run left is told from what somebody is writing.
struct SwiftSnapshotStore: SnapshotStore {
  private static let partial = ".partial"

  let folder: String

  func list() async throws(SnapshotStoreError) -> [StoredFile] {
    try await BlockingWork.perform("cannot list \(folder)") { work throws(SnapshotStoreError) in
      guard let names = OperatorFiles().names(in: folder) else { throw work.systemError }
      return names.compactMap { name in
        var status = stat()
        guard stat("\(folder)/\(name)", &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return nil }
        var file = stored(name, Int64(status.st_size))
        file.isLeftover = name.hasSuffix(Self.partial)
        return file.isLeftover && isBeingWritten(name) ? nil : file
      }
    }
  }

  func put(_ request: PutRequest) async throws(SnapshotStoreError) -> StoredFile {
    let path = "\(folder)/\(request.name)"
    return try await BlockingWork.perform("cannot write \(path)") { work throws(SnapshotStoreError) in
      makeFolder()
      let file = open(path + Self.partial, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0o600)
      guard file >= 0 else { throw work.systemError }
      defer { close(file) }
      guard flock(file, LOCK_EX | LOCK_NB) == 0 else { throw work.error(.busy, "another run is writing it") }
      // Gone where it was renamed.
      defer { unlink(path + Self.partial) }
      guard access(path, F_OK) != 0 else { throw work.error(.exists, "it is there already") }
      guard ftruncate(file, 0) == 0 else { throw work.systemError }
      let bytes = try write(request.content, to: file, work)
      guard fsync(file) == 0, rename(path + Self.partial, path) == 0 else { throw work.systemError }
      // The snapshot leaves this machine's other folders when this has returned: its name must outlive a crash.
      let parent = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
      defer { close(parent) }
      guard fsync(parent) == 0 else { throw work.systemError }
      return stored(request.name, bytes)
    }
  }

  func get(_ request: GetRequest) async throws(SnapshotStoreError) -> GetReply {
    let path = "\(folder)/\(request.name)"
    return try await BlockingWork.perform("cannot read \(path)") { work throws(SnapshotStoreError) in
      let file = open(path, O_RDONLY | O_CLOEXEC)
      guard file >= 0 else { throw work.systemError }
      defer { close(file) }
      switch request.output {
      case .descriptor(let output): return GetReply(bytes: try work.copy(from: file, to: output))
      case .collected(let limit):
        do throws(RunFailure) {
          let bytes = try OperatorFiles().read(path, limit: limit)
          return GetReply(bytes: Int64(bytes.count), output: bytes)
        } catch { throw work.error(.damaged, error.why) }
      }
    }
  }

  func delete(_ name: String) async throws(SnapshotStoreError) {
    try await BlockingWork.perform("cannot delete \(folder)/\(name)") { work throws(SnapshotStoreError) in
      // It is not an error if the file is already gone.
      guard unlink("\(folder)/\(name)") == 0 || errno == ENOENT else { throw work.systemError }
    }
  }

  /// `quorate restore` takes this address: the store's name, where the store is, and the file's name.
  private func stored(_ name: String, _ bytes: Int64) -> StoredFile {
    StoredFile(name: name, address: "swift-snapshot-store://\(folder)/\(name)", bytes: bytes)
  }

  private func write(
    _ content: PutRequest.Content, to file: Int32, _ work: BlockingWork
  ) throws(SnapshotStoreError) -> Int64 {
    switch content {
    // Quorate lends a descriptor for every file. Only tests in the same process may have bytes.
    case .bytes(let bytes):
      guard Glibc.write(file, bytes, bytes.count) == bytes.count else { throw work.systemError }
      return Int64(bytes.count)
    case .descriptor(let source, let count):
      let copied = try work.copy(from: source, to: file, count: count)
      guard copied == count else { throw work.error(.damaged, "of its \(count) bytes only \(copied) came") }
      return copied
    }
  }

  private func isBeingWritten(_ name: String) -> Bool {
    let file = open("\(folder)/\(name)", O_RDONLY | O_CLOEXEC)
    defer { close(file) }
    return flock(file, LOCK_EX | LOCK_NB) != 0
  }

  /// Makes the folder and those above it, for this user alone.
  private func makeFolder() {
    var path = ""
    for part in folder.split(separator: "/") {
      path += "/\(part)"
      mkdir(path, 0o700)
    }
  }
}

/// What Quorate loads.
@_cdecl("quorate_plugin") public func entry() -> UnsafeRawPointer {
  exportedSnapshotStore("swift-snapshot-store", version: "1.0.0", summary: "Keeps snapshots in a folder.") {
    settings, context in
    let address = settings["address"].string ?? "~/.local/state/swift-snapshot-store"
    let folder = address.replacing("swift-snapshot-store://", with: "")
    return SwiftSnapshotStore(folder: OperatorPath.resolved(folder, from: context.baseFolder))
  }
}

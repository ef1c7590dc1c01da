internal import Glibc
public import QuorateContracts

/// The store `folder`: a folder on this machine, which may be a mounted folder of another one.
public struct FolderStore: SnapshotStore {
  /// Its name, its settings and how it is created.
  public static let registration = PluginRegistration(
    descriptor: PluginDescriptor(
      id: "folder", kind: .snapshotStore, version: "1.0.0",
      summary: "A folder of this machine, or one that is mounted here.",
      settings: SchemaObject([
        SchemaKey(
          "address", .string(form: TextForm.path), default: "the cluster's own in ~/.local/state/quorate/snapshots",
          example: "/srv/backups/prod", "The folder. It is made if it is missing.")
      ])
    ).with(.storesInLocalFolder),
    make: .snapshotStore { (settings, context) throws(PluginError) in
      guard let address = settings["address"].string else {
        throw PluginError(
          plugin: "folder", why: "no folder is named", fix: "name one: `address: PATH`", setting: "address")
      }
      return FolderStore(OperatorPath.resolved(address, from: context.baseFolder))
    })

  private let folder: String

  /// Creates a store in a folder. The folder does not have to exist yet.
  public init(_ folder: String) {
    self.folder = folder.count > 1 && folder.hasSuffix("/") ? String(folder.dropLast()) : folder
  }

  /// The regular files in the folder, including those that interrupted runs left.
  public func list() async throws(SnapshotStoreError) -> [StoredFile] {
    try await DetachedThread.run(orThrow: SnapshotStoreError.noThread) { _ throws(SnapshotStoreError) in
      guard let names = OperatorFiles().names(in: folder) else {
        throw SnapshotStoreError(
          .file, what: "cannot read the folder \(folder)", why: String(cString: strerror(errno)), fix: "check the path")
      }
      var files: [StoredFile] = []
      for name in names where StoredFile.isName(name) {
        let path = path(of: name)
        var status = stat()
        guard stat(path, &status) == 0 else {
          if errno == ENOENT { continue }
          throw Self.failure("cannot look at \(path)", errno, fix: "check the permissions of the folder")
        }
        let isPartial = name.hasSuffix(PartialFile.suffix)
        guard status.st_mode & S_IFMT == S_IFREG, !isPartial || PartialFile.isAbandoned(path) else { continue }
        files.append(StoredFile(name: name, address: path, bytes: Int64(status.st_size), isLeftover: isPartial))
      }
      return files
    }
  }

  /// Writes a file. It is called `NAME.partial` until it is complete.
  @discardableResult
  public func put(_ request: PutRequest) async throws(SnapshotStoreError) -> StoredFile {
    let path = try checked(request.name)
    return try await DetachedThread.run(orThrow: SnapshotStoreError.noThread) { stop throws(SnapshotStoreError) in
      OperatorFiles.makeFolders(folder)
      let file: PartialFile
      do throws(RunFailure) { file = try PartialFile(path) } catch { throw Self.error(error) }
      let bytes: Int64
      do throws(SnapshotStoreError) {
        bytes = try Self.copy(request.content, to: file.descriptor, path, stop)
        do throws(RunFailure) { try file.sync() } catch { throw Self.error(error) }
      } catch {
        file.discard()
        throw error
      }
      do throws(RunFailure) { try file.place() } catch { throw Self.error(error) }
      return StoredFile(name: request.name, address: path, bytes: bytes)
    }
  }

  /// Reads a file.
  public func get(_ request: GetRequest) async throws(SnapshotStoreError) -> GetReply {
    let path = try checked(request.name)
    return try await DetachedThread.run(orThrow: SnapshotStoreError.noThread) { stop throws(SnapshotStoreError) in
      let file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
      guard file >= 0 else { throw Self.failure("cannot read \(path)", errno, fix: "check the path") }
      defer { close(file) }
      var status = stat()
      guard fstat(file, &status) == 0, status.st_mode & S_IFMT == S_IFREG else {
        throw SnapshotStoreError(
          .file, what: "cannot read \(path)", why: "it is not a regular file", fix: "check the path")
      }
      var output: [UInt8] = []
      var bytes: Int64 = 0
      try Self.pieces(of: file, from: path, stop) { piece throws(SnapshotStoreError) in
        bytes += Int64(piece.count)
        switch request.output {
        case .collected(let limit):
          guard bytes <= limit else { throw .tooLarge(path, limit: limit) }
          output.append(contentsOf: piece)
        case .descriptor(let descriptor): try Self.write(piece, to: descriptor, path, stop)
        }
        return true
      }
      return GetReply(bytes: bytes, output: output)
    }
  }

  /// Removes a file.
  public func delete(_ name: String) async throws(SnapshotStoreError) {
    let path = try checked(name)
    try await DetachedThread.run(orThrow: SnapshotStoreError.noThread) { _ throws(SnapshotStoreError) in
      guard unlink(path) != 0, errno != ENOENT else { return }
      throw Self.failure("cannot remove \(path)", errno, fix: "check who owns the folder")
    }
  }

  private func checked(_ name: String) throws(SnapshotStoreError) -> String {
    guard StoredFile.isName(name) else { throw .noName(name) }
    return path(of: name)
  }

  private func path(of name: String) -> String { (folder == "/" ? "" : folder) + "/" + name }

}

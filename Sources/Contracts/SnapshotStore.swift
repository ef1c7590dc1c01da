/// Keeps named files: a cluster's snapshots and their records. It knows nothing about their content.
///
/// **Who calls it.** The commands for snapshots and `quorate restore`, on the operator's machine. No host is reached
/// for it, and no run is in progress.
///
/// **How often.** ``list()`` once for a command that looks for snapshots. ``get(_:)`` then once for each record, up to eight at
/// once; and once for a snapshot that is checked or restored. ``put(_:)`` twice for a new snapshot: the record, then the
/// snapshot. ``delete(_:)`` twice for a snapshot that is pruned, in the other order. So a file with a snapshot's name always has
/// its record. ``lock(of:)`` once for each snapshot that `quorate snapshot prune --dry-run` names as one to remove.
///
/// **Values in, values out.** A file's content is bytes, or a descriptor that the caller lends for the length of the call. No
/// call keeps a reference to what it was given.
///
/// **Names.** A name must pass ``StoredFile/isName(_:)``. Any other is refused before the store is asked, and files
/// with other names are not listed. The meaning of a name is up to the caller.
///
/// **Whole or not at all.** A file cannot be seen before all of it is there, and is never replaced: a name that is
/// taken is ``SnapshotStoreError/Code/exists``. If two runs put the same name at the same moment, a store that cannot
/// tell keeps one of them.
///
/// **Idempotence.** ``delete(_:)`` of a name that does not exist is not an error. The others can be repeated after
/// any error.
///
/// **Cancellation.** A store gives up promptly, rolls back what it has started as far as it can, and throws
/// ``SnapshotStoreError/Code/cancelled``.
///
/// **Errors, and what is retried.** A store retries transient failures itself, for at most a few minutes. The caller
/// does not retry. A refusal ends one call: after ``SnapshotStoreError/Code/locked`` the caller continues with the next
/// file.
///
/// **Settings.** Each store has the setting `address`, which says where it is. `--store NAME://…` takes the store NAME with all
/// of that as its address.
///
/// **Memory.** A store uses less than 100 MB, however large a file is. It never blocks the thread that calls it.
public protocol SnapshotStore: Sendable {
  /// The files that are there, in any order.
  ///
  /// - Throws: ``SnapshotStoreError``, also if there is no such store.
  func list() async throws(SnapshotStoreError) -> [StoredFile]

  /// Adds a file.
  ///
  /// - Returns: The file, as ``list()`` has it from now on.
  /// - Throws: ``SnapshotStoreError``. Nothing has the name then, unless something had it before.
  @discardableResult
  func put(_ request: PutRequest) async throws(SnapshotStoreError) -> StoredFile

  /// Reads a file to its end.
  ///
  /// - Throws: ``SnapshotStoreError``. What a descriptor got by then is the beginning of the file.
  func get(_ request: GetRequest) async throws(SnapshotStoreError) -> GetReply

  /// Removes a file.
  ///
  /// - Throws: ``SnapshotStoreError``; ``SnapshotStoreError/Code/locked`` if it may not go yet.
  func delete(_ name: String) async throws(SnapshotStoreError)

  /// Asks why a file may not be removed yet, without trying it.
  ///
  /// - Returns: The reason, as a sentence without a full stop (`it is locked until 2026-12-01T06:00:01Z`). Nil: it may be removed,
  ///   or the store cannot tell; a store without locks leaves this function out.
  /// - Throws: ``SnapshotStoreError``.
  func lock(of name: String) async throws(SnapshotStoreError) -> String?
}

extension SnapshotStore {
  /// A store without locks reports none.
  public func lock(of name: String) async throws(SnapshotStoreError) -> String? { nil }
}

/// A file in a store.
public struct StoredFile: Sendable, Codable, Hashable {
  /// Its name, unique in the store.
  public var name: String
  /// The address that users see and can pass to `quorate restore`: a path, or `s3://bucket/prefix/NAME`.
  public var address: String
  /// Its size.
  public var bytes: Int64
  /// Whether an interrupted ``SnapshotStore/put(_:)`` left it, and it is no longer being written. It can be deleted
  /// by its name, and does not count as a file otherwise.
  public var isLeftover: Bool

  /// Describes a file.
  public init(name: String, address: String, bytes: Int64, isLeftover: Bool = false) {
    self.name = name
    self.address = address
    self.bytes = bytes
    self.isLeftover = isLeftover
  }

  /// Whether a text can be a file's name: 1 to 255 bytes without `/` and control characters, and neither `.` nor `..`.
  public static func isName(_ text: String) -> Bool {
    (1...255).contains(text.utf8.count) && text != "." && text != ".."
      && text.unicodeScalars.allSatisfy { $0 != "/" && $0.properties.generalCategory != .control }
  }
}

/// A file that is to be added to a store.
public struct PutRequest: Sendable {
  /// What the file contains.
  public enum Content: Sendable {
    /// These bytes.
    case bytes([UInt8])
    /// The next `count` bytes of a descriptor: a file, or a pipe that is being written. The caller keeps owning it.
    /// If it ends too early, that is ``SnapshotStoreError/Code/damaged``.
    case descriptor(Int32, count: Int64)
  }

  /// Its name.
  public var name: String
  /// What it contains.
  public var content: Content

  /// Creates a request.
  public init(name: String, content: Content) {
    self.name = name
    self.content = content
  }
}

/// A file that is to be read.
public struct GetRequest: Sendable {
  /// Its name.
  public var name: String
  /// Where it goes. If there are more bytes than the limit of a collected output, that is
  /// ``SnapshotStoreError/Code/damaged``.
  public var output: OutputSink

  /// Creates a request.
  public init(name: String, output: OutputSink) {
    self.name = name
    self.output = output
  }
}

/// A file that was read.
public struct GetReply: Sendable, Hashable {
  /// Its size.
  public var bytes: Int64
  /// What it contains, if that was collected.
  public var output: [UInt8]

  /// Creates a reply.
  public init(bytes: Int64, output: [UInt8] = []) {
    self.bytes = bytes
    self.output = output
  }
}

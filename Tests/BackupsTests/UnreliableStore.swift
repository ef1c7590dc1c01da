import Foundation
import QuorateCore
import Synchronization

/// A store in memory that fails or lies when a test tells it to.
final class UnreliableStore: SnapshotStore {
  /// What it does wrong.
  enum Fault: CaseIterable {
    /// It refuses snapshots, and takes records.
    case refusesSnapshots
    /// It answers every third call with an error.
    case stutters
    /// It says that it took a snapshot, and keeps nothing.
    case dropsSnapshots
    /// It says that it took a snapshot, and keeps it with one bit changed.
    case changesSnapshots
    /// One bit of the next snapshot that is read changes on the way.
    case spoilsOneDownload
    /// A proxy answers every download of a snapshot with a page.
    case sendsPage
    /// It does not answer.
    case isGone
  }

  let files = Mutex<[String: [UInt8]]>([:])
  let fault = Mutex<Fault?>(nil)
  /// Whether it refuses every read.
  let isWriteOnly = Mutex(false)
  /// Whether it lists nothing more once it has sent a snapshot.
  let stopsListing = Mutex(false)
  private let hasSent = Mutex(false)
  private let calls = Mutex(0)

  /// The names of the snapshots in it.
  var snapshots: [String] { files.withLock { $0.keys.filter(Self.isSnapshot).sorted() } }

  subscript(name: String) -> [UInt8]? {
    get { files.withLock { $0[name] } }
    set { files.withLock { $0[name] = newValue } }
  }

  func list() async throws(SnapshotStoreError) -> [StoredFile] {
    try answer()
    if stopsListing.withLock({ $0 }), hasSent.withLock({ $0 }) {
      throw SnapshotStoreError(.failed, what: "no list", why: "the server is busy")
    }
    return files.withLock { $0.map { Self.file($0.key, $0.value) } }
  }

  func put(_ request: PutRequest) async throws(SnapshotStoreError) -> StoredFile {
    try answer()
    guard self[request.name] == nil else { throw SnapshotStoreError(.exists, what: "taken", why: "the name is in use") }
    var bytes =
      switch request.content {
      case .bytes(let given): given
      case .descriptor(let descriptor, _): Array(FileHandle(fileDescriptor: descriptor).readDataToEndOfFile())
      }
    let file = Self.file(request.name, bytes)
    switch Self.isSnapshot(request.name) ? fault.withLock({ $0 }) : nil {
    case .refusesSnapshots: throw SnapshotStoreError(.denied, what: "refused", why: "the quota is used up")
    case .dropsSnapshots: return file
    case .changesSnapshots where !bytes.isEmpty: bytes[bytes.count / 2] ^= 1
    default: break
    }
    self[request.name] = bytes
    return file
  }

  func get(_ request: GetRequest) async throws(SnapshotStoreError) -> GetReply {
    try answer()
    if isWriteOnly.withLock({ $0 }) {
      throw SnapshotStoreError(.denied, what: "refused", why: "these keys may not read")
    }
    guard var bytes = self[request.name] else { throw SnapshotStoreError(.absent, what: "absent", why: "no such name") }
    guard case .descriptor(let descriptor) = request.output else {
      return GetReply(bytes: Int64(bytes.count), output: bytes)
    }
    hasSent.withLock { $0 = stopsListing.withLock { $0 } }
    if fault.withLock({ $0 }) == .sendsPage { bytes = Array("Blocked by policy".utf8) }
    if !bytes.isEmpty, fault.withLock({ $0 }) == .spoilsOneDownload {
      fault.withLock { $0 = nil }
      bytes[bytes.count / 2] ^= 1
    }
    // The tests' snapshots fit into a pipe.
    guard write(descriptor, bytes, bytes.count) == bytes.count else {
      throw SnapshotStoreError(.file, what: "not written", why: "the reader is gone")
    }
    return GetReply(bytes: Int64(bytes.count))
  }

  func delete(_ name: String) async throws(SnapshotStoreError) {
    try answer()
    self[name] = nil
  }

  private func answer() throws(SnapshotStoreError) {
    let count = calls.withLock { calls in
      calls += 1
      return calls
    }
    let fault = fault.withLock { $0 }
    if fault == .isGone || fault == .stutters && count % 3 == 0 {
      throw SnapshotStoreError(.unreachable, what: "the store does not answer", why: "the connection was refused")
    }
  }

  private static func isSnapshot(_ name: String) -> Bool { !name.hasSuffix(".json") && !name.contains(".proof-") }

  private static func file(_ name: String, _ bytes: [UInt8]) -> StoredFile {
    StoredFile(name: name, address: "memory://backups/\(name)", bytes: Int64(bytes.count))
  }
}

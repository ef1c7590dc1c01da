internal import FoundationEssentials
internal import Glibc
public import QuoratePlan

/// A plugin that broke the protocol while loading.
public struct QuarantineEntry: Sendable, Codable, Hashable {
  /// What it did, in a sentence without a full stop.
  public var why: String
  /// When.
  public var at: Instant
  /// The stamp of its file.
  var stamp: FileStamp
  /// SHA-256 of its file.
  var sha256: String
  /// SHA-256 of its manifest: with other limits it may do better.
  var manifest: String?
}

/// The record, kept between runs, of plugins that crashed or answered nonsense while loading: they are not loaded
/// again until their file changes. It is a file in the user's state folder.
public struct Quarantine: Sendable {
  /// The file; nil: nothing is kept.
  public var path: String?
  /// A clause that says why the file is missing; nil: no file is wanted.
  public var lack: String?

  /// Creates a value.
  ///
  /// - Parameters:
  ///   - path: The file, absolute; nil: nothing is kept.
  ///   - lack: A clause that says why the file is missing.
  public init(path: String?, lack: String? = nil) {
    self.path = path
    self.lack = path == nil ? lack : nil
  }

  /// Why a plugin could not be quarantined; nil: it need not be.
  var obstacle: String? { path.map { "`\($0)` cannot be written" } ?? lack }

  /// The file's content, by the manifest's path without links. An unreadable file counts as empty.
  public func entries() -> [String: QuarantineEntry] {
    guard let path, let bytes = try? OperatorFiles().read(path, limit: 1 << 20) else { return [:] }
    let content = try? JSONDecoder().decode(Content.self, from: Data(bytes))
    return content?.format == Content.current ? content?.plugins ?? [:] : [:]
  }

  /// Quarantines a plugin.
  ///
  /// - Returns: Whether it was written.
  func add(_ manifest: String, _ entry: QuarantineEntry) -> Bool { change { $0[manifest] = entry } }

  /// Forgets a plugin, so that it is loaded again.
  ///
  /// - Parameter manifest: The manifest's path without links.
  /// - Returns: Whether it was there and has been removed.
  @discardableResult
  public func remove(_ manifest: String) -> Bool {
    guard entries()[manifest] != nil else { return false }
    return change { $0[manifest] = nil }
  }

  /// Notes that a plugin's file was replaced by an identical one, so that it is recognised without reading it again.
  func renew(_ manifest: String, _ stamp: FileStamp) { _ = change { $0[manifest]?.stamp = stamp } }

  private struct Content: Codable {
    static let current = 1
    var format = current
    var plugins: [String: QuarantineEntry] = [:]
  }

  /// Reads, changes and replaces the file, locked against others.
  private func change(_ body: (inout [String: QuarantineEntry]) -> Void) -> Bool {
    guard let path else { return false }
    let folder = path.split(separator: "/").dropLast().map { "/" + $0 }.joined()
    OperatorFiles.makeFolders(folder)
    let lock = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard lock >= 0 else { return false }
    defer { close(lock) }
    while flock(lock, LOCK_EX) != 0 && errno == EINTR {}
    var content = Content(plugins: entries())
    body(&content.plugins)
    guard let json = try? RecordText.json(content) else { return false }
    return (try? OperatorFiles().replace(SecretBytes(json), at: path, mode: 0o600)) != nil
  }
}

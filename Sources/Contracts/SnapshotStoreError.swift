/// Why a store could not do what it was asked.
public struct SnapshotStoreError: Error, Sendable, Codable, Hashable {
  /// The kind of failure.
  public enum Code: String, Sendable, Codable, Hashable, CaseIterable {
    /// Nothing has this name, or there is no such store.
    case absent
    /// Something has this name already.
    case exists
    /// Another run is writing a file of this name.
    case busy
    /// Authentication failed, or permission was denied.
    case denied
    /// The file may not be removed yet.
    case locked
    /// The store does not answer.
    case unreachable
    /// The file is incomplete.
    case damaged
    /// A file of this machine cannot be read or written.
    case file
    /// The caller cancelled.
    case cancelled
    /// Any other error from the store.
    case failed
  }

  /// The kind of failure.
  public var code: Code
  /// What failed, in a sentence without a full stop, without secrets.
  public var what: String
  /// Why.
  public var why: String
  /// What the user can do about it.
  public var fix: String

  /// Creates an error.
  public init(_ code: Code, what: String, why: String, fix: String = "") {
    self.code = code
    self.what = what
    self.why = why
    self.fix = fix
  }

  /// The error for a name that ``StoredFile/isName(_:)`` rejects.
  public static func noName(_ text: String) -> SnapshotStoreError {
    SnapshotStoreError(
      .absent, what: "no file in a store is called like this", why: "a name has no slash and no control characters",
      fix: "`quorate snapshot list` has the names")
  }

  /// The error for a call that needs its own thread.
  package static let noThread = SnapshotStoreError(
    .failed, what: "no thread can be started", why: "the system allows no more")
}

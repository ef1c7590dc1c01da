/// The source of a snapshot to restore. It is opened once for each host.
public struct SnapshotSource: Sendable {
  /// The open snapshot.
  public struct Stream: Sendable {
    /// The file or pipe to read from.
    public var descriptor: Int32
    /// Closes it. Returns a failure if not all of it arrived.
    public var close: @Sendable () async -> RunFailure?

    /// Makes a value.
    public init(descriptor: Int32, close: @escaping @Sendable () async -> RunFailure?) {
      self.descriptor = descriptor
      self.close = close
    }
  }

  /// Opens it.
  public var open: @Sendable () async throws(RunFailure) -> Stream

  /// Makes a source.
  public init(open: @escaping @Sendable () async throws(RunFailure) -> Stream) { self.open = open }
}

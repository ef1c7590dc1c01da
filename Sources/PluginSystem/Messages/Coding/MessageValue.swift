/// A value that crosses the boundary as the body of a message.
///
/// The form on the wire (`Body`) is a separate type, not the value's own coding: it stays the same when the value
/// changes, has certificates as PEM and times as numbers, which authors in any language can read, and has references
/// in place of secrets and descriptors.
public protocol MessageValue: Sendable {
  /// The JSON object on the wire.
  associatedtype Body: Codable

  /// Reads the value.
  ///
  /// - Parameters:
  ///   - body: The object.
  ///   - attached: What was sent with it.
  init(body: Body, attached: Attachments) throws(MessageFault)

  /// The object on the wire.
  ///
  /// - Parameter attached: Takes the secrets and descriptors, which the object then refers to.
  func body(_ attached: inout Attachments) -> Body
}

/// A message that cannot be read or written.
public struct MessageFault: Error, Sendable, Hashable {
  /// Its fault, as a sentence without a full stop.
  public var why: String

  /// Creates a fault.
  public init(_ why: String) { self.why = why }
}

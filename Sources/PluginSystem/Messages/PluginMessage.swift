public import QuorateContracts

/// What is sent to or from a plugin at once: a JSON object, and separately what must not be in it (`quorate_call` and
/// `quorate_reply` in quorate_plugin.h).
public struct PluginMessage: Sendable {
  /// A JSON object, UTF-8; empty if there is nothing to say.
  public var body: [UInt8]
  /// The secrets that the object refers to by `{"$secret": N}`.
  public var secrets: [SecretBytes]
  /// The descriptors that it refers to by `{"$descriptor": N}`.
  public var descriptors: [OwnedDescriptor]

  /// Creates a message.
  public init(body: [UInt8] = [], secrets: [SecretBytes] = [], descriptors: [OwnedDescriptor] = []) {
    self.body = body
    self.secrets = secrets
    self.descriptors = descriptors
  }
}

/// A setting that is a secret: its source and, in the process that read it, its bytes.
///
/// It is encoded without its bytes. So a saved plan says where the secret comes from, not what it is, and decoding it
/// reads the secret again. Two are equal if they have the same source.
public struct SecretSetting: Sendable, Codable, Hashable, CustomStringConvertible {
  /// Its source, as written in the configuration, with full paths: `${env:NAME}`, `${file:/srv/key}`. Empty if it
  /// cannot be read again because the configuration itself contains it.
  public var source: String
  /// The bytes; nil after decoding.
  public var bytes: SecretBytes?

  private enum CodingKeys: String, CodingKey { case source }

  /// Creates a value.
  public init(source: String, bytes: SecretBytes?) {
    self.source = source
    self.bytes = bytes
  }

  /// Whether two come from the same place.
  public static func == (left: SecretSetting, right: SecretSetting) -> Bool { left.source == right.source }

  /// Hashes its source.
  public func hash(into hasher: inout Hasher) { hasher.combine(source) }

  /// What is shown in its place.
  public static let placeholder = "(secret)"

  /// `(secret)`.
  public var description: String { Self.placeholder }
}

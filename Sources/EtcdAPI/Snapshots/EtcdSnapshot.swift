/// A complete snapshot whose checksum is right.
public struct EtcdSnapshot: Sendable, Codable, Hashable {
  /// The bytes written: the database file and its checksum.
  public var bytes: Int64
  /// The SHA-256 of the database file, lowercase hexadecimal. The file's last 32 bytes are the same checksum.
  public var sha256: String

  /// Creates a value.
  public init(bytes: Int64, sha256: String) {
    self.bytes = bytes
    self.sha256 = sha256
  }
}

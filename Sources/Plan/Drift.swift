/// One thing on a host that is not as the configuration describes it.
public struct Drift: Sendable, Codable, Hashable {
  /// What it is a part of.
  public enum Kind: String, Sendable, Codable, Hashable {
    /// A key or certificate.
    case certificate
    /// Any other file.
    case file
    /// What makes the service manager run the member: a pod's manifest, a unit file.
    case manifest
    /// A unit, a drop-in, a script; and whether what runs is what they say.
    case unit
    /// The member's process.
    case member
  }

  /// The host's name.
  public var host: String
  /// What it is a part of.
  public var kind: Kind
  /// The path; nil: it is not a file.
  public var path: String?
  /// In what it differs, in a few words each: `missing`, `mode is 0644, not 0600`.
  public var differences: [String]
  /// What would be written, next to what exists; nil if no content differs.
  public var change: FileChange?

  /// Makes a value.
  public init(host: String, kind: Kind, path: String? = nil, differences: [String], change: FileChange? = nil) {
    self.host = host
    self.kind = kind
    self.path = path
    self.differences = differences
    self.change = change
  }
}

/// Something that a host must have so that its member runs: a program, a container image, or a setting of its system.
///
/// A service manager lists them in ``ServiceReply/needs``, with what the host has. If the user allows it, Quorate
/// installs what is missing. Otherwise the findings of the service manager say what to install.
public struct HostNeed: Sendable, Codable, Hashable {
  /// How a fix proposes that Quorate install what is missing. Commands that take `--install` themselves replace it.
  package static let installAdvice = "run quorate apply --install"

  /// What is needed.
  public enum Kind: Sendable, Codable, Hashable {
    /// A program, by the name that it is started with: `kubelet`.
    case program(String)
    /// A container image, with repository and tag.
    case image(String)
    /// Swap must be off.
    case noSwap
  }

  /// What is needed.
  public var kind: Kind
  /// The version of the program that the member needs; nil: any compatible version.
  public var version: Version?
  /// The version of the program that the host has; nil: it has none, or the program did not say.
  public var seen: Version?
  /// Whether the host has what is needed. A program of another version may do too.
  public var isMet: Bool

  /// Creates a value.
  public init(_ kind: Kind, version: Version? = nil, seen: Version? = nil, isMet: Bool) {
    self.kind = kind
    self.version = version
    self.seen = seen
    self.isMet = isMet
  }
}

extension HostNeed {
  /// Whether a text can be a program's name. A program is looked for in the search path, so the name is neither a path nor an
  /// option.
  package static func isProgramName(_ text: String) -> Bool {
    guard let first = text.utf8.first, first != UInt8(ascii: "-"), text.utf8.count <= 255 else { return false }
    return text != "." && text != ".." && text.utf8.allSatisfy { $0 > 32 && $0 < 127 && $0 != UInt8(ascii: "/") }
  }
}

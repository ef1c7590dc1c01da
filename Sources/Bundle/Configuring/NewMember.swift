public import QuorateCore

/// A host that is not in the configuration yet.
public struct NewMember: Sendable, Hashable {
  /// Its name.
  public let name: String
  /// Its address.
  public let address: IPAddress
  /// Further keys for its entry in the configuration, as YAML: `ssh: {user: core}`.
  public var entry: String?

  /// Makes a value; nil if the name has other characters than letters, digits, `-`, `.` and `_`.
  public init?(name: String, address: IPAddress, entry: String? = nil) {
    // Only plain text is written into the configuration; the configuration's own checks decide whether it is a name.
    guard !name.isEmpty, name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "-._".contains($0)) }) else {
      return nil
    }
    (self.name, self.address, self.entry) = (name, address, entry)
  }

  /// Its entry in a configuration. The further keys may be in the braces of a mapping.
  var text: String {
    var keys = (entry ?? "").split(whereSeparator: \.isNewline).joined(separator: " ")[...]
    let trim = {
      keys = keys.drop { $0 == " " }
      while keys.hasSuffix(" ") { keys.removeLast() }
    }
    trim()
    if keys.hasPrefix("{"), keys.hasSuffix("}") {
      keys = keys.dropFirst().dropLast()
      trim()
    }
    let rest = keys.isEmpty ? "" : ", \(keys)"
    return "{name: \(name), address: \"\(address)\"\(rest)}"
  }
}

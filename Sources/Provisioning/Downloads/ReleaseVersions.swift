internal import FoundationEssentials
internal import QuoratePlan

/// The file `versions.json` at the root of a mirror or bundle: `{"containerd": "1.7.27", "runc": "1.2.6"}`.
enum ReleaseVersions {
  /// Where it is.
  static let place = "versions.json"

  /// Reads it; nil: it is something else.
  static func read(_ text: [UInt8]) -> [String: String]? {
    try? JSONDecoder().decode([String: String].self, from: Data(text))
  }

  /// Its text.
  static func text(_ versions: [String: String]) -> [UInt8] {
    let members = versions.sorted { $0.key < $1.key }.map { ($0.key, JSONText.string($0.value)) }
    return Array((JSONText.object(members).lines() + "\n").utf8)
  }
}

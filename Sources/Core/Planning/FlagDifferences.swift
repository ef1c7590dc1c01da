/// The etcd flags in which an existing file differs from the wanted one, for display to read; a file that is not a
/// manifest has none.
struct FlagDifferences {
  /// `: --initial-cluster-state is new, not existing; --initial-cluster-token is missing`; empty if no flag differs.
  let text: String

  private static let most = 4

  init(_ wanted: DesiredFile, _ seen: ObservedFile) {
    // A script is not a list of flags, and looking for some in it would take long.
    guard case .bytes(let bytes) = wanted.content, !bytes.starts(with: "#!".utf8), let there = seen.text else {
      text = ""
      return
    }
    let desired = MemberManifest(String(decoding: bytes, as: UTF8.self)).flags
    let found = MemberManifest(there).flags
    guard !desired.isEmpty, !found.isEmpty else {
      text = ""
      return
    }
    var differences: [String] = []
    for name in Set(desired.keys).union(found.keys).sorted() {
      switch (desired[name], found[name]) {
      case (let value?, let other?) where value != other: differences.append("--\(name) is \(other), not \(value)")
      case (_?, nil): differences.append("--\(name) is missing")
      case (nil, _?): differences.append("--\(name) is not wanted")
      default: break
      }
    }
    let more = differences.count - Self.most
    text =
      differences.isEmpty
      ? "" : ": " + differences.prefix(Self.most).joined(separator: "; ") + (more > 0 ? "; and \(more) more" : "")
  }

  /// Whether a difference in a file is also one for the program that runs the member: quotes, and a comment after a
  /// value, look like one but are not.
  static func readsSurely(_ text: String) -> Bool {
    !text.contains(" #") && !text.contains { $0 == "\"" || $0 == "'" }
  }
}

/// The text that a project publishes with a release, with the SHA-256 of its files.
enum PublishedSums {
  /// The checksum of one file, in lowercase hexadecimal; nil: the text does not have it.
  ///
  /// A line is `SUM  NAME` or `SUM *NAME`, as `sha256sum` writes it. A text with a checksum and no name is for any
  /// file.
  static func sum(of name: String, in text: String) -> String? {
    let lines = text.split(whereSeparator: \.isNewline).map { line in
      line.split(separator: " ", omittingEmptySubsequences: true)
    }.filter { !$0.isEmpty }
    if lines.count == 1, lines[0].count == 1 { return sum(lines[0][0]) }
    let line = lines.first { words in
      guard words.count == 2, let path = words.last else { return false }
      let file = path.split(separator: "/").last ?? ""
      return file == name || file == "*" + name
    }
    return line.flatMap { sum($0[0]) }
  }

  private static func sum(_ text: Substring) -> String? {
    let text = text.lowercased()
    return text.utf8.count == 64 && text.allSatisfy { "0"..."9" ~= $0 || "a"..."f" ~= $0 } ? text : nil
  }

  /// The text for one file.
  static func text(_ sum: String, of name: String) -> String { "\(sum)  \(name)\n" }
}

extension String {
  /// The part before the last slash.
  var parentFolder: String { lastIndex(of: "/").map { String(self[..<$0]) } ?? "" }

  /// The folders that a path is in, the outermost first, without `/`.
  var foldersAbove: [String] {
    let names = split(separator: "/").dropLast()
    return names.indices.map { "/" + names[...$0].joined(separator: "/") }
  }
}

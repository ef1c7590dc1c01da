/// Splits text into words like a shell, but without substitution. Python's `shlex`, with which Ansible reads hosts
/// and the AWS tools read commands, does the same.
package enum ShellWords {
  /// Splits a line.
  ///
  /// - Parameter hasComments: Whether a `#` outside quotes begins a comment, even in the middle of a word.
  /// - Returns: The words, each with the index at which it begins.
  package static func split(
    _ line: ArraySlice<Unicode.Scalar>, hasComments: Bool
  ) -> [(text: String, start: Int)] {
    var words: [(text: String, start: Int)] = []
    var word: String.UnicodeScalarView?
    var start = 0
    var quote: Unicode.Scalar?
    var isEscaped = false
    for (index, scalar) in zip(line.indices, line) {
      if hasComments, scalar == "#", quote == nil, !isEscaped { break }
      if word == nil, scalar != " ", scalar != "\t" {
        (word, start) = (String.UnicodeScalarView(), index)
      }
      if isEscaped {
        // Within quotes, a `\` before anything but `"` and `\` is an ordinary character.
        if quote != nil, scalar != "\"", scalar != "\\" { word?.append("\\") }
        word?.append(scalar)
        isEscaped = false
      } else if scalar == "\\", quote != "'" {
        isEscaped = true
      } else if quote == scalar {
        quote = nil
      } else if quote == nil, scalar == "\"" || scalar == "'" {
        quote = scalar
      } else if quote == nil, scalar == " " || scalar == "\t" {
        if let word { words.append((String(word), start)) }
        word = nil
      } else {
        word?.append(scalar)
      }
    }
    if let word { words.append((String(word), start)) }
    return words
  }

  /// Splits a command.
  package static func split(_ command: String) -> [String] {
    split(Array(command.unicodeScalars)[...], hasComments: false).map(\.text)
  }
}

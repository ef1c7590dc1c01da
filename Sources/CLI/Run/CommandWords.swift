internal import QuorateBundle

/// A command given as one text, split into words: spaces separate them, quotes keep their content together, and a
/// backslash takes the next character literally. Nothing else has a meaning: no shell is involved.
enum CommandWords {
  /// The words of `--through`; nil: it is not given.
  static func through(_ text: String?) throws(RunFailure) -> [String]? {
    guard let text else { return nil }
    return try split(text, option: "--through")
  }

  /// - Throws: ``RunFailure`` with the code `usage.command`.
  static func split(_ text: String, option: String) throws(RunFailure) -> [String] {
    var words: [String] = []
    var word: String?
    var quote: Character?
    var isEscaped = false
    for character in text {
      if isEscaped {
        word = (word ?? "") + String(character)
        isEscaped = false
      } else if character == "\\", quote != "'" {
        isEscaped = true
        word = word ?? ""
      } else if let open = quote {
        if character == open { quote = nil } else { word = (word ?? "") + String(character) }
      } else if character == "'" || character == "\"" {
        quote = character
        word = word ?? ""
      } else if character.isWhitespace {
        if let done = word { words.append(done) }
        word = nil
      } else {
        word = (word ?? "") + String(character)
      }
    }
    guard quote == nil, !isEscaped else {
      throw RunFailure(
        code: "usage.command", what: "\(option) is not a complete command", why: "a quote is open at its end",
        fix: "close it")
    }
    if let word { words.append(word) }
    guard let program = words.first, !program.isEmpty, !text.utf8.contains(0) else {
      throw RunFailure(
        code: "usage.command", what: "\(option) is empty", why: "it takes a program and its arguments",
        fix: "for example: \(option) 'age -r RECIPIENT'")
    }
    return words
  }
}

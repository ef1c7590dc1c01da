internal import QuorateContracts

/// Values from a plugin that will be sent to a host: impossible ones are refused on arrival.
enum HostValue {
  /// An absolute path, plain: without line breaks, and without parts that lead elsewhere.
  static func path(_ text: String) throws(MessageFault) -> String {
    guard text.hasPrefix("/"), !text.utf8.contains(0), !text.utf8.contains(10),
      !text.split(separator: "/").contains(where: { $0 == "." || $0 == ".." })
    else { throw MessageFault("the path `\(shown(text))` is not absolute and plain") }
    return text
  }

  /// A text without line breaks.
  ///
  /// - Parameter place: What it is, for errors.
  static func line(_ text: String, _ place: String) throws(MessageFault) -> String {
    guard !text.utf8.contains(0), !text.utf8.contains(10) else {
      throw MessageFault("\(place) holds a line break or NUL: `\(shown(text))`")
    }
    return text
  }

  /// A user or a group, by name or number.
  static func account(_ text: String) throws(MessageFault) -> String {
    guard !text.isEmpty, text.utf8.allSatisfy({ $0 > 32 && $0 != 127 && $0 != UInt8(ascii: ":") }) else {
      throw MessageFault("`\(shown(text))` is not a user or group")
    }
    return text
  }

  /// Permission bits, octal.
  static func mode(_ text: String) throws(MessageFault) -> UInt16 {
    guard text.utf8.count <= 5, text.utf8.allSatisfy({ (48...55).contains($0) }), let mode = UInt16(text, radix: 8),
      mode <= 0o7777
    else { throw MessageFault("the mode `\(shown(text))` is not octal (0600)") }
    return mode
  }

  /// `0600`, `01777`: with a zero first whatever the mode, unlike `octalText`. C programs know octal numbers by it.
  static func octal(_ mode: UInt16) -> String { "0" + String(mode, radix: 8) }

  /// Text to display, of up to 4096 characters, without terminal control characters.
  static func shown(_ text: String) -> String {
    // Most of it is plain, and looking up what kind each character is takes long.
    if text.utf8.count <= 4096, text.utf8.allSatisfy({ (32...126).contains($0) }) { return text }
    return String(
      String.UnicodeScalarView(
        text.unicodeScalars.prefix(4096).map { $0.properties.generalCategory == .control ? " " : $0 }))
  }
}

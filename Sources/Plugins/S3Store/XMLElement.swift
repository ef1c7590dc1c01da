/// An element of an answer in XML: its text, or the elements in it. Servers that speak S3 write nothing else;
/// attributes are ignored.
struct XMLElement: Sendable, Hashable {
  /// Its name, without the part before a colon.
  var name: String
  /// Its text; empty if it has elements.
  var text = ""
  /// The elements in it.
  var children: [XMLElement] = []

  private static let depth = 16

  /// The text of the first element of a name.
  subscript(name: String) -> String? { children.first { $0.name == name }?.text }

  /// All elements of a name.
  func all(_ name: String) -> [XMLElement] { children.filter { $0.name == name } }

  /// Reads the only element of a text; nil if there is none, or if it has no end.
  init?(_ bytes: [UInt8]) {
    var open = [XMLElement(name: "")]
    var rest = bytes[...]
    while let start = rest.firstIndex(of: UInt8(ascii: "<")) {
      open[open.count - 1].text += Self.unescaped(rest[..<start])
      rest = rest[(start + 1)...]
      // A comment may contain anything but its end.
      let end: Int
      if rest.starts(with: Array("!--".utf8)) {
        guard let dashes = rest.firstRange(of: Array("-->".utf8))?.lowerBound else { return nil }
        end = dashes + 2
      } else {
        guard let bracket = rest.firstIndex(of: UInt8(ascii: ">")) else { return nil }
        end = bracket
      }
      let tag = rest[..<end]
      rest = rest[(end + 1)...]
      switch tag.first {
      case UInt8(ascii: "?"), UInt8(ascii: "!"): continue
      case UInt8(ascii: "/"):
        guard open.count > 1, var ended = open.popLast(), ended.name == Self.name(of: tag.dropFirst()) else {
          return nil
        }
        if !ended.children.isEmpty { ended.text = "" }
        open[open.count - 1].children.append(ended)
      default:
        let element = XMLElement(name: Self.name(of: tag))
        if tag.last == UInt8(ascii: "/") {
          open[open.count - 1].children.append(element)
        } else {
          guard open.count < Self.depth else { return nil }
          open.append(element)
        }
      }
    }
    guard open.count == 1, open[0].children.count == 1 else { return nil }
    self = open[0].children[0]
  }

  private init(name: String) { self.name = name }

  private static func name(of tag: ArraySlice<UInt8>) -> String {
    let whole = tag.prefix { $0 > UInt8(ascii: " ") && $0 != UInt8(ascii: "/") }
    let local = whole.lastIndex(of: UInt8(ascii: ":")).map { whole[($0 + 1)...] } ?? whole
    return String(decoding: local, as: UTF8.self)
  }

  private static func unescaped(_ bytes: ArraySlice<UInt8>) -> String {
    let text = String(decoding: bytes, as: UTF8.self)
    guard text.contains("&") else { return text }
    var result = ""
    var rest = text[...]
    while let start = rest.firstIndex(of: "&") {
      result += rest[..<start]
      rest = rest[start...]
      guard let end = rest.prefix(12).firstIndex(of: ";"),
        let character = character(rest[rest.index(after: start)..<end])
      else {
        result += "&"
        rest = rest.dropFirst()
        continue
      }
      result.unicodeScalars.append(character)
      rest = rest[rest.index(after: end)...]
    }
    return result + rest
  }

  private static func character(_ name: Substring) -> Unicode.Scalar? {
    switch name {
    case "amp": "&"
    case "lt": "<"
    case "gt": ">"
    case "quot": "\""
    case "apos": "'"
    case _ where name.hasPrefix("#x"): UInt32(name.dropFirst(2), radix: 16).flatMap(Unicode.Scalar.init)
    case _ where name.hasPrefix("#"): UInt32(name.dropFirst()).flatMap(Unicode.Scalar.init)
    default: nil
    }
  }

  /// A text as written in an element.
  static func escaped(_ text: String) -> String {
    text.replacing("&", with: "&amp;").replacing("<", with: "&lt;").replacing(">", with: "&gt;")
  }
}

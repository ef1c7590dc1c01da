/// Converts files to UTF-8 from the encodings that editors and shells use.
package enum TextEncoding {
  /// A file's bytes as UTF-8 without a byte order mark, and where they were not UTF-8 before.
  package struct Text {
    package var bytes: [UInt8]
    /// The index in ``bytes`` of the first character that was read as Windows-1252; nil: there is none.
    var firstGuess: Int?
  }

  /// Decodes bytes. UTF-16 is recognized by its byte order mark, or by the zero bytes of its first character (YAML
  /// 1.2, section 5.2): `>` in PowerShell writes it. Bytes that are not UTF-8 are read as Windows-1252, as most
  /// editors do.
  package static func text(of bytes: [UInt8]) -> Text {
    if let isBig = isUTF16(bytes) { return Text(bytes: fromUTF16(bytes, isBig: isBig)) }
    let rest = bytes.starts(with: [0xEF, 0xBB, 0xBF]) ? Array(bytes.dropFirst(3)) : bytes
    return String(validating: rest, as: UTF8.self) == nil ? fromWindows(rest) : Text(bytes: rest)
  }

  /// Whether bytes are UTF-16, and the higher byte of each pair comes first; nil: they are not.
  private static func isUTF16(_ bytes: [UInt8]) -> Bool? {
    guard bytes.count >= 2 else { return nil }
    switch (bytes[0], bytes[1]) {
    case (0xFE, 0xFF), (0, 1...): return true
    case (0xFF, 0xFE), (1..., 0): return false
    default: return nil
    }
  }

  private static func fromUTF16(_ bytes: [UInt8], isBig: Bool) -> [UInt8] {
    let units = stride(from: 0, to: bytes.count - 1, by: 2).map { index in
      let pair = (UInt16(bytes[index]), UInt16(bytes[index + 1]))
      return isBig ? pair.0 << 8 | pair.1 : pair.1 << 8 | pair.0
    }
    return Array(String(decoding: units.first == 0xFEFF ? units.dropFirst() : units[...], as: UTF16.self).utf8)
  }

  private static func fromWindows(_ bytes: [UInt8]) -> Text {
    var text = Text(bytes: [])
    text.bytes.reserveCapacity(bytes.count + 64)
    var index = 0
    while index < bytes.count {
      if let length = length(ofCharacterAt: index, in: bytes) {
        text.bytes.append(contentsOf: bytes[index..<index + length])
        index += length
        continue
      }
      if text.firstGuess == nil { text.firstGuess = text.bytes.count }
      let byte = bytes[index]
      let value = (0x80...0x9F).contains(byte) ? windows[Int(byte) - 0x80] : UInt32(byte)
      if let encoded = Unicode.Scalar(value).flatMap({ UTF8.encode($0) }) {
        text.bytes.append(contentsOf: encoded)
      }
      index += 1
    }
    return text
  }

  /// The byte length of the character at an index; nil if no valid character begins there.
  private static func length(ofCharacterAt index: Int, in bytes: [UInt8]) -> Int? {
    let length: Int
    switch bytes[index] {
    case 0...0x7F: return 1
    case 0xC2...0xDF: length = 2
    case 0xE0...0xEF: length = 3
    case 0xF0...0xF4: length = 4
    default: return nil
    }
    guard index + length <= bytes.count else { return nil }
    return String(validating: bytes[index..<index + length], as: UTF8.self) == nil ? nil : length
  }

  /// What Windows-1252 has from 0x80 to 0x9F; the five bytes without a character are the control characters of Latin-1.
  private static let windows: [UInt32] = [
    0x20AC, 0x81, 0x201A, 0x0192, 0x201E, 0x2026, 0x2020, 0x2021, 0x02C6, 0x2030, 0x0160, 0x2039, 0x0152, 0x8D, 0x017D,
    0x8F, 0x90, 0x2018, 0x2019, 0x201C, 0x201D, 0x2022, 0x2013, 0x2014, 0x02DC, 0x2122, 0x0161, 0x203A, 0x0153, 0x9D,
    0x017E, 0x0178,
  ]
}

extension Unicode.Scalar {
  /// Whether it is a space other than the ordinary one: a no-break space, or one of another width. It looks the same,
  /// but YAML reads it as a letter.
  package var isOtherSpace: Bool { !isASCII && properties.generalCategory == .spaceSeparator }
}

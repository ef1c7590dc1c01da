/// Base64 (RFC 4648 section 4), decoded strictly. Foundation's decoder would leave copies of secrets in memory.
public enum Base64 {
  private static let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)

  /// The text of bytes.
  public static func encode(_ bytes: [UInt8]) -> String {
    let count = encodedCount(bytes.count)
    return String(unsafeUninitializedCapacity: count) { text in
      bytes.withUnsafeBytes { encode($0, into: UnsafeMutableRawBufferPointer(text)) }
      return count
    }
  }

  /// The length of the encoding of this many bytes.
  public static func encodedCount(_ count: Int) -> Int { (count + 2) / 3 * 4 }

  /// Writes the text of bytes into memory of ``encodedCount(_:)`` bytes, and nowhere else.
  public static func encode(_ bytes: UnsafeRawBufferPointer, into text: UnsafeMutableRawBufferPointer) {
    alphabet.withUnsafeBufferPointer { alphabet in
      var place = 0
      var start = 0
      while start < bytes.count {
        let count = min(3, bytes.count - start)
        var value = Int(bytes[start]) << 16
        if count > 1 { value |= Int(bytes[start + 1]) << 8 }
        if count > 2 { value |= Int(bytes[start + 2]) }
        text[place] = alphabet[value >> 18 & 63]
        text[place + 1] = alphabet[value >> 12 & 63]
        text[place + 2] = count > 1 ? alphabet[value >> 6 & 63] : padding
        text[place + 3] = count > 2 ? alphabet[value & 63] : padding
        place += 4
        start += 3
      }
    }
  }

  /// The decoded bytes; nil if the text is not Base64.
  ///
  /// - Parameter text: Characters. If they are stored contiguously, as in arrays, their slices and strings, they are
  ///   read in place; otherwise they are copied first.
  public static func decode(_ text: some Collection<UInt8>) -> [UInt8]? {
    text.withContiguousStorageIfAvailable(decode(inPlace:)) ?? Array(text).withUnsafeBufferPointer(decode(inPlace:))
  }

  private static func decode(inPlace text: UnsafeBufferPointer<UInt8>) -> [UInt8]? {
    guard text.count % 4 == 0 else { return nil }
    guard !text.isEmpty else { return [] }
    let missing = text[text.count - 1] != padding ? 0 : text[text.count - 2] != padding ? 1 : 2
    let count = text.count / 4 * 3 - missing
    var isBase64 = true
    let bytes = values.withUnsafeBufferPointer { values in
      [UInt8](unsafeUninitializedCapacity: count) { bytes, written in
        while written < count {
          let start = written / 3 * 4
          let isLast = start + 4 == text.count
          let third = isLast && missing == 2 ? 0 : values[Int(text[start + 2])]
          let fourth = isLast && missing > 0 ? 0 : values[Int(text[start + 3])]
          let (first, second) = (values[Int(text[start])], values[Int(text[start + 1])])
          guard first | second | third | fourth < 64 else {
            isBase64 = false
            return
          }
          bytes[written] = first << 2 | second >> 4
          if written + 1 < count { bytes[written + 1] = second << 4 | third >> 2 }
          if written + 2 < count { bytes[written + 2] = third << 6 | fourth }
          written = min(written + 3, count)
        }
      }
    }
    return isBase64 ? bytes : nil
  }

  private static let padding = UInt8(ascii: "=")

  /// The value of each byte; 255: none.
  private static let values = {
    var values = [UInt8](repeating: 255, count: 256)
    for (value, character) in alphabet.enumerated() { values[Int(character)] = UInt8(value) }
    return values
  }()
}

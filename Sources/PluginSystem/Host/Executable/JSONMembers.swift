internal import Glibc
internal import QuorateContracts

/// The positions of a JSON object's members, found without copying: a line may contain secrets, which must not get
/// into memory that a decoder leaves behind.
struct JSONMembers {
  private let bytes: UnsafeBufferPointer<UInt8>
  private var places: [(key: Range<Int>, value: Range<Int>)] = []

  /// Scans a text; nil if it is not a JSON object. The content of its members is checked by their readers.
  init?(_ bytes: UnsafeBufferPointer<UInt8>) {
    self.bytes = bytes
    var place = skipBlanks(0)
    guard byte(place) == UInt8(ascii: "{") else { return nil }
    place = skipBlanks(place + 1)
    if byte(place) == UInt8(ascii: "}") {
      place += 1
    } else {
      while true {
        guard byte(place) == UInt8(ascii: "\""), let keyEnd = skipString(place) else { return nil }
        let key = place + 1..<keyEnd - 1
        place = skipBlanks(keyEnd)
        guard byte(place) == UInt8(ascii: ":") else { return nil }
        place = skipBlanks(place + 1)
        guard let end = skipValue(place), end > place else { return nil }
        places.append((key, place..<end))
        place = skipBlanks(end)
        let next = byte(place)
        place += 1
        if next == UInt8(ascii: "}") { break }
        guard next == UInt8(ascii: ",") else { return nil }
        place = skipBlanks(place)
      }
    }
    guard skipBlanks(place) == bytes.count else { return nil }
  }

  /// The text of a member exactly as written; nil if there is none.
  subscript(name: StaticString) -> UnsafeBufferPointer<UInt8>? {
    let wanted = UnsafeBufferPointer(start: name.utf8Start, count: name.utf8CodeUnitCount)
    guard let found = places.first(where: { bytes[$0.key].elementsEqual(wanted) }) else { return nil }
    return UnsafeBufferPointer(rebasing: bytes[found.value])
  }

  /// The elements of a list of texts without escapes (except `\/`), each given to `take`; false if it is not one.
  static func texts(in list: UnsafeBufferPointer<UInt8>, take: (inout [UInt8]) -> Bool) -> Bool {
    guard list.first == UInt8(ascii: "["), list.last == UInt8(ascii: "]") else { return false }
    let blanks: Set<UInt8> = [9, 13, 32]
    var place = 1
    var isFirst = true
    while true {
      while place < list.count, blanks.contains(list[place]) { place += 1 }
      if place == list.count - 1 { return true }
      if !isFirst {
        guard list[place] == UInt8(ascii: ",") else { return false }
        place += 1
        while place < list.count, blanks.contains(list[place]) { place += 1 }
      }
      isFirst = false
      guard place < list.count, list[place] == UInt8(ascii: "\"") else { return false }
      let rest = list[(place + 1)...]
      guard let end = rest.firstIndex(of: UInt8(ascii: "\"")) else { return false }
      var text: [UInt8] = []
      // Keeps the text in one allocation, which the receiver wipes.
      text.reserveCapacity(end - place)
      text.append(contentsOf: list[place + 1..<end].lazy.filter { $0 != UInt8(ascii: "\\") })
      guard take(&text) else { return false }
      place = end + 1
    }
  }

  private func byte(_ place: Int) -> UInt8? { place < bytes.count ? bytes[place] : nil }

  private func skipBlanks(_ start: Int) -> Int {
    var place = start
    while let byte = byte(place), byte == 32 || byte == 9 || byte == 13 || byte == 10 { place += 1 }
    return place
  }

  /// The position after a string that begins at a quotation mark.
  private func skipString(_ start: Int) -> Int? {
    var place = start + 1
    while let byte = byte(place) {
      if byte == UInt8(ascii: "\"") { return place + 1 }
      place += byte == UInt8(ascii: "\\") ? 2 : 1
    }
    return nil
  }

  /// The position after a value; brackets are counted, so that their depth costs no stack.
  private func skipValue(_ start: Int) -> Int? {
    var place = start
    var depth = 0
    while let byte = byte(place) {
      switch byte {
      case UInt8(ascii: "\""):
        guard let end = skipString(place) else { return nil }
        place = end
        if depth == 0 { return place }
        continue
      case UInt8(ascii: "{"), UInt8(ascii: "["): depth += 1
      case UInt8(ascii: "}"), UInt8(ascii: "]"):
        if depth == 0 { return place }
        depth -= 1
        if depth == 0 { return place + 1 }
      case UInt8(ascii: ","), 32, 9, 13, 10: if depth == 0 { return place }
      default: break
      }
      place += 1
    }
    return depth == 0 ? place : nil
  }
}

import Foundation
import QuorateContracts
import Testing

@Suite struct JSONTextTests {
  @Test func `A text is written as Foundation writes it, apart from what a terminal may obey`() throws {
    let encoder = JSONEncoder()
    encoder.outputFormatting = .withoutEscapingSlashes
    var different: [UInt32] = []
    for scalar in (UInt32(0)...0x2FFF).compactMap(Unicode.Scalar.init) {
      let text = "a/" + String(scalar) + "b"
      let written = JSONText.string(text).line
      let isSame = try written.utf8.elementsEqual(encoder.encode(text))
      if !isSame { different.append(scalar.value) }
      let read = try JSONDecoder().decode(String.self, from: Data(written.utf8))
      #expect(read.unicodeScalars.elementsEqual(text.unicodeScalars))
    }
    let steering: [ClosedRange<UInt32>] = [
      0x7F...0x9F, 0x61C...0x61C, 0x200E...0x200F, 0x202A...0x202E, 0x2066...0x2069,
    ]
    #expect(different == steering.flatMap { Array($0) })
  }

  @Test func `A value is written on one line for programs, and in lines for people`() {
    let value = JSONText.object([
      ("b", .list([.integer(1), .null])), ("a", .number(0.12345)), ("c", .list([.string("x"), .string("y")])),
      ("d", .object([])),
    ])
    #expect(value.line == #"{"b":[1,null],"a":0.123,"c":["x","y"],"d":{}}"#)
    #expect(
      value.lines() == """
        {
          "b": [
            1,
            null
          ],
          "a": 0.123,
          "c": ["x", "y"],
          "d": {}
        }
        """)
  }
}

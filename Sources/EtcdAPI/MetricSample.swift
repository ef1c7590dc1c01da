/// One line of Prometheus' text format: `name{label="value",…} number [timestamp]`.
package struct MetricSample: Sendable {
  package var name: String
  package var labels: [String: String] = [:]
  package var value: Double

  package init?(_ line: ArraySlice<UInt8>) {
    var rest = line
    if rest.last == UInt8(ascii: "\r") { rest = rest.dropLast() }
    name = String(decoding: MetricSample.word(&rest), as: UTF8.self)
    if rest.first == UInt8(ascii: "{") {
      rest = rest.dropFirst()
      guard let labels = MetricSample.labels(&rest) else { return nil }
      self.labels = labels
    }
    let numbers = rest.split { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\t") }
    guard !name.isEmpty, (1...2).contains(numbers.count),
      let value = Double(String(decoding: numbers[0], as: UTF8.self))
    else { return nil }
    self.value = value
  }

  private static func word(_ rest: inout ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    let word = rest.prefix { $0.isAlphanumeric || $0 == UInt8(ascii: "_") || $0 == UInt8(ascii: ":") }
    rest = rest[word.endIndex...]
    return word
  }

  private static func skipSpaces(_ rest: inout ArraySlice<UInt8>) { rest = rest.drop { $0 == UInt8(ascii: " ") } }

  private static func labels(_ rest: inout ArraySlice<UInt8>) -> [String: String]? {
    var labels: [String: String] = [:]
    while true {
      skipSpaces(&rest)
      if rest.first == UInt8(ascii: "}") {
        rest = rest.dropFirst()
        return labels
      }
      let name = word(&rest)
      skipSpaces(&rest)
      guard !name.isEmpty, rest.popFirst() == UInt8(ascii: "=") else { return nil }
      skipSpaces(&rest)
      guard let value = quoted(&rest) else { return nil }
      labels[String(decoding: name, as: UTF8.self)] = value
      skipSpaces(&rest)
      if rest.first == UInt8(ascii: ",") {
        rest = rest.dropFirst()
      } else if rest.first != UInt8(ascii: "}") {
        return nil
      }
    }
  }

  private static func quoted(_ rest: inout ArraySlice<UInt8>) -> String? {
    guard rest.popFirst() == UInt8(ascii: "\"") else { return nil }
    var bytes: [UInt8] = []
    while let byte = rest.popFirst() {
      switch byte {
      case UInt8(ascii: "\""): return EtcdGateway.printable(String(decoding: bytes, as: UTF8.self))
      case UInt8(ascii: "\\"):
        guard let escaped = rest.popFirst() else { return nil }
        bytes.append(escaped == UInt8(ascii: "n") ? UInt8(ascii: "\n") : escaped)
      default: bytes.append(byte)
      }
    }
    return nil
  }
}

internal import FoundationEssentials

/// How records are written, on hosts and on the operator's machine.
package enum RecordText {
  /// JSON with its keys sorted, one a line, and a line end after the last.
  ///
  /// - Parameter escapesSlashes: Whether `/` is written as `\/`. It means the same, but hosts' records are compared byte by
  ///   byte, so each stays as it was first written.
  package static func json(_ record: some Encodable, escapesSlashes: Bool = false) throws -> [UInt8] {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .prettyPrinted]
    if !escapesSlashes { encoder.outputFormatting.insert(.withoutEscapingSlashes) }
    return Array(try encoder.encode(record)) + [10]
  }
}

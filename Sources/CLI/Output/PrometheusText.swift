internal import QuorateBundle

/// Metrics for node_exporter's textfile collector.
///
/// Source of the format: Prometheus `docs/instrumenting/exposition_formats.md`, text format 0.0.4.
enum PrometheusText {
  /// A value and what it is of.
  typealias Sample = (labels: [(String, String)], value: String)

  /// A metric with its help and type; empty if it has no value.
  static func gauge(_ name: String, _ help: String, _ samples: [Sample]) -> String {
    guard !samples.isEmpty else { return "" }
    let lines = samples.map { sample in
      let labels = sample.labels.map { "\($0.0)=\"\(escaped($0.1))\"" }.joined(separator: ",")
      return "\(name){\(labels)} \(sample.value)\n"
    }
    return "# HELP \(name) \(help)\n# TYPE \(name) gauge\n" + lines.joined()
  }

  /// Replaces a file in one step: the collector reads the old one or the new one.
  static func write(_ text: String, to file: String) throws(RunFailure) {
    do {
      try OperatorFiles().replace(SecretBytes(Array(text.utf8)), at: file, mode: 0o644)
    } catch {
      var failure = error
      failure.fix = "check the path given by --textfile, and that its folder is there"
      throw failure
    }
  }

  /// A label's value: backslash, quotation mark and line feed are written with a backslash.
  private static func escaped(_ value: String) -> String {
    // By scalars: a carriage return and a line feed are one character.
    value.unicodeScalars.reduce(into: "") { text, scalar in
      switch scalar {
      case "\\": text += "\\\\"
      case "\"": text += "\\\""
      case "\n": text += "\\n"
      default: text.unicodeScalars.append(scalar)
      }
    }
  }
}

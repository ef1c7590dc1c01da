internal import ArgumentParser
internal import QuorateBundle

/// Metrics for node_exporter's textfile collector.
///
/// Source of the format: Prometheus `docs/instrumenting/exposition_formats.md`, text format 0.0.4.
enum PrometheusText {
  /// A value and what it is of.
  typealias Sample = (labels: [(String, String)], value: String)

  /// A metric, and its values.
  struct Gauge {
    var name: String
    var help: String
    var samples: [Sample]

    /// The same, with more labels on each value.
    func labeled(_ labels: [(String, String)]) -> Gauge {
      Gauge(name: name, help: help, samples: samples.map { ($0.labels + labels, $0.value) })
    }
  }

  /// The help of `--textfile`.
  static let help = ArgumentHelp(
    "Also write metrics to this file, for node_exporter's textfile collector; it is replaced atomically.",
    valueName: "file")

  static func gauge(_ name: String, _ help: String, _ samples: [Sample]) -> Gauge {
    Gauge(name: name, help: help, samples: samples)
  }

  /// The file. Each metric that has values is there once, with its help, its type and all of them.
  static func text(_ gauges: [Gauge]) -> String {
    var merged: [Gauge] = []
    for gauge in gauges where !gauge.samples.isEmpty {
      if let index = merged.firstIndex(where: { $0.name == gauge.name }) {
        merged[index].samples += gauge.samples
      } else {
        merged.append(gauge)
      }
    }
    return merged.map { gauge in
      let lines = gauge.samples.map { sample in
        let labels = sample.labels.map { "\($0.0)=\"\(escaped($0.1))\"" }.joined(separator: ",")
        return "\(gauge.name){\(labels)} \(sample.value)\n"
      }
      return "# HELP \(gauge.name) \(gauge.help)\n# TYPE \(gauge.name) gauge\n" + lines.joined()
    }.joined()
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

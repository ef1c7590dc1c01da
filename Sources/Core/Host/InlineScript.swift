/// A script that travels as one argument of a command, so that nothing is written on the host for it.
package struct InlineScript {
  /// The command that runs it; its arguments follow.
  package let words: [String]

  /// Takes the script's text. Comments and indentation are left out.
  package init(_ bytes: [UInt8]) {
    let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n").compactMap { line -> Substring? in
      let stripped = line.drop { $0 == " " }
      return stripped.isEmpty || stripped.hasPrefix("#") ? nil : stripped
    }
    let oneLine = lines.joined(separator: "\n").replacing("\\", with: "\\\\").replacing("\n", with: "\\n")
    words = ["sh", "-c", #"eval "$(printf %b "$0")""#, oneLine]
  }
}

/// What is wrong with a text of a certain form.
package struct TextFault: Equatable {
  /// The finding's code below `config.`.
  package var code: String
  /// Continues a sentence that names the value: `which …`, `with …`.
  package var what: String
  package var why: String
  package var fix: String

  /// Whether the text is empty. Then the message shows no value.
  package var isOfEmptyText = false

  package init(_ code: String, _ what: String, why: String = "", fix: String = "") {
    self.code = code
    self.what = what
    self.why = why
    self.fix = fix
  }
}

/// A value as a message shows it: in backticks, shortened, on one line.
package func shown(_ text: String) -> String {
  let scalars = text.unicodeScalars
  var result = String.UnicodeScalarView()
  for scalar in scalars.prefix(60) {
    if scalar.isInvisible || scalar.isOtherSpace {
      result.append(contentsOf: "\\u{\(String(scalar.value, radix: 16))}".unicodeScalars)
    } else {
      result.append(scalar)
    }
  }
  return "`" + String(result) + (scalars.count > 60 ? "…" : "") + "`"
}

extension Unicode.Scalar {
  /// Whether it is a control character, a line end, or something else that an editor does not show.
  package var isInvisible: Bool {
    if isASCII { return value < 0x20 || value == 0x7F }
    switch properties.generalCategory {
    case .control, .format, .lineSeparator, .paragraphSeparator, .privateUse, .surrogate, .unassigned: return true
    default: return false
    }
  }
}

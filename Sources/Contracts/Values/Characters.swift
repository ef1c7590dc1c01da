extension UInt8 {
  /// Whether it is an ASCII letter or digit.
  package var isAlphanumeric: Bool { (48...57).contains(self) || (65...90).contains(self) || (97...122).contains(self) }
}

extension StringProtocol {
  /// Whether it has only ASCII letters, digits and these other characters. True for an empty text.
  package func isAlphanumeric(or others: String = "") -> Bool {
    utf8.allSatisfy { $0.isAlphanumeric || others.utf8.contains($0) }
  }
}

extension Unicode.Scalar {
  /// Whether it is invisible, or could break a line or control a terminal.
  package var isUnprintable: Bool {
    switch properties.generalCategory {
    case .control, .format, .lineSeparator, .paragraphSeparator: true
    default: false
    }
  }
}

/// A random text for temporary names and response markers.
package enum Nonce {
  /// 16 random hexadecimal digits.
  package static func make() -> String { Hexadecimal.text(of: UInt64.random(in: .min ... .max)) }
}

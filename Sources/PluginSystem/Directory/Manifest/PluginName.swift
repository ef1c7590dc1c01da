/// The name of an external plugin, which is also the name of its manifest.
public enum PluginName {
  /// What a name is, for messages.
  public static let rule = "a name is a small letter, then up to 62 small letters, digits and `-`"

  /// Whether a text is one (as `quorate_plugin.h` has it). It is always a single component of a path.
  public static func isName(_ text: String) -> Bool {
    guard (1...63).contains(text.utf8.count), let first = text.utf8.first, (97...122).contains(first) else {
      return false
    }
    return text.utf8.allSatisfy { (97...122).contains($0) || (48...57).contains($0) || $0 == 45 }
  }
}

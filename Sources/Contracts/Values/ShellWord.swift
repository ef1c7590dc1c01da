/// Quotes words of commands that are shown to users, so that they can be pasted. Commands that Quorate runs get their
/// values as arguments instead.
public enum ShellWord {
  /// A text as one word of a shell command (POSIX, "Quoting"), in quotes if it needs them.
  public static func quoted(_ text: String) -> String {
    text.isAlphanumeric(or: "/._-+,:@%") && !text.isEmpty ? text : "'" + text.replacing("'", with: #"'\''"#) + "'"
  }
}

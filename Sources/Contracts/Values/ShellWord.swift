/// Words of commands that people are shown, so that they can be typed as they are. Commands that a shell runs get
/// their values as arguments instead.
public enum ShellWord {
  /// A text as one word of a shell command (POSIX, "Quoting"), in quotes if it needs them.
  public static func quoted(_ text: String) -> String {
    text.isAlphanumeric(or: "/._-+,:@%") && !text.isEmpty ? text : "'" + text.replacing("'", with: #"'\''"#) + "'"
  }
}

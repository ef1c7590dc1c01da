package import QuoratePluginHost

/// What a plugin says for people while it works: a line, and how much it matters.
package struct PluginNote: Sendable {
  /// How much it matters.
  package enum Level: String, Sendable {
    case debug, info, progress, warning

    /// Whether it is shown without `--verbose`.
    package var isForEverybody: Bool { self == .progress || self == .warning }
  }

  /// Its name; nil: one that is linked in, whose words say what they are about.
  package let plugin: String?
  package let level: Level
  /// One line, without control characters.
  package let text: String

  init(_ plugin: String?, _ level: Level, _ text: String) {
    self.plugin = plugin
    self.level = level
    self.text = text
  }

  /// What a plugin from outside wrote.
  package init(_ plugin: String, _ line: PluginLogLine) {
    self.init(plugin, line.isProgress ? .progress : Level(line.level), line.text)
  }

  /// A line for people.
  package var sentence: String { plugin.map { "plugin \($0): \(text)" } ?? text }
}

extension PluginNote.Level {
  fileprivate init(_ level: PluginLogLine.Level) {
    self =
      switch level {
      case .debug: .debug
      case .info: .info
      case .warning: .warning
      }
  }
}

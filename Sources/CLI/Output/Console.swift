internal import ArgumentParser
internal import Glibc
internal import QuorateBundle
internal import Synchronization

/// A command's output: results go to standard output, everything else to standard error. Only this type prints.
final class Console: Sendable {
  /// What the user asked for.
  enum Format: String, Sendable { case text, json }

  let format: Format
  /// Whether standard error is a terminal that can rewrite a line.
  let isLive: Bool
  let usesColor: Bool
  /// Whether the result is a file's content: it is printed as it is.
  private let resultsAreData: Bool
  private let live = Mutex("")
  /// What names this command's configuration to another one, each word with a blank before it: errors name such commands.
  private let configurationArguments = Mutex("")
  private let isQuiet: Bool

  /// - Parameters:
  ///   - resultsAreData: Whether the printed result is a file's content, which progress must not mix with.
  ///   - isQuiet: Whether progress is left out.
  init(format: Format, resultsAreData: Bool = false, isQuiet: Bool = false) {
    (self.format, self.isQuiet) = (format, isQuiet)
    self.resultsAreData = resultsAreData
    let dumb = ThisMachine.variable("TERM") == "dumb"
    isLive = format == .text && isatty(STDERR_FILENO) == 1 && isatty(StandardOutput.descriptor) == 1 && !dumb
    usesColor = isLive && (ThisMachine.variable("NO_COLOR") ?? "").isEmpty
  }

  /// From now on, commands in messages are completed for one configuration.
  func names(_ configuration: ConfigurationReference) {
    configurationArguments.withLock { $0 = configuration.arguments }
  }

  /// A text whose commands take the configuration of this run.
  func completed(_ text: String) -> String {
    NamedCommands.completed(text, with: configurationArguments.withLock(\.self))
  }

  /// The terminal's columns; nil: output goes elsewhere, and lines may have any length.
  var width: Int? { isLive ? columns : nil }

  /// Prints a line of the result.
  ///
  /// - Parameter hanging: How far its rest is indented if it is too long for the terminal; nil: it is not wrapped.
  func result(_ line: String, hanging: Int? = nil) {
    guard let error = write(resultsAreData ? line : shown(line, hanging), to: StandardOutput.descriptor) else { return }
    StandardOutput.note(error)
  }

  /// Prints an object of `--output json`.
  func object(_ type: String, _ fields: [(String, JSONLine.Value)]) { result(JSONLine(type, fields).text) }

  /// Prints the first line of every `--output json`.
  func begin(_ command: String) {
    guard format == .json else { return }
    result(
      JSONLine(
        "version",
        [("format", .string("1.0")), ("quorate", .string(Product.version)), ("command", .string(command))]
      ).text)
  }

  /// Prints the last line of `--output json` if a command does not end well.
  ///
  /// - Returns: The status, for the command to throw.
  func end(_ status: ExitCode) -> ExitCode {
    if format == .json {
      result(JSONLine("summary", [("outcome", .string(ExitStatus.outcome(of: status)))]).text)
    }
    return status
  }

  /// Prints a line about what happens: with the results, unless they are data; nowhere with JSON, which has its own lines.
  func progress(_ line: String) {
    guard format == .text, !isQuiet else { return }
    // A host's line continues below its text.
    let hanging = line.hasPrefix("    ") ? 15 : line.hasPrefix(arrow) ? 4 : 0
    write(shown(line, hanging), to: resultsAreData ? STDERR_FILENO : StandardOutput.descriptor)
  }

  /// What the heading of a step begins with.
  var arrow: String { styled("==>", .bold) }

  /// Prints the last words of a command.
  func finished(in seconds: Double, _ text: String) { progress("\(arrow) Finished in \(seconds.secondsText). \(text)") }

  /// Prints a line for the person who must act.
  func complaint(_ line: String, hanging: Int? = nil) { write(shown(line, hanging), to: STDERR_FILENO) }

  private func shown(_ line: String, _ hanging: Int?) -> String {
    guard let width, let hanging else { return harmless(line) }
    return harmless(line).wrapped(to: width, hanging: hanging)
  }

  /// Shows a line that the next one replaces; nothing without a terminal.
  func transient(_ line: String) {
    guard isLive, !isQuiet else { return }
    live.withLock { shown in
      guard shown != line else { return }
      shown = line
      put("\r\u{1B}[2K" + harmless(String(line.prefix(columns - 1))), to: STDERR_FILENO)
    }
  }

  /// Prints lines in the place of the last ones. Without a terminal they follow each other.
  ///
  /// - Returns: Whether they could be written.
  func redraw(_ lines: [String], over count: Int) -> Bool {
    let start = count == 0 ? "" : isLive ? "\u{1B}[\(count)F\u{1B}[J" : "\n"
    // Lines that are too long are cut off by the terminal, so that the next ones cover them.
    let text = harmless(lines.joined(separator: "\n"))
    return write(start + (isLive ? "\u{1B}[?7l\(text)\u{1B}[?7h" : text), to: StandardOutput.descriptor) == nil
  }

  private func harmless(_ line: String) -> String { Self.harmless(line, isStyled: usesColor) }

  /// A text without anything that could control a terminal. Much of it comes from others: hosts, plugins, files.
  ///
  /// - Parameter isStyled: Whether styles are kept. That allows coloured words, and nothing else.
  static func harmless(_ text: String, isStyled: Bool) -> String {
    func isSteering(_ scalar: Unicode.Scalar) -> Bool { scalar.steersTerminal && scalar != "\n" && scalar != "\t" }
    guard text.unicodeScalars.contains(where: isSteering) else { return text }
    let styles = isStyled ? (["0"] + Style.allCases.map(\.rawValue)).map { sequence($0).unicodeScalars } : []
    var shown = String.UnicodeScalarView()
    var rest = text.unicodeScalars[...]
    while let scalar = rest.first {
      if scalar == "\u{1B}", let style = styles.first(where: { rest.starts(with: $0) }) {
        shown.append(contentsOf: style)
        rest = rest.dropFirst(style.count)
      } else {
        shown.append(isSteering(scalar) ? "?" : scalar)
        rest = rest.dropFirst()
      }
    }
    return String(shown)
  }

  /// - Returns: The system's error, if it could not be written.
  @discardableResult
  private func write(_ line: String, to descriptor: Int32) -> Int32? {
    live.withLock { shown in
      if !shown.isEmpty {
        put("\r\u{1B}[2K", to: STDERR_FILENO)
        shown = ""
      }
      return put(line + "\n", to: descriptor)
    }
  }

  private var columns: Int {
    var size = winsize()
    return ioctl(STDERR_FILENO, UInt(TIOCGWINSZ), &size) == 0 && size.ws_col > 20 ? Int(size.ws_col) : 80
  }

  @discardableResult
  private func put(_ text: String, to descriptor: Int32) -> Int32? {
    let bytes = Array(text.utf8)
    var offset = 0
    while offset < bytes.count {
      let count = bytes[offset...].withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
      if count < 0 && errno == EINTR { continue }
      guard count > 0 else { return count < 0 ? errno : EIO }
      offset += count
    }
    return nil
  }

  /// How text is highlighted, if the terminal can show it.
  enum Style: String, CaseIterable {
    case bold = "1"
    case red = "31"
    case green = "32"
    case yellow = "33"
    case faint = "2"
  }

  func styled(_ text: String, _ style: Style) -> String {
    usesColor ? Self.sequence(style.rawValue) + text + Self.sequence("0") : text
  }

  private static func sequence(_ style: String) -> String { "\u{1B}[\(style)m" }
}

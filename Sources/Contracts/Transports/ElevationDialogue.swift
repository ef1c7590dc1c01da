/// The exchange between a transport and a host before a command: the host's start marker, and sudo's password prompt.
///
/// This is a pure state machine without input or output. A transport starts ``ElevationForm/line`` (or `words`),
/// passes on what the host writes, and does what the events say:
///
/// 1. send ``greeting``, and as soon as ``mayTakeInput`` is true ``text(of:)``, followed by the command's input;
/// 2. on ``Event/passwordWanted`` send the password and a newline, and call ``passwordWasSent()``;
/// 3. on ``Event/passwordWrong`` or ``Event/flooded`` give up; ``refusal(host:user:)`` is why;
/// 4. when the command has ended, ask ``ending(status:host:user:)`` what became of it;
/// 5. give up when it has not begun within ``startSeconds``, as ``lateness(host:user:)``.
///
/// The password is sent only after sudo's own prompt, which contains this command's nonce. If sudo does not ask, the
/// password is not sent, so it can never become part of the command's data.
public struct ElevationDialogue: Sendable {
  /// What the transport must do next.
  public enum Event: Sendable, Hashable {
    /// Nothing.
    case none
    /// The command has started.
    case started
    /// sudo asks for the password.
    case passwordWanted
    /// sudo asks again: what it got was wrong, or not enough. The password must not be sent once more.
    case passwordWrong
    /// The host wrote more than a mebibyte, and the command has not started.
    case flooded
  }

  /// The result of a command.
  public enum Ending: Sendable, Hashable {
    /// It ran. The status is the command's own.
    case ran
    /// `sudo -n` said that a password is needed, or was not tried (``ElevationDialogue/sudoWasSpared``); nothing ran, and
    /// nothing read the input.
    case passwordRequired
    /// It never started.
    case notStarted(TransportError)
  }

  /// The privileges that the command runs with.
  public let form: ElevationForm
  /// The word that marks the beginning: 32 hexadecimal digits, different for each command.
  public let nonce: String
  /// Whether the command has started, according to its standard error.
  public private(set) var hasStarted = false
  /// Whether the command's own standard output has begun.
  public private(set) var outputHasStarted = false
  /// Whether `sudo -n` was left out, since it would have counted as a failed login.
  public private(set) var sudoWasSpared = false

  private let checksSudo: Bool
  private let mark: [UInt8]
  private var errorNoise = Noise()
  private var outputNoise = Noise()
  private var passwordsSent = 0
  private var prompts = 0
  /// The output between the first prompt and the second.
  private var saidBetween = ""

  /// How long a command may take to start, in seconds, not counting the time a person needs to type a password. sudo
  /// may wait for someone to confirm it on a phone.
  public static let startSeconds = 120.0
  /// The exit status of a shell that runs the greeting as commands.
  static let otherShellStatus: Int32 = 97

  /// Creates the dialogue for one command, with its own nonce.
  public init(_ form: ElevationForm) {
    self.init(form, nonce: Self.makeNonce())
  }

  /// Creates the dialogue of one command, with its own nonce.
  ///
  /// - Parameter checksSudo: Whether the form ``ElevationForm/sudo`` skips `sudo -n` if that would count as a failed login.
  ///   Pass true until a command has started in that form. If there is no password to continue with, try the same command
  ///   again without it, and no other command at the same time.
  public init(_ form: ElevationForm, checksSudo: Bool) {
    self.init(form, nonce: Self.makeNonce(), checksSudo: checksSudo)
  }

  init(_ form: ElevationForm, nonce: String, checksSudo: Bool = false) {
    self.form = form
    self.checksSudo = checksSudo && form == .sudo
    self.nonce = nonce
    mark = Array(nonce.utf8)
  }

  /// What is sent first: a line that ends a shell which reads it as a command, and a line with the nonce.
  public var greeting: [UInt8] {
    Array("exit \(Self.otherShellStatus)\n".utf8) + mark + Array((checksSudo ? " check\n" : "\n").utf8)
  }

  /// A command's text and a newline, sent once ``mayTakeInput``; the command's input follows it.
  public static func text(of command: FixedCommand) -> [UInt8] { Array(command.text.utf8) + [newline] }

  /// Whether text and input may be sent. If sudo may ask for a password, they must wait until the command has started,
  /// because sudo would read them as the password.
  public var mayTakeInput: Bool { form != .sudoWithPassword || hasStarted }

  /// Takes what the host wrote to standard error.
  ///
  /// - Returns: What to do now, and the bytes that are the command's own.
  public mutating func errorOutput(_ chunk: some Collection<UInt8>) -> (event: Event, bytes: [UInt8]) {
    if hasStarted { return (.none, Array(chunk)) }
    errorNoise.append(chunk)
    while let end = errorNoise.position(after: mark) {
      guard let sign = errorNoise.byte(at: end) else { break }
      if sign == UInt8(ascii: ".") {
        guard let last = errorNoise.byte(at: end + 1) else { break }
        if last == newline {
          hasStarted = true
          return (.started, errorNoise.split(at: end + 2, markLength: mark.count + 2))
        }
      }
      if sign == UInt8(ascii: "-"), checksSudo { sudoWasSpared = true }
      let said = errorNoise.skip(to: end, from: mark.count)
      if sign == UInt8(ascii: "?"), form == .sudoWithPassword {
        prompts += 1
        // The mark of the previous question comes first.
        saidBetween = String(said.drop { $0 == "?" })
        return (passwordsSent == 0 && prompts == 1 ? .passwordWanted : .passwordWrong, [])
      }
    }
    errorNoise.trim()
    return (errorNoise.isFlood ? .flooded : .none, [])
  }

  /// Takes what the host wrote to standard output.
  ///
  /// - Returns: What to do now, and the bytes that are the command's own.
  public mutating func output(_ chunk: some Collection<UInt8>) -> (event: Event, bytes: [UInt8]) {
    if outputHasStarted { return (.none, Array(chunk)) }
    outputNoise.append(chunk)
    while let end = outputNoise.position(after: mark) {
      guard let sign = outputNoise.byte(at: end) else { break }
      if sign == UInt8(ascii: ".") {
        guard let last = outputNoise.byte(at: end + 1) else { break }
        if last == newline {
          outputHasStarted = true
          return (.none, outputNoise.split(at: end + 2, markLength: mark.count + 2))
        }
      }
      _ = outputNoise.skip(to: end, from: mark.count)
    }
    outputNoise.trim()
    return (outputNoise.isFlood ? .flooded : .none, [])
  }

  /// Must be called after the password was sent.
  public mutating func passwordWasSent() { passwordsSent += 1 }

  /// The result of the command. Ask for it after the command has ended and all its output was passed on.
  ///
  /// - Parameters:
  ///   - status: How the transport's process ended; nil if that was not seen.
  ///   - host: The host's name, for the error.
  ///   - user: The login name, for the error; nil if it is not known.
  public func ending(status: ExitStatus?, host: String, user: String?) -> Ending {
    if hasStarted, outputHasStarted { return .ran }
    let refusal = refusal(status)
    if sudoWasSpared || refusal.isPasswordRequired { return .passwordRequired }
    return .notStarted(refusal.error(host: host, user: user))
  }

  /// Why the command can no longer start, after ``Event/passwordWrong`` or ``Event/flooded``.
  public func refusal(host: String, user: String?) -> TransportError {
    if prompts > 1 { return refusal(nil).error(host: host, user: user, askedAgainAfter: saidBetween) }
    return TransportError(
      .commandNotStarted, host: host,
      why: "the login shell of \(user ?? "the login user") wrote more than a mebibyte and did not start the command",
      fix: "log in as \(user ?? "that user") by hand, and see what the shell's start-up files print")
  }

  /// The error for a command that has not begun within ``startSeconds``.
  public func lateness(host: String, user: String?) -> TransportError {
    refusal(nil).lateness(host: host, user: user, seconds: Int(Self.startSeconds))
  }

  private func refusal(_ status: ExitStatus?) -> ElevationRefusal {
    let said = errorNoise.text + (form == .none ? outputNoise.text : "")
    return ElevationRefusal(
      form: form, said: said.replacing(nonce + "?", with: ""), status: status, passwordWasSent: passwordsSent > 0)
  }

  private static func makeNonce() -> String { Nonce.make() + Nonce.make() }
}

private let newline = UInt8(ascii: "\n")

/// The output before the command's own. Its end is kept, for messages.
private struct Noise: Sendable {
  private var bytes: [UInt8] = []
  private var searched = 0
  /// Where the last skipped word ends.
  private var passed = 0
  private var total = 0

  var isFlood: Bool { total > 1 << 20 }

  mutating func append(_ chunk: some Collection<UInt8>) {
    bytes.append(contentsOf: chunk)
    total += chunk.count
  }

  /// Drops everything but the end of what was searched.
  mutating func trim() {
    guard bytes.count > 1 << 17 else { return }
    let dropped = min(bytes.count - 1 << 16, searched)
    bytes.removeFirst(dropped)
    searched -= dropped
    passed = max(0, passed - dropped)
  }

  /// The position after the next occurrence of a word.
  mutating func position(after word: [UInt8]) -> Int? {
    guard let first = word.first else { return nil }
    while let start = bytes[searched...].firstIndex(of: first) {
      searched = start
      guard bytes.count - start >= word.count else { return nil }
      if bytes[start..<start + word.count].elementsEqual(word) { return start + word.count }
      searched = start + 1
    }
    searched = bytes.count
    return nil
  }

  func byte(at position: Int) -> UInt8? { position < bytes.count ? bytes[position] : nil }

  /// Passes a word that ends at a position.
  ///
  /// - Returns: What is between it and the previously skipped part.
  mutating func skip(to position: Int, from wordLength: Int) -> String {
    defer { (searched, passed) = (position, position) }
    return String(decoding: bytes[min(passed, position - wordLength)..<position - wordLength], as: UTF8.self)
  }

  /// Keeps the noise before a mark that ends at a position, and returns what follows the mark.
  mutating func split(at end: Int, markLength: Int) -> [UInt8] {
    let rest = Array(bytes[end...])
    bytes.removeSubrange((end - markLength)...)
    return rest
  }

  var text: String { String(decoding: bytes, as: UTF8.self) }
}

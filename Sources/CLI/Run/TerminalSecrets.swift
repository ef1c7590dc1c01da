internal import Glibc
internal import QuorateBundle
internal import Synchronization

/// Passwords and passphrases, from a descriptor or asked once on the terminal, never echoed.
actor TerminalSecrets: SecretSource {
  private let asksForBecomePassword: Bool
  private let becomeDescriptor: Int32?
  private let keyDescriptor: Int32?
  private var answers: [SecretRequest: Task<SecretBytes?, Never>] = [:]
  /// Questions come one after the other: the last one.
  private var last: Task<SecretBytes?, Never>?

  init(asksForBecomePassword: Bool, becomeDescriptor: Int32?, keyDescriptor: Int32?) {
    self.asksForBecomePassword = asksForBecomePassword
    self.becomeDescriptor = becomeDescriptor
    self.keyDescriptor = keyDescriptor
  }

  func secret(_ request: SecretRequest) async -> SecretBytes? {
    if let known = answers[request] { return await known.value }
    let descriptor = descriptor(for: request.purpose)
    let mayAsk = request.purpose != .becomePassword || asksForBecomePassword
    let prompt = Self.prompt(request)
    let task = Task<SecretBytes?, Never> { [last] in
      _ = await last?.value
      return await DetachedThread.value {
        if let descriptor { return Self.readLine(descriptor) }
        return mayAsk ? Self.ask(prompt) : nil
      }.flatMap { $0 }
    }
    answers[request] = task
    last = task
    return await task.value
  }

  /// Where a secret is read from; nil: the user is asked.
  nonisolated func descriptor(for purpose: SecretRequest.Purpose) -> Int32? {
    switch purpose {
    case .becomePassword: becomeDescriptor
    case .keyPassphrase: keyDescriptor
    case .loginPassword: nil
    }
  }

  /// The question. What a plugin says in it cannot steer the terminal, nor push the plugin's name out of sight.
  static func prompt(_ request: SecretRequest) -> String {
    let subject = shown(request.subject)
    let question =
      switch request.purpose {
      case .becomePassword: "sudo password of \(subject)"
      case .keyPassphrase: "passphrase of \(subject)"
      case .loginPassword: "login password of \(subject)"
      }
    return (request.plugin.map { "the plugin \(shown($0)) asks for the " } ?? "") + question + ": "
  }

  private static func shown(_ text: String) -> String {
    let scalars = text.unicodeScalars.prefix(256).map { scalar -> Unicode.Scalar in
      switch scalar.properties.generalCategory {
      case .control, .format, .lineSeparator, .paragraphSeparator: " "
      default: scalar
      }
    }
    return String(String.UnicodeScalarView(scalars))
  }

  /// How the terminal was before a question that is open now.
  private static let disturbed = Mutex<termios?>(nil)
  private static let restoringAtExit = atexit { TerminalSecrets.restoreTerminal() }

  /// A run may end while a question is open: what is typed afterwards must be visible again.
  @Sendable private static func restoreTerminal() {
    guard var saved = disturbed.withLock({ $0 }) else { return }
    let terminal = open("/dev/tty", O_RDWR | O_CLOEXEC | O_NOCTTY)
    // In the background, this would stop the program instead.
    if terminal >= 0, tcgetpgrp(terminal) == getpgrp() { tcsetattr(terminal, TCSANOW, &saved) }
  }

  private static func ask(_ prompt: String) -> SecretBytes? {
    let terminal = open("/dev/tty", O_RDWR | O_CLOEXEC | O_NOCTTY)
    guard terminal >= 0 else { return nil }
    defer { close(terminal) }
    var saved = termios()
    guard tcgetattr(terminal, &saved) == 0 else { return nil }
    var silent = saved
    silent.c_lflag &= ~tcflag_t(ECHO)
    silent.c_lflag |= tcflag_t(ECHONL)
    _ = restoringAtExit
    disturbed.withLock { $0 = saved }
    let endGuard = Signals.beforeEnding(restoreTerminal)
    tcsetattr(terminal, TCSAFLUSH, &silent)
    defer {
      tcsetattr(terminal, TCSAFLUSH, &saved)
      endGuard()
      disturbed.withLock { $0 = nil }
    }
    _ = Array(prompt.utf8).withUnsafeBytes { write(terminal, $0.baseAddress, $0.count) }
    return readLine(terminal)
  }

  /// Reads to the end of a line, byte by byte so that nothing after it is consumed.
  private static func readLine(_ descriptor: Int32) -> SecretBytes? {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(1024)
    var byte: UInt8 = 0
    while bytes.count < 1024 {
      let count = read(descriptor, &byte, 1)
      if count < 0 && errno == EINTR { continue }
      guard count == 1, byte != 10 else { break }
      bytes.append(byte)
    }
    if bytes.last == 13 { bytes.removeLast() }
    return bytes.isEmpty ? nil : SecretBytes(wiping: &bytes)
  }
}

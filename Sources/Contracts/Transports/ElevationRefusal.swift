/// Why a command never started, according to the output of sudo or the login shell.
///
/// The messages are those of sudo 1.8 and 1.9 (`plugins/sudoers`), sudo-rs 0.2 (`src/common/error.rs`) and
/// pam_faillock in the C locale. Messages that are not recognised are quoted.
struct ElevationRefusal: Sendable {
  /// The privileges it should have run with.
  var form: ElevationForm
  /// What the host wrote.
  var said: String
  /// How the process ended; nil if that was not seen.
  var status: ExitStatus?
  /// Whether sudo got a password.
  var passwordWasSent: Bool

  /// Whether `sudo -n` ended because it would have had to ask. sudo-rs before 0.2.9 runs PAM even then, and reports
  /// whatever a module says if there is no one to ask.
  var isPasswordRequired: Bool {
    form == .sudo && !isLocked
      && (says("password is required") || says("interactive authentication is required") || says("PAM error"))
  }

  /// The error for it.
  func error(host: String, user: String?) -> TransportError {
    let who = user ?? "the login user"
    if form != .none, let refusal = sudoError(host: host, user: user) { return refusal }
    if isOtherShell { return otherShell(host: host, user: user) }
    if form == .none {
      return TransportError(
        .commandNotStarted, host: host, why: "the login shell of \(who) did not start the command" + quote,
        fix: "log in as \(who) by hand and try: sh -c 'echo works'; a restricted shell or a ForceCommand does not work"
      )
    }
    return TransportError(
      .elevationRefused, host: host, why: "sudo did not start the command" + quote,
      fix: "log in as \(who) by hand and try: sudo true")
  }

  /// The error for a known message of sudo; nil if the output is something else.
  private func sudoError(host: String, user: String?) -> TransportError? {
    let who = user ?? "the login user"
    if isLocked { return locked(host: host, user: user) }
    if says("incorrect password attempt") || says("incorrect authentication attempt") || says("Sorry, try again")
      || (passwordWasSent && says("Authentication failed"))
    {
      return Self.passwordWrong(host: host, user: user)
    }
    if says("not in the sudoers file") || says("is not allowed to") || says("may not run ")
      || says("I'm afraid I can't do that")
    {
      return TransportError(
        .elevationRefused, host: host, why: "sudo does not allow \(who) to run programs as root" + quote,
        fix: "give \(who) the right in sudoers (`\(user ?? "NAME") ALL=(ALL) ALL`), or log in as another user")
    }
    if says("must have a tty") {
      return TransportError(
        .elevationRefused, host: host, why: "sudo on this host requires a terminal (`requiretty`)",
        fix: "add `Defaults:\(user ?? "NAME") !requiretty` to sudoers")
    }
    if says("sudo: not found") || says("sudo: command not found") || (status == .exited(127) && !isOtherShell) {
      return TransportError(
        .elevationRefused, host: host, why: "there is no sudo on this host",
        fix: "install sudo there, or log in as root with `become: none`")
    }
    if says("password is required") || says("no password was provided") {
      return Self.passwordMissing(host: host, user: user)
    }
    return nil
  }

  // MARK: The login shell

  /// Whether another shell than the login shell got the input, and took it for commands. fish reads all of it before it runs
  /// any, and complains about what it does not understand.
  private var isOtherShell: Bool {
    status == .exited(ElevationDialogue.otherShellStatus) || says("fish: ") || says("Standard input (line ")
  }

  private static let shellAdvice =
    "let it do that only in a terminal, for example in ~/.bashrc: [ -t 0 ] && exec fish"

  private func otherShell(host: String, user: String?) -> TransportError {
    TransportError(
      .commandNotStarted, host: host,
      why:
        "the login shell of \(user ?? "the login user") does not run the command that it is given: one of its start-up "
        + "files starts another shell (`exec`)" + (said.isEmpty ? "" : quote),
      fix: Self.shellAdvice)
  }

  /// The error for a command that did not start in time.
  func lateness(host: String, user: String?, seconds: Int) -> TransportError {
    let who = user ?? "the login user"
    return TransportError(
      .commandNotStarted, host: host,
      why: "the login shell of \(who)\(form == .none ? "" : ", or sudo,") did not start the command within \(seconds) "
        + "seconds" + quote,
      fix:
        "find out what delays it: ssh -t \(user.map { "\($0)@" } ?? "")HOST \(form == .none ? "true" : "sudo true"). "
        + "If a start-up file starts another shell, " + Self.shellAdvice)
  }

  // MARK: The password

  /// The error when sudo prompts again after it got the password.
  ///
  /// - Parameter between: What was said between the questions. After a wrong password that is a complaint. If nothing
  ///   was said, the next question is for something else: sudo uses the text of `-p` for all of them.
  func error(host: String, user: String?, askedAgainAfter between: String) -> TransportError {
    if isLocked { return locked(host: host, user: user) }
    // sudo-rs puts the text of `-p` into brackets, followed by PAM's own question.
    let isRust = between.hasPrefix("]")
    let complaint = isRust ? between.contains("try again") : between.contains { !$0.isWhitespace }
    guard passwordWasSent, !complaint else { return Self.passwordWrong(host: host, user: user) }
    return TransportError(
      .elevationRefused, host: host,
      why:
        "sudo asks \(user ?? "the login user") for more than the password, for example a one-time code, and Quorate "
        + "can give it only the password",
      fix:
        "let this login use sudo without a second factor (/etc/pam.d/sudo, or NOPASSWD in sudoers), or log in as root")
  }

  private var isLocked: Bool { says("locked due to") }

  private func locked(host: String, user: String?) -> TransportError {
    let who = user ?? "the login user"
    return TransportError(
      .elevationRefused, host: host, why: "the account of \(who) is locked after failed logins" + quote,
      fix: "unlock it on the host as root: faillock --user \(user ?? "NAME") --reset")
  }

  /// A password is needed, and there is none.
  static func passwordMissing(host: String, user: String?) -> TransportError {
    TransportError(
      .elevationRefused, host: host, why: "sudo asks \(user ?? "the login user") for a password, and none was given",
      fix:
        "give it with --ask-become-pass or --become-pass-fd N, or let this login use sudo without one (NOPASSWD in "
        + "sudoers)"
    )
  }

  /// The password was wrong.
  static func passwordWrong(host: String, user: String?) -> TransportError {
    TransportError(
      .elevationPasswordWrong, host: host, why: "the sudo password of \(user ?? "the login user") is wrong",
      fix:
        "give the right one with --ask-become-pass or --become-pass-fd N; the same password is used on every host"
    )
  }

  private func says(_ words: String) -> Bool { said.contains(words) }

  /// `; the host said: …`, on one line and printable; `; it ended with status N` if nothing was said.
  private var quote: String {
    let words = HostWords.printable(said)
    if !words.isEmpty { return "; the host said: \(words)" }
    switch status {
    case .exited(let number): return "; it ended with status \(number) and said nothing"
    case .signalled(let name): return "; signal \(name) ended it"
    case nil: return ""
    }
  }
}

extension TransportError {
  /// The error if sudo asks for a password and the transport has none.
  public static func becomePasswordMissing(host: String, user: String?) -> TransportError {
    ElevationRefusal.passwordMissing(host: host, user: user)
  }

  /// The error if sudo asked again.
  public static func becomePasswordWrong(host: String, user: String?) -> TransportError {
    ElevationRefusal.passwordWrong(host: host, user: user)
  }
}

/// Sanitizes text from a host for use in messages.
public enum HostWords {
  /// The last 300 characters on one line, without control characters, which could move a terminal's cursor.
  public static func printable(_ text: String) -> String {
    let lines = text.split(whereSeparator: \.isNewline).map { Self.lines(String($0)) }
    let joined = lines.filter { $0.contains { !$0.isWhitespace } }.joined(separator: "; ")
    return joined.count > 300 ? "…" + joined.suffix(299) : joined
  }

  /// The whole text with its lines, control characters left out.
  package static func lines(_ text: String) -> String {
    String(
      String.UnicodeScalarView(
        text.unicodeScalars.filter { $0 == "\n" || ($0.value >= 32 && !(127...159).contains($0.value)) }))
  }
}

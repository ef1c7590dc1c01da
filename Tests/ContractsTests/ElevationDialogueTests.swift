import Glibc
@testable import QuorateContracts
import QuorateTesting
import Testing

@Suite struct ElevationDialogueTests {
  private let nonce = "0123456789abcdef0123456789abcdef"

  private func text(_ bytes: [UInt8]) -> String { String(decoding: bytes, as: UTF8.self) }

  @Test(arguments: ElevationForm.allCases)
  func `The command lines are constants that every login shell accepts as they are`(_ form: ElevationForm) {
    for word in form.words {
      #expect(!word.contains("'") && !word.contains("\n") && !word.contains("!") && !word.contains("\\"))
    }
    #expect(form.line.hasPrefix("sh -c 'LC_ALL=C; "))
    #expect(form.line.filter { $0 == "'" }.count == (form == .none ? 2 : 4))
  }

  @Test func `Every command has its own nonce`() {
    let nonces = Set((0..<100).map { _ in ElevationDialogue(.none).nonce })
    #expect(nonces.count == 100)
    #expect(nonces.allSatisfy { $0.count == 32 && $0.allSatisfy(\.isHexDigit) })
  }

  @Test func `Output before the mark is noise, and what follows belongs to the command`() {
    var dialogue = ElevationDialogue(.none, nonce: nonce)
    #expect(dialogue.mayTakeInput)
    #expect(text(dialogue.greeting) == "exit 97\n" + nonce + "\n")
    #expect(dialogue.output("Welcome\n0123".utf8).bytes == [])
    let (event, bytes) = dialogue.output("hello \(nonce).\nmine \(nonce).\n".utf8)
    #expect(event == .none)
    #expect(text(bytes) == "mine \(nonce).\n")
    #expect(dialogue.outputHasStarted && !dialogue.hasStarted)
    let second = dialogue.errorOutput("warning\n\(nonce).\nfirst words".utf8)
    #expect(second.event == .started)
    #expect(text(second.bytes) == "first words")
    #expect(dialogue.ending(status: .exited(1), host: "a", user: "u") == .ran)
  }

  @Test func `A mark that arrives byte by byte is found`() {
    var dialogue = ElevationDialogue(.none, nonce: nonce)
    var own: [UInt8] = []
    for byte in "0\(nonce.dropLast())x\(nonce)x\(nonce).x\(nonce).\nown".utf8 { own += dialogue.output([byte]).bytes }
    #expect(text(own) == "own")
  }

  @Test func `A mark before very long output is found`() {
    var dialogue = ElevationDialogue(.none, nonce: nonce)
    let much = [UInt8](repeating: 1, count: 300_000)
    #expect(dialogue.output(Array("\(nonce).\n".utf8) + much).bytes == much)
  }

  @Test func `Endless noise is noticed and not kept`() {
    var dialogue = ElevationDialogue(.sudo, nonce: nonce)
    var events: Set<ElevationDialogue.Event> = []
    for _ in 0..<20 { events.insert(dialogue.errorOutput([UInt8](repeating: 48, count: 65_536)).event) }
    #expect(events == [.none, .flooded])
  }

  @Test func `The password is asked for once, after sudo's own prompt`() {
    var dialogue = ElevationDialogue(.sudoWithPassword, nonce: nonce)
    #expect(!dialogue.mayTakeInput)
    #expect(dialogue.errorOutput("[sudo] password for u: ".utf8).event == .none)
    #expect(dialogue.errorOutput("We trust you have received the usual lecture\n\n\(nonce)".utf8).event == .none)
    #expect(dialogue.errorOutput("?".utf8).event == .passwordWanted)
    dialogue.passwordWasSent()
    #expect(!dialogue.mayTakeInput)
    let (event, bytes) = dialogue.errorOutput("\n\(nonce).\nrest".utf8)
    #expect(event == .started)
    #expect(text(bytes) == "rest")
    #expect(dialogue.mayTakeInput)
    // Printing the nonce and a question mark is not a request for a password.
    #expect(dialogue.errorOutput("\(nonce)?".utf8).event == .none)
  }

  @Test func `If sudo does not ask, no password is needed`() {
    var dialogue = ElevationDialogue(.sudoWithPassword, nonce: nonce)
    #expect(dialogue.errorOutput("\(nonce).\n".utf8).event == .started)
    #expect(dialogue.errorOutput("\(nonce)?".utf8).event == .none)
  }

  @Test func `A second prompt means that the password was wrong`() {
    var dialogue = ElevationDialogue(.sudoWithPassword, nonce: nonce)
    #expect(dialogue.errorOutput("\(nonce)?".utf8).event == .passwordWanted)
    dialogue.passwordWasSent()
    #expect(dialogue.errorOutput("\nSorry, try again.\n\(nonce)?".utf8).event == .passwordWrong)
  }

  @Test func `Two prompts before the password was sent are one too many`() {
    var dialogue = ElevationDialogue(.sudoWithPassword, nonce: nonce)
    #expect(dialogue.errorOutput("\(nonce)?".utf8).event == .passwordWanted)
    #expect(dialogue.errorOutput("\(nonce)?".utf8).event == .passwordWrong)
  }

  @Test func `Nothing is sent in reply to sudo -n`() {
    var dialogue = ElevationDialogue(.sudo, nonce: nonce)
    #expect(dialogue.mayTakeInput)
    #expect(dialogue.errorOutput("\(nonce)?\(nonce)?".utf8).event == .none)
    _ = dialogue.errorOutput("sudo: a password is required\n".utf8)
    #expect(dialogue.ending(status: .exited(1), host: "a", user: "u") == .passwordRequired)
  }

  @Test(arguments: [
    (
      ElevationForm.sudo, "u is not in the sudoers file.\n", 1, TransportError.Code.elevationRefused,
      "sudo does not allow u to run programs as root; the host said: u is not in the sudoers file."
    ),
    (
      .sudo, "sudo: sorry, you must have a tty to run sudo\n", 1, .elevationRefused,
      "sudo on this host requires a terminal (`requiretty`)"
    ),
    (.sudo, "sh: 1: exec: sudo: not found\n", 127, .elevationRefused, "there is no sudo on this host"),
    (
      .sudoWithPassword, "sudo: no password was provided\nsudo: a password is required\n", 1, .elevationRefused,
      "sudo asks u for a password, and none was given"
    ),
    (
      .sudoWithPassword, "sudo: 1 incorrect password attempt\n", 1, .elevationPasswordWrong,
      "the sudo password of u is wrong"
    ),
    (
      .sudo, "sudo: /etc/sudoers is world writable\u{1b}[2J\n", 1, .elevationRefused,
      "sudo did not start the command; the host said: sudo: /etc/sudoers is world writable[2J"
    ),
    (
      .none, "This account is currently not available.\n", 1, .commandNotStarted,
      "the login shell of u did not start the command; the host said: This account is currently not available."
    ),
    (
      .none, "", 3, .commandNotStarted,
      "the login shell of u did not start the command; it ended with status 3 and said nothing"
    ),
  ])
  func `The error says why a command did not start`(
    _ form: ElevationForm, _ said: String, _ status: Int32, _ code: TransportError.Code, _ why: String
  ) {
    var dialogue = ElevationDialogue(form, nonce: nonce)
    _ = dialogue.errorOutput(said.utf8)
    guard case .notStarted(let error) = dialogue.ending(status: .exited(status), host: "a", user: "u") else {
      Issue.record("the command counts as started")
      return
    }
    #expect(error.code == code)
    #expect(error.why == why)
    #expect(!error.fix.isEmpty && error.host == "a")
  }

  @Test(arguments: [
    ("sudo-rs 0.1.0", true), ("sudo-rs 0.2.5", true), ("sudo-rs 0.2.8", true), ("sudo-rs 0.2.9", false),
    ("sudo-rs 0.2.14", false), ("sudo-rs 0.3.0", false), ("Sudo version 1.9.13p3", false), ("", false),
  ])
  func `sudo -n is left out only if it counts as a failed login`(_ version: String, _ isSpared: Bool)
    async
  {
    var dialogue = ElevationDialogue(.sudo, checksSudo: true)
    // A fake sudo that reports its kind, and that it was called.
    let result = await LocalProgram.run(
      [
        "sh", "-c",
        #"""
        d=$(mktemp -d) && trap 'rm -rf "$d"' EXIT
        printf '#!/bin/sh\nif [ "$1" = -V ]; then echo "%s"; else echo "sudo: a password is required" >&2; exit 1; fi\n' \
          "$1" >"$d/sudo"
        chmod 755 "$d/sudo"
        PATH=$d:$PATH sh -c "$2"
        """#, "sh", version, dialogue.form.line,
      ], input: dialogue.greeting + ElevationDialogue.text(of: FixedCommand(shell: "true")))
    #expect(dialogue.errorOutput(result.errorOutput).event == .none)
    #expect(result.errorText.contains("a password is required") == !isSpared, "\(result.errorText)")
    #expect(dialogue.sudoWasSpared == isSpared)
    #expect(dialogue.ending(status: .exited(result.status), host: "a", user: "u") == .passwordRequired)
  }

  @Test func `A transport that asks for no check still gets sudo -n first`() {
    #expect(text(ElevationDialogue(.sudo, nonce: nonce).greeting).hasSuffix("\n\(nonce)\n"))
    #expect(text(ElevationDialogue(.sudo, nonce: nonce, checksSudo: true).greeting).hasSuffix("\n\(nonce) check\n"))
  }

  @Test(arguments: [
    ("sudo: PAM error: Permission denied\n", true), ("sudo: interactive authentication is required\n", true),
    ("The account is locked due to 3 failed logins.\nsudo: PAM error: Permission denied\n", false),
  ])
  func `A PAM error from sudo -n means that a password is needed, unless the account is locked`(
    _ said: String, _ isRequired: Bool
  ) {
    var dialogue = ElevationDialogue(.sudo, nonce: nonce)
    _ = dialogue.errorOutput(said.utf8)
    let ending = dialogue.ending(status: .exited(1), host: "a", user: "u")
    #expect((ending == .passwordRequired) == isRequired, "\(ending)")
  }

  @Test(arguments: [
    ("\n", "u for more than the password"), ("] Password: \n[sudo: ", "u for more than the password"),
    ("\nSorry, try again.\n", "the sudo password of u is wrong"),
    ("\nYou type like I drive.\n", "the sudo password of u is wrong"),
    ("] Password: \nsudo: Authentication failed, try again.\n[sudo: ", "the sudo password of u is wrong"),
    ("\nThe account is locked due to 3 failed logins.\n", "the account of u is locked after failed logins"),
  ])
  func `A second prompt without a complaint asks for a second factor, and the password was right`(
    _ between: String, _ why: String
  ) {
    var dialogue = ElevationDialogue(.sudoWithPassword, nonce: nonce)
    #expect(dialogue.errorOutput("\(nonce)?".utf8).event == .passwordWanted)
    dialogue.passwordWasSent()
    #expect(dialogue.errorOutput("\(between)\(nonce)?".utf8).event == .passwordWrong)
    let error = dialogue.refusal(host: "a", user: "u")
    #expect(error.why.contains(why), "\(error.why)")
    #expect((error.code == .elevationPasswordWrong) == why.contains("wrong"))
    #expect(!error.why.contains(nonce) && !error.fix.isEmpty)
  }

  private func error(_ said: String, _ status: Int32) -> TransportError? {
    var dialogue = ElevationDialogue(.sudo, nonce: nonce)
    _ = dialogue.errorOutput(said.utf8)
    guard case .notStarted(let error) = dialogue.ending(status: .exited(status), host: "a", user: "u") else {
      return nil
    }
    return error
  }

  @Test func `sudo-rs's refusal of a user without rights is recognised`() {
    let refusal = error("sudo: authentication failed: I'm sorry u. I'm afraid I can't do that\n", 1)
    #expect(refusal?.code == .elevationRefused)
    #expect(refusal?.why.hasPrefix("sudo does not allow u to run programs as root; the host said: ") == true)
  }

  @Test func `fish's message about an unknown command does not mean that sudo is missing`() {
    #expect(error("fish: Unknown command: x\n", 127)?.code == .commandNotStarted)
    #expect(error("sh: 1: exec: sudo: not found\n", 127)?.why == "there is no sudo on this host")
  }

  @Test(arguments: ["bash", "dash", "zsh", "tcsh"].filter(isInstalled))
  func `A shell that reads its input as commands runs none of them`(_ shell: String) async {
    let dialogue = ElevationDialogue(.none)
    // What is left of a command line after `exec bash` has replaced its shell.
    let result = await LocalProgram.run(
      [shell], input: dialogue.greeting + ElevationDialogue.text(of: FixedCommand(shell: "echo it ran")))
    #expect(result.status == 97 && result.output.isEmpty, "\(result.status): \(result.text)")
    guard case .notStarted(let error) = dialogue.ending(status: .exited(result.status), host: "a", user: "u") else {
      Issue.record("the command counts as started")
      return
    }
    #expect(error.code == .commandNotStarted)
    #expect(error.why.contains("one of its start-up files starts another shell"), "\(error.why)")
    #expect(error.fix.contains("[ -t 0 ] && exec fish"))
  }

  @Test func `The command lines work in a real shell`() async {
    // Without dash or bash the test fails.
    for shell in ["dash", "bash"] + ["tcsh", "fish", "zsh", "busybox sh"].filter(isInstalled) {
      let words = shell.split(separator: " ").map(String.init)
      var dialogue = ElevationDialogue(.none)
      let command = FixedCommand(shell: "cat; echo $LC_ALL")
      let result = await LocalProgram.run(
        words + ["-c", dialogue.form.line],
        input: dialogue.greeting + ElevationDialogue.text(of: command) + Array(" in put\\\n".utf8))
      #expect(result.status == 0, "\(shell): \(result.errorText)")
      #expect(dialogue.errorOutput(result.errorOutput).event == .started, "\(shell)")
      #expect(text(dialogue.output(result.output).bytes) == " in put\\\nC\n", "\(shell)")
    }
  }

  @Test func `No bytes from a host can break the dialogue`() {
    var generator = RepeatableNumbers(seed: 20)
    let pieces = [
      nonce, "\(nonce)?", "\(nonce).", "\(nonce).\n", ".", "\n", "?", String(nonce.prefix(20)), "noise", "",
      "sudo: a password is required",
    ]
    for round in 0..<EveryTest.inputs(5000) {
      let form = ElevationForm.allCases[round % 3]
      var dialogue = ElevationDialogue(form, nonce: nonce)
      var wanted = 0
      var started = 0
      for _ in 0..<Int.random(in: 1...12, using: &generator) {
        let isRandom = Bool.random(using: &generator)
        let piece =
          isRandom
          ? (0..<Int.random(in: 0...40, using: &generator)).map { _ in UInt8.random(in: 0...255, using: &generator) }
          : Array((pieces.randomElement(using: &generator) ?? "").utf8)
        if Bool.random(using: &generator) {
          let event = dialogue.errorOutput(piece).event
          if event == .passwordWanted {
            wanted += 1
            dialogue.passwordWasSent()
          }
          if event == .started { started += 1 }
        } else {
          _ = dialogue.output(piece)
        }
      }
      #expect(wanted <= (form == .sudoWithPassword ? 1 : 0))
      #expect(started <= 1)
      _ = dialogue.ending(status: .exited(1), host: "a", user: nil)
    }
  }
}

private func isInstalled(_ shell: String) -> Bool {
  ["/bin/", "/usr/bin/"].contains { access($0 + String(shell.prefix { $0 != " " }), X_OK) == 0 }
}

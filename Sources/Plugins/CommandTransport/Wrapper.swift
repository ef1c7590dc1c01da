import Glibc
import QuorateContracts
import QuorateProcesses

/// The user's program that runs commands on one host, such as `docker exec -i infra0`.
struct Wrapper: Sendable {
  /// What a wrapper does with the arguments of the command that is appended to it.
  enum Passing: Sendable {
    /// They arrive as they are: `docker exec`, `kubectl exec`.
    case kept
    /// They are joined into a line for a shell: `ssh`, `tsh ssh`.
    case joined
    /// That happens twice: `ssh gateway ssh infra0`.
    case joinedTwice
  }

  /// The program and its arguments.
  let words: [String]
  /// The host's name, for errors.
  let host: String

  /// The program and its arguments, followed by the command line of a form.
  func words(running form: ElevationForm, _ passing: Passing) -> [String] {
    switch passing {
    case .kept: words + form.words
    case .joined: words + [form.line]
    case .joinedTwice: words + [ShellWord.quoted(form.line)]
    }
  }

  /// Runs a harmless script on the host, to see that input and both outputs get through. Blocks.
  ///
  /// - Returns: How arguments arrive, and the user that commands run as.
  func probe(seconds: Double, stop: CallStop) -> Result<(passing: Passing, user: String), TransportError> {
    // Each shell on the way removes one pair of quotes.
    let quoted = #""'x'""#
    let process: ChildProcess
    switch ChildProcess.start(words + ["sh", "-s", quoted], isDetached: true) {
    case .success(let started): process = started
    case .failure(let error):
      return .failure(
        TransportError(
          .unsupported, host: host, why: "\(words.first ?? "") cannot be started: \(error.text)",
          fix: "install it on this machine, or correct `through`"))
    }
    let mark = Nonce.make()
    let script = #"m=\#(mark); echo "$m."; echo "$m:$1:$(id -un 2>/dev/null || id -u)" >&2; exit 0"# + "\n"
    // It fits into the empty pipe. If the wrapper has ended already, its status says so.
    _ = write(process.pipes[0], script, script.utf8.count)
    let deadline = Uptime.after(seconds)
    let run = ProgramRun(of: process, seconds: .max >> 32, keeping: 16 << 10, stop: stop) { Uptime.now >= deadline }
    let said = String(decoding: run.errorOutput, as: UTF8.self)
    guard case .ended(let status) = run.ending else {
      var late = TransportError.connectTimedOut(host: host, address: "`\(line)`", seconds: seconds)
      late.why += Self.quote(said)
      return .failure(stop.reason ?? late)
    }
    let output = String(decoding: run.output, as: UTF8.self)
    guard status.isSuccess else { return .failure(failure(.unreachable, status, said: output + "\n" + said)) }
    guard output.contains(mark + "."), let start = said.firstRange(of: mark + ":")?.upperBound else {
      return .failure(unfit(hasRun: output.contains(mark + ".")))
    }
    let answer = said[start...].prefix { !$0.isNewline }.split(separator: ":", omittingEmptySubsequences: false)
    // A wrapper that takes a single line, like `su -c`, does not pass on the argument at all.
    let passing: Passing = answer.first == quoted[...] ? .kept : answer.first == "x" ? .joinedTwice : .joined
    return .success((passing, HostWords.printable(String(answer.last ?? ""))))
  }

  /// The error if the wrapper ended without running a command to its end.
  ///
  /// - Parameter said: What it wrote last.
  func failure(_ code: TransportError.Code, _ status: ExitStatus, said: String) -> TransportError {
    let ending =
      switch status {
      case .exited(let number): "exited with status \(number)"
      case .signalled(let name): "was ended by signal \(name)"
      }
    return TransportError(
      code, host: host,
      why: "`\(line)` \(ending)\(code == .connectionLost ? " before the command had finished" : "")" + Self.quote(said),
      fix: "check that the host is up and that you are logged in; this must print `works`: \(trial)")
  }

  private func unfit(hasRun: Bool) -> TransportError {
    TransportError(
      .commandNotStarted, host: host,
      why: hasRun
        ? "`\(line)` does not keep standard error apart from standard output"
        : "`\(line)` does not pass on the command's input or output",
      fix: hasRun
        ? "remove the option that allocates a terminal (often -t) from `through`"
        : "add the option that keeps the input open (often -i) to `through`; this must print `works`: \(trial)")
  }

  private var line: String { words.map(ShellWord.quoted).joined(separator: " ") }

  private var trial: String { "echo works | \(line) cat" }

  private static func quote(_ said: String) -> String {
    let words = HostWords.printable(said)
    return words.isEmpty ? "" : "; it said: \(words)"
  }
}

import Foundation
import Glibc
import QuorateCore
import Testing

@testable import QuorateBundle

/// Programs that a pipeline runs on this machine.
@Suite struct OperatorCommandRunTests {
  private func run(
    _ arguments: [String], _ variables: [String: String] = [:], seconds: Int = 60, in folder: String? = nil
  ) async -> OperatorCommandResult {
    await .running(
      OperatorCommand(name: "x", arguments: arguments, variables: variables, timeoutSeconds: seconds), in: folder)
  }

  private func shell(
    _ text: String, _ variables: [String: String] = [:], seconds: Int = 60, in folder: String? = nil
  ) async -> OperatorCommandResult { await run(["sh", "-c", text], variables, seconds: seconds, in: folder) }

  @Test func `Its environment has the values as data, beside this program's own variables`() async {
    let value = #"4711; $(echo y) "quoted" `x`"#
    let result = await shell(
      #"printf '%s|%s' "$QUORATE_OUTPUT_TICKET" "${PATH:+path}"; echo said >&2"#,
      [
        "QUORATE_OUTPUT_TICKET": value
      ])
    #expect(result.ending == .ended(.exited(0)))
    #expect(String(decoding: result.output, as: UTF8.self) == "\(value)|path")
    #expect(String(decoding: result.errorOutput, as: UTF8.self) == "said\n")
  }

  @Test func `It starts in the configuration's folder, so relative paths to programs work`() async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "quorate-operator-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    // A shell writes it. If this process did, another test's child could hold it open ("Text file busy").
    let written = await shell(#"printf '#!/bin/sh\necho here; ls\n' >own && chmod 755 own"#, in: folder.path)
    try #require(written.ending == .ended(.exited(0)))
    let result = await run(["./own"], in: folder.path)
    #expect(String(decoding: result.output, as: UTF8.self) == "here\nown\n", "\(result)")
    let missing = await run(["./missing"], in: folder.path)
    #expect(missing.ending == .notStarted("No such file or directory"))
  }

  @Test(.timeLimit(.minutes(1))) func `It gets no input and no terminal, so a question cannot block it`() async {
    let result = await shell("cat; (: </dev/tty) 2>/dev/null || echo no terminal")
    #expect(String(decoding: result.output, as: UTF8.self) == "no terminal\n", "\(result)")
  }

  @Test(.timeLimit(.minutes(1))) func `It is ended at its time limit, together with what it started`() async {
    let result = await shell("echo begun; tail -f /dev/null | cat", seconds: 1)
    #expect(result.ending == .timedOut && result.output == Array("begun\n".utf8), "\(result)")
  }

  @Test(.timeLimit(.minutes(1))) func `It is ended when the run is cancelled`() async {
    let running = Task { await run(["tail", "-f", "/dev/null"]) }
    running.cancel()
    let result = await running.value
    #expect(result.ending == .cancelled, "\(result)")
  }

  @Test(.timeLimit(.minutes(1))) func `What it leaves running in the background is not waited for`() async {
    let result = await shell("tail -f /dev/null & echo $!")
    #expect(result.ending == .ended(.exited(0)))
    let text = String(decoding: result.output, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines)
    if let left = Int32(text) { kill(left, SIGKILL) } else { Issue.record("\(result)") }
  }

  @Test func `Of long output, the end is kept, together with the exit status`() async {
    let result = await shell("head -c 1000000 /dev/zero | tr '\\0' x; echo end; kill -KILL $$")
    #expect(result.ending == .ended(.signalled("KILL")))
    #expect(result.output.count < 200_000 && result.output.suffix(5) == Array("xend\n".utf8))
  }
}

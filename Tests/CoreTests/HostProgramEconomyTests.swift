import QuorateTesting
import Testing

@testable import QuorateCore

/// How the program on hosts handles many files and commands at once.
@Suite struct HostProgramEconomyTests {
  private struct Unexpected: Error {}

  private func perform(
    _ operations: [HostOperation], _ shell: String, searching folder: String? = nil
  ) async throws -> [HostReply] {
    try await ShellTransport(shell: shell, folder: folder).perform(operations).replies
  }

  private func output(_ text: String, status: Int32 = 0) -> String { "\(status) \(text)" }

  private func outputs(_ reply: HostReply?) throws -> [String] {
    guard case .commands(let endings)? = reply else { throw Unexpected() }
    return endings.map { output(String(decoding: $0.output, as: UTF8.self), status: $0.status) }
  }

  @Test func `Files are synced with -d, without which uutils syncs every file system`() {
    for script in [PackageResources.program_sh, RestoreScript.bytes] {
      let calls = String(decoding: script, as: UTF8.self).matches(of: #/(?:  |&& |\|\| |-exec )sync (\S+)/#)
      #expect(Set(calls.map(\.1)) == ["-d"])
    }
  }

  @Test(arguments: HostProgramTests.shells)
  func `Several commands answer as each would alone, whatever their words are`(shell: String) async throws {
    let odd = ["a b", "$(exit 9)", "`id`", "'", "\"", "\\", "*", "-n", "", "ä🙂", "\u{1D}", "\u{1C}", "; exit 3", ""]
    let replies = try await perform(
      [
        .commands(
          [
            HostCommand(["printf", "[%s]\\n"] + odd), HostCommand(["sh", "-c", "printf x; exit 3"]),
            HostCommand(["quorate-no-such-program"]), HostCommand(["printf", "\\n\\n"]),
          ], versionsIn: nil)
      ], shell)
    #expect(
      try outputs(replies.first) == [
        output(odd.map { "[\($0)]\n" }.joined()), output("x", status: 3), output("", status: 127), output("\n\n"),
      ])
  }

  @Test(arguments: HostProgramTests.shells)
  func `A value with a character that separates operations arrives all the same`(shell: String) async throws {
    let odd = "a\u{1E}b\u{1F}c"
    let replies = try await perform([.command(HostCommand(["printf", "%s", odd])), .folders(["/nonexistent"])], shell)
    guard case .command(0, let bytes)? = replies.first, case .folders(let found)? = replies.last else {
      throw Unexpected()
    }
    #expect(String(decoding: bytes, as: UTF8.self) == odd)
    #expect(found.isEmpty)
  }

  @Test(arguments: HostProgramTests.shells)
  func `A shell's text runs as in a shell of its own, and leaves nothing to the next command`(shell: String)
    async throws
  {
    let texts = [
      #"printf '%s,' "$0" "$#" "$@""#, #"printf '%s,' "$#" "$@""#, "cd / && set -- /et[c] && echo \"$1\"; exit 3",
      "PATH=/nonexistent; exec echo gone", "echo \"${command-}${folder-}${seen-}\"; command=sh", "command -v sh >&2",
      "read -r line || echo end", "if",
    ]
    let commands = texts.map { HostCommand(["sh", "-c", $0, "name", "a b", "*"]) }
    let replies = try await perform([.commands(commands + [HostCommand(["echo", "last"])], versionsIn: nil)], shell)
    var answers = try outputs(replies.first)
    try #require(answers.count == texts.count + 1)
    // Shells disagree on the status of a text that is not complete.
    #expect(!answers.remove(at: texts.count - 1).hasPrefix("0"))
    #expect(
      answers == [
        output("name,2,a b,*,"), output("2,a b,*,"), output("/etc\n", status: 3), output("", status: 127),
        output("\n"), output(""), output("end\n"), output("last\n"),
      ])
    let same = Array(repeating: HostCommand(["sh", "-c", "echo $$"]), count: 3)
    let numbers = try outputs(try await perform([.commands(same, versionsIn: nil)], shell).first)
    #expect(Set(numbers).count == 3)
  }

  @Test func `A command that hangs loses only its own answer`() async throws {
    let commands = [["echo", "one"], ["sleep", "600"], ["echo", "two"]].map { HostCommand($0, timeoutSeconds: 1) }
    let replies = try await perform([.commands(commands, versionsIn: nil)], "sh")
    #expect(try outputs(replies.first) == [output("one\n"), output("", status: 124), output("two\n")])
  }

  @Test(arguments: HostProgramTests.shells)
  func `Listed folders include hidden names, and names that look like patterns`(shell: String) async throws {
    try await TemporaryFolder.with { folder in
      let names = ["*", "..x", ".hidden", "[a]", "two words"]
      for name in names { try folder.write(name, "", mode: 0o600) }
      let replies = try await perform([.folders([folder.path, folder.path + "/missing"])], shell)
      guard case .folders(let found)? = replies.first else { throw Unexpected() }
      #expect(found == [folder.path: names])
    }
  }

  @Test(arguments: HostProgramTests.shells)
  func `A survey reads only the files that it needs`(shell: String) async throws {
    try await TemporaryFolder.with { folder in
      for name in ["secret", "text", "large"] {
        try folder.write(name, String(repeating: name, count: name == "large" ? 100 : 1), mode: 0o600)
      }
      let path = { (name: String) in folder.path + "/" + name }
      let answer = try await ShellTransport(shell: shell).perform([
        .look(seen: [path("secret")], read: [path("text"), path("large"), "/proc/sys/kernel/ostype"], limit: 100)
      ])
      guard case .files(let found)? = answer.replies.first else { throw Unexpected() }
      #expect(found[path("secret")]?.file.size == 6 && found[path("secret")]?.content == nil)
      #expect(found[path("large")]?.file.size == 500 && found[path("large")]?.content == nil)
      #expect(found[path("text")]?.content.map(answer.content) == Array("text".utf8))
      #expect(found["/proc/sys/kernel/ostype"]?.content.map(answer.content) == Array("Linux\n".utf8))
    }
  }

  @Test(arguments: HostProgramTests.shells)
  func `A large program is asked for its version once until its file changes, and a small one each time`(shell: String)
    async throws
  {
    try await TemporaryFolder.with { folder in
      func write(_ name: String, _ version: String, size: Int) async throws {
        let text = "#!/bin/sh\necho asked >>\"${0%/*}/\(name).log\"\necho \(version)\nexit\n"
        try await folder.writeProgram(name, text + String(repeating: "#", count: size))
      }
      let question = HostOperation.commands(
        [HostCommand(["large", "--version"]), HostCommand(["small", "--version"])], versionsIn: folder.path)
      func versions() async throws -> [String] {
        try outputs(try await perform([question], shell, searching: folder.path).first)
      }
      try await write("large", "v1", size: 4 << 20)
      try await write("small", "v1", size: 0)
      for _ in 0..<3 { #expect(try await versions() == [output("v1\n"), output("v1\n")]) }
      #expect(try folder.read("large.log").count == "asked\n".utf8.count)
      #expect(try folder.read("small.log").count == 3 * "asked\n".utf8.count)
      try await write("large", "v2", size: 4 << 20)
      #expect(try await versions() == [output("v2\n"), output("v1\n")])
    }
  }

  @Test(arguments: HostProgramTests.shells)
  func `Files with the same name in two folders, and with names of the stage's own, all get into place`(shell: String)
    async throws
  {
    try await TemporaryFolder.with { folder in
      let paths = ["a/ca.crt", "b/ca.crt", "b/list", "b/ready", "b/0", "b/two words", "b/x.new", "a/x"]
      let stage = folder.path + "/staged"
      let puts = paths.enumerated().map { index, path in
        HostOperation.put(
          index: index, path: folder.path + "/" + path, mode: index == 0 ? 0o644 : 0o600, owner: nil,
          content: .bytes(Array("the \(path)\n\n".utf8)), count: path.utf8.count + 6)
      }
      let folders = ["a", "b"].map { HostOperation.makeFolder(path: folder.path + "/" + $0, mode: 0o750, owner: nil) }
      for keep in [true, false] {
        _ = try await perform(folders + [.stage(stage)] + puts + [.commit(stage: stage, keep: keep)], shell)
        for path in paths { #expect(try folder.read(path) == Array("the \(path)\n\n".utf8), "\(path)") }
        #expect(try folder.mode("a/ca.crt") == 0o644 && folder.mode("b/list") == 0o600 && folder.mode("a") == 0o750)
      }
      #expect(folder.names() == ["a", "b"])
    }
  }
}

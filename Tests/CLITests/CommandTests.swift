import Foundation
import QuorateTesting
import Testing

/// What the user reads, to the letter. `QUORATE_RECORD=1 swift test --filter CLITests` records the current output.
@Suite struct CommandTests {
  static let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Cases")

  /// `quorate` is built into the same folder as the tests.
  static let binary = URL(filePath: CommandLine.arguments.first ?? "").deletingLastPathComponent()
    .appending(path: "quorate").path

  static let names: [String] = {
    let files = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
    return files.filter { $0.hasSuffix(".case") }.map { String($0.dropLast(5)) }.sorted()
  }()

  @Test(arguments: names) func `A command's output and exit status are those of its case`(_ name: String) async throws {
    let file = Self.folder.appending(path: name + ".case")
    let expected = try String(contentsOf: file, encoding: .utf8)
    let actual = try await CommandCase(expected).carriedOut(by: Self.binary)
    if ProcessInfo.processInfo.environment["QUORATE_RECORD"] != nil {
      try Data(actual.text.utf8).write(to: file)
      return
    }
    #expect(actual.text == expected)
  }

  @Test func `The arguments are read even if a preloaded library calls setenv`() async {
    let script = #"""
      d=$(mktemp -d) && trap 'rm -r "$d"' EXIT || exit
      echo 'int setenv(const char *, const char *, int);
        __attribute__((constructor)) static void set(void) { setenv("NEW", "1", 1); }' |
        clang -shared -fPIC -x c -o "$d/setenv.so" - && LD_PRELOAD=$d/setenv.so "$0" explain host.swap
      """#
    let result = await LocalProgram.run(["sh", "-c", script, Self.binary])
    #expect(result.text.contains("host.swap"), "\(result.text)\(result.errorText)")
  }

  @Test func `No case contains a Swift type, an Optional or trailing spaces`() throws {
    #expect(Self.names.count > 10)
    for name in Self.names {
      let text = try String(contentsOf: Self.folder.appending(path: name + ".case"), encoding: .utf8)
      for mark in ["Optional(", "Swift.", "QuorateCore", "Error(", "nil"] { #expect(!text.contains(mark), "\(name)") }
      for line in text.split(separator: "\n") { #expect(!line.hasSuffix(" "), "\(name): \(line)") }
    }
  }
}

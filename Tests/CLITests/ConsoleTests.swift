import QuorateBundle
import Testing

@testable import quorate

/// What a terminal gets to see of text from outside.
@Suite struct ConsoleTests {
  private let hostile = "a\u{1B}[2J\u{1B}]0;title\u{7}b\r\u{7F}\u{9B}31mc\td\ne\u{202E}f"

  @Test func `Text from a plugin, a host or a file cannot control the terminal`() {
    let shown = Console.harmless(hostile, isStyled: false)
    #expect(shown == "a?[2J?]0;title?b???31mc\td\ne?f")
    #expect(Console.harmless("\u{1B}[31mred", isStyled: false) == "?[31mred")
  }

  @Test func `Coloured words stay coloured, and no other control characters get through`() {
    let line = "\u{1B}[31merror:\u{1B}[0m " + hostile
    #expect(Console.harmless(line, isStyled: true) == "\u{1B}[31merror:\u{1B}[0m a?[2J?]0;title?b???31mc\td\ne?f")
  }

  @Test func `A line of JSON contains no control characters, and keeps its meaning`() {
    let line = JSONLine("x", [("text", .string("a\u{9B}b\u{7F}\u{202E}"))])
    #expect(line.text == #"{"type":"x","text":"a\u009bb\u007f\u202e"}"#)
  }

  @Test func `A long line is broken at spaces, but never within a command`() {
    #expect("  why: one two three four".wrapped(to: 16, hanging: 7) == "  why: one two\n       three\n       four")
    #expect(
      "Next: run quorate reset --hosts infra0".wrapped(to: 16, hanging: 2)
        == "Next: run\n  quorate reset --hosts infra0")
  }
}

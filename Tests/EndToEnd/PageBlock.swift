import Foundation
import Testing

/// A block of commands in a page of the manual, which a scenario runs as the page has it.
struct PageBlock: Hashable, Sendable {
  /// The page's path in the repository.
  let page: String
  /// Which of its `sh` blocks with a `quorate` command it is, from 0.
  let index: Int

  init(_ page: String, _ index: Int = 0) { (self.page, self.index) = (page, index) }

  /// A block of a page in `docs/operations`.
  static func operation(_ name: String, _ index: Int = 0) -> PageBlock {
    PageBlock("docs/operations/\(name).md", index)
  }

  /// The `sh` blocks of a page that have a `quorate` command.
  static func texts(in page: String) throws -> [String] {
    let text = try String(contentsOf: Repository.folder.appending(path: page), encoding: .utf8)
    return text.matches(of: /\n```sh(\n(?s).*?\n)```/).map { String($0.output.1) }.filter { $0.contains("\nquorate ") }
  }

  /// Its commands.
  var text: String {
    get throws { try #require(try Self.texts(in: page).dropFirst(index).first, "\(page) has no block \(index)") }
  }
}

extension Operator {
  /// Runs a block until a command fails. If a command asks before it changes something, the answer is yes.
  ///
  /// - Parameter examples: Addresses, versions and files of the page, and what takes their place here.
  func type(_ block: PageBlock, replacing examples: KeyValuePairs<String, String> = [:]) async throws -> Program.Ending
  {
    var text = try block.text
    for (example, own) in examples {
      try #require(text.contains(example), "\(block.page) no longer has \(example)")
      text.replace(example, with: own)
    }
    let answering = #"""
      exec 9>&1
      quorate() {
        echo "\$ quorate $*" >&9
        case " $* " in
        *" -- "*) verb=$1; shift; set -- "$verb" --yes "$@" ;;
        *) case $("$0" "$@" --help) in *"-y, --yes"*) set -- "$@" --yes ;; esac ;;
        esac
        "$0" "$@" 9>&-
      }
      """#
    return try await run("sh", "-ec", answering + text, Repository.quorate)
  }

  /// Runs a block, of which every command must succeed.
  @discardableResult
  func follow(_ block: PageBlock, replacing examples: KeyValuePairs<String, String> = [:]) async throws
    -> Program.Ending
  {
    let ending = try await type(block, replacing: examples)
    try #require(ending.status == 0, "\(block.page)\n\(ending.everything)")
    return ending
  }
}

/// No block is forgotten.
@Suite struct PageBlockTests {
  @Test func `A scenario runs every block of commands in the README and the pages for operators`() throws {
    let files = FileManager.default
    func names(in folder: String, ending: String) throws -> [String] {
      try files.subpathsOfDirectory(atPath: Repository.folder.appending(path: folder).path)
        .filter { $0.hasSuffix(ending) }.map { "\(folder)/\($0)" }
    }
    let scenarios = try names(in: "Tests/EndToEnd", ending: ".swift")
      .map { try String(contentsOf: Repository.folder.appending(path: $0), encoding: .utf8) }.joined()
    var followed: Set<PageBlock> = []
    for match in scenarios.matches(of: /(\.operation|PageBlock)\("([^"]+)"(?:, (\d+))?\)/) {
      let (name, index) = (String(match.output.2), match.output.3.flatMap { Int($0) } ?? 0)
      followed.insert(match.output.1 == "PageBlock" ? PageBlock(name, index) : .operation(name, index))
    }
    // scripts/test-plugins does what the pages for authors of plugins say.
    let pages =
      try ["README.md"]
      + names(in: "docs", ending: ".md").filter { page in
        !page.hasPrefix("docs/writing-a") && !page.hasPrefix("docs/issuers/")
      }
    let blocks = try pages.flatMap { page in try PageBlock.texts(in: page).indices.map { PageBlock(page, $0) } }
    #expect(blocks.count > 20)
    #expect(Set(blocks).subtracting(followed).isEmpty)
  }
}

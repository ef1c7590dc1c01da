internal import ArgumentParser
internal import QuorateBundle

/// `quorate explain`: what the code of an error means, and what to do about it.
struct ExplainCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "explain", abstract: "Explains the code of an error, and says what to do about it.",
    discussion: """
      You find codes in the output of --output json and in the journals of runs. Part of a code lists all codes that \
      contain it: `quorate explain host`.
      """)

  @Argument(help: "The code: host.port-taken.") var code: String

  @OptionGroup var outputOptions: OutputOptions

  func run() async throws {
    let console = outputOptions.begin("explain")
    let explanations = Explanation.matching(code)
    guard !explanations.isEmpty else {
      let fix =
        Explanation.nearestCode(to: code).map { "did you mean `\($0)`?" }
        ?? Manual.located("copy it from the error; docs/reference/errors.md lists all codes")
      ProblemReport(console: console).report(
        RunFailure(code: "usage.unknown-name", what: "there is no code `\(code)`", why: "", fix: fix), now: "")
      throw console.end(ExitStatus.usage.code)
    }
    for explanation in explanations {
      guard console.format == .text else {
        console.object(
          "explanation",
          [
            ("code", .string(explanation.code)), ("meaning", .string(explanation.meaning)),
            ("fix", .string(explanation.cure)),
          ])
        continue
      }
      console.result("\(console.styled(explanation.code, .bold)): \(Manual.located(explanation.meaning))", hanging: 2)
      // A list is for finding the right one.
      if explanations.count == 1, !explanation.cure.isEmpty {
        console.result("  fix: \(Manual.located(explanation.cure))")
      }
    }
  }
}

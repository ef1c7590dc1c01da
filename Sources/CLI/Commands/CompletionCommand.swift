internal import ArgumentParser

/// `quorate completion SHELL`.
struct CompletionCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "completion", abstract: "Prints the script that completes commands and options in a shell.",
    discussion: "For this shell only: source <(quorate completion bash). The package installs the scripts for you.")

  @Argument(help: "The shell: bash, zsh or fish.", transform: shell(named:))
  var shell: CompletionShell

  private static func shell(named name: String) throws -> CompletionShell {
    guard let shell = CompletionShell(rawValue: name) else { throw ValidationError("name bash, zsh or fish.") }
    return shell
  }

  func run() { Console(format: .text, resultsAreData: true).result(Quorate.completionScript(for: shell)) }
}

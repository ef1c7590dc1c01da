internal import ArgumentParser

/// How a command answers.
struct OutputOptions: ParsableArguments {
  @Option(name: .shortAndLong, help: "How to print: text, or json with one object per line.")
  var output = Console.Format.text

  @Flag(name: .shortAndLong, help: "Print no progress: only plans, results, warnings and errors.")
  var quiet = false

  var console: Console { Console(format: output, isQuiet: quiet) }

  /// Begins a command's output.
  ///
  /// - Parameter isData: Whether its result is a file's content.
  func begin(_ command: String, isData: Bool = false) -> Console {
    let console = Console(format: output, resultsAreData: isData, isQuiet: quiet)
    console.begin(command)
    return console
  }
}

extension Console.Format: ExpressibleByArgument, CaseIterable {
  static let allCases: [Console.Format] = [.text, .json]
}

internal import QuorateBackups
import ArgumentParser
internal import CArguments
internal import CCommit
internal import Glibc
internal import QuorateConfiguration
internal import QuorateBundle
internal import QuoratePluginDirectory
internal import QuoratePluginHost

/// The command `quorate`.
@main
struct Quorate: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "quorate",
    abstract: "Creates and maintains a highly available etcd cluster for Kubernetes, over SSH.",
    discussion: """
      A cluster is described by a file, cluster.yaml. Begin with `quorate init NAME=ADDRESS ...`, see what would be \
      done with `quorate plan`, and do it with `quorate apply`.

      Exit status: 0 done or nothing to do, 1 failed, 2 changes are due (plan --detailed-exit-code), 64 wrong usage, \
      69 a host was unreachable, 75 waiting for somebody else, 78 the configuration is wrong, 130 interrupted.
      """,
    version: Product.versionAndCommit,
    groupedSubcommands: [
      CommandGroup(
        name: "Configuration",
        subcommands: [
          InitCommand.self, AdoptCommand.self, ValidateCommand.self, ConfigCommand.self, SchemaCommand.self,
        ]),
      CommandGroup(
        name: "Setup",
        subcommands: [
          PlanCommand.self, ShowCommand.self, ApplyCommand.self, RunCommand.self, PipelinesCommand.self,
          MigrateCommand.self, ExportCommand.self,
          ImagesCommand.self, BundleCommand.self,
        ]),
      CommandGroup(
        name: "Inspection",
        subcommands: [
          StatusCommand.self, HealthCommand.self, DoctorCommand.self, DiffCommand.self, VerifyCommand.self,
          RunsCommand.self,
          FleetCommand.self,
        ]),
      CommandGroup(
        name: "Maintenance",
        subcommands: [
          MemberCommand.self, CertsCommand.self, UpgradeCommand.self, RollCommand.self, DefragCommand.self,
          AlarmsCommand.self, UpkeepCommand.self,
          UnlockCommand.self, ResetCommand.self,
        ]),
      CommandGroup(name: "Backup", subcommands: [SnapshotCommand.self, RestoreCommand.self]),
      CommandGroup(
        name: "Other",
        subcommands: [ExplainCommand.self, PluginsCommand.self, CompletionCommand.self, VersionCommand.self]),
    ])

  /// Unlike `CommandLine.arguments`, these are right even if a preloaded library has changed the environment.
  private static var arguments: [String] {
    var words: [String] = []
    while let word = quorate_arguments()[words.count] { words.append(String(cString: word)) }
    return words
  }

  static func main() async {
    // A reader that goes away is seen as a failed write, not as a signal.
    signal(SIGPIPE, SIG_IGN)
    // The process of a plugin, which this program starts itself: not a command for people.
    await PluginHostProgram.run(ifMeantBy: arguments)
    if let unknown = UnknownCommand.find(in: arguments) { unknown.end(Console.beforeParsing(arguments)) }
    do {
      var command = try parseAsRoot(Array(arguments.dropFirst()))
      if var asynchronous = command as? any AsyncParsableCommand {
        try await asynchronous.run()
      } else {
        try command.run()
      }
      // A command that changed the cluster has succeeded, even if its output was lost.
      if let failure = StandardOutput.failure, (command as? any ChangingCommand)?.execution.onlyPlans != false {
        ProblemReport(console: Console(format: .text)).report(failure, now: "")
        throw ExitStatus.failed.code
      }
    } catch {
      let message = fullMessage(for: error)
      guard message.hasPrefix("Error: ") else { exit(withError: error) }
      // The parser's errors begin as ours do.
      let console = Console.beforeParsing(arguments)
      if console.format == .json {
        let what = message.dropFirst(7).prefix { $0 != "\n" }
        console.result(Finding(.error, code: "usage.arguments", what: String(what), fix: "see --help").json.text)
      }
      console.complaint(console.styled("error:", .red) + message.dropFirst(6))
      _ = console.end(exitCode(for: error))
      Glibc.exit(exitCode(for: error).rawValue)
    }
  }
}

/// A command that does not exist, which the parser of arguments would only call unexpected.
private struct UnknownCommand {
  /// The parent command, followed by a space; empty: the program itself.
  let parent: String
  let name: String
  /// The parts that there are.
  let known: [String]

  /// What other tools call commands that Quorate has under another name.
  private static let elsewhere = ["snapshot restore": "restore", "member list": "status"]

  /// nil if the arguments name an existing command, or none.
  static func find(in arguments: [String]) -> UnknownCommand? {
    var words = arguments.dropFirst()
    if words.first == "help" { words = words.dropFirst() }
    if words.first == "help" { return nil }
    var command: any ParsableCommand.Type = Quorate.self
    var parent = ""
    while !command.configuration.subcommands.isEmpty {
      let parts = command.configuration.subcommands
      guard let word = words.first, !word.hasPrefix("-") else { return nil }
      guard let part = parts.first(where: { $0.configuration.commandName == word }) else {
        return UnknownCommand(
          parent: parent, name: word, known: parts.compactMap { $0.configuration.commandName })
      }
      command = part
      parent += word + " "
      words = words.dropFirst()
    }
    return nil
  }

  /// Tells it, and ends the process.
  func end(_ console: Console) -> Never {
    let near = NearestName.find(name, among: known)
    let meant = Self.elsewhere[parent + name] ?? near.map { parent + $0 }
    let sorted = known.sorted { ($0 == near ? 0 : 1, $0) < ($1 == near ? 0 : 1, $1) }
    let list = sorted.map { parent + $0 }.joined(separator: ", ")
    ProblemReport(console: console).report(
      Finding(
        .error, code: "usage.unknown-command",
        what: "no command `\(parent)\(name)`" + (meant.map { "; did you mean `\($0)`?" } ?? ""),
        fix: "the commands are \(list); `quorate \(parent)--help` describes them"))
    Glibc.exit(console.end(ExitStatus.usage.code).rawValue)
  }
}

extension Console {
  /// Begins the output for arguments that cannot be parsed, in the format that they ask for.
  fileprivate static func beforeParsing(_ arguments: [String]) -> Console {
    let words = arguments.dropFirst().prefix { $0 != "--" }.flatMap { $0.split(separator: "=", maxSplits: 1) }
    let isJSON = zip(words, words.dropFirst()).contains { ["-o", "--output"].contains($0) && $1 == "json" }
    let console = Console(format: isJSON ? .json : .text)
    var (command, path): (any ParsableCommand.Type, [Substring]) = (Quorate.self, [])
    for word in words {
      guard let part = command.configuration.subcommands.first(where: { $0.configuration.commandName == String(word) })
      else { break }
      (command, path) = (part, path + [word])
    }
    console.begin(path.joined(separator: " "))
    return console
  }
}

extension Product {
  /// What `--version` prints. Scripts read the version as the whole first line, so the commit has a line of its own.
  static var versionAndCommit: String {
    quorate_commit().map { "\(version)\ncommit \(String(cString: $0))" } ?? version
  }
}

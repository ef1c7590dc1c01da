/// One of the user's own commands on the operator's machine, where this program runs.
public struct OperatorCommand: Sendable, Codable, Hashable {
  /// Its name in the pipeline: later commands find what it wrote by it.
  public var name: String
  /// The program and its arguments. No shell reads them.
  public var arguments: [String]
  /// The additional variables in its environment, by name. None of them is a secret.
  public var variables: [String: String]
  /// How long it may take, in seconds.
  public var timeoutSeconds: Int
  /// Whether the run continues if it fails.
  public var mayFail: Bool

  /// Makes a command.
  public init(
    name: String, arguments: [String], variables: [String: String] = [:], timeoutSeconds: Int = 60,
    mayFail: Bool = false
  ) {
    self.name = name
    self.arguments = arguments
    self.variables = variables
    self.timeoutSeconds = timeoutSeconds
    self.mayFail = mayFail
  }

  /// How it is shown: the program and its arguments.
  public var summary: String { arguments.joined(separator: " ") }
}

/// The result of a command on the operator's machine.
public struct OperatorCommandResult: Sendable, Hashable {
  /// How it ended.
  public enum Ending: Sendable, Hashable {
    /// By itself.
    case ended(ExitStatus)
    /// It was ended, as its time was over.
    case timedOut
    /// It was ended, as the user does not wait for it.
    case cancelled
    /// It was never started: why.
    case notStarted(String)
  }

  /// How it ended.
  public var ending: Ending
  /// The end of what it wrote on its standard output.
  public var output: [UInt8]
  /// The end of what it wrote on its standard error.
  public var errorOutput: [UInt8]

  /// Makes a result.
  public init(_ ending: Ending, output: [UInt8] = [], errorOutput: [UInt8] = []) {
    self.ending = ending
    self.output = output
    self.errorOutput = errorOutput
  }
}

/// Runs a command on this machine, from a folder, until it ends, it times out or the task is cancelled. Core itself starts
/// no program.
public typealias OperatorCommandRunner = @Sendable (OperatorCommand, _ folder: String?) async -> OperatorCommandResult

internal import ArgumentParser
internal import QuorateBundle

/// A command about the cluster of a configuration.
protocol ClusterCommand: AsyncParsableCommand {
  var configuration: ConfigurationOptions { get }
  var outputOptions: OutputOptions { get }
}

extension ClusterCommand {
  /// Begins the output, and reads the configuration.
  func begin(_ name: String, _ connection: ConnectionOptions? = nil, journaled: String? = nil) throws -> Invocation {
    let console = outputOptions.begin(name)
    return Invocation(try configuration.load(console), console, connection, journaled: journaled)
  }
}

/// A command that carries out a plan.
protocol ChangingCommand: ClusterCommand {
  var connection: ConnectionOptions { get }
  var execution: ExecutionOptions { get }
  /// The pipeline whose commands run around its stages; nil: none.
  var pipeline: String? { get }
}

/// One that takes `--pipeline`.
protocol HookedCommand: ChangingCommand {
  var hooks: PipelineOption { get }
}

extension HookedCommand {
  var pipeline: String? { hooks.pipeline }
}

extension ChangingCommand {
  var pipeline: String? { nil }

  /// Begins the output, and reads the configuration.
  ///
  /// - Parameter journaled: The command's name in its journal, if it is another one.
  func prepare(_ name: String, journaled: String? = nil, installing: InstallationOptions? = nil) throws -> Invocation {
    let console = outputOptions.begin(name)
    var cluster = try configuration.load(console)
    installing?.apply(to: &cluster)
    cluster.pipeline = pipeline
    return Invocation(
      cluster, console, connection, journaled: execution.onlyPlans ? nil : journaled ?? name,
      showsDifferences: execution.diff)
  }

  /// The whole of a command that is one request.
  func perform(_ name: String, _ request: PlanRequest, next: String = "quorate status") async throws {
    try await prepare(name).change(execution, next: next) { try await $0.perform(request) }
  }
}

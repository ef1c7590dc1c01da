/// The user's commands for the end of a run. They run on the operator's machine, because the hosts may be what failed.
public struct ClosingCommands: Sendable, Codable, Hashable {
  /// If the run did not end well.
  public var onFailure: [PipelineCommand]
  /// After those, however it ended.
  public var always: [PipelineCommand]

  /// Makes a value.
  public init(onFailure: [PipelineCommand] = [], always: [PipelineCommand] = []) {
    (self.onFailure, self.always) = (onFailure, always)
  }
}

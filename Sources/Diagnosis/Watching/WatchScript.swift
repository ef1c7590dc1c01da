internal import QuorateCore

/// The calls of `watch.sh`.
enum WatchScript {
  private static let script = InlineScript(PackageResources.watch_sh)
  private static let id = "doctor"

  static func probe(_ verb: String, _ arguments: [String], seconds: Int = 10) -> Probe {
    .command(id: id, HostCommand(script.words + [verb] + arguments, timeoutSeconds: seconds))
  }

  /// The lines that it printed; nil: it did not run to its end.
  static func lines(in answers: ProbeAnswers?) -> [Substring]? { answers?.output(id)?.split(separator: "\n") }
}

extension StringProtocol {
  var words: [SubSequence] { split { $0 == " " || $0 == "\t" } }
}

internal import QuorateBundle

extension OperatorTimer {
  /// What a command does with a timer: shows it, takes it away, or tries what it will run and installs it.
  ///
  /// - Parameters:
  ///   - settings: The options that say what the timer does, and whether each is given.
  ///   - timer: Describes it.
  ///   - rehearse: Tries what it will run.
  /// - Throws: The exit status, after the reason was printed.
  static func carryOut(
    _ options: TimerOptions, calendar: String, console: Console, connection: ConnectionOptions,
    settings: KeyValuePairs<String, Bool>,
    timer: () throws(RunFailure) -> OperatorTimer,
    rehearse: (OperatorTimer) async throws(RunFailure) -> Void
  ) async throws {
    do throws(RunFailure) {
      let timer = try timer()
      if options.show {
        for unit in timer.units {
          console.result(
            console.format == .json
              ? JSONLine("unit", [("name", .string(unit.name)), ("content", .string(unit.content))]).text
              : "# \(unit.name)\n\(unit.content)")
        }
        return
      }
      if options.remove {
        ProblemReport(console: console).reportUnused(
          settings.filter(\.value).map(\.key) + connection.given, with: "--remove")
        console.progress(
          try await DetachedThread.run { () throws(RunFailure) in try timer.remove() }
            ? "\(timer.name).timer is gone." : "There was no \(timer.name).timer.")
        return
      }
      try connection.refuseQuestions()
      try await DetachedThread.run { () throws(RunFailure) in
        try timer.checkCalendar()
        try timer.checkOwn()
      }
      try await rehearse(timer)
      let resting = try await DetachedThread.run { () throws(RunFailure) -> Finding? in
        try timer.install()
        return timer.restingWithoutLogin()
      }
      console.progress(
        "\(timer.name).timer is installed and runs at \(calendar).\n"
          + "See it: systemctl \(timer.isUsers ? "--user " : "")list-timers \(timer.name).timer")
      if let resting { ProblemReport(console: console).report(resting) }
    } catch {
      ProblemReport(console: console).report(error, now: "no timer was installed or removed")
      throw ExitStatus(of: [error]).code
    }
  }
}

/// How far a host's turn got before it failed. Only that much is rolled back.
struct TurnProgress {
  /// How many of the turn's ``HostSteps/ownSteps`` may have changed the host, a failed one included.
  private(set) var begun = 0
  /// Whether the wait for the member has succeeded.
  private(set) var sawHealthy = false

  /// Runs the program of some steps, and notes how far it got.
  mutating func noting(
    _ steps: [Step], _ program: StepCompiler, _ run: () async throws -> [HostReply]
  ) async throws -> [HostReply] {
    do {
      let replies = try await run()
      note(begun: steps[...], done: steps[...])
      return replies
    } catch let error as HostProgramError {
      note(steps, program, failedAt: error.index)
      throw error
    } catch {
      // Without an answer, any of them may have run.
      note(begun: steps[...], done: [])
      throw error
    }
  }

  /// Notes a program that failed at one of its operations.
  mutating func note(_ steps: [Step], _ program: StepCompiler, failedAt index: Int) {
    note(begun: steps.prefix(program.steps(begunBy: index + 1)), done: steps.prefix(program.steps(begunBy: index)))
  }

  private mutating func note(begun steps: ArraySlice<Step>, done: ArraySlice<Step>) {
    begun += steps.count(where: \.isOwn)
    sawHealthy = sawHealthy || done.contains(where: \.awaitsHealth)
  }
}

extension StepCompiler {
  /// How many steps a number of operations begin. A file that is only staged has changed nothing.
  fileprivate func steps(begunBy count: Int) -> Int {
    zip(operations, stepOfOperation).prefix(count).compactMap { operation, step -> Int? in
      switch operation {
      case .put, .stream: nil
      default: step.map { $0 + 1 }
      }
    }.max() ?? 0
  }
}

extension HostSteps {
  /// The steps that the program on the host carries out, without the user's commands.
  var ownSteps: [Step] { steps.filter(\.isOwn) }

  /// Of steps that take a turn back, those that it needs after getting this far.
  func steps(after progress: TurnProgress) -> [Step] {
    zip(steps, takesBack ?? steps.map { _ in 0 }).filter { $1 < progress.begun }.map(\.0)
  }
}

extension Step {
  fileprivate var isOwn: Bool {
    switch self {
    case .etcd, .receive, .run, .runHere: false
    default: true
    }
  }
}

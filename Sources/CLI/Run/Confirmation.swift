internal import Glibc
internal import QuorateBundle
internal import QuorateBackups
internal import Synchronization

/// Approves what the user has confirmed: by an option, or on the terminal.
final class Confirmation: Sendable {
  private let console: Console
  private let cluster: String
  private let isYesGiven: Bool
  /// Whether a loss of data is confirmed by the cluster's name, and not by `yes`.
  private let asksForName: Bool
  private let hasName: Atomic<Bool>

  /// - Parameter hasName: Whether the user has given the cluster's name already.
  init(_ console: Console, cluster: String, yes: Bool, asksForName: Bool = false, hasName: Bool = false) {
    (self.console, self.cluster, isYesGiven, self.asksForName) = (console, cluster, yes, asksForName)
    self.hasName = Atomic(hasName)
  }

  /// Whether there is someone to ask.
  static var isPossible: Bool { isatty(STDIN_FILENO) == 1 }

  /// - Throws: ``RunFailure`` if the user does not agree.
  @Sendable func approve(_ proposal: Proposal) async throws(RunFailure) -> Bool {
    if hasName.load(ordering: .relaxed) { return true }
    switch proposal.content {
    case .pruning(let plan):
      let text = PruningText(console: console)
      text.show(plan.leaving)
      let question = "Remove these? \(text.staying(plan.verdicts.count - plan.leaving.count)). Only 'yes' is accepted: "
      if isYesGiven { return true }
      guard await Self.ask(question) else { throw Self.pruningRefused }
    case .rescue(let host):
      console.progress(
        "\(host)'s member is stopped, a copy of its data is started alone, and a snapshot is taken from the copy. The "
          + "cluster then has only this data: what only other members have is set aside.")
      try await confirm("Type the cluster's name to continue: ", byName: true)
      // That covers the restore that follows.
      hasName.store(true, ordering: .relaxed)
    case .plan where asksForName && proposal.risks.losesData:
      try await confirm("This loses data. Type the cluster's name to continue: ", byName: true)
    case .plan where !isYesGiven: try await confirm("Carry out this plan? Only 'yes' is accepted: ", byName: false)
    case .plan: break
    }
    return true
  }

  /// The failure if nobody agrees that snapshots are removed.
  static var pruningRefused: RunFailure {
    RunFailure(
      code: "run.not-confirmed", what: "nobody has confirmed that older snapshots are removed",
      why: isPossible ? "only 'yes' removes them" : "there is no terminal to ask on", fix: "give --yes to remove them")
  }

  private func confirm(_ question: String, byName: Bool) async throws(RunFailure) {
    let answer = byName ? cluster : "yes"
    if await Self.ask(question, answer: answer) { return }
    let option = asksForName ? "--cluster \(cluster)" : "--yes"
    throw RunFailure(
      code: "run.not-confirmed", what: "the plan was not confirmed",
      why: Self.isPossible
        ? "only \(byName ? "the cluster's name" : "'yes'") carries it out" : "there is no terminal to ask on",
      fix: Self.isPossible ? "run it again and answer \(answer), or give \(option)" : "give \(option) to carry it out")
  }

  /// Asks on the terminal, through standard error, because output may be data. Without a terminal the answer is no.
  ///
  /// The answer is waited for on a thread of its own: locks are held meanwhile, and their heartbeats go on.
  static func ask(_ question: String, answer: String = "yes") async -> Bool {
    guard isPossible else { return false }
    return await DetachedThread.value {
      _ = Array(question.utf8).withUnsafeBytes { write(STDERR_FILENO, $0.baseAddress, $0.count) }
      return readLine(strippingNewline: true) == answer
    } ?? false
  }
}

/// A verb, as the rest of Core sees it. The conforming type is the verb's request.
///
/// Its folder has the request, which findings matter to it, and the plan. Runs, plans,
/// reports and the command line know ``traits`` and stages, and no verb.
protocol Operation: Sendable, Codable, Hashable {
  /// What its plans are for.
  static var goal: Goal { get }
  /// Whether the members that its plans start have the data that they had before.
  static var keepsData: Bool { get }

  /// The text if there is nothing to do.
  ///
  /// - Parameter isPart: Whether something was left out, which is reported next.
  static func nothingToDo(in cluster: String, isPart: Bool) -> String

  /// What an unfinished run means for the cluster; nil: what the stages say is all.
  static func standing(of plan: Plan, after report: RunReport) -> OperationStanding?

  /// That the cluster waits for this verb; nil: it does not. Looks and other verbs' refusals then say only this.
  static func dueFirst(_ observed: [String: ObservedHost], _ plane: ControlPlane) -> Finding?

  /// What a run must know of it.
  var traits: OperationTraits { get }
  /// The request that checks afterwards that nothing is left to do; nil: the same one.
  var afterwards: PlanRequest? { get }

  /// How a finding affects it.
  func relevance(of finding: Finding, in cluster: PlanInput) -> Relevance

  /// Determines which cluster the hosts will belong to, if it is another one afterwards.
  func settle(_ identity: inout ClusterIdentity, by records: HostRecords)

  /// Asks the hosts for what it must know beyond the survey.
  ///
  /// - Returns: The request, with nothing left open.
  func completed(by assessment: ClusterAssessment, _ cluster: inout PlanInput) async throws -> any Operation

  /// Its plan: a pure function.
  func plan(for cluster: PlanInput) -> Plan
}

/// How a finding affects a verb.
enum Relevance: Sendable, Hashable {
  /// It counts as it was found: an error stops the verb.
  case counts
  /// It stops nothing, and is shown as a warning with what to do about it.
  case told(fix: String)
  /// It does not concern the verb.
  case irrelevant
}

/// What an unfinished run means for the cluster.
package struct OperationStanding: Sendable, Hashable {
  /// In words, as the last part of the state that things are in.
  package var text: String
  /// Whether everything was done that matters: the same command would repeat it.
  package var isOver: Bool
}

/// What the hosts' own records say.
struct HostRecords: Sendable {
  let spec: ClusterSpec
  let members: [MemberRecord]
  /// Of restores that are under way.
  let restores: [RestoreRecord]
  let now: Instant
}

/// What most verbs have in common.
extension Operation {
  static var keepsData: Bool { true }

  static func nothingToDo(in cluster: String, isPart: Bool) -> String {
    isPart ? "Nothing else to do." : "Nothing to do: this is already done."
  }

  static func standing(of plan: Plan, after report: RunReport) -> OperationStanding? { nil }

  static func dueFirst(_ observed: [String: ObservedHost], _ plane: ControlPlane) -> Finding? { nil }

  var afterwards: PlanRequest? { nil }

  func relevance(of finding: Finding, in cluster: PlanInput) -> Relevance { .counts }

  func settle(_ identity: inout ClusterIdentity, by records: HostRecords) {}

  func completed(by assessment: ClusterAssessment, _ cluster: inout PlanInput) async throws -> any Operation { self }

  static func read(from decoder: any Decoder) throws -> any Operation { try Self(from: decoder) }

  /// The findings that concern it.
  func findings(of cluster: PlanInput) -> [Finding] {
    cluster.findings.compactMap { finding in
      switch relevance(of: finding, in: cluster) {
      case .counts: return finding
      case .irrelevant: return nil
      case .told(let fix):
        var finding = finding
        (finding.severity, finding.fix) = (.warning, fix)
        return finding
      }
    }
  }
}

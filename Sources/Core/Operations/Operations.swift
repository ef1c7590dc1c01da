/// Every verb. Another one is a folder here, and a line in this list.
enum Operations {
  static let all: [any Operation.Type] = [
    Apply.self, MoveLeader.self, ResetRequest.self, RenewalRequest.self, RotationRequest.self, AddMembers.self,
    RemoveMembers.self, ReplaceMember.self, RebuildRequest.self, Defragment.self, DisarmAlarms.self,
    RestoreRequest.self, UndoRestore.self, UpgradeRequest.self, PauseMember.self, ResumeMember.self,
    RestoreObjects.self, Roll.self, Migrate.self,
  ]
}

extension ClusterSurvey {
  /// That a verb must run before any other can; nil: none must.
  func dueFirst(_ plane: ControlPlane) -> Finding? {
    Operations.all.lazy.compactMap { $0.dueFirst(observed, plane) }.first
  }

  /// The findings of a look at members and API servers, without advice that would disturb work that is due or unfinished.
  package func besidesOtherWork(_ findings: [Finding], _ plane: ControlPlane) -> [Finding] {
    // The nodes may be all that answers.
    let all = observed.merging(plane.nodes.map { ($0.host.name, $0.observed) }) { first, _ in first }
    let reservation = Reservation(on: plane.spec.hosts + plane.spec.controlPlane, all)
    if let reservation { return reservation.advising(findings) }
    return dueFirst(plane).map { [$0] } ?? findings
  }
}

extension Goal {
  /// The verb whose goal it is.
  var operation: any Operation.Type { Operations.all.first { $0.goal == self } ?? Apply.self }

  /// The text if a plan has nothing to do.
  ///
  /// - Parameter isPart: Whether something was left out, which is reported next.
  package func nothingToDo(in cluster: String, isPart: Bool) -> String {
    operation.nothingToDo(in: cluster, isPart: isPart)
  }
}

extension Plan {
  /// What an unfinished run means for the cluster, beyond what its stages say; nil: nothing.
  package func standing(after report: RunReport) -> OperationStanding? {
    goal.operation.standing(of: self, after: report)
  }
}

/// The request of a verb that has no case in ``PlanRequest``.
public struct OperationRequest: Sendable, Codable, Hashable {
  let operation: any Operation

  init(_ operation: any Operation) { self.operation = operation }

  private enum CodingKeys: CodingKey { case goal, request }

  /// Reads a request; the verb is found by its goal.
  public init(from decoder: any Decoder) throws {
    let fields = try decoder.container(keyedBy: CodingKeys.self)
    let type = try fields.decode(Goal.self, forKey: .goal).operation
    let request = try fields.superDecoder(forKey: .request)
    operation = try type.read(from: request)
  }

  /// Writes it, with the verb's goal.
  public func encode(to encoder: any Encoder) throws {
    var fields = encoder.container(keyedBy: CodingKeys.self)
    try fields.encode(type(of: operation).goal, forKey: .goal)
    try fields.encode(operation, forKey: .request)
  }

  /// Whether both ask the same verb the same.
  public static func == (left: OperationRequest, right: OperationRequest) -> Bool {
    AnyHashable(left.operation) == AnyHashable(right.operation)
  }

  /// Hashes the request.
  public func hash(into hasher: inout Hasher) { operation.hash(into: &hasher) }
}

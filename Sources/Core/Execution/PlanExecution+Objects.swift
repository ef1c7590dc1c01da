/// Puts objects back, as a step of a plan.
extension PlanExecution {
  /// Creates keys with their values from a snapshot. It is done once they have stayed for some seconds.
  func putBack(_ keys: [SnapshotKey], _ facts: ClusterFacts) async -> Attempt {
    guard let selected = selectedObjects, let objects = selected.objects(at: keys) else {
      return .refused(
        "this run was not given the snapshot",
        fix: "give it one: `quorate restore FILE --only KIND/NAMESPACE/NAME`")
    }
    var writer = ObjectWriter(objects, of: selected, clock: settings.clock)
    let attempt = await asking(leaderOf: facts, besides: nil, isDone: true) { client in
      try await writer.write(by: client, until: stop)
      if writer.isThrough { try await writer.lookAgain(by: client) }
    }
    switch attempt {
    case .again, .refused: return attempt
    case .done(_): break
    }
    let count = "\(writer.back) of \(keys.count) are back"
    guard writer.isThrough else {
      return .refused(
        "you asked to stop; \(count)", fix: "run the same command again: it continues",
        code: FindingCode.transportCancelled.rawValue)
    }
    let faults = [
      (writer.occupied, "somebody has created these in the meantime, and they are left as they are"),
      (writer.withheld, "these belonged to them, and were not written"),
      (writer.deleted, "these were written, and deleted again within seconds"),
    ].filter { !$0.0.isEmpty }.map { "\($0.1): \($0.0.map(\.key.name).firstTen)" }
    guard !faults.isEmpty else { return .done }
    let why = (faults + [count]).joined(separator: "; ")
    guard writer.occupied.isEmpty else { return .refused(why, fix: "look at what is there now", code: "restore.newer") }
    return .refused(
      why,
      fix: "bring back what they belong to, such as an owner or an account, or stop the controller that deletes them; "
        + "then run the same command again", code: "restore.deleted-again")
  }
}

internal import QuorateCore

/// The state that an unfinished run has left: the line an operator needs first.
struct RunState {
  let report: RunReport
  let plan: Plan
  /// What the same run has changed before this plan; nil: nothing.
  var changedBefore: String?

  /// Whether everything was done that matters: the same command would do it once more.
  var isOver: Bool { standing?.isOver == true }

  private var standing: OperationStanding? { plan.standing(after: report) }

  private var unchanged: String { changedBefore ?? ClusterProblem.nothingChanged }

  var text: String {
    var parts: [String] = []
    if !report.finished.isEmpty {
      parts.append("done on every host: \(report.finished.map(\.rawValue).joined(separator: ", "))")
    }
    // Two stages may run at once: a host counts by the worst that happened there.
    // These are found out before anything is changed there; a lock may be lost between changes to the members.
    let isUntouched = { (failure: RunFailure) in
      failure.stage == nil || [.host(.changed), .host(.spared), .gate].contains(failure.subject)
        || failure.subject == .host(.lostLock) && failure.stage?.changesMembers == false
    }
    let failed = Set(report.failures.filter { !isUntouched($0) }.compactMap(\.host))
    let done = Set(report.doneHosts).subtracting(failed)
    if !done.isEmpty { parts.append("done on \(list(done.sorted()))") }
    if !failed.isEmpty { parts.append("failed partway on \(list(failed.sorted()))") }
    let spared = Set(report.failures.filter(isUntouched).compactMap(\.host) + report.untouchedHosts)
    let untouched = plan.hosts.map(\.name).filter { spared.contains($0) && !failed.contains($0) }
    if report.failures.contains(where: { $0.subject == .pendingCertificate }) {
      // Only Quorate's own folder was written to on these hosts.
      let keys = failed.isEmpty ? "the keys" : "the other keys"
      let members = report.finished.contains(where: \.changesMembers) ? "" : "; no member was touched"
      parts.append("\(keys) wait on their hosts, in \(list(pendingFolders))\(members)")
    } else if report.finished.isEmpty, failed.isEmpty, done.isEmpty {
      parts.append(unchanged)
    } else if !untouched.isEmpty {
      parts.append("\(list(untouched)) \(untouched.count == 1 ? "is" : "are") untouched in this stage")
    }
    if report.finished.contains(.founding) {
      parts.append("the cluster has been created")
    } else if plan.stages.contains(where: { $0.id == .founding }) {
      parts.append("the cluster has not been created yet")
    }
    if let standing, !parts.isEmpty, parts != [unchanged] { parts.append(standing.text) }
    return parts.isEmpty ? unchanged : parts.joined(separator: "; ")
  }

  /// Where keys wait for their certificates: each path once, because hosts without a `root` have the same.
  private var pendingFolders: [String] {
    let asked = Set(plan.stages.flatMap(\.certificates).map(\.host))
    let folders = plan.hosts.filter { asked.contains($0.name) }.map(\.layout.pendingFolder)
    return folders.indices.filter { !folders[..<$0].contains(folders[$0]) }.map { folders[$0] }
  }

  private func list(_ names: [String]) -> String { names.joined(separator: ", ") }
}

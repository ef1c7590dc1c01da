internal import QuorateBundle

/// A plan on the screen, or as objects.
struct PlanOutput {
  let console: Console
  let showsDifferences: Bool
  /// Whether every host is shown separately, even those that get the same changes.
  let showsEachHost: Bool
  /// The type of the last object.
  let total: String

  func show(_ plan: Plan) {
    // Without an answer from every host there is no plan, only findings.
    if plan.isRefused, !plan.hasChanges, console.format == .text { return }
    guard console.format == .json else {
      let text = PlanText(
        plan: plan, console: console, showsDifferences: showsDifferences, showsEachHost: showsEachHost)
      for line in text.lines() { console.result(line, hanging: line.hasPrefix(" ") ? text.labelWidth + 5 : 2) }
      return
    }
    for stage in plan.stages {
      for host in stage.hosts {
        for step in host.steps.flatMap(\.parts) {
          console.object(
            "planned",
            [
              ("stage", .string(stage.id.rawValue)), ("host", .string(host.host)), ("action", .string(step.action)),
              ("summary", .string(step.summary)), ("path", .optional(step.path)), ("reasons", .strings(step.reasons)),
            ])
        }
      }
    }
    let (counts, risks) = (PlanCounts(plan), plan.risks)
    console.object(
      total,
      [
        ("cluster", .string(plan.spec.name)), ("token", .string(plan.token)),
        ("kubernetesVersion", .optional(plan.spec.kubernetesVersion.map { "v\($0)" })),
        ("kubernetesVersionFrom", .string(plan.spec.versionSource.rawValue)),
        ("add", .integer(counts.additions)),
        ("change", .integer(counts.changes)), ("remove", .integer(counts.removals)),
        ("certificates", .integer(counts.certificates)),
        ("hosts", .integer(counts.hosts)), ("refused", .boolean(plan.isRefused)),
        ("leftOut", .strings(plan.leftOut.map(\.id.rawValue))),
        ("disruptedMembers", .strings(risks.disruptedMembers)), ("changesMembers", .boolean(risks.changesMembers)),
        ("causesDowntime", .boolean(risks.causesDowntime)), ("losesData", .boolean(risks.losesData)),
      ])
  }
}

extension Step {
  /// What is listed by itself: each object that is put back, or the step.
  fileprivate var parts: [Step] {
    if case .etcd(.putBack(let keys)) = self { keys.map { .etcd(.putBack([$0])) } } else { [self] }
  }

  /// The kind of step, for programs.
  var action: String {
    switch self {
    case .install: "install"
    case .makeFolder: "make-folder"
    case .write(let change): change.isAddition ? "add" : "change"
    case .setAttributes: "set-attributes"
    case .resumeStaged: "resume"
    case .discardStaged: "discard"
    case .remove: "remove"
    case .execute: "execute"
    case .run: "run"
    case .runHere: "run-here"
    case .awaitHealth: "await-health"
    case .awaitServed: "await-served"
    case .awaitTrust: "await-trust"
    case .etcd: "etcd"
    case .receive: "receive"
    }
  }

  /// The path that the step is about.
  var path: String? {
    switch self {
    case .makeFolder(let path, _, _), .setAttributes(let path, _, _, _, _), .resumeStaged(let path),
      .discardStaged(let path), .remove(let path, _, _):
      path
    case .write(let change): change.file.path
    case .awaitServed(_, let certificate): certificate
    case .awaitTrust(_, let authorities): authorities
    case .receive(let upload): upload.path
    case .install, .execute, .run, .runHere, .awaitHealth, .etcd: nil
    }
  }

  /// Why it is done.
  var reasons: [String] {
    switch self {
    case .install(let item): ["from \(item.origin)"]
    case .write(let change): change.reasons
    case .setAttributes(_, _, _, _, let reasons), .remove(_, _, let reasons): reasons
    default: []
    }
  }
}

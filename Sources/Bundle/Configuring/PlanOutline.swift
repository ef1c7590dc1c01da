internal import QuorateCore

/// What somebody who reviews a plan agrees to. It stays the same while a cluster runs: the leader, revisions and times are
/// not part of it.
struct PlanOutline: Equatable {
  private let members: [HostSpec]
  private let settings: [String]
  private let pipeline: [String]
  private let work: Set<String>
  private let files: [String: String]
  private let risks: PlanRisks

  init(_ plan: Plan) {
    let spec = plan.spec
    members = plan.hosts
    settings =
      [spec.name, plan.token, "\(spec.certificates)", spec.issuer.plugin, spec.imageRepository, spec.imageTag].map {
        $0 ?? ""
      } + [spec.kubernetesVersion, spec.etcdVersion].map { $0.map { "\($0)" } ?? "" }
      + spec.extraArguments.map { "\($0.name)=\($0.value)" }
    // Each step of the user's own, by what it runs.
    let closing = plan.selection?.pipeline.closing.map { $0.onFailure + $0.always } ?? []
    pipeline = (plan.stages.flatMap(\.hosts).flatMap(\.steps).compactMap(\.usersCommand) + closing.map(\.summary))
      .sorted()
    var (work, files): (Set<String>, [String: String]) = ([], [:])
    for stage in plan.stages {
      // These stages run on the leader, which may have changed since.
      let isOfLeader = [.snapshot, .compacting, .leader].contains(stage.id)
      for turn in stage.hosts {
        work.insert(stage.id.rawValue + (isOfLeader ? "" : " on \(turn.host)"))
        for (path, seen) in turn.steps.compactMap(\.replacedFile) {
          files["\(path) on \(turn.host)"] = files["\(path) on \(turn.host)"] ?? seen.fingerprint
        }
      }
    }
    (self.work, self.files) = (work, files)
    var risks = plan.risks
    risks.disruptedMembers = []
    self.risks = risks
  }

  /// How it differs from the outline of an earlier plan; nil: it does not.
  func difference(from saved: PlanOutline) -> String? {
    if members != saved.members || settings != saved.settings { return "the cluster or its configuration has changed" }
    if let new = work.subtracting(saved.work).min() { return "it now has the stage \(new)" }
    if let gone = saved.work.subtracting(work).min() { return "it no longer has the stage \(gone)" }
    if let file = Set(files.keys).union(saved.files.keys).filter({ files[$0] != saved.files[$0] }).min() {
      return "\(file) has changed"
    }
    if pipeline != saved.pipeline { return "it runs other commands of yours now" }
    return risks == saved.risks ? nil : "it has other risks now"
  }
}

extension PipelineCommand {
  fileprivate var summary: String { arguments.joined(separator: " ") }
}

extension Step {
  fileprivate var usersCommand: String? {
    switch self {
    case .run(let command): command.summary
    case .runHere(let command): command.summary
    default: nil
    }
  }

  /// The file that it replaces or removes, as the survey saw it.
  var replacedFile: (path: String, seen: ObservedFile)? {
    switch self {
    case .write(let change): (change.file.path, change.seen)
    case .remove(let path, let seen, _), .setAttributes(let path, _, _, let seen, _): (path, seen)
    default: nil
    }
  }
}

/// What interrupted runs have staged on hosts: it is finished, or cleared away, before anything else is planned.
struct InterruptedWork {
  let input: PlanInput

  /// Nothing else is planned with it: the state afterwards is not known yet.
  ///
  /// - Parameters:
  ///   - hosts: Where; nil: everywhere.
  ///   - awaitingServed: Whether a member that runs must show the pairs before their staged copies go.
  func stages(on hosts: [HostInput]? = nil, awaitingServed: Bool = true) -> [Stage] {
    let hosts = (hosts ?? input.hosts).map {
      HostSteps(host: $0.host.name, steps: staged($0, awaitingServed: awaitingServed) + $0.discardingDefragCopy)
    }.filter { !$0.steps.isEmpty }
    return hosts.isEmpty ? [] : [Stage(id: .resuming, after: [], rollout: .together, hosts: hosts)]
  }

  private func staged(_ host: HostInput, awaitingServed: Bool) -> [Step] {
    Stage.ID.own.flatMap { stage -> [Step] in
      let folder = host.host.layout.stagingFolder(of: stage)
      guard let names = host.observed.answers.folder(folder) else { return [] }
      guard names.contains("ready") else { return [.discardStaged(folder: folder)] }
      guard StageKind.of(stage).rules.contains(.replacesPairsInUse), host.isHealthy, awaitingServed else {
        return [.resumeStaged(folder: folder)]
      }
      // A running member shows which files are in place then; until it does, the copies stay.
      return [.resumeStaged(folder: folder)] + [.server, .peer].compactMap(host.host.awaitServed) + [
        .discardStaged(folder: folder)
      ]
    }
  }
}

extension HostInput {
  /// Removes what a power cut leaves of an offline defragmentation (`restore.sh`): a link to the database, which keeps
  /// its space once the file is replaced.
  var discardingDefragCopy: [Step] {
    let (folder, name) = (host.layout.dataFolder, "quorate-defrag")
    return observed.answers.folder(folder)?.contains(name) == true ? [.discardStaged(folder: "\(folder)/\(name)")] : []
  }
}

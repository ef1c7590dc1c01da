/// How far a restore is on a host.
enum RestoreProgress: Equatable {
  case nothing
  /// It has the record.
  case begun
  /// The restored data is next to the old data.
  case prepared
  /// The data was exchanged.
  case swapped
  /// It is a member of the new cluster, and its record is gone.
  case done
}

extension PlanInput {
  func restoreProgress(of host: HostInput) -> RestoreProgress {
    guard let record = host.observed.restore(host.host.layout) else {
      let own = host.observed.record(host.host.layout)
      return own?.isFounded == true && own?.token == identity.token ? .done : .nothing
    }
    let names = host.observed.answers.folder(host.host.layout.dataFolder) ?? []
    if names.contains("quorate-swapped-\(record.id)") { return .swapped }
    return names.contains("quorate-restore-\(record.id)") ? .prepared : .begun
  }
}

extension HostInput {
  /// Runs a verb of `restore.sh` there.
  func restoreScript(_ verb: String, _ id: String, _ summary: String) -> Step {
    let layout = host.layout
    return .execute(
      HostCommand(["sh", layout.restoreScript, verb, layout.dataFolder, id], timeoutSeconds: 300, summary: summary))
  }

  /// Writes a file of a verb's own.
  func write(_ content: [UInt8], to path: String, mode: UInt16) -> Step {
    .write(
      FileChange(
        file: DesiredFile(path: path, mode: mode, owner: service.owner, content: .bytes(content)), seen: seen(path)))
  }
}

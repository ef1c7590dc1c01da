extension HostComparison {
  /// Everything on the hosts that is not as wanted, host by host; a plan decides what to do about it.
  func drift() -> [Drift] { input.hosts.flatMap(drift) }

  private func drift(on host: HostInput) -> [Drift] {
    var right: [String] = []
    let part = difference(of: host, right: &right)
    let name = host.host.name
    let layout = host.host.layout
    var found: [Drift] = []
    for (kind, steps) in [(Drift.Kind.unit, part.service), (.file, part.files), (.manifest, part.manifest)] {
      found += steps.compactMap { Self.drift($0, kind, name, layout) }
    }
    found += part.leftovers.compactMap { Self.drift($0, .file, name, layout) }
    for stage in Stage.ID.own {
      let folder = layout.stagingFolder(of: stage)
      guard let names = host.observed.answers.folder(folder) else { continue }
      let state = names.contains("ready") ? "an interrupted run did not finish" : "an interrupted run left it"
      found.append(Drift(host: name, kind: .file, path: folder, differences: [state]))
    }
    if host.service.needsActivation, !part.changesService {
      found.append(
        Drift(host: name, kind: .unit, differences: ["the member's service differs from its files, or is not running"])
      )
    }
    if host.service.needsStart {
      found.append(Drift(host: name, kind: .member, differences: ["it is not running"]))
    } else if host.service.needsRestart {
      found.append(Drift(host: name, kind: .member, differences: ["it was not started the way its files say"]))
    } else if let other = host.service.findings.first(where: { $0.subject == .member(.otherArguments) }) {
      found.append(Drift(host: name, kind: .member, differences: [other.what]))
    }
    return found
  }

  private static func drift(_ step: Step, _ kind: Drift.Kind, _ host: String, _ layout: HostLayout) -> Drift? {
    func part(_ path: String) -> Drift.Kind { path.hasPrefix(layout.pkiFolder + "/") ? .certificate : kind }
    switch step {
    case .write(let change):
      let path = change.file.path
      return Drift(
        host: host, kind: part(path), path: path, differences: change.isAddition ? ["missing"] : change.reasons,
        change: change)
    case .setAttributes(let path, _, _, _, let reasons):
      return Drift(host: host, kind: part(path), path: path, differences: reasons)
    case .remove(let path, _, let reasons):
      return Drift(host: host, kind: part(path), path: path, differences: ["not wanted"] + reasons)
    default: return nil
    }
  }
}

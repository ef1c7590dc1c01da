extension PlanPreparation {
  /// Finds members whose address or data folder the configuration has changed. A host whose member was started with another
  /// data folder is surveyed again: only that shows whether its data is still in the old one.
  ///
  /// - Throws: ``PluginError`` when the service manager cannot say how the member is stopped.
  func memberMoves(
    _ survey: ClusterSurvey, _ identity: ClusterIdentity, _ observation: ClusterObservation
  ) async throws -> MemberMoves {
    var moves = MemberMoves()
    guard identity.phase == .existing else { return moves }
    let hosts = settings.spec.hosts.filter { identity.apart[$0.name] == nil }
    moves.findAddresses(settings.spec, ClusterFacts(observation), survey.observed)
    var former: [String: HostSpec] = [:]
    for var host in hosts {
      guard let folder = survey.observed[host.name]?.formerDataFolder(host.layout) else { continue }
      host.dataFolder = String(folder.dropFirst(host.layout.root.count))
      former[host.name] = host
    }
    for (host, seen) in await assessment.look(former.mapValues(CoreProbes.dataProbes)) {
      guard let old = former[host.name], let observed = survey.observed[host.name] else { continue }
      let folder = old.layout.dataFolder
      let before = try seen.get()
      guard before.hasData(old.layout) else {
        let mount = DataMount(host: old, seen: before)
        guard let (mountPoint, source) = mount.missing, !observed.hasData(host.layout) else { continue }
        moves.unmounted.insert(host.name)
        moves.findings.append(mount.unmounted(mountPoint, source: source))
        continue
      }
      guard !observed.hasData(host.layout) else {
        moves.findings.append(
          Finding(
            .error, code: "data.two-places", host: host.name,
            what: "\(folder) and \(host.layout.dataFolder) both hold a member's data",
            why:
              "the member was started with the first, but the configuration has the second: started there, it would be "
              + "another member",
            fix: "move away the one that nobody needs: mv \(ShellWord.quoted(host.layout.dataFolder + "/member")) "
              + ShellWord.quoted(host.layout.dataFolder + "/member.old")))
        continue
      }
      let context = assessment.context(of: old, token: identity.token, phase: identity.phase)
      let service = try await settings.plugins.serviceManager.service(for: context, answers: observed.answers)
      moves.data[host.name] = MemberMoves.Data(folder: folder, stop: service.stop)
    }
    return moves
  }
}

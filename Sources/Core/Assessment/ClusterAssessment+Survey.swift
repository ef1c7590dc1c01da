extension ClusterAssessment {
  /// Surveys all connected hosts in parallel, with one command each.
  ///
  /// - Parameter comparingHashes: Whether the members are asked for their hashes, if no client has to wait for that.
  /// - Throws: ``PluginError`` when a plugin cannot say what it must know.
  func survey(comparingHashes: Bool) async throws(PluginError) -> ClusterSurvey {
    var surveys: [String: Survey] = [:]
    let all = settings.spec.hosts + settings.otherHosts
    for host in all {
      let context = context(of: host, token: nil, phase: .founding)
      let asked =
        (try await settings.plugins.serviceManager.probes(for: context))
        + (try await settings.plugins.manifestWriter.probes(for: context))
      let probes =
        CoreProbes.probes(for: host)
        + HostNetwork.probes(for: host, among: settings.spec.hosts)
        + asked + asked.foldersOfFiles
      let use = host == all.first ? [KubernetesUse.probe(of: host)] : []
      surveys[host.name] = Survey(probes + use, versionsIn: host.layout.lockFile.parentFolder)
    }
    let hosts = all.filter { sessions[$0.name] != nil }
    settings.report(.surveyStarted(hosts: hosts.map(\.name)))
    let (toolkit, clock, report) = (settings.toolkit, settings.wallClock, settings.report)
    // Control-plane nodes are surveyed if they are connected.
    async let nodes = observeNodes(settings.spec.controlPlane.filter { sessions[$0.name] != nil })
    let results = await forEachHost(hosts) { [sessions, surveys] host -> Result<ObservedHost, RunFailure> in
      guard let session = sessions[host.name], let survey = surveys[host.name] else {
        return .failure(RunFailure.notConnected(host))
      }
      let start = clock()
      do {
        let observed = try await survey.observe(session, toolkit: toolkit, wallClock: clock)
        report(.surveyed(host: host.name, seconds: clock() - start))
        return .success(observed)
      } catch {
        let failure = RunFailure(error, doing: "survey", host: host)
        // The code that cancelled it reports why.
        if failure.subject != .connection(.cancelled) { report(.surveyFailed(host: host.name, why: failure.why)) }
        return .failure(failure)
      }
    }
    var observed: [String: ObservedHost] = await nodes
    for case .success(let host) in results { observed[host.name] = host }
    await checkMissingData(in: &observed)
    var result = ClusterSurvey(observed: observed, failures: results.failures())
    let silent = hosts.filter { host in observed[host.name].map { EtcdSurvey.isUnanswerable($0.answers) } ?? false }
    let seen = result.observed
    let asked = await forEachHost(silent) { [sessions, settings] host -> Result<MemberObservation, RunFailure> in
      guard let session = sessions[host.name], let answers = seen[host.name]?.answers else {
        return .failure(RunFailure.notConnected(host))
      }
      let access = MemberAccess(makeClient: settings.etcdClients)
      do { return .success(try await access.observe(session, after: answers)) } catch {
        return .failure(RunFailure(error, doing: "ask the member on", host: host))
      }
    }
    for case .success(let observation) in asked { result.askedFromHere[observation.host] = observation }
    let members = result.cluster(settings.spec)
    await readDataOwners(in: &result.observed, silentIn: members)
    if comparingHashes {
      let aligned = await aligningHashes(of: members, isFresh: true)
      for member in aligned.members { result.hashes[member.host] = member.hash }
    }
    return result
  }
}

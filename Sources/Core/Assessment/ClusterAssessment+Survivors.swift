extension ClusterAssessment {
  /// Finds out what is left of the cluster on each host, without starting or stopping anything. A running member
  /// reports how far its log is committed, even without a quorum. For a stopped one, the end of its log is read.
  func survivors(_ survey: ClusterSurvey) async -> [SurvivorData] {
    let hosts = settings.spec.hosts.filter { survey.observed[$0.name]?.hasData($0.layout) == true }
    let members = survey.cluster(settings.spec).members
    return await logs(on: hosts).map { data in
      guard let status = members.first(where: { $0.host == data.host })?.status else { return data }
      var data = data
      // Its latest state may not be in the file yet.
      data.committedIndex = Swift.max(data.committedIndex ?? 0, status.raftIndex)
      data.clusterID = status.clusterID
      return data
    }
  }

  /// Asks the hosts whose members do not say who they are whose data they have, and adds their answers.
  func readDataOwners(in observed: inout [String: ObservedHost], silentIn members: ClusterObservation) async {
    var probes: [String: [Probe]] = [:]
    for host in settings.spec.hosts where members[host.name]?.memberID == nil {
      guard let seen = observed[host.name], seen.record(host.layout)?.memberID != nil, seen.hasData(host.layout)
      else { continue }
      probes[host.name] = [
        .command(id: Preflight.ownerID, RestoreScript.looking("owner", host.layout, timeoutSeconds: 5))
      ]
    }
    for case (let host, .success(let seen)) in await look(probes) {
      observed[host.name]?.answers.byKey[Preflight.ownerID] = seen.answers.byKey[Preflight.ownerID]
    }
  }

  /// Reads the end of the write-ahead log on each host. What cannot be read is nil in the answer.
  func logs(on hosts: [HostSpec]) async -> [SurvivorData] {
    let probes = hosts.map { host in
      (host.name, [Probe.command(id: "look", RestoreScript.looking("look", host.layout, timeoutSeconds: 100))])
    }
    var said: [String: String] = [:]
    for case (let host, .success(let seen)) in await look(Dictionary(probes) { first, _ in first }) {
      said[host.name] = seen.answers.output("look")
    }
    return hosts.map { SurvivorData(host: $0.name, looked: said[$0.name] ?? "") }
  }
}

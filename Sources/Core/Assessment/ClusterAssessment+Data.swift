/// Tells a member's log that is gone from one that cannot be read. To the survey they look the same: on a failing disk,
/// a shell finds no folder and no names in it.
extension ClusterAssessment {
  /// Asks the hosts whose data seems to be gone why they do not list it, and adds their answers.
  func checkMissingData(in observed: inout [String: ObservedHost]) async {
    var probes: [String: [Probe]] = [:]
    for host in settings.spec.hosts {
      guard let seen = observed[host.name], seen.record(host.layout)?.isFounded == true, !seen.hasData(host.layout)
      else { continue }
      let listing = HostCommand(
        ["sh", "-c", #"ls -- "$1/" 2>&1"#, "quorate", host.layout.walFolder], timeoutSeconds: 10)
      probes[host.name] = [.command(id: ObservedHost.listingID, listing)]
    }
    for (host, seen) in await look(probes) {
      observed[host.name]?.answers.byKey[ObservedHost.listingID] =
        switch seen {
        case .success(let seen): seen.answers.byKey[ObservedHost.listingID]
        case .failure(let failure): .unavailable(failure.why)
        }
    }
  }
}

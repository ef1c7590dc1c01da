/// What a rotation of the CA must know beyond the survey.
extension ClusterAssessment {
  /// The hosts whose members were started before their CA file was written, according to their handshakes. One that
  /// cannot be asked is included if the file has two CAs: an unneeded restart does no harm.
  func staleTrust(_ survey: ClusterSurvey, _ rotation: AuthorityRotation) async -> Set<String> {
    let hosts = settings.spec.hosts.filter { survey.observed[$0.name] != nil }
    let answers = await forEachHost(hosts) { [sessions] host -> Result<Bool, RunFailure> in
      guard let session = sessions[host.name] else { return .success(false) }
      let path = host.layout.authorityCertificate
      let answer = try? await session.perform(
        [.trusts(host.peerEndpoint, authorities: path, layout: host.layout, seconds: 3)], timeoutSeconds: 30)
      switch answer?.replies.first {
      case .done?: return .success(false)
      case .unavailable?: return .success((rotation.trusted[host.name] ?? []).count > 1)
      default: return .success(true)
      }
    }
    var stale: Set<String> = []
    for (host, answer) in zip(hosts, answers) { if case .success(true) = answer { stale.insert(host.name) } }
    return stale
  }
}

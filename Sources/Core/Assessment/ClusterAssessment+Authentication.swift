extension ClusterAssessment {
  /// Whether etcd's own authentication is on; nil if no member says.
  func isAuthenticationEnabled() async -> Bool? {
    for host in settings.spec.hosts {
      guard let session = sessions[host.name] else { continue }
      let answer = try? await MemberAccess(makeClient: settings.etcdClients).call(session) {
        try await $0.isAuthenticationEnabled()
      }
      if let answer { return answer }
    }
    return nil
  }
}

extension ClusterAssessment {
  /// Asks the hosts' kubeadm for the Kubernetes version, if the configuration has none. It costs each host a round
  /// trip before the survey, because what a survey asks for depends on the version (an image, a kubeadm's manifest).
  ///
  /// - Returns: The version, nil if it is unknown or the findings include an error; and the findings.
  func hostsVersion() async -> (version: Version?, findings: [Finding]) {
    let spec = settings.spec
    let hosts = spec.hosts.filter { sessions[$0.name] != nil }
    let (toolkit, clock) = (settings.toolkit, settings.wallClock)
    let answers = await forEachHost(hosts) { [sessions] host -> Result<ProbeAnswers, RunFailure> in
      guard let session = sessions[host.name] else { return .failure(RunFailure.notConnected(host)) }
      do {
        let observed = try await Survey([HostKubeadm.probe]).observe(session, toolkit: toolkit, wallClock: clock)
        return .success(observed.answers)
      } catch { return .failure(RunFailure(error, doing: "ask kubeadm on", host: host)) }
    }
    // Hosts that did not answer also fail in the survey, which reports them.
    let asked = zip(hosts, answers).compactMap { host, answer in
      if case .success(let answers) = answer { (host: host.name, answers: answers) } else { nil }
    }
    guard !asked.isEmpty else { return (nil, []) }
    let versions = HostVersions(asking: asked)
    guard let version = versions.version else { return (nil, versions.findings) }
    let evidence = spec.letsKubeadmWrite ? nil : KubernetesRelease(version)?.evidenceFinding
    return (version, versions.findings + [evidence].compactMap(\.self))
  }
}

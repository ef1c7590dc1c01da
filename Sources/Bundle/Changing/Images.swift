public import QuorateCore

/// The container images that hosts need.
public struct ImageReport: Sendable {
  /// The images of each host that could be asked.
  public var hosts: [HostImages]
  /// Why the others could not.
  public var failures: [RunFailure] = []
}

extension ManagedCluster {
  /// Lists the images that each host needs, and whether it has them. For those of an upgrade, ask ``at(_:)``.
  ///
  /// - Parameter offline: Whether only the configuration is used, and no host is asked.
  public func images(offline: Bool = false) async throws(ClusterProblem) -> ImageReport {
    if offline, spec.kubernetesVersion == nil {
      let failure = RunFailure(
        code: "images.version", what: "the images depend on the hosts: kubernetesVersion is not set",
        why: "without it the hosts' kubeadm are asked", fix: "set kubernetesVersion, or leave out --offline")
      throw ClusterProblem([failure], now: ClusterProblem.nothingDone, cause: .configuration)
    }
    return try await withRun { managed in
      if offline { return ImageReport(hosts: try await managed.run.requiredImages(nil)) }
      let survey = try await managed.survey()
      try managed.check(survey.versionFindings)
      let (images, failures) = await managed.run.presentImages(try await managed.run.requiredImages(survey))
      return ImageReport(hosts: images, failures: survey.failures + failures)
    }
  }

  /// Streams an archive of images to the hosts that lack one, and imports it there.
  ///
  /// - Parameters:
  ///   - archive: A file as `docker save` or `ctr images export` writes it.
  ///   - names: Only these hosts; empty: all.
  ///   - runtime: `ctr`, `docker` or `podman`; nil: it is detected.
  ///   - again: Whether hosts that have all their images get it too.
  ///   - seen: Receives what the hosts have at the end, also if some failed.
  /// - Returns: The hosts that got the archive; nil: no container runs on the hosts.
  @discardableResult
  public func loadImages(
    from archive: String, hosts names: [String] = [], runtime: String? = nil, again: Bool = false,
    seen: ([HostImages]) -> Void = { _ in }
  ) async throws(ClusterProblem) -> [String]? {
    let now = "no image was loaded"
    for name in names { try expect(host: name, option: "--hosts", now: now) }
    do { try ImageArchive.check(archive) } catch { throw ClusterProblem([error], now: now, cause: .usage) }
    return try await withRun(now: now) { managed in
      // A host that was not selected, or cannot be reached, delays nothing.
      var failures = await managed.run.connect(to: spec.hosts.filter { names.isEmpty || names.contains($0.name) })
      try await managed.run.lock()
      let survey = try await managed.run.survey()
      try managed.check(survey.versionFindings)
      let required = try await managed.run.requiredImages(survey)
      failures += survey.failures
      if required.allSatisfy(\.images.isEmpty), failures.isEmpty { return nil }
      let (before, unknown) = await managed.run.presentImages(required, program: runtime)
      let due = before.filter { again || !$0.missing.isEmpty }
      let (after, failed) = await managed.run.loadImages(archive, for: due, program: runtime)
      seen(before.filter { host in !due.contains { $0.host == host.host } } + after)
      failures += unknown + failed
      failures += after.filter { !$0.missing.isEmpty }.map { host in
        RunFailure(
          host: host.host, code: "images.not-in-archive",
          what: "\(host.host) still has no \(host.missing.joined(separator: ", "))",
          why: "\(archive) was imported, but contains no image with that name",
          fix: "make the archive from the images that quorate images lists, with exactly these names")
      }
      guard !failures.isEmpty else { return due.map(\.host) }
      let loaded = after.count(where: \.missing.isEmpty)
      throw ClusterProblem(
        failures,
        now: loaded == 0 ? "no host has all the images that it needs" : "\(loaded) of \(due.count) hosts have theirs",
        state: after.isEmpty ? .unchanged : .unfinished)
    }
  }
}

internal import QuorateConfiguration
public import QuorateCore

extension ManagedCluster {
  /// Moves the members to another version, one at a time, the leader last. Then ``spec`` has that version, and so has the
  /// configuration's file if it can be edited.
  ///
  /// - Parameter version: One of Kubernetes (1.33.9), whose kubeadm decides etcd's, or one of etcd (3.5.32).
  @discardableResult
  public mutating func upgrade(to version: Version) async throws(ClusterProblem) -> ClusterChange {
    let target = try at(version)
    let etcd =
      target.spec.etcdVersion ?? target.spec.kubernetesVersion.flatMap { KubernetesRelease($0)?.etcdVersion } ?? version
    let edit = target.edit(to: version)
    defer { if edit?.isWritten == true, edit?.isEmpty == false { spec = target.spec } }
    let change = try await target.perform(.upgrade(UpgradeRequest(etcd: etcd)), writing: edit)
    if !isDryRun { spec = target.spec }
    return change
  }

  /// The same cluster with another version of Kubernetes or etcd, to ask what an upgrade needs.
  public func at(_ version: Version) throws(ClusterProblem) -> ManagedCluster {
    if let tag = spec.imageTag, version.isOfKubernetes || Version(tag) != version {
      throw ClusterProblem([
        RunFailure(
          code: "config.image-tag", what: "the configuration sets the image's tag itself (etcd.imageTag): \(tag)",
          why: "another version would not change it",
          fix: "set the new tag there, then name the version of etcd that it has: quorate upgrade --to VERSION; or "
            + "remove the tag")
      ])
    }
    guard !version.isOfKubernetes || KubernetesRelease(version) != nil else {
      throw ClusterProblem([
        RunFailure(
          code: "usage.version", what: "Kubernetes \(version) is not known",
          why: "it is older or newer than the versions that are",
          fix: "name a known one, or a version of etcd instead; quorate status shows the one that runs")
      ])
    }
    var cluster = self
    if version.isOfKubernetes { cluster.spec.kubernetesVersion = version } else { cluster.spec.etcdVersion = version }
    return cluster
  }

  /// Whether an upgrade can write its version into the configuration's file.
  package func canRecord(_ version: Version) -> Bool { (try? at(version))?.edit(to: version) != nil }

  /// The edit that writes this cluster's new version into its file; nil: the user has to do that.
  private func edit(to version: Version) -> ConfigurationChange? {
    guard let reference, let loaded, let before = reference.bytes else { return nil }
    let edit = VersionEdit(before, loaded)
    guard let after = version.isOfKubernetes ? edit.text(kubernetes: version) : edit.text(etcd: version),
      let read = finder.read(reference, after).spec, read.kubernetesVersion == spec.kubernetesVersion,
      read.etcdVersion == spec.etcdVersion, read.hosts == spec.hosts
    else { return nil }
    return ConfigurationChange(reference: reference, before: before, after: after, subject: .version(version))
  }
}

extension ManagedRun {
  /// Adds to an upgrade what it must know of the hosts: missing images, and whether authentication is on.
  func completed(_ request: PlanRequest, _ survey: Survey) async throws -> PlanRequest {
    guard case .upgrade(var upgrade) = request else { return request }
    try check(survey.failures)
    let (images, failures) = await run.presentImages(try await run.requiredImages(survey))
    try check(failures)
    for host in images where !host.missing.isEmpty { upgrade.missingImages[host.host] = host.missing }
    let authentication = await run.authenticationState()
    if authentication == true { upgrade.isAuthenticationEnabled = true }
    upgrade.isAuthenticationUnknown = authentication == nil ? true : nil
    return .upgrade(upgrade)
  }
}

extension Version {
  /// Whether it is a version of Kubernetes, not of etcd.
  package var isOfKubernetes: Bool { major == 1 }
}

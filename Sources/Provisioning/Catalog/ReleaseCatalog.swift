internal import QuoratePlan

/// Everything that hosts may need for a Kubernetes version, with any service manager: the contents of a bundle.
///
/// ``KubernetesRelease`` knows which etcd and which sandbox image belong to a Kubernetes version.
enum ReleaseCatalog {
  /// The release files, for one kind of machine.
  ///
  /// - Parameters:
  ///   - kubernetes: The version of Kubernetes, which is the kubelet's.
  ///   - etcd: The version of etcd.
  ///   - machine: What `uname -m` says, or `amd64` or `arm64`.
  ///   - versions: What the source's `versions.json` says, if it has one.
  /// - Throws: ``RunFailure`` if nothing is known of this version of Kubernetes, or not all of it is published for this machine.
  static func files(
    kubernetes: Version, etcd: Version, machine: String, versions: [String: String] = [:]
  ) throws(RunFailure) -> [ReleaseFile] {
    _ = try Self.release(kubernetes)
    guard let architecture = Architecture(machine: machine) else {
      let finding = Architecture.finding(about: machine)
      throw RunFailure(code: finding.code, what: finding.what, why: finding.why, fix: finding.fix)
    }
    let runtime = try RuntimeVersions(kubernetes: kubernetes, stated: versions)
    return [
      CatalogProgram.kubelet.release(kubernetes, architecture),
      runtime.release(of: .containerd, architecture),
      runtime.release(of: .runc, architecture),
      CatalogProgram.etcd.release(etcd, architecture),
    ]
  }

  /// The container images: etcd's, and that of a pod's sandbox.
  ///
  /// - Throws: ``RunFailure`` if nothing is known of this version of Kubernetes.
  static func images(kubernetes: Version, etcd: Version) throws(RunFailure) -> [String] {
    let release = try Self.release(kubernetes)
    return ["\(release.imageRepository)/etcd:\(KubernetesRelease.imageTag(etcd: etcd))", release.pauseImage]
  }

  private static func release(_ kubernetes: Version) throws(RunFailure) -> KubernetesRelease {
    guard let release = KubernetesRelease(kubernetes) else {
      throw RunFailure(
        code: "install.kubernetes", what: "nothing is known of Kubernetes v\(kubernetes)",
        why: "this version knows \(KubernetesRelease.knownRangeText)", fix: "choose one of those versions")
    }
    return release
  }
}

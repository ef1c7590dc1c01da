internal import ArgumentParser
internal import QuorateCore

/// A version that members are to run: one of Kubernetes (`v1.33.9`), which decides etcd's, or one of etcd (`3.5.32`).
struct TargetVersion: ExpressibleByArgument, Equatable {
  let version: Version

  /// Whether it is one of Kubernetes.
  var isKubernetes: Bool { version.major == 1 }

  init?(argument: String) {
    guard let version = Version(argument), version.major == 1 || version.major == 3 else { return nil }
    self.version = version
  }

  /// The specification with this version.
  ///
  /// - Throws: ``RunFailure`` if no version would change what runs.
  func applied(to spec: ClusterSpec) throws(RunFailure) -> ClusterSpec {
    var spec = spec
    if let tag = spec.imageTag, isKubernetes || Version(tag) != version {
      throw RunFailure(
        code: "config.image-tag", what: "the configuration sets the image's tag itself (etcd.imageTag): \(tag)",
        why: "another version would not change it",
        fix:
          "set the new tag there, then name the version of etcd that it has: quorate upgrade --to VERSION; or remove the tag"
      )
    }
    guard isKubernetes else {
      spec.etcdVersion = version
      return spec
    }
    guard KubernetesRelease(version) != nil else {
      throw RunFailure(
        code: "usage.version", what: "Kubernetes \(version) is not known",
        why: "it is older or newer than the versions that are",
        fix: "name a known one, or a version of etcd instead; quorate status shows the one that runs")
    }
    spec.kubernetesVersion = version
    return spec
  }
}

extension KubernetesRelease {
  /// The versions of etcd that have no image `etcd:VERSION-0` in the Kubernetes registry, with a later one that has.
  ///
  /// Source: `registry.k8s.io/images/k8s-staging-etcd/images.yaml` in kubernetes/k8s.io, as far as 3.5.21 and 3.6.1.
  private static let withoutImage: [(versions: Range<Version>, next: Version)] = [
    (Version(3, 4, 14)..<Version(3, 5), Version(3, 5, 21)), (Version(3, 5, 2)..<Version(3, 5, 3), Version(3, 5, 21)),
    (Version(3, 5, 18)..<Version(3, 5, 21), Version(3, 5, 21)), (Version(3, 6, 0)..<Version(3, 6, 1), Version(3, 6, 1)),
  ]

  /// A version to use instead of one whose image was never published; nil: this one is not known to be missing.
  package static func substitute(forUnpublishedEtcd version: Version) -> Version? {
    withoutImage.first { $0.versions.contains(version) }?.next
  }
}

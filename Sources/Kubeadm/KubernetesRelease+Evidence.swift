extension KubernetesRelease {
  /// How well the rules for a version are confirmed.
  public enum Evidence: String, Sendable, Hashable {
    /// Compared byte for byte with the output of a real kubeadm of this minor version.
    case compared
    /// Derived from kubernetes' sources, and written down file by file with the source of each
    /// (`Tests/StaticPodTests/Golden`).
    case recorded
    /// Derived by the same rules. Only the places where they change were examined.
    case derived
  }

  /// What the rules for this version rest on.
  public var evidence: Evidence {
    switch version.minor {
    case 20...25, 29...34: .compared
    case 28, 35...37: .recorded
    default: .derived
    }
  }

  /// The warning for a version that was never compared; nil if none is needed.
  public var evidenceFinding: Finding? {
    guard evidence == .derived else { return nil }
    return Finding(
      .warning, code: "kubernetes.derived",
      what:
        "what kubeadm v\(version.minorText) writes is derived from the sources of its neighbours, and was never "
        + "compared with that kubeadm",
      why: "a detail of the manifest may differ from what kubeadm would write",
      fix: "let the host's kubeadm write it: `manifestWriter: {plugin: kubeadm}`")
  }
}

extension ClusterSpec {
  /// Whether the hosts' own kubeadm writes the manifests, so that our rules for manifests are not used.
  public var letsKubeadmWrite: Bool { manifestWriter.plugin == "kubeadm" }
}

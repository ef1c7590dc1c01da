/// The Kubernetes version according to the hosts' own kubeadm, if the configuration does not name one.
///
/// The hosts must agree, because the version decides about manifest, image, certificates and the kubelet's form, and
/// all members must be alike. A host without kubeadm follows the others.
package struct HostVersions: Sendable, Hashable {
  /// The version; nil if ``findings`` has an error.
  package let version: Version?
  /// Why there is no version, or what is worth knowing.
  package private(set) var findings: [Finding]

  /// Evaluates what hosts answered to ``HostKubeadm/probe``. A kubeadm that timed out is not a missing one.
  package init(asking asked: [(host: String, answers: ProbeAnswers)]) {
    let said = asked.filter { !HostKubeadm.isSilent(in: $0.answers) }
    self.init(said.map { ($0.host, HostKubeadm.version(in: $0.answers)) })
    var silent = asked.filter { HostKubeadm.isSilent(in: $0.answers) }.map {
      Finding.silent("kubeadm version", host: $0.host)
    }
    if said.allSatisfy({ HostKubeadm.version(in: $0.answers) == nil }), !silent.isEmpty { findings = [] }
    // One busy host must not keep a backup from being taken.
    for index in silent.indices where version != nil { silent[index].severity = .warning }
    findings += silent
  }

  /// Evaluates the hosts' answers.
  ///
  /// - Parameter said: Each host that was asked, in the configuration's order, with the version of its kubeadm; nil: it
  ///   has none, or it reports no version.
  package init(_ said: [(host: String, version: Version?)]) {
    let known = said.compactMap { entry in entry.version.map { (host: entry.host, version: $0) } }
    guard let first = known.first?.version else {
      version = nil
      findings = [
        Finding(
          .error, code: "kubernetes.version-unknown",
          what: "kubernetesVersion is not set, and no host has a kubeadm that reports its version",
          why: "it decides etcd's version, flags and image, the manifest and the certificates",
          fix: "set kubernetesVersion to the version of your hosts' kubelet, or install kubeadm there")
      ]
      return
    }
    guard known.allSatisfy({ $0.version == first }) else {
      version = nil
      findings = [
        Finding(
          .error, code: "kubernetes.versions-differ",
          what: "the hosts have different versions of kubeadm: "
            + known.map { "\($0.host) v\($0.version)" }.joined(separator: ", "),
          why: "kubernetesVersion is not set, so they decide, and all members must use the same version",
          fix: "set kubernetesVersion, or install one version of kubeadm on all hosts")
      ]
      return
    }
    guard let release = KubernetesRelease(first) else {
      version = nil
      findings = [
        Finding(
          .error, code: "kubernetes.version-unknown",
          what: "the hosts' kubeadm is v\(first), which is not known here",
          why: "Quorate knows kubeadm for \(KubernetesRelease.knownRangeText)",
          fix: "set kubernetesVersion to one of these versions, or use a newer Quorate")
      ]
      return
    }
    version = first
    let without = said.filter { $0.version == nil }.map(\.host)
    findings =
      without.isEmpty
      ? []
      : [
        Finding(
          .note, code: "kubernetes.version-of-others",
          what:
            "no kubeadm on \(without.joined(separator: ", ")): the others' version v\(release.version) is used there "
            + "too"
        )
      ]
  }
}

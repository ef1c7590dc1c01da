internal import QuorateContracts
internal import QuorateKubeadm

/// What the rules of kubeadm and Quorate mean for a member, so that a manifest writer does not have to know them.
public struct PreparedBody: Codable, Sendable {
  /// etcd's arguments, `--name=value` each, extra ones included, as the member's `etcdVersion` spells them.
  public var arguments: [String]
  /// `kubeadmcfg.yaml`: for the kubeadm that answered the probe `kubeadm.version` (`kubeadm version -o short`), else for
  /// that of the member's `kubernetesVersion`.
  public var configuration: FileBody
  /// What is wrong with the extra arguments or the token. Put it in the answer, and return no files if one of them is
  /// an error.
  public var findings: [FindingBody]

  /// Nil if the Kubernetes version is not known.
  init?(_ answered: AnsweredMember) {
    let member = answered.member
    guard let release = KubernetesRelease(member.kubernetesVersion) else { return nil }
    arguments = EtcdFlags(of: member, release: release, etcd: member.etcdVersion).commandLine
    let kubeadm = HostKubeadm.version(in: answered.answers)
    configuration = FileBody(KubeadmConfiguration(of: member, release: release, kubeadm: kubeadm).file)
    findings = (ManagedFlags.findings(for: member, release: release) + member.tokenFindings).map { FindingBody($0) }
  }
}

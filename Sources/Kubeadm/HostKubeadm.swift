/// A host's kubeadm. Its version determines which `kubeadmcfg.yaml` it accepts. A host does not need to have one.
public enum HostKubeadm {
  private static let id = "kubeadm.version"

  /// The probe; every manifest writer uses it.
  public static let probe = Probe.command(
    id: id, HostCommand(["kubeadm", "version", "-o", "short"], timeoutSeconds: 10))

  /// The version in the answer; nil if there is no kubeadm, or no version in its answer.
  public static func version(in answers: ProbeAnswers) -> Version? {
    answers.version(of: .kubeadm, id)
  }

  /// Whether the probe timed out.
  public static func isSilent(in answers: ProbeAnswers) -> Bool { answers.ranOutOfTime(id) }

  /// The findings for a host whose kubeadm has another version than the configuration.
  public static func findings(for member: MemberContext, release: KubernetesRelease, kubeadm: Version?) -> [Finding] {
    guard let kubeadm, kubeadm != release.version else { return [] }
    let isOtherMinor = (kubeadm.major, kubeadm.minor) != (release.version.major, release.version.minor)
    return [
      Finding(
        isOtherMinor ? .warning : .note, code: "kubeadm.version", host: member.host.name,
        what: "the host's kubeadm is v\(kubeadm), but the configuration says v\(release.version)",
        why: isOtherMinor
          ? "Quorate does not need it, but run by hand with kubeadmcfg.yaml it may refuse the version or write "
            + "another manifest"
          : "",
        fix: isOtherMinor ? "install kubeadm v\(release.version.minorText), or set kubernetesVersion" : "")
    ]
  }
}

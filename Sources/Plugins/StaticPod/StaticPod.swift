public import QuorateContracts
internal import QuorateKubeadm

/// Describes a member as a static pod: the manifest that kubeadm would write, in the kubelet's manifests folder, and
/// `kubeadmcfg.yaml`.
///
/// The manifest is the same, byte for byte, as the host's kubeadm writes for that `kubeadmcfg.yaml` (`kubeadm init
/// phase etcd local --config=…`). There is one exception: if the configured etcd version does not support a flag or
/// probe of this kubeadm, the manifest follows the etcd version, and a finding says so.
public struct StaticPod: ManifestWriter {
  /// Its name and how it is created.
  public static let registration = PluginRegistration(
    descriptor: PluginDescriptor(
      id: "static-pod", kind: .manifestWriter, version: "0.1.0",
      summary: "A static pod's manifest, byte for byte as kubeadm writes it.", settings: SchemaObject(),
      manifestForm: .staticPod),
    make: .manifestWriter { _, _ throws(PluginError) in StaticPod() })

  /// Creates the writer. It has no settings.
  public init() {}

  /// Asks for the version of the host's kubeadm. A host does not need to have one.
  public func probes(for member: MemberContext) async throws(PluginError) -> [Probe] {
    [HostKubeadm.probe, .file(path: member.host.layout.staticPodManifest, limit: 65_536)]
  }

  /// The manifest and `kubeadmcfg.yaml`.
  public func manifest(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ManifestReply {
    guard let release = KubernetesRelease(member.kubernetesVersion) else {
      throw PluginError(
        plugin: Self.registration.descriptor.id, why: "Kubernetes v\(member.kubernetesVersion) is not known",
        fix: "set kubernetesVersion to one of \(KubernetesRelease.knownRangeText)")
    }
    let kubeadm = HostKubeadm.version(in: answers)
    var reply = ManifestReply(
      images: [member.image], findings: ManagedFlags.findings(for: member, release: release) + member.tokenFindings)
    // A manifest that must not be used is not written: errors stop the run before anything changes.
    guard !reply.findings.contains(where: { $0.severity == .error }) else { return reply }
    reply.findings += HostKubeadm.findings(for: member, release: release, kubeadm: kubeadm)
    reply.findings += Self.deviations(of: member, release: release)
    reply.configuration = [KubeadmConfiguration(of: member, release: release, kubeadm: kubeadm).file]
    reply.manifest = [
      DesiredFile(
        path: member.host.layout.staticPodManifest, mode: 0o600,
        text: EtcdPod(member: member, release: release).text)
    ]
    return reply
  }

  /// The findings about differences from kubeadm's manifest that the member's etcd version requires.
  static func deviations(of member: MemberContext, release: KubernetesRelease) -> [Finding] {
    let etcd = member.etcdVersion
    let form = EtcdPodForm(kubernetes: release.version)
    guard !EtcdFlags.areKubeadms(release, etcd: etcd) || form.probes(for: etcd) != form.probes else { return [] }
    return [
      Finding(
        .warning, code: "etcd.unusual-version", host: member.host.name,
        what:
          "kubeadm v\(release.version.minorText) would start etcd \(etcd) with flags or probes that it does not know",
        why: "the manifest has those of etcd \(etcd) instead, so it differs from kubeadm's",
        fix: "")
    ]
  }
}

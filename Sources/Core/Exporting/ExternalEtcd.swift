/// The part of a control plane's `ClusterConfiguration` that points its kubeadm to this cluster: `etcd.external`.
///
/// Source: kubernetes `cmd/kubeadm/app/apis/kubeadm/v1beta2`, `v1beta3`, `v1beta4` (`ExternalEtcd`). The fields are
/// the same in all three.
public struct ExternalEtcd: Sendable, Hashable {
  /// The API version for the control plane's kubeadm.
  public let api: KubeadmAPI
  /// The members' client URLs, in the configuration's order.
  public let endpoints: [String]
  /// Where the files are on a control-plane node.
  public let layout: HostLayout

  /// Describes a cluster.
  ///
  /// - Parameters:
  ///   - spec: The cluster.
  ///   - kubeadm: The version of the control plane's kubeadm.
  public init(of spec: ClusterSpec, kubeadm: Version) {
    api = .taken(by: kubeadm)
    endpoints = spec.hosts.map(\.clientURL)
    layout = HostLayout()
  }

  /// The CA's certificate on a control-plane node.
  public var authorityFile: String { layout.authorityCertificate }
  /// The kube-apiserver's certificate there.
  public var certificateFile: String { layout.certificate(.apiserverEtcdClient) }
  /// Its key there.
  public var keyFile: String { layout.key(.apiserverEtcdClient) }

  /// The YAML document.
  public var text: String {
    var lines = ["apiVersion: \(api.rawValue)", "kind: ClusterConfiguration", "etcd:", "  external:", "    endpoints:"]
    lines += endpoints.map { "    - \(GoYAML.quoted($0))" }
    lines += ["    caFile: \(authorityFile)", "    certFile: \(certificateFile)", "    keyFile: \(keyFile)"]
    return lines.joined(separator: "\n") + "\n"
  }
}

extension ExternalEtcd {
  /// Why the control plane's kubeadm will not accept the cluster's etcd version; nil if it will.
  ///
  /// - Parameters:
  ///   - spec: The cluster. The configuration says which version its members run.
  ///   - kubeadm: The version of the control plane's kubeadm.
  public static func refusal(of spec: ClusterSpec, by kubeadm: Version) -> Finding? {
    // The caller names no plugins, so only the bundled writer of member units can be recognised.
    refusal(of: spec, by: kubeadm, manifests: spec.manifestWriter.plugin == "unit-file" ? .memberUnit : nil)
  }

  /// The same, for a manifest writer that writes this form.
  package static func refusal(of spec: ClusterSpec, by kubeadm: Version, manifests: ManifestForm?) -> Finding? {
    guard let release = KubernetesRelease(kubeadm) else { return nil }
    let minimum = release.minimumExternalEtcd
    let named = spec.imageTag.flatMap { Version($0) } ?? spec.etcdVersion
    let usual = spec.kubernetesVersion.flatMap { KubernetesRelease($0)?.etcdVersion }
    guard let etcd = named ?? usual, etcd < minimum else { return nil }
    let why = "it needs an external etcd of \(minimum) or later: `kubeadm init` stops with ExternalEtcdVersion"
    // If etcd is a program installed on the hosts, the Kubernetes version does not determine its version.
    if named == nil, manifests == .memberUnit {
      return Finding(
        .warning, code: "export.etcd-version", what: "kubeadm v\(kubeadm) may refuse this cluster", why: why,
        fix: "check with quorate status that every member runs etcd \(minimum) or later")
    }
    let path = UpgradePath(running: ["": etcd], target: UpgradePath.sound(like: minimum))
    return Finding(
      .warning, code: "export.etcd-version",
      what: "kubeadm v\(kubeadm) refuses this cluster: etcd \(etcd) is too old for it",
      why: why, fix: "upgrade the members first: \(path.commands)")
  }
}

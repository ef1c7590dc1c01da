import QuorateConfiguration
import QuoratePlan
import Testing

@Suite struct VersionEditTests {
  /// A configuration with these lines about versions.
  private func text(_ lines: String) -> String {
    """
    apiVersion: quorate/v1
    kind: EtcdCluster
    metadata: {name: prod}
    spec:
    \(lines)
      hosts: [{name: infra0, address: 10.0.0.6}]
      transport: {plugin: local}
      serviceManager: {plugin: systemd-kubelet}
      manifestWriter: {plugin: static-pod}

    """
  }

  private func edited(_ text: String, kubernetes: Version? = nil, etcd: Version? = nil) throws -> String? {
    let bytes = Array(text.utf8)
    let loaded = KnownPlugins.loader.load(file: "cluster.yaml", bytes: bytes)
    try #require(loaded.spec != nil, "\(loaded.findings)")
    let edit = VersionEdit(bytes, loaded)
    let after = kubernetes.map { edit.text(kubernetes: $0) } ?? etcd.flatMap { edit.text(etcd: $0) }
    guard let after else { return nil }
    let spec = KnownPlugins.loader.load(file: "cluster.yaml", bytes: after).spec
    #expect(kubernetes == nil || spec?.kubernetesVersion == kubernetes)
    #expect(etcd == nil || spec?.etcdVersion == etcd)
    return String(decoding: after, as: UTF8.self)
  }

  @Test(arguments: [
    ("  kubernetesVersion: v1.20.2   # the kubelets'", "  kubernetesVersion: v1.22.0   # the kubelets'"),
    ("  kubernetesVersion: \"v1.20.2\"", "  kubernetesVersion: \"v1.22.0\""),
  ])
  func `Kubernetes' version is changed in its place`(_ before: String, _ after: String) throws {
    #expect(try edited(text(before), kubernetes: Version(1, 22, 0)) == text(after))
  }

  @Test(arguments: [
    ("  kubernetesVersion: v1.20.2", "  kubernetesVersion: v1.20.2\n  etcd: {version: 3.5.16}"),
    (
      "  kubernetesVersion: v1.20.2\n  etcd: {version: 3.4.13}",
      "  kubernetesVersion: v1.20.2\n  etcd: {version: 3.5.16}"
    ),
    (
      "  kubernetesVersion: v1.20.2\n  etcd: {extraArgs: {snapshot-count: 5000}}",
      "  kubernetesVersion: v1.20.2\n  etcd: {version: 3.5.16, extraArgs: {snapshot-count: 5000}}"
    ),
    (
      "  kubernetesVersion: v1.20.2\n  etcd:\n    # ours\n    extraArgs: {snapshot-count: 5000}",
      "  kubernetesVersion: v1.20.2\n  etcd:\n    # ours\n    version: 3.5.16\n    extraArgs: {snapshot-count: 5000}"
    ),
  ])
  func `etcd's version is changed, or added next to what exists`(_ before: String, _ after: String) throws {
    #expect(try edited(text(before), etcd: Version(3, 5, 16)) == text(after))
  }

  @Test func `A version that is set somewhere else is left unchanged`() throws {
    let text = text("  kubernetesVersion: ${env:NOBODY_SETS_THIS:-v1.20.2}")
    #expect(try edited(text, kubernetes: Version(1, 22, 0)) == nil)
  }
}

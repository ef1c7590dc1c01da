import QuorateTesting
import Testing

@testable import QuorateCore

@Suite struct ExternalEtcdTests {
  private func spec(_ addresses: [String]) throws -> ClusterSpec {
    let hosts = try addresses.enumerated().map { HostSpec(name: "infra\($0)", address: try #require(IPAddress($1))) }
    return ClusterSpec(
      name: "prod", kubernetesVersion: Version(1, 20, 2), hosts: hosts, transport: PluginChoice("t"),
      issuer: PluginChoice("i"), serviceManager: PluginChoice("s"), manifestWriter: PluginChoice("m"))
  }

  @Test(arguments: [(20, "v1beta2"), (22, "v1beta3"), (30, "v1beta3"), (31, "v1beta4"), (37, "v1beta4")])
  func `It is written in the API version of the control plane's kubeadm`(_ minor: Int, _ api: String) throws {
    let external = ExternalEtcd(of: try spec(["10.0.0.6"]), kubeadm: Version(1, minor, 0))
    #expect(external.text.hasPrefix("apiVersion: kubeadm.k8s.io/\(api)\nkind: ClusterConfiguration\n"))
  }

  @Test func `Endpoints and files are those of the guide`() throws {
    let external = ExternalEtcd(of: try spec(["10.0.0.6", "fd00::7"]), kubeadm: Version(1, 20, 2))
    #expect(
      external.text == """
        apiVersion: kubeadm.k8s.io/v1beta2
        kind: ClusterConfiguration
        etcd:
          external:
            endpoints:
            - https://10.0.0.6:2379
            - https://[fd00::7]:2379
            caFile: /etc/kubernetes/pki/etcd/ca.crt
            certFile: /etc/kubernetes/pki/apiserver-etcd-client.crt
            keyFile: /etc/kubernetes/pki/apiserver-etcd-client.key

        """)
  }

  @Test func `If the cluster is too old for a control plane, the error says so and what to do first`() throws {
    var cluster = try spec(["10.0.0.6"])
    #expect(ExternalEtcd.refusal(of: cluster, by: Version(1, 30, 2)) == nil)
    let finding = try #require(ExternalEtcd.refusal(of: cluster, by: Version(1, 37, 0)))
    #expect(finding.what == "kubeadm v1.37.0 refuses this cluster: etcd 3.4.13 is too old for it")
    #expect(finding.why.contains("of 3.5.24 or later") && finding.fix.hasSuffix("quorate upgrade --to 3.5.32"))
    cluster.etcdVersion = Version(3, 4, 9)
    #expect(
      ExternalEtcd.refusal(of: cluster, by: Version(1, 30, 2))?.fix.hasSuffix("quorate upgrade --to 3.4.13") == true)
    cluster.etcdVersion = Version(3, 5, 24)
    #expect(ExternalEtcd.refusal(of: cluster, by: Version(1, 37, 0)) == nil)
    cluster.etcdVersion = nil
    cluster.manifestWriter = PluginChoice("unit-file")
    #expect(ExternalEtcd.refusal(of: cluster, by: Version(1, 37, 0))?.fix.contains("quorate status") == true)
  }
}

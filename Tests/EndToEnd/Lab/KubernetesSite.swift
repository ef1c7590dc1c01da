import Foundation
import S3TestServer
import Testing

/// An operator with a cluster, a real control plane on top, and its client.
struct KubernetesSite {
  let someone: Operator
  let plane: ControlPlane

  /// Founds the cluster on blank hosts, and lets kubeadm set up the nodes.
  static func found(_ file: ClusterFile = .lab(also: ["etcd: {version: 3.5.16}"]), store: S3TestServer? = nil)
    async throws -> KubernetesSite
  {
    let someone = try await Lab.blank(file)
    if let store { try someone.takeKeys(of: store) }
    let apply = try await someone.quorate("apply", "--yes")
    try #require(apply.status == 0, "\(apply.everything)")
    return KubernetesSite(someone: someone, plane: try await ControlPlane.external(of: someone))
  }

  /// Runs a command that must succeed, and during which every write must succeed on one node or another.
  @discardableResult
  func smoothly(_ step: String, _ arguments: String...) async throws -> Program.Ending {
    var ending: Program.Ending?
    let account = try await plane.during(step) { ending = try await someone.start(arguments + ["--yes"]).ended() }
    let result = try #require(ending)
    try #require(result.status == 0, "\(step): \(result.everything)")
    #expect(account.failed == 0, "\(step): \(account.errors)\n\(result.everything)")
    return result
  }

  /// Expects that every API server is ready and runs with these hosts as its endpoints, and that kubeadm would give it the
  /// same ones.
  func expectEndpoints(_ hosts: [LabHost], port: Int = 2379) async throws {
    let wanted = Set(hosts.map { "https://\($0.address):\(port)" })
    for node in Lab.nodes {
      #expect(try await plane.kubectl("get", "--raw", "/readyz", on: node) == "ok")
      let flag = try await node.shell("tr '\\0' '\\n' </proc/$(pidof kube-apiserver)/cmdline | grep -e --etcd-servers=")
      #expect(Set(flag.dropFirst("--etcd-servers=".count).dropLast().split(separator: ",").map(String.init)) == wanted)
      let difference = try await node.shell("kubeadm upgrade diff \(Lab.kubernetes) --context-lines 0 2>&1")
      #expect(!difference.contains("etcd-servers"), "\(difference)")
    }
  }

  /// Expects that Quorate finds nothing to do either.
  func expectSettled() async throws {
    let plan = try await someone.quorate("plan", "--detailed-exit-code", "--output", "json")
    #expect(plan.status == 0 && !plan.output.contains("control-plane."), "\(plan.everything)")
  }

  /// The serial numbers of the nodes' certificates for etcd.
  static func serials(on nodes: [LabHost] = Lab.nodes) async throws -> Set<String> {
    var serials: Set<String> = []
    for node in nodes {
      serials.insert(
        try await node.shell("openssl x509 -noout -serial -in /etc/kubernetes/pki/apiserver-etcd-client.crt"))
    }
    return serials
  }

  /// Puts new hosts into the configuration. Their members have another client port, so that no endpoint stays what it was,
  /// although the lab has few addresses.
  func describe(newHosts hosts: [LabHost], port: Int) throws {
    let entries = hosts.enumerated().map {
      "    - {name: new\($0), address: \($1.address), ports: {client: \(port)}}\n"
    }
    let text = try someone.read("cluster.yaml").replacing(#/  hosts:\n(    - .*\n)+/#) { _ in
      "  hosts:\n" + entries.joined()
    }
    try someone.write(text, to: "cluster.yaml")
  }
}

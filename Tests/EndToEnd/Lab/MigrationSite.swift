import Foundation
import Testing

/// A control plane with kubeadm's own etcd, its client, blank hosts, and an operator who has no configuration yet.
struct MigrationSite {
  let someone: Operator
  let plane: ControlPlane
  var nodes: [LabHost]

  static let manifests = "/etc/kubernetes/manifests"

  init(nodes count: Int) async throws {
    someone = try await Lab.blank()
    nodes = Array(Lab.nodes.prefix(count))
    plane = try await ControlPlane.stacked(of: someone, on: nodes)
    try await Self.prepare(someone)
  }

  /// Gives an operator the lab's key where ssh looks for one.
  static func prepare(_ someone: Operator) async throws {
    let keys = "rm -f cluster.yaml; mkdir -p home/.ssh; cp \(Lab.cache)/id_ed25519 \(Lab.folder)/known_hosts home/.ssh"
    try #require(try await someone.run("sh", "-ec", keys).status == 0)
  }

  /// The one command.
  var command: [String] {
    ["migrate", "--from", "ubuntu@\(nodes[0].address)"] + Lab.hosts.map { "\($0.member)=\($0.address)" } + ["--yes"]
  }

  /// The addresses in the page, and those of the lab.
  var examples: KeyValuePairs<String, String> {
    [
      "10.0.0.21": nodes[0].address, "10.0.0.11": Lab.hosts[0].address, "10.0.0.12": Lab.hosts[1].address,
      "10.0.0.13": Lab.hosts[2].address,
    ]
  }

  /// Runs a command once the lock is free.
  func run(_ arguments: [String]) async throws -> Program.Ending {
    try await Program.unlocked { try await someone.start(arguments).ended() }
  }

  /// The same for one that must succeed.
  @discardableResult
  func succeed(_ arguments: [String]) async throws -> Program.Ending {
    let ending = try await run(arguments)
    try #require(ending.status == 0, "\(arguments.joined(separator: " ")): \(ending.everything)")
    return ending
  }

  /// Starts the command, and returns when a stage begins on a host.
  func start(reaching stage: String, on host: String? = nil, adding options: [String] = []) async throws -> Program {
    let turn = #""type":"host-started","stage":"\#(stage)""# + (host.map { #","host":"\#($0)""# } ?? "")
    while true {
      let program = try someone.start(command + options + ["--output", "json"])
      if await program.wrote(turn) { return program }
      let ending = await program.ended()
      try Task.checkCancellation()
      try #require(ending.everything.contains("holds the lock"), "it ended before \(stage): \(ending.everything)")
    }
  }

  /// Runs etcdctl on the first node, for its stacked member.
  func etcdctl(_ script: String) async throws -> String {
    let folder = "/etc/kubernetes/pki/etcd"
    return try await nodes[0].shell(
      "export ETCDCTL_API=3 ETCDCTL_CACERT=\(folder)/ca.crt ETCDCTL_CERT=\(folder)/peer.crt ETCDCTL_KEY=\(folder)/peer.key "
        + "ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 ETCDCTL_COMMAND_TIMEOUT=60s; " + script)
  }

  /// What kubeadm wrote on the nodes and into its ConfigMap.
  func kubeadmsWork() async throws -> [String] {
    var all = [try await configuration()]
    for node in nodes { all.append(try await node.shell("sha256sum \(Self.manifests)/* /etc/kubernetes/pki/etcd/*")) }
    return all
  }

  private func configuration() async throws -> String {
    try await plane.kubectl(
      "-n", "kube-system", "get", "configmap", "kubeadm-config", "-o", "jsonpath={.data.ClusterConfiguration}")
  }

  /// Expects that every API server is ready with these endpoints, takes a write, and has all that were acknowledged.
  private func expectKubernetes(on endpoints: [String]) async throws {
    for node in nodes {
      #expect(try await plane.kubectl("get", "--raw", "/readyz", on: node) == "ok")
      let flag = try await node.shell("tr '\\0' '\\n' </proc/$(pidof kube-apiserver)/cmdline | grep -e --etcd-servers=")
      #expect(flag == "--etcd-servers=\(endpoints.joined(separator: ","))\n")
      try await plane.kubectl("create", "configmap", "probe-\(UUID().uuidString.lowercased())", on: node)
    }
    #expect(try await plane.client.lost() == [])
  }

  /// Expects that the migration is finished.
  func expectExternal(on hosts: [LabHost] = Lab.hosts) async throws {
    try await expectKubernetes(on: hosts.map { "https://\($0.address):2379" })
    let configuration = try await configuration()
    #expect(configuration.contains("  external:") && !configuration.contains("  local:"), "\(configuration)")
    for node in nodes {
      let left = try await node.shell(
        "! pidof etcd; cd /etc/kubernetes; ls pki/etcd/* pki/apiserver-etcd-client.*; test ! -e manifests/etcd.yaml; "
          + "test ! -e quorate/reserved.json; test ! -e /var/lib/etcd/member; test -s /var/lib/etcd-stacked/member/snap/db"
      )
      #expect(left == "pki/apiserver-etcd-client.crt\npki/apiserver-etcd-client.key\npki/etcd/ca.crt\n")
    }
    // Hosts that were bare have no etcdctl.
    let pair = "/etc/kubernetes/pki/apiserver-etcd-client"
    let members = try await nodes[0].shell(
      "etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt --cert \(pair).crt --key \(pair).key "
        + "--endpoints https://\(hosts[0].address):2379 member list")
    #expect(members.split(separator: "\n").count == 3 && !members.contains(", cp"), "\(members)")
    try await hosts[0].shell("test -s /etc/kubernetes/pki/etcd/ca.key")
    try await succeed(["plan", "--detailed-exit-code"])
  }

  /// Expects that Kubernetes runs on its stacked members alone, with kubeadm's files as they were.
  func expectStacked(as before: [String]) async throws {
    try await expectKubernetes(on: ["https://127.0.0.1:2379"])
    #expect(try await kubeadmsWork() == before)
    let members = try await etcdctl("etcdctl member list")
    #expect(members.split(separator: "\n").count == nodes.count, "\(members)")
  }
}

@testable import QuorateCore

/// A planner's input with a control plane on top: the hosts `a`, `b` and `c` of ``PlannerInputs``, and nodes as a test
/// describes them.
struct ControlPlaneInputs {
  /// A node, by default one of kubeadm's on which all is well.
  struct Node {
    var endpoints = ControlPlaneInputs.urls(1, 2, 3)
    /// Those of the process, if they are not the manifest's.
    var running: String?
    var state = "ready"
    var authority = "ca"
    var certificate = "client-of-ca"
    var isKubeadms = true
    /// Further lines of the node's answer.
    var lines: [String] = []
    /// Further files.
    var paths: [String] = []
  }

  var nodes = [Node(), Node()]
  /// The hosts whose members have a vote. `d`, at 10.0.0.9, is not in the configuration.
  var voters = ["a", "b", "c"]
  var down: [String] = []
  /// The endpoints in the ConfigMap.
  var configured = urls(1, 2, 3)
  var use: KubernetesUse? = KubernetesUse(holdsObjects: true)
  var useFailure: String?
  var isAuthorityUnknown = false
  var failures: [RunFailure] = []
  var now = Instant(secondsSinceEpoch: -100_000_000)
  var change: (inout ClusterSpec) -> Void = { _ in }

  static let layout = HostLayout()

  static func urls(_ numbers: Int...) -> String { numbers.map { "https://10.0.0.\($0):2379" }.joined(separator: ",") }

  static func manifest(_ endpoints: String, isKubeadms: Bool = true) -> String {
    """
    metadata:
      annotations:
        \(isKubeadms ? "kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint" : "made-by"): 10.0.0.21:6443
    spec:
      containers:
      - command:
        - kube-apiserver
        # - --etcd-servers=https://10.0.0.77:2379
        - --etcd-cafile=/etc/kubernetes/pki/etcd/ca.crt
        - --etcd-servers=\(endpoints)
        - --secure-port=6443
        name: kube-apiserver

    """
  }

  var plane: ControlPlane { input.controlPlane ?? plane(of: input) }

  var input: PlanInput {
    let base = PlannerInputs()
    var input = base.input(isFounded: true)
    input.takesSnapshot = false
    input.spec.controlPlane = (0..<nodes.count + failures.count).map {
      HostSpec(name: "cp\($0)", address: IPAddress("10.0.0.\(21 + $0)") ?? .loopbackV4)
    }
    change(&input.spec)
    input.otherHosts = voters.contains("d") ? [base.host("d")] : []
    input.observation = observation(input.spec.hosts + input.otherHosts)
    var observed: [String: ObservedHost] = [:]
    for index in input.hosts.indices {
      if voters.contains(input.hosts[index].host.name) { input.hosts[index].observed.answers.holdData(Self.layout) }
      observed[input.hosts[index].host.name] = input.hosts[index].observed
    }
    input.membership = Membership(
      spec: input.spec, others: input.otherHosts, facts: ClusterFacts(input.observation), observed: observed)
    let plane = plane(of: input)
    input.controlPlane = plane
    let profile = CertificateProfile(commonName: "client", isServer: false, isClient: true, keyAlgorithm: .ecdsaP256)
    input.nodes = plane.nodes.map { node in
      let reasons = node.pairFault.map { [$0] } ?? (plane.isDue(node) ? ["due"] : [])
      return NodeInput(
        node: node.host, observed: node.observed,
        pair: PairState(role: .apiserverEtcdClient, profile: profile, renewal: reasons, attributes: [:]))
    }
    return input
  }

  /// The plan for a request, as a run completes it.
  func plan(_ request: PlanRequest = .bootstrap) -> Plan {
    var plan = Planner(input).plan(request)
    plan.include(plane)
    return plan
  }

  private func plane(of input: PlanInput) -> ControlPlane {
    let members = MemberEndpoints(input.spec, others: input.otherHosts, input.observation)
    let terms = APIServerNode.Terms(
      members: members, authority: isAuthorityUnknown ? nil : Array("ca".utf8), use: use, toolkit: AuthoritiesByName(),
      now: now, isAuthorityUnknown: isAuthorityUnknown)
    return ControlPlane(
      nodes: zip(input.spec.controlPlane, nodes).map { APIServerNode($0, observed($1, as: $0.name), terms) },
      failures: failures, use: use, useFailure: useFailure, spec: input.spec, members: members, now: now)
  }

  private func observed(_ node: Node, as name: String) -> ObservedHost {
    let layout = Self.layout
    let list = configured.split(separator: ",").map { "    - \($0)\\n" }.joined()
    let map = #"read {"data":{"ClusterConfiguration":"etcd:\n  external:\n    endpoints:\n\#(list)"}}"#
    let lines =
      (node.state == "not-running" ? [] : ["flag etcd-servers \(node.running ?? node.endpoints)"])
      + ["state \(node.state)", "kubeadm-config \(node.state == "ready" ? map : "later")"] + node.lines + ["end"]
    var files = [
      layout.authorityCertificate: node.authority, layout.certificate(.apiserverEtcdClient): node.certificate,
      ControlPlaneNode.manifest(layout): Self.manifest(node.endpoints, isKubeadms: node.isKubeadms),
    ]
    let folders = [layout.kubernetesFolder, layout.pkiFolder, layout.etcdPKIFolder, layout.quorateFolder]
    for path in node.paths + folders { files[path] = "" }
    var answers = ProbeAnswers(files.mapValues { .file(PlannerInputs().seen($0)) })
    answers.byKey[APIServerStatus.id] = .command(status: 0, output: Array(lines.joined(separator: "\n").utf8))
    return ObservedHost(
      name: name, answers: answers, keyFingerprints: [layout.key(.apiserverEtcdClient): node.certificate])
  }

  private func observation(_ hosts: [HostSpec]) -> ClusterObservation {
    let cluster = ObservedClusters.cluster
    let members = voters.enumerated().map { index, name in
      let host = PlannerInputs().host(name)
      return EtcdMember(
        id: ObservedClusters.id(UInt64(index + 1)), name: name, peerURLs: [host.peerURL], clientURLs: [host.clientURL],
        isLearner: false)
    }
    let leader = members.first { !down.contains($0.name) }?.id
    return ClusterObservation(
      members: hosts.map { host in
        guard let id = members.first(where: { $0.name == host.name })?.id, !down.contains(host.name) else {
          return MemberObservation(of: host, health: .unreachable("it is off"))
        }
        return MemberObservation(
          of: host, health: .healthy,
          memberList: EtcdMemberList(header: EtcdAnswerHeader(clusterID: cluster, memberID: id), members: members),
          status: EtcdMemberStatus(memberID: id, clusterID: cluster, leaderID: leader, version: "3.4.13"), alarms: [])
      })
  }
}

extension Plan {
  /// The text that a stage writes to a path on a host; nil if it writes none, or one that is made during the run.
  func text(at path: String, on host: String, in stage: Stage.ID = .controlPlane) -> String? {
    for case .write(let change) in steps(on: host, in: stage) where change.file.path == path {
      if case .bytes(let bytes) = change.file.content { return String(decoding: bytes, as: UTF8.self) }
    }
    return nil
  }

  func steps(on host: String, in stage: Stage.ID = .controlPlane) -> [Step] {
    steps(for: host).first { $0.stage.id == stage }?.steps ?? []
  }

  /// The verbs of `control-plane.sh` that a stage runs on a host, each with its arguments.
  func verbs(on host: String, in stage: Stage.ID = .controlPlane) -> [String] {
    steps(on: host, in: stage).compactMap { step in
      switch step {
      case .execute(let command), .run(let command):
        command.arguments.dropFirst(4).filter { !$0.isEmpty }.joined(separator: " ")
      default: nil
      }
    }
  }
}

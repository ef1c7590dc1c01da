@testable import QuorateCore

/// A planner's input during a migration: stacked members on the nodes `cp0`…, and the hosts `a`, `b` and `c` of
/// ``PlannerInputs``.
struct MigrationInputs {
  /// A node, by default as kubeadm leaves it.
  struct Node {
    var endpoints = MigrationInputs.loopback
    /// Those of the process, if they are not the manifest's.
    var running: String?
    var state = "ready"
    var isMember = true
    var manifest: String? = MigrationInputs.etcdManifest
    var peerURL: String?
    var isListening = true
    var hasAuthorityKey = true
    /// What `stacked.sh look` prints before its end.
    var lines: [String] = []
  }

  var nodes: [Node]
  /// The hosts whose members have a vote, and the one that is a learner.
  var voters: [String] = []
  var learner: String?
  /// Hosts that cannot be reached, and members that do not answer.
  var down: [String] = []
  var hasQuorum = true
  /// Whether the phase `save` is done.
  var isSaved = false
  var configuration = Self.local
  var leases: [IPAddress] = []
  var findings: [Finding] = []

  static let layout = HostLayout()
  static let loopback = "https://127.0.0.1:2379"
  static let members = ControlPlaneInputs.urls(1, 2, 3)
  static let local = "dns: {}\netcd:\n  local:\n    dataDir: /data/etcd\nkind: ClusterConfiguration\n"
  static let external =
    "etcd:\n  external:\n    endpoints:\n" + members.split(separator: ",").map { "    - \($0)\n" }.joined()
  static let etcdManifest =
    "spec:\n  containers:\n  - command:\n    - etcd\n    - --data-dir=/data/etcd\n    - --name=cp\n    name: etcd\n"

  /// The state after a phase; nil: before the first.
  init(nodes count: Int = 3, after phase: MigrationRequest.Phase? = nil) {
    nodes = Array(repeating: Node(), count: count)
    isSaved = phase != nil && phase != .leaving
    if phase != nil, phase != .saving { voters = ["a", "b", "c"] }
    guard phase == .switching || phase == .leaving else { return }
    configuration = Self.external
    for index in nodes.indices {
      nodes[index].endpoints = Self.members
      if phase == .leaving { (nodes[index].isMember, nodes[index].manifest) = (false, nil) }
    }
  }

  func plan(until: MigrationRequest.Phase = .leaving) -> Plan { plan(MigrationRequest(until: until)) }
  func undo() -> Plan { plan(MigrationRequest(undoes: true)) }

  private func plan(_ request: MigrationRequest) -> Plan {
    let input = input(undoing: request.undoes)
    let seen = zip(input.spec.controlPlane, nodes).map { ($0.name, observed($1, as: $0.name, input.spec)) }
    return Migrate(request: request, seen: Dictionary(uniqueKeysWithValues: seen)).plan(for: input)
  }

  private func input(undoing: Bool) -> PlanInput {
    let (blank, joined) = (PlannerInputs().input(), PlannerInputs().input(isFounded: true))
    var input = blank
    input.spec.adopted = AdoptedCluster(clusterID: ObservedClusters.cluster.description, token: "t0")
    input.spec.controlPlane = nodes.indices.map {
      HostSpec(name: "cp\($0)", address: IPAddress("10.0.0.\(21 + $0)") ?? .loopbackV4)
    }
    let spec = input.spec
    input.identity = ClusterIdentity(spec: spec, records: [:], newToken: "t1")
    let holder = zip(spec.stackedMembers, nodes).first(where: \.1.hasAuthorityKey)?.0.name
    input.authority = .existing(
      certificate: Array("ca".utf8), key: holder.map { .host($0, path: Self.layout.authorityKey) } ?? .operatorFile(""))
    input.hosts = zip(blank.hosts, joined.hosts).filter { !down.contains($0.0.host.name) }.map { blank, joined in
      var host = voters.contains(blank.host.name) ? joined : blank
      if voters.contains(host.host.name) { host.observed.answers.holdData(Self.layout) }
      if isSaved { host.observed.answers.byKey[Self.layout.reservation] = .file(PlannerInputs().seen("reserved")) }
      host.service.stop = [HostCommand(["stop"])]
      return host
    }
    (input.otherHosts, input.snapshotFolder, input.observation) = (spec.stackedMembers, "/snapshots", observation(spec))
    input.departing = spec.stackedMembers.map {
      DepartingHost(host: $0, service: ServiceReply(stop: [HostCommand(["stop"])]))
    }
    let silent = spec.hosts.map(\.name).filter(down.contains)
    input.findings = findings + silent.map { Finding(.error, code: .transportUnreachable, host: $0, what: "off") }
    if !undoing, silent.isEmpty {
      let observed = Dictionary(uniqueKeysWithValues: input.hosts.map { ($0.host.name, $0.observed) })
      input.membership = Membership(
        spec: spec, others: input.otherHosts, facts: ClusterFacts(input.observation), observed: observed)
      input.findings += input.membership?.findings ?? []
    } else if !undoing {
      input.hosts = []
    }

    let members = MemberEndpoints(spec, others: input.otherHosts, input.observation)
    let (use, now) = (KubernetesUse(holdsObjects: true, apiServers: leases), ControlPlaneInputs().now)
    let terms = APIServerNode.Terms(
      members: members, authority: Array("ca".utf8), use: use, toolkit: AuthoritiesByName(), now: now)
    input.controlPlane = ControlPlane(
      nodes: zip(spec.controlPlane, nodes).map { APIServerNode($0, observed($1, as: $0.name, spec), terms) }, use: use,
      spec: spec, members: members, now: now)
    return input
  }

  private func observed(_ node: Node, as name: String, _ spec: ClusterSpec) -> ObservedHost {
    let layout = Self.layout
    var files = [
      layout.authorityCertificate: "ca", layout.certificate(.apiserverEtcdClient): "client-of-ca",
      layout.key(.apiserverEtcdClient): "", layout.key(.peer): "", layout.certificate(.peer): "",
      ControlPlaneNode.manifest(layout): ControlPlaneInputs.manifest(node.endpoints),
    ]
    files[layout.staticPodManifest] = node.manifest
    files[layout.authorityKey] = node.hasAuthorityKey ? "" : nil
    if isSaved {
      files[StackedNode.Copy.etcd.path(layout)] = Self.etcdManifest
      files[StackedNode.Copy.apiServer.path(layout)] = ControlPlaneInputs.manifest(Self.loopback)
      files[StackedNode.Copy.configuration.path(layout)] = Self.local
      files[layout.reservation] = "reserved"
      files[MigrationRecord.path(layout)] = (try? RecordText.json(MigrationRecord(of: spec))).map {
        String(decoding: $0, as: UTF8.self)
      }
    }
    var answers = ProbeAnswers(files.mapValues { .file(PlannerInputs().seen($0)) })
    let map = #"read {"data":{"ClusterConfiguration":"\#(configuration.replacing("\n", with: "\\n"))"}}"#
    let status = [
      "flag etcd-servers \(node.running ?? node.endpoints)", "state \(node.state)",
      "kubeadm-config \(node.state == "ready" ? map : "later")",
    ]
    let output = { (lines: [String]) in
      ProbeAnswer.command(status: 0, output: Array((lines + ["end"]).joined(separator: "\n").utf8))
    }
    answers.byKey[APIServerStatus.id] = output(status)
    answers.byKey[StackedNode.lookID] = output(node.lines)
    let socket = "LISTEN 0 4096 *:2380 *:*\n"
    answers.byKey[TCPSockets.probe.key] = .command(status: 0, output: node.isListening ? Array(socket.utf8) : [])
    return ObservedHost(
      name: name, answers: answers, keyFingerprints: [layout.key(.apiserverEtcdClient): "client-of-ca"])
  }

  private func observation(_ spec: ClusterSpec) -> ClusterObservation {
    let stacked = zip(spec.stackedMembers, nodes).filter(\.1.isMember).map { ($0, $1.peerURL ?? $0.peerURL) }
    let new = spec.hosts.filter { voters.contains($0.name) || $0.name == learner }.map { ($0, $0.peerURL) }
    let members = (stacked + new).enumerated().map { index, place in
      EtcdMember(
        id: ObservedClusters.id(UInt64(index + 1)), name: place.0.name, peerURLs: [place.1],
        clientURLs: [place.0.clientURL], isLearner: place.0.name == learner)
    }
    let (cluster, leader) = (ObservedClusters.cluster, members.first { !down.contains($0.name) }?.id)
    return ClusterObservation(
      members: (spec.hosts + spec.stackedMembers).map { host in
        guard let own = members.first(where: { $0.name == host.name }), !down.contains(host.name) else {
          return MemberObservation(of: host, health: .unreachable("it is off"))
        }
        return MemberObservation(
          of: host, health: hasQuorum && !own.isLearner ? .healthy : .unhealthy("no leader"),
          memberList: EtcdMemberList(header: EtcdAnswerHeader(clusterID: cluster, memberID: own.id), members: members),
          status: EtcdMemberStatus(
            memberID: own.id, clusterID: cluster, leaderID: hasQuorum ? leader : nil, version: "3.5.16",
            isLearner: own.isLearner), alarms: [])
      })
  }
}

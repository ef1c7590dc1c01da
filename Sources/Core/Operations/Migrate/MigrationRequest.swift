/// `quorate migrate`: from kubeadm's own (stacked) etcd to the configuration's hosts, while Kubernetes runs.
public struct MigrationRequest: Sendable, Codable, Hashable {
  /// The parts of a migration, in their order.
  public enum Phase: String, Sendable, Codable, Hashable, CaseIterable {
    /// A snapshot is taken, and what kubeadm wrote is copied.
    case saving = "save"
    /// The new members join.
    case joining = "join"
    /// The API servers and the ConfigMap `kubeadm-config` get the new members as endpoints.
    case switching = "switch"
    /// The stacked members leave. There is no way back once the first one has left.
    case leaving = "leave"
  }

  /// The last phase that is carried out.
  public var until: Phase
  /// Whether it goes back to the stacked members instead.
  public var undoes: Bool

  /// Makes a request.
  public init(until: Phase = .leaving, undoes: Bool = false) { (self.until, self.undoes) = (until, undoes) }
}

extension PlanRequest {
  /// A migration. The run's other hosts must be ``ClusterSpec/stackedMembers``.
  package static func migrate(_ request: MigrationRequest) -> PlanRequest {
    .other(OperationRequest(Migrate(request: request)))
  }
}

extension ClusterSpec {
  /// kubeadm's member on each control-plane node, as a host that a run talks to. It has the name of its pod, since the node's
  /// name stands for the API server there.
  package var stackedMembers: [HostSpec] {
    let taken = (hosts + controlPlane).map(\.name)
    return controlPlane.map { node in
      var name = "etcd-" + node.name
      while taken.contains(name) { name = "stacked-" + name }
      return HostSpec(name: name, address: node.address, endpoint: node.endpoint, root: node.root)
    }
  }
}

/// The verb, with what it has found out beyond the survey.
struct Migrate: Operation {
  var request: MigrationRequest
  /// The answers to ``StackedNode/probes(of:)``, by the node's name.
  var seen: [String: ObservedHost] = [:]
  /// The ports between nodes and hosts that are closed.
  var closedPorts: [Finding] = []

  static let goal = Goal.migrate

  static func standing(of plan: Plan, after report: RunReport) -> OperationStanding? {
    guard plan.stages.contains(where: { $0.id == .joining }), !report.finished.contains(.joining) else { return nil }
    let risk =
      plan.spec.controlPlane.count == 1 ? "the cluster may have two voters, and then stops if either fails; " : ""
    return OperationStanding(
      text: risk + "the same command continues, and quorate migrate --undo goes back", isOver: false)
  }

  /// Not "already done": after `--undo`, that would read as a finished migration.
  static func nothingToDo(in cluster: String, isPart: Bool) -> String {
    isPart ? "Nothing else to do." : "Nothing to do."
  }

  /// It is due if all hosts are blank, and an API server works with the etcd beside it.
  static func dueFirst(_ observed: [String: ObservedHost], _ plane: ControlPlane) -> Finding? {
    let node = plane.nodes.first {
      $0.link == .elsewhere && $0.readiness == .ready && $0.endpoints.allSatisfy(APIServerNode.isLoopback)
    }
    let areBlank = plane.spec.hosts.allSatisfy { observed[$0.name]?.hasData($0.layout) == false }
    guard let node, areBlank, plane.spec.adopted != nil, Reservation(on: plane.spec.hosts, observed) == nil
    else { return nil }
    return Finding(
      .error, code: "migrate.not-begun", what: "the hosts have no members yet",
      why: "Kubernetes runs on kubeadm's own (stacked) etcd on \(node.host.name)",
      fix: "to move it to these hosts: quorate migrate")
  }

  var traits: OperationTraits {
    var traits = OperationTraits(pointsControlPlane: true, handlesStackedMembers: true, allowsUnreachableHosts: true)
    if request.undoes {
      traits.goesOnWithoutSilentHosts = true
    } else {
      (traits.changesMembers, traits.needsCertificates, traits.installsPrograms) = (true, true, true)
    }
    return traits
  }

  /// What is found on a stacked member's host is about a member of Quorate's, and its advice would harm the node.
  func relevance(of finding: Finding, in cluster: PlanInput) -> Relevance {
    cluster.spec.stackedMembers.contains { $0.name == finding.host } ? .irrelevant : .counts
  }

  func completed(by assessment: ClusterAssessment, _ cluster: inout PlanInput) async throws -> any Operation {
    let spec = cluster.spec
    // Hosts are only asked if a specification has them.
    var settings = assessment.settings
    settings.spec.hosts += spec.stackedMembers
    let all = ClusterAssessment(settings: settings, sessions: assessment.sessions)

    var verb = Migrate(request: request)
    let probes = Dictionary(spec.stackedMembers.map { ($0.name, StackedNode.probes(of: $0)) }) { first, _ in first }
    let answers = await all.look(probes)
    for (node, member) in zip(spec.controlPlane, spec.stackedMembers) {
      verb.seen[node.name] = try answers.first { $0.host == member }?.seen.get()
    }
    let joining = spec.hosts.filter { host in cluster.membership?.joining.contains { $0.host == host.name } == true }
    guard !joining.isEmpty else { return verb }
    let ports = PeerPorts(assessment: all)
    verb.closedPorts = await ports.closed(beforeStarting: Set(joining.map(\.name)))
    verb.closedPorts += await ports.closedClientPorts(of: joining, to: spec.stackedMembers)
    return verb
  }

  func plan(for cluster: PlanInput) -> Plan {
    let state = MigrationState(input: cluster, verb: self)
    return request.undoes ? MigrationUndo(state: state).plan() : MigrationPlanner(state: state).plan()
  }
}

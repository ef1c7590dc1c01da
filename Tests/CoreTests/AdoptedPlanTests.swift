import Testing

@testable import QuorateCore
@testable import QuorateEtcdAPI

/// Plans for a cluster between `adopt` and its first `apply`.
@Suite struct AdoptedPlanTests {
  /// Members that run in `etcd.service`.
  private func input() -> PlanInput {
    var input = PlannerInputs().input(isFounded: true)
    input.spec.adopted = AdoptedCluster(clusterID: "1")
    input.takesSnapshot = false
    for index in input.hosts.indices {
      input.hosts[index].host.adopted = AdoptedMember(
        unit: "etcd.service", certificate: "/c", key: "/k", authority: "/a")
      input.hosts[index].observed.answers.byKey["/unit"] = .file(.absent)
      input.hosts[index].observed.answers.byKey[HostLayout().memberRecord] = .file(.absent)
      var service = input.hosts[index].service
      (service.start, service.stop) = ([HostCommand(["start"])], [HostCommand(["stop"])])
      (service.restart, service.needsRestart) = ([HostCommand(["take over"])] + service.start, true)
      service.retirement = [HostCommand(["disable"])]
      service.findings = [Finding(.note, code: "host.taken-over", what: "it is taken over")]
      input.hosts[index].service = service
    }
    return input
  }

  @Test func `A failed take-over gives the old unit back`() throws {
    let undoing = try #require(Planner(input()).bootstrap().stages.first?.undoing.first)
    #expect(undoing.steps.count == 3 && undoing.steps.last?.summary == "give the member back to etcd.service")
  }

  @Test func `A restore ends the old unit, but only when the restored data is ready`() throws {
    let plan = Planner(input()).restore(
      RestoreRequest(
        file: "backup.db", snapshot: EtcdSnapshot(bytes: 4096, sha256: ""),
        contents: SnapshotContents(
          hash: 1, revision: 7, keys: 3, size: 4096, members: [], isAuthenticationEnabled: false)))
    #expect(!plan.isRefused, "\(plan.findings)")
    for command in ["take over", "stop"] {
      let stages = plan.steps(for: "a").filter { $0.steps.contains(.execute(HostCommand([command]))) }
      #expect(stages.map(\.stage.id) == [.stopping])
    }
  }

  @Test func `Members that are listed by names get their addresses one by one, each after its restart`() throws {
    var input = input()
    let members = input.spec.hosts.enumerated().map { index, host in
      EtcdMember(
        id: ObservedClusters.id(UInt64(index + 1)), name: host.name, peerURLs: ["https://\(host.name).example:2380"],
        clientURLs: [host.clientURL], isLearner: false)
    }
    input.observation.members = zip(input.spec.hosts, members).map { host, member in
      let header = EtcdAnswerHeader(clusterID: ObservedClusters.cluster, memberID: member.id)
      return MemberObservation(of: host, health: .healthy, memberList: EtcdMemberList(header: header, members: members))
    }
    #expect(!ClusterHealth(input.observation).findings.contains { $0.subject == .etcd(.peerAddress) })
    input.moves.findAddresses(input.spec, ClusterFacts(input.observation), [:])
    #expect(input.moves.findings == [])
    let stage = try #require(Planner(input).bootstrap().stages.first)
    #expect(
      stage.hosts.first?.steps.suffix(2).map(\.summary) == [
        "wait until the member is healthy", "tell the other members that a is at https://10.0.0.1:2380",
      ])
    #expect(stage.undoing.count == 3)
  }

  @Test func `The plan warns that an adopted pod loses its listener without TLS`() {
    var input = PlannerInputs().input(isFounded: true)
    input.spec.adopted = AdoptedCluster(clusterID: "1")
    input.hosts[0].observed.answers.byKey[HostLayout().memberRecord] = .file(.absent)
    input.hosts[0].observed.answers.byKey[HostLayout().staticPodManifest] = .file(
      PlannerInputs().seen(
        "spec:\n  containers:\n  - command:\n    - etcd\n    - --listen-client-urls=https://10.0.0.1:2379,http://127.0.0.1:2379\n"
      ))
    let warnings = Planner(input).bootstrap().findings.filter { $0.code == "adopt.listener" }
    #expect(warnings.map(\.what) == ["a will no longer listen on http://127.0.0.1:2379 (--listen-client-urls)"])
  }

  @Test func `An adopted member without a metrics listener is asked from here if its host cannot ask it`() {
    var answers = ProbeAnswers()
    for probe in EtcdSurvey.probes(for: input().hosts[0].host) {
      if case .http = probe {
        answers.byKey[probe.key] = .http(status: 0, body: [])
      } else {
        answers.byKey[probe.key] = .unavailable("neither curl nor openssl")
      }
    }
    #expect(EtcdSurvey.isUnanswerable(answers))
  }
}

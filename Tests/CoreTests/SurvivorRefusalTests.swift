import Testing

@testable import QuorateCore

/// Reasons to refuse `quorate restore --from-member`.
@Suite struct SurvivorRefusalTests {
  private let hosts = (0...2).map { number in
    HostSpec(name: "infra\(number)", address: IPAddress("10.0.0.\(number + 1)") ?? .loopbackV4)
  }

  private var spec: ClusterSpec {
    ClusterSpec(
      name: "prod", kubernetesVersion: Version(1, 20, 2), hosts: hosts, transport: PluginChoice("t"),
      issuer: PluginChoice("i"), serviceManager: PluginChoice("s"), manifestWriter: PluginChoice("m"))
  }

  /// A cluster without a quorum, with the given answers of its members.
  ///
  /// - Parameter withData: The hosts that have data.
  private func survey(
    _ clusters: ObservedClusters = ObservedClusters(states: [.unhealthy, .unreachable, .unreachable]),
    withData: Set<String> = ["infra0"]
  ) -> ClusterSurvey {
    var survey = ClusterSurvey(observed: [:], failures: [])
    for host in hosts {
      var answers = ProbeAnswers()
      if withData.contains(host.name) { answers.holdData(host.layout) }
      survey.observed[host.name] = ObservedHost(name: host.name, answers: answers)
    }
    for member in clusters.observation.members { survey.askedFromHere[member.host] = member }
    return survey
  }

  private func refusal(
    _ survey: ClusterSurvey, from host: String = "infra0", snapshot: String? = nil
  ) -> RunFailure? {
    survey.refusal(toRescue: spec, from: host) { _ in snapshot }
  }

  @Test func `One member's data is rescued if there is no quorum`() {
    #expect(refusal(survey()) == nil)
    // The member does not have to be running.
    #expect(refusal(survey(ObservedClusters(states: [.unreachable, .unreachable, .unreachable]))) == nil)
  }

  @Test func `One member's data is not used while the cluster has a quorum`() throws {
    let whole = try #require(refusal(survey(ObservedClusters(states: [.healthy, .healthy, .unreachable]))))
    #expect(whole.code == "restore.quorum" && whole.why == "2 of 3 members serve")
    #expect(whole.fix.contains("quorate snapshot save"))
    // A healthy member has answered a read that needs a quorum, so there is one, no matter who else answers.
    #expect(
      refusal(survey(ObservedClusters(states: [.healthy, .unreachable, .unreachable])))?.code == "restore.quorum")
  }

  @Test func `An alarm does not mean a lost quorum, and has its own command`() throws {
    let full = ObservedClusters(states: [.unhealthy, .unhealthy, .unhealthy], alarm: true)
    let refused = try #require(refusal(survey(full)))
    #expect(refused.code == "restore.quorum" && refused.why.hasSuffix("NOSPACE") && refused.fix == "see quorate alarms")
  }

  @Test func `A started restore is finished or undone before another member is asked`() throws {
    var begun = survey()
    let layout = hosts[1].layout
    let record = RestoreRecord(
      id: "0123abcd", token: "t1", sha256: String(repeating: "a", count: 64), revision: 7, before: nil, hadData: false,
      bumpRevision: 9)
    begun.observed["infra1"]?.answers.byKey[layout.restoreRecord] = .file(
      ObservedFile(kind: .regular, mode: 0o600, content: record.json))
    let refused = try #require(refusal(begun, snapshot: "/backups/last.db"))
    #expect(refused.code == "restore.unfinished" && refused.host == "infra1")
    #expect(refused.fix.contains("(quorate restore /backups/last.db --bump-revision 9)"), "\(refused.fix)")
    #expect(refused.fix.contains("--undo"))
    // Its members have no ids yet. The cluster was founded all the same.
    begun.askedFromHere = [:]
    let unfinished = try #require(begun.notFounded(spec))
    #expect(unfinished.code == "restore.unfinished" && unfinished.fix.contains("--bump-revision 9"))
    #expect(refusal(begun)?.fix.contains("quorate restore FILE") == true)
    // Until then, `apply` is refused, so it must not be proposed for starting a member.
    let down = Finding(
      .error, code: "member.not-running", what: "the member does not run", fix: "quorate apply starts it")
    let told = begun.besidesRestore([down, unfinished], spec)
    #expect(told.map(\.code) == ["restore.unfinished", "member.not-running"])
    #expect(!told.contains { $0.fix.contains("apply") })
    #expect(survey().besidesRestore([down], spec) == [down])
  }

  @Test func `Every host must be reachable, and the error says how to continue after losing one for good`() throws {
    var cut = survey()
    cut.failures = [RunFailure(host: "infra2", code: "transport.unreachable", what: "cannot connect", why: "it is off")]
    let refused = try #require(refusal(cut))
    #expect(refused.host == "infra2" && refused.fix.contains("if infra2 is gone for good, remove it"))
    // The member's own host is reported first, and nothing works without it.
    cut.failures.append(
      RunFailure(host: "infra0", code: "transport.unreachable", what: "cannot connect", why: "it is off"))
    #expect(refusal(cut)?.host == "infra0" && refusal(cut)?.fix == "")
  }

  @Test func `A member without data is not stopped to read it`() throws {
    let refused = try #require(refusal(survey(), from: "infra1"))
    #expect(refused.code == "restore.no-data" && refused.host == "infra1" && refused.fix.hasSuffix(": infra0"))
    #expect(refusal(survey(withData: []))?.fix.contains("quorate restore FILE") == true)
  }
}

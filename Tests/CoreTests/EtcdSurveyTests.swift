import Testing

@testable import QuorateCore

@Suite struct EtcdSurveyTests {
  private func host() throws -> HostSpec {
    HostSpec(name: "infra0", address: try #require(IPAddress("10.0.0.6")), root: "/srv/infra0")
  }

  private func http(_ text: String, status: Int = 200) -> ProbeAnswer { .http(status: status, body: Array(text.utf8)) }

  @Test func `A survey asks the metrics listener without a certificate, and the client endpoint with the host's own`()
    throws
  {
    let probes = EtcdSurvey.probes(for: try host())
    #expect(
      probes.first == .http(id: "etcd:/health", host: "127.0.0.1", port: 2381, path: "/health"))
    guard case .etcd(_, let request)? = probes.last else {
      Issue.record("the last probe asks etcd")
      return
    }
    #expect(request.endpoint.description == "10.0.0.6:2379")
    #expect(request.key == "/srv/infra0/etc/kubernetes/pki/etcd/healthcheck-client.key")
    #expect(Set(probes.map(\.key)).count == probes.count)
  }

  @Test func `The answers become an observation`() throws {
    let answers = ProbeAnswers([
      "etcd:/health": http(#"{"health":"true"}"#), "etcd:/v3/cluster/member/list": http(EtcdGatewayTests.list),
      "etcd:/v3/maintenance/status": http(EtcdGatewayTests.status), "etcd:/v3/maintenance/alarm": http("{}"),
      "etcd:/metrics": http(EtcdMetricsTextTests.text),
    ])
    let observation = EtcdSurvey.observation(of: try host(), answers: answers)
    #expect(observation.health == .healthy && observation.alarms == [])
    #expect(observation.memberID?.description == "51cee02397c3dfed")
    #expect(observation.memberList?.members.count == 2 && observation.status?.isLeader == true)
    #expect(observation.metrics?.version == "3.5.16" && observation.version == "3.4.23")
  }

  @Test func `If nothing answers, the member is unreachable, and if something else answers, it is not healthy`() throws
  {
    let host = try host()
    func health(_ answer: ProbeAnswer?) -> MemberHealth {
      EtcdSurvey.observation(of: host, answers: ProbeAnswers(answer.map { ["etcd:/health": $0] } ?? [:])).health
    }
    #expect(
      health(.http(status: 0, body: [])) == .unreachable("nothing answers on 127.0.0.1:2381, etcd's metrics listener"))
    #expect(health(http(#"{"health":"false"}"#, status: 503)) == .unhealthy("its health check fails"))
    #expect(
      health(http("hello")) == .unhealthy("what answers on 127.0.0.1:2381 is not etcd's health page (HTTP status 200)"))
    #expect(
      health(http(#"{"health":"true"}"#, status: 500))
        == .unhealthy("what answers on 127.0.0.1:2381 is not etcd's health page (HTTP status 500)"))
    #expect(health(.unavailable("no bash")) == .unreachable("no bash"))
    #expect(health(nil) == .unreachable("its health was not checked"))
  }

  @Test func `An unreadable answer counts as missing`() throws {
    let answers = ProbeAnswers([
      "etcd:/v3/cluster/member/list": http("<html>"), "etcd:/v3/maintenance/status": http("{}", status: 404),
      "etcd:/v3/maintenance/alarm": .unavailable("no program speaks TLS"),
    ])
    let observation = EtcdSurvey.observation(of: try host(), answers: answers)
    #expect(observation.memberList == nil && observation.status == nil && observation.alarms == nil)
  }

  @Test func `A member that its host could not reach is asked from the operator's side`() throws {
    let (list, adopted, health) = (
      "etcd:/v3/cluster/member/list", "etcd-adopted:/v3/cluster/member/list", "etcd:/health"
    )
    let refused = http("CommonName of client sending a request against gateway will be ignored", status: 400)
    let (answered, silent, well) = (http(EtcdGatewayTests.list), http("", status: 0), http(#"{"health":"true"}"#))
    let cases: [([String: ProbeAnswer], Bool)] = [
      ([health: well, list: answered], false),
      // etcd's authentication is on; the gateway is off.
      ([health: well, list: refused], true), ([health: well, list: http("Not Found", status: 404)], true),
      // curl or openssl got no answer, although etcd is there.
      ([health: well, list: silent], true), ([health: well, list: .unavailable("neither curl nor openssl")], true),
      // There is no etcd.
      ([health: silent, list: silent], false), ([health: silent, list: .unavailable("no client certificate")], false),
      // An adopted member has no metrics listener at this address.
      ([health: silent, list: .unavailable("no client certificate"), adopted: answered], false),
      ([health: silent, list: .unavailable("no client certificate"), adopted: refused], true),
    ]
    for (answers, isAsked) in cases {
      #expect(EtcdSurvey.isUnanswerable(ProbeAnswers(answers)) == isAsked, "\(answers)")
    }
  }

  @Test func `A member's answer to the operator's side completes what its host saw`() throws {
    let host = try host()
    let answers = ProbeAnswers([
      "etcd:/health": http(#"{"health":"true"}"#), "etcd:/v3/cluster/member/list": http("", status: 0),
    ])
    var asked = MemberObservation(
      of: host, health: .unreachable("it refused the client certificate, which has expired"))
    let silent = EtcdSurvey.observation(of: host, answers: answers, asked: asked)
    // The host's own observation counts: the member must not be taken for down.
    #expect(silent.health == .healthy && silent.silence == "it refused the client certificate, which has expired")
    let finding = ClusterHealth(ClusterObservation(members: [silent])).findings.first {
      $0.code == "etcd.member-silent"
    }
    #expect(finding?.why == silent.silence)
    asked.memberList = try EtcdGateway.memberList(Array(EtcdGatewayTests.list.utf8))
    #expect(EtcdSurvey.observation(of: host, answers: answers, asked: asked).silence == nil)
  }
}

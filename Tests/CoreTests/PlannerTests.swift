import Testing

@testable import QuorateCore

@Suite struct PlannerTests {
  private let base = PlannerInputs()

  @Test func `New hosts are founded together and hardened one at a time`() {
    let plan = Planner(base.input()).bootstrap()
    #expect(plan.stages.map(\.id) == [.service, .files, .founding, .hardening])
    #expect(plan.stages.map(\.after) == [[], [], [.service, .files], [.founding]])
    for stage in plan.stages.dropLast() { #expect(stage.rollout == .together) }
    #expect(plan.stages.last?.rollout == .oneAtATime(gate: GateRule()))
    #expect(plan.stages.allSatisfy { $0.hosts.map(\.host) == ["a", "b", "c"] })
  }

  @Test
  func `Members that serve are not all restarted at once for a change, even if their founding was never finished`()
    throws
  {
    var served = base.input()
    for index in served.hosts.indices {
      served.hosts[index].isHealthy = index != 0
      served.hosts[index].observed.answers.byKey[base.host("b").layout.staticPodManifest] = .file(base.seen("other"))
    }
    let founding = try #require(Planner(served).bootstrap().stages.first { $0.id == .founding })
    #expect(founding.rollout == .oneAtATime(gate: GateRule()))
    // The member that does not serve comes first. Once it does, the gate to the others can open.
    #expect(founding.hosts.map(\.host) == ["a", "b", "c"])
    #expect(founding.hosts.map { $0.steps.contains(where: \.stopsMember) } == [false, true, true])
  }

  @Test func `No manifest is written before every host has its certificates and the token`() throws {
    let plan = Planner(base.input()).bootstrap()
    let writers = plan.stages.filter { stage in
      stage.hosts.contains { $0.steps.contains { $0.writes("/etc/kubernetes/manifests/etcd.yaml") } }
    }
    #expect(writers.map(\.id) == [.founding, .hardening])
    let founding = try #require(writers.first)
    #expect(founding.after.contains(.files))
    let files = try #require(plan.stages.first { $0.id == .files })
    for host in files.hosts { #expect(host.steps.contains { $0.writes("/etc/kubernetes/quorate/member.json") }) }
  }

  @Test func `The CA's key is written to the first host only`() {
    let plan = Planner(base.input()).bootstrap()
    let holders = plan.stages.flatMap(\.hosts).filter {
      $0.steps.contains { $0.writes("/etc/kubernetes/pki/etcd/ca.key") }
    }
    #expect(holders.map(\.host) == ["a"])
  }

  @Test func `A key is written immediately before its certificate`() throws {
    let plan = Planner(base.input()).bootstrap()
    for host in try #require(plan.stages.first { $0.id == .files }).hosts {
      let paths = host.steps.compactMap { if case .write(let change) = $0 { change.file.path } else { nil } }
      for role in CertificateRole.allCases {
        let layout = HostLayout()
        let index = try #require(paths.firstIndex(of: layout.key(role)))
        #expect(paths[index + 1] == layout.certificate(role))
      }
    }
  }

  @Test func `Correct files are not written again`() {
    let plan = Planner(base.input(isFounded: true)).bootstrap()
    #expect(plan.isEmpty)
    #expect(plan.alreadyRight["b"]?.contains("/etc/kubernetes/manifests/etcd.yaml") == true)
  }

  @Test func `Running members are changed one at a time, after the gate has opened`() {
    var changed = base.input(isFounded: true)
    changed.hosts[1].observed.answers.byKey["/etc/kubernetes/manifests/etcd.yaml"] = .file(base.seen("other"))
    let plan = Planner(changed).bootstrap()
    #expect(plan.stages.map(\.id) == [.update])
    #expect(plan.stages.first?.rollout == .oneAtATime(gate: GateRule()))
    #expect(plan.stages.first?.hosts.map(\.host) == ["b"])
    #expect(
      plan.stages.first?.hosts.first?.steps.last
        == .awaitHealth(endpoint: base.host("b").metricsEndpoint, seconds: 180, restarted: true))
  }

  @Test(arguments: zip(["- --a=1", "- --a=1 # note", "- \"--a=1\""], [true, false, false]))
  func `A member is certain to restart for a changed flag, and may restart for what only looks like one`(
    _ there: String, isSure: Bool
  ) {
    var changed = base.input(isFounded: true)
    let path = base.host("b").layout.staticPodManifest
    changed.hosts[1].existing.manifest = [DesiredFile(path: path, mode: 0o600, text: "- --a=2\n")]
    changed.hosts[1].observed.answers.byKey[path] = .file(base.seen(there + "\n"))
    guard case .awaitHealth(_, _, true, _, let surely)? = Planner(changed).bootstrap().steps(for: "b").last?.steps.last
    else {
      Issue.record("it is not to be restarted")
      return
    }
    #expect(surely == (isSure ? true : nil))
  }

  @Test(arguments: ["# mine\nexisting manifest", "existing manifest  \n\n", "existing manifest"], [true, false])
  func `A manifest with the right meaning is tidied, and no restart is waited for`(
    _ text: String, hardeningRestarts: Bool
  ) {
    var changed = base.input(isFounded: true)
    changed.hosts[1].service.hardeningRestarts = hardeningRestarts
    changed.hosts[1].service.restart = [HostCommand(["restart"])]
    let path = base.host("b").layout.staticPodManifest
    changed.hosts[1].observed.answers.byKey[path] = .file(
      base.seen(text, mode: text == "existing manifest" ? 0o644 : 0o600))
    let steps = Planner(changed).bootstrap().steps(for: "b").flatMap(\.steps)
    #expect(steps.contains { $0.writes(path) || $0.setsAttributes(of: path) })
    #expect(!steps.contains(.execute(HostCommand(["restart"]))))
    #expect(
      steps.last == .awaitHealth(endpoint: base.host("b").metricsEndpoint, seconds: 180, restarted: false))
  }

  @Test(arguments: [true, false])
  func `A manifest left in its founding state restarts a member only if writing it does so`(
    _ hardeningRestarts: Bool
  ) {
    var changed = base.input(isFounded: true)
    changed.hosts[1].service.hardeningRestarts = hardeningRestarts
    changed.hosts[1].observed.answers.byKey[base.host("b").layout.staticPodManifest] = .file(base.seen("new manifest"))
    let steps = Planner(changed).bootstrap().steps(for: "b").flatMap(\.steps)
    #expect(
      steps.last
        == .awaitHealth(endpoint: base.host("b").metricsEndpoint, seconds: 180, restarted: hardeningRestarts))
  }

  @Test func `A file with only a wrong mode is not written again`() {
    var changed = base.input(isFounded: true)
    changed.hosts[2].observed.answers.byKey["/etc/kubernetes/kubeadmcfg.yaml"] = .file(
      base.seen("existing configuration", mode: 0o644))
    let steps = Planner(changed).bootstrap().steps(for: "c").flatMap(\.steps)
    guard case .setAttributes(let path, 0o600, .some(.root), _, let reasons)? = steps.first else {
      Issue.record("\(steps)")
      return
    }
    #expect(path == "/etc/kubernetes/kubeadmcfg.yaml")
    #expect(reasons == ["mode is 0644, not 0600"])
  }

  @Test func `Members that are all down are started together, because none could pass a gate`() {
    var down = base.input(isFounded: true)
    for index in down.hosts.indices {
      down.hosts[index].isHealthy = false
      down.hosts[index].service.needsStart = true
      down.hosts[index].service.start = [HostCommand(["start"])]
    }
    let plan = Planner(down).bootstrap()
    #expect(plan.stages.map(\.id) == [.starting])
    #expect(plan.stages.first?.rollout == .together)
  }

  @Test func `Stopped members whose manifests were moved aside are started together with their manifests`() {
    var down = base.input(isFounded: true)
    for index in down.hosts.indices {
      down.hosts[index].isHealthy = false
      down.hosts[index].service.needsStart = true
      down.hosts[index].service.start = [HostCommand(["start"])]
      down.hosts[index].observed.answers.byKey[down.hosts[index].host.layout.staticPodManifest] = .file(.absent)
    }
    let plan = Planner(down).bootstrap()
    #expect(plan.stages.map(\.id) == [.starting])
    guard case .write? = plan.stages.first?.hosts.first?.steps.first else {
      Issue.record("\(plan.stages)")
      return
    }
    // A running member is changed after the gate has opened, as always.
    down.hosts[0].isHealthy = true
    #expect(Planner(down).bootstrap().stages.map(\.id) == [.starting, .update])
  }

  @Test func `Files that an interrupted run left staged are put in place before anything else is planned`() {
    var left = base.input()
    left.hosts[0].observed.answers.byKey["/etc/kubernetes/quorate/staged-files/"] = .folder(["0", "1", "list", "ready"])
    left.hosts[1].observed.answers.byKey["/etc/kubernetes/quorate/staged-files/"] = .folder(["0", "list"])
    let plan = Planner(left).bootstrap()
    #expect(plan.onlyResumes)
    #expect(plan.steps(for: "a").flatMap(\.steps) == [.resumeStaged(folder: "/etc/kubernetes/quorate/staged-files")])
    #expect(plan.steps(for: "b").flatMap(\.steps) == [.discardStaged(folder: "/etc/kubernetes/quorate/staged-files")])
  }

  @Test(arguments: [true, false])
  func `A record that an interrupted run left without ids gets them from the members`(_ answers: Bool) throws {
    var left = base.input(isFounded: true)
    let path = base.host("b").layout.memberRecord
    let record = MemberRecord(cluster: "prod", member: "b", token: "t0", serviceManager: "s")
    left.hosts[1].observed.answers.byKey[path] = .file(base.seen(String(decoding: record.json, as: UTF8.self)))
    left.identity.clusterID = "a1"
    if answers {
      let list = """
        {"header":{"cluster_id":"161","member_id":"1"},"members":[\
        {"ID":"1","name":"a","peerURLs":["\(base.host("a").peerURL)"]},\
        {"ID":"2","name":"b","peerURLs":["\(base.host("b").peerURL)"]}]}
        """
      left.observation = ClusterObservation(
        members: [
          MemberObservation(
            of: base.host("a"), health: .healthy, memberList: try EtcdGateway.memberList(Array(list.utf8)))
        ])
    }
    let writes = Planner(left).bootstrap().stages.flatMap(\.hosts).flatMap(\.steps).compactMap { step in
      if case .write(let change) = step { change.file } else { nil }
    }
    guard answers else {
      #expect(writes.isEmpty)
      return
    }
    let file = try #require(writes.first)
    #expect(writes.count == 1 && file.path == path)
    guard case .bytes(let bytes) = file.content else {
      Issue.record("nothing fills \(file.content) in a run that founds nothing")
      return
    }
    #expect(MemberRecord(json: bytes)?.clusterID == "a1")
    #expect(MemberRecord(json: bytes)?.memberID == "2")
  }

  @Test func `Files of a user who does not exist yet wait for the step that creates that user`() throws {
    var fresh = base.input()
    for index in fresh.hosts.indices {
      fresh.hosts[index].service.memberOwner = FileOwner(user: "etcd", group: "etcd")
      fresh.hosts[index].service.makesMemberOwner = true
      fresh.hosts[index].service.needsActivation = true
    }
    let files = try #require(Planner(fresh).bootstrap().stages.first { $0.id == .files })
    #expect(files.after == [.service])
    for host in fresh.hosts.indices { fresh.hosts[host].service.makesMemberOwner = false }
    #expect(Planner(fresh).bootstrap().stages.first { $0.id == .files }?.after == [])
  }

  @Test func `The member's user owns the data and what etcd reads, and nothing else`() {
    var fresh = base.input()
    let etcd = FileOwner(user: "etcd", group: "etcd")
    for index in fresh.hosts.indices { fresh.hosts[index].service.memberOwner = etcd }
    let layout = HostLayout()
    let steps = Planner(fresh).bootstrap().stages.flatMap(\.hosts).flatMap(\.steps)
    for step in steps {
      switch step {
      case .write(let change):
        let isMembers = [CertificateRole.server, .peer].contains {
          [layout.key($0), layout.certificate($0)].contains(change.file.path)
        }
        #expect(change.file.owner == (isMembers ? etcd : .root), "\(change.file.path)")
      case .makeFolder(let path, _, let owner): #expect(owner == (path == layout.dataFolder ? etcd : .root), "\(path)")
      default: break
      }
    }
  }

  @Test func `A record without its service manager gets the name`() throws {
    var old = base.input(isFounded: true)
    let path = base.host("b").layout.memberRecord
    let record = MemberRecord(cluster: "prod", member: "b", token: "t0", clusterID: "1", memberID: "2")
    old.hosts[1].observed.answers.byKey[path] = .file(base.seen(String(decoding: record.json, as: UTF8.self)))
    let steps = Planner(old).bootstrap().stages.flatMap(\.hosts).flatMap(\.steps)
    let written = steps.compactMap { step in if case .write(let change) = step { change.file } else { nil } }
    #expect(written.map(\.path) == [path])
    let bytes = try #require(written.first?.givenBytes)
    #expect(MemberRecord(json: bytes)?.serviceManager == "s")
  }

  @Test func `No cluster is founded while one of its hosts cannot be surveyed`() async throws {
    let run = ClusterRun.quiet(base.input().spec)
    var survey = ClusterSurvey(observed: [:], failures: [])
    for name in ["a", "b", "c"] { survey.observed[name] = ObservedHost(name: name) }
    #expect(try await run.plan(.bootstrap, survey: survey).foundsCluster)
    survey.observed["c"] = nil
    survey.failures = [.notConnected("c")]
    let plan = try await run.plan(.bootstrap, survey: survey)
    #expect(plan.isEmpty && plan.isRefused)
  }

  @Test func `A certificate that must be replaced is ordered with the reasons, its key and certificate together`() {
    var wrong = base.input(isFounded: true)
    wrong.hosts[1].pairs[0].renewal = ["SAN lacks 10.0.0.2"]
    let plan = Planner(wrong).bootstrap()
    #expect(plan.stages.first?.certificates.map(\.id) == ["b/server"])
    let steps = plan.steps(for: "b").flatMap(\.steps)
    #expect(steps.contains { $0.writes("/etc/kubernetes/pki/etcd/server.key") })
    #expect(steps.contains { $0.writes("/etc/kubernetes/pki/etcd/server.crt") })
    #expect(!steps.contains { $0.writes("/etc/kubernetes/pki/etcd/peer.crt") })
    #expect(
      steps.last
        == .awaitServed(endpoint: base.host("b").clientEndpoint, certificate: "/etc/kubernetes/pki/etcd/server.crt"))
  }

  @Test func `Copies of a running member's pair are removed after it was seen to serve the certificate`() {
    var left = base.input(isFounded: true)
    let folder = "/etc/kubernetes/quorate/staged-update"
    left.hosts[1].observed.answers.byKey[folder + "/"] = .folder(["0", "1", "list", "ready"])
    let steps = Planner(left).bootstrap().steps(for: "b").flatMap(\.steps)
    #expect(
      steps == [
        .resumeStaged(folder: folder),
        .awaitServed(endpoint: base.host("b").clientEndpoint, certificate: "/etc/kubernetes/pki/etcd/server.crt"),
        .awaitServed(endpoint: base.host("b").peerEndpoint, certificate: "/etc/kubernetes/pki/etcd/peer.crt"),
        .discardStaged(folder: folder),
      ])
  }

  private func pending(_ input: inout PlanInput, _ host: Int, _ role: CertificateRole) -> PendingRequest {
    let index = input.hosts[host].pairs.firstIndex { $0.role == role } ?? 0
    let layout = input.hosts[host].host.layout
    let request = PendingRequest(
      csr: [1, 2, 3], publicKeyFingerprint: "f", profile: input.hosts[host].pairs[index].profile, issuer: "i",
      token: "t", awaiting: "the security team", since: Instant(secondsSinceEpoch: 1))
    input.hosts[host].pairs[index].pending = request
    input.hosts[host].observed.answers.byKey[layout.pendingKey(role)] = .file(base.seen("waiting key"))
    input.hosts[host].observed.answers.byKey[layout.pendingRequest(role)] = .file(
      base.seen(String(decoding: request.json, as: UTF8.self)))
    return request
  }

  @Test
  func `A key that waits for its certificate is ordered with its request, and the copy removed when both are in place`()
    throws
  {
    var waiting = base.input()
    let request = pending(&waiting, 1, .peer)
    let stage = try #require(Planner(waiting).bootstrap().stages.first { $0.id == .files })
    #expect(stage.certificates.compactMap(\.pending) == [request])
    let steps = try #require(stage.hosts.first { $0.host == "b" }).steps
    let removed = steps.suffix(2).compactMap { step in
      if case .remove(let path, _, ["when the certificate is in place"]) = step { path } else { nil }
    }
    #expect(removed == ["/etc/kubernetes/quorate/pending/peer.key", "/etc/kubernetes/quorate/pending/peer.json"])
    let write = steps.first { $0.writes("/etc/kubernetes/pki/etcd/peer.crt") }
    guard case .write(let change)? = write else { throw Unexpected() }
    #expect(change.reasons == ["awaits the security team"])
  }

  @Test func `If an issuer does not answer at once, the waiting keys are part of the plan, together with a new CA`()
    throws
  {
    let stage = try #require(Planner(base.input()).bootstrap().stages.first { $0.id == .files })
    #expect(stage.keeping.map(\.host) == ["a", "b", "c"])
    for host in stage.keeping {
      let changes = host.steps.compactMap { if case .write(let change) = $0 { change } else { nil } }
      #expect(changes.allSatisfy { change in if case .slot = change.file.content { true } else { false } })
      let keys = changes.filter { $0.file.path.hasSuffix("pending/server.key") }
      #expect(keys.count == 1 && keys.allSatisfy { $0.file.mode == 0o600 && $0.isSecret })
      #expect(changes.contains { $0.file.path == "/etc/kubernetes/pki/etcd/ca.key" } == (host.host == "a"))
      #expect(
        host.steps.contains(.makeFolder(path: "/etc/kubernetes/quorate/pending", mode: 0o700, owner: .root)))
    }
  }

  @Test func `Waiting keys that are no longer needed are removed`() throws {
    var stale = base.input(isFounded: true)
    _ = pending(&stale, 2, .server)
    let plan = Planner(stale).bootstrap()
    #expect(plan.stages.map(\.id) == [.update] && plan.stages.allSatisfy { $0.certificates.isEmpty })
    let removed = plan.steps(for: "c").flatMap(\.steps).compactMap { step in
      if case .remove(let path, _, ["out of date"]) = step { path } else { nil }
    }
    #expect(removed == ["/etc/kubernetes/quorate/pending/server.key", "/etc/kubernetes/quorate/pending/server.json"])
    #expect(plan.steps(for: "a").isEmpty)
  }

  private struct Unexpected: Error {}

  @Test func `A plan can be saved and read back, and contains no key`() throws {
    let plan = Planner(base.input()).bootstrap()
    let data = try JSONCoding.encode(plan)
    #expect(try JSONCoding.decode(Plan.self, from: data) == plan)
  }
}

extension Step {
  fileprivate func setsAttributes(of path: String) -> Bool {
    if case .setAttributes(path, _, _, _, _) = self { true } else { false }
  }

  fileprivate func writes(_ path: String) -> Bool {
    if case .write(let change) = self { change.file.path == path } else { false }
  }
}

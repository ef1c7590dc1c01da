import Testing

@testable import QuorateCore

/// Which CA comes next, and who would be cut off by it.
@Suite struct RotationPlanTests {
  private let layout = HostLayout()
  private let node = HostSpec(name: "cp0", address: .loopbackV4)

  private func file(_ text: String) -> ProbeAnswer {
    .file(ObservedFile(kind: .regular, mode: 0o644, fingerprint: text, content: Array(text.utf8)))
  }

  /// A founded cluster whose CA is rotated.
  ///
  /// - Parameters:
  ///   - trusted: The CAs in each member's file, in the hosts' order.
  ///   - named: The CA that the configuration names; nil: the new one is made on the first host.
  ///   - onNode: The CAs in the file of a control-plane node; nil: the configuration names none.
  private func input(trusted: [String], named: String? = nil, onNode: String? = nil) -> PlanInput {
    var input = PlannerInputs().input(isFounded: true)
    if named != nil {
      input.spec.authority = AuthoritySpec(keyAt: .operator, certificateFile: "/new.crt", keyFile: "/new.key")
    }
    var observed: [String: ObservedHost] = [:]
    for index in input.hosts.indices {
      input.hosts[index].observed.answers.byKey[layout.authorityCertificate] = file(trusted[index])
      for pair in input.hosts[index].pairs.indices { input.hosts[index].pairs[pair].renewal = ["by another CA"] }
      observed[input.hosts[index].host.name] = input.hosts[index].observed
    }
    if let onNode {
      input.spec.controlPlane = [node]
      let seen = ObservedHost(name: node.name, answers: ProbeAnswers([layout.authorityCertificate: file(onNode)]))
      observed[node.name] = seen
      let profile = CertificateProfile(
        commonName: "client", isServer: false, isClient: true, keyAlgorithm: .ecdsaP256)
      input.nodes = [
        NodeInput(
          node: node, observed: seen,
          pair: PairState(
            role: .apiserverEtcdClient, profile: profile, renewal: ["by another CA"], attributes: [:]))
      ]
    }
    input.rotation = AuthorityRotation(
      spec: input.spec, observed: observed, brought: named.map { Array($0.utf8) }, toolkit: AuthoritiesByName())
    return input
  }

  private func severity(
    _ code: String, _ input: PlanInput, until: RotationRequest.Phase? = nil
  ) -> Finding.Severity? {
    Planner(input).rotate(RotationRequest(until: until)).findings.first { $0.code == code }?.severity
  }

  @Test(arguments: [false, true])
  func `Without either key, finishing and undoing do not point at each other`(undoes: Bool) {
    var begun = input(trusted: ["old new", "old new", "old new"], named: "new")
    begun.spec.authority.keyAt = .firstHost
    begun.rotation?.newKey = nil
    begun.rotation?.oldKey = nil
    let findings = Planner(begun).rotate(RotationRequest(undoes: undoes)).findings
    #expect(findings.filter { $0.code == "ca.key-missing" }.map { $0.fix.contains("rotate-ca") } == [false])
  }

  // MARK: the control plane

  @Test func `A control plane that the configuration does not name is not cut off by a new CA`() {
    var begun = input(trusted: ["old", "old", "old"], named: "new")
    begun.servesControlPlane = true
    #expect(severity("control-plane.unknown", begun) == .error)
    #expect(severity("control-plane.unknown", begun, until: .trustBoth) == .warning)
    // If only one member trusts both, the first phase was not completed.
    begun = input(trusted: ["old new", "old", "old"], named: "new")
    begun.servesControlPlane = true
    #expect(severity("control-plane.unknown", begun) == .error)
    begun = input(trusted: ["old new", "old new", "old new"], named: "new")
    begun.servesControlPlane = true
    #expect(severity("control-plane.unknown", begun) == .warning)
  }

  @Test func `A kube-apiserver that is not a static pod must be restarted by hand before the old CA is removed`() {
    let code = "control-plane.not-restarted"
    var begun = input(trusted: ["old", "old", "old"], onNode: "old")
    #expect(severity(code, begun) == .error)
    #expect(severity(code, begun, until: .trustBoth) == .warning)
    for path in [ControlPlaneNode.manifest(layout), ControlPlaneNode.movedManifest(layout)] {
      var managed = begun
      managed.nodes[0].observed.answers.byKey[path] = file("kind: Pod")
      #expect(severity(code, managed) == nil)
    }
    // After the first phase, the kube-apiserver was restarted, and the run continues.
    begun = input(trusted: ["old new", "old new", "old new"], onNode: "old new")
    #expect(severity(code, begun) == .warning)
    #expect(severity(code, begun, until: .reissue) == nil)
  }

  /// The steps of a stage on the node, in words.
  private func onNode(_ input: PlanInput, _ stage: Stage.ID) -> [String]? {
    Planner(input).rotate(RotationRequest()).stages.first { $0.id == stage }?.hosts.first { $0.host == "cp0" }?.steps
      .map(\.summary)
  }

  @Test func `A kube-apiserver that has not restarted since its CA file was written is restarted by the next run`() {
    let mark = ControlPlaneNode.restartMark(layout)
    let restart = "restart the kube-apiserver and wait until it is ready"
    #expect(ControlPlaneNode.fileProbes(layout).map(\.key).contains(mark))
    var begun = input(trusted: ["old", "old", "old"], onNode: "old")
    begun.nodes[0].observed.answers.byKey[ControlPlaneNode.manifest(layout)] = file("kind: Pod")
    let ca = "write \(layout.authorityCertificate)"
    #expect(
      onNode(begun, .trustBoth)?.suffix(4) == ["write \(mark)", ca, restart, "remove \(mark)"],
      "\(onNode(begun, .trustBoth) ?? [])")
    #expect(onNode(begun, .trustNew)?.suffix(4) == ["write \(mark)", ca, restart, "remove \(mark)"])

    // The file is correct, so only the mark shows that a restart is missing.
    begun = input(trusted: ["old new", "old new", "old new"], named: "new", onNode: "old new")
    #expect(onNode(begun, .trustBoth) == nil)
    begun.nodes[0].observed.answers.byKey[mark] = file("")
    #expect(onNode(begun, .trustBoth)?.suffix(2) == [restart, "remove \(mark)"])
    #expect(onNode(begun, .trustBoth)?.contains(ca) == false)
    // If its manifest was not moved back, there is no kube-apiserver at all.
    begun.nodes[0].observed.answers.byKey[mark] = nil
    begun.nodes[0].observed.answers.byKey[ControlPlaneNode.movedManifest(layout)] = file("kind: Pod")
    #expect(onNode(begun, .trustBoth)?.last == restart)
  }

  // MARK: issuers that answer later

  private func written(_ steps: [Step]) -> [String] {
    steps.compactMap { if case .write(let change) = $0 { change.file.path } else { nil } }
  }

  @Test func `A control-plane node's key waits there for its certificate`() throws {
    let paths = [layout.pendingKey(.apiserverEtcdClient), layout.pendingRequest(.apiserverEtcdClient)]
    let probed = ControlPlaneNode.fileProbes(layout).map(\.key)
    #expect(paths.allSatisfy(probed.contains))
    var due = input(trusted: ["ca", "ca", "ca"], onNode: "ca")
    for plan in [Planner(due).renew(RenewalRequest()), Planner(due).rotate(RotationRequest())] {
      let stage = try #require(plan.stages.first { !$0.certificates.isEmpty })
      #expect(stage.keeping.map(\.host) == ["a", "b", "c", "cp0"])
      #expect(written(stage.keeping.last?.steps ?? []) == paths)
    }
    let request = PendingRequest(
      csr: [1], publicKeyFingerprint: "f", profile: due.nodes[0].pair.profile, issuer: "i", token: "t",
      awaiting: "a signature", since: Instant(secondsSinceEpoch: 1))
    due.nodes[0].pair.pending = request
    for path in paths { due.nodes[0].observed.answers.byKey[path] = file("waits") }
    let stage = try #require(Planner(due).renew(RenewalRequest()).stages.first)
    #expect(stage.certificates.last?.host == "cp0" && stage.certificates.last?.pending == request)
    let removed = (stage.hosts.last?.steps ?? []).suffix(2).compactMap { step in
      if case .remove(let path, _, ["when the certificate is in place"]) = step { path } else { nil }
    }
    #expect(removed == paths)
  }

  @Test func `Keys also wait for their certificates if an expired CA is replaced at once`() throws {
    let down = input(trusted: ["expired", "expired", "expired"], named: "new", onNode: "expired")
    let plan = Planner(down).rotate(RotationRequest())
    #expect(plan.stages.map(\.id) == [.trustNew])
    let stage = try #require(plan.stages.first)
    #expect(stage.keeping.map(\.host) == ["a", "b", "c", "cp0"])
    #expect(written(stage.keeping[0].steps).contains(layout.pendingKey(.server)))
  }

  // MARK: a rotation that waits

  /// The input of a plan if only the files on the hosts show that there is a rotation.
  ///
  /// - Parameters:
  ///   - hosts: The hosts in the configuration.
  ///   - others: Hosts that are no longer in it.
  ///   - trusted: The CAs in each host's file, by its name.
  ///   - named: The file of the CA that the configuration names; nil: the new CA is on the first host.
  ///   - holder: The host that has the new CA's key.
  private func planned(
    _ request: PlanRequest, hosts: [String], others: [String] = [], trusted: [String: String], named: String? = nil,
    holder: String? = nil
  ) async throws -> PlanInput {
    let make = { (name: String) in HostSpec(name: name, address: .loopbackV4) }
    var spec = ClusterSpec(
      name: "prod", kubernetesVersion: Version(1, 20, 2), hosts: hosts.map(make), transport: PluginChoice("t"),
      issuer: PluginChoice("i"), serviceManager: PluginChoice("s"), manifestWriter: PluginChoice("m"))
    if let named { spec.authority = AuthoritySpec(keyAt: .operator, certificateFile: named, keyFile: named + ".key") }
    var observed: [String: ObservedHost] = [:]
    for name in hosts + others {
      let record = MemberRecord(
        cluster: "prod", member: name, token: "t0", clusterID: "1", memberID: "2", serviceManager: "s")
      var answers = ProbeAnswers([
        layout.memberRecord: file(String(decoding: record.json, as: UTF8.self)),
        layout.authorityCertificate: file(trusted[name] ?? ""),
      ])
      if name == holder { answers.byKey[layout.nextAuthorityKey] = file("key") }
      observed[name] = ObservedHost(name: name, answers: answers)
    }
    let run = ClusterRun.quiet(spec, others: others.map(make))
    return try await PlanPreparation(run.assessment).input(
      of: ClusterSurvey(observed: observed, failures: []), for: request)
  }

  @Test func `The first host is not removed while it has the key of the next CA`() async throws {
    let both = ["a": "old new", "b": "old new", "c": "old new"]
    let removal = try await planned(
      .removeMember(["a"]), hosts: ["b", "c"], others: ["a"], trusted: both, holder: "a")
    let finding = try #require(removal.findings.first { $0.code == "rotation.misplaced" })
    #expect(finding.severity == .error && finding.host == "a" && finding.fix.contains("quorate certs rotate-ca"))
    // The rotation cannot end without the key either, if the order of the hosts was changed.
    let reordered = try await planned(.rotateCA(RotationRequest()), hosts: ["b", "a", "c"], trusted: both, holder: "a")
    #expect(Planner(reordered).rotate(RotationRequest()).findings.contains { $0.code == "rotation.misplaced" })
    let other = try await planned(
      .removeMember(["c"]), hosts: ["a", "b"], others: ["c"], trusted: both, holder: "a")
    #expect(!other.findings.contains { $0.code == "rotation.misplaced" })
  }

  @Test(arguments: [
    ["a": "old new", "b": "old", "c": "old"], ["a": "old new", "b": "old new", "c": "old new"],
    ["a": "new", "b": "new", "c": "old new"],
  ])
  func `A rotation to a configured CA does not stop anyone from repairing the cluster`(
    _ trusted: [String: String]
  ) async throws {
    try await TemporaryFolder.with { folder in
      try folder.write("ca.crt", "new", mode: 0o644)
      let repair = try await planned(
        .bootstrap, hosts: ["a", "b", "c"], trusted: trusted, named: folder.path + "/ca.crt")
      #expect(repair.leavesCertificates)
      #expect(!repair.findings.contains { $0.code == "ca.foreign" })
      let waits = try #require(repair.findings.first { $0.code == "ca.rotation" })
      #expect(waits.severity == .warning && !waits.fix.contains("--undo"))
    }
  }

  @Test func `An upgrade during a CA rotation warns, and leaves the certificates alone`() async throws {
    let request = PlanRequest.upgrade(UpgradeRequest(etcd: Version(3, 5, 16)))
    let begun = try await planned(
      request, hosts: ["a", "b", "c"], trusted: ["a": "new", "b": "old new", "c": "old new"], holder: "a")
    let plan = Planner(begun).plan(request)
    #expect(plan.findings.filter { $0.code == "ca.rotation" }.map(\.severity) == [.warning])
    #expect(plan.stages.allSatisfy { $0.certificates.isEmpty && $0.keeping.isEmpty })
    // The hosts have no certificates. Without a rotation, the same request gives them some.
    let settled = try await planned(request, hosts: ["a", "b", "c"], trusted: ["a": "old", "b": "old", "c": "old"])
    #expect(Planner(settled).plan(request).stages.contains { !$0.certificates.isEmpty })
  }

  @Test func `If the configuration names another CA, the error says how hosts get it, not to move theirs away`()
    async throws
  {
    try await TemporaryFolder.with { folder in
      try folder.write("ca.crt", "new", mode: 0o644)
      let before = try await planned(
        .bootstrap, hosts: ["a", "b", "c"], trusted: ["a": "old", "b": "old", "c": "old"],
        named: folder.path + "/ca.crt")
      #expect(!before.leavesCertificates)
      let foreign = before.findings.filter { $0.code == "ca.foreign" }
      #expect(foreign.map(\.host) == ["a", "b", "c"])
      #expect(foreign.allSatisfy { $0.fix.contains("quorate certs rotate-ca") && !$0.fix.contains("move") })
    }
  }

  @Test func `A configured chain that the hosts already have needs no rotation`() async throws {
    try await TemporaryFolder.with { folder in
      try folder.write("ca.crt", "issuing root", mode: 0o644)
      let all = ["a": "issuing root", "b": "issuing root", "c": "issuing root"]
      let settled = try await planned(
        .bootstrap, hosts: ["a", "b", "c"], trusted: all, named: folder.path + "/ca.crt")
      #expect(!settled.leavesCertificates && !settled.findings.contains { $0.code.hasPrefix("ca.") })
    }
  }
}

/// Reads CA files that contain only names. The CA called `expired` has expired, and `client-of-NAME` is issued by `NAME`.
struct AuthoritiesByName: CertificateToolkit {
  private var none: PluginError { PluginError(plugin: "none", why: "nobody asks this here") }

  func certificates(in file: [UInt8]) throws(PluginError) -> [[UInt8]] {
    file.split(separator: UInt8(ascii: " ")).map { Array($0) }
  }

  func parse(certificate: [UInt8]) throws(PluginError) -> ParsedCertificate {
    guard let first = try certificates(in: certificate).first else { throw none }
    let name = String(decoding: first, as: UTF8.self)
    return ParsedCertificate(
      serial: "1", commonName: name, organizations: [], issuer: name, dnsNames: [], addresses: [], otherNames: [],
      keyUsages: [], keyUsageIsCritical: true, extendedKeyUsages: [], isAuthority: true,
      basicConstraintsIsCritical: true, subjectKeyIdentifier: nil, authorityKeyIdentifier: nil,
      notBefore: Instant(secondsSinceEpoch: -2), notAfter: Instant(secondsSinceEpoch: name == "expired" ? -1 : 1_000),
      keyAlgorithm: .ecdsaP256, publicKeyFingerprint: name, fingerprint: name, signatureAlgorithm: "none")
  }

  func isIssued(_ certificate: [UInt8], by authority: [UInt8]) -> Bool {
    certificate == Array("client-of-".utf8) + authority
  }
  func isRequest(_ csr: [UInt8], for profile: CertificateProfile, madeWith key: SecretBytes) -> Bool { false }
  func makeKeys(for profiles: [CertificateProfile]) async throws(PluginError) -> [KeyAndRequest] { throw none }
  func publicKeyFingerprint(ofKey key: SecretBytes) throws(PluginError) -> String { throw none }
  func verify(chain: [[UInt8]], against request: IssueRequest, authority: [UInt8]) throws(PluginError) -> [UInt8] {
    throw none
  }
}

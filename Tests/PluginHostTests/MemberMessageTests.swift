import QuorateKubeadm
import QuoratePluginMessages
import QuorateTesting
import Testing

/// The messages of service managers and manifest writers.
@Suite struct MemberMessageTests {
  private static let answers = ProbeAnswers([
    "/etc/a": .file(
      ObservedFile(
        kind: .regular, mode: 0o640, owner: FileOwner(user: "etcd", group: "7"), size: 3, fingerprint: "f",
        content: Array("a\n\0".utf8))),
    "/etc/b": .file(ObservedFile(kind: .symlink, content: [0xFF, 0xFE])),
    "/etc/c/": .folder(nil), "/etc/d/": .folder(["x", "y"]),
    "version": .command(status: 127, output: Array("etcd é".utf8)),
    "health": .http(status: 200, body: Array(#"{"health":"true"}"#.utf8)), "alarms": .unavailable("no curl"),
  ])

  private static let probes: [Probe] = [
    .file(path: "/etc/a", limit: 65_536), .secretFile(path: "/etc/k", limit: 0), .folder(path: "/etc/c"),
    .command(id: "version", HostCommand(["etcd", "--version"], timeoutSeconds: 5, summary: "ask etcd")),
    .http(id: "health", host: "127.0.0.1", port: 2381, path: "/health"),
    .etcd(
      id: "alarms",
      EtcdProbe(
        endpoint: NetworkEndpoint(address: .loopbackV6, port: 2379), path: "/v3/maintenance/alarm", body: "{}",
        certificate: "/c", key: "/k", authority: "/a")),
  ]

  private static var service: ServiceReply {
    var service = plainService
    service.watchPause = WatchPause(begin: [HostCommand(["pause"])], end: [HostCommand(["go", "on"])])
    service.runtimeEndpoint = "unix:///run/crio/crio.sock"
    service.needs = [
      HostNeed(.program("etcd"), version: Version(3, 5, 21), seen: Version(3, 5, 16), isMet: true),
      HostNeed(.program("runc"), isMet: false), HostNeed(.image("k8s.gcr.io/pause:3.2"), isMet: true),
      HostNeed(.noSwap, isMet: false),
    ]
    return service
  }

  private static let plainService = ServiceReply(
    files: [DesiredFile(path: "/etc/a", mode: 0o644, owner: FileOwner(user: "a", group: "b"), text: "x\n")],
    activation: [HostCommand(["systemctl", "daemon-reload"])], needsActivation: true,
    start: [HostCommand(["start"])], needsStart: true, restart: [HostCommand(["restart"])], needsRestart: true,
    instance: HostCommand(["instance"], timeoutSeconds: 7),
    diagnosis: MemberDiagnosis(logs: [HostCommand(["tail", "log"])], failure: HostCommand(["failure"])),
    restartUnchanged: [HostCommand(["again"])],
    hardeningRestarts: false, stop: [HostCommand(["stop"], timeoutSeconds: 120)],
    traces: ["/var/log/a"], retirement: [HostCommand(["retire"])],
    owner: FileOwner(user: "1000", group: "1000"),
    memberOwner: FileOwner(user: "etcd", group: "etcd"), makesMemberOwner: true, images: ["pause:3.2"],
    findings: [Finding(.warning, code: "a.b", host: "infra0", what: "what", why: "why", fix: "fix")])

  private static let manifest = ManifestReply(
    configuration: [DesiredFile(path: "/etc/a", mode: 0o600, content: .bytes([0xFF]))],
    manifest: [DesiredFile(path: "/etc/b", mode: 0o600, text: "b")], images: ["etcd:3.4.13-0"],
    findings: [Finding(.error, code: "a.c", what: "no")])

  /// A value after it was converted to a message and back.
  private func carried<Value: MessageValue>(_ value: Value) throws -> Value {
    let message = try PluginMessage(value)
    return try message.value()
  }

  @Test(arguments: MemberFixture.all())
  func `Every member reads back unchanged`(_ name: String, _ member: MemberContext) throws {
    var member = member
    member.members[0].endpoint = HostEndpoint(host: "bastion", port: 2222, user: "ubuntu")
    member.host.serverSANs = ["etcd.example"]
    member.imageTag = "3.4.13-1"
    #expect(try carried(MemberQuestion(member)).member == member)
    let answered = try carried(AnsweredMember(member, Self.answers))
    #expect(answered.member == member && answered.answers == Self.answers)
    let asked = try carried(ManifestQuestion(AnsweredMember(member, Self.answers))).answered
    #expect(asked.member == member && asked.answers == Self.answers)
  }

  @Test func `A manifest writer is given what follows from kubeadm's rules`() throws {
    var member = try #require(MemberFixture.member(phase: .existing))
    member.extraArguments = [EtcdArgument(name: "snapshot-count", value: "5000")]
    func prepared(_ answers: ProbeAnswers = ProbeAnswers()) -> PreparedBody? {
      var attached = Attachments()
      return ManifestQuestion(AnsweredMember(member, answers)).body(&attached).prepared
    }
    let usual = try #require(prepared())
    #expect(usual.arguments.contains("--listen-client-urls=https://127.0.0.1:2379,https://10.0.0.6:2379"))
    #expect(usual.arguments.contains("--initial-cluster-state=existing"))
    #expect(usual.arguments.contains("--snapshot-count=5000"))
    #expect(usual.configuration.path == "/etc/kubernetes/kubeadmcfg.yaml" && usual.configuration.mode == "0600")
    #expect(usual.configuration.content.text?.contains("\napiVersion: kubeadm.k8s.io/v1beta2\n") == true)
    #expect(usual.findings.isEmpty)
    let newer = prepared(ProbeAnswers(["kubeadm.version": .command(status: 0, output: Array("v1.31.0\n".utf8))]))
    #expect(newer?.configuration.content.text?.contains("\napiVersion: kubeadm.k8s.io/v1beta4\n") == true)
    member.extraArguments = [EtcdArgument(name: "data-dir", value: "/elsewhere")]
    member.token = nil
    #expect(prepared()?.findings.map(\.code) == ["etcd.flag-managed", "etcd.token-missing"])
    member.kubernetesVersion = Version(1, 2, 3)
    #expect(prepared() == nil)
  }

  @Test func `A manifest writer in Swift also works with a quorate that prepares nothing`() throws {
    let member = try #require(MemberFixture.member())
    let asked: ManifestQuestion = try PluginMessage(AnsweredMember(member, Self.answers)).value()
    #expect(asked.answered.member == member && asked.answered.answers == Self.answers)
  }

  @Test func `Probes and replies read back unchanged`() throws {
    #expect(try carried(ProbeList(Self.probes)).probes == Self.probes)
    #expect(try carried(Self.service) == Self.service)
    #expect(try carried(ServiceReply()) == ServiceReply())
    #expect(try carried(Self.manifest) == Self.manifest)
    #expect(try carried(ManifestReply()) == ManifestReply())
  }

  @Test func `A message contains everything that its contract's values have`() throws {
    func names(_ value: Any) -> Set<String> { Set(Mirror(reflecting: value).children.compactMap(\.label)) }
    let member = try #require(MemberFixture.member())
    var attached = Attachments()
    let body = MemberQuestion(member).body(&attached).member
    #expect(names(member).isSubset(of: names(body)))
    #expect(names(member.host).isSubset(of: names(body.host)))
    // These two are sent in parts: `logs` and `startFailure`, `watchPauseBegin` and `watchPauseEnd`.
    let parts: Set = ["diagnosis", "watchPause"]
    #expect(names(Self.service).subtracting(parts).isSubset(of: names(Self.service.body(&attached))))
    #expect(names(Self.manifest).isSubset(of: names(Self.manifest.body(&attached))))
    // No plugin knows which place in the configuration a finding is about.
    let finding = try #require(Self.service.findings.first)
    let found = try #require(Self.service.body(&attached).findings?.first)
    #expect(names(finding).subtracting(["position"]).isSubset(of: names(found)))
  }

  @Test func `A reply is plain JSON`() throws {
    let text = String(decoding: try PluginMessage(Self.manifest).body, as: UTF8.self)
    #expect(
      text
        == #"{"configuration":[{"content":{"base64":"/w=="},"mode":"0600","path":"/etc/a"}],"findings":[{"code":"a.c","#
        + #""severity":"error","what":"no"}],"images":["etcd:3.4.13-0"],"manifest":[{"content":{"text":"b"},"#
        + #""mode":"0600","path":"/etc/b"}],"version":1}"#)
  }

  @Test func `The minimum that an author must write is enough`() throws {
    let service: ServiceReply = try PluginMessage(body: Array(#"{"version":1,"files":[]}"#.utf8)).value()
    #expect(service == ServiceReply())
    let body = Array(#"{"version":1,"configuration":[],"manifest":[]}"#.utf8)
    let manifest: ManifestReply = try PluginMessage(body: body).value()
    #expect(manifest == ManifestReply())
  }

  @Test(arguments: [
    (#"{"path":"etc/a","mode":"0600","content":{"text":""}}"#, "the path `etc/a` is not absolute and plain"),
    (#"{"path":"/a/../b","mode":"0600","content":{"text":""}}"#, "the path `/a/../b` is not absolute and plain"),
    (#"{"path":"/a\nrm","mode":"0600","content":{"text":""}}"#, "the path `/a rm` is not absolute and plain"),
    (#"{"path":"/a","mode":"rw","content":{"text":""}}"#, "the mode `rw` is not octal (0600)"),
    (#"{"path":"/a","mode":"99999","content":{"text":""}}"#, "the mode `99999` is not octal (0600)"),
    (#"{"path":"/a","mode":"0600","content":{}}"#, "the content of /a is not one of text and base64"),
    (#"{"path":"/a","mode":"0600","content":{"base64":"?"}}"#, "the content of /a is not base 64"),
    (
      #"{"path":"/a","mode":"0600","content":{"text":""},"owner":{"user":"a b","group":"c"}}"#,
      "`a b` is not a user or group"
    ),
  ])
  func `An impossible file is refused on arrival`(_ file: String, _ why: String) {
    let body = Array(#"{"version":1,"configuration":[],"manifest":[\#(file)]}"#.utf8)
    #expect(throws: MessageFault(why)) { let _: ManifestReply = try PluginMessage(body: body).value() }
  }

  @Test(arguments: [
    (#"{"program":"/usr/bin/etcd","isMet":false}"#, "`/usr/bin/etcd` is not the plain name of a program"),
    (#"{"program":"","isMet":false}"#, "`` is not the plain name of a program"),
    (#"{"program":"etcd --version","isMet":false}"#, "`etcd --version` is not the plain name of a program"),
    (#"{"program":"-etcd","isMet":false}"#, "`-etcd` is not the plain name of a program"),
    (#"{"image":"etcd 3","isMet":false}"#, "`etcd 3` is not the name of an image"),
    (#"{"program":"etcd","version":"new","isMet":false}"#, "`new` is not a version"),
    (#"{"program":"etcd","seen":"3.x","isMet":false}"#, "`3.x` is not a version"),
    (#"{"program":"etcd","image":"etcd:3","isMet":false}"#, "a need is not one of program, image and noSwap"),
    (#"{"noSwap":false,"isMet":false}"#, "a need is not one of program, image and noSwap"),
    (#"{"isMet":false}"#, "a need is not one of program, image and noSwap"),
  ])
  func `An impossible need is refused on arrival`(_ need: String, _ why: String) {
    let body = Array(#"{"version":1,"files":[],"needs":[\#(need)]}"#.utf8)
    #expect(throws: MessageFault(why)) { let _: ServiceReply = try PluginMessage(body: body).value() }
  }

  @Test(arguments: [
    (#"{"file":{"path":"/a","limit":-1}}"#, "the limit -1 of /a is not in 0...16777216"),
    (#"{"file":{"path":"a","limit":1}}"#, "the path `a` is not absolute and plain"),
    (#"{}"#, "a probe is not one of file, secretFile, folder, command, http and etcd"),
    (
      #"{"command":{"id":"a","command":{"arguments":["a","b\nc"],"timeoutSeconds":1,"summary":"s"}}}"#,
      "an argument holds a line break or NUL: `b c`"
    ),
    (
      #"{"command":{"id":"a","command":{"arguments":[],"timeoutSeconds":1,"summary":"s"}}}"#,
      "a command has no program"
    ),
    (
      #"{"command":{"id":"a","command":{"arguments":["a"],"timeoutSeconds":0,"summary":"s"}}}"#,
      "timeoutSeconds 0 is not in 1...86400"
    ),
  ])
  func `An impossible probe is refused on arrival`(_ probe: String, _ why: String) {
    let body = Array(#"{"version":1,"probes":[\#(probe)]}"#.utf8)
    #expect(throws: MessageFault(why)) { let _: ProbeList = try PluginMessage(body: body).value() }
  }

  @Test func `A plugin's findings cannot control the terminal`() throws {
    let body = Array(
      #"{"version":1,"files":[],"findings":[{"severity":"note","code":"a.b","what":"a\u001b[31mb\nc"}]}"#.utf8)
    let reply: ServiceReply = try PluginMessage(body: body).value()
    #expect(reply.findings.first?.what == "a [31mb c")
  }
}

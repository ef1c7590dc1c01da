import QuoratePlan
import Testing

@testable import QuorateConfiguration

/// What is read from a running cluster, and what is written about it.
@Suite struct AdoptionTests {
  @Test func `Flags come from etcd's arguments first, then its variables, in every spelling that Go accepts`() {
    let all = RunningEtcd.all(
      in: """
        process 12
        arg /usr/local/bin/etcd
        arg --name=a
        arg -data-dir
        arg /var/lib/etcd
        arg --client-cert-auth
        env ETCD_NAME=b
        env ETCD_HEARTBEAT_INTERVAL=250
        env ETCD_EMPTY=
        unit etcd.service
        process 13
        arg etcd
        arg --listen-peer-urls=https://10.0.0.6:2380
        pod 0652822c305d71796609472f0d7f4e4e
        unit containerd.service
        nonsense
        """)
    #expect(all.count == 2)
    #expect(
      all.first?.flags == [
        "name": "a", "data-dir": "/var/lib/etcd", "client-cert-auth": "true", "heartbeat-interval": "250",
      ])
    #expect(all.first?.program == "/usr/local/bin/etcd" && all.first?.unit == "etcd.service")
    #expect(all.last?.isStaticPod == true && all.last?.unit == nil)
    #expect(all.last?.endpoint("listen-peer-urls")?.port == 2380)
  }

  @Test func `An etcd variable that matches no flag is ignored`() throws {
    let output = "process 12\narg etcd\nenv ETCD_NAME=b\nenv ETCD_UNSUPPORTED_ARCH=arm64\nenv ETCD_VERIFY=all\n"
    let etcd = try #require(RunningEtcd.all(in: output).first)
    #expect(etcd.flags == ["name": "b"])
    #expect(etcd.unsupportedArchitecture == "arm64")
  }

  @Test func `A member on arm64 is adopted without a flag that etcd does not know, and its unit gets a drop-in`()
    throws
  {
    var seen = Seen(number: 2)
    seen.variables = ["ETCD_UNSUPPORTED_ARCH": "arm64"]
    let result = read([host(1, hasKey: true), make(seen), host(3)])
    let inventory = try #require(result.inventory, "\(result.findings)")
    #expect(inventory.hosts.allSatisfy { $0.extraArguments.isEmpty })
    #expect(result.findings.map(\.code) == ["adopt.architecture"])
    #expect(result.findings.first?.fix.contains("Environment=ETCD_UNSUPPORTED_ARCH=arm64") == true)
  }

  @Test(arguments: [
    "", "arg x\nenv y\nunit z\n", "process\n", "process 1\narg\n", "\u{0}\u{1B}[2J\n", "process 1\nprocess 2\n",
  ])
  func `Anything else is not an etcd, or one without flags`(_ output: String) {
    #expect(RunningEtcd.all(in: output).allSatisfy { $0.flags.isEmpty })
  }

  @Test func `The host with the CA's key comes first, and what the members say is written`() throws {
    let result = read([host(1), host(2, hasKey: true), host(3)])
    let inventory = try #require(result.inventory, "\(result.findings)")
    #expect(inventory.hosts.map(\.name) == ["m2", "m1", "m3"])
    #expect(inventory.hosts.map(\.address) == ["10.0.0.2", "10.0.0.1", "10.0.0.3"])
    #expect(inventory.adoption?.cluster == AdoptedCluster(clusterID: "c1", token: "their-token"))
    #expect(inventory.adoption?.serviceManager == "systemd-etcd")
    #expect(inventory.extraArguments == [EtcdArgument(name: "heartbeat-interval", value: "150")])
    #expect(inventory.hosts.first?.adopted?.authorityKey == "/pki/ca.key")
    #expect(inventory.hosts.last?.adopted?.authorityKey == nil)
    #expect(result.findings == [])
  }

  @Test func `A member that was not listed is written as the others know it, with a warning`() throws {
    let result = read([host(1, hasKey: true), host(2)])
    let inventory = try #require(result.inventory, "\(result.findings)")
    #expect(inventory.hosts.map(\.name) == ["m1", "m2", "m3"])
    #expect(result.findings.map(\.code) == ["adopt.not-seen"])
  }

  @Test func `A cluster whose CA key is missing is adopted with a warning`() {
    let result = read([host(1), host(2), host(3)])
    #expect(result.inventory != nil)
    #expect(result.findings.map(\.code) == ["adopt.no-ca-key"])
  }

  @Test func `Settings that cannot be kept are refused with the reason`() {
    func codes(_ change: (inout Seen) -> Void) -> Set<String> {
      var second = Seen(number: 2)
      change(&second)
      return Set(read([host(1, hasKey: true), make(second), host(3)]).findings.map(\.code))
    }
    #expect(codes { $0.cluster = "c2" }.contains("adopt.two-clusters"))
    #expect(codes { $0.flags["trusted-ca-file"] = nil }.contains("adopt.without-tls"))
    #expect(codes { $0.flags = ["config-file": "/etc/gone.yml"] } == ["adopt.config-file"])
    #expect(codes { $0.flags["wal-dir"] = "/wal" }.contains("adopt.wal-dir"))
    #expect(codes { $0.flags["listen-peer-urls"] = "https://192.168.0.2:2380" }.contains("adopt.peer-listener"))
    #expect(codes { $0.flags["listen-peer-urls"] = "https://0.0.0.0:2380" } == [])
    #expect(
      codes { $0.flags["listen-metrics-urls"] = "http://10.0.0.2:2381,http://127.0.0.1:2381" } == ["adopt.listener"])
    #expect(
      codes { $0.flags["listen-client-urls"] = "https://10.0.0.2:2379,https://10.1.0.2:2379" } == ["adopt.listener"])
    #expect(codes { $0.unit = "my-etcd.service" }.contains("adopt.form"))
    #expect(codes { $0.runs = false } == ["adopt.etcd"])
    #expect(codes { $0.record = #"{"cluster":"x","member":"y","token":"z"}"# } == ["adopt.known"])
    #expect(codes { $0.version = "3.5.9" }.contains("adopt.versions"))
    #expect(codes { $0.peerCA = "another" }.contains("adopt.two-cas"))
  }

  @Test(arguments: ["http://127.0.0.1:2379", "http://localhost:2379", "https://127.0.0.1:4001", "unix://etcd.sock:0"])
  func `A listener on the host itself does not end silently`(_ url: String) {
    var seen = Seen(number: 2)
    seen.flags["listen-client-urls"] = "https://10.0.0.2:2379,https://localhost:2379,\(url)"
    let findings = read([host(1, hasKey: true), make(seen), host(3)]).findings
    #expect(findings.map(\.what) == ["m2 will no longer listen on \(url) (--listen-client-urls)"])
  }

  @Test func `An etcd with a configuration file is adopted from that file alone`() throws {
    let hosts = (1...3).map { number in
      var seen = Seen(number: number)
      seen.hasKey = number == 1
      seen.flags = ["config-file": "/etc/etcd.yml", "max-txn-ops": "7"]
      seen.lines = """
        # Ours.
        name: 'm\(number)'
        data-dir: /srv/etcd
        wal-dir:
        advertise-client-urls: https://10.0.0.\(number):2379
        initial-cluster-token: their-token
        discovery-fallback: 'proxy'
        no-such-key: 1
        pre-vote: yes
        grpc-keepalive-timeout: 30000000000
        log-outputs: [stderr, /var/log/etcd.log]
        client-transport-security:
          cert-file: /pki/server.crt
          key-file: /pki/server.key
          trusted-ca-file: /pki/ca.crt
        peer-transport-security: {cert-file: /pki/peer.crt, key-file: /pki/peer.key, trusted-ca-file: /pki/ca.crt}
        """.split(separator: "\n").map { "file \($0)\n" }.joined()
      return make(seen)
    }
    let result = read(hosts)
    let inventory = try #require(result.inventory, "\(result.findings)")
    #expect(result.findings == [])
    #expect(
      inventory.extraArguments.map { "\($0.name)=\($0.value)" } == [
        "grpc-keepalive-timeout=30s", "log-outputs=stderr,/var/log/etcd.log", "pre-vote=true",
      ])
    #expect(inventory.hosts.first?.dataFolder == "/srv/etcd" && inventory.hosts.first?.adopted?.key == "/pki/peer.key")
    #expect(inventory.adoption?.cluster.token == "their-token")
  }

  @Test func `Members with names in their URLs are adopted at their addresses, and keep the names in certificates`()
    throws
  {
    var seen = (1...2).map { number in
      var seen = Seen(number: number)
      (seen.hasKey, seen.urlHost) = (true, "etcd")
      seen.flags["advertise-client-urls"] = "https://etcd\(number):2379"
      return seen
    }
    seen[0].flags["listen-peer-urls"] = "https://10.0.0.1:2380"
    seen[0].lines = "name etcd1 127.0.1.1\n"
    seen[1].flags["listen-peer-urls"] = "https://0.0.0.0:2380"
    seen[1].lines = "name etcd2 10.0.0.2\n"
    #expect(read(seen.map(make)).findings.last?.fix == "name that member's host too")
    seen[1].lines += "name etcd3 10.0.0.3\n"
    let result = read(seen.map(make))
    let inventory = try #require(result.inventory, "\(result.findings)")
    #expect(inventory.hosts.map(\.address) == ["10.0.0.1", "10.0.0.2", "10.0.0.3"])
    #expect(inventory.hosts.map(\.peerSANs) == [["etcd1"], ["etcd2"], ["etcd3"]])
    #expect(inventory.hosts.map(\.serverSANs) == inventory.hosts.map(\.peerSANs))
    #expect(make(seen[1]).etcd?.clientEndpoint?.description == "10.0.0.2:2379")
  }

  @Test func `An etcdadm cluster is read from the variables that it gives etcd`() throws {
    // As in its `constants.go`; the CA's key is where `etcdadm init` makes it.
    let hosts = (1...3).map { number in
      var seen = Seen(number: number)
      seen.flags = [:]
      seen.pki = "/etc/etcd/pki"
      seen.hasKey = number == 1
      seen.variables = [
        "ETCD_NAME": "m\(number)", "ETCD_INITIAL_CLUSTER_TOKEN": "cluster", "ETCD_INITIAL_CLUSTER_STATE": "existing",
        "ETCD_INITIAL_ADVERTISE_PEER_URLS": "https://10.0.0.\(number):2380",
        "ETCD_LISTEN_PEER_URLS": "https://10.0.0.\(number):2380", "ETCD_CLIENT_CERT_AUTH": "true",
        "ETCD_PEER_CERT_FILE": "/etc/etcd/pki/peer.crt", "ETCD_PEER_KEY_FILE": "/etc/etcd/pki/peer.key",
        "ETCD_PEER_TRUSTED_CA_FILE": "/etc/etcd/pki/ca.crt",
        "ETCD_ADVERTISE_CLIENT_URLS": "https://10.0.0.\(number):2379",
        "ETCD_LISTEN_CLIENT_URLS": "https://10.0.0.\(number):2379,https://127.0.0.1:2379",
        "ETCD_PEER_CLIENT_CERT_AUTH": "true", "ETCD_CERT_FILE": "/etc/etcd/pki/server.crt",
        "ETCD_KEY_FILE": "/etc/etcd/pki/server.key", "ETCD_TRUSTED_CA_FILE": "/etc/etcd/pki/ca.crt",
        "ETCD_DATA_DIR": "/var/lib/etcd", "ETCD_STRICT_RECONFIG_CHECK": "true", "GOMAXPROCS": "2",
      ]
      return make(seen)
    }
    let result = read(hosts)
    let inventory = try #require(result.inventory, "\(result.findings)")
    #expect(result.findings == [])
    #expect(inventory.hosts.map(\.name) == ["m1", "m2", "m3"])
    #expect(inventory.adoption?.cluster == AdoptedCluster(clusterID: "c1", token: "cluster"))
    #expect(inventory.hosts.first?.adopted?.authority == "/etc/etcd/pki/ca.crt")
    #expect(inventory.hosts.first?.adopted?.authorityKey == "/etc/etcd/pki/ca.key")
    #expect(inventory.hosts.first?.adopted?.unit == "etcd.service")
  }

  @Test func `The written configuration reads back as the same cluster`() throws {
    let inventory = try #require(read([host(1, hasKey: true), host(2), host(3)]).inventory)
    let own = [
      PluginDescriptor(
        id: "systemd-etcd", kind: .serviceManager, version: "1.0.0", summary: "", settings: SchemaObject(),
        manifestForm: .memberUnit),
      PluginDescriptor(
        id: "unit-file", kind: .manifestWriter, version: "1.0.0", summary: "",
        settings: SchemaObject([SchemaKey("etcd", .string(form: TextForm.absolutePath), "etcd's program.")]),
        manifestForm: .memberUnit),
    ]
    let others = KnownPlugins.all.filter { known in !own.contains { $0.id == known.id } }
    let loader = ConfigurationLoader(plugins: others + own, workingFolder: "/srv/clusters")
    let outcome = StarterConfiguration(inventory: inventory, name: "prod").make(checkedBy: loader)
    let text = try #require(outcome.text, "\(outcome.findings)")
    let spec = try #require(loader.load(file: "cluster.yaml", bytes: Array(text.utf8)).spec)
    #expect(spec.adopted == AdoptedCluster(clusterID: "c1", token: "their-token"))
    #expect(spec.hosts.map(\.adopted) == inventory.hosts.map(\.adopted))
    #expect(spec.etcdVersion == Version(3, 4, 23))
    #expect(text.contains("# The cluster as it was before Quorate"))
  }

  // MARK: hosts

  private func read(_ hosts: [AdoptableHost]) -> (inventory: Inventory?, findings: [Finding]) {
    var reader = AdoptedInventory(
      hosts: hosts, unreachable: [], transport: PluginChoice("ssh"), toolkit: NoCertificates())
    return reader.read()
  }

  /// What can be seen on a host. The members' gateways accept no calls, so there are also the answers that the
  /// members gave to this machine.
  private func authenticating(
    _ denial: EtcdDenial?, hasClient: Bool = true, change: (inout MemberObservation) -> Void = { _ in }
  ) -> [AdoptableHost] {
    (1...3).map { number in
      var one = host(number, hasKey: true)
      let (members, version) = (one.members, one.version)
      for id in ["adopt.members", "adopt.status"] {
        one.observed?.answers.byKey[id] = .http(status: 400, body: Array("CommonName of client sending a request".utf8))
      }
      if hasClient {
        one.observed?.answers.byKey[one.login.layout.certificate(.healthcheckClient)] = .file(
          ObservedFile(kind: .regular))
      }
      var said = MemberObservation(of: one.login, health: .healthy, memberList: members)
      said.metrics = EtcdMetrics()
      said.metrics?.version = version?.description
      said.denial = denial
      change(&said)
      one.asked = said
      return one
    }
  }

  @Test func `A cluster with etcd's authentication on is adopted from its members' answers to this machine`() throws {
    let hosts = authenticating(nil)
    let way = try #require(hosts.first?.unanswered)
    #expect(way.clientURL == "https://10.0.0.1:2379" && way.adopted?.key == "/pki/peer.key" && way.name == "10.0.0.1")
    #expect(host(1).unanswered == nil)
    let result = read(hosts)
    #expect(result.findings == [] && result.inventory?.hosts.map(\.name) == ["m1", "m2", "m3"])
    // Without kubeadm's client pair, the one that Quorate issues names a user that etcd may not have.
    let warned = read(authenticating(nil, hasClient: false))
    #expect(warned.inventory != nil && warned.findings.map(\.code) == ["adopt.user"])
    #expect(
      warned.findings.first?.fix.contains("ETCDCTL_KEY=/pki/peer.key\netcdctl --user root user add kube-") == true)
  }

  @Test func `When a cluster is adopted, a user that etcd lacks is named once for all members, with its fix`() {
    let denial = EtcdDenial(.user, user: "kube-etcd-healthcheck-client")
    let seeing = read(authenticating(denial))
    #expect(seeing.inventory != nil && seeing.findings.map(\.code) == ["adopt.denied"])
    #expect(seeing.findings.first?.why == denial.why && seeing.findings.first?.fix == denial.fix)
    let blind = read(authenticating(denial) { $0.memberList = nil })
    #expect(blind.inventory == nil && blind.findings.map(\.severity) == [.error])
  }

  private struct Seen {
    var number: Int
    var cluster = "c1"
    var hasKey = false
    var runs = true
    var unit = "etcd.service"
    var version = "3.4.23"
    var record: String?
    var peerCA = "ca"
    var flags: [String: String]
    var variables: [String: String] = [:]
    var pki = "/pki"
    var prefix = "m"
    /// Further lines of the probe's output.
    var lines = ""
    /// What the members' URLs have in place of their addresses, before the member's number.
    var urlHost = "10.0.0."

    init(number: Int) {
      self.number = number
      flags = [
        "name": "m\(number)", "advertise-client-urls": "https://10.0.0.\(number):2379",
        "initial-cluster-token": "their-token", "heartbeat-interval": "150", "data-dir": "/var/lib/etcd",
        "cert-file": "/pki/server.crt", "key-file": "/pki/server.key", "trusted-ca-file": "/pki/ca.crt",
        "peer-cert-file": "/pki/peer.crt", "peer-key-file": "/pki/peer.key",
        "peer-trusted-ca-file": "/pki/peer-ca.crt",
      ]
    }
  }

  @Test func `Members named after their hosts keep their names, with dots and capitals`() throws {
    let hosts = (1...3).map { number in
      var seen = Seen(number: number)
      seen.prefix = "IP-10_0.ec2.internal"
      seen.flags["name"] = "IP-10_0.ec2.internal\(number)"
      seen.hasKey = number == 1
      return make(seen)
    }
    let result = read(hosts)
    let inventory = try #require(result.inventory, "\(result.findings)")
    #expect(inventory.hosts.map(\.name) == (1...3).map { "IP-10_0.ec2.internal\($0)" })
  }

  private func host(_ number: Int, hasKey: Bool = false) -> AdoptableHost {
    var seen = Seen(number: number)
    seen.hasKey = hasKey
    return make(seen)
  }

  private func make(_ seen: Seen) -> AdoptableHost {
    let login = HostSpec(
      name: "10.0.0.\(seen.number)", address: IPAddress("10.0.0.\(seen.number)") ?? .loopbackV4)
    func file(_ text: String) -> ProbeAnswer {
      .file(ObservedFile(kind: .regular, content: Array(text.utf8)))
    }
    let arguments = seen.flags.map { "arg --\($0.key)=\($0.value)" }.joined(separator: "\n")
    let variables = seen.variables.map { "env \($0.key)=\($0.value)\n" }.joined()
    let process =
      seen.runs ? "process 9\narg /opt/bin/etcd\n\(arguments)\n\(variables)\(seen.lines)unit \(seen.unit)\n" : ""
    var first = ProbeAnswers(["adopt.etcd": .command(status: 0, output: Array(process.utf8))])
    if let record = seen.record { first.byKey["/etc/kubernetes/quorate/member.json"] = file(record) }
    var host = AdoptableHost(login: login, seen: ObservedHost(name: login.name, answers: first))
    let id = { (text: String) in UInt64(text, radix: 16) ?? 0 }
    let header = #"{"cluster_id":"\#(id(seen.cluster))","member_id":"\#(seen.number)"}"#
    let members = (1...3).map {
      #"{"ID":"\#($0)","name":"\#(seen.prefix)\#($0)","peerURLs":["https://\#(seen.urlHost)\#($0):2380"],"clientURLs":["https://\#(seen.urlHost)\#($0):2379"]}"#
    }.joined(separator: ",")
    var second = ProbeAnswers([
      seen.pki + "/ca.crt": file("ca"), "/pki/peer-ca.crt": file(seen.peerCA),
      "adopt.members": .http(status: 200, body: Array(#"{"header":\#(header),"members":[\#(members)]}"#.utf8)),
      "adopt.status": .http(
        status: 200,
        body: Array(
          #"{"header":\#(header),"version":"\#(seen.version)","dbSize":"20480","leader":"1","raftIndex":"9","raftTerm":"2","raftAppliedIndex":"9"}"#
            .utf8)),
    ])
    if seen.hasKey { second.byKey[seen.pki + "/ca.key"] = .file(ObservedFile(kind: .regular)) }
    host.observed = ObservedHost(name: login.name, answers: second)
    return host
  }

  /// Cannot read certificates. Decisions that depend on them are tested on the lab.
  private struct NoCertificates: CertificateToolkit {
    private var none: PluginError { PluginError(plugin: "none", why: "there is none") }

    func makeKeys(for profiles: [CertificateProfile]) async throws(PluginError) -> [KeyAndRequest] { throw none }
    func isRequest(_ csr: [UInt8], for profile: CertificateProfile, madeWith key: SecretBytes) -> Bool { false }
    func parse(certificate: [UInt8]) throws(PluginError) -> ParsedCertificate { throw none }
    func certificates(in file: [UInt8]) throws(PluginError) -> [[UInt8]] { throw none }
    func publicKeyFingerprint(ofKey key: SecretBytes) throws(PluginError) -> String { throw none }
    func isIssued(_ certificate: [UInt8], by authority: [UInt8]) -> Bool { false }
    func verify(chain: [[UInt8]], against request: IssueRequest, authority: [UInt8]) throws(PluginError) -> [UInt8] {
      throw none
    }
  }
}

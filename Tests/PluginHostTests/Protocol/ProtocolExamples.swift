import Glibc
import QuorateContracts
import QuoratePluginMessages
import QuorateTesting

/// The values of the examples on the page about the messages.
struct ProtocolExamples {
  private static let der: [UInt8] = [0x30, 0x03, 0x02, 0x01, 0x00]
  private static let notBefore = Instant(secondsSinceEpoch: 1_795_399_080)
  private static let context = MemberFixture.member(addresses: ["10.0.0.6"])

  let descriptor = OwnedDescriptor(owning: open("/dev/null", O_RDONLY | O_CLOEXEC))
  let host = HostDescription(quorate: "0.1.0", kind: .certIssuer)
  let failure = Failure(
    PluginError(
      plugin: "acme", why: "the CA does not answer", fix: "check that ca.example is reachable", setting: "url"))
  let setup = PluginSetup(
    kind: .certIssuer,
    settings: .object([
      "url": .string("https://ca.example"),
      "token": .secret(SecretSetting(source: "", bytes: SecretBytes([1]))),
    ]), baseFolder: "/home/anna/prod")

  var description: PluginDescription {
    get throws {
      try PluginMessage(
        body: Array(
          #"{"version":1,"abi":"1.2","id":"acme","pluginVersion":"1.0.0","summary":"Acme's CA.","kinds":["issuer"]}"#
            .utf8)
      ).value()
    }
  }

  let authorityRequest = AuthorityRequest(
    existing: AuthorityMaterial(certificate: Array("-----BEGIN CERTIFICATE-----\n…".utf8), key: SecretBytes([1])),
    profile: AuthorityProfile(
      commonName: "etcd-ca", commonNameIsSAN: true, keyAlgorithm: .ecdsaP256, notBefore: notBefore,
      notAfter: notBefore.advanced(bySeconds: 87_600 * 3600)))
  let authorityReply = AuthorityReply(
    material: AuthorityMaterial(certificate: Array("-----BEGIN CERTIFICATE-----\n…".utf8)), isNew: false)
  let batch = IssueBatch(
    authority: AuthorityMaterial(
      certificate: Array("-----BEGIN CERTIFICATE-----\n…".utf8), key: SecretBytes([1])),
    requests: [
      IssueRequest(
        id: "infra0/etcd/peer", csr: der,
        profile: CertificateProfile(
          commonName: "infra0", dnsNames: ["infra0", "localhost"], addresses: [.loopbackV4], isServer: true,
          isClient: true, keyAlgorithm: .ecdsaP256), notBefore: notBefore,
        notAfter: notBefore.advanced(bySeconds: 8_760 * 3600))
    ])
  let replies = IssueReplies([
    IssueReply(id: "infra0/etcd/peer", answer: .issued(chain: [der])),
    IssueReply(id: "infra0/etcd/server", answer: .pending(token: "4711", awaiting: "Alice")),
    IssueReply(id: "infra1/etcd/peer", answer: .refused(why: "the CA is being renewed", retryable: true)),
  ])

  /// The same without the CA's key.
  var unsigned: IssueBatch {
    IssueBatch(authority: AuthorityMaterial(certificate: batch.authority.certificate), requests: batch.requests)
  }
  let approvals = Approvals([
    ("infra0/etcd/peer", nil), ("infra0/etcd/server", .pending(token: "4711", awaiting: "Alice")),
  ])

  var member: MemberQuestion {
    get throws { MemberQuestion(try Self.known()) }
  }

  var answered: AnsweredMember {
    get throws {
      AnsweredMember(
        try Self.known(),
        ProbeAnswers([
          "/etc/systemd/system/acme.service": .file(.absent), "/etc/kubernetes/manifests/": .folder([]),
          "acme.version": .command(status: 0, output: Array("1.2.3\n".utf8)),
          "acme.health": .http(status: 200, body: Array(#"{"health":"true"}"#.utf8)),
        ]))
    }
  }

  private static func known() throws -> MemberContext {
    guard let context else { throw MessageFault("there is no member") }
    return context
  }

  let probes = ProbeList([
    .file(path: "/etc/systemd/system/acme.service", limit: 65_536), .folder(path: "/etc/kubernetes/manifests"),
    .command(id: "acme.version", HostCommand(["acme", "--version"], timeoutSeconds: 5, summary: "ask acme")),
    .http(id: "acme.health", host: "127.0.0.1", port: 2381, path: "/health"),
  ])
  let service: ServiceReply = {
    var service = ServiceReply(
      files: [DesiredFile(path: "/etc/systemd/system/acme.service", mode: 0o644, text: "[Service]\n…\n")],
      activation: [HostCommand(["systemctl", "daemon-reload"])],
      start: [HostCommand(["systemctl", "start", "acme"])], needsStart: true,
      restart: [HostCommand(["systemctl", "restart", "acme"])],
      findings: [
        Finding(
          .warning, code: "host.old-acme", host: "infra0", what: "acme is older than 1.3", fix: "install acme 1.3")
      ])
    service.needs = [HostNeed(.program("etcd"), version: Version(3, 4, 13), isMet: false)]
    return service
  }()
  let manifest = ManifestReply(
    configuration: [DesiredFile(path: "/etc/kubernetes/kubeadmcfg.yaml", mode: 0o600, text: "…\n")],
    manifest: [DesiredFile(path: "/etc/kubernetes/manifests/etcd.yaml", mode: 0o600, text: "…\n")],
    images: ["k8s.gcr.io/etcd:3.4.13-0"])
  let openRequest = OpenRequest(
    name: "infra0", endpoint: HostEndpoint(host: "10.0.0.6", user: "ubuntu"), timeoutSeconds: 10)
  let opened = OpenReply(connection: ConnectionHandle(id: 7), hostKeyFingerprint: "SHA256:…", user: "ubuntu")

  let storedFile = StoredFile(name: "prod.db", address: "acme://backups/prod.db", bytes: 4096)

  var put: PutQuestion { PutQuestion(name: storedFile.name, bytes: storedFile.bytes, content: descriptor) }
  var get: GetQuestion { GetQuestion(name: storedFile.name, output: descriptor) }

  var run: RunQuestion {
    RunQuestion(
      ConnectionHandle(id: 7), command: "cat", input: [.bytes(Array("files\n".utf8)), .secret(SecretBytes([1]))],
      output: descriptor, errorLimit: 65_536, timeoutSeconds: 60, elevated: true)
  }
}

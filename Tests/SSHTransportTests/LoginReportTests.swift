import QuorateContracts
import SSHTestHost
@testable import SSHTransport
import Testing

/// What users are told who can log in with `ssh HOST`, but not here.
@Suite struct LoginReportTests {
  private func error(_ report: LoginReport, becomesRoot: Bool = false) -> TransportError {
    report.error(
      host: "infra0", endpoint: HostEndpoint(host: "10.0.0.6"), user: "ops", methods: "publickey",
      fallback: HostKeyPolicy.fallback(becomesRoot: becomesRoot))
  }

  @Test func `If a host older than OpenSSH 8.8 refuses an RSA key, openssh is advised, not authorized_keys`() {
    var report = LoginReport()
    report.refuse("/k (RSA SHA256:x)", type: "ssh-rsa", hasSHA2: false)
    let refused = error(report)
    #expect(refused.code == .credentialUnusable)
    #expect(refused.why.hasPrefix("the only key for ops@10.0.0.6 is an RSA key, and libssh2 "), "\(refused.why)")
    #expect(refused.fix.hasPrefix("use `transport: {plugin: openssh}`, which"), "\(refused.fix)")
    #expect(error(report, becomesRoot: true).fix.hasPrefix("use `transport: {plugin: openssh, with: {become: sudo}}`"))
    report.refuse("/other", type: "ssh-ed25519", hasSHA2: false)
    let both = error(report)
    #expect(both.code == .authenticationFailed)
    #expect(both.why.contains("SHA-1 only") && both.fix.contains("`transport: {plugin: openssh}`"), "\(both)")
  }

  @Test func `An RSA key refused with SHA-2 is unknown to the host`() {
    var report = LoginReport()
    report.refuse("/k", type: "ssh-rsa", hasSHA2: true)
    #expect(error(report).code == .authenticationFailed && !error(report).fix.contains("openssh"))
  }
}

@Suite struct ClientConfigurationTests {
  @Test func `Words are read as ssh reads them, with both kinds of quotes`() {
    for (line, words) in [
      ("  IdentityFile '~/my key' # why", ["IdentityFile", "~/my key"]),
      (#"IdentityFile "~/my key""#, ["IdentityFile", "~/my key"]),
      (#"IdentityFile ~/my\ key"#, ["IdentityFile", "~/my key"]),
      ("Port=22", ["Port", "22"]), ("Port = 22", ["Port", "22"]), ("# Port 22", []), ("", []),
      ("ProxyCommand ssh -W %h:%p a=b", ["ProxyCommand", "ssh", "-W", "%h:%p", "a=b"]),
    ] as [(String, [String])] {
      #expect(SSHConfigLine.words(Array(line.unicodeScalars)).map(\.text) == words, "\(line)")
    }
    Mutations(seed: 21).run(Array(#"Host "a b" 'c' \ d=e # f"#.utf8), rounds: 3000) {
      _ = SSHConfigLine.words(Array(String(decoding: $0, as: UTF8.self).unicodeScalars))
    }
  }

  @Test func `Host is case-sensitive`() {
    #expect(SSHHostPattern(["infra?"]).matches("infra0") && !SSHHostPattern(["Infra0"]).matches("infra0"))
    #expect(!SSHHostPattern(["*", "!infra0"]).matches("infra0") && !SSHHostPattern(["!b"]).matches("a"))
  }

  @Test func `For a host in ssh_config, the transport that reads it is advised`() async throws {
    let folder = try await TemporaryFolder()
    try folder.write("more", "ProxyJump bastion\n")
    try folder.write(
      "config", "Host other\n  User x\nHost infra0\n  ForwardAgent no\n  User ops\n  Include \(folder.path("more"))\n")
    let configuration = ClientConfiguration(files: [folder.path("none"), folder.path("config")])
    let fallback = HostKeyPolicy.fallback(becomesRoot: false)
    func fix(_ code: TransportError.Code, _ host: String) -> String {
      configuration.explained(TransportError(code, host: "a", why: "w", fix: "f"), host: host, fallback: fallback).fix
    }
    #expect(
      fix(.unreachable, "infra0")
        == "f; \(folder.path("more")):1 sets ProxyJump for this host, which is not read here: use \(fallback)")
    #expect(fix(.authenticationFailed, "infra0").contains("\(folder.path("config")):5 sets User for this host"))
    #expect(fix(.unreachable, "other") == "f" && fix(.timedOut, "infra0") == "f")
  }
}

import Foundation
import QuorateTesting
import Testing

/// Faults of SSH, with an sshd on loopback.
@Suite(.timeLimit(.minutes(10)), .enabled(if: access("/usr/sbin/sshd", X_OK) == 0, "there is no sshd"))
struct LoginScenarios {
  /// Runs a scenario with the configuration `ssh.yaml`, in which each host has its own address on that server.
  ///
  /// - Parameters:
  ///   - key: The user's key. The server accepts `right`.
  ///   - settings: More lines for its configuration.
  private func withServer(_ laptop: Laptop, key: String, settings: String = "", _ body: () async throws -> Void)
    async throws
  {
    let (someone, folder) = (laptop.someone, laptop.someone.folder.path)
    let port = try #require(LoopbackPorts.free(1).first)
    for name in ["host", "right", "wrong"] {
      _ = try await someone.run("ssh-keygen", "-qt", "ed25519", "-N", "", "-f", name)
    }
    let (addresses, hostKey) = ((1...3).map { "127.0.0.\($0)" }, try someone.read("host.pub"))
    try someone.write(addresses.map { "[\($0)]:\(port) \(hostKey)" }.joined(), to: "known")
    try someone.write(
      addresses.map { "ListenAddress \($0):\(port)\n" }.joined() + """
        HostKey \(folder)/host
        AuthorizedKeysFile \(folder)/right.pub
        StrictModes no
        PidFile none
        \(settings)

        """, to: "sshd_config")
    var file = ClusterFile.laptop(ports: laptop.ports)
    file.hosts = zip(file.hosts, addresses).map { host, address in
      host.replacing("root: .", with: "ssh: {host: \(address), port: \(port)}, root: \(folder)")
    }
    file.spec[0] =
      "transport: {plugin: ssh, with: {user: \(NSUserName()), become: none, agent: false, identityFile: ./\(key), "
      + "knownHosts: ./known}}"
    try someone.write(file.text, to: "ssh.yaml")
    // As root, sshd needs /run/sshd.
    let own = ["unshare", "-m", "sh", "-ec", #"mount -t tmpfs tmpfs /run; mkdir -m 755 /run/sshd; exec "$@""#, "sh"]
    let server = try Program(
      (geteuid() == 0 ? own : []) + ["/usr/sbin/sshd", "-Def", folder + "/sshd_config"], in: someone.folder,
      environment: ["PATH": "/usr/bin:/bin"])
    defer { server.signal(SIGTERM) }
    for address in addresses { try #require(await server.complained("listening on \(address)")) }
    try await body()
  }

  @Test func `With a wrong key the quorum is unknown, and health gives no advice about data`() async throws {
    let laptop = try Laptop()
    try await withServer(laptop, key: "wrong") {
      let health = try await laptop.someone.quorate("health", "-f", "ssh.yaml", "-o", "json")
      #expect(health.status == 69 && health.output.contains(#""quorum":null"#), "\(health.everything)")
      #expect(!health.everything.contains("quorate restore"), "\(health.everything)")
    }
  }

  @Test(arguments: ["plan", "status"]) func `A key that no host accepts is reported once`(_ command: String)
    async throws
  {
    let laptop = try Laptop()
    try await withServer(laptop, key: "wrong") {
      let said = try await laptop.someone.quorate(command, "-f", "ssh.yaml").errorOutput
      #expect(said.ranges(of: "accepted none of these keys").count == 1, "\(said)")
      #expect(said.contains("; the same on infra1, infra2"), "\(said)")
    }
  }

  @Test(.long) func `MaxSessions 1 is named before a renewal changes any host`() async throws {
    try await Laptop.scenario { laptop in
      try await laptop.found()
      try await withServer(laptop, key: "right", settings: "Match LocalAddress 127.0.0.3\nMaxSessions 1") {
        let renew = try await laptop.someone.quorate("certs", "renew", "all", "-f", "ssh.yaml", "--yes")
        #expect(renew.status != 0 && renew.output.contains("Left out: renewal on infra2"), "\(renew.everything)")
        #expect(renew.errorOutput.contains("fix: set `MaxSessions 10`"), "\(renew.everything)")
      }
    }
  }
}

import QuorateContracts
import QuorateTesting
import SystemdEtcd
import Testing

/// What a stop or a restart does about a peer whose host has gone silent. The test has its own ss and systemctl.
@Suite struct DeadConnectionsTests {
  /// As iproute2 6.1 prints them: a dead peer, one that has missed a single packet, and another process's dead peer.
  private let sockets = """
    0 126 10.0.0.11:53286 10.0.0.12:2380 users:(("etcd",pid=719,fd=12)) timer:(on,21sec,7)
    0 31 10.0.0.11:35238 10.0.0.13:2380 users:(("etcd",pid=719,fd=14)) timer:(on,200ms,1)
    0 0 10.0.0.11:35244 10.0.0.13:2380 users:(("etcd",pid=719,fd=18)) timer:(keepalive,12sec,5)
    0 90 10.0.0.11:41000 10.0.0.99:443 users:(("other",pid=7190,fd=3)) timer:(on,21sec,7)
    """

  @Test(arguments: [false, true])
  func `A member does not hang on its connection to a dead peer when it ends`(restarts: Bool) async throws {
    let member = try #require(MemberFixture.member())
    let reply = try await SystemdEtcd().service(for: member, answers: ProbeAnswers())
    let command = try #require((restarts ? reply.restart : reply.stop).first)
    let text = """
      exec 3>&1; sockets=$1; export sockets; shift 2
      ss() { if [ "$1" = -tK ]; then echo "close $3" >&3; else echo "$sockets"; fi; }
      systemctl() { if [ "$1" = show ]; then echo 719; else echo end; fi; }
      timeout() { shift; "$@"; }
      export -f ss systemctl timeout; exec bash "$@"
      """
    let result = await LocalProgram.run(["bash", "-c", text, "host", sockets] + command.arguments)
    #expect(result.status == 0 && result.text == "close 10.0.0.12:2380\nend\n", "\(result.text) \(result.errorText)")
  }
}

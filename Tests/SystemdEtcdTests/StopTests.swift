import QuorateContracts
import QuorateTesting
import SystemdEtcd
import Testing

/// How a member's unit is stopped. The test has its own systemctl, which records what it is asked to do.
@Suite struct StopTests {
  private func calls(loadState: String = "loaded", hangs: Bool) async throws -> [String] {
    let member = try #require(MemberFixture.member())
    let command = try #require(try await SystemdEtcd().service(for: member, answers: ProbeAnswers()).stop.first)
    let text =
      "state=$1 hangs=$2; export state hangs; shift 3; "
      + "systemctl() { echo \"$1\" >&2; [ \"$1\" != show ] || echo \"$state\"; }; "
      + "timeout() { [ \"$hangs\" = false ] && shift && \"$@\"; }; export -f systemctl timeout; exec bash \"$@\""
    let result = await LocalProgram.run(["bash", "-c", text, "host", loadState, "\(hangs)"] + command.arguments)
    #expect(result.status == 0, "\(result.errorText)")
    return result.errorText.split(separator: "\n").map(String.init)
  }

  @Test func `A member that hangs while stopping is killed, and does not delay a restore by a minute`() async throws {
    #expect(try await calls(hangs: true) == ["show", "kill", "stop"])
    #expect(try await calls(hangs: false) == ["show", "stop"])
  }

  @Test func `A missing unit needs no stop`() async throws {
    #expect(try await calls(loadState: "not-found", hangs: true) == ["show"])
  }
}

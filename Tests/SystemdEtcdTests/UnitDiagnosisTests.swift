import QuorateContracts
import QuorateTesting
import SystemdEtcd
import Testing

/// What a host reports about a unit that does not start. The commands use the test's own systemd and journal.
@Suite struct UnitDiagnosisTests {
  private func failure(_ state: String, _ journal: String = "") async throws -> String {
    let member = try #require(MemberFixture.member())
    let reply = try await SystemdEtcd().service(for: member, answers: ProbeAnswers())
    let command = try #require(reply.diagnosis?.failure)
    let text =
      "state=$1 journal=$2; export state journal; shift 3; systemctl() { printf '%s\\n' \"$state\"; }; "
      + "journalctl() { printf '%s\\n' \"$journal\"; }; export -f systemctl journalctl; exec bash \"$@\""
    return await LocalProgram.run(["bash", "-c", text, "host", state, journal] + command.arguments).text
  }

  @Test func `The last lines of a long journal are read, not the first`() async throws {
    let reply = try await SystemdEtcd().service(for: try #require(MemberFixture.member()), answers: ProbeAnswers())
    let command = try #require(reply.diagnosis?.logs.first)
    // As in systemd 252.
    let text =
      #"journalctl() { case "$*" in *"-n 1000"*--since*) seq 1000 ;; *) seq 3000 ;; esac; }; "#
      + #"export -f journalctl; shift; exec bash "$@""#
    let lines = await LocalProgram.run(["bash", "-c", text, "host"] + command.arguments).text.split(separator: "\n")
    #expect(lines.count == 1000 && lines.last == "3000")
  }

  private let waiting = "ActiveState=activating\nSubState=auto-restart\nExecMainStatus=2"
  private let end = "quorate-etcd.service: Main process exited, code=exited, status=2/INVALIDARGUMENT\n"

  @Test func `A unit that is starting has not failed, however often it ended before`() async throws {
    let journal = String(repeating: end, count: 9)
    #expect(try await failure("ActiveState=activating\nSubState=start\nExecMainStatus=0", journal) == "")
    #expect(try await failure("ActiveState=inactive\nSubState=dead\nExecMainStatus=0\nJob=71", journal) == "")
  }

  @Test func `A unit that ended three times, or once because of its flags, has failed`() async throws {
    #expect(try await failure(waiting, end + end) == "")
    #expect(try await failure(waiting, end + end + end) == "etcd ended with status 2\n")
    #expect(try await failure(waiting, "flag provided but not defined: -x\n" + end) == "etcd ended with status 2\n")
  }

  @Test func `A unit that will not be restarted has failed`() async throws {
    #expect(
      try await failure("ActiveState=failed\nSubState=failed\nExecMainStatus=78")
        == "etcd ended with status 78, and is not started again\n")
    #expect(
      try await failure("ActiveState=inactive\nSubState=dead\nExecMainStatus=0")
        == "nothing runs it: quorate-etcd.service is stopped\n")
  }
}

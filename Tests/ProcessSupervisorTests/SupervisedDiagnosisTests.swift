import QuorateContracts
import QuorateTesting
import Testing

/// What a host reports about a supervised member that does not start.
@Suite(.enabled(if: SupervisedMember.etcd != nil)) struct SupervisedDiagnosisTests {
  private func failure(_ member: SupervisedMember) async throws -> String {
    await LocalProgram.run(try #require(member.reply.diagnosis?.failure)).text
  }

  private func end(after failures: Int) -> String {
    "2026-12-20T02:29:51Z quorate: etcd ended with status 2; it is started again in \(1 << (failures - 1)) s\n"
  }

  private func write(_ state: String, _ log: String, _ member: SupervisedMember) async throws {
    try await SupervisedMember.write(Array("\(state)\n".utf8), to: member.folder + "/member.state")
    try await SupervisedMember.write(Array(log.utf8), to: member.folder + "/member.log")
  }

  /// Starts a process that does nothing, and records it like `supervise.sh` records itself;
  /// ``SupervisedMember/remove()`` ends it.
  private func pretendToSupervise(_ member: SupervisedMember) async throws {
    let text =
      "sleep 600 </dev/null >/dev/null 2>&1 & p=$!; read -r l </proc/$p/stat; set -- ${l##*) }; "
      + "echo \"$p ${20} $(cat /proc/sys/kernel/random/boot_id)\""
    let note = await LocalProgram.run(["sh", "-c", text])
    try #require(note.status == 0)
    try await SupervisedMember.write(note.output, to: member.folder + "/supervisor.pid")
  }

  @Test func `A member does not count as supervised if its supervisor was killed while waiting to restart it`()
    async throws
  {
    let member = try await SupervisedMember()
    try await write("failing: etcd ended with status 2", end(after: 1), member)
    #expect(try await failure(member) == "nothing runs it: its supervisor has ended\n")
    // A supervisor from before the host's last boot does not run anything either.
    try await SupervisedMember.write(Array("1 1 another-boot\n".utf8), to: member.folder + "/supervisor.pid")
    #expect(try await failure(member) == "nothing runs it: its supervisor has ended\n")
    try await pretendToSupervise(member)
    #expect(try await failure(member) == "")
    await member.remove()
  }

  @Test func `A member that ended three times in a row has failed, and one that ended twice, or runs again, has not`()
    async throws
  {
    let member = try await SupervisedMember()
    let failing = "failing: etcd ended with status 2"
    try await pretendToSupervise(member)
    try await write(failing, end(after: 1) + end(after: 2), member)
    #expect(try await failure(member) == "")
    try await write(failing, end(after: 1) + end(after: 2) + end(after: 3), member)
    #expect(try await failure(member) == "etcd ended with status 2\n")
    try await write("refused: there is no data", "", member)
    #expect(try await failure(member) == "there is no data\n")
    await member.remove()
  }

  @Test func `A flag that etcd refuses fails at the first start of the real etcd`() async throws {
    let member = try await SupervisedMember(extra: ["--frobnicate=1"])
    let start = try #require(member.reply.start.first)
    #expect(await LocalProgram.run(start).status == 0)
    #expect(await member.waits(until: "grep -q failing \"$1/member.state\""))
    #expect(try await failure(member) == "etcd ended with status 2\n")
    let log = await LocalProgram.run(try #require(member.reply.diagnosis?.logs.first)).text
    #expect(log.contains("flag provided but not defined: -frobnicate"))
    await member.remove()
  }

  @Test func `A running member has not failed, even if nothing supervises it any longer`() async throws {
    let member = try await SupervisedMember()
    #expect(await LocalProgram.run(try #require(member.reply.start.first)).status == 0)
    #expect(try await failure(member) == "")
    #expect(await LocalProgram.run(try #require(member.reply.stop.first)).status == 0)
    #expect(try await failure(member) == "nothing runs it: its supervisor has ended\n")
    await member.remove()
  }
}

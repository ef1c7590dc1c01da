import Glibc
import QuorateContracts
import QuorateTesting
import Testing

/// The supervisor with a real etcd.
@Suite(.enabled(if: SupervisedMember.etcd != nil, "no etcd")) struct SupervisorTests {
  private func run(_ commands: [HostCommand]) async -> LocalProgram.Result {
    var last = LocalProgram.Result(status: 0, output: [], errorOutput: [])
    for command in commands where last.status == 0 { last = await LocalProgram.run(command) }
    return last
  }

  @Test func `A member is started, found, and stopped without a trace`() async throws {
    let supervised = try await SupervisedMember()
    #expect(supervised.reply.needsStart)
    let started = await run(supervised.reply.start)
    #expect(started.status == 0, "\(started.errorText)")
    #expect(await supervised.becomesHealthy())
    let seen = try await supervised.observe()
    #expect(!seen.needsStart && !seen.needsRestart && seen.findings.isEmpty)
    let (etcd, supervisor) = (await supervised.process("member"), await supervised.process("supervisor"))
    for _ in 1...2 {
      let stopped = await run(supervised.reply.stop)
      #expect(stopped.status == 0, "\(stopped.errorText)")
    }
    #expect(await supervised.waits(until: "[ ! -e /proc/\(etcd) ] && [ ! -e /proc/\(supervisor) ]"))
    #expect(try await supervised.observe().needsStart)
    let left = await LocalProgram.run(["ls", supervised.folder])
    #expect(left.text == "member.log\nmember.state\nmember.unit\nsupervise.sh\n")
    await supervised.remove()
  }

  @Test func `A stop on a host without an installation does nothing`() async throws {
    let supervised = try await SupervisedMember()
    _ = await LocalProgram.run(["rm", "-r", "--", supervised.folder])
    let stopped = await run(supervised.reply.stop)
    #expect(stopped.status == 0 && stopped.errorText.isEmpty, "\(stopped.errorText)")
    await supervised.remove()
  }

  @Test func `A second start changes nothing`() async throws {
    let supervised = try await SupervisedMember()
    #expect(await run(supervised.reply.start).status == 0)
    #expect(await supervised.becomesHealthy())
    let before = await supervised.process("supervisor")
    #expect(await run(supervised.reply.start).status == 0)
    #expect(await supervised.process("supervisor") == before)
    await supervised.remove()
  }

  @Test func `A member and its supervisor get neither keys nor a proxy from the host's environment`() async throws {
    let supervised = try await SupervisedMember()
    let program = supervised.folder + "/etcd"
    // It prints which variables it has, and keeps running.
    let text =
      "#!/bin/sh\ncat /proc/$$/environ /proc/$PPID/environ | grep -z -c 127.0.0.1:1 >\"$0.said\"\nexec sleep 60\n"
    try await SupervisedMember.write(Array(text.utf8), to: program)
    _ = await LocalProgram.run(["chmod", "755", program])
    try await supervised.write(
      unit: MemberUnit(
        name: "infra0", binary: program, dataFolder: supervised.dataFolder, record: "/nowhere", arguments: []))
    let variables = [
      "HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy", "ALL_PROXY", "no_proxy", "ETCD_NAME",
      "AWS_SECRET_ACCESS_KEY", "VAULT_TOKEN",
    ]
    let started = await LocalProgram.run(
      ["env"] + variables.map { $0 + "=http://127.0.0.1:1" }
        + ["sh", supervised.folder + "/supervise.sh", "start", supervised.unit])
    #expect(started.status == 0, "\(started.errorText)")
    #expect(await supervised.waits(until: "[ -s \"$1/etcd.said\" ]"))
    #expect(await LocalProgram.run(["cat", program + ".said"]).text == "0\n")
    await supervised.remove()
  }

  @Test func `A member that was killed is restarted`() async throws {
    let supervised = try await SupervisedMember()
    #expect(await run(supervised.reply.start).status == 0)
    #expect(await supervised.becomesHealthy())
    let etcd = await supervised.process("member")
    _ = await LocalProgram.run(["kill", "-KILL", etcd])
    #expect(await supervised.waits(until: "[ ! -e /proc/\(etcd) ]"))
    #expect(await supervised.becomesHealthy())
    #expect(await supervised.process("member") != etcd)
    #expect(await supervised.log().contains("etcd ended with status 137"))
    await supervised.remove()
  }

  @Test func `SIGTERM ends the supervisor and the member`() async throws {
    let supervised = try await SupervisedMember()
    #expect(await run(supervised.reply.start).status == 0)
    #expect(await supervised.becomesHealthy())
    let (etcd, supervisor) = (await supervised.process("member"), await supervised.process("supervisor"))
    _ = await LocalProgram.run(["kill", "-TERM", supervisor])
    #expect(await supervised.waits(until: "[ ! -e /proc/\(etcd) ] && [ ! -e /proc/\(supervisor) ]"))
    await supervised.remove()
  }

  /// Runs a supervisor and stops it as soon as its process is known. The supervisor uses `cat` to look at processes,
  /// so a slow `cat` makes that moment last.
  private func stopEarly(_ supervised: SupervisedMember) async throws -> LocalProgram.Result {
    try await SupervisedMember.write(
      Array("#!/bin/sh\nsleep 0.5\nexec /bin/cat \"$@\"\n".utf8), to: supervised.folder + "/slow/cat")
    let text =
      "chmod 755 \"$1/slow/cat\"; rm -f \"$1/supervisor.pid\"; "
      + "PATH=$1/slow:$PATH sh \"$1/supervise.sh\" run \"$2\" >/dev/null 2>&1 & "
      + "until [ -e \"$1/supervisor.pid\" ]; do sleep 0.01; done; exec timeout 20 sh \"$1/supervise.sh\" stop \"$2\""
    return await LocalProgram.run(["sh", "-c", text, "stop", supervised.folder, supervised.unit])
  }

  @Test func `A supervisor that is stopped before it has started its member ends at once`() async throws {
    let supervised = try await SupervisedMember()
    let stopped = try await stopEarly(supervised)
    #expect(stopped.status == 0, "\(stopped.errorText)")
    await supervised.remove()
  }

  @Test func `A supervisor that is stopped before it has taken over a running member ends the member too`() async throws
  {
    let supervised = try await SupervisedMember()
    #expect(await run(supervised.reply.start).status == 0)
    #expect(await supervised.becomesHealthy())
    let etcd = await supervised.process("member")
    _ = await LocalProgram.run(["kill", "-KILL", await supervised.process("supervisor")])
    let stopped = try await stopEarly(supervised)
    #expect(stopped.status == 0, "\(stopped.errorText)")
    #expect(await supervised.waits(until: "[ ! -e /proc/\(etcd) ] || grep -q ') Z' /proc/\(etcd)/stat"))
    await supervised.remove()
  }

  @Test func `A member whose supervisor was killed keeps running and is taken over`() async throws {
    let supervised = try await SupervisedMember()
    #expect(await run(supervised.reply.start).status == 0)
    #expect(await supervised.becomesHealthy())
    let (etcd, supervisor) = (await supervised.process("member"), await supervised.process("supervisor"))
    _ = await LocalProgram.run(["kill", "-KILL", supervisor])
    #expect(await supervised.waits(until: "[ ! -e /proc/\(supervisor) ]"))
    #expect(try await supervised.observe().needsStart)
    #expect(await run(supervised.reply.start).status == 0)
    #expect(await supervised.process("member") == etcd)
    #expect(await supervised.process("supervisor") != supervisor)
    _ = await LocalProgram.run(["sh", supervised.folder + "/supervise.sh", "stop", supervised.unit])
    // The process that adopted it may not have waited for it yet.
    #expect(await supervised.waits(until: "[ ! -e /proc/\(etcd) ] || grep -q ') Z' /proc/\(etcd)/stat"))
    await supervised.remove()
  }

  @Test func `A founded member without its data is refused`() async throws {
    let supervised = try await SupervisedMember()
    try await SupervisedMember.write(
      MemberFixture.record(founded: true), to: supervised.member.host.layout.memberRecord)
    let refused = await run(supervised.reply.start)
    #expect(refused.status == 3)
    #expect(refused.errorText.contains("holds no data"))
    #expect(await supervised.log().contains("not started: the cluster exists"))
    let seen = try await supervised.observe()
    #expect(seen.needsStart)
    #expect(seen.findings.map(\.code) == ["member.refused"])
    await supervised.remove()
  }

  @Test func `A founded member that loses its data while running is not restarted`() async throws {
    let supervised = try await SupervisedMember()
    #expect(await run(supervised.reply.start).status == 0)
    #expect(await supervised.becomesHealthy())
    try await SupervisedMember.write(
      MemberFixture.record(founded: true), to: supervised.member.host.layout.memberRecord)
    let (etcd, supervisor) = (await supervised.process("member"), await supervised.process("supervisor"))
    _ = await LocalProgram.run([
      "sh", "-c", "rm -rf -- \"$1\"/member; kill -KILL \"$2\"", "x", supervised.dataFolder, etcd,
    ])
    #expect(await supervised.waits(until: "[ ! -e /proc/\(supervisor) ]"))
    #expect(await supervised.log().contains("refused: the cluster exists"))
    #expect(access(supervised.dataFolder + "/member/wal", F_OK) != 0)
    await supervised.remove()
  }

  @Test func `A founded member with its data starts`() async throws {
    let supervised = try await SupervisedMember()
    #expect(await run(supervised.reply.start).status == 0)
    #expect(await supervised.becomesHealthy())
    try await SupervisedMember.write(
      MemberFixture.record(founded: true), to: supervised.member.host.layout.memberRecord)
    let etcd = await supervised.process("member")
    #expect(await run(supervised.reply.restart).status == 0)
    #expect(await supervised.becomesHealthy())
    #expect(await supervised.process("member") != etcd)
    await supervised.remove()
  }

  @Test func `A changed argument needs a restart, and a changed cluster state does not`() async throws {
    let supervised = try await SupervisedMember()
    #expect(await run(supervised.reply.start).status == 0)
    #expect(await supervised.becomesHealthy())
    let text = await LocalProgram.run(["cat", supervised.unit]).text
    var unit = try #require(MemberUnit(text: text))
    unit.arguments = unit.arguments.map {
      $0 == "--initial-cluster-state=new" ? "--initial-cluster-state=existing" : $0
    }
    try await supervised.write(unit: unit)
    #expect(try await !supervised.observe().needsRestart)
    unit.arguments.append("--snapshot-count=5000")
    try await supervised.write(unit: unit)
    let seen = try await supervised.observe()
    #expect(seen.needsRestart)
    #expect(seen.findings.first?.what.contains("snapshot-count") == true)
    #expect(await run(supervised.reply.restart).status == 0)
    #expect(await supervised.becomesHealthy())
    #expect(try await !supervised.observe().needsRestart)
    await supervised.remove()
  }

  @Test func `A missing program is an error at once`() async throws {
    let supervised = try await SupervisedMember(binary: "/nowhere/etcd")
    let result = await run(supervised.reply.start)
    #expect(result.status == 1)
    #expect(result.errorText == "/nowhere/etcd is not a program\n")
    await supervised.remove()
  }

  @Test func `A pid file with another program's process is ignored`() async throws {
    let supervised = try await SupervisedMember()
    let own = "\(getpid()) 1 00000000-0000-0000-0000-000000000000\n"
    try await SupervisedMember.write(Array(own.utf8), to: supervised.folder + "/member.pid")
    try await SupervisedMember.write(Array(own.utf8), to: supervised.folder + "/supervisor.pid")
    #expect(try await supervised.observe().needsStart)
    let stopped = await LocalProgram.run(["sh", supervised.folder + "/supervise.sh", "stop", supervised.unit])
    #expect(stopped.status == 0)
    #expect(await run(supervised.reply.start).status == 0)
    #expect(await supervised.becomesHealthy())
    await supervised.remove()
  }
}

/// A reboot in the middle of a host's turn. The connection and the lock end with it, and are made again.
extension PlanExecution {
  /// How long a host may take to come back. Servers test their memory for minutes.
  private static let rebootTimeout = Duration.seconds(1200)

  /// Reboots a host, and returns when it is connected and locked again.
  func reboot(_ command: HostCommand, on session: HostSession) async throws(RunFailure) {
    let host = session.host
    let before: String
    do {
      _ = try await session.perform([.holding(file: host.layout.lockFile, holder: settings.holder)], timeoutSeconds: 60)
      before = try await bootID(of: session)
    } catch { throw RunFailure(error, doing: "reboot", host: host) }
    // The locks on the other hosts keep other runs out meanwhile.
    await connections.unlock(host.name)
    // The connection may end before the answer comes. Whether the host has rebooted is seen below.
    let asked = try? await look(at: .command(id: "reboot", command), on: session)
    if let (status, output) = asked?.command("reboot"), status != 0, status < 128,
      asked?.ranOutOfTime("reboot") == false
    {
      throw RunFailure(
        host: host.name, code: "host.reboot", what: "\(host.name) refuses to reboot",
        why: HostWords.printable(output.trimmed), fix: "fix the cause, then run the same command again to continue")
    }
    settings.report(.gate(host: host.name, isOpen: false, reasons: ["it is rebooting"]))
    try await awaitBoot(of: host, after: before)
    _ = try await connections.lock([host.name], leavingOut: false) { _, _ in }
    // A control-plane node on the same machine has lost its connection too. The gate reports one that stays away.
    let nodes = plan.spec.controlPlane.filter { $0.address == host.address && sessions[$0.name] != nil }
    await connections.disconnect(nodes)
    _ = await connections.connect(to: nodes)
  }

  private func awaitBoot(of host: HostSpec, after before: String) async throws(RunFailure) {
    let deadline = settings.clock.now + Self.rebootTimeout
    var why = "the wait was cancelled"
    await connections.disconnect([host])
    while await settings.clock.pause(.seconds(3), before: deadline) {
      do {
        if let failure = await connections.connect(to: [host]).first { throw failure }
        guard let session = sessions[host.name] else { throw RunFailure.notConnected(host) }
        if try await bootID(of: session) != before { return }
        why = "it still runs, and has not rebooted"
      } catch { why = RunFailure(error, doing: "ask", host: host).why }
      await connections.disconnect([host])
    }
    throw RunFailure(
      host: host.name, code: Task.isCancelled ? FindingCode.transportCancelled.rawValue : "host.reboot",
      what: "\(host.name) is not back from its reboot", why: why,
      fix: "look at the host's console; when it is up, run the same command again to continue")
  }

  private func bootID(of session: HostSession) async throws -> String {
    guard let id = BootID.read(try await look(at: BootID.probe, on: session)) else {
      throw RunFailure(
        host: session.host.name, code: "host.reboot", what: "a reboot of \(session.host.name) could not be seen",
        why: "\(BootID.path) cannot be read")
    }
    return id
  }

  private func look(at probe: Probe, on session: HostSession) async throws -> ProbeAnswers {
    try await Survey([probe]).observe(session, toolkit: settings.toolkit, wallClock: settings.wallClock).answers
  }
}

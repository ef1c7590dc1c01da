public import QuorateContracts
internal import QuorateSystemd

/// Runs etcd as a systemd unit of its own, `quorate-etcd.service`: for hosts without a kubelet.
///
/// The unit starts what `unit-file` describes (``MemberUnit``), as the user `etcd`, who owns the data folder and the keys
/// that etcd reads and can write nothing else on the host. A member whose cluster was founded and whose data is gone is
/// not started; the journal says why.
public struct SystemdEtcd: ServiceManager {
  /// Its name, its settings and how it is created.
  public static let registration = PluginRegistration(
    descriptor: PluginDescriptor(
      id: "systemd-etcd", kind: .serviceManager, version: "0.1.0",
      summary: "etcd as its own hardened systemd unit; for hosts without a kubelet.",
      settings: SchemaObject(), manifestForm: .memberUnit),
    make: .serviceManager { _, _ throws(PluginError) in SystemdEtcd() })

  /// Creates the service manager; it has no settings.
  public init() {}

  /// The unit and its process, its user, systemd's version, the program etcd, and the distribution's own member.
  public func probes(for member: MemberContext) async throws(PluginError) -> [Probe] { EtcdHost.probes(for: member) }

  /// The unit with what it needs, and how they take effect.
  public func service(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ServiceReply {
    let host = EtcdHost(member: member, answers: answers)
    let unit = EtcdUnit(member.host.layout, owner: host.owner)
    let name = EtcdUnit.name
    let restart = HostCommand(
      ["sh", "-c", Self.releaseText + "systemctl restart --no-block \"$1\"", "quorate", name], timeoutSeconds: 90,
      summary: "restart member \(member.host.name)")
    // The members of a cluster wait for each other, so this does not wait for a single one.
    let start = HostCommand(
      ["systemctl", "start", "--no-block", name], timeoutSeconds: 30, summary: "start member \(member.host.name)")
    let isTakingOver = host.takesOver(member)
    var reply = ServiceReply(
      start: [start], restart: isTakingOver ? [Self.takeOver(member, from: host), start] : [restart],
      diagnosis: UnitDiagnosis.diagnosis, restartUnchanged: [restart], hardeningRestarts: false,
      stop: [Self.stop(member)], retirement: Self.retirement, memberOwner: host.owner,
      findings: HostFitness(member: member, host: host, unit: unit).findings)
    reply.needs = [host.program].compactMap(\.self)
    // Without systemd there is nothing to write, and the findings say why.
    guard let state = host.state else { return reply }
    reply.files = unit.files
    reply.activation = Self.activation(unit, host, member, isEnabled: state.isEnabled)
    reply.needsActivation =
      state.loadState != "loaded" || state.needsReload || !state.isEnabled || !host.hasUser
      || host.hasForeignData(of: member)
    reply.makesMemberOwner = !host.hasUser
    reply.needsStart = !state.isUp && !isTakingOver
    reply.needsRestart = isTakingOver || state.isUp && !host.differences(from: unit).isEmpty
    return reply
  }

  /// Stops and disables the unit $1 that ran the member until now, and gives its data, $2, to $3.
  private static let takeOverText = "systemctl disable --now \"$1\" && chown -R -h \"$3\" -- \"$2\""

  private static func takeOver(_ member: MemberContext, from host: EtcdHost) -> HostCommand {
    HostCommand(
      ["sh", "-c", takeOverText, "quorate", OtherEtcd.unit, member.host.layout.dataFolder, "\(host.owner)"],
      timeoutSeconds: 120, summary: "take over member \(member.host.name) from \(OtherEtcd.unit)")
  }

  /// Disables the unit and makes systemd forget it. The user stays: it may own the data.
  private static let retirement = [
    HostCommand(
      [
        "sh", "-c",
        "systemctl disable \"$1\" 2>/dev/null; systemctl daemon-reload; systemctl reset-failed \"$1\" 2>/dev/null; true",
        "quorate", EtcdUnit.name,
      ], timeoutSeconds: 60, summary: "forget \(EtcdUnit.name)")
  ]

  /// Keeps the etcd of the unit $1 from hanging when it ends.
  private static let releaseText = DeadConnections.closingText(
    of: "$(systemctl show --property=MainPID --value \"$1\")")

  /// Stops the unit $1, if it exists: systemd waits until its last process has ended. etcd gives its connections and
  /// the transfer of leadership 7 seconds each. One that is still there after 25 seconds hangs, and is killed: what
  /// it has acknowledged is on the disk.
  private static let stopText =
    "[ \"$(systemctl show --property=LoadState --value \"$1\")\" = not-found ] || timeout 25 systemctl stop \"$1\" "
    + "|| { systemctl kill --signal=KILL \"$1\"; systemctl stop \"$1\"; }"

  private static func stop(_ member: MemberContext) -> HostCommand {
    HostCommand(
      ["sh", "-c", releaseText + stopText, "quorate", EtcdUnit.name], timeoutSeconds: 120,
      summary: "stop member \(member.host.name)")
  }

  private static func activation(_ unit: EtcdUnit, _ host: EtcdHost, _ member: MemberContext, isEnabled: Bool)
    -> [HostCommand]
  {
    let name = EtcdUnit.name
    var commands: [HostCommand] = []
    if !host.hasUser {
      commands.append(HostCommand(["systemd-sysusers", unit.users], summary: "create the user \(EtcdUnit.user)"))
    }
    if host.dataFolder.kind == .absent || host.hasForeignData(of: member) {
      commands.append(
        HostCommand(
          ["systemd-tmpfiles", "--create", unit.folders],
          summary: "\(host.dataFolder.kind == .absent ? "create" : "correct the owner of") etcd's data folder"))
    }
    commands += [SystemdUnit.reload, SystemdUnit.check(name, starts: unit.command)]
    if !isEnabled {
      commands.append(HostCommand(["systemctl", "enable", name], timeoutSeconds: 60, summary: "enable \(name)"))
    }
    return commands
  }
}

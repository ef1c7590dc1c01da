public import QuorateContracts
internal import QuorateKubeadm

/// Describes a member as a plain `key=value` file (``MemberUnit``), without kubelet or container. The service managers
/// `process` and `systemd-etcd` read it. As with every writer, `kubeadmcfg.yaml` is written next to it.
///
/// The flags are kubeadm's, written for the version of etcd that the host has.
public struct UnitFile: ManifestWriter {
  /// Its name, its settings and how it is created.
  public static let registration = PluginRegistration(
    descriptor: PluginDescriptor(
      id: "unit-file", kind: .manifestWriter, version: "0.1.0",
      summary: "A plain file with etcd's program and arguments, for `process` and `systemd-etcd`.",
      settings: SchemaObject([
        SchemaKey(
          "etcd", .string(form: "path"), default: "`etcd` in the host's search path",
          "The etcd program on the hosts: an absolute path.")
      ]), manifestForm: .memberUnit),
    make: .manifestWriter { settings, _ throws(PluginError) in try UnitFile(settings: settings) })

  /// The program as named in the configuration; nil: it is looked up.
  private let etcd: String?

  /// Creates the writer.
  ///
  /// - Parameter etcd: etcd's absolute path on the hosts; nil: the first `etcd` in the host's search path.
  /// - Throws: ``PluginError`` if the path is not absolute or contains a line break.
  public init(etcd: String? = nil) throws(PluginError) {
    if let etcd, !etcd.hasPrefix("/") || !ManagedFlags.isValue(etcd) {
      throw PluginError(
        plugin: "unit-file", why: "etcd is not an absolute path", fix: "write it as /usr/bin/etcd", setting: "etcd")
    }
    self.etcd = etcd
  }

  init(settings: SettingsValue) throws(PluginError) { try self.init(etcd: settings["etcd"].string) }

  /// Asks for etcd's path and version.
  public func probes(for member: MemberContext) async throws(PluginError) -> [Probe] {
    var probes = [
      HostKubeadm.probe, .file(path: member.host.layout.memberUnit, limit: 65_536),
      Probe.command(id: HostEtcd.versionID, HostEtcd.question(etcd)),
    ]
    if isInstallable {
      probes.append(.command(id: HostEtcd.pathID, HostCommand(["sh", "-c", "command -v etcd"], timeoutSeconds: 10)))
    }
    return probes
  }

  /// The unit file and `kubeadmcfg.yaml`.
  public func manifest(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ManifestReply {
    guard let release = KubernetesRelease(member.kubernetesVersion) else {
      throw PluginError(
        plugin: "unit-file", why: "Kubernetes v\(member.kubernetesVersion) is not known",
        fix: "set kubernetesVersion to one of \(KubernetesRelease.knownRangeText)")
    }
    let layout = member.host.layout
    let version = answers.version(of: .etcd, HostEtcd.versionID)
    var reply = ManifestReply(
      etcdVersion: version, findings: ManagedFlags.findings(for: member, release: release) + member.tokenFindings)
    let binary = etcd ?? Self.path(in: answers)
    if let binary, let version {
      reply.findings += Self.findings(for: member, binary: binary, version: version)
    } else if answers.ranOutOfTime(HostEtcd.versionID) || answers.ranOutOfTime(HostEtcd.pathID) {
      reply.findings.append(.silent("\(etcd ?? "etcd") --version", host: member.host.name))
    } else {
      reply.findings.append(missingProgram(host: member.host.name, answers))
    }
    guard let binary, !reply.findings.contains(where: { $0.severity == .error }) else { return reply }
    let kubeadm = HostKubeadm.version(in: answers)
    reply.findings += HostKubeadm.findings(for: member, release: release, kubeadm: kubeadm)
    reply.configuration = [KubeadmConfiguration(of: member, release: release, kubeadm: kubeadm).file]
    let flags = EtcdFlags(of: member, release: release, etcd: version ?? member.etcdVersion)
    let unit = MemberUnit(
      name: member.host.name, binary: binary, dataFolder: layout.dataFolder, record: layout.memberRecord,
      arguments: flags.commandLine)
    let note = "# Member \(member.host.name) of the etcd cluster \(member.clusterName). Quorate writes this file.\n"
    reply.manifest = [DesiredFile(path: layout.memberUnit, mode: 0o600, text: note + unit.text)]
    return reply
  }

  /// Whether etcd would be found after Quorate installs it.
  private var isInstallable: Bool { etcd == nil || etcd == HostEtcd.installed }

  private func missingProgram(host: String, _ answers: ProbeAnswers) -> Finding {
    let fix = "install etcd (Debian: apt install etcd-server), or name the program: manifestWriter.with.etcd"
    return Finding(
      .error, code: .hostNoEtcd, host: host, what: "\(etcd ?? "etcd") cannot be run on the host",
      why: "the service manager starts it directly",
      fix: isInstallable && HostEtcd.isNeeded(in: answers) ? "\(HostNeed.installAdvice), or \(fix)" : fix)
  }

  private static func findings(for member: MemberContext, binary: String, version: Version) -> [Finding] {
    guard version != member.etcdVersion else { return [] }
    let isOtherMinor = version.minorText != member.etcdVersion.minorText
    // An older etcd would not start with the data of a member that runs this version.
    let fix =
      member.phase == .existing && version > member.etcdVersion
      ? "set `etcd: {version: \(version)}`" : "install etcd \(member.etcdVersion.minorText), or set etcd.version"
    return [
      Finding(
        isOtherMinor ? .warning : .note, code: .etcdVersion, host: member.host.name,
        what: "\(binary) is etcd \(version), but the configuration says \(member.etcdVersion)",
        why: "the program's own version decides its flags",
        fix: isOtherMinor ? fix : "")
    ]
  }

  private static func path(in answers: ProbeAnswers) -> String? {
    let line = answers.output(HostEtcd.pathID)?.split(separator: "\n").first.map(String.init)
    return line.flatMap { $0.hasPrefix("/") && ManagedFlags.isValue($0) ? $0 : nil }
  }
}

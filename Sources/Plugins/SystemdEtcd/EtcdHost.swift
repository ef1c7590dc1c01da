internal import QuorateContracts
internal import QuorateKubeadm
internal import QuorateSystemd

/// What the survey found on a host that is to run etcd under systemd.
struct EtcdHost {
  private enum ID {
    static let unit = "systemd-etcd.unit"
    static let process = "systemd-etcd.process"
    static let version = "systemd-etcd.version"
    static let group = "systemd-etcd.group"
    static let otherUnit = "systemd-etcd.other-unit"
    static let otherProcess = "systemd-etcd.other-process"
    static let otherFile = "systemd-etcd.other-file"
  }

  static func probes(for member: MemberContext) -> [Probe] {
    let layout = member.host.layout
    let unit = EtcdUnit(layout)
    var probes: [Probe] = [
      SystemdUnit.probe(id: ID.unit, unit: EtcdUnit.name), UnitProcess.probe(id: ID.process, unit: EtcdUnit.name),
      SystemdUnit.probe(id: ID.otherUnit, unit: OtherEtcd.unit),
      UnitProcess.probe(id: ID.otherProcess, unit: OtherEtcd.unit),
      .command(id: ID.version, HostCommand(["systemctl", "--version"], timeoutSeconds: 10)),
      .command(id: ID.group, HostCommand(["id", "-gn", EtcdUnit.user], timeoutSeconds: 10)), HostEtcd.probe,
      .file(path: layout.memberUnit, limit: 65_536), .file(path: layout.dataFolder, limit: 0),
    ]
    if member.host.adopted != nil { probes.append(.command(id: ID.otherFile, OtherEtcd.listenersInFile)) }
    for file in unit.files { probes.append(.file(path: file.path, limit: 65_536)) }
    for folder in unit.parents where folder != layout.kubernetesFolder {
      probes.append(.file(path: folder, limit: 0))
    }
    return probes
  }

  /// nil: the host has no systemd that answers.
  let state: SystemdUnit?
  /// nil: no member runs.
  let process: UnitProcess?
  /// systemd's version; nil: it did not say.
  let systemd: Int?
  /// Whether the user that etcd runs as exists.
  let hasUser: Bool
  /// The user that the member runs as.
  let owner: FileOwner
  /// The distribution's etcd; nil: there is none.
  let other: OtherEtcd?
  /// The member's current unit file.
  let memberUnit: MemberUnit?
  /// What is at the path of etcd's data folder.
  let dataFolder: ObservedFile
  /// The program etcd; nil: the configuration names one that does not answer.
  let program: HostNeed?

  init(member: MemberContext, answers: ProbeAnswers) {
    let layout = member.host.layout
    state = answers.output(ID.unit).flatMap(SystemdUnit.init(show:))
    process = answers.output(ID.process).map(UnitProcess.init(output:)).flatMap { $0.command.isEmpty ? nil : $0 }
    systemd = answers.output(ID.version).flatMap(Self.version(in:))
    let group = answers.output(ID.group)?.split(whereSeparator: \.isNewline).first.map(String.init)
    let isName = { (text: String) in
      !text.isEmpty && text.utf8.allSatisfy { $0 > 32 && $0 < 127 && $0 != UInt8(ascii: ":") }
    }
    hasUser = group.map(isName) ?? false
    owner = FileOwner(user: EtcdUnit.user, group: group.flatMap { isName($0) ? $0 : nil } ?? EtcdUnit.user)
    let otherState = answers.output(ID.otherUnit).flatMap(SystemdUnit.init(show:))
    other = otherState.flatMap { state in
      state.loadState == "loaded"
        ? OtherEtcd(
          state: state, process: UnitProcess(output: answers.output(ID.otherProcess) ?? ""),
          listenersInFile: answers.output(ID.otherFile) ?? "") : nil
    }
    memberUnit = answers.file(layout.memberUnit).text.flatMap(MemberUnit.init(text:))
    dataFolder = answers.file(layout.dataFolder)
    program = HostEtcd.need(of: member, hasMember: memberUnit != nil, in: answers)
  }

  /// Whether the data folder exists and belongs to another user, because it was created by hand or is a mount point. An
  /// adopted member keeps its ownership until the takeover.
  func hasForeignData(of member: MemberContext) -> Bool {
    dataFolder.kind == .folder && dataFolder.owner != owner && !takesOver(member)
  }

  /// Whether the member still runs under the unit that it is adopted from, or would after a reboot.
  func takesOver(_ member: MemberContext) -> Bool {
    guard member.host.adopted?.unit == OtherEtcd.unit, let other else { return false }
    return other.state.isUp || other.state.isEnabled
  }

  /// How the running member differs from its unit and its unit file: names of flags, and `unit`.
  func differences(from unit: EtcdUnit) -> [String] {
    guard let process, process.command.first != "/bin/sh" else { return [] }
    let isOtherUnit = process.environment[EtcdUnit.variable] != unit.fingerprint
    return (isOtherUnit ? [EtcdUnit.name] : []) + (memberUnit?.differences(fromRunning: process.command) ?? [])
  }

  /// The number in `systemd 252 (252.39-1~deb12u1)`.
  private static func version(in output: String) -> Int? {
    let words = output.split(whereSeparator: \.isWhitespace)
    return words.first == "systemd" && words.count > 1 ? Int(words[1].prefix { $0.isNumber }) : nil
  }
}

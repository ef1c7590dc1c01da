/// The first part of a plan if hosts lack something: it is put there, and another plan follows.
struct InstallationStage {
  /// What each host gets.
  private var hosts: [HostSteps] = []
  /// What the supply says, and what is in the way.
  private(set) var findings: [Finding] = []

  init(input: PlanInput) {
    for host in input.hosts {
      guard let planned = input.installations[host.host.name] else { continue }
      let work = HostInstalling(host: host, planned: planned)
      findings += planned.installation.findings + work.foreignFiles + work.readOnlyFolders
      if !work.steps.isEmpty { hosts.append(HostSteps(host: host.host.name, steps: work.steps)) }
    }
  }

  /// The stage, which a plan has alone; nil: there is nothing to install.
  var stage: Stage? {
    hosts.isEmpty ? nil : Stage(id: .installing, after: [], rollout: .together, hosts: hosts)
  }

  /// The cluster's findings that matter to the plan with this stage. What its hosts lack is left out: the next plan reports
  /// whatever is still missing.
  func relevant(_ others: [Finding]) -> [Finding] {
    others.filter { finding in finding.subject != .host(.lacks) || !hosts.contains { $0.host == finding.host } }
  }
}

/// How an installation is carried out on one host. A file that is right already stays, no matter who put it there. One with other
/// content is replaced only if Quorate put it there.
struct HostInstalling {
  let host: HostInput
  let planned: PlannedInstallation
  private let record: InstalledRecord?
  /// The files that are written, each with its entry in the record.
  let writes: [(change: FileChange, file: InstalledRecord.File)]
  /// Errors about somebody else's files that are in the way.
  let foreignFiles: [Finding]

  /// Each command may take at least this many seconds: some fetch packages or unpack images.
  private static let commandSeconds = 600

  init(host: HostInput, planned: PlannedInstallation) {
    self.host = host
    self.planned = planned
    let record = host.observed.installed(host.host.layout)
    self.record = record
    var writes: [(change: FileChange, file: InstalledRecord.File)] = []
    var foreignFiles = [host.unreadableInstalledRecord(.error)].compactMap(\.self)
    for var file in planned.installation.files where !writes.contains(where: { $0.file.path == file.path }) {
      let (seen, found) = (planned.there.file(file.path), planned.there.sums[file.path])
      let sum = file.sha256 ?? ""
      if found == sum { continue }
      let own = record?.files.first { $0.path == file.path }
      guard seen.kind == .absent || seen.kind == .regular && own?.isUnchanged(found) == true else {
        foreignFiles.append(Self.foreign(file.path, on: host.host.name, isChanged: own != nil))
        continue
      }
      file.owner = file.owner ?? host.service.owner
      var reasons: [String] = []
      if case .slot = file.content { reasons = ["SHA-256 \(sum.prefix(12))…"] }
      if seen.kind == .regular { reasons = ["another version"] }
      writes.append(
        (
          FileChange(file: file, seen: seen, reasons: reasons),
          InstalledRecord.File(path: file.path, sha256: sum, replacedSHA256: found)
        ))
    }
    self.writes = writes
    self.foreignFiles = foreignFiles
  }

  private static func foreign(_ path: String, on host: String, isChanged: Bool) -> Finding {
    Finding(
      .error, code: "install.foreign-file", host: host, what: "\(path) is there already, and is another file",
      why: isChanged
        ? "it was changed since Quorate put it there" : "Quorate did not put it there, and replaces nothing of yours",
      fix: "if nobody needs it, move it away; otherwise install what the host lacks yourself")
  }

  /// Errors about the folders in which a file is to be written, but cannot be.
  var readOnlyFolders: [Finding] {
    Set(writes.compactMap { planned.there.readOnly[$0.file.path] }).sorted().map { folder in
      Finding(
        .error, code: "install.read-only", host: host.host.name, what: "nothing can be installed in \(folder)",
        why: "its file system is read-only, or this user may not write there",
        fix: "make the folder writable, or install what the host lacks yourself")
    }
  }

  /// Runs each program once, so that one which cannot run here fails with its own message, and not in a unit's log.
  private var trials: [Step] {
    planned.installation.items.compactMap { item in
      planned.installation.files.first { $0.path.hasSuffix("/\(item.name)") && $0.mode & 0o100 != 0 }.map { file in
        .execute(HostCommand([file.path, "--version"], summary: "check that \(item.name) runs"))
      }
    }
  }

  /// The steps; empty: there is nothing to do.
  var steps: [Step] {
    let installation = planned.installation
    let preparation = installation.preparation.map(Self.patient)
    var activation = installation.activation.map(Self.patient)
    activation += (record?.pending ?? []).filter { !activation.contains($0) }
    guard !writes.isEmpty || !preparation.isEmpty || !activation.isEmpty || record?.pending != nil else { return [] }

    let path = host.host.layout.installedRecord
    let owner = host.service.owner
    let folders = missingFolders(for: [path] + writes.map(\.change.file.path))
    var begun = record ?? InstalledRecord()
    begun.add(installation, files: writes.map(\.file), folders: folders)
    begun.pending = preparation.isEmpty && activation.isEmpty ? nil : activation
    func write(_ record: InstalledRecord, over seen: ObservedFile, _ reason: String) -> Step {
      let file = DesiredFile(path: path, mode: 0o600, owner: owner, content: .bytes(record.json))
      return .write(FileChange(file: file, seen: seen, reasons: [reason]))
    }
    func make(_ folders: [String]) -> [Step] {
      folders.map { .makeFolder(path: $0, mode: $0 == host.host.layout.quorateFolder ? 0o700 : 0o755, owner: owner) }
    }
    let own = Set(path.foldersAbove)
    var steps = installation.items.map(Step.install) + make(folders.filter(own.contains))
    // The record is there before anything that it names.
    steps.append(write(begun, over: host.seen(path), "what is installed, for quorate reset"))
    steps += preparation.map(Step.execute) + make(folders.filter { !own.contains($0) })
    steps += writes.map { .write($0.change) } + trials + activation.map(Step.execute)
    guard begun != begun.completed else { return steps }
    let seen = ObservedFile(
      kind: .regular, mode: 0o600, owner: owner, fingerprint: ObservedFile.planned, content: begun.json)
    return steps + [write(begun.completed, over: seen, "all of it is done")]
  }

  private static func patient(_ command: HostCommand) -> HostCommand {
    var command = command
    command.timeoutSeconds = max(command.timeoutSeconds, commandSeconds)
    return command
  }

  /// The folders that are not there, the outermost first.
  func missingFolders(for paths: [String]) -> [String] {
    var missing: [String] = []
    for folder in paths.flatMap(\.foldersAbove) where !missing.contains(folder) {
      if planned.there.file(folder).kind == .absent { missing.append(folder) }
    }
    return missing
  }
}

/// What a supply puts on a host, and what is there at the moment.
struct PlannedInstallation: Sendable {
  var installation: HostInstallation
  var there = FilesOnHost()
}

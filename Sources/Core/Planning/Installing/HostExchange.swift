/// The steps of an exchange on one host. The new files are in place before the member is restarted. The earlier ones are kept beside
/// them until it is healthy. A run that is cut off leaves them, and the next one continues with them.
struct HostExchange {
  /// What comes before anything else at the member's turn.
  private(set) var before: [Step] = []
  /// What comes when the member is healthy.
  private(set) var after: [Step] = []
  /// What puts the earlier programs back. The member is restarted after it.
  private(set) var undoing: [Step] = []
  /// The paths of the files that ``undoing`` puts back.
  private(set) var places: [String] = []
  /// What makes the host use the new files: services are restarted, images imported.
  private(set) var activation: [Step] = []
  /// Whether programs are replaced that run the member, such as the kubelet.
  let changesRuntime: Bool

  /// - Returns: Nil if nothing is exchanged there, and no earlier exchange has left anything.
  init?(of host: HostInput, in input: PlanInput) {
    let path = host.host.layout.installedRecord
    let record = host.observed.installed(host.host.layout) ?? InstalledRecord()
    let exchange = input.exchanges[host.host.name]
    let planned = exchange?.planned
    let work = planned.map { HostInstalling(host: host, planned: $0) }
    let writes = work?.writes ?? []
    let earlier = record.files.filter(\.isKept)
    // The archive of an image may be there already, from a run that ended before the import.
    var commands = planned?.installation.activation ?? []
    guard !writes.isEmpty || !earlier.isEmpty || !commands.isEmpty else { return nil }
    let runtime = exchange?.programs.filter { !$0.isMember } ?? []
    let isRuntimeBegun = host.isExchangingRuntime
    changesRuntime = !runtime.isEmpty || isRuntimeBegun
    if isRuntimeBegun { commands = (record.pending ?? []).filter { !commands.contains($0) } + commands }
    activation = commands.map(Step.execute)
    // After an interruption, the member may still run the program that is kept, and not the one that is in its place now.
    let running = input.runningVersions[host.host.name]
    let runsEarlier =
      isRuntimeBegun || !earlier.isEmpty && running != nil && running != exchange?.member?.present ?? host.etcdVersion

    var begun = record
    if !runsEarlier { begun.files.removeAll(where: \.isKept) }
    var replaced = writes.compactMap { write in write.file.replacedSHA256.map { (path: write.file.path, sum: $0) } }
    // A kubelet's flags depend on its version, so its files go back with it, even in a later run.
    for file in host.service.files where !runtime.isEmpty {
      if let content = host.seen(file.path).content { replaced.append((file.path, SHA256.text(of: content))) }
    }
    replaced.removeAll { file in begun.files.contains { $0.path == file.path.keptBeside } }
    let kept = replaced.map { InstalledRecord.File(path: $0.path.keptBeside, sha256: $0.sum) }
    let folders = work?.missingFolders(for: writes.map(\.file.path)) ?? []
    if let installation = planned?.installation {
      begun.add(installation, files: writes.map(\.file) + kept, folders: folders)
    }
    var done = begun
    if changesRuntime { (begun.pending, done.pending) = (commands, nil) }
    done.files.removeAll(where: \.isKept)
    // If nothing is written, nobody has checked which version is in place, so the sums of both stay in the record.
    if planned != nil { for index in done.files.indices { done.files[index].replacedSHA256 = nil } }

    let owner = host.service.owner
    func write(_ record: InstalledRecord, over seen: ObservedFile, _ reason: String) -> Step {
      let file = DesiredFile(path: path, mode: 0o600, owner: owner, content: .bytes(record.json))
      return .write(FileChange(file: file, seen: seen, reasons: [reason]))
    }
    let written = ObservedFile(
      kind: .regular, mode: 0o600, owner: owner, fingerprint: ObservedFile.planned, content: begun.json)
    if let planned {
      before = planned.installation.items.map(Step.install)
      // The record is there before anything that it names.
      before.append(write(begun, over: host.seen(path), "what is installed, for quorate reset"))
      if !kept.isEmpty {
        let command = HostCommand(
          ["sh", "-c", Self.keepText, "quorate"] + replaced.map(\.path),
          summary: "keep the present programs until the member is healthy")
        before.append(.execute(command))
      }
      before += folders.map { .makeFolder(path: $0, mode: 0o755, owner: owner) } + writes.map { .write($0.change) }
      before += runtime.map {
        .execute(HostCommand([$0.path, "--version"], summary: "check that the new \($0.name) runs"))
      }
    }
    let leftovers = earlier + kept.filter { file in !earlier.contains { $0.path == file.path } }
    after = leftovers.map { Self.remove($0.path, "the earlier version, when the member is healthy") }
    after.append(write(done, over: before.isEmpty ? host.seen(path) : written, "all of it is done"))

    guard !before.isEmpty || runsEarlier else { return }
    let held = begun.files.filter(\.isKept)
    var restored = record
    (restored.folders, restored.removal, restored.pending) = (done.folders, done.removal, done.pending)
    restored.files.removeAll(where: \.isKept)
    for index in restored.files.indices {
      guard let file = held.first(where: { $0.path == restored.files[index].path.keptBeside }) else { continue }
      restored.files[index].sha256 = file.sha256
      restored.files[index].replacedSHA256 = nil
    }
    places = (begun.files.map(\.path) + host.service.files.map(\.path)).filter { path in
      held.contains { $0.path == path.keptBeside }
    }
    undoing = [
      .execute(
        HostCommand(["sh", "-c", Self.returnText, "quorate"] + places, summary: "put the earlier programs back"))
    ]
    undoing += writes.filter(\.change.isAddition).map { Self.remove($0.file.path, "it came with the new version") }
    undoing.append(write(restored, over: written, "as it was"))
  }

  private static func remove(_ path: String, _ reason: String) -> Step {
    .remove(path: path, seen: ObservedFile(kind: .regular, fingerprint: ObservedFile.planned), reasons: [reason])
  }

  /// Gives each file a second name next to its own. Another file can then take its place, and this one is still there.
  private static let keepText =
    #"for f do k=${f%/*}/.quorate-kept-${f##*/}; [ "$f" -ef "$k" ] || ln -f -- "$f" "$k" || exit 1; done"#

  /// Gives the files that are kept their places again. One that was never replaced only loses its second name.
  private static let returnText =
    #"for f do k=${f%/*}/.quorate-kept-${f##*/}; [ -e "$k" ] || continue; "#
    + #"if [ "$f" -ef "$k" ]; then rm -f -- "$k"; else mv -f -T -- "$k" "$f"; fi || exit 1; done"#
}

extension String {
  /// Where a program is kept while its member has not proved that it runs with another version.
  fileprivate var keptBeside: String {
    "\(parentFolder)/\(InstalledRecord.File.keptPrefix)\(split(separator: "/").last ?? "")"
  }
}

extension InstalledRecord.File {
  fileprivate static let keptPrefix = ".quorate-kept-"

  /// Whether it is an earlier program, kept until its member is healthy.
  fileprivate var isKept: Bool { path.split(separator: "/").last?.hasPrefix(Self.keptPrefix) == true }
}

extension HostInput {
  /// Whether a run was interrupted while it replaced the programs that run the member.
  var isExchangingRuntime: Bool {
    guard let record = observed.installed(host.layout) else { return false }
    return record.pending != nil && record.files.contains(where: \.isKept)
  }
}

extension PlanInput {
  /// See ``HostInput/isExchangingRuntime``.
  func isExchangingRuntime(on host: String?) -> Bool {
    hosts.contains { $0.host.name == host && $0.isExchangingRuntime }
  }

  /// Whether a host gets other programs, or an exchange there must be finished.
  func isExchanging(on host: String) -> Bool { exchanges[host]?.planned != nil || isExchangingRuntime(on: host) }

  /// Puts a host with an interrupted exchange first. Its kubelet may wake up, and restart its member at another one's turn.
  func unfinishedFirst(_ turns: [HostSteps]) -> [HostSteps] {
    turns.filter { isExchangingRuntime(on: $0.host) } + turns.filter { !isExchangingRuntime(on: $0.host) }
  }
}

extension Stage {
  /// The stage with the source of programs, if some are exchanged at the members' turns.
  func exchangingPrograms(of input: PlanInput) -> Stage {
    guard hosts.contains(where: { input.isExchanging(on: $0.host) }) else { return self }
    var stage = self
    stage.hosts = input.unfinishedFirst(hosts)
    stage.rules.append(.bringsPrograms)
    return stage
  }
}

/// How the programs that Quorate has installed are removed from a host: files that are still as they were written, and no others.
struct InstallationRemoval {
  let host: HostInput
  /// What is there now; nil: the host was not asked.
  let there: FilesOnHost?

  private var record: InstalledRecord? { host.observed.installed(host.host.layout) }

  /// Asks the hosts that have such programs which of the files are still there.
  static func look(
    at hosts: [HostInput], _ sessions: [String: HostSession]
  ) async throws(RunFailure) -> [String: FilesOnHost] {
    var questions: [String: FilesOnHost.Question] = [:]
    for host in hosts {
      guard let paths = host.observed.installed(host.host.layout)?.files.map(\.path) else { continue }
      questions[host.host.name] = FilesOnHost.Question(files: paths, others: paths.besideFolders)
    }
    return try await FilesOnHost.look(at: questions, sessions)
  }

  /// The steps, of which the last removes the record; empty: there is nothing to remove.
  var steps: [Step] {
    guard let record, let there else { return [] }
    let own = record.files.filter { isOwn($0, there) }.reversed()
    // If somebody has replaced all of the files, what runs from them is theirs too, and no command stops it. If all are gone,
    // there may still be images: their archives are removed after the import.
    let isGone = record.files.allSatisfy { there.file($0.path).kind == .absent }
    let hasWork = !own.isEmpty || isGone && record.pending == nil
    var steps = hasWork ? record.removal.before.map(Step.execute) : []
    steps += own.map { .remove(path: $0.path, seen: there.file($0.path), reasons: ["Quorate installed it"]) }
    steps += hasWork ? record.removal.after.map(Step.execute) : []
    for folder in record.files.map(\.path).besideFolders where there.file(folder).kind == .folder {
      steps.append(.discardStaged(folder: folder))
    }
    let path = host.host.layout.installedRecord
    return steps + [.remove(path: path, seen: host.seen(path), reasons: [])]
  }

  /// The folders that were made for them; they go if they are empty.
  var folders: [String] { record?.folders ?? [] }

  /// Warnings about what stays: files that somebody has changed, or everything if the record cannot be read.
  var findings: [Finding] {
    if let unreadable = host.unreadableInstalledRecord(.warning) { return [unreadable] }
    guard let record, let there else { return [] }
    return record.files.filter { there.file($0.path).kind != .absent && !isOwn($0, there) }.map { file in
      Finding(
        .warning, code: "install.changed-file", host: host.host.name, what: "\(file.path) stays",
        why: "it was changed since Quorate put it there", fix: "remove it yourself if nobody needs it")
    }
  }

  private func isOwn(_ file: InstalledRecord.File, _ there: FilesOnHost) -> Bool {
    there.file(file.path).kind == .regular && file.isUnchanged(there.sums[file.path])
  }
}

extension String {
  /// Where a program's file is staged: in a folder next to its place, so that it is on the same file system and gets the SELinux
  /// label of files there. `/usr/local/sbin` may be a link to `/usr/local/bin` (Fedora since 42), and each needs its own folder.
  var besideFolder: String {
    let folder = parentFolder
    return "\(folder)/.quorate-\(folder.split(separator: "/").last ?? "root")"
  }
}

extension [String] {
  /// The folders in which files with these paths are staged.
  fileprivate var besideFolders: [String] { Set(map(\.besideFolder)).sorted() }
}

/// The folders that a service manager wants besides those of its files.
extension HostComparison {
  /// What makes them, or corrects their mode and owner: before the service's other steps, and what comes after them. A folder
  /// of a user whom the service's activation makes waits for that.
  func wantedFolders(_ host: HostInput, _ right: inout [String]) -> (before: [Step], after: [Step]) {
    var steps: (before: [Step], after: [Step]) = ([], [])
    for folder in host.service.folders {
      guard let step = step(for: folder, host) else {
        right.append(folder.path)
        continue
      }
      let waits = host.service.makesMemberOwner && folder.owner != nil && folder.owner == host.service.memberOwner
      if waits { steps.after.append(step) } else { steps.before.append(step) }
    }
    return steps
  }

  /// Nil if nothing is wrong. A link belongs to the user, and is left alone.
  private func step(for folder: DesiredFolder, _ host: HostInput) -> Step? {
    let owner = folder.owner ?? host.service.owner
    let seen = host.seen(folder.path)
    if seen.kind == .symlink { return nil }
    guard seen.kind == .folder else { return .makeFolder(path: folder.path, mode: folder.mode, owner: owner) }
    var reasons: [String] = []
    if seen.mode != folder.mode { reasons.append("mode is \(seen.mode.octalText), not \(folder.mode.octalText)") }
    if seen.owner != owner { reasons.append("owner is \(seen.owner), not \(owner)") }
    return reasons.isEmpty
      ? nil : .setAttributes(path: folder.path, mode: folder.mode, owner: owner, seen: seen, reasons: reasons)
  }
}

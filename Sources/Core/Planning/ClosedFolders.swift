/// Folders above a member's data that keep out the user it runs as. etcd opens its data by its path, and so must be able to
/// pass each of them.
struct ClosedFolders {
  let host: HostInput

  /// That the member cannot start; of one that serves, that it will not start again.
  var finding: Finding? {
    guard let user = host.service.memberOwner else { return nil }
    let data = host.host.layout.dataFolder
    let closed = data.foldersAbove.filter { host.seen($0).keepsOut(user) }
    guard let first = closed.first else { return nil }
    let seen = host.seen(first)
    return Finding(
      host.isHealthy ? .warning : .error, code: "host.closed-folder", host: host.host.name,
      what: "the user \(user.user), as whom etcd runs, cannot get into \(data)",
      why: "\(first) is open to \(seen.owner.user) alone (mode \(seen.mode.octalText))",
      fix: "run this on the host: chmod o+x \(closed.map(ShellWord.quoted).joined(separator: " "))")
  }
}

/// The file system that holds a member's data, if it is mounted separately. Without its disk, a mount point is an empty
/// folder, and looks like lost data.
struct DataMount {
  let host: HostSpec
  let seen: ObservedHost

  /// The list of what the host mounts when it boots.
  static func table(_ layout: HostLayout) -> String { layout.path("/etc/fstab") }

  /// The mount point for the member's record; nil if the data is on the file system of the record itself, or on `/`.
  /// If the host did not say where the data is, the record stays as it is.
  var toRecord: String? {
    guard let data = seen.fileSystems.last, let files = seen.fileSystems.first else { return recorded }
    return data.mountPoint == files.mountPoint || data.mountPoint == "/" ? nil : data.mountPoint
  }

  private var recorded: String? { seen.record(host.layout)?.dataMount }

  /// The mount point that should hold the data folder, and where nothing is mounted, with the file that says so.
  var missing: (mountPoint: String, source: String)? {
    guard let present = seen.fileSystems.last?.mountPoint else { return nil }
    let layout = host.layout
    // After `dataFolder` has changed, the record is about the former folder.
    if let recorded, seen.formerDataFolder(layout) == nil, !present.isWithin(recorded) {
      return (recorded, layout.memberRecord)
    }
    let listed = listed.filter { layout.dataFolder.isWithin($0) && $0 != present && $0.isWithin(present) }
    return listed.min { $0.count < $1.count }.map { ($0, Self.table(layout)) }
  }

  /// Whether the data should be on a disk of its own, and the host did not say whether that is mounted.
  var isUnknown: Bool {
    seen.fileSystems.isEmpty && (recorded != nil || listed.contains(where: host.layout.dataFolder.isWithin))
  }

  /// The mount points in fstab(5) that are mounted at boot.
  private var listed: [String] {
    let text = seen.answers.file(Self.table(host.layout)).text ?? ""
    return text.split(whereSeparator: \.isNewline).compactMap { line in
      let fields = line.split(whereSeparator: \.isWhitespace)
      guard fields.count >= 3, !fields[0].hasPrefix("#"), fields[1].hasPrefix("/"),
        fields.count == 3 || !fields[3].split(separator: ",").contains("noauto")
      else { return nil }
      let names = fields[1].replacing("\\040", with: " ").split(separator: "/")
      return names.isEmpty ? nil : host.layout.path("/" + names.joined(separator: "/"))
    }
  }

  /// The finding that the disk is not mounted; nil if it is, or if there is none.
  ///
  /// - Parameter serves: Whether the member serves anyway: its data may have been moved off the disk on purpose.
  func finding(serves: Bool) -> Finding? {
    guard let (mountPoint, source) = missing else { return nil }
    guard serves else { return unmounted(mountPoint, source: source) }
    return Finding(
      .warning, code: .hostUnmounted, host: host.name,
      what: "nothing is mounted on \(mountPoint), and the member runs without that disk",
      why: "\(source) names the mount; mounting it now would hide the member's data",
      fix: "if the disk is no longer used, remove it from /etc/fstab, then run quorate apply")
  }

  /// The error that a member's data cannot be seen.
  func unmounted(_ mountPoint: String, source: String) -> Finding {
    Finding(
      .error, code: .hostUnmounted, host: host.name,
      what: "the disk for etcd's data is not mounted on \(mountPoint)",
      why: "\(source) names the mount; until it is back, the state of the data is unknown",
      fix: "mount it on the host (mount \(ShellWord.quoted(mountPoint))), then run quorate apply. If the disk is gone "
        + "for good, mount an empty one there first")
  }
}

extension String {
  /// Whether this path is a folder, or is below it.
  fileprivate func isWithin(_ folder: String) -> Bool { self == folder || folder == "/" || hasPrefix(folder + "/") }
}

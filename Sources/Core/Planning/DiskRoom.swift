/// Room on the hosts' disks. It is asked for by the steps that need it, on the file system that they write to: a member that
/// runs needs none for new certificates, and another host's full disk does not concern this one.
struct DiskRoom {
  let input: PlanInput

  /// The room that a new member's data takes: etcd's log is made in pieces of 64 MB, two at a time (etcd
  /// `server/storage/wal`, `SegmentSizeBytes`), and the database grows from the start.
  private static let newMember = 256 << 20

  /// What forbids these stages for want of room.
  func findings(for stages: [Stage]) -> [Finding] {
    input.hosts.compactMap { host in
      let own = stages.compactMap { stage in
        stage.hosts.first { $0.host == host.host.name }.map { (rules: stage.rules, steps: $0.steps) }
      }
      return full(forFiles: own.flatMap { $0.steps }, on: host) ?? full(forData: own.map { $0.rules }, on: host)
    }
  }

  /// Hosts that have no room for new certificates.
  ///
  /// - Parameter due: How many of a host's pairs are replaced.
  func findings(forPairs due: (HostInput) -> Int) -> [Finding] {
    input.hosts.compactMap { host in
      let count = due(host)
      return count == 0 ? nil : full(host, needed: count * 2 * Self.block + Self.staging)
    }
  }

  private func full(forData stages: [[StageRule]], on host: HostInput) -> Finding? {
    let starting = stages.filter { $0.contains(.startsEmptyMembers) }
    guard !starting.isEmpty, !host.observed.hasData(host.host.layout),
      let free = host.observed.freeBytes
    else { return nil }
    // One that joins gets all that the leader has.
    let joins = starting.contains { $0.contains(.changesMembers) }
    let needed = Self.newMember + (joins ? Int(input.membership?.databaseSize ?? 0) : 0)
    guard free < needed else { return nil }
    return Finding(
      .error, code: .hostDisk, host: host.host.name,
      what: "\(free >> 20) MiB are free where etcd's data will be (\(host.host.layout.dataFolder)), and etcd needs "
        + "\(needed >> 20) to start with",
      why: "etcd exits when it cannot write", fix: "free some space, or set dataFolder to another disk")
  }

  /// Each file takes a block at least; all are staged before the first is put into place.
  private func full(forFiles steps: [Step], on host: HostInput) -> Finding? {
    let blocks = steps.reduce(0) { sum, step in
      guard case .write(let change) = step else { return sum }
      guard case .bytes(let bytes) = change.file.content else { return sum + 1 }
      return sum + bytes.count / Self.block + 1
    }
    return blocks == 0 ? nil : full(host, needed: blocks * Self.block + Self.staging)
  }

  private static let block = 4096
  /// The folder where they are staged, its list and marks.
  private static let staging = 4 * block

  private func full(_ host: HostInput, needed: Int) -> Finding? {
    guard let free = host.observed.freeBytesForFiles, free < needed else { return nil }
    return Finding(
      .error, code: .hostDisk, host: host.host.name,
      what:
        "\(free >> 10) KiB are free on the disk of \(host.host.layout.kubernetesFolder), and \(needed >> 10) are "
        + "needed",
      why: "certificates and configuration are written there", fix: "free some space on that disk")
  }
}

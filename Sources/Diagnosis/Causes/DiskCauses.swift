internal import QuorateCore

/// What is wrong with a member's disk.
struct DiskCauses {
  let member: WatchedMember

  private var folder: String { HostWords.printable(member.target.dataFolder) }

  var all: [Cause] { [room, stall, neighbour, networkFileSystem, isInDoubt ? nil : slowness].compactMap(\.self) }

  /// Whether the disk may only seem slow. On a host whose processors are never idle, each step of a sync waits for one.
  var isInDoubt: Bool {
    guard let slowness, let idle = member.activity?.processorShares?.idle else { return false }
    return idle < 0.1 && slowness.weight < 4
  }

  private var room: Cause? {
    guard let disk = member.activity?.after.fileSystem, disk.bytes > 0 else { return nil }
    // etcd keeps the next file of its log ready, with 64 MB, and a defragmentation copies all that is in use.
    let (least, wanted): (Int64, Int64) = (64 << 20, (member.known?.databaseSizeInUse ?? 0) + (128 << 20))
    guard disk.freeBytes < wanted else { return nil }
    let isFull = disk.freeBytes < least
    return Cause(
      kind: isFull ? .fullDisk : .littleRoom, hosts: [member.name],
      what: "the disk of \(folder) is \(isFull ? "full" : "nearly full")",
      evidence: ["\(disk.freeBytes.bytesText) of \(disk.bytes.bytesText) is free"],
      limit: isFull
        ? "\(least.bytesText) for the next file of etcd's log" : "\(wanted.bytesText), to defragment the database",
      fix: "free space on that disk, or enlarge it. Do not delete anything in \(folder)/member")
  }

  private var stall: Cause? {
    guard member.activity?.isStalled == true else { return nil }
    return Cause(
      kind: .stalledDisk, hosts: [member.name], what: "the disk of \(folder) does not complete writes",
      evidence: ["etcd has waited for one disk operation for more than a second"],
      limit: "\(DiskOperation.fsync.limit.latencyText) for an fsync",
      fix:
        "check the disk on the host: dmesg; a frozen file system; a volume that is detached or throttled. The member "
        + "catches up by itself once the disk works")
  }

  private var neighbour: Cause? {
    // Less than this disturbs no disk, and less than four times that is only worth naming if etcd suffers.
    let least = 5e6
    guard let activity = member.activity, member.target.process != nil, let writer = activity.busiest(by: \.written),
      writer.rate >= least
    else { return nil }
    // The kernel does not say where a process writes. If the device has counters, they must show it.
    if let device = activity.deviceRate, device - (activity.ownRate ?? 0) < writer.rate / 4 { return nil }
    guard slowness != nil || activity.isStalled || writer.rate >= 4 * least else { return nil }
    let isSure = activity.deviceRate != nil
    return Cause(
      kind: .busyNeighbour, hosts: [member.name],
      what: "another program writes to \(isSure ? "etcd's disk" : "a disk of this host")",
      evidence: ["\(writer.label) wrote \(writer.rate.whole.bytesText) a second"]
        + (activity.ownRate.map { ["etcd wrote \($0.whole.bytesText) a second"] } ?? [])
        + (isSure ? [] : ["the file system of \(folder) has no counters, so it may be another disk"]),
      limit: "etcd's fsyncs wait for all that is queued on the disk",
      fix: "stop \(writer.name) or move it elsewhere, or give etcd a disk of its own", weight: writer.rate)
  }

  private var networkFileSystem: Cause? {
    // As `stat -f` names them.
    let remote = ["nfs", "cifs", "smb", "smb2", "ceph", "v9fs", "lustre", "afs", "gpfs", "fuse", "fuseblk"]
    guard let type = member.activity?.after.fileSystem?.type, remote.contains(type) else { return nil }
    return Cause(
      kind: .networkFileSystem, hosts: [member.name],
      what: "\(folder) is on a \(type.hasPrefix("fuse") ? "FUSE" : "network") file system",
      evidence: ["its type is \(type)"],
      limit: "etcd needs a local disk or a block volume, with fast and reliable fsync",
      fix: "move the data to a local SSD, one member at a time")
  }

  /// A few slow operations are normal on any disk. So it takes a tenth of them, at least three, and an average
  /// above the limit; or an average of ten times the limit.
  private var slowness: Cause? {
    var (evidence, weight): ([String], Double) = ([], 0)
    for operation in DiskOperation.allCases {
      guard let (times, isRecent) = member.recentOrAllTimes(of: operation), isRecent || operation == .fsync else {
        continue
      }
      let slow = times.slower(than: operation.limit)
      let isOften = slow.count >= max(isRecent ? 3 : 20, times.count / 10) && times.mean >= operation.limit
      guard isOften || isRecent && times.mean >= 10 * operation.limit else { continue }
      weight = max(weight, times.mean / operation.limit)
      evidence.append(
        "\(slow.count.wholeText) of \(times.count.wholeText) \(operation.plural) \(isRecent ? "" : "since etcd's start ")"
          + "took longer than \(slow.bound.latencyText); the average was \(times.mean.latencyText)")
    }
    guard !evidence.isEmpty else { return nil }
    if let rate = member.activity?.ownRate, rate >= 5e6 {
      evidence.append("etcd wrote \(rate.whole.bytesText) a second")
    }
    return Cause(
      kind: .slowDisk, hosts: [member.name], what: "the disk of \(folder) is slow", evidence: evidence,
      limit: "99 % of fsyncs within \(DiskOperation.fsync.limit.latencyText), and of commits within "
        + DiskOperation.commit.limit.latencyText,
      fix: "give etcd a faster disk, or one of its own. In a cloud, check the volume's limits of IOPS and throughput",
      weight: weight)
  }
}

internal import QuorateCore

/// The causes that are known. Of two with one severity, the one that comes first here is named first.
enum CauseKind: String, CaseIterable, Sendable {
  case hostDown = "doctor.host-down"
  case fullDisk = "doctor.full-disk"
  case memberDown = "doctor.member-down"
  case suspended = "doctor.suspended"
  case stalledDisk = "doctor.stalled-disk"
  case partition = "doctor.partition"
  case memory = "doctor.memory"
  case processor = "doctor.processor"
  case busyNeighbour = "doctor.busy-neighbour"
  case networkFileSystem = "doctor.network-file-system"
  case delay = "doctor.delay"
  case loss = "doctor.loss"
  case slowHost = "doctor.slow-host"
  case openFiles = "doctor.open-files"
  case largeReads = "doctor.large-reads"
  case rewrittenObject = "doctor.rewritten-object"
  case eventFlood = "doctor.event-flood"
  case slowDisk = "doctor.slow-disk"
  case clocks = "doctor.clocks"
  case certificates = "doctor.certificates"
  case noCompaction = "doctor.no-compaction"
  case fragmentation = "doctor.fragmentation"
  case alarm = "doctor.alarm"
  case quota = "doctor.quota"
  case littleRoom = "doctor.little-room"
  case noLeader = "doctor.no-leader"
  case silent = "doctor.silent"
  case lag = "doctor.lag"
  case elections = "doctor.elections"
  case faultyRelease = "doctor.faulty-release"
  case paused = "doctor.paused"
  case warnings = "doctor.warnings"

  var rank: Int { Self.allCases.firstIndex(of: self) ?? 0 }

  var severity: Finding.Severity {
    switch self {
    case .hostDown, .fullDisk, .memberDown, .suspended, .stalledDisk, .partition, .alarm, .noLeader, .silent: .error
    case .paused, .warnings: .note
    default: .warning
    }
  }

  /// Whether it keeps members from answering each other in time.
  private var slowsRaft: Bool {
    switch self {
    case .hostDown, .fullDisk, .memberDown, .suspended, .stalledDisk, .partition, .memory, .processor, .busyNeighbour,
      .networkFileSystem, .delay, .loss, .slowHost, .openFiles, .slowDisk, .certificates, .paused:
      true
    default: false
    }
  }

  /// Whether it explains another one.
  ///
  /// - Parameter onSameHost: Whether the two have a host in common.
  func explains(_ other: CauseKind, onSameHost: Bool) -> Bool {
    switch other {
    case .noLeader, .elections, .lag: slowsRaft
    case .warnings: slowsRaft || [.largeReads, .rewrittenObject, .eventFlood, .clocks, .noLeader, .lag].contains(self)
    case .silent: onSameHost && slowsRaft
    case .slowHost: onSameHost && [.stalledDisk, .memory, .processor, .delay, .loss].contains(self)
    case .memberDown: onSameHost && self == .fullDisk
    case .stalledDisk: onSameHost && [.memory, .networkFileSystem, .busyNeighbour].contains(self)
    // etcd's own timings include the time that it waits for memory or a processor.
    case .slowDisk:
      onSameHost && [.stalledDisk, .memory, .processor, .busyNeighbour, .networkFileSystem].contains(self)
    // A socket that nobody reads drops what arrives.
    case .loss: onSameHost && [.hostDown, .partition, .suspended].contains(self)
    case .alarm, .quota: [.rewrittenObject, .eventFlood, .noCompaction, .fragmentation].contains(self)
    default: false
    }
  }
}

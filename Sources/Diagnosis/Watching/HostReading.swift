/// A host's counters at one moment, as `watch.sh reading` prints them. What is nil could not be read.
struct HostReading: Sendable {
  /// One of etcd's threads.
  struct Thread: Sendable, Hashable {
    /// Seconds on a processor, and seconds spent waiting for one.
    var ran: Double?, waited: Double?
    /// How often it got a processor.
    var turns: Double?
    /// `R`, `S`, `D` for a wait that no signal ends, `T` if it is stopped.
    var state: Substring
  }

  struct Process: Sendable {
    var name: String
    var parent: Substring
    /// Its processor time, with that of children that have ended.
    var seconds: Double
    /// When it started, in seconds since the boot.
    var start: Double
    /// The bytes that it, and children that have ended, sent to disks.
    var written: Double?
  }

  /// A TCP connection between two members.
  struct Socket: Sendable {
    /// The other end's address.
    var peer: Substring
    /// Segments with data, and those that were sent again because they had not arrived.
    var sent = 0.0, lost = 0.0
  }

  /// Seconds since the boot.
  var uptime: Double
  var threads: [Substring: Thread] = [:]
  /// The same a second later, if one was waiting for a disk.
  var laterThreads: [Substring: Thread] = [:]
  var processes: [Substring: Process] = [:]
  /// Seconds of all processors: together, those without work, and those that the hypervisor kept.
  var processorSeconds: (all: Double, idle: Double, stolen: Double)?
  /// Periods of each cgroup's processor limit, and those in which it was used up.
  var periods: [Substring: Double] = [:], throttled: [Substring: Double] = [:]
  /// `MemTotal`, `MemAvailable`, and etcd's `VmRSS` and `VmSwap`, in bytes.
  var memory: [Substring: Int64] = [:]
  /// The lowest limit of memory in etcd's cgroups.
  var memoryLimit: Int64?
  /// The file system of the data folder.
  var fileSystem: (type: String, freeBytes: Int64, bytes: Int64)?
  /// The bytes that were ever written to that file system's device.
  var deviceWritten: Double?
  /// By both ends; nil: the host has no `ss`.
  var sockets: [String: Socket]?

  /// Linux gives times in /proc in hundredths of a second.
  private static let ticks = 100.0

  init?(_ lines: [Substring]?) {
    guard let lines, let up = lines.first?.words.last.flatMap({ Double($0) }) else { return nil }
    uptime = up
    var (devices, found): ([[UInt64]: Double], [String: Socket]) = ([:], [:])
    var lastSocket = ""
    for line in lines {
      let words = line.words
      func number(_ index: Int) -> Double? { index < words.count ? Double(words[index]) : nil }
      switch words.first {
      case "thread" where words.count == 6, "later" where words.count == 6:
        let thread = Thread(
          ran: number(2).map { $0 / 1e9 }, waited: number(3).map { $0 / 1e9 }, turns: number(4), state: words[5])
        if words[0] == "thread" { threads[words[1]] = thread } else { laterThreads[words[1]] = thread }
      case "cpu" where words.count > 8:
        let times = (1...8).map { (number($0) ?? 0) / Self.ticks }
        processorSeconds = (times.reduce(0, +), times[3] + times[4], times[7])
      case "disk" where words.count > 10:
        devices[words[1...2].compactMap { UInt64($0) }] = number(10).map { $0 * 512 }
      case "process": readProcess(line, id: words.dropFirst().first)
      case "nr_periods" where words.count > 2: periods[words[2]] = number(1)
      case "nr_throttled" where words.count > 2: throttled[words[2]] = number(1)
      case "limit": if let limit = words.last.flatMap({ Int64($0) }) { memoryLimit = min(limit, memoryLimit ?? limit) }
      case "room" where words.count > 4:
        let (size, free, all) = (number(1) ?? 0, number(2) ?? 0, number(3) ?? 0)
        fileSystem = (String(words[4]), Int64(min(size * free, 1e18)), Int64(min(size * all, 1e18)))
      case "device":
        // makedev(3)
        guard let id = words.last.flatMap({ UInt64($0) }) else { break }
        let (major, minor): (UInt64, UInt64) = ((id >> 8) & 0xFFF, (id & 0xFF) | ((id >> 12) & 0xFFFF_FF00))
        deviceWritten = devices[[major, minor]]
      case "socket": Self.readSocket(words.dropFirst(), last: &lastSocket, into: &found)
      case "sockets": sockets = found
      case let name? where name.hasPrefix("/proc/"):
        processes[name.split(separator: "/").dropFirst().first ?? ""]?.written = number(1)
      case let name? where name.hasSuffix(":") && words.count > 1:
        memory[name.dropLast()] = Int64(words[1]).map { $0 << 10 }
      default: break
      }
    }
  }

  /// `process 12 (a name) S …` (proc_pid_stat(5)).
  private mutating func readProcess(_ line: Substring, id: Substring?) {
    guard let id, let open = line.firstIndex(of: "("), let close = line.lastIndex(of: ")"), open < close,
      case let fields = line[close...].words, fields.count > 20
    else { return }
    processes[id] = Process(
      name: String(line[open..<close].dropFirst()), parent: fields[2],
      seconds: fields[12...15].compactMap { Double($0) }.reduce(0, +) / Self.ticks,
      start: (Double(fields[20]) ?? 0) / Self.ticks)
  }

  /// `ss` prints a line with both ends, and one with `name:value`.
  private static func readSocket(
    _ words: ArraySlice<Substring>, last: inout String, into sockets: inout [String: Socket]
  ) {
    if words.first?.first?.isNumber == true, words.count >= 4 {
      let ends = Array(words.dropFirst(2).prefix(2))
      let address = ends[1][..<(ends[1].lastIndex(of: ":") ?? ends[1].endIndex)].filter { $0 != "[" && $0 != "]" }
      last = ends.joined(separator: " ")
      sockets[last] = Socket(peer: address.trimmingPrefix("::ffff:"))
      return
    }
    func value(_ name: String) -> Double {
      words.first { $0.hasPrefix(name + ":") }?.split { $0 == ":" || $0 == "/" }.last.flatMap { Double($0) } ?? 0
    }
    // A segment that arrived twice was only late.
    sockets[last]?.sent = value("data_segs_out")
    sockets[last]?.lost = value("retrans") - value("dsack_dups")
  }
}

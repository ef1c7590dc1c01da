/// What the host knows of a member that runs and does not serve: whether its process can work, and how far it has
/// caught up.
struct MemberVitals {
  let host: HostSpec
  let answers: ProbeAnswers

  private static let threadsID = "core.threads"
  private static let receivedID = "core.received"

  /// Prints the state of each thread of the etcd with the member's name ($1) and data folder ($2). If one waits for a
  /// disk, prints them again two seconds later.
  private static let threadsText =
    #"for c in $(grep -l -s -z -x -F -e"--name=$1" /proc/[0-9]*/cmdline); do "#
    + #"grep -q -s -z -x -F -e"--data-dir=$2" "$c" || continue; "#
    + #"threads() { grep -h -s -e ^State: -e ^Pid: -e ^voluntary "${c%/*}"/task/*/status; }; t=$(threads); echo "$t"; "#
    + #"case $t in *"D (disk"*) sleep 2; threads ;; esac; break; done; true"#

  /// Prints the size of the snapshot that is arriving in the data folder $1 (etcd `snap/db.go`, `SaveDBFrom`).
  private static let receivedText = #"stat -c %s -- "$1"/member/snap/tmp* 2>/dev/null; true"#

  static func probes(for host: HostSpec) -> [Probe] {
    let folder = host.layout.dataFolder
    return [
      .command(
        id: threadsID, HostCommand(["sh", "-c", threadsText, "quorate", host.name, folder], timeoutSeconds: 10)),
      .command(id: receivedID, HostCommand(["sh", "-c", receivedText, "quorate", folder], timeoutSeconds: 5)),
    ]
      + EtcdSurvey.probes(for: host, withClientEndpoint: false, withMetrics: true).filter {
        $0.key == EtcdSurvey.metricsKey
      }
  }

  /// A thread at one moment (proc_pid_status(5)).
  private struct Thread: Hashable {
    var state: Substring
    var id: Substring
    /// How often it has begun to wait: the same number means the same wait.
    var waits: Substring
  }

  private var threads: [Thread] {
    var (threads, thread): ([Thread], Thread) = ([], Thread(state: "", id: "", waits: ""))
    for line in answers.output(Self.threadsID)?.split(separator: "\n") ?? [] {
      let words = line.split(whereSeparator: \.isWhitespace)
      guard words.count >= 2 else { continue }
      switch words[0] {
      case "State:": thread.state = words[1]
      case "Pid:": thread.id = words[1]
      default:
        thread.waits = words[1]
        threads.append(thread)
      }
    }
    return threads
  }

  /// The finding that the process cannot work: it hangs on its disk, or a signal has stopped it.
  var stall: Finding? {
    let threads = threads
    if !threads.isEmpty, threads.allSatisfy({ $0.state == "T" }) {
      return Finding(
        .error, code: "member.suspended", host: host.name, what: "the member's process is suspended",
        why: "a signal has stopped it (SIGSTOP)",
        fix: "let it continue, on the host: kill -CONT \(HostWords.printable(String(threads[0].id)))")
    }
    return diskStall
  }

  /// The finding that the process hangs on its disk.
  var diskStall: Finding? {
    let waiting = threads.filter { $0.state == "D" }
    guard Set(waiting).count < waiting.count else { return nil }
    return Finding(
      .error, code: "member.disk-stalled", host: host.name,
      what: "the disk of \(host.layout.dataFolder) does not complete writes",
      why: "etcd runs, but has been waiting for one disk operation for more than 2 s",
      fix: "check that disk on the host (dmesg; a frozen file system; a volume that is detached or throttled). The "
        + "member catches up by itself once the disk works")
  }

  /// The finding that the member is behind the leader; nil if it is not, or if that is unknown.
  ///
  /// - Parameter leader: The leader's status from before the host was asked, so that new writes do not count.
  func lag(behind leader: EtcdMemberStatus) -> Finding? {
    // A member that is cut off is behind as well, but does not catch up by waiting.
    guard gauge("etcd_server_has_leader") == 1 else { return nil }
    func finding(_ what: String, _ why: String) -> Finding {
      Finding(
        .error, code: "member.behind", host: host.name, what: what, why: why,
        fix: "wait, and run quorate health again; a restart would not help. If it gets no closer, check the host's "
          + "network and disk")
    }
    if let bytes = answers.output(Self.receivedID)?.split(separator: "\n").compactMap({ Int64($0) }).max() {
      return finding(
        "the member is catching up: it has \(bytes >> 20) of \(leader.databaseSize >> 20) MiB of the leader's database",
        "it was too far behind for the leader's log, and serves when it has received all of it")
    }
    // The gauge is 0 until the member has applied its first entry.
    guard let applied = gauge("etcd_server_proposals_applied_total"), applied > 0, applied < leader.raftIndex else {
      return nil
    }
    return finding(
      "the member is \(leader.raftIndex - applied) \(leader.raftIndex - applied == 1 ? "entry" : "entries") behind the leader",
      "it has applied \(applied) of \(leader.raftIndex), and serves when it has caught up")
  }

  private func gauge(_ name: String) -> UInt64? {
    guard let (status, body) = answers.http(EtcdSurvey.metricsKey), status == 200,
      let line = body.split(separator: "\n").first(where: { $0.hasPrefix(name + " ") })
    else { return nil }
    return Double(line.dropFirst(name.count + 1)).flatMap { UInt64(exactly: $0) }
  }
}

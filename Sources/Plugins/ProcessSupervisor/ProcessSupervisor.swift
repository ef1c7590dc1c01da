public import QuorateContracts
internal import QuorateKubeadm

/// Runs members as child processes of a small supervisor, without root, systemd or containers. For a laptop and for
/// tests: after a reboot, only the next `apply` starts the members again.
///
/// The supervisor is a shell script in Quorate's folder on the host. It reads the file that `unit-file` writes
/// (``MemberUnit``), starts etcd, restarts it when it ends, and keeps its log small. It refuses to start a member
/// whose cluster was founded but whose data is gone. It keeps running after the command that started it has ended.
public struct ProcessSupervisor: ServiceManager {
  private enum ID {
    static let running = "process.running"
  }

  /// Its name and how it is created.
  public static let registration = PluginRegistration(
    descriptor: PluginDescriptor(
      id: "process", kind: .serviceManager, version: "0.1.0",
      summary: "Members as supervised child processes, without root; for a laptop and for tests.",
      settings: SchemaObject(), manifestForm: .memberUnit),
    make: .serviceManager { _, _ throws(PluginError) in ProcessSupervisor() })

  /// Creates the service manager. It has no settings.
  public init() {}

  /// Prints `supervisor PID`, `member PID` and the member's arguments, one per line, for the processes in the pid
  /// files ($1, $2) that still run. Number, start time and boot must match, so that a reused number is not taken for
  /// ours. A zombie does not count as running.
  ///
  /// Prints `rebooted` first if the supervisor was started before the last boot.
  static let runningText =
    "read -r i </proc/sys/kernel/random/boot_id; { read -r p s b <\"$1\"; } 2>/dev/null && [ \"$i\" != \"$b\" ] "
    + "&& echo rebooted; "
    + "alive() { read -r p s b <\"$1\" && read -r l <\"/proc/$p/stat\" && set -- ${l##*) } && [ \"$1\" != Z ] "
    + "&& [ \"${20}\" = \"$s\" ] && [ \"$i\" = \"$b\" ]; } 2>/dev/null; "
    + "alive \"$1\" && echo supervisor \"$p\"; "
    + "alive \"$2\" && echo member \"$p\" && tr '\\000' '\\n' <\"/proc/$p/cmdline\"; true"

  /// Asks for the login name, and what is running.
  public func probes(for member: MemberContext) async throws(PluginError) -> [Probe] {
    let files = Files(member.host.layout)
    return [
      .command(
        id: ID.running,
        HostCommand(
          ["sh", "-c", Self.runningText, "quorate", files.supervisorProcess, files.memberProcess], timeoutSeconds: 5)),
      .file(path: files.unit, limit: 65_536), .file(path: files.script, limit: 65_536),
      .file(path: files.state, limit: 4_096), .file(path: ProbeAnswers.askingFolder, limit: 0),
    ]
  }

  /// The supervisor, and how to start and stop it.
  public func service(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ServiceReply {
    let host = member.host
    let files = Files(host.layout)
    let running = RunningMember(output: answers.command(ID.running)?.output ?? "")
    func command(_ action: String, seconds: Int) -> HostCommand {
      HostCommand(
        ["sh", files.script, action, files.unit], timeoutSeconds: seconds, summary: "\(action) member \(host.name)")
    }
    let state = answers.file(files.state).text
    let isWaiting = running.isSupervised && running.arguments == nil && state?.hasPrefix("failing: ") == true
    let isUnknown = !running.isSupervised && answers.ranOutOfTime(ID.running)
    var reply = ServiceReply(
      files: [DesiredFile(path: files.script, mode: 0o700, content: .bytes(Self.script))],
      start: [isWaiting ? Self.startAtOnce(files, host) : command("start", seconds: 30)],
      needsStart: !running.isSupervised && !isUnknown,
      restart: [command("restart", seconds: 90)], diagnosis: SupervisedDiagnosis.diagnosis(files),
      restartUnchanged: [command("restart", seconds: 90)],
      hardeningRestarts: false, stop: [Self.stop(files, host)], traces: files.traces)
    if let login = answers.login {
      reply.owner = login
    } else {
      reply.findings.append(
        Finding(
          .error, code: "host.unknown-user", host: host.name, what: "the host does not report who is logged in",
          why: "the files of this service manager belong to that user",
          fix: "check whose folder /proc/self/fd is there"))
    }
    if running.isSupervised, let arguments = running.arguments,
      let unit = answers.file(files.unit).text.flatMap(MemberUnit.init(text:))
    {
      let changed = unit.differences(fromRunning: arguments)
      reply.needsRestart = !changed.isEmpty
      if !changed.isEmpty {
        reply.findings.append(
          Finding(
            .note, code: .memberOtherArguments, host: host.name,
            what: "the running member was started with other arguments than its unit file has: "
              + changed.joined(separator: ", "),
            fix: ""))
      }
    }
    if isUnknown {
      var finding = Finding.silent("", host: host.name)
      finding.severity = .warning
      finding.what = "it is unknown whether the member's supervisor runs"
      finding.why = "the check timed out: the host is very busy, or one of its disks hangs"
      reply.findings.append(finding)
    } else if let finding = Self.finding(of: member, state: state, running: running, log: files.log) {
      reply.findings.append(finding)
    }
    return reply
  }

  /// Starts a member whose supervisor waits before the next attempt, for up to half a minute. One that has come up since
  /// (by its state, $3) is left alone.
  private static func startAtOnce(_ files: Files, _ host: HostSpec) -> HostCommand {
    HostCommand(
      [
        "sh", "-c", #"if grep -q '^failing: ' "$3"; then a=restart; else a=start; fi; exec sh "$1" "$a" "$2""#,
        "quorate",
        files.script, files.unit, files.state,
      ], timeoutSeconds: 90, summary: "start member \(host.name)")
  }

  /// Stops the member of the unit file $2 with the supervisor's script ($1). Without the script, there never was a
  /// member.
  private static func stop(_ files: Files, _ host: HostSpec) -> HostCommand {
    HostCommand(
      ["sh", "-c", "[ ! -e \"$1\" ] || exec sh \"$1\" stop \"$2\"", "quorate", files.script, files.unit],
      timeoutSeconds: 90, summary: "stop member \(host.name)")
  }

  /// What the supervisor last reported, if it is still true.
  private static func finding(
    of member: MemberContext, state: String?, running: RunningMember, log: String
  ) -> Finding? {
    func warning(_ code: String, _ what: String, why: String = "", fix: String) -> Finding {
      Finding(.warning, code: code, host: member.host.name, what: what, why: why, fix: fix)
    }
    let state = state?.prefix { !$0.isNewline } ?? ""
    let mark = state.firstRange(of: ": ")
    let reason = mark.map { state[$0.upperBound...] } ?? ""
    switch mark.map({ state[..<$0.lowerBound] }) ?? state {
    case "refused" where !running.isSupervised:
      return warning(
        FindingCode.memberRefused.rawValue, "the member was not started: \(reason)", fix: "the log is \(log)")
    case "failing" where running.isSupervised && running.arguments == nil:
      return warning(
        FindingCode.memberFailing.rawValue, "the member does not stay up: \(reason)", fix: "the log is \(log)")
    case _ where running.isSupervised || member.phase == .founding: return nil
    case _ where running.arguments != nil:
      return warning(
        FindingCode.memberUnsupervised.rawValue, "the member runs, but its supervisor does not",
        why: "nothing would restart the member if it ended",
        fix: "quorate apply starts a supervisor; the member keeps running")
    case let state:
      let why =
        running.wasRebooted
        ? "the host was rebooted since, and `process` starts nothing after a reboot"
        : state == "stopped" ? "it was stopped" : "its supervisor was ended"
      return warning(
        FindingCode.memberNotRunning.rawValue, "the member is not running", why: why, fix: "quorate apply starts it")
    }
  }

  private static let script = PackageResources.supervise_sh
}

/// A member's files in Quorate's folder on its host.
struct Files {
  let folder: String

  init(_ layout: HostLayout) {
    folder = layout.quorateFolder
    unit = layout.memberUnit
  }

  let unit: String
  var script: String { folder + "/supervise.sh" }
  var supervisorProcess: String { folder + "/supervisor.pid" }
  var memberProcess: String { folder + "/member.pid" }
  var state: String { folder + "/member.state" }
  var log: String { folder + "/member.log" }
  /// The files that the supervisor leaves behind.
  var traces: [String] {
    [supervisorProcess, memberProcess, folder + "/rotator.pid", state, state + ".new", log, log + ".1"]
  }
}

/// The processes that the probe found.
struct RunningMember: Equatable {
  /// Whether a supervisor is running. The next start takes over a member without one.
  var isSupervised = false
  /// The program and its arguments; nil if no member is running.
  var arguments: [String]?
  /// Whether the recorded supervisor was started before the host's last boot.
  var wasRebooted = false

  init(output: String) {
    for line in output.split(separator: "\n", omittingEmptySubsequences: false).map(String.init) {
      if arguments != nil {
        arguments?.append(line)
      } else if line == "rebooted" {
        wasRebooted = true
      } else if line.hasPrefix("supervisor ") {
        isSupervised = true
      } else if line.hasPrefix("member ") {
        arguments = []
      }
    }
    // The last argument ends with a NUL too, and the output ends with a newline.
    while arguments?.last?.isEmpty == true { arguments?.removeLast() }
    if arguments?.isEmpty == true { arguments = nil }
  }
}

internal import QuorateContracts
internal import QuorateKubeadm
internal import QuorateSystemd

/// The member's static pod on its host: which one runs, and how it is started, stopped and restarted. The kubelet
/// runs the manifests in its folder, so each of these moves the manifest; no process is ever signalled.
struct MemberPod {
  private let host: HostSpec
  private var layout: HostLayout { host.layout }

  init(_ member: MemberContext) { host = member.host }

  /// Whether the member was stopped: its manifest is parked.
  func isParked(_ answers: ProbeAnswers) -> Bool {
    answers.file(layout.parkedManifest).kind == .regular && answers.file(layout.staticPodManifest).kind == .absent
  }

  private static let processID = "systemd-kubelet.member"

  /// Runs shell text for each etcd with the member's name ($1) and data folder ($2); `$p` is its folder below /proc.
  private static func forEachEtcd(_ text: String) -> String {
    "for c in $(grep -l -s -z -x -F -e\"--name=$1\" /proc/[0-9]*/cmdline); do p=${c%/*}; "
      + "grep -q -s -z -x -F -e\"--data-dir=$2\" \"$c\" || continue; \(text); done 2>/dev/null; true"
  }

  /// Prints the arguments of the first such etcd, a line each.
  private static let processText = forEachEtcd("tr '\\000' '\\n' <\"$c\"; break")

  /// The probes for the member: whether it was stopped, and what is running.
  var probes: [Probe] {
    [
      .file(path: layout.staticPodManifest, limit: 65_536), .file(path: layout.parkedManifest, limit: 0),
      .command(
        id: Self.processID,
        HostCommand(
          ["sh", "-c", Self.processText, "quorate", host.name, layout.dataFolder], timeoutSeconds: 10)),
    ]
  }

  /// The names of the flags in which the running member differs from its manifest, except those that etcd reads only
  /// when it has no data.
  private func differences(_ answers: ProbeAnswers) -> [String] {
    let running = (answers.output(Self.processID) ?? "").split(separator: "\n").map(String.init)
    return MemberManifest(answers.file(layout.staticPodManifest).text ?? "").differences(fromRunning: running)
  }

  /// A member that was stopped and not started again, or one that runs from an outdated manifest.
  func findings(_ answers: ProbeAnswers) -> [Finding] {
    let differences = differences(answers)
    if !differences.isEmpty {
      return [
        Finding(
          .note, code: .memberOtherArguments, host: host.name,
          what: "the running pod has other flags than its manifest: \(differences.joined(separator: ", "))",
          why: "the kubelet has not picked up the manifest, or is not running")
      ]
    }
    guard isParked(answers) else { return [] }
    return [
      Finding(
        .warning, code: .memberNotRunning, host: host.name, what: "the member is not running",
        why: "it was stopped: its manifest is kept in \(layout.parkedManifest)", fix: "quorate apply starts it")
    ]
  }

  // MARK: start and stop

  /// Moves the manifest ($1) back from $2. An existing manifest stays, because the parked one is older.
  private static let startText =
    "if [ -e \"$1\" ]; then rm -f -- \"$2\"; elif [ -e \"$2\" ]; then mv -- \"$2\" \"$1\"; "
    + "else echo \"neither $1 nor $2 is there\"; exit 1; fi"

  /// Lists the processes of etcd with the member's name and data folder, by their files below /proc. The flags
  /// are put together here, so that neither this shell nor grep has one of them for an argument.
  static func searchText(name: String, folder: String) -> String {
    "grep -l -s -z -x -F -e\"--name=\(name)\" /proc/[0-9]*/cmdline | xargs -r grep -l -s -z -x -F "
      + "-e\"--data-dir=\(folder)\""
  }

  private static let etcdText = searchText(name: "$3", folder: "$4")

  /// Keeps the etcd with this name and data folder from hanging when it ends.
  static func releaseText(name: String, folder: String) -> String {
    DeadConnections.closingText(of: "$(\(searchText(name: name, folder: folder)) | cut -d / -f 3)")
  }

  /// Moves the manifest ($1) to $2 and waits until neither etcd runs ($3, $4) nor any process is left in a static pod:
  /// a container that the kubelet is restarting still has its sandbox. This kubelet runs no other pod. A static pod's
  /// UID has 32 hexadecimal digits, that of an API server's pod has dashes too. If the kubelet is down, a sandbox
  /// without etcd cannot come back: the manifest is gone when the kubelet starts. If etcd does not end, the manifest
  /// goes back.
  private static let stopText =
    "lives() { \(etcdText) | grep -q . || grep -q -s \":/kubepods.*[^a-z0-9]pod[0-9a-f]\\{32\\}\" /proc/[0-9]*/cgroup; }; "
    + "undo() { [ -z \"$moved\" ] || mv -f -- \"$2\" \"$1\"; echo \"$why\"; exit 1; }; "
    + "moved=; why=; d=${2%/*}; if [ -e \"$1\" ]; then [ -d \"$d\" ] || mkdir -m 700 -- \"$d\" || exit 1; "
    + "mv -f -- \"$1\" \"$2\" || exit 1; moved=1; fi; i=0; while lives \"$@\"; do "
    + "if ! systemctl is-active --quiet kubelet.service; then \(etcdText) | grep -q . || break; "
    + "why=\"etcd runs, and kubelet.service does not: nobody ends the pod\"; undo \"$@\"; fi; i=$((i + 1)); "
    + "if [ \"$i\" -ge 120 ]; then "
    + "why=\"etcd still runs with the name $3 on $4: the pod does not end, or somebody else runs it\"; undo \"$@\"; fi; "
    + "sleep 1; done"

  var start: HostCommand {
    HostCommand(
      ["sh", "-c", Self.startText, "quorate", layout.staticPodManifest, layout.parkedManifest], timeoutSeconds: 10,
      summary: "start member \(host.name)")
  }

  var stop: HostCommand { command(Self.stopText, summary: "stop member \(host.name)") }

  // MARK: restart

  /// Moves the manifest ($1) to $2, waits until no etcd of the member runs ($3, $4), and moves it back, whatever happens. A
  /// manifest that an interrupted run left at $2 is taken from there.
  private static let restartText =
    "[ -e \"$1\" ] || [ -e \"$2\" ] || { echo \"$1 is not there\"; exit 1; }; "
    + "trap 'mv -f -- \"$2\" \"$1\"' EXIT; trap 'exit 1' HUP INT TERM; "
    + "[ ! -e \"$1\" ] || mv -f -- \"$1\" \"$2\" || exit 1; "
    + "i=0; while \(etcdText) | grep -q .; do "
    + "i=$((i + 1)); [ \"$i\" -lt 500 ] || { echo \"the container does not end\"; exit 1; }; "
    + "sleep 0.2 2>/dev/null || { i=$((i + 4)); sleep 1; }; done"

  var restart: HostCommand { command(Self.restartText, summary: "restart member \(host.name)") }

  private func command(_ text: String, summary: String) -> HostCommand {
    HostCommand(
      [
        "sh", "-c", Self.releaseText(name: "$3", folder: "$4") + text, "quorate", layout.staticPodManifest,
        layout.parkedManifest, host.name, layout.dataFolder,
      ], timeoutSeconds: 150, summary: summary)
  }

  // MARK: which pod runs

  /// Prints the pods, by their UIDs, in which an etcd with the member's name ($1) and data folder ($2) runs. A static
  /// pod's UID is the hash of its manifest (kubernetes `pkg/kubelet/config/common.go`), 32 hexadecimal digits, and part
  /// of the name of its cgroup whatever the driver. A kubelet of 1.20 may start the previous manifest's pod again while
  /// that of the new one comes up.
  private static let instanceText = forEachEtcd(
    "while read -r l; do u=${l##*[!a-z0-9]pod}; u=${u%%[!0-9a-f]*}; [ ${#u} != 32 ] || { echo \"$u\"; break; }; "
      + "done <\"$p/cgroup\"")

  var instance: HostCommand {
    HostCommand(
      ["sh", "-c", Self.instanceText, "quorate", host.name, layout.dataFolder], timeoutSeconds: 10,
      summary: "find the pod that runs the member")
  }
}

internal import QuorateContracts

/// Keeps a restarting member from waiting out its kubelet's back-off.
///
/// A kubelet does not start a static pod while an earlier one of that name is still ending. It looks again only after
/// 10 to 15 seconds (kubernetes `pkg/kubelet/pod_workers.go`, `allowPodStart`), and the member is down meanwhile. It
/// keeps that in memory only, so a kubelet that is restarted starts the pod at once.
///
/// The manifest is in place before any of this. So a run that is killed here, or a restart that fails, costs those
/// seconds and nothing else.
enum PodBackOff {
  /// The first kubelet that waits. Older ones start the new pod beside the one that ends.
  static let firstVersion = Version(1, 22)

  /// A stopped kubelet stays stopped.
  private static let restartText = "systemctl try-restart --no-block kubelet.service || true"

  /// For a manifest that was put back after its etcd had ended.
  static let skip = HostCommand(
    ["sh", "-c", restartText], timeoutSeconds: 60, summary: "restart kubelet, so that it starts the member at once")

  /// Waits until no process is left in a static pod, and restarts the kubelet then. This kubelet runs no other pod. It
  /// does nothing if another pod starts first, or if the pod outlives its grace period of 30 seconds: then the kubelet
  /// ignored the change. $1 is the folder of processes.
  private static let awaitText =
    "pods() { grep -h -s -o ':/kubepods.*[^a-z0-9]pod[0-9a-f]\\{32\\}' \"$1\"/[0-9]*/cgroup | grep -o '.\\{32\\}$'; }; "
    + "old=$(pods \"$1\"); now=$old; end=$(($(date +%s) + 35)); while [ -n \"$now\" ]; do "
    + "for pod in $now; do case $old in *$pod*) ;; *) exit 0 ;; esac; done; "
    + "[ \"$(date +%s)\" -lt \"$end\" ] || exit 0; sleep 0.1 2>/dev/null || sleep 1; now=$(pods \"$1\"); done; "

  /// For a manifest that was just replaced.
  static func skipAfterChange(on host: HostSpec) -> HostCommand {
    let text = MemberPod.releaseText(name: "$2", folder: "$3") + awaitText + restartText
    return HostCommand(
      ["sh", "-c", text, "quorate", "/proc", host.name, host.layout.dataFolder], timeoutSeconds: 120,
      summary: "restart kubelet once the old pod has ended, so that it starts the new one at once")
  }
}

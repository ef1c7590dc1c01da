internal import QuorateContracts

/// How to find out why a member that runs as a static pod does not start: from etcd's own log, the kubelet's journal,
/// and what the container runtime says.
///
/// There is no other source: a standalone kubelet has no API server that would show its pods' states. It writes a pod's
/// logs to `/var/log/pods/NAMESPACE_NAME_UID/CONTAINER/RESTARTS.log` (kubernetes `pkg/kubelet/kuberuntime/helpers.go`,
/// `BuildContainerLogsDirectory`).
struct PodDiagnosis {
  let host: HostSpec
  /// The container runtime; nil: none was found.
  let runtime: ContainerRuntime?
  /// The host may report anything as its endpoint; an argument must be one plain word.
  private var endpoint: String {
    let found = runtime?.endpoint ?? ""
    let isPlain = !found.isEmpty && found.utf8.allSatisfy { $0 > 32 && $0 < 127 }
    return isPlain ? found : "unix://" + ContainerRuntime.sockets[0].path
  }

  /// The relevant part of the kubelet's journal.
  private static let journalText =
    "journalctl -q --no-pager -o cat -u kubelet.service --since=\"-${QUORATE_SECONDS:-300}s\" 2>/dev/null"

  /// The last lines of etcd's newest container: from its file, without what the runtime puts before each line, or
  /// else from the runtime ($1) itself. A pod without a container yet has none.
  private static let containerText =
    "d=$(ls -1dt /var/log/pods/*_etcd-*/ 2>/dev/null | head -n 1); if [ -n \"$d\" ]; then "
    + "f=$(ls -1t \"$d\"etcd/*.log 2>/dev/null | head -n 1); [ -z \"$f\" ] || tail -n 1000 -- \"$f\" | "
    + "sed \"s/^[^ ]* std[a-z]* [FP] //\"; elif command -v crictl >/dev/null; then "
    + "i=$(crictl --runtime-endpoint \"$1\" ps -a --latest --name \"^etcd\\$\" -q 2>/dev/null | head -n 1); "
    + "[ -z \"$i\" ] || crictl --runtime-endpoint \"$1\" logs --tail 1000 \"$i\" 2>&1; fi; true"

  /// What the kubelet says about the pod, or about itself if it does not come up.
  private static let kubeletText =
    "\(journalText) | grep -e etcd -e \"command failed\" -e \"ailed to run Kubelet\" | tail -n 100; true"

  /// Why the most recent container ended, according to the runtime ($1): `OOMKilled` is in no log.
  private static let reasonText =
    "command -v crictl >/dev/null || exit 0; "
    + "i=$(crictl --runtime-endpoint \"$1\" ps -a --latest --state exited --name \"^etcd\\$\" -q 2>/dev/null | head -n 1); "
    + "[ -n \"$i\" ] || exit 0; r=$(crictl --runtime-endpoint \"$1\" inspect \"$i\" 2>/dev/null | "
    + "sed -n \"s/^ *\\\"reason\\\": \\\"\\(.*\\)\\\",*\\$/\\1/p\" | head -n 1); "
    + "case $r in \"\" | Error | Completed) ;; *) echo \"quorate: the container ended: $r\" ;; esac"

  /// Says why the pod does not come up, if no etcd with the member's name ($1) and data folder ($2) runs: one that
  /// runs is slow, and has not failed. $3 is etcd's refusal of its flags, which counts at once, and $4 the runtime's
  /// endpoint; the rest must be seen again and again:
  ///
  /// - the kubelet waits 10 s after a container ended, then 20 s, 40 s
  ///   (`pkg/kubelet/kuberuntime/kuberuntime_manager.go`, `doBackOff`). It counts deliberate stops too: a member that
  ///   was restarted twice within minutes is held back for 20 s before it has failed at all. Only a wait that grew
  ///   since the start, or the longest one, says that etcd fails;
  /// - kubelet 1.20 starts the new pod at once, and the old one may need 30 s to end. Until then the new one ends because
  ///   its ports are taken, so the wait must grow twice. The old pod's log can be the newest one, so all are read;
  /// - an image that cannot be pulled, a sandbox or container that cannot be made, is retried as well: three times
  ///   count;
  /// - an unreadable manifest is reported every 20 s (`pkg/kubelet/config/file.go`).
  private static let failureText =
    "set -- \"$4\" \"$3\" \"$(\(MemberPod.searchText(name: "$1", folder: "$2")))\"; [ -z \"$3\" ] || exit 0; "
    + "s=$(systemctl show --property=ActiveState,SubState,Job kubelet.service); "
    // A kubelet that has just started and has not begun with the pod has nothing to say about it yet.
    + "case $s in *SubState=running*) for d in /var/log/pods/*_etcd-*; do :; done; "
    + "[ -e \"$d\" ] || [ \"${QUORATE_SECONDS:-300}\" -ge 10 ] || exit 0 ;; esac; j=$(\(journalText)); "
    + "count() { printf \"%s\\\\n\" \"$j\" | grep -cE -e \"$1\"; }; "
    + "case $s in *Job=[1-9]*) exit 0 ;; *ActiveState=failed* | *ActiveState=inactive*) "
    + "echo \"nothing runs it: kubelet.service does not run\"; exit ;; *SubState=auto-restart*) "
    + "[ \"$(count \"Main process exited\")\" -lt 3 ] || echo \"kubelet.service does not stay up\"; exit ;; esac; "
    // Every finding below needs one of these. Most journals have none, and each search starts a program.
    + "case $j in *\"restarting failed container=etcd\"* | *\"rror syncing pod\"* | *\"ocess manifest file\"*) ;; "
    + "*) exit 0 ;; esac; "
    + "waits=$(printf \"%s\\n\" \"$j\" | grep -oE -e \"back-off [0-9ms]+ restarting failed container=etcd\" | sort -u); "
    + "n=1; [ -z \"$waits\" ] || ! { tail -qn 5 /var/log/pods/*_etcd-*/etcd/*.log 2>/dev/null; "
    + "\(containerText); } | grep -q \"address already in use\" || n=2; "
    + "if [ \"$(printf %s \"$waits\" | grep -c \"\")\" -gt $n ] || [ \"${waits#*5m0s}\" != \"$waits\" ]; then "
    + "echo \"etcd ends each time that the kubelet starts it\"; "
    + "elif [ \"$(count \"restarting failed container=etcd\")\" -gt 0 ] && { \(containerText); } | grep -qE -e \"$2\"; then "
    + "echo \"etcd refuses its flags\"; "
    + "elif [ \"$(count \"rror syncing pod.*etcd.* (ErrImageNeverPull|InvalidImageName)\")\" -gt 0 ] "
    + "|| [ \"$(count \"rror syncing pod.*etcd.* ErrImagePull\")\" -ge 3 ]; then "
    + "echo \"its image is not on the host and cannot be pulled\"; "
    + "elif [ \"$(count \"rror syncing pod.*etcd.* (CreatePodSandbox|CreateContainer(Config)?|RunContainer)Error\")\" "
    + "-ge 3 ]; then echo \"the container runtime cannot start it\"; "
    + "elif [ \"$(count \"ocess manifest file.*etcd\")\" -ge 2 ]; then echo \"the kubelet refuses its manifest\"; fi"

  var diagnosis: MemberDiagnosis {
    MemberDiagnosis(
      logs: [
        command(Self.containerText, [endpoint], "read etcd's log"),
        command(Self.kubeletText, [], "read the kubelet's journal"),
        command(Self.reasonText, [endpoint], "ask the runtime why etcd ended"),
      ],
      failure: command(
        Self.failureText, [host.name, host.layout.dataFolder, MemberDiagnosis.refusedFlags, endpoint],
        "check whether the member stays up"))
  }

  private func command(_ text: String, _ arguments: [String], _ summary: String) -> HostCommand {
    HostCommand(["sh", "-c", text, "quorate"] + arguments, timeoutSeconds: 20, summary: summary)
  }
}

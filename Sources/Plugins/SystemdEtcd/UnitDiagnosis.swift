internal import QuorateContracts

/// How to find out why a member that runs as a systemd unit does not start.
enum UnitDiagnosis {
  /// The last lines of the journal of the unit ($1): etcd's, and systemd's about it. With `--since`, `-n` gives the
  /// first lines on systemd 252.
  private static let logText =
    "journalctl -q --no-pager -o cat -u \"$1\" --since=\"-${QUORATE_SECONDS:-300}s\" 2>/dev/null | tail -n 1000"

  /// Prints why the unit ($1) does not start: it has failed or is stopped with no start pending; or it is waiting for a
  /// restart after exiting three times, or once because of its flags ($2). A unit that is starting has not failed,
  /// however long it takes.
  private static let failureText =
    "s=$(systemctl show --property=ActiveState,SubState,ExecMainStatus,Job \"$1\"); "
    + "e=$(printf \"%s\\\\n\" \"$s\" | sed -n \"s/^ExecMainStatus=//p\"); "
    + "case $s in *Job=[1-9]*) exit 0 ;; *ActiveState=failed*) echo \"etcd ended with status $e, and is not started again\" ;; "
    + "*ActiveState=inactive*) echo \"nothing runs it: $1 is stopped\" ;; "
    + "*SubState=auto-restart*) j=$(\(logText)); "
    + "if [ \"$(printf \"%s\\\\n\" \"$j\" | grep -c \"Main process exited\")\" -ge 3 ] "
    + "|| printf \"%s\\\\n\" \"$j\" | grep -qE -e \"$2\"; then echo \"etcd ended with status $e\"; fi ;; esac"

  static let diagnosis = MemberDiagnosis(
    logs: [
      HostCommand(["sh", "-c", logText, "quorate", EtcdUnit.name], timeoutSeconds: 20, summary: "read the journal")
    ],
    failure: HostCommand(
      ["sh", "-c", failureText, "quorate", EtcdUnit.name, MemberDiagnosis.refusedFlags], timeoutSeconds: 20,
      summary: "check whether the member stays up"))
}

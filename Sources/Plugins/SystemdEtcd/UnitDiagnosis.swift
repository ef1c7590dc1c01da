internal import QuorateContracts

/// How it is found out why a member does not come up that is a unit of systemd's.
enum UnitDiagnosis {
  /// Of the unit ($1), the last lines of its journal: etcd's, and what systemd says of it.
  private static let logText =
    "journalctl -q --no-pager -o cat -n 1000 -u \"$1\" --since=\"-${QUORATE_SECONDS:-300}s\" 2>/dev/null; true"

  /// Says why the unit ($1) does not come up: it has failed or is stopped and nothing is to start it; or it waits to be
  /// started again after it ended three times, or once for its flags ($2). One that is being started has not failed, however
  /// long it takes.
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

internal import QuorateContracts

/// Finds out why a supervised member does not start, from its supervisor's state file and from its log.
enum SupervisedDiagnosis {
  /// The last lines of the log ($1). A crash prints the stack of every goroutine after its cause.
  private static let logText = "tail -n 1000 -- \"$1\" 2>/dev/null; true"

  /// Looks in the state ($1) and the log ($2) for etcd's refusal of its flags ($3), and checks whether the processes
  /// of $4 and $5 are running: the supervisor that wrote the state may have been killed since. The supervisor waits 1,
  /// 2 and 4 seconds before it restarts a member that ended within a minute. So 4 means that the member ended three
  /// times in a row.
  private static let failureText =
    "s=; { read -r s <\"$1\"; } 2>/dev/null; case $s in \"refused: \"*) echo \"${s#*: }\"; exit ;; esac; "
    + "running() { \(ProcessSupervisor.runningText); }; case $(running \"$4\" \"$5\") in \"\" | rebooted) "
    + "echo \"nothing runs it: its supervisor has ended\"; exit ;; esac; "
    + "case $s in \"failing: etcd ended\"*) t=$(tail -n 60 -- \"$2\"); "
    + "d=$(printf \"%s\\\\n\" \"$t\" | sed -n \"s/.* quorate: etcd ended .* again in \\([0-9]*\\) s\\$/\\1/p\" | tail -n 1); "
    + "if [ \"${d:-0}\" -ge 4 ] || printf \"%s\\\\n\" \"$t\" | grep -qE -e \"$3\"; then echo \"${s#*: }\"; fi ;; "
    + "\"failing: \"*) echo \"${s#*: }\" ;; esac"

  static func diagnosis(_ files: Files) -> MemberDiagnosis {
    MemberDiagnosis(
      logs: [
        HostCommand(["sh", "-c", logText, "quorate", files.log], timeoutSeconds: 10, summary: "read \(files.log)")
      ],
      failure: HostCommand(
        [
          "sh", "-c", failureText, "quorate", files.state, files.log, MemberDiagnosis.refusedFlags,
          files.supervisorProcess, files.memberProcess,
        ], timeoutSeconds: 10, summary: "check whether the member stays up"))
  }
}

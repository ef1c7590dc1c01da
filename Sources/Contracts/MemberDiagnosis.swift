/// How to find out on a host why its member does not start or does not serve. All commands are read-only.
///
/// Each command finds in its environment, as `QUORATE_SECONDS`, how many seconds ago the member was started, or a few
/// minutes if the member was not started by this run. Older log lines are about an earlier start.
public struct MemberDiagnosis: Sendable, Codable, Hashable {
  /// Commands that print the last lines of the member's logs, a few hundred at most: etcd's own first, then those of what
  /// runs it.
  public var logs: [HostCommand]
  /// A command that prints, in one line, why the member does not come up and will not come up by waiting. It prints
  /// nothing while the member still may. A member that reads a large database is slow: it has not failed while its
  /// process runs. One that has ended may have started too early. It counts as failed only if it ended several times,
  /// or says that its flags are wrong. A line that begins with `nothing runs it` means that something ended the member:
  /// it is started once more. Nil: there is no way to tell, and the run waits for the timeout.
  public var failure: HostCommand?

  /// Creates a value.
  public init(logs: [HostCommand] = [], failure: HostCommand? = nil) {
    self.logs = logs
    self.failure = failure
  }

  /// What etcd writes when it refuses its flags, as an extended regular expression: it would do so at each start (Go's
  /// `flag` package; etcd `etcdmain/etcd.go`, `startEtcdOrProxyV2`).
  public static let refusedFlags =
    "^flag provided but not defined|^invalid value .* for flag|error verifying flags|failed to verify flags"
}

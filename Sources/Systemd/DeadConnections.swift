/// Lets a member shut down although another member's host has gone silent.
///
/// If a peer's host has lost its power or its network, a leader's request to it can hang until TCP gives up, even after the
/// peer was removed. A shutdown waits for it, so etcd is killed when its grace period ends.
package enum DeadConnections {
  /// Shell text that closes the connections to each endpoint that one of these processes has retransmitted to three
  /// times in a row. It never fails; without `ss`, or a kernel that can close sockets, it does nothing.
  ///
  /// - Parameter processes: Shell text that expands to the ids of the member's processes.
  package static func closingText(of processes: String) -> String {
    "for pid in \(processes); do ss -Htnop state established | grep -F -e \"pid=$pid,\" "
      + "| grep -E 'timer:\\(on,[^,]*,([3-9]|[0-9][0-9]+)\\)' "
      + "| while read -r _ _ _ peer _; do ss -tK dst \"$peer\"; done; done >/dev/null 2>&1; "
  }
}

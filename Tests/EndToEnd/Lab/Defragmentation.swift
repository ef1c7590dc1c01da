import Testing

extension OnTheLab {
  /// Defragmentation on hosts whose kubelet watches etcd.
  @Suite struct Defragmentation {
    /// The process ids of etcd and the kubelet, and systemd's state of the timer that would restart the kubelet.
    private func state(of host: LabHost) async throws -> (etcd: String, kubelet: String, timer: String) {
      let lines = try await host.shell(
        "pidof etcd; systemctl show --property=MainPID --value kubelet; systemctl list-units --all --plain --no-legend 'quorate-*'"
      ).split(separator: "\n", maxSplits: 2, omittingEmptySubsequences: false).map(String.init)
      try #require(lines.count == 3, "\(lines)")
      return (lines[0], lines[1], lines[2])
    }

    @Test(.long, .needsOldest)
    func `A kubelet that would kill etcd is stopped during defragmentation, and runs again afterwards`() async throws {
      let someone = try await Lab.founded(altering: true)
      // With kubeadm 1.20's probe, every member fails while this alarm is active, however small its database is.
      try await Lab.raiseAlarm(1)
      // This is the situation if an interrupted run's timer could not start the kubelet.
      try await Lab.hosts[0].shell(
        "systemd-run --quiet --unit=quorate-kubelet false; until systemctl is-failed --quiet quorate-kubelet; do :; done"
      )
      var before: [(etcd: String, kubelet: String, timer: String)] = []
      for host in Lab.hosts { before.append(try await state(of: host)) }
      let defrag = try await someone.quorate("defrag", "--yes")
      #expect(defrag.status == 0, "\(defrag.everything)")
      #expect(defrag.everything.contains("the kubelet is stopped while"), "\(defrag.everything)")
      for (host, old) in zip(Lab.hosts, before) {
        let new = try await state(of: host)
        #expect(new.etcd == old.etcd && !new.etcd.isEmpty, "\(host.name): etcd was ended")
        #expect(new.kubelet != old.kubelet && new.kubelet != "0", "\(host.name): the kubelet is the same, or gone")
        #expect(new.timer.isEmpty, "\(host.name): \(new.timer)")
      }
      let disarm = try await someone.quorate("alarms", "disarm", "--yes")
      #expect(disarm.status == 0, "\(disarm.everything)")
      #expect(try await someone.quorate("health").status == 0)
    }
  }
}

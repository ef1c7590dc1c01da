import Foundation
import Testing

/// A cluster in which one member has wrong data, with etcd's check at the start turned on, as kubeadm has it.
@Suite(.timeLimit(.minutes(10))) struct DifferingDataScenarios {
  private func setCheck(_ isOn: Bool, of laptop: Laptop) throws {
    let line = "  etcd: {extraArgs: {snapshot-count: 5, experimental-initial-corrupt-check: \(isOn)}}\n"
    let text = try laptop.someone.read("cluster.yaml").replacing(#/  etcd: .*\n/#, with: "")
    try laptop.someone.write(text.replacing("spec:\n", with: "spec:\n" + line), to: "cluster.yaml")
  }

  @Test(.long) func `No good member is restarted beside a wrong one, and one that is down comes back`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try setCheck(true, of: laptop)
      try await laptop.found()
      for key in 0..<20 { try #require(try await laptop.etcdctl(0, ["put", "key\(key)", "GOODVALUE"]).status == 0) }
      try await laptop.stop(1)
      // The wrong member gets past the check only by hand.
      let spoiling = """
        sed -i s/GOODVALUE/EVILVALUE/g infra1/var/lib/etcd/member/snap/db
        sed -i s/corrupt-check=true/corrupt-check=false/ "$0/member.unit"; sh "$0/supervise.sh" start "$0/member.unit"
        """
      try #require(try await someone.run("sh", "-ec", spoiling, laptop.quorateFolder(1)).status == 0)
      while try await laptop.etcdctl(1, ["get", "key0"]).status != 0 { try Task.checkCancellation() }
      let good = try laptop.process(0)
      let refused = try await someone.quorate("defrag", "--offline", "--yes")
      #expect(refused.errorOutput.contains("would not come back from a restart"), "\(refused.everything)")
      #expect(try laptop.process(0) == good)

      try await laptop.stop(0)
      let resumed = try await someone.quorate("member", "resume", "infra0", "--yes")
      #expect(resumed.status == 1 && resumed.errorOutput.contains("may be the right one"), "\(resumed.everything)")
      try setCheck(false, of: laptop)
      let started = try await someone.quorate("apply", "--yes")
      #expect(started.errorOutput.contains("infra1 differs from the majority"), "\(started.everything)")
      let rebuilt = try await someone.quorate("member", "rebuild", "infra1", "--yes")
      #expect(rebuilt.status == 0, "\(rebuilt.everything)")
      try setCheck(true, of: laptop)
      try await laptop.found()
      #expect(try await laptop.etcdctl(1, ["get", "key0", "--consistency=s"]).output.contains("GOODVALUE"))
    }
  }
}

import Foundation
import QuorateTesting
import Testing

/// Restoring the whole cluster from one snapshot, on this machine.
@Suite(.serialized, .timeLimit(.minutes(10))) struct RestoreScenarios {
  /// Founds a cluster, writes a key, takes a snapshot, and writes a later key.
  private func begun(_ laptop: Laptop) async throws {
    try #require(try await laptop.someone.quorate("apply", "--yes").status == 0)
    try #require(try await laptop.etcdctl(0, ["put", "early", "kept"]).status == 0)
    let saved = try await laptop.someone.quorate("snapshot", "save", "backup.db")
    try #require(saved.status == 0, "\(saved.everything)")
    try #require(try await laptop.etcdctl(0, ["put", "late", "lost"]).status == 0)
  }

  /// Expects that every member has the snapshot's key and not the later one, that all hashes are equal, and that
  /// nothing is left to do.
  private func expectRestored(_ laptop: Laptop) async throws {
    var hashes: Set<String> = []
    for member in 0..<3 {
      #expect(try await laptop.etcdctl(member, ["get", "early", "--print-value-only"]).output == "kept\n")
      #expect(try await laptop.etcdctl(member, ["get", "late"]).output == "")
      let hash = try await laptop.etcdctl(member, ["endpoint", "hashkv", "--rev=2"])
      hashes.insert(String(hash.output.split(separator: ",").last ?? ""))
    }
    #expect(hashes.count == 1, "\(hashes)")
    let plan = try await laptop.someone.quorate("plan", "--detailed-exit-code")
    #expect(plan.status == 0, "\(plan.everything)")
    for member in 0..<3 {
      let left = try FileManager.default.contentsOfDirectory(atPath: laptop.quorateFolder(member))
      #expect(left.allSatisfy { !$0.hasPrefix("restore") }, "\(left)")
    }
  }

  private func data(_ laptop: Laptop, _ member: Int) -> String { laptop.root(member) + "/var/lib/etcd" }

  @Test func `A cluster goes back to a snapshot, and its previous data is kept`() async throws {
    try await Laptop.scenario { laptop in
      try await begun(laptop)
      let someone = laptop.someone
      let asked = try await someone.quorate("restore", "backup.db", "--yes")
      #expect(asked.status == 1)
      #expect(asked.errorOutput.contains("give --cluster laptop to carry it out"), "\(asked.everything)")
      #expect(asked.errorOutput.contains("everything written after revision 2 is lost"), "\(asked.everything)")
      #expect(try await someone.quorate("restore", "backup.db", "--cluster", "prod").status == 64)
      let bumped = try await someone.quorate("restore", "backup.db", "--cluster", "laptop", "--bump-revision", "1000")
      #expect(bumped.status == 1)
      #expect(bumped.errorOutput.contains("has no --bump-revision"), "\(bumped.everything)")
      #expect(bumped.errorOutput.contains("this run stopped no member and touched no data"), "\(bumped.everything)")
      // Until the restore is finished or undone, other changes are refused.
      try #require(try await someone.quorate("snapshot", "save", "other.db").status == 0)
      let other = try await someone.quorate("restore", "other.db", "--cluster", "laptop")
      let isRefused = other.errorOutput.contains("a restore from another snapshot was interrupted")
      #expect(other.status == 1 && isRefused, "\(other.everything)")
      let apply = try await someone.quorate("apply", "--yes")
      #expect(apply.status == 1)
      #expect(apply.errorOutput.contains("a restore was started here, but not finished"), "\(apply.everything)")
      let undone = try await someone.quorate("restore", "--undo", "--cluster", "laptop")
      #expect(undone.status == 0, "\(undone.everything)")
      #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
      #expect(try await laptop.etcdctl(0, ["get", "late", "--print-value-only"]).output == "lost\n")
      let restored = try await someone.quorate("restore", "backup.db", "--cluster", "laptop")
      #expect(restored.status == 0, "\(restored.everything)")
      try await expectRestored(laptop)
      let kept = try FileManager.default.contentsOfDirectory(atPath: data(laptop, 0))
      #expect(kept.contains { $0.hasPrefix("member.before-") }, "\(kept)")
      // The previous state was saved first.
      let before = restored.output.firstMatch(of: /kept:\n +(\S+)\n/)?.output.1
      let file = try #require(before.map(String.init))
      #expect(try await someone.quorate("snapshot", "status", file).output.contains("revision  3"))
      // For its series of snapshots, it is still the same cluster.
      try #require(try await someone.quorate("snapshot", "save", "later.db").status == 0)
      let pruned = try await someone.quorate("snapshot", "prune", "--keep", "1", "--yes", ".")
      #expect(pruned.output.contains("2 removed, 1 stays"), "\(pruned.everything)")
    }
  }

  @Test func `Hosts that an earlier release has set up are restored without an apply first`() async throws {
    try await Laptop.scenario { laptop in
      try await begun(laptop)
      let script = laptop.quorateFolder(0) + "/supervise.sh"
      let aged = try await laptop.someone.run("sed", "-i", "$a# An earlier release.", script)
      try #require(aged.status == 0, "\(aged.everything)")
      let restored = try await laptop.someone.quorate("restore", "backup.db", "--cluster", "laptop")
      #expect(restored.status == 0, "\(restored.everything)")
      try await expectRestored(laptop)
    }
  }

  @Test(.long) func `A cluster that lost all its data comes back from a snapshot, and its control plane restarts`()
    async throws
  {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try someone.write(
        someone.read("cluster.yaml") + "  controlPlane: [{name: cp0, address: 127.0.0.1, root: ./cp0}]\n",
        to: "cluster.yaml")
      try await begun(laptop)
      let manifests = someone.folder.appending(path: "cp0/etc/kubernetes/manifests")
      try FileManager.default.createDirectory(at: manifests, withIntermediateDirectories: true)
      try someone.write("kind: Pod\n", to: "cp0/etc/kubernetes/manifests/kube-scheduler.yaml")
      for member in 0..<3 {
        try await laptop.stop(member)
        try FileManager.default.removeItem(atPath: data(laptop, member))
      }
      let apply = try await someone.quorate("apply", "--yes")
      #expect(apply.status == 1)
      #expect(apply.errorOutput.contains("the member has lost its data"), "\(apply.everything)")
      let restored = try await someone.quorate("restore", "backup.db", "--cluster", "laptop")
      #expect(restored.status == 0, "\(restored.everything)")
      #expect(restored.errorOutput.contains("no snapshot is taken first"), "\(restored.everything)")
      #expect(restored.output.contains("started: kube-scheduler"), "\(restored.everything)")
      #expect(restored.output.contains("cp0        in step"), "\(restored.everything)")
      #expect(try FileManager.default.contentsOfDirectory(atPath: manifests.path) == ["kube-scheduler.yaml"])
      try await expectRestored(laptop)
    }
  }

  @Test func `The cluster is rebuilt from the surviving member that has the most data`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      let refused = try await someone.quorate("restore", "--from-member", "infra0", "--cluster", "laptop")
      #expect(refused.status == 1)
      #expect(refused.errorOutput.contains("laptop has a quorum"), "\(refused.everything)")
      try await laptop.stop(0)
      try #require(try await laptop.etcdctl(1, ["put", "early", "kept"]).status == 0)
      try await laptop.stop(2)
      try FileManager.default.removeItem(atPath: data(laptop, 2))
      let warned = try await someone.quorate("restore", "--from-member", "infra0")
      #expect(warned.errorOutput.contains("infra1 has more of the cluster's data than infra0"), "\(warned.everything)")
      let restored = try await someone.quorate("restore", "--from-member", "--cluster", "laptop")
      #expect(restored.status == 0, "\(restored.everything)")
      #expect(
        restored.output.contains("No member has more of the cluster's data than infra1"), "\(restored.everything)")
      #expect(restored.output.contains("No further snapshot") && !restored.errorOutput.contains("no snapshot is taken"))
      try await expectRestored(laptop)
      let left = try FileManager.default.contentsOfDirectory(atPath: data(laptop, 1))
      #expect(left.count == 2 && left.contains("member"), "\(left)")
    }
  }

  @Test func `A truncated snapshot, or one with a flipped bit, changes nothing`() async throws {
    try await Laptop.scenario { laptop in
      try await begun(laptop)
      let processes = try (0..<3).map(laptop.process)
      var bytes = try Data(contentsOf: laptop.someone.folder.appending(path: "backup.db"))
      try bytes.dropLast(4096).write(to: laptop.someone.folder.appending(path: "cut.db"))
      bytes[9000] ^= 4
      try bytes.write(to: laptop.someone.folder.appending(path: "turned.db"))
      for name in ["cut.db", "turned.db"] {
        let refused = try await laptop.someone.quorate("restore", name, "--cluster", "laptop")
        #expect(refused.status == 1)
        #expect(refused.errorOutput.contains("\(name) is not a complete snapshot"), "\(refused.everything)")
        #expect(refused.errorOutput.contains("this run changed nothing on any host"), "\(refused.everything)")
      }
      #expect(try (0..<3).map(laptop.process) == processes)
    }
  }

  @Test(
    .long,
    arguments: [
      "Restore the snapshot next to the data", "Stop all members", "Swap in the restored data", "Compare the members",
    ])
  func `If a restore is killed, the same command finishes it`(_ stage: String) async throws {
    try await Laptop.scenario { laptop in
      try await begun(laptop)
      try await kill(laptop, at: stage)
      let restored = try await laptop.someone.quorate("restore", "backup.db", "--cluster", "laptop", "--no-backup")
      #expect(restored.status == 0, "\(restored.everything)")
      try await expectRestored(laptop)
    }
  }

  @Test(
    arguments: ["Swap in the restored data"].andInFull(["Restore the snapshot next to the data", "Stop all members"]))
  func `A restore that was killed can be undone`(_ stage: String) async throws {
    try await Laptop.scenario { laptop in
      try await begun(laptop)
      try await kill(laptop, at: stage)
      let undone = try await laptop.someone.quorate("restore", "--undo", "--cluster", "laptop")
      #expect(undone.status == 0, "\(undone.everything)")
      while try await laptop.someone.quorate("health").status != 0 { try Task.checkCancellation() }
      #expect(try await laptop.etcdctl(1, ["get", "late", "--print-value-only"]).output == "lost\n")
      let plan = try await laptop.someone.quorate("plan", "--detailed-exit-code")
      #expect(plan.status == 0, "\(plan.everything)")
      let left = try FileManager.default.contentsOfDirectory(atPath: data(laptop, 0))
      #expect(
        left.contains("member") && left.allSatisfy { $0 == "member" || $0.hasPrefix("member.undone-") }, "\(left)")
    }
  }

  @Test(.long) func `Reinstalled hosts become the cluster again from a snapshot`() async throws {
    try await Laptop.scenario { laptop in
      try await begun(laptop)
      for member in 0..<3 {
        try await laptop.stop(member)
        try FileManager.default.removeItem(atPath: laptop.root(member))
      }
      let restored = try await laptop.someone.quorate("restore", "backup.db", "--cluster", "laptop")
      #expect(restored.status == 0, "\(restored.everything)")
      #expect(restored.output.contains("12 certificates issued"), "\(restored.everything)")
      try await expectRestored(laptop)
    }
  }

  @Test(.long)
  func `The copy of a survivor's data ends with the run that asked for it, and the next run starts a new one`()
    async throws
  {
    try await Laptop.scenario { laptop in
      try #require(try await laptop.someone.quorate("apply", "--yes").status == 0)
      try #require(try await laptop.etcdctl(0, ["put", "early", "kept"]).status == 0)
      for member in 1..<3 { try await laptop.wipe(member) }
      let rescue = ["restore", "--from-member", "infra0", "--cluster", "laptop"]
      let killed = try laptop.someone.start(rescue)
      func copies() throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: data(laptop, 0)).filter { $0.hasSuffix(".copy") }
      }
      while try copies().isEmpty {
        try Task.checkCancellation()
        await Task.yield()
      }
      killed.signal(SIGKILL)
      _ = await killed.ended()
      while try !copies().isEmpty {
        try Task.checkCancellation()
        await Task.yield()
      }
      let restored = try await Program.unlocked { try await laptop.someone.start(rescue).ended() }
      #expect(restored.status == 0, "\(restored.everything)")
      try await expectRestored(laptop)
    }
  }

  @Test(.long) func `A host that missed a restore is refused until its old member is reset, then joins`() async throws {
    try await Laptop.scenario { laptop in
      try await begun(laptop)
      let someone = laptop.someone
      try await laptop.stop(2)
      try laptop.configure([0, 1])
      let restored = try await someone.quorate("restore", "backup.db", "--cluster", "laptop")
      #expect(restored.status == 0, "\(restored.everything)")
      // The host comes back unchanged.
      let folder = laptop.quorateFolder(2)
      try #require(try await someone.run("sh", folder + "/supervise.sh", "start", folder + "/member.unit").status == 0)
      let old = try laptop.process(2)
      let add = try await laptop.add(2)
      #expect(add.status == 1, "\(add.everything)")
      #expect(add.errorOutput.contains("infra2 holds a member of the cluster "), "\(add.everything)")
      try laptop.configure([0, 1, 2])
      let health = try await someone.quorate("health")
      #expect(health.status == 1, "\(health.everything)")
      #expect(health.errorOutput.contains("infra2 holds a member of the cluster "), "\(health.everything)")
      let apply = try await someone.quorate("apply", "--yes")
      #expect(apply.status == 1, "\(apply.everything)")
      #expect(apply.errorOutput.contains("without this host"), "\(apply.everything)")
      #expect(apply.errorOutput.contains("quorate reset --hosts infra2;"), "\(apply.everything)")
      #expect(try laptop.process(2) == old)
      let reset = try await someone.quorate("reset", "--hosts", "infra2", "--yes")
      #expect(reset.status == 0, "\(reset.everything)")
      #expect(try laptop.keptData(2).count == 1)
      let joined = try await someone.quorate("apply", "--yes")
      #expect(joined.status == 0, "\(joined.everything)")
      #expect(joined.output.contains("3 members are healthy"), "\(joined.everything)")
      try await expectRestored(laptop)
    }
  }

  /// Starts a restore and kills it when a certain stage begins.
  private func kill(_ laptop: Laptop, at stage: String) async throws {
    let run = try laptop.someone.start(["restore", "backup.db", "--cluster", "laptop", "--no-backup"])
    try #require(await run.wrote(stage))
    run.signal(SIGKILL)
    _ = await run.ended()
  }
}

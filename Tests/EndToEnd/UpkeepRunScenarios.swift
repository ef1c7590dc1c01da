import Foundation
import QuorateTesting
import Testing

/// `quorate upkeep` and `quorate fleet upkeep`, with members on this machine.
@Suite(.timeLimit(.minutes(10))) struct UpkeepRunScenarios {
  /// A configuration whose policy changes from run to run.
  private struct Site {
    let laptop: Laptop
    let someone: Operator
    private let base: String

    /// Founds the cluster.
    init(_ laptop: Laptop, also settings: String = "") async throws {
      (self.laptop, someone) = (laptop, laptop.someone)
      base =
        try someone.read("cluster.yaml").replacing("root: .", with: "root: \(someone.folder.path)") + settings + "\n"
      try someone.write(base, to: "cluster.yaml")
      let apply = try await someone.quorate("apply", "--yes")
      try #require(apply.status == 0, "\(apply.everything)")
    }

    func configuration(_ policy: String, also rest: String = "") -> String {
      let tell = #"[{command: [sh, -c, 'echo "$QUORATE_ERROR_CODE: $QUORATE_ERROR_FIX" >told']}]"#
      return base + "  upkeep: {\(policy), onFailure: \(tell)}\n" + rest
    }

    /// Runs upkeep, and expects its exit status and each task's outcome.
    ///
    /// - Returns: The code and the fix that `onFailure` got; empty: it was not called.
    @discardableResult
    func upkeep(
      _ policy: String, also rest: String = "", by other: Operator? = nil, is status: Int32, _ tasks: String...,
      at place: SourceLocation = #_sourceLocation
    ) async throws -> String {
      let someone = other ?? someone
      try someone.write(configuration(policy, also: rest), to: "cluster.yaml")
      try someone.write("", to: "told")
      let ending = try await someone.quorate("upkeep", "--output", "json")
      let seen = ending.output.matches(of: /"type":"task","name":"(\w+)","outcome":"(\w+)"/).map { "\($0.1) \($0.2)" }
      #expect(ending.status == status && seen == tasks, "\(ending.everything)", sourceLocation: place)
      return try someone.read("told")
    }

    func succeed(_ words: String...) async throws {
      let ending = try await someone.start(words).ended()
      try #require(ending.status == 0, "\(ending.everything)")
    }

    /// The snapshots on this machine, without their records and proofs.
    var snapshots: [String] {
      get throws {
        try FileManager.default.subpathsOfDirectory(atPath: someone.folder.path + "/home")
          .filter { $0.contains(/snapshots\/.*\.db(\.gz|\.gzip|\.sh)?$/) }.sorted()
      }
    }

    /// Writes one key again and again, a megabyte each time.
    ///
    /// - Parameter compacting: Whether the history is dropped afterwards, which leaves the space unused.
    func write(megabytes: Int, compacting: Bool) async throws {
      try someone.write(String(repeating: "x", count: 1_000_000), to: "value")
      var last = ""
      for _ in 0..<megabytes {
        last = try await laptop.etcdctl(0, ["put", "big", "-w", "json"], input: "value").output
      }
      if compacting { try await compact(upTo: last) }
    }

    private func compact(upTo last: String) async throws {
      let revision = try #require(last.firstMatch(of: /"revision":(\d+)/)).1
      try #require(try await laptop.etcdctl(0, ["compact", "--physical", "\(revision)"]).status == 0)
      // Pages are free once a later write is committed, as a hash makes it.
      for member in 0..<3 {
        _ = try await laptop.etcdctl(member, ["put", "small", "x"])
        _ = try await laptop.etcdctl(member, ["endpoint", "hashkv"])
      }
    }

    /// A validity that ends so soon that a renewal is due.
    let ending = (
      from: "20200101000000Z", to: Date().addingTimeInterval(20 * 86_400).ISO8601Format().filter { !"-:T".contains($0) }
    )
  }

  @Test func `Upkeep backs up, proves and prunes, unless it is switched off, and says what it cannot mend`()
    async throws
  {
    try await Laptop.scenario(members: 1) { laptop in
      let site = try await Site(laptop)
      let (someone, colleague) = (site.someone, try Operator(at: .here))
      let missing = try await someone.quorate("upkeep")
      #expect(missing.status == 78 && missing.errorOutput.contains("`spec.upkeep` is missing"))

      try someone.write(
        site.configuration("backupEvery: 6h, encrypt: [gzipp], always: [{command: [./beat]}]"), to: "cluster.yaml")
      let misspelled = try await someone.quorate("upkeep", "--dry-run")
      #expect(misspelled.status == 1 && misspelled.errorOutput.contains("`gzipp` of `encrypt` cannot be run"))
      #expect(misspelled.errorOutput.contains("`./beat` of `always`") && !misspelled.errorOutput.contains("onFailure"))

      let usual = "backupEvery: 6h, proveEvery: 24h, renew: true, defrag: {}, encrypt: [gzip], decrypt: [gzip, -d]"
      #expect(try await site.upkeep(usual, is: 0, "backup done", "proof done").isEmpty)
      let (first, journals) = (try site.snapshots, someone.journals)
      try await site.upkeep(usual, is: 0)
      #expect(try first.count == 1 && site.snapshots == first && someone.journals == journals)
      let timer = try await someone.quorate("upkeep", "timer", "--show")
      #expect(timer.output.contains(#""upkeep" "--file" "\#(someone.folder.path)/cluster.yaml""#))
      #expect(timer.output.contains("\nOnCalendar=*:0/15\n"), "\(timer.everything)")

      let gone = try await someone.quorate("upkeep", "timer", "--remove", "--on-calendar", "daily", "-v")
      #expect(gone.errorOutput.contains("no effect with --remove: --on-calendar, --verbose"), "\(gone.everything)")
      let prover = try await someone.quorate("snapshot", "timer", "--prove", "--show", "--connect-timeout", "5s")
      #expect(prover.status == 0 && prover.errorOutput.contains("no effect with --prove: --connect-timeout"))

      // The colleague's machine has no snapshot, so one is due there.
      try await site.succeed("upkeep", "off", "--reason", "it's $HOME")
      #expect(try await site.upkeep(usual, by: colleague, is: 2, "backup held", "proof held").isEmpty)
      #expect(try await colleague.quorate("upkeep").output.contains(": it's $HOME. To switch it on"))
      let beat = #"always: [{command: [sh, -c, 'echo $QUORATE_OUTCOME >told']}]"#
      #expect(try await site.upkeep(beat, is: 2) == "waiting\n")
      try #require(try await colleague.quorate("upkeep", "on").status == 0)

      try await laptop.forge(0, validity: site.ending)
      let often = "backupEvery: 1s, keep: {latest: 1}"
      try await site.upkeep(often + ", renew: true", is: 0, "backup done", "prune done", "renew done")
      try await site.succeed("certs", "check")
      let second = try site.snapshots
      // A snapshot's date has whole seconds.
      while try await !someone.quorate("upkeep", "--dry-run").output.contains("backup") {}
      try await site.upkeep(often, is: 0, "backup done", "prune done")
      // The proven one stays beside the latest.
      #expect(try site.snapshots.count == 2 && site.snapshots != second && site.snapshots.contains(first[0]))

      let (count, broken) = (
        try site.snapshots.count, "  snapshotStore: {plugin: folder, with: {address: told/store}}\n"
      )
      try await site.upkeep("backupEvery: 6h", also: broken, is: 1, "backup failed")
      #expect(try site.snapshots.count == count + 1)

      try await laptop.stop(0)
      #expect(try await site.upkeep(usual, is: 1).contains("quorate apply starts"))
    }
  }

  @Test(.long) func `Members are disturbed only while all serve, one task a run, and within the budget`() async throws {
    try await Laptop.scenario { laptop in
      let site = try await Site(laptop, also: "  controlPlane: [{name: cp0, address: 127.0.0.1, root: ./cp0}]")
      let (someone, policy) = (site.someone, "renew: true, defrag: {minimumMiB: 4}, retries: 1")
      try someone.write(site.configuration(policy), to: "cluster.yaml")
      try await someone.follow(.operation("upkeep"), replacing: ["upkeep timer": "upkeep timer --show"])
      let client = try someone.read("cp0/etc/kubernetes/pki/apiserver-etcd-client.crt")
      try await site.write(megabytes: 6, compacting: true)

      try await site.succeed("member", "pause", "infra2", "--yes")
      #expect(try await site.upkeep(policy, is: 2, "defrag held").isEmpty)
      try await site.succeed("member", "resume", "infra2", "--yes")
      try await laptop.stop(1)
      #expect(try await site.upkeep(policy, is: 1, "defrag held").contains("quorate apply starts it"))
      try await site.succeed("apply", "--yes")

      // Neither another run's lock nor the switch uses up the budget, even if it is thrown during the backup.
      let inner = #"[sh, -c, '"$0" upkeep >said 2>&1; echo $? >>said', \#(Repository.quorate)]"#
      let locking = "pipelines:\n  hold: [{run: {on: operator, command: \(inner)}}]\n"
      try someone.write(site.configuration(policy, also: locking), to: "cluster.yaml")
      try await site.succeed("run", "hold", "--yes")
      #expect(try someone.read("said").hasSuffix("\n75\n"))
      let switching = #"backupEvery: 1h, encrypt: [sh, -c, '"$0" upkeep off >&2; cat', \#(Repository.quorate)], "#
      try await site.upkeep(switching + policy, is: 75, "backup done", "defrag held")
      for member in 0..<3 { try FileManager.default.removeItem(atPath: laptop.quorateFolder(member) + "/upkeep.off") }

      try someone.write(site.configuration(policy), to: "cluster.yaml")
      let killed = try someone.start(["upkeep"])
      try #require(await killed.wrote("Give back unused space"))
      killed.signal(SIGKILL)
      _ = await killed.ended()
      let colleague = try Operator(at: .here)
      let told = try await site.upkeep("defrag: {minimumMiB: 4}, retries: 1", by: colleague, is: 1, "defrag held")
      #expect(told.hasPrefix("upkeep.gave-up: ") && told.contains("quorate upkeep on"))

      try await site.succeed("upkeep", "on")
      try await laptop.forge(0, validity: site.ending)
      try someone.write("", to: "cp0/etc/kubernetes/pki/apiserver-etcd-client.crt")
      try await site.upkeep(policy, is: 0, "renew done", "defrag later")
      #expect(try !["", client].contains(someone.read("cp0/etc/kubernetes/pki/apiserver-etcd-client.crt")))
      try await site.succeed("certs", "check")
      try await site.upkeep(policy, is: 0, "defrag done")
      try await site.upkeep(policy, is: 0)

      // No renewal helps certificates that end with their CA.
      let shortening = """
        pki=etc/kubernetes/pki/etcd
        openssl x509 -in infra0/$pki/ca.crt -signkey infra0/$pki/ca.key -days 10 -out short.crt
        for host in infra0 infra1 infra2 cp0; do cat short.crt >$host/$pki/ca.crt; done
        """
      try #require(try await someone.run("sh", "-ec", shortening).status == 0)
      try await laptop.forge(0, validity: site.ending)
      #expect(try await site.upkeep(policy, is: 1).contains("quorate certs rotate-ca"))
    }
  }

  @Test(.long) func `Room is made although the store is down, and an alarm is left to a person`() async throws {
    try await Laptop.scenario { laptop in
      let site = try await Site(laptop, also: #"  etcd: {extraArgs: {quota-backend-bytes: "16777216"}}"#)
      let someone = site.someone
      _ = try await someone.run("mkdir", "home/.aws")
      try someone.write(
        "[default]\naws_access_key_id = a\naws_secret_access_key = b\n", to: "home/.aws/credentials", mode: 0o600)
      let store =
        "  snapshotStore: {plugin: s3, with: {address: s3://backups/prod, "
        + "endpoint: \"http://127.0.0.1:\(LoopbackPorts.free()[0])\"}}\n"
      let policy = "backupEvery: 6h, keep: {latest: 5}, encrypt: [gzip], defrag: {quotaPercent: 50}"
      #expect(try await site.upkeep(policy, also: store, is: 1, "backup failed").hasPrefix("backup.unknown: "))
      #expect(try await site.upkeep(policy, also: store, is: 1).hasPrefix("backup.unknown: "))

      try await site.write(megabytes: 9, compacting: false)
      try await site.upkeep(policy, also: store, is: 1, "backup failed", "defrag done")
      #expect(try site.snapshots.count == 2 && site.snapshots.allSatisfy { !$0.hasSuffix(".db") })
      #expect(try await laptop.etcdctl(0, ["get", "big", "--rev=2"]).errorOutput.contains("compacted"))

      try await site.write(megabytes: 18, compacting: false)
      let told = try await site.upkeep(policy, is: 1, "defrag held")
      #expect(told.hasPrefix("etcd.alarm: quorate alarms"))
    }
  }

  @Test(.long) func `A fleet's clusters take turns, up to the first failure`() async throws {
    try await Laptop.scenario(members: 1) { laptop in
      let site = try await Site(laptop)
      let someone = site.someone
      _ = try await someone.run("mkdir", "clusters")
      func add(_ name: String, encrypting: String = "cat") throws {
        let script =
          "echo \(name) >>\(someone.folder.path)/turns; \(encrypting); echo end >>\(someone.folder.path)/turns"
        let store = "  snapshotStore: {plugin: folder, with: {address: \(someone.folder.path)/\(name)}}\n"
        try someone.write(
          site.configuration("backupEvery: 1h, encrypt: [sh, -c, '\(script)']", also: store),
          to: "clusters/\(name).yaml")
      }
      try add("a")
      try add("b", encrypting: "exit 3")
      try add("c")
      try someone.write("spec: [", to: "clusters/0.yaml")
      let dry = try await someone.quorate("fleet", "upkeep", "clusters", "--dry-run")
      #expect(dry.status == 78 && dry.output.contains("\n4 clusters: "), "\(dry.everything)")
      _ = try await someone.run("rm", "clusters/0.yaml")

      let stopped = try await someone.quorate("fleet", "upkeep", "clusters")
      #expect(stopped.status == 1 && stopped.errorOutput.contains("1 cluster had no turn"), "\(stopped.everything)")
      #expect(stopped.output.contains(#/\nclusters/b.yaml +failed +- +backup +-\nclusters/a.yaml +good +backup /#))
      #expect(try someone.read("turns") == "a\nend\nb\n" && !someone.read("clusters/told").isEmpty)

      let all = try await someone.quorate("fleet", "upkeep", "clusters", "--keep-going", "--textfile", "all.prom")
      #expect(all.status == 1 && all.output.hasSuffix("\n3 clusters: 1 failed, 2 good.\n"), "\(all.everything)")
      #expect(try someone.read("turns") == "a\nend\nb\nb\nc\nend\n")
      #expect(try someone.read("all.prom").contains(#"command="upkeep",file="clusters/b.yaml",environment=""} 1"#))

      try add("b")
      try await someone.follow(.operation("many-clusters", 1))
      #expect(try someone.read("turns").hasSuffix("c\nend\nb\nend\n"))
    }
  }
}

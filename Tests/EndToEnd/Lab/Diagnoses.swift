import Foundation
import Testing

extension OnTheLab {
  /// `doctor`, with faults that Tests/Lab/fault really makes.
  @Suite(.long) struct Diagnoses {
    private struct Named: Decodable {
      var code: String
      var hosts: [String]
      var symptoms: [Named]
    }

    private struct Verdict {
      var causes: [Named]
      var ending: Program.Ending
    }

    fileprivate static let login = [
      "--identity-file", Lab.cache + "/id_ed25519", "--with", "agent=false", "--with",
      "knownHosts=\(Lab.folder)/known_hosts",
    ]

    /// A cluster whose second member has a disk of its own.
    private func founded(_ file: ClusterFile = .lab()) async throws -> Operator {
      let someone = try await Lab.blank(file)
      try await Lab.call("fault", "host1", "own-disk")
      let apply = try await someone.quorate("apply", "--yes")
      try #require(apply.status == 0, "\(apply.everything)")
      return someone
    }

    private func diagnose(_ label: String, _ someone: Operator, _ arguments: [String] = []) async throws -> Verdict {
      let start = Date()
      let ending = try await someone.start(["doctor", "-o", "json"] + arguments).ended()
      let seconds = Date().timeIntervalSince(start)
      let causes = try ending.output.split(separator: "\n").filter { $0.contains(#""type":"cause""#) }
        .map { try JSONDecoder().decode(Named.self, from: Data($0.utf8)) }
      let named = causes.map { "\($0.code) \($0.hosts.joined(separator: ","))" }
      print("doctor: \(label): \(String(format: "%.1f", seconds)) s: \(named.joined(separator: "; "))")
      #expect(seconds <= 15, "\(label)")
      return Verdict(causes: causes, ending: ending)
    }

    /// Checks the first causes, each as its code without `doctor.`, and its hosts.
    @discardableResult
    private func expect(
      _ expected: String..., under faults: String..., by someone: Operator, _ arguments: [String] = []
    ) async throws -> Verdict {
      for fault in faults { _ = try await Lab.run([Lab.verb("fault")] + fault.split(separator: " ").map(String.init)) }
      let label = (faults.isEmpty ? expected : faults).joined(separator: " and ")
      let verdict = try await diagnose(label, someone, arguments)
      try await Lab.call("fault", "off")
      let named = verdict.causes.map { ([String($0.code.trimmingPrefix("doctor."))] + $0.hosts).joined(separator: " ") }
      #expect(Array(named.prefix(expected.count)) == expected, "\(label)\n\(verdict.ending.everything)")
      if !faults.isEmpty, arguments.isEmpty { try await awaitHealth(someone) }
      return verdict
    }

    /// The test's time limit bounds this.
    private func awaitHealth(_ someone: Operator) async throws {
      while try await someone.quorate("health").status != 0 { try Task.checkCancellation() }
    }

    private func load(_ arguments: String...) -> [String] {
      [Lab.verb("run"), "python3", Lab.verb("load.py")] + arguments
    }

    /// Does some work beside a writer, and returns the seconds that its slowest write took.
    private func slowestWrite(rate: Int, during work: () async throws -> Void) async throws -> Double {
      let writer = try Program(load("steady", "\(rate)"), in: Repository.folder, environment: Lab.variables)
      defer { writer.signal(SIGKILL) }
      try #require(await writer.wrote("writing"))
      try await work()
      writer.signal(SIGTERM)
      let ending = await writer.ended()
      return try #require(ending.output.split(whereSeparator: \.isWhitespace).last.flatMap { Double($0) }, "\(ending)")
    }

    @Test func `A fault of a disk, the network or a host is the first cause, with its host`() async throws {
      let someone = try await founded()
      try await someone.follow(.operation("find-out-why-it-is-slow"), replacing: ["doctor": "doctor || [ $? = 2 ]"])
      try await expect("slow-disk infra1", under: "host1 slow-disk", by: someone)
      let frozen = try await expect("stalled-disk infra1", under: "host1 frozen-disk", by: someone)
      #expect(frozen.ending.status == 1)
      try await expect("full-disk infra1", under: "host1 full-disk", by: someone)
      try await expect("busy-neighbour infra1", under: "host1 neighbour", by: someone)
      let far = try await expect("delay infra2", under: "host2 delay", by: someone)
      #expect(far.ending.status == 2)
      try await expect("processor infra0", under: "host0 hogs", by: someone)
      try await expect("processor infra2", under: "host2 cpu-limit", by: someone)
      try await expect("delay infra0", "slow-disk infra1", under: "host0 delay", "host1 slow-disk", by: someone)
      try await expect("loss infra2", under: "host2 loss", by: someone)
      try await expect("partition infra0", under: "host0 partition", by: someone)
      try await expect("suspended infra2", under: "host2 suspended", by: someone)
      let two = try await expect(
        "member-down infra0", "stalled-disk infra1", under: "host0 stopped", "host1 frozen-disk", by: someone)
      #expect(two.causes.flatMap(\.symptoms).contains { $0.code == "doctor.no-leader" }, "\(two.ending.everything)")
      try await Lab.call("power-cut", "host2")
      try await expect("host-down infra2", by: someone)
    }

    @Test func `What fills the database is named, and explains the alarm`() async throws {
      let someone = try await founded(
        .lab(also: ["etcd: {version: 3.5.16, extraArgs: {quota-backend-bytes: 67108864}}"]))
      func dropAll() async throws {
        let deleted = try await Lab.etcdctl(0, "del --prefix /registry/ -w json")
        let revision = try #require(deleted.firstMatch(of: /"revision":(\d+)/)).1
        _ = try await Lab.etcdctl(0, "compact --physical \(revision)")
        // etcd counts pages as free from the next commit on.
        _ = try await Lab.etcdctl(0, "put /registry/namespaces/shop kept")
      }
      _ = try await Lab.run(load("fill", "/registry/pods/shop/web-", "1000", "5000", "5000"))
      try await expect("no-compaction", by: someone)
      try await dropAll()
      _ = try await Lab.run(load("fill", "/registry/events/shop/web-", "8000", "8000", "700"))
      try await expect("event-flood", by: someone)
      try await dropAll()
      _ = try await Lab.run(load("fill", "/registry/configmaps/shop/prices-", "1", "200", "500000"))
      let full = try await expect("rewritten-object", by: someone)
      #expect(full.causes.first?.symptoms.contains { $0.code == "doctor.alarm" } == true, "\(full.ending.everything)")
      #expect(full.ending.output.contains("configmaps shop/prices-0") && full.ending.status == 1)
      // Under the alarm, etcd takes deletions and compactions, but no other write.
      let deleted = try await Lab.etcdctl(0, "del --prefix /registry/configmaps/ -w json")
      _ = try await Lab.etcdctl(0, "compact --physical \(try #require(deleted.firstMatch(of: /"revision":(\d+)/)).1)")
      _ = try await Lab.etcdctl(0, "del --prefix /registry/")
      try await expect("fragmentation infra0 infra1 infra2", by: someone)
    }

    @Test func `A client that lists much is named, and so is a member that ends during the watch`() async throws {
      let someone = try await Lab.founded(altering: true)
      _ = try await Lab.run(load("fill", "/registry/pods/shop/web-", "60000", "60000", "1500"))
      let reader = try Program(load("list", "/registry/pods/"), in: Repository.folder, environment: Lab.variables)
      defer { reader.signal(SIGKILL) }
      try #require(await reader.wrote("reading"))
      try await expect("large-reads infra0", by: someone, ["--no-snapshot", "--watch", "10s"])
      reader.signal(SIGKILL)

      for wrong in [["--html", "no/such.html"], ["--snapshot", "no-such.db"]] {
        let refused = try await someone.start(["doctor"] + wrong).ended()
        #expect(refused.status != 0 && !refused.everything.contains("Watch"), "\(refused.everything)")
      }

      let doctor = try someone.start(["doctor", "--watch", "15s", "--no-snapshot"])
      try #require(await doctor.wrote("Watch 3 hosts"))
      // The first reading is over when this has read the cluster too.
      _ = try await someone.quorate("health")
      try await Lab.call("fault", "host2", "stopped")
      let ending = await doctor.ended()
      try await Lab.call("fault", "off")
      #expect(ending.status == 1 && ending.output.contains("infra2: etcd ended during"), "\(ending.everything)")
    }

    @Test func `Twenty runs on a healthy cluster name no cause, and writes do not wait for them`() async throws {
      let someone = try await Lab.founded(altering: true)
      func tenRuns(_ label: String) async throws {
        for _ in 1...10 {
          let verdict = try await diagnose(label, someone)
          #expect(verdict.causes.isEmpty && verdict.ending.status == 0, "\(verdict.ending.everything)")
        }
      }
      try await tenRuns("idle")
      // With this much, each run reads a snapshot too.
      _ = try await Lab.run(load("fill", "/registry/pods/shop/web-", "5000", "5000", "4000"))
      let slowest = try await slowestWrite(rate: 100) { try await tenRuns("busy") }
      print("doctor: the slowest write beside ten runs took \(slowest) s")
      // `make bench` holds it against 0.1 s, on an idle machine.
      #expect(slowest < 1)
    }

    @Test func `Without a configuration, members are read as kubespray makes them`() async throws {
      let someone = try await Lab.blank()
      try FileManager.default.removeItem(at: someone.folder.appending(path: "cluster.yaml"))
      try await Adoption().foundUnits()
      let logins = Lab.hosts.map { "ubuntu@\($0.address)" }
      let before = try await Lab.hosts[1].fingerprint()
      let typed = try await someone.follow(
        .operation("find-out-why-it-is-slow", 1),
        replacing: [
          "ubuntu@10.0.0.6 ubuntu@10.0.0.7 ubuntu@10.0.0.8": (logins + Self.login).joined(separator: " ")
            + " || [ $? = 2 ]"
        ])
      #expect(typed.output.matches(of: /etcd\d +(leader|follower) +3\.4\.23 +</).count == 3, "\(typed.everything)")
      #expect(!typed.output.contains(/unknown: (etcd's|alarms|round|packet|the members)/), "\(typed.everything)")
      #expect(try await Lab.hosts[1].fingerprint() == before)
      try await expect("partition etcd3", under: "host2 partition", by: someone, logins + Self.login)
      let one = try await diagnose("one host of three", someone, logins.prefix(1) + Self.login)
      #expect(one.ending.output.contains("the members etcd2, etcd3: their hosts"), "\(one.ending.everything)")
      try await Lab.call("power-cut", "host1")
      try await expect("host-down etcd2", by: someone, logins + Self.login)
    }
  }

  /// `doctor` on a control plane that Quorate did not make.
  @Suite(.long, .needsNodes) struct KubernetesDiagnosed {
    @Test func `Without a configuration, kubeadm's stacked etcd is read`() async throws {
      let someone = try await Lab.blank()
      try await Lab.call("control-plane", "--stacked", "cp0")
      let ending = try await someone.start(["doctor", "ubuntu@\(Lab.nodes[0].address)"] + Diagnoses.login).ended()
      #expect(ending.output.contains(/cp0 +leader +3\.\d+\.\d+ +</), "\(ending.everything)")
      #expect(!ending.output.contains(/error:|unknown: (etcd's|alarms)/), "\(ending.everything)")
    }
  }
}

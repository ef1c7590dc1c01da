import Foundation
import Synchronization
import Testing

@testable import QuorateBundle

/// Each verb runs by command on one real cluster, and by library on its twin.
@Suite(.timeLimit(.minutes(10))) struct ParityTests {
  private typealias Call = @Sendable (inout ManagedCluster, LocalCluster) async throws -> Any?

  /// What can be compared between two clusters.
  private struct Outcome: Equatable {
    /// The stages that were planned, each with its hosts.
    var planned: Set<String> = []
    /// The stages that were carried out.
    var executed: [String] = []
    var errors: Set<String> = []
    var status: Int32 = 0
  }

  private struct Row: Sendable {
    var words: String
    /// The code of the refusal; nil: it succeeds.
    var refusal: String?
    var call: Call

    init(_ words: String, refusal: String? = nil, _ call: @escaping Call) {
      (self.words, self.refusal, self.call) = (words, refusal, call)
    }
  }

  /// `!` stands for the options that confirm a change.
  private static let rows: [Row] = [
    Row("snapshot save", refusal: "cluster.not-founded") { cluster, _ in try await cluster.saveSnapshot() },
    Row("run nothing !", refusal: "usage.unknown-name") { cluster, _ in try cluster.selection(of: "nothing") },
    Row("apply !") { cluster, _ in try await cluster.apply() },
    Row("apply !") { cluster, _ in try await cluster.apply() },
    Row("plan --out saved.json") { cluster, local in
      try cluster.saving(try await cluster.preview().plan).write(to: local.path("saved.json"))
    },
    Row("apply --plan saved.json --yes") { _, local in
      try await ManagedCluster(try SavedPlan.read(local.path("saved.json"))).apply()
    },
    Row("health") { cluster, _ in try #require(try await cluster.report().isHealthy) },
    Row("diff") { cluster, _ in try #require(try await cluster.drift().drift.isEmpty) },
    Row("verify") { cluster, _ in try #require(try await cluster.verifyFiles().isRight) },
    Row("alarms") { cluster, _ in try #require(try await cluster.alarms().alarms.isEmpty) },
    Row("alarms disarm !") { cluster, _ in try await cluster.perform(.disarm) },
    Row("certs check") { cluster, _ in try #require(try await !cluster.checkCertificates().findings.hasErrors) },
    Row("certs renew all !") { cluster, _ in try await cluster.perform(.renew(RenewalRequest(isUnconditional: true))) },
    Row("certs rotate-ca !") { cluster, _ in try await cluster.perform(.rotateCA(RotationRequest())) },
    Row("export kubeadm") { cluster, _ in try await cluster.externalEtcd() },
    Row("export certs --to pki") { try await $0.exportCertificates(toFolder: $1.path("pki")) },
    Row("images list") { cluster, _ in try await cluster.images() },
    Row("images load no.tar", refusal: "images") { try await $0.loadImages(from: $1.path("no.tar")) },
    Row("adopt 127.0.0.1:1 -f adopted.yaml", refusal: "transport") { _, _ in
      try await ManagedCluster(logins: [HostEndpoint(host: "127.0.0.1", port: 1)]).adopt()
    },
    Row("health --can-stop infra0", refusal: "gate.closed") { cluster, _ in try await cluster.checkCanStop("infra0") },
    Row("roll --yes -- true", refusal: "gate.closed") { cluster, _ in
      try await cluster.perform(.roll(RollRequest(command: ["true"])))
    },
    Row("migrate !", refusal: "migrate.not-described") { cluster, _ in try await cluster.migrate() },
    Row("unlock") { cluster, _ in try await cluster.unlock() },
    Row("defrag !") { cluster, _ in try await cluster.perform(.defragment([], compacting: false)) },
    Row("upgrade --to 3.7.0 !", refusal: "upgrade") { cluster, _ in try await cluster.upgrade(to: Version(3, 7, 0)) },
    Row("snapshot prove", refusal: "snapshot.none") { cluster, _ in try await cluster.proveLatestSnapshot() },
    Row("snapshot save store/") { try await $0.saveSnapshot(store: $1.path("store")) },
    Row("snapshot save a.db") { try await $0.saveSnapshot(to: $1.path("a.db")) },
    Row("snapshot list") { cluster, _ in try #require(try await cluster.listSnapshots().snapshots.first).address },
    Row("snapshot status a.db") { try await $0.checkSnapshot(SnapshotReference($1.path("a.db"))) },
    Row("snapshot prove") { cluster, _ in try await cluster.proveLatestSnapshot() },
    Row("snapshot diff a.db") { try await $0.compareSnapshots($1.path("a.db")) },
    Row("snapshot prune --keep 1 --yes") { cluster, _ in
      cluster.approve = { !$0.prunedSnapshots.isEmpty }
      return try await cluster.pruneSnapshots(keeping: .init(latest: 1))
    },
    Row("restore a.db --namespace shop !", refusal: "restore.nothing-selected") {
      try await $0.restoreObjects(namespaces: ["shop"], from: SnapshotReference($1.path("a.db")))
    },
    Row("restore a.db !", refusal: "run.not-confirmed") {
      try await $0.restore(from: SnapshotReference($1.path("a.db")))
    },
    Row("restore --from-member --cluster trial", refusal: "restore.quorum") { cluster, _ in
      try await cluster.restore(fromMember: nil)
    },
    Row("restore a.db --cluster trial !") { cluster, local in
      cluster.approve = { $0.risks.losesData && $0.risks.causesDowntime }
      return try await cluster.restore(from: SnapshotReference(local.path("a.db")))
    },
    Row("member pause infra9 !", refusal: "usage.host") { cluster, _ in
      try await cluster.perform(.pauseMember("infra9"))
    },
    Row("member rebuild infra0 !") { cluster, _ in
      try await cluster.perform(.rebuildMember(RebuildRequest(host: "infra0")))
    },
    Row("member add infra1=127.0.0.1 --entry ENTRY !") { cluster, local in
      cluster.approve = { $0.risks.changesMembers && !$0.risks.losesData }
      try await cluster.addMembers([
        try #require(NewMember(name: "infra1", address: .loopbackV4, entry: local.entry(1)))
      ])
      return try #require(cluster.spec.hosts.count == 2)
    },
    Row("member move-leader infra1 !") { cluster, _ in try await cluster.perform(.moveLeader(to: "infra1")) },
    Row("member replace infra1 infra2=127.0.0.1 --entry OTHER !") { cluster, local in
      let new = try #require(NewMember(name: "infra2", address: .loopbackV4, entry: local.entry(2)))
      return try await cluster.replaceMember("infra1", with: new)
    },
    Row("member remove infra2 !") { cluster, _ in try await cluster.removeMembers(["infra2"]) },
    Row("member replace infra0 infra1=127.0.0.1 !", refusal: "usage.only-member") { cluster, _ in
      try await cluster.replaceMember(
        "infra0", with: try #require(NewMember(name: "infra1", address: .loopbackV4, entry: nil)))
    },
    Row("member pause infra0 !") { cluster, _ in try await cluster.perform(.pauseMember("infra0")) },
    Row("member resume infra0 !") { cluster, _ in try await cluster.perform(.resumeMember("infra0")) },
    Row("reset --delete-data trial --no-backup", refusal: "run.not-confirmed") { cluster, _ in
      try await cluster.perform(.reset(ResetRequest(deletesData: true)))
    },
    Row("reset !") { cluster, _ in try await cluster.perform(.reset(ResetRequest())) },
  ]

  @Test func `Every verb has the same plan and the same result by command and by library`() async throws {
    try await LocalCluster.with { first in
      try await LocalCluster.with { second in
        for local in [first, second] {
          try FileManager.default.createDirectory(atPath: local.path("store"), withIntermediateDirectories: false)
        }
        for row in Self.rows {
          async let library = byLibrary(row, on: second)
          let (command, said) = try await byCommand(row, on: first)
          let (twin, problem) = try await library
          try #require(command == twin, "\(row.words)\n\(said)\n\(problem)")
          let isAsExpected = row.refusal.map { code in command.errors.contains { $0.hasPrefix(code) } }
          try #require(isAsExpected ?? (command.status == 0), "\(row.words)\n\(said)")
        }
      }
    }
  }

  private struct Line: Decodable {
    var type: String
    var stage, host, severity, code: String?
  }

  private func byCommand(_ row: Row, on local: LocalCluster) async throws -> (Outcome, String) {
    let entries: [Substring: String] = ["ENTRY": local.entry(1), "OTHER": local.entry(2)]
    let words = row.words.split(separator: " ").flatMap { word in
      word == "!" ? ["--yes", "--accept-downtime", "--no-backup"] : [entries[word] ?? String(word)]
    }
    let options = words.prefix { $0 != "--" }
    let result = await local.run([LocalCluster.quorate] + options + ["-o", "json"] + words.dropFirst(options.count))
    var outcome = Outcome(status: -1)
    if case .ended(.exited(let status)) = result.ending { outcome.status = Int32(status) }
    for bytes in result.output.split(separator: 10) {
      let line = try JSONDecoder().decode(Line.self, from: Data(bytes))
      if line.type == "planned" { outcome.planned.insert("\(line.stage ?? "") \(line.host ?? "")") }
      if line.type == "stage-finished" { outcome.executed = (outcome.executed + [line.stage ?? ""]).sorted() }
      if line.severity == "error" { outcome.errors.insert(line.code ?? "") }
    }
    return (outcome, String(decoding: result.errorOutput, as: UTF8.self))
  }

  private func byLibrary(_ row: Row, on local: LocalCluster) async throws -> (Outcome, String) {
    let outcome = Mutex(Outcome())
    var cluster = try local.managed()
    (cluster.acceptsDowntime, cluster.takesSnapshots) = (row.words.hasSuffix("!"), false)
    cluster.onEvent = { event in
      outcome.withLock { outcome in
        for stage in event.plan?.stages ?? [] {
          outcome.planned.formUnion(stage.hosts.filter { !$0.steps.isEmpty }.map { "\(stage.id.rawValue) \($0.host)" })
        }
        if case .stageFinished(let id, _, _)? = event.runEvent {
          outcome.executed = (outcome.executed + [id.rawValue]).sorted()
        }
      }
    }
    do { _ = try await row.call(&cluster, local) } catch let problem as ClusterProblem {
      var failed = outcome.withLock(\.self)
      failed.errors = Set(problem.findings.filter { $0.severity == .error }.map(\.code))
      failed.status = [.usage: 64, .unreachable: 69, .configuration: 78][problem.cause] ?? 1
      return (failed, problem.description)
    }
    return (outcome.withLock(\.self), "")
  }
}

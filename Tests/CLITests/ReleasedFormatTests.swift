import Foundation
import QuorateBackups
import QuorateConfiguration
import QuorateCore
import QuoratePluginDirectory
import QuorateTesting
import Testing

@testable import QuorateBundle
@testable import quorate

/// What earlier programs stored can still be opened. `Tests/Released` has files that they wrote (its README says how).
@Suite struct ReleasedFormatTests {
  static let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../Released").standardized
  private static let store = folder.appending(path: "c080bfc2/snapshots").path

  private func bytes(_ name: String) throws -> [UInt8] {
    Array(try Data(contentsOf: Self.folder.appending(path: name)))
  }

  private func configuration(_ environment: String?) throws -> LoadedConfiguration {
    ConfigurationLoader(plugins: BundledPlugins.all.map(\.descriptor), workingFolder: "/srv/format1", homeFolder: nil)
      .load(file: "cluster.yaml", bytes: try bytes("cluster.yaml"), environment: environment)
  }

  @Test func `A configuration of format 1 opens and keeps its meaning`() throws {
    let loaded = try configuration(nil)
    let spec = try #require(loaded.spec, "\(loaded.findings)")
    #expect(loaded.findings.isEmpty, "\(loaded.findings)")
    #expect(spec.name == "format1" && spec.kubernetesVersion == Version(1, 20, 2))
    #expect(spec.etcdVersion == Version(3, 4, 23))
    #expect(spec.hosts.map(\.clientURL) == (6...8).map { "https://10.0.0.\($0):2379" })
    #expect(spec.hosts[0].serverSANs == ["etcd.example.com"] && spec.hosts[0].peerSANs == ["etcd.example.com"])
    #expect(
      spec.extraArguments == [
        EtcdArgument(name: "quota-backend-bytes", value: "2147483648"),
        EtcdArgument(name: "auto-compaction-retention", value: "8h"),
      ])
    #expect(spec.authority.validitySeconds == 87_600 * 3600 && spec.certificates.validitySeconds == 8_760 * 3600)
    #expect(loaded.pipelines.map(\.name) == ["by-night"])
  }

  @Test func `A saved plan of format 1 opens completely, for the hosts of its configuration`() throws {
    let saved = try SavedPlan.read(Self.folder.appending(path: "plan.json").path)
    #expect(saved.plan.goal == .bootstrap && saved.baseFolder == "/srv/format1")
    #expect(saved.plan.stages.map(\.id) == [.service, .files, .founding, .hardening])
    #expect(saved.plan.stages.flatMap(\.certificates).count == 12)
    #expect(saved.plan.stages.allSatisfy { $0.hosts.map(\.host) == ["infra0", "infra1", "infra2"] })
    #expect(saved.plan.spec.hosts == (try configuration("laptop").spec?.hosts))
    // A plan that is written today can be read again, and nothing from the old file is lost.
    let again = try JSONDecoder().decode(SavedPlan.self, from: JSONEncoder().encode(saved))
    #expect(again.plan == saved.plan)
  }

  @Test func `A plugin lock file of format 1 opens`() throws {
    let (lock, findings) = PluginLock.read(file: "quorate.lock", bytes: try bytes("quorate.lock"))
    #expect(findings.isEmpty, "\(findings)")
    #expect(lock?.plugins["cfssl"]?.version == "1.0.0")
    #expect(lock?.plugins["cfssl"]?.files["x86_64"]?.hasPrefix("4a468324ae55") == true)
  }

  @Test func `A snapshot of format 1 is complete, and its record describes it`() async throws {
    let checked = try await SnapshotInput(path: Self.folder.appending(path: "snapshot.db").path, through: nil)
      .check()
    #expect(checked.contents.revision == 5 && checked.contents.keys == 10)
    let record = try #require(checked.record)
    #expect(record.cluster == "format1" && record.clusterID == "296091ab234fc0dd" && record.member == "infra1")
    #expect(record.isCurrent && record.etcdVersion == "3.4.23")
  }

  @Test func `A journal of format 1 is in the list of runs`() async throws {
    let home = FileManager.default.temporaryDirectory.appending(path: "quorate-released-\(UUID().uuidString)")
    defer { try? FileManager.default.removeItem(at: home) }
    let runs = home.appending(path: "quorate/runs")
    try FileManager.default.createDirectory(at: runs, withIntermediateDirectories: true)
    let name = "20261220T024424Z-15018-format1.jsonl"
    try FileManager.default.copyItem(at: Self.folder.appending(path: name), to: runs.appending(path: name))
    let list = await LocalProgram.run([
      "env", "XDG_STATE_HOME=\(home.path)", CommandTests.binary, "runs", "--output", "json",
    ])
    #expect(list.status == 0, "\(list.errorText)")
    #expect(list.text.contains(#""command":"certs renew","cluster":"format1""#), "\(list.text)")
    #expect(list.text.contains(#""status":0"#))
  }

  @Test func `A host's files of format 1 are read`() throws {
    let record = try #require(MemberRecord(json: try bytes("host/member.json")))
    #expect(record.cluster == "format1" && record.member == "infra0" && record.token == "format1-c8b466d3")
    #expect(record.clusterID == "296091ab234fc0dd" && record.memberID == "504175cac0490b35")
    #expect(record.serviceManager == "process" && record.validitySeconds == 31_536_000)
    #expect(record.madeFolders?.count == 6)
    let unit = try #require(MemberUnit(text: String(decoding: try bytes("host/member.unit"), as: UTF8.self)))
    #expect(unit.name == "infra0" && unit.dataFolder == "/srv/format1/infra0/var/lib/etcd")
    #expect(unit.arguments.count == 21 && unit.arguments.contains("--initial-cluster-state=existing"))
  }

  @Test func `Snapshots of c080bfc2 are complete, plain or compressed, and their records describe them`() async throws {
    let plain = try await SnapshotInput(path: Self.store + "/demo-20261226T164453Z.db").check()
    #expect(plain.contents.revision == 5 && plain.record?.clusterID == "2fc1cadfcd715668")
    let packed = try await SnapshotInput(path: Self.store + "/demo-20261226T164457Z.db.gzip", through: ["gzip", "-d"])
      .check()
    #expect(packed.contents.revision == 6 && packed.record?.through == "gzip" && packed.record?.storedBytes == 794)
  }

  @Test func `Snapshots of c080bfc2 count as their cluster's backups, and their proof holds`() async throws {
    var spec = try #require(try configuration("laptop").spec)
    spec.name = "demo"
    for (index, port) in [7180, 7280, 7380].enumerated() { spec.hosts[index].ports.peer = UInt16(port) }
    var place = SnapshotPlace(folder: Self.store)
    let now = try #require(Instant("2027-01-01T00:00:00Z"))
    place.archive.now = { now }
    let listed = try await place.snapshots(of: spec)
    try #require(listed.map(\.standing) == [.unproven, .good])
    #expect(listed[1].entry?.proof?.answer == SnapshotProof.Answer(revision: 5, keys: 1, hash: 0xF08_1052))
    let plan = try await SnapshotPruning(of: spec, in: place, by: SnapshotRetention()) { _ in }.plan(isDryRun: true)
    #expect(plan.verdicts.map(\.reasons) == [[.latest], [.proven]])
  }

  @Test func `A host's record of c080bfc2 is read, and written back unchanged`() throws {
    let json = try bytes("c080bfc2/member.json")
    let record = try #require(MemberRecord(json: json))
    #expect(record.cluster == "demo" && record.member == "infra0" && record.token == "demo-6c82aab9")
    #expect(record.clusterID == "2fc1cadfcd715668" && record.memberID == "1c783e1e2b6c7f35")
    #expect(record.json == json)
  }
}

import Foundation
import QuorateBundle
import Testing

/// Which clusters a fleet has, and how it looks at them. No host is reached: `FleetScenarios` has real clusters.
@Suite(.timeLimit(.minutes(5))) final class FleetTests: Sendable {
  private struct Report: JudgedReport {
    var verdict = ClusterVerdict.good
    var reasons: [Finding] = []
    var urgency = 0
  }

  private let folder = FileManager.default.temporaryDirectory.appending(path: "quorate-fleet-\(UUID().uuidString)")

  deinit { try? FileManager.default.removeItem(at: folder) }

  private static func cluster(_ name: String, hosts: String = "hosts: [{name: a, address: 127.0.0.1}]") -> String {
    """
    apiVersion: quorate/v1
    kind: EtcdCluster
    metadata: {name: \(name)}
    spec:
      kubernetesVersion: v1.20.2
      \(hosts)

    """
  }

  private func write(_ files: [String: String]) throws {
    for (name, text) in files {
      let file = folder.appending(path: name)
      try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
      try Data(text.utf8).write(to: file)
    }
  }

  /// Each entry as `FILE:ENVIRONMENT NAME`, with `!` as the name if it cannot be used.
  private func entries(_ paths: String..., environments: Fleet.Environments = .named([])) -> [String] {
    Fleet(paths: paths.map { folder.path + "/" + $0 }, environments: environments).entries.map { entry in
      entry.file.dropFirst(folder.path.count + 1) + (entry.environment.map { ":\($0)" } ?? "") + " \(entry.name ?? "!")"
    }
  }

  private func fleet(of names: [String]) throws -> Fleet {
    for name in names { try write(["\(name).yaml": Self.cluster(name)]) }
    return Fleet(paths: names.map { "\(folder.path)/\($0).yaml" })
  }

  @Test func `A folder stands for its YAML files and the clusters below it, broken ones included`() throws {
    try write([
      "all/a.yaml": Self.cluster("a"), "all/b.yml": Self.cluster("b"), "all/empty.yaml": "", "all/torn.yaml": "a: [",
      "all/typo.yaml": Self.cluster("t").replacing("quorate/v1", with: "quorat/v1"),
      "all/kubeadm.yaml": "apiVersion: kubeadm.k8s.io/v1beta3\n", "all/notes.txt": "", "all/.old.yaml": "",
      "all/eu/prod/cluster.yaml": Self.cluster("prod"), "all/eu/prod/inventory.yaml": "all: {}",
      "all/eu/prod/old/cluster.yaml": Self.cluster("old"),
    ])
    try FileManager.default.createSymbolicLink(atPath: folder.path + "/all/eu/up", withDestinationPath: "..")
    #expect(
      entries("all") == [
        "all/a.yaml a", "all/b.yml b", "all/empty.yaml !", "all/eu/prod/cluster.yaml prod", "all/torn.yaml !",
        "all/typo.yaml !",
      ])
  }

  @Test func `A file counts once however it is named, and a path without a cluster gets a row`() throws {
    try write(["all/a.yaml": Self.cluster("a"), "none/notes.txt": ""])
    #expect(
      entries("all/a.yaml", "all/", "none/../all/a.yaml", "none", "gone.yaml") == [
        "all/a.yaml a", "none !", "gone.yaml !",
      ])
  }

  @Test func `A file without an environment is a cluster only if it has hosts of its own`() throws {
    let lab = "  lab: {metadata: {name: lab}, hosts: [{name: a, address: 127.0.0.2}]}\n"
    try write([
      "own.yaml": Self.cluster("own") + "environments:\n" + lab,
      "part.yaml": Self.cluster("part", hosts: "") + "environments:\n" + lab,
      "wrong.yaml": Self.cluster(
        "wrong", hosts: "hosts: [{name: a, address: 127.0.0.1}, {name: b, address: 127.0.0.1}]")
        + "environments:\n  lab: {replace: [hosts], hosts: [{name: b, address: 127.0.0.2}]}\n",
      "plain.yaml": Self.cluster("plain"), "same.yaml": Self.cluster("same") + "environments:\n  prod:\n" + lab,
    ])
    #expect(
      entries("", environments: .all) == [
        "own.yaml own", "own.yaml:lab lab", "part.yaml:lab lab", "plain.yaml plain", "same.yaml:prod same",
        "same.yaml:lab lab", "wrong.yaml !", "wrong.yaml:lab wrong",
      ])
    #expect(
      entries("own.yaml", "plain.yaml", environments: .named(["lab", "lab"])) == [
        "own.yaml:lab lab", "plain.yaml:lab !",
      ])
  }

  @Test func `A known fault comes first, then what is unknown, then what is due`() async throws {
    let reports = [
      "good": Report(), "due": Report(verdict: .due), "urgent": Report(verdict: .due, urgency: 1), "fine": Report(),
      "silent": Report(verdict: .incomplete(.unreachable)), "down": Report(verdict: .broken),
    ]
    var fleet = try fleet(of: ["good", "due", "urgent", "fine", "silent", "throws", "down"])
    fleet.entries += Fleet(paths: [folder.path + "/gone.yaml"]).entries
    let rows = await fleet.look { cluster in
      guard let report = reports[cluster.spec.name] else { throw RunFailure(code: "test.no", what: "no", why: "") }
      return report
    }
    #expect(rows.map(\.entry.name) == ["down", "throws", "silent", nil, "urgent", "due", "good", "fine"])
    #expect(rows[1].reasons.first?.code == "test.no")
  }

  @Test func `Changes go on after a cluster that waits, and after a failure only if asked to`() async throws {
    let verdicts: [String: ClusterVerdict] = ["due": .due, "locked": .incomplete(.waiting), "down": .broken]
    let fleet = try fleet(of: ["good", "due", "locked", "down", "last"])
    func names(keepsGoing: Bool) async -> [String?] {
      await fleet.change(keepsGoing: keepsGoing) { Report(verdict: verdicts[$0.spec.name] ?? .good) }.map(\.entry.name)
    }
    #expect(await names(keepsGoing: false) == ["down", "locked", "due", "good"])
    #expect(await names(keepsGoing: true) == ["down", "locked", "due", "good", "last"])
  }

  @Test func `No more clusters than the limit are looked at at once, and cancelling starts no others`() async throws {
    var limited = try fleet(of: ["a", "b", "c", "d", "e", "f"])
    limited.parallelism = 3
    let (begun, begin) = AsyncStream<String>.makeStream()
    let look = Task { [limited] in
      defer { begin.finish() }
      return await limited.look { cluster in
        begin.yield(cluster.spec.name)
        // All but the first last until they are cancelled, and then return a report, as real looks can.
        if cluster.spec.name != "a" { for await _ in AsyncStream(Never.self, { _ in }) {} }
        return Report()
      }
    }
    var names: Set<String> = []
    for await name in begun {
      names.insert(name)
      if names.count == 4 { look.cancel() }
    }
    #expect(names == ["a", "b", "c", "d"])
    #expect(await look.value.map(\.verdict) == Array(repeating: .incomplete(.interrupted), count: 5) + [.good])
  }
}

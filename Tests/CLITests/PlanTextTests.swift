import QuorateBundle
import Testing

@testable import quorate

/// What a plan shows its reader.
@Suite struct PlanTextTests {
  private let folder = Step.makeFolder(path: "/etc/kubernetes", mode: 0o755, owner: nil)
  private let key = Step.makeFolder(path: "/etc/kubernetes/pki", mode: 0o700, owner: nil)

  private func start(_ host: String) -> Step { .execute(HostCommand(["true"], summary: "start member \(host)")) }

  private func wait(_ host: HostSpec) -> Step {
    .awaitServed(endpoint: host.clientEndpoint, certificate: host.layout.path("/etc/server.crt"))
  }

  /// The lines between the heading and the summary of a plan with these steps on infra0, infra1 and so on.
  private func lines(
    roots: [String?] = [nil, nil, nil], each: Bool = false, _ steps: (HostSpec) -> [Step]
  ) throws -> [String] {
    let hosts = try roots.enumerated().map { index, root in
      HostSpec(name: "infra\(index)", address: try #require(IPAddress("10.0.0.\(6 + index)")), root: root)
    }
    let parts = hosts.map { HostSteps(host: $0.name, steps: steps($0)) }.filter { !$0.steps.isEmpty }
    let plan = Plan(
      goal: .bootstrap,
      spec: ClusterSpec(
        name: "prod", kubernetesVersion: nil, hosts: hosts, transport: PluginChoice("ssh"), issuer: PluginChoice("csr"),
        serviceManager: PluginChoice("process"), manifestWriter: PluginChoice("unit-file")),
      token: "prod-1", madeAt: Instant(secondsSinceEpoch: 0), authority: .new,
      stages: [Stage(id: .files, after: [], rollout: .together, hosts: parts)], findings: [],
      alreadyRight: ["infra1": ["/a"], "infra2": ["/a", "/b"]])
    let text = PlanText(plan: plan, console: Console(format: .text), showsDifferences: false, showsEachHost: each)
    return Array(text.lines().dropFirst(2).dropLast(4))
  }

  @Test func `Hosts that get the same changes are shown together`() throws {
    #expect(
      try lines { [folder, key, start($0.name), wait($0)] } == [
        "infra0, infra1, infra2  10.0.0.6, 10.0.0.7, 10.0.0.8  (3 files are correct)",
        "  files      + /etc/kubernetes/  mode 0755", "             + /etc/kubernetes/pki/  mode 0700",
        "             > start the member", "             > confirm that port 2379 presents /etc/server.crt",
      ])
  }

  @Test func `What is installed is shown once, with its size and where it comes from`() throws {
    let kubelet = Step.install(.init(name: "kubelet", version: "v1.33.4", bytes: 77_600_000, origin: "dl.k8s.io"))
    let runtime = Step.install(.init(name: "containerd", version: "", origin: "Debian's packages"))
    #expect(
      try lines { _ in [kubelet, runtime] } == [
        "infra0, infra1, infra2  10.0.0.6, 10.0.0.7, 10.0.0.8  (3 files are correct)",
        "  files      + kubelet v1.33.4  74 MiB, from dl.k8s.io", "             + containerd  from Debian's packages",
      ])
  }

  @Test func `A program that is installed is shown by its sum, not as something that the run makes`() {
    let sum = String(repeating: "0a", count: 32)
    let file = DesiredFile(path: "/usr/local/bin/kubelet", mode: 0o755, content: .slot("program:\(sum)"))
    #expect(ContentDifference(FileChange(file: file, seen: .absent)).lines == ["(the file with the SHA-256 \(sum))"])
  }

  @Test func `What only one of several hosts gets is shown with its name`() throws {
    #expect(
      try lines { [folder] + ($0.name == "infra1" ? [key] : []) + [start($0.name), wait($0)] } == [
        "infra0, infra1, infra2  10.0.0.6, 10.0.0.7, 10.0.0.8  (3 files are correct)",
        "  files      + /etc/kubernetes/  mode 0755",
        "             + /etc/kubernetes/pki/  mode 0700 (infra1 only)",
        "             > start the member", "             > confirm that port 2379 presents /etc/server.crt",
      ])
  }

  @Test func `Hosts that get other changes are shown separately`() throws {
    #expect(
      try lines { $0.name == "infra1" ? [start("infra1")] : $0.name == "infra0" ? [folder, key] : [] } == [
        "infra0  10.0.0.6", "  files      + /etc/kubernetes/  mode 0755",
        "             + /etc/kubernetes/pki/  mode 0700", "",
        "infra1  10.0.0.7  (1 file is correct)", "  files      > start member infra1", "",
        "infra2  10.0.0.8  no change (2 files are correct)",
      ])
  }

  @Test func `Each host is shown separately on request`() throws {
    let lines = try lines(each: true) { [start($0.name)] }
    #expect(lines.filter { $0.contains("start member infra") }.count == 3)
  }

  @Test func `Hosts that are folders of one machine get the same changes below their roots`() throws {
    let lines = try lines(roots: ["/demo/a", "/demo/b"]) { host in
      [.makeFolder(path: host.layout.path("/etc"), mode: 0o755, owner: nil)]
    }
    #expect(lines.first?.hasPrefix("infra0, infra1  10.0.0.6, 10.0.0.7, below each host's root") == true)
    #expect(lines.dropFirst().first == "  files      + /etc/  mode 0755")
  }
}

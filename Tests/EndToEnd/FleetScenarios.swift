import Foundation
import QuorateContracts
import QuorateTesting
import Testing

/// `quorate fleet`, with real members on this machine and hosts that never answer.
@Suite(.timeLimit(.minutes(10))) struct FleetScenarios {
  /// A port that takes connections and says nothing.
  private final class SilentHost: Sendable {
    private let port = LoopbackPorts.free()[0]
    private let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)

    init() throws {
      var address = sockaddr_in()
      (address.sin_family, address.sin_port) = (sa_family_t(AF_INET), port.bigEndian)
      address.sin_addr.s_addr = in_addr_t(0x7F00_0001).bigEndian
      let bound = withUnsafePointer(to: &address) {
        $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
          bind(listener, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
        }
      }
      try #require(bound == 0 && listen(listener, 64) == 0)
    }

    deinit { close(listener) }

    func configuration(_ name: String) -> String {
      ClusterFile(
        name: name, hosts: ["{name: infra0, address: 127.0.0.1, ssh: {port: \(port)}}"],
        spec: ["transport: {plugin: ssh, with: {agent: false}}"]
      ).text
    }

    /// Whether someone connects within two minutes.
    func isCalled() async -> Bool {
      let ready: Int32? = await DetachedThread.value { [listener] in
        var waiting = pollfd(fd: listener, events: Int16(POLLIN), revents: 0)
        return poll(&waiting, 1, 120_000)
      }
      return ready == 1
    }
  }

  private func objects(_ type: String, in ending: Program.Ending) throws -> [NSDictionary] {
    try ending.output.split(separator: "\n").map { line in
      try #require(try JSONSerialization.jsonObject(with: Data(line.utf8)) as? NSDictionary)
    }.filter { $0["type"] as? String == type }
  }

  /// Runs a fleet's command, and for each row the command that it names, which must say the same.
  ///
  /// - Returns: Each row's file and exit status.
  private func rows(_ someone: Operator, _ words: String...) async throws -> [String] {
    let options = ["--connect-timeout", "0.2", "--output", "json"]
    let fleet = try await someone.start(["fleet"] + words + ["clusters"] + options).ended()
    let rows = try objects("cluster", in: fleet)
    #expect(rows.first?["exitStatus"] as? Int == Int(fleet.status), "\(fleet.everything)")
    for row in rows {
      let details = try #require(row["details"] as? String)
      let single = try await someone.start(details.split(separator: " ").dropFirst().map(String.init) + options).ended()
      #expect(row["exitStatus"] as? Int == Int(single.status), "\(details)\n\(single.everything)")
      #expect(try objects("summary", in: single).last == row["summary"] as? NSDictionary, "\(details)")
      let codes = try objects("diagnostic", in: single).compactMap { $0["code"] as? String }
      #expect((row["findings"] as? [NSDictionary])?.compactMap { $0["code"] as? String }.sorted() == codes.sorted())
    }
    return rows.map {
      "\(($0["file"] as? String ?? "").dropFirst("clusters/".count)) \($0["exitStatus"] as? Int ?? -1)"
    }
  }

  @Test(.long) func `Each row says what the single command says, and the worst comes first`() async throws {
    try await Laptop.scenario(members: 1) { laptop in
      let (someone, silent) = (laptop.someone, try SilentHost())
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      _ = try await someone.run("mkdir", "clusters")
      let text = try someone.read("cluster.yaml").replacing("./infra0", with: "../infra0")
      try someone.write(text, to: "clusters/a.yaml")
      try await someone.follow(.operation("many-clusters"))

      // All three have one name. The second wants something else of the same member, and the third was never founded.
      try someone.write(text + "  etcd: {extraArgs: {snapshot-count: \"77\"}}\n", to: "clusters/b.yaml")
      try someone.write(ClusterFile.laptop(ports: LoopbackPorts.free(3).map(Int.init)).text, to: "clusters/c.yaml")
      try someone.write("apiVersion: quorate/v1\nspec: [", to: "clusters/d.yaml")
      try someone.write(silent.configuration("silent"), to: "clusters/e.yaml")
      let unknown = ["e.yaml 69", "d.yaml 78"]
      #expect(
        try await rows(someone, "health") == ["c.yaml 1"] + unknown + ["a.yaml 0", "b.yaml 0"])
      #expect(try await rows(someone, "diff") == unknown + ["c.yaml 2", "b.yaml 2", "a.yaml 0"])
      #expect(
        try await rows(someone, "certs", "check", "--warn", "400d") == ["c.yaml 1"] + unknown + [
          "a.yaml 2", "b.yaml 2",
        ])

      let status = try await someone.quorate(
        "fleet", "status", "clusters", "--connect-timeout", "0.2", "--max-backup-age", "1h", "--textfile", "all.prom")
      #expect(status.status == 1)
      #expect(status.output.contains(/\nclusters\/a.yaml +backup due +1 of 1 +3\.\S+ .* 36\d days +none\n/))
      #expect(status.output.contains("\n  details: quorate status -f clusters/a.yaml --max-backup-age 1h\n"))
      #expect(status.output.hasSuffix("\n5 clusters: 1 not healthy, 1 unreachable, 1 unusable, 2 backup due.\n"))
      let metrics = try someone.read("all.prom").split(separator: "\n")
      for line: Substring in [
        #"quorate_cluster_healthy{cluster="laptop",file="clusters/a.yaml",environment=""} 1"#,
        #"quorate_cluster_healthy{cluster="laptop",file="clusters/c.yaml",environment=""} 0"#,
        #"quorate_fleet_exit_status{cluster="",command="status",file="clusters/d.yaml",environment=""} 78"#,
      ] { #expect(metrics.contains(line), "\(line)") }
      // Each metric is described once, with all its values below, and no two of them have the same labels.
      let series = metrics.map { $0.hasPrefix("#") ? $0 : $0.prefix { $0 != "}" } }
      #expect(Set(series).count == series.count)
      var family: Substring = ""
      for line in metrics where !line.hasPrefix("# HELP") {
        if line.hasPrefix("# TYPE") {
          family = line.split(separator: " ")[2]
        } else {
          #expect(line.hasPrefix(family + "{"))
        }
      }
    }
  }

  @Test func `Ten clusters that do not answer are waited for together, and Ctrl-C ends the wait`() async throws {
    let (someone, hosts) = (try Operator(at: .here), try (0..<10).map { _ in try SilentHost() })
    for (index, host) in hosts.enumerated() { try someone.write(host.configuration("c\(index)"), to: "c\(index).yaml") }
    try someone.write("before", to: "all.prom")
    let fleet = try someone.start(["fleet", "health", ".", "--connect-timeout", "600", "--textfile", "all.prom"])
    for host in hosts { #expect(await host.isCalled()) }
    fleet.signal(SIGINT)
    let ending = await fleet.ended()
    #expect(ending.status == 130 && ending.output.isEmpty, "\(ending.everything)")
    #expect(ending.errorOutput.contains("now: 10 of 10 clusters not looked at; all.prom is unchanged"))
    #expect(try someone.read("all.prom") == "before")
  }
}

import Foundation
import QuorateTesting
import Testing

extension OnTheLab {
  /// `doctor --disk`, `doctor --security`, and Prometheus.
  @Suite struct Audits {
    @Test(.long, arguments: [PluginChoices.guide, .ownUnit])
    func `Disks are tested where no member runs, and a wrong mode or a plain Secret fails its control`(
      plugins: PluginChoices
    ) async throws {
      let someone = try await Lab.blank(.lab(plugins: plugins))
      // The lab's own disk may be too slow.
      let blank = try await someone.type(PageBlock("docs/hosts.md"))
      #expect([0, 2].contains(blank.status), "\(blank.everything)")
      #expect(blank.output.matches(of: /infra\d +\/var\/lib\S* +\d+ .*(fast enough|too slow)/).count == 3)
      #expect(try await Lab.hosts[0].shell("find /var/lib -maxdepth 2 -name '.quorate*'") == "")
      try #require(try await someone.quorate("apply", "--yes").status == 0)

      let usual = try await someone.follow(.operation("check-security"))
      let exceptions = plugins.serviceManager == "systemd-etcd" ? ["1.1.7", "1.1.8", "1.1.19"] : ["1.1.12"]
      #expect(controls("exception", in: usual) == exceptions, "\(usual.output)")
      #expect(controls("unknown", in: usual) == ["1.2.27", "2.7"], "\(usual.output)")
      #expect(controls("pass", in: usual).count == 13 - exceptions.count, "\(usual.output)")

      func put(_ name: String, _ value: String) async throws {
        try await Lab.call("run", "etcdctl", "host0", "put", "/registry/secrets/shop/\(name)", value)
      }
      try await put("new", "k8s:enc:aescbc:v1:key1:")
      try await put("old", "canary")
      let pki = "/etc/kubernetes/pki"
      try await Lab.hosts[1].shell("chmod 644 \(pki)/etcd/peer.key; chmod 755 /var/lib/etcd")
      try await Lab.hosts[2].shell("cp \(pki)/etcd/ca.crt \(pki)/ca.crt")
      let login = [
        "--identity-file", Lab.cache + "/id_ed25519", "--with", "agent=false", "--with",
        "knownHosts=\(Lab.folder)/known_hosts",
      ]
      let wrong = try await someone.start(["doctor", "--security"] + Lab.hosts.map { "ubuntu@\($0.address)" } + login)
        .ended()
      #expect(wrong.status == 2, "\(wrong.everything)")
      #expect(controls("fail", in: wrong) == ["1.1.11", "1.1.21", "1.2.27", "2.7"], "\(wrong.output)")
      #expect(wrong.output.contains("infra1: \(pki)/etcd/peer.key has mode 644"), "\(wrong.output)")
      #expect(wrong.output.contains("1 of 2 in plain text") && !wrong.everything.contains("canary"))
      try await Lab.hosts[1].shell("chmod 600 \(pki)/etcd/peer.key; chmod 700 /var/lib/etcd")
      try await Lab.hosts[2].shell("rm \(pki)/ca.crt")
      try await put("old", "k8s:enc:aescbc:v1:key1:")
      let mended = try await someone.quorate("doctor", "--security")
      #expect(mended.status == 0 && controls("pass", in: mended).contains("1.2.27"), "\(mended.everything)")

      let running = try await someone.quorate("doctor", "--disk")
      #expect(running.status == 1 && running.errorOutput.contains("no disk was tested"), "\(running.everything)")
      try #require(try await someone.quorate("member", "pause", "infra1", "--yes").status == 0)
      let paused = try await someone.quorate("doctor", "--disk")
      #expect(paused.output.contains(/infra1 +\/var\/lib\/etcd +\d+/), "\(paused.everything)")
      #expect(paused.output.contains("Not tested, because etcd runs there: infra0, infra2."), "\(paused.everything)")
      let board = try someone.start(["status", "--watch"])
      #expect(await board.wrote("quorum"))
      board.signal(SIGINT)
      #expect(await board.ended().output.contains(/infra1 +paused/))
      let resumed = try await someone.quorate("member", "resume", "infra1", "--yes")
      #expect(resumed.status == 0, "\(resumed.everything)")
    }

    /// The numbers of the controls with a result.
    private func controls(_ result: String, in ending: Program.Ending) -> [String] {
      ending.output.matches(of: /\n  ([0-9.]+) +([a-z]+)/).filter { $0.output.2 == result }.map { String($0.output.1) }
    }

    @Test(.long) func `Prometheus scrapes the members without a certificate, and alerts when one stops`() async throws {
      let someone = try await Lab.founded(altering: true)
      try await Lab.call("run", "etcdctl", "host0", "put", "/registry/secrets/shop/pin", "canary")
      let url = "http://\(Lab.hosts[0].address):2381"
      #expect(try await someone.run("curl", "-s", url + "/metrics").status != 0)
      let closed = try await someone.quorate("export", "prometheus")
      #expect(closed.errorOutput.contains("metrics: network"), "\(closed.everything)")
      try someone.write(ClusterFile.lab(also: ["etcd: {metrics: network}"]).text, to: "cluster.yaml")
      let opened = try await someone.follow(.operation("monitor"))
      #expect(opened.output.contains("20 rules found") && !opened.everything.contains("metrics: network"))

      // The kubelet's probes still get their answer.
      let manifest = try await Lab.hosts[0].read("/etc/kubernetes/manifests/etcd.yaml")
      let probes = manifest.matches(of: /host: (\S+)\s+path: (\S+)/).map { "http://\($0.output.1):2381\($0.output.2)" }
      try #require(!probes.isEmpty)
      for probe in probes { try await Lab.hosts[0].shell("curl -fs '\(probe)'") }

      for path in ["/v3/kv/range", "/v3/maintenance/snapshot", "/v2/keys", "/debug/pprof/heap"] {
        let answer = try await someone.run("curl", "-s", "-d", #"{"key":"AA==","range_end":"AA=="}"#, url + path)
        #expect(answer.output == "404 page not found\n", "\(path): \(answer.everything)")
      }
      let client = try await someone.run(
        "env", "ETCDCTL_API=3", "etcdctl", "--endpoints", url, "--command-timeout", "2s", "get", "/", "--prefix")
      #expect(client.status == 1 && !client.everything.contains("canary"), "\(client.everything)")

      // A rule about a series that etcd does not have would never fire.
      let metrics = try await someone.run("curl", "-s", url + "/metrics").output
      let rules = try someone.read("prometheus/etcd-prod.rules.yml")
      let series = Set(rules.matches(of: /((?:etcd|grpc)_\w+)\{/).map(\.output.1))
      #expect(series.count > 8 && series.filter { !metrics.contains("\n" + $0) } == [])
      try await expectAlert(someone)

      try someone.write("mine", to: "prometheus/prometheus.yml")
      #expect(try await someone.quorate("export", "prometheus").status == 1)
      #expect(try someone.read("prometheus/prometheus.yml") == "mine")
    }

    private func expectAlert(_ someone: Operator) async throws {
      // The same rules, with seconds for their minutes.
      for name in ["prometheus/prometheus.yml", "prometheus/etcd-prod.rules.yml"] {
        try someone.write(
          try someone.read(name).replacing(": 15s", with: ": 1s").replacing("for: 1m", with: "for: 3s"), to: name)
      }
      let (address, folder) = ("127.0.0.1:\(LoopbackPorts.free(1)[0])", someone.folder.path)
      let server = [
        Lab.verb("run"), "sh", "-c", #"exec prometheus "$@" 2>&1"#, "sh", "--web.listen-address=\(address)",
        "--config.file=\(folder)/prometheus/prometheus.yml", "--storage.tsdb.path=\(folder)/series",
      ]
      func answer(to query: String) async throws -> String {
        let wait = #"until promtool query instant "http://$0" "$1" | grep .; do sleep 1; done"#
        return try await someone.run("timeout", "60", "sh", "-c", wait, address, query).output
      }
      try await Lab.serving(server, once: "Server is ready") {
        #expect(try await answer(to: "sum(up) == 3").contains("=> 3"))
        try #require(try await someone.quorate("member", "pause", "infra1", "--yes").status == 0)
        let firing = try await answer(to: #"ALERTS{alertstate="firing"}"#)
        #expect(firing.split(separator: "\n").count == 1, "\(firing)")
        #expect(firing.contains("etcdMembersDown") && firing.contains(#"host="infra1""#), "\(firing)")
      }
    }
  }
}

import Foundation
import S3TestServer
import Testing

extension OnTheLab {
  /// A real control plane on top of the cluster. Its client and kubectl are the judges.
  @Suite(
    .needsNodes,
    .enabled(if: Lab.all.count >= 4 && Lab.nodes.count >= 2 && !Lab.isBare, "Tests/Lab/up --hosts 4 --nodes 2"))
  struct Kubernetes {
    @Test func `Kubernetes stays up while a member is replaced, and comes back after all hosts are lost`() async throws
    {
      let site = try await KubernetesSite.found()
      let (someone, hosts) = (site.someone, Lab.all)
      let manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml"
      let before = try await Lab.nodes[1].read(manifest)
      try await site.smoothly("replace a member", "member", "replace", "infra2", "infra3=\(hosts[3].address)")
      try await site.expectEndpoints([hosts[0], hosts[1], hosts[3]])
      #expect(try await Lab.nodes[1].read(manifest) == before.replacing(hosts[2].address, with: hosts[3].address))
      #expect(try await site.plane.client.lost() == [])

      try #require(try await someone.quorate("snapshot", "save", "backup.db").status == 0)
      try await site.loseAllHosts(restoring: "backup.db")
    }

    @Test(.long) func `A year`() async throws {
      let store = try await S3TestServer(.moto, through: [Lab.verb("run")])
      defer { store.stop() }
      let site = try await KubernetesSite.found(.lab(also: ["etcd: {version: 3.4.23}", store.setting]), store: store)
      let (someone, hosts) = (site.someone, Lab.all)
      let shop = try await ShopNamespace.make()
      try await site.expectSettled()

      let exported = try await KubernetesSite.serials()
      try await site.smoothly("renew", "certs", "renew", "all")
      #expect(try await KubernetesSite.serials().isDisjoint(with: exported))
      try await site.smoothly("upgrade from 3.4 to 3.5", "upgrade", "--to", "3.5.16")

      try await site.smoothly("replace the first member", "member", "replace", "infra0", "infra3=\(hosts[3].address)")
      try await site.expectEndpoints([hosts[3], hosts[1], hosts[2]])
      try await Lab.call("reset", "host0")
      let stopping = try await site.plane.during("a host goes down") { try await Lab.call("stop", "host1") }
      #expect(stopping.failed == 0, "\(stopping.errors)")
      try await site.smoothly("replace the dead member", "member", "replace", "infra1", "infra4=\(hosts[0].address)")
      try await site.expectEndpoints([hosts[3], hosts[0], hosts[2]])
      try await Lab.call("reset", "host1")
      let edited = try someone.read("cluster.yaml").replacing("infra2", with: "infra5")
      try someone.write(edited.replacing(hosts[2].address, with: hosts[1].address), to: "cluster.yaml")
      try await site.smoothly("replace the last member in the file", "apply")
      try await site.expectEndpoints([hosts[3], hosts[0], hosts[1]])

      let authority = try await Lab.nodes[0].read("/etc/kubernetes/pki/etcd/ca.crt")
      try await site.smoothly("rotate the CA", "certs", "rotate-ca")
      #expect(try await Lab.nodes[0].read("/etc/kubernetes/pki/etcd/ca.crt") != authority)
      try await site.smoothly("defrag", "defrag")

      let saved = try await someone.quorate("snapshot", "save")
      let address = try #require(
        saved.output.firstMatch(of: #/s3://\S+/#).map { String($0.output) }, "\(saved.everything)")
      try await shop.delete()
      try await site.smoothly("bring back a namespace", "restore", address, "--namespace", "shop")
      try await shop.expectWhole()
      try await site.expectSettled()
      #expect(try await site.plane.client.lost() == [])

      try await site.loseAllHosts(restoring: address)
      try await shop.expectWhole()
    }

    @Test(.long) func `A run that is killed at any moment on the nodes is put right by one more`() async throws {
      let site = try await KubernetesSite.found()
      let (someone, hosts) = (site.someone, Lab.all)
      let began = Date()
      var members = [0, 1, 2]
      for (round, node) in ["cp0", "cp1", "cp0"].enumerated() {
        // The last member changes places with the spare host.
        let (old, new) = (round == 0 ? "infra2" : "next\(round - 1)", 5 - members[2])
        let command = ["member", "replace", old, "next\(round)=\(hosts[new].address)", "--yes"]
        try await site.kill(
          command, at: #""stage":"control-plane","host":"\#(node)""#, cuttingOff: round == 2 ? node : nil)
        try await Lab.call("reset", hosts[members[2]].name)
        members[2] = new
        try await site.expectEndpoints(members.map { hosts[$0] })
      }
      try await site.kill(
        ["certs", "rotate-ca", "--yes"], at: #""stage":"trust-both","host":"cp0""#, cuttingOff: "cp0")
      let check = try await someone.quorate("certs", "check")
      #expect(check.status == 0, "\(check.everything)")
      try await site.expectSettled()
      let account = try await site.plane.client.account(since: began)
      print("traffic: four runs killed on the nodes: \(account.summary)")
      #expect(account.failed == 0, "\(account.errors)")
    }

    @Test(.long, .enabled(if: Lab.kubernetes == "v1.33.4", "the page names this version"))
    func `Getting started ends with kubectl get nodes, and a renewal that covers the node`() async throws {
      let someone = try await Lab.blank()
      let node = Lab.nodes[0]
      let keys = "rm cluster.yaml; mkdir home/.ssh; cp \(Lab.cache)/id_ed25519 \(Lab.folder)/known_hosts home/.ssh"
      try #require(try await someone.run("sh", "-ec", keys).status == 0)
      let hosts = Lab.hosts.map { "\($0.member)=\($0.address)" }
      for command in [
        ["init"] + hosts + ["--user", "ubuntu", "--name", "prod", "--kubernetes-version", Lab.kubernetes],
        ["apply", "--yes"],
      ] {
        let ending = try await someone.start(command).ended()
        try #require(ending.status == 0, "\(ending.everything)")
      }
      try await someone.follow(PageBlock("docs/getting-started.md"), replacing: ["10.0.0.9": node.address])
      let exported = try await KubernetesSite.serials(on: [node])
      // The lab has no images for DNS and kube-proxy, and kubeadm's preflight would pull them.
      let login = "-F \(Lab.folder)/ssh_config"
      let started = try await someone.follow(
        PageBlock("docs/getting-started.md", 1),
        replacing: [
          "10.0.0.9": node.address, "scp ": "scp \(login) ", "ssh ubuntu": "ssh \(login) ubuntu",
          "kubeadm init": "kubeadm init --skip-phases=preflight,addon",
        ])
      #expect(started.output.contains(/cp0 +\w+ +control-plane/), "\(started.everything)")
      let renewed = try await someone.follow(PageBlock("docs/getting-started.md", 2))
      #expect(renewed.output.contains(/cp0 +ready +the members/), "\(renewed.everything)")
      #expect(try await KubernetesSite.serials(on: [node]) != exported)

      // With one node, the plan says that the API is away.
      let replaced = try await someone.quorate(
        "member", "replace", "infra2", "infra3=\(Lab.all[3].address)", "--yes", "--output", "json")
      #expect(replaced.status == 0 && replaced.output.contains("control-plane.downtime"), "\(replaced.everything)")
      let finished = /"type":"host-finished","stage":"control-plane".*"seconds":([0-9.]+)/
      print("traffic: the only node's turn took \(replaced.output.firstMatch(of: finished)?.output.1 ?? "?") s")
      try await node.shell("kubectl --kubeconfig /etc/kubernetes/admin.conf create configmap afterwards")
    }

    @Test(.long) func `A stacked cluster is looked at and backed up, and nothing harms it`() async throws {
      let someone = try await Lab.blank()
      let plane = try await ControlPlane.stacked(of: someone)
      let files = "cat /etc/kubernetes/manifests/* /etc/kubernetes/pki/etcd/* | sha256sum; pidof etcd kube-apiserver"
      let before = try await Lab.nodes[0].shell(files)
      let adopted = try await someone.start(
        ["adopt", "-f", "stacked.yaml", "--identity-file", Lab.cache + "/id_ed25519", "--with", "agent=false"]
          + ["--with", "knownHosts=\(Lab.folder)/known_hosts"] + Lab.nodes.map { "ubuntu@\($0.address)" }
      ).ended()
      try #require(adopted.status == 0 && adopted.errorOutput.contains("stacked"), "\(adopted.everything)")
      func quorate(_ words: String) async throws -> Program.Ending {
        try await someone.start(words.split(separator: " ").map(String.init) + ["-f", "stacked.yaml"]).ended()
      }
      for words in ["status", "health", "snapshot save backup.db"] {
        let ending = try await quorate(words)
        #expect(ending.status == 0, "\(words): \(ending.everything)")
      }
      let replace = "member replace cp0 ext0=\(Lab.hosts[0].address) --accept-downtime --yes"
      for words in [
        "plan", "diff", "apply --yes", replace, replace, "certs renew all --yes",
        "certs rotate-ca --accept-downtime --yes",
        "member pause cp0 --accept-downtime --yes", "restore backup.db --cluster etcd", "reset --yes",
        "defrag --accept-downtime --yes",
      ] {
        let ending = try await quorate(words)
        #expect(ending.status == 1 && ending.errorOutput.contains("(stacked) etcd"), "\(words): \(ending.everything)")
        #expect(!ending.everything.contains("kubeadm reset"), "\(words): \(ending.everything)")
      }
      #expect(try await Lab.nodes[0].shell(files) == before)
      #expect(try await plane.client.account().failed == 0)
    }
  }

  /// The same on hosts that have nothing.
  @Suite(.long, .needsNodes, .enabled(if: Lab.isBare, "Tests/Lab/up --bare --nodes 1"))
  struct KubernetesOnBareHosts {
    @Test func `After a total loss, one command turns bare hosts and a snapshot in S3 into a running Kubernetes`()
      async throws
    {
      let store = try await S3TestServer(.moto, through: [Lab.verb("run")])
      defer { store.stop() }
      let settings = ["etcd: {version: 3.5.16}", "install: {from: upstream, mirror: \"\(Mirror.url)\"}", store.setting]
      try await Mirror.serving {
        let site = try await KubernetesSite.found(.lab(plugins: .ownUnit, also: settings), store: store)
        let saved = try await site.someone.quorate("snapshot", "save")
        let address = try #require(saved.output.firstMatch(of: #/s3://\S+/#).map { String($0.output) })
        try await site.loseAllHosts(restoring: address)
      }
    }
  }
}

extension KubernetesSite {
  /// Kills a run at a random moment of a node's turn, and runs the same command again.
  ///
  /// - Parameter node: The node on which what the run has started is killed too.
  fileprivate func kill(_ command: [String], at turn: String, cuttingOff node: String?) async throws {
    let killed = try someone.start(command + ["--output", "json"])
    let came = await killed.wrote(#""type":"host-started",\#(turn)"#)
    let delay = Int.random(in: 0..<3000)
    try await Task.sleep(for: .milliseconds(delay))
    killed.signal(SIGKILL)
    try await Lab.nodes.first { $0.name == node }?.shell("pkill -KILL -f 'print[f] %b' || true")
    let ending = await killed.ended()
    try #require(came && ending.status == 128 + SIGKILL, "\(ending.everything)")
    let again = try await Program.unlocked { try await someone.start(command).ended() }
    try #require(again.status == 0, "killed \(delay) ms after \(turn): \(again.everything)")
  }

  /// Blanks every host, and restores onto three of them as new ones. The nodes live on.
  fileprivate func loseAllHosts(restoring snapshot: String) async throws {
    let (hosts, port) = (Array(Lab.all.suffix(3)), 12379)
    try await plane.kubectl("create", "configmap", "after-the-snapshot")
    try await plane.during("lose all hosts and restore") {
      _ = try await Lab.run([Lab.verb("reset")] + Lab.all.map(\.name))
      try describe(newHosts: hosts, port: port)
      let install = Lab.isBare ? ["--install"] : []
      let restored = try await someone.start(["restore", snapshot, "--cluster", "prod", "--yes"] + install).ended()
      try #require(restored.status == 0, "\(restored.everything)")
      #expect(restored.errorOutput.contains("the restored cluster gets a new CA"), "\(restored.everything)")
    }
    try await expectEndpoints(hosts, port: port)
    #expect(try await !plane.kubectl("get", "configmaps", "-o", "name").contains("after-the-snapshot"))
    let revision = try await plane.kubectl("create", "configmap", "back", "-o", "jsonpath={.metadata.resourceVersion}")
    #expect(Int(revision) ?? 0 > 1_000_000_000)
    // The controllers work too.
    try await plane.kubectl("create", "namespace", "afterwards")
    try await plane.kubectl("-n", "afterwards", "wait", "--for=create", "--timeout=180s", "serviceaccount/default")
    try await expectSettled()
  }
}

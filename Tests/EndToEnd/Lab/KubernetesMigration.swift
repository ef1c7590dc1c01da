import Foundation
import Testing

extension OnTheLab {
  /// From kubeadm's own etcd to the lab's hosts, under a real control plane. Its client and kubeadm are the judges.
  @Suite(
    .long, .needsNodes,
    .enabled(if: Lab.all.count >= 4 && Lab.nodes.count == 3 && !Lab.isBare, "Tests/Lab/up --hosts 4 --nodes 3"))
  struct KubernetesMigration {
    @Test func `Three nodes with 250 MB move, and neither a write nor an event is lost`() async throws {
      let site = try await MigrationSite(nodes: 3)
      _ = try await site.etcdctl(
        "for n in $(seq 250); do head -c 750000 /dev/urandom | base64 -w 0 | etcdctl put /filling/$n; done")
      let watcher = try Program(
        [Lab.verb("run"), "python3", Lab.verb("client.py"), "watch", "watched.log"], in: site.someone.folder,
        environment: Lab.variables)
      defer { watcher.signal(SIGKILL) }
      try #require(await watcher.wrote("watching"))
      let names = ["get", "configmaps", "-l", "lab=client", "-o", "jsonpath={.items[*].metadata.name}"]
      func written() async throws -> Set<Substring> {
        Set(try await Lab.run([Lab.verb("run"), "kubectl"] + names).split(separator: " "))
      }
      let earlier = try await written()

      let account = try await site.plane.during("migrate three nodes") { try await site.succeed(site.command) }
      #expect(account.failed == 0, "\(account.errors)")

      let due = try await written().subtracting(earlier)
      try await site.expectExternal()
      let watched = Set(try site.someone.read("watched.log").split(separator: "\n"))
      #expect(due.count > 100 && due.subtracting(watched).isEmpty, "\(due.subtracting(watched).count) were missed")
      try await site.expectKubeadmWorks()
    }

    @Test func `One node moves as the page says, its API is away once, and another node can join`() async throws {
      let site = try await MigrationSite(nodes: 1)
      let before = try await site.kubeadmsWork()
      try await site.someone.follow(.operation("migrate", 1), replacing: site.examples)
      try await site.expectStacked(as: before)

      try #require(try await site.someone.run("rm", "cluster.yaml").status == 0)
      var said = ""
      let account = try await site.plane.during("migrate one node") {
        said = try await site.someone.follow(.operation("migrate"), replacing: site.examples).everything
      }
      #expect(said.contains("two voters") && said.contains("on 4 of 4 hosts"), "\(said)")
      // The client tries ten writes a second, so a second outage would show as more failures than one gap has.
      #expect(account.longestGap <= 15 && Double(account.failed) <= account.longestGap * 10 + 1, "\(account)")
      try await site.expectExternal()
      try await site.expectKubeadmWorks()

      let second = Lab.nodes[1]
      try await site.succeed(["export", "certs", "--to-hosts", second.address])
      try await Lab.call("control-plane", "--join", second.name)
      try await second.shell("test ! -e \(MigrationSite.manifests)/etcd.yaml")
      #expect(try await site.plane.kubectl("get", "--raw", "/readyz", on: second) == "ok")
      try await site.succeed(["plan", "--detailed-exit-code"])
    }

    @Test(arguments: [1, 3])
    func `Each phase can be undone, other verbs are refused meanwhile, and a colleague finishes`(nodes: Int)
      async throws
    {
      let site = try await MigrationSite(nodes: nodes)
      let before = try await site.kubeadmsWork()
      for phase in ["save", "join", "switch"] {
        try await site.succeed(site.command + ["--until", phase])
        let apply = try await site.run(["apply", "--yes"])
        #expect(apply.status == 1 && apply.errorOutput.contains("quorate migrate --undo"), "\(apply.everything)")
        let status = try await site.run(["status"]).errorOutput
        let fixes = status.split(separator: "\n").filter { $0.contains("fix: ") && !$0.contains("quorate snapshot") }
        #expect(!fixes.isEmpty && fixes.allSatisfy { $0.contains("quorate migrate") }, "\(status)")
        try await site.succeed(["migrate", "--undo", "--yes"])
        try await site.expectStacked(as: before)
        for host in Lab.hosts { try await host.shell("! pidof etcd && ! find /etc/kubernetes -name '*.key' | grep .") }
      }

      let killed = try await site.start(reaching: "update")
      killed.signal(SIGKILL)
      _ = await killed.ended()
      let late = try await site.run(["migrate", "--undo", "--yes"])
      #expect(late.status == 1 && late.errorOutput.contains("can no longer be undone"), "\(late.everything)")

      let colleague = try Operator(at: .lab)
      try await MigrationSite.prepare(colleague)
      let finished = try await Program.unlocked {
        try await colleague.start(["migrate", "--from", "ubuntu@\(site.nodes[nodes - 1].address)", "--yes"]).ended()
      }
      try #require(finished.status == 0, "\(finished.everything)")
      try await site.expectExternal()
    }

    @Test func `A saved plan is carried out, and after Ctrl-C the command finishes`() async throws {
      let site = try await MigrationSite(nodes: 1)
      try await site.succeed(site.command + ["--out", "saved.plan"])
      for machine in Lab.hosts + site.nodes { try await machine.shell("test ! -e /etc/kubernetes/quorate") }

      let stopped = try await site.start(reaching: "joining", on: "infra1", adding: ["--plan", "saved.plan"])
      stopped.signal(SIGINT)
      let ending = await stopped.ended()
      #expect(ending.status == 130 && ending.everything.contains("quorate migrate --undo"), "\(ending.everything)")
      let stale = try await site.run(["migrate", "--plan", "saved.plan", "--yes"])
      #expect(stale.status == 1 && stale.errorOutput.contains("no longer the one"), "\(stale.everything)")
      try await site.succeed(site.command)
      try await site.expectExternal()
    }

    @Test(arguments: [1, 3], 0..<3)
    func `Killed five times at random, the same command still finishes`(nodes: Int, round: Int) async throws {
      let site = try await MigrationSite(nodes: nodes)
      // Each delay ends before the next of these stages can be over.
      for (stage, longest) in [("saving", 3), ("joining", 12), ("control-plane", 4), ("leaving", 3), ("update", 3)] {
        let killed = try await site.start(reaching: stage)
        let delay = Int.random(in: 0..<longest * 1000)
        try await Task.sleep(for: .milliseconds(delay))
        killed.signal(SIGKILL)
        let ending = await killed.ended()
        print("round \(round): killed \(delay) ms after \(stage) began")
        try #require(ending.status == 128 + SIGKILL, "\(ending.everything)")
      }
      try await site.succeed(site.command)
      try await site.expectExternal()
      if nodes > 1 { try await site.expectNoFailedWrite() }
    }

    @Test(arguments: ["saving", "joining", "control-plane"])
    func `A new host dies before the stacked members leave, and the migration is undone without it`(stage: String)
      async throws
    {
      let site = try await MigrationSite(nodes: 3)
      let before = try await site.kubeadmsWork()
      let run = try await site.start(reaching: stage, on: stage == "joining" ? "infra1" : nil)
      try await Lab.call("power-cut", Lab.hosts[1].name)
      let ending = await run.ended()
      #expect(ending.status != 0, "\(ending.everything)")
      try await site.succeed(["migrate", "--undo", "--yes"])
      try await site.expectStacked(as: before)
      try await site.expectNoFailedWrite()

      // Back again, the host disturbs nobody, and gives up its keys.
      try await Lab.call("boot", Lab.hosts[1].name)
      try await site.succeed(["migrate", "--undo", "--yes"])
      try await Lab.hosts[1].shell("! pidof etcd")
      try await site.expectStacked(as: before)
    }

    @Test func `A new host dies while the stacked members leave, and another one takes its place`() async throws {
      let site = try await MigrationSite(nodes: 3)
      let run = try await site.start(reaching: "leaving")
      try await Lab.call("power-cut", Lab.hosts[0].name)
      let ending = await run.ended()
      #expect(ending.status != 0, "\(ending.everything)")

      // It was the first host, with the CA's key.
      let text = try site.someone.read("cluster.yaml").replacing("name: infra0", with: "name: infra3")
      try site.someone.write(text.replacing(Lab.hosts[0].address, with: Lab.all[3].address), to: "cluster.yaml")
      try await site.succeed(["migrate", "--yes"])
      try await site.expectExternal(on: [Lab.all[3], Lab.hosts[1], Lab.hosts[2]])
    }

    @Test func `The second of two voters dies, and the stacked member goes on alone with every write`() async throws {
      let site = try await MigrationSite(nodes: 1)
      let before = try await site.kubeadmsWork()
      let run = try await site.start(reaching: "joining", on: "infra1")
      try await Lab.call("power-cut", Lab.hosts[0].name)
      run.signal(SIGKILL)
      _ = await run.ended()
      _ = try await site.etcdctl("! etcdctl --command-timeout 5s put /without-a-quorum x")

      let refused = try await site.run(site.command)
      #expect(refused.status != 0 && refused.errorOutput.contains("quorate migrate --undo"), "\(refused.everything)")
      let undone = try await site.succeed(["migrate", "--undo", "--yes"])
      #expect(undone.errorOutput.contains("goes on alone"), "\(undone.everything)")
      try await site.expectStacked(as: before)
      try await site.nodes[0].shell("test -s /var/lib/etcd-before-rescue/member/snap/db")

      // The host comes back as a voter of a cluster that has gone on without it.
      try await Lab.call("boot", Lab.hosts[0].name)
      try await site.succeed(["migrate", "--undo", "--yes"])
      try await site.succeed(site.command)
      try await site.expectExternal()
    }

    @Test func `All new hosts die, and every command points to the way back`() async throws {
      let site = try await MigrationSite(nodes: 1)
      let before = try await site.kubeadmsWork()
      let early = try await site.run(["migrate", "--undo", "--from", "ubuntu@\(site.nodes[0].address)"])
      #expect(early.status == 64 && early.errorOutput.contains("no migration is under way"), "\(early.everything)")
      try await site.succeed(site.command + ["--until", "join"])
      for host in Lab.hosts { try await Lab.call("power-cut", host.name) }
      _ = try await site.etcdctl("! etcdctl --command-timeout 5s put /without-a-quorum x")

      let hurry = ["--connect-timeout", "2s"]
      let status = try await site.run(["status"] + hurry).everything
      #expect(status.contains("quorate migrate --undo"), "\(status)")
      #expect(!status.contains("another etcd") && !status.contains("remove the node"), "\(status)")
      let refused = try await site.run(["migrate", "--yes"] + hurry).everything
      #expect(refused.contains("no member serves") && refused.contains("quorate migrate --undo"), "\(refused)")
      let undone = try await site.succeed(["migrate", "--undo", "--yes"] + hurry).everything
      #expect(undone.contains("Not reached: infra0, infra1, infra2"), "\(undone)")
      try await site.expectStacked(as: before)
    }

    @Test func `A node dies for good, and the advice leads back without it`() async throws {
      var site = try await MigrationSite(nodes: 3)
      let dead = site.nodes.removeLast()
      let before = try await site.kubeadmsWork()
      try await site.succeed(site.command + ["--until", "switch"])
      try await Lab.call("power-cut", dead.name)

      let undo = ["migrate", "--undo", "--yes", "--connect-timeout", "2s"]
      let unseen = try await site.run(undo).everything
      #expect(unseen.contains("remove its entry"), "\(unseen)")
      let entry = "    - {name: \(dead.name), address: \(dead.address)}\n"
      try site.someone.write(site.someone.read("cluster.yaml").replacing(entry, with: ""), to: "cluster.yaml")
      let refused = try await site.run(undo).everything
      let advice = try #require(refused.firstMatch(of: /run on cp0: (etcdctl .*)/), "\(refused)")
      try await site.nodes[0].shell(String(advice.1))
      try await site.succeed(undo)
      try await site.expectStacked(as: before)
    }

    @Test func `What cannot be done safely is refused before any change`() async throws {
      let site = try await MigrationSite(nodes: 1)
      let (node, host) = (site.nodes[0], Lab.hosts[1])
      let (key, patches) = ("/etc/kubernetes/pki/etcd/ca.key", "/etc/kubernetes/patches")
      let manifest = MigrationSite.manifests + "/etcd.yaml"
      let peer = "INPUT -s \(node.address) -p tcp --dport 2380 -j DROP"
      let client = peer.replacing("2380", with: "2379")
      let member = "etcdctl member update $(etcdctl member list | cut -d , -f 1) --peer-urls"
      let before = try await site.kubeadmsWork()

      func expectRefusal(saying words: String) async throws {
        let ending = try await site.run(site.command)
        #expect(ending.status == 1 && ending.errorOutput.contains(words), "\(words): \(ending.everything)")
        #expect(ending.errorOutput.contains("fix: "), "\(ending.everything)")
        for machine in Lab.hosts + [node] { try await machine.shell("test ! -e /etc/kubernetes/quorate") }
      }
      let slip = try await site.run(site.command.map { $0.replacing(host.address, with: node.address) })
      #expect(slip.status == 64 && slip.errorOutput.contains("the address of the node cp0"), "\(slip.everything)")
      #expect(try await site.someone.run("test", "-e", "cluster.yaml").status == 1)

      let faults: [(on: LabHost, make: String, mend: String, words: String)] = [
        (host, "iptables -A \(peer)", "iptables -D \(peer)", "cannot reach infra1 on 2380"),
        (host, "iptables -A \(client)", "iptables -D \(client)", "cannot reach infra1 on 2379"),
        (node, "mv \(key) /root", "mv /root/ca.key \(key)", "no node has the key"),
        (
          node, "mkdir \(patches); echo '- --etcd-servers=x' >\(patches)/kube-apiserver.yaml", "rm -r \(patches)",
          "names etcd's endpoints"
        ),
        // A running kubelet would restart the member, when the copy comes and when it goes.
        (
          node, "systemctl stop kubelet; cp \(manifest) \(manifest).bak", "rm \(manifest).bak; systemctl start kubelet",
          "reads \(manifest).bak too"
        ),
        (
          host, "mkdir -p /var/lib/etcd/member/snap; echo old >/var/lib/etcd/member/snap/db",
          "rm -r /var/lib/etcd/member", "move it away"
        ),
        // It waits for its configuration, and so does nothing.
        (
          node, "mkfifo /root/wait; systemd-run --unit=busy kubeadm upgrade plan --config /root/wait",
          "systemctl stop busy", "kubeadm upgrade runs"
        ),
      ]
      for fault in faults {
        try await fault.on.shell(fault.make)
        try await expectRefusal(saying: fault.words)
        try await fault.on.shell(fault.mend)
      }
      _ = try await site.etcdctl("\(member)=https://127.0.0.1:2380")
      try await expectRefusal(saying: "https://127.0.0.1:2380")
      _ = try await site.etcdctl("\(member)=https://\(node.address):2380")
      try await site.expectStacked(as: before)
      let stranger = try await site.run(["migrate", "--from", "ubuntu@\(Lab.all[3].address)", "--yes"])
      #expect(stranger.status == 64 && stranger.errorOutput.contains("has no node"), "\(stranger.everything)")
      for verb in ["status", "plan"] {
        let said = try await site.run([verb]).errorOutput
        #expect(said.contains("hosts: quorate migrate") && !said.contains("restore"), "\(said)")
      }

      try await node.shell("kill -STOP $(pidof etcd)")
      try await expectRefusal(saying: "no member returned the member list")
    }
  }
}

extension OnTheLab.KubernetesOnBareHosts {
  @Test(.needsRecentMirror) func `A migration brings the new hosts what they lack`() async throws {
    let site = try await MigrationSite(nodes: Lab.nodes.count)
    let refused = try await site.run(site.command)
    #expect(refused.status == 1 && refused.errorOutput.contains("--install"), "\(refused.everything)")

    let mirror = "\nspec:\n  install: {mirror: \"\(Mirror.url)\"}\n"
    try site.someone.write(site.someone.read("cluster.yaml").replacing("\nspec:\n", with: mirror), to: "cluster.yaml")
    try await Registry.serving(site.someone) {
      try await Mirror.serving(Mirror.recent) {
        let account = try await site.plane.during("migrate to bare hosts, nodes: \(site.nodes.count)") {
          try await site.someone.follow(.operation("migrate"), replacing: site.examples)
        }
        #expect(site.nodes.count == 1 ? account.longestGap <= 15 : account.failed == 0, "\(account)")
      }
    }
    try await site.expectExternal()
  }
}

extension MigrationSite {
  fileprivate func expectNoFailedWrite() async throws {
    let account = try await plane.client.account()
    #expect(account.failed == 0, "\(account.errors)")
  }

  /// Expects that kubeadm can still check its certificates and upgrade, and keeps the new endpoints when it does.
  fileprivate func expectKubeadmWorks() async throws {
    let expiry = try await nodes[0].shell("kubeadm certs check-expiration 2>&1")
    #expect(!expiry.contains("MISSING") && !expiry.contains("etcd-server"), "\(expiry)")
    // The lab has one release, no registry, and no pod network for kubeadm's trial job.
    try await nodes[0].shell(
      "kubeadm upgrade apply \(Lab.kubernetes) --yes --force --skip-phases=addon --ignore-preflight-errors=all")
    try await expectExternal()
  }
}

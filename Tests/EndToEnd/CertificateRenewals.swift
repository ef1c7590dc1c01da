import Foundation
import Testing

/// `quorate certs renew` for members on this machine, while clients write.
@Suite(.timeLimit(.minutes(10))) struct CertificateRenewals {
  private func founded(_ laptop: Laptop) async throws {
    let apply = try await laptop.someone.quorate("apply", "--yes")
    try #require(apply.status == 0, "\(apply.everything)")
  }

  @Test(.long) func `Certificates are renewed while members keep running, and they serve the new serial numbers`()
    async throws
  {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try await founded(laptop)
      let traffic = try await laptop.traffic()
      let processes = try (0..<3).map(laptop.process)
      let before = try await laptop.serials(1, "server", port: laptop.ports[3])
      let idle = try await someone.quorate("certs", "renew", "--yes")
      #expect(idle.status == 0 && idle.output.contains("No certificate is due"), "\(idle.everything)")
      let one = try await someone.quorate("certs", "renew", "server", "--hosts", "infra1", "--yes")
      #expect(one.status == 0, "\(one.everything)")
      #expect(one.output.contains("1 certificate issued."), "\(one.everything)")
      let after = try await laptop.serials(1, "server", port: laptop.ports[3])
      #expect(after.disk == after.shown && after.disk != before.disk)
      let all = try await someone.quorate("certs", "renew", "all", "--yes")
      #expect(all.status == 0, "\(all.everything)")
      #expect(all.output.contains("12 certificates issued."), "\(all.everything)")
      #expect(all.output.contains("none is stopped"), "\(all.everything)")
      let within = try await someone.quorate("certs", "renew", "--within", "400d", "--yes")
      #expect(within.status == 0 && within.output.contains("expires "), "\(within.everything)")
      #expect(try (0..<3).map(laptop.process) == processes)
      #expect(try await someone.quorate("certs", "check").status == 0)
      #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
      try await traffic.expectAllIsWell()
    }
  }

  @Test(.long) func `A changed algorithm, name or validity in the configuration leads to a renewal`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try await founded(laptop)
      let traffic = try await laptop.traffic()
      let processes = try (0..<3).map(laptop.process)
      let text = try someone.read("cluster.yaml")
      for (setting, reason) in [
        ("  issuer: {plugin: openssl, with: {validity: 720h}}\n", "issued for 8760h, not 720h"),
        (
          "  issuer: {plugin: openssl, with: {validity: 720h, keyAlgorithm: RSA-2048}}\n",
          "key is ECDSA-P256, not RSA-2048"
        ),
      ] {
        try someone.write(text + setting, to: "cluster.yaml")
        let plan = try await someone.quorate("plan")
        #expect(plan.output.contains(reason), "\(plan.everything)")
        #expect(plan.output.contains("12 certificates to issue"), "\(plan.everything)")
        let renew = try await someone.quorate("certs", "renew", "--yes")
        #expect(renew.status == 0, "\(renew.everything)")
        #expect(renew.output.contains(reason), "\(renew.everything)")
        #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
      }
      let named = try someone.read("cluster.yaml").replacing(
        "infra2, ports", with: "infra2, sans: [db.example.com], ports")
      try someone.write(named, to: "cluster.yaml")
      let apply = try await someone.quorate("apply", "--yes")
      #expect(apply.status == 0 && apply.output.contains("SAN lacks db.example.com"), "\(apply.everything)")
      #expect(apply.output.contains("2 certificates issued."), "\(apply.everything)")
      #expect(try (0..<3).map(laptop.process) == processes)
      try await traffic.expectAllIsWell()
    }
  }

  @Test(.long) func `With one member down, the others' certificates are renewed, and its own are ready for its return`()
    async throws
  {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try await founded(laptop)
      try await laptop.stop(2)
      let traffic = try await laptop.traffic([0, 1])
      let processes = try (0..<2).map(laptop.process)
      let renew = try await someone.quorate("certs", "renew", "all", "--yes")
      // The certificates are replaced, but the cluster is still not healthy.
      #expect(renew.status == 1, "\(renew.everything)")
      #expect(renew.output.contains("12 certificates issued."), "\(renew.everything)")
      #expect(try (0..<2).map(laptop.process) == processes)
      for member in 0..<2 {
        let serials = try await laptop.serials(member, "peer", port: laptop.ports[member * 3 + 1])
        #expect(serials.disk == serials.shown)
      }
      let apply = try await someone.quorate("apply", "--yes")
      #expect(apply.status == 0, "\(apply.everything)")
      #expect(try await someone.quorate("certs", "check").status == 0)
      try await traffic.expectAllIsWell(at: (0..<3).map(laptop.clientURL))
    }
  }

  @Test(.long) func `A full disk on one host does not stop the renewal on the others`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try await founded(laptop)
      let processes = try (0..<3).map(laptop.process)
      func serials() async throws -> [String] {
        var serials: [String] = []
        for member in 0..<3 {
          let each = try await laptop.serials(member, "peer", port: laptop.ports[member * 3 + 1])
          #expect(each.disk == each.shown)
          serials.append(each.disk)
        }
        return serials
      }
      // Fake versions of the programs that report free space and write files. On infra1, the disk with the data is
      // full, which does not affect the certificates.
      let tools = someone.folder.appending(path: "tools")
      try FileManager.default.createDirectory(at: tools, withIntermediateDirectories: true)
      func renew() async throws -> Program.Ending {
        try await someone.run(
          "env", "PATH=\(tools.path):/usr/local/bin:/usr/bin:/bin", Repository.quorate, "certs", "renew", "all", "--yes"
        )
      }
      let before = try await serials()
      try someone.write(
        """
        #!/bin/sh
        shift 2
        for path; do
          case $path in */infra2/etc/* | */infra1/var/*) echo none 9 9 0 100% / ;; *) /bin/df -Pk -- "$path" ;; esac
        done
        """,
        to: "tools/df", mode: 0o755)
      let partly = try await renew()
      #expect(partly.status == 1, "\(partly.everything)")
      #expect(partly.output.contains("8 certificates issued. Left out: renewal on infra2 (0 KiB are free"))
      #expect(partly.errorOutput.contains("warning: infra2: 0 KiB are free"), "\(partly.everything)")
      let after = try await serials()
      #expect(after[0] != before[0] && after[1] != before[1] && after[2] == before[2])

      // If there is room for the data but not for the certificates, only writing them reveals it.
      try FileManager.default.removeItem(at: tools.appending(path: "df"))
      try someone.write(
        """
        #!/bin/sh
        /bin/mkdir "$@" || exit
        for path; do case $path in */infra0/*/staged-renewal) ln -s /dev/full "$path/list" ;; esac; done
        """, to: "tools/mkdir", mode: 0o755)
      let unwritten = try await renew()
      #expect(unwritten.status == 1, "\(unwritten.everything)")
      #expect(unwritten.errorOutput.contains("now: done on infra1, infra2; failed partway on infra0"))
      let last = try await serials()
      #expect(last[0] == after[0] && last[1] != after[1] && last[2] != after[2])
      #expect(try (0..<3).map(laptop.process) == processes)

      try FileManager.default.removeItem(at: tools)
      #expect(try await someone.quorate("certs", "renew", "--yes").status == 0)
      #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
    }
  }

  @Test func `After every certificate has expired and the cluster is down, all are replaced and it comes back`()
    async throws
  {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try await founded(laptop)
      let put = try await laptop.etcdctl(0, ["put", "before", "the night"])
      try #require(put.status == 0, "\(put.everything)")
      for member in 0..<3 { try await laptop.forge(member, validity: ("20200101000000Z", "20260101000000Z")) }
      for member in 0..<3 { try await laptop.restart(member) }
      let health = try await someone.quorate("health")
      #expect(health.status == 1, "\(health.everything)")
      let check = try await someone.quorate("certs", "check")
      #expect(check.status == 1, "\(check.everything)")
      #expect(check.errorOutput.contains("the server certificate expired on 2026-01-01"), "\(check.everything)")
      // etcd answers clients only after it has found a quorum, but it always answers other members.
      let shown = check.output.split(separator: "\n").filter { $0.contains(" yes ") }
      #expect(shown.count == 3, "\(check.everything)")
      let apply = try await someone.quorate("apply", "--yes")
      #expect(apply.status == 1 && apply.errorOutput.contains("renew them first: quorate certs renew"))
      let renew = try await someone.quorate("certs", "renew", "--yes")
      #expect(renew.status == 0, "\(renew.everything)")
      #expect(renew.errorOutput.contains("certificates have expired, so the cluster's health cannot be checked"))
      #expect(renew.output.contains("on all hosts together"), "\(renew.everything)")
      #expect(renew.output.contains("3 members are healthy"), "\(renew.everything)")
      let kept = try await laptop.etcdctl(1, ["get", "before", "--print-value-only"])
      #expect(kept.output == "the night\n", "\(kept.everything)")
      #expect(try await someone.quorate("certs", "check").status == 0)
      #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
    }
  }

  @Test(.long)
  func `A renewal that was killed between the two renames is finished by the next one, without the issuer`()
    async throws
  {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try await founded(laptop)
      let traffic = try await laptop.traffic()
      // A program `mv` that ends the run, and everything it started there, instead of doing the second rename.
      let tools = someone.folder.appending(path: "tools")
      try FileManager.default.createDirectory(at: tools, withIntermediateDirectories: true)
      try someone.write(
        "#!/bin/sh\nfor last; do :; done\ncase $last in */infra1/*/server.crt) kill -9 $PPID; exit 1 ;; esac\nexec /bin/mv \"$@\"\n",
        to: "tools/mv", mode: 0o755)
      let key = try Data(contentsOf: URL(filePath: laptop.root(1) + "/etc/kubernetes/pki/etcd/server.key"))
      let killed = try await someone.run(
        "env", "PATH=\(tools.path):/usr/local/bin:/usr/bin:/bin", Repository.quorate, "certs", "renew", "server",
        "--yes")
      #expect(killed.status == 1, "\(killed.everything)")
      #expect(killed.errorOutput.contains("failed partway on infra1"), "\(killed.everything)")
      let pki = laptop.root(1) + "/etc/kubernetes/pki/etcd"
      #expect(try Data(contentsOf: URL(filePath: pki + "/server.key")) != key)
      let check = try await someone.quorate("certs", "check")
      #expect(check.errorOutput.contains("infra1: the server certificate does not match its key"))
      let renew = try await someone.quorate("certs", "renew", "--yes")
      #expect(renew.status == 0, "\(renew.everything)")
      #expect(renew.output.contains("finish a replacement that was interrupted"), "\(renew.everything)")
      #expect(!renew.output.contains("certificates issued"), "\(renew.everything)")
      let serials = try await laptop.serials(1, "server", port: laptop.ports[3])
      #expect(serials.disk == serials.shown)
      #expect(try await someone.quorate("certs", "check").status == 0)
      let names = try FileManager.default.contentsOfDirectory(atPath: laptop.quorateFolder(1))
      #expect(!names.contains { $0.hasPrefix("staged") })
      try await traffic.expectAllIsWell()
    }
  }
}

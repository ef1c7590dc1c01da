import Foundation
import Testing

extension OnTheLab {
  /// Hosts that have nothing of what a member needs, until Quorate brings it.
  @Suite(.enabled(if: Lab.isBare, "the lab's hosts have what members need; `Tests/Lab/up --bare` starts others"))
  struct Installing {
    /// Members without a kubelet, with programs from the mirror or another source.
    func ownUnits(_ source: String = "{from: upstream, mirror: \"\(Mirror.url)\"}") throws -> ClusterFile {
      let version = try Mirror.etcdVersion()
      return .lab(plugins: .ownUnit, also: ["etcd: {version: \(version)}", "install: \(source)"])
    }

    @Test func `One command turns bare hosts into a healthy cluster, and a reset makes them bare again`() async throws {
      let someone = try await Lab.blank(try ownUnits())
      let before = try await files()
      try await Mirror.serving {
        let apply = try await someone.quorate("apply", "--install", "--yes")
        try #require(apply.status == 0, "\(apply.everything)")
        #expect(apply.output.contains("Install what the hosts need"), "\(apply.everything)")
      }
      // The mirror is no longer needed.
      try await expectHealth(someone)
      try await expectReset(by: someone, to: before)
    }

    @Test(.long, arguments: [true, false])
    func `A bundle has all that members need, with no server in reach`(hasKubelet: Bool) async throws {
      let someone = try await Lab.blank(hasKubelet ? .lab() : try ownUnits("{from: hosts}"))
      let before = try await files()
      let etcd = hasKubelet ? [] : ["--etcd-version", try Mirror.etcdVersion()]
      try await Registry.serving(someone) {
        try await Mirror.serving {
          let make = try await someone.start(
            ["bundle", "make", "site.quorate", "--kubernetes-version", Lab.kubernetes, "--mirror", Mirror.url] + etcd
          ).ended()
          try #require(make.status == 0, "\(make.everything)")
        }
      }
      let show = try await someone.quorate("bundle", "show", "site.quorate")
      #expect(show.status == 0 && show.output.contains("kubelet"), "\(show.everything)")
      let apply = try await someone.quorate("apply", "--install", "--bundle", "site.quorate", "--yes")
      try #require(apply.status == 0, "\(apply.everything)")
      try await expectHealth(someone)
      try await expectReset(by: someone, to: before)
    }

    @Test(.long) func `apt brings etcd from the distribution's archive, and a reset takes it away`() async throws {
      let someone = try await Lab.blank(try ownUnits("{from: packages}"))
      try await Mirror.openToApt()
      try await Mirror.serving {
        let apply = try await someone.quorate("apply", "--yes")
        try #require(apply.status == 0, "\(apply.everything)")
      }
      try await expectHealth(someone)
      let reset = try await someone.quorate("reset", "--delete-data", "prod", "--yes")
      #expect(reset.status == 0, "\(reset.everything)")
      for host in Lab.hosts { try await host.shell("! command -v etcd") }
    }

    @Test(.long)
    func `If the mirror is away, breaks off or has a wrong file, no host is changed, and the next run succeeds`()
      async throws
    {
      let someone = try await Lab.blank(try ownUnits())
      let before = try await files()
      let away = try await someone.quorate("apply", "--install", "--yes")
      #expect(away.status != 0)
      #expect(away.errorOutput.contains("\(Mirror.url)/"), "\(away.everything)")
      #expect(away.errorOutput.contains("cannot be reached"), "\(away.everything)")
      #expect(try await files() == before)
      try await Mirror.breakingOff {
        let broken = try await someone.quorate("apply", "--install", "--yes")
        #expect(broken.status != 0 && broken.errorOutput.contains("linux-amd64.tar.gz"), "\(broken.everything)")
        #expect(try await files() == before)
      }
      let wrongMirror = try await Mirror.withWrongSum(in: someone.folder)
      try await Mirror.serving(wrongMirror) {
        let wrong = try await someone.quorate("apply", "--install", "--yes")
        #expect(wrong.status != 0)
        #expect(wrong.errorOutput.contains("is not the file that was published"), "\(wrong.everything)")
        #expect(try await files() == before)
      }
      try await Mirror.serving {
        let apply = try await someone.quorate("apply", "--install", "--yes")
        #expect(apply.status == 0, "\(apply.everything)")
      }
      try await expectHealth(someone)
    }

    @Test(.long) func `Programs are fetched through a proxy`() async throws {
      let someone = try await Lab.blank(try ownUnits("{mirror: \"http://mirror.invalid\"}"))
      try await Mirror.proxying(for: "http://mirror.invalid") {
        let plan = try await someone.run("env", "http_proxy=\(Mirror.url)", Repository.quorate, "plan", "--install")
        #expect(plan.status == 0 && plan.output.contains("from mirror.invalid"), "\(plan.everything)")
      }
    }

    @Test(.long) func `If a host's disk is full, it gets no part of a program, and the next run succeeds`() async throws
    {
      let someone = try await Lab.blank(try ownUnits())
      let host = Lab.hosts[1]
      try await host.shell("mount -t tmpfs -o size=1m tmpfs /usr/local/bin")
      try await Mirror.serving {
        let full = try await someone.quorate("apply", "--install", "--yes")
        #expect(full.status != 0)
        #expect(full.errorOutput.contains(host.member), "\(full.everything)")
        #expect(full.errorOutput.contains(/free|No space left/), "\(full.everything)")
        #expect(try await host.shell("ls /usr/local/bin") == "")
        try await host.shell("umount /usr/local/bin")
        let apply = try await someone.quorate("apply", "--install", "--yes")
        #expect(apply.status == 0, "\(apply.everything)")
      }
      try await expectHealth(someone)
    }

    @Test(.long)
    func `An upgrade replaces the etcd that Quorate has installed, one member at a time while a client writes`()
      async throws
    {
      let someone = try await Lab.blank(try ownUnits())
      let before = try await files()
      let version = try Mirror.etcdVersions().next
      try await Mirror.serving {
        let apply = try await someone.quorate("apply", "--yes")
        try #require(apply.status == 0, "\(apply.everything)")
        let traffic = try await Lab.traffic([0, 1, 2], of: someone)
        let upgrade = try await someone.follow(.operation("upgrade"), replacing: ["3.5.16": version])
        #expect(upgrade.output.contains("etcd v\(version)"), "\(upgrade.everything)")
        #expect(upgrade.output.contains("The configuration now says etcd.version: \(version)."))
        try await traffic.expectAllIsWell()
      }
      for member in Lab.hosts.indices {
        #expect(try await Lab.etcdctl(member, "endpoint status").contains(" \(version),"))
        #expect(try await Lab.hosts[member].shell("ls -A /usr/local/bin") == "etcd\netcdctl\netcdutl\n")
      }
      try await expectHealth(someone)
      try await expectReset(by: someone, to: before)
    }

    @Test(.long) func `If the new etcd does not come up, its member gets the earlier program back`() async throws {
      let someone = try await Lab.blank(try ownUnits())
      let (present, next) = try Mirror.etcdVersions()
      try await Mirror.serving {
        let apply = try await someone.quorate("apply", "--yes")
        try #require(apply.status == 0, "\(apply.everything)")
      }
      let programs = try await Lab.hosts[0].shell("cd /usr/local/bin; sha256sum $(ls -A)")
      let traffic = try await Lab.traffic([0, 1, 2], of: someone)
      try await Mirror.serving(try await Mirror.withBrokenUpgrade(in: someone.folder)) {
        let upgrade = try await someone.quorate("upgrade", "--to", next, "--yes")
        #expect(upgrade.status == 1, "\(upgrade.everything)")
        #expect(upgrade.errorOutput.contains("it was rolled back, and runs as before"), "\(upgrade.everything)")
      }
      for (member, host) in Lab.hosts.enumerated() {
        #expect(try await host.shell("cd /usr/local/bin; sha256sum $(ls -A)") == programs)
        #expect(try await Lab.etcdctl(member, "endpoint status").contains(" \(present),"))
      }
      try await expectHealth(someone)
      try await traffic.expectAllIsWell()
    }

    @Test(.long) func `Bare hosts that are added to a cluster get their programs by the same command`() async throws {
      var file = try ownUnits("{from: hosts}")
      file.hosts.removeLast(2)
      let someone = try await Lab.blank(file)
      let add = ["member", "add"] + Lab.hosts.dropFirst().map { "\($0.member)=\($0.address)" } + ["--yes"]
      try await Registry.serving(someone) {
        try await Mirror.serving {
          let make = try await someone.quorate(
            "bundle", "make", "site.quorate", "--kubernetes-version", Lab.kubernetes, "--mirror", Mirror.url,
            "--etcd-version", try Mirror.etcdVersion())
          try #require(make.status == 0, "\(make.everything)")
        }
      }
      let apply = try await someone.quorate("apply", "--bundle", "site.quorate", "--yes")
      try #require(apply.status == 0, "\(apply.everything)")
      let refused = try await someone.start(add).ended()
      #expect(refused.status != 0 && refused.errorOutput.contains("add --install"), "\(refused.everything)")
      let added = try await someone.start(add + ["--install", "--bundle", "site.quorate"]).ended()
      try #require(added.status == 0, "\(added.everything)")
      try await expectHealth(someone)
    }

    func expectHealth(_ someone: Operator) async throws {
      let health = try await someone.quorate("health")
      #expect(health.status == 0, "\(health.everything)")
      #expect(health.output.contains("quorum 3 of 3, 2 needed: 1 more may fail"), "\(health.everything)")
      let plan = try await someone.quorate("plan", "--detailed-exit-code")
      #expect(plan.status == 0, "\(plan.everything)")
    }

    /// Resets the hosts. Expects the files that were there before, and none of the programs running.
    func expectReset(by someone: Operator, to before: [Set<String>]) async throws {
      let reset = try await someone.quorate("reset", "--delete-data", "prod", "--yes")
      #expect(reset.status == 0, "\(reset.everything)")
      let after = try await files()
      for (index, host) in Lab.hosts.enumerated() {
        #expect(after[index].symmetricDifference(before[index]).sorted() == [], "\(host.name)")
        #expect(try await host.shell("pidof etcd kubelet containerd containerd-shim-runc-v2 || true") == "")
      }
    }

    /// Each host's files, without logs and files that systemd and users write for themselves. Folders do not count,
    /// because programs make some when they run. It is not an error if a file disappears while `find` runs.
    func files() async throws -> [Set<String>] {
      var files: [Set<String>] = []
      for host in Lab.hosts {
        let paths = try await host.shell(
          #"""
          find / -xdev \( -path /var/log -o -path /var/lib/systemd -o -path /var/tmp -o -path /home \) -prune \
            -o -not -type d -print || true
          """#)
        files.append(Set(paths.split(separator: "\n").map(String.init)))
      }
      return files
    }
  }
}

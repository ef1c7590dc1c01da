import Foundation
import Testing

/// Replacing the etcd program of members that serve, on this machine. The new program is the same etcd in another
/// folder; if QUORATE_NEWER_ETCD names a folder with a newer etcd, it is that one.
@Suite(.timeLimit(.minutes(10))) struct UpgradeScenarios {
  /// A folder with an etcd that runs this machine's own, or fails for one member.
  private func programs(_ laptop: Laptop, failingFor member: String? = nil) throws -> String {
    let folder = laptop.someone.folder.appending(path: "programs")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    let real = ["/usr/bin/etcd", "/usr/local/bin/etcd"].first { FileManager.default.isExecutableFile(atPath: $0) }
    let path = try #require(real, "etcd is not installed")
    if let member {
      try laptop.someone.write(
        "#!/bin/sh\ncase \" $* \" in *\" --name=\(member) \"*) exit 1 ;; esac\nexec \(path) \"$@\"\n",
        to: "programs/etcd", mode: 0o755)
    } else {
      try FileManager.default.copyItem(atPath: path, toPath: folder.path + "/etcd")
    }
    return folder.path
  }

  private func version(_ laptop: Laptop, _ programs: String) async throws -> String {
    let said = try await laptop.someone.run("\(programs)/etcd", "--version")
    return try #require(said.output.firstMatch(of: /etcd Version: (\S+)/).map { String($0.output.1) })
  }

  private func upgrade(_ laptop: Laptop, _ programs: String) async throws -> Program.Ending {
    let version = try await version(laptop, programs)
    let path = ProcessInfo.processInfo.environment["PATH"] ?? "/usr/bin:/bin"
    return try await laptop.someone.run(
      "env", "PATH=\(programs):\(path)", Repository.quorate, "upgrade", "--to", version, "--yes")
  }

  @Test func `Members are upgraded one at a time, the leader last, and writes continue`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      try #require(try await someone.quorate("member", "move-leader", "infra0", "--yes").status == 0)
      let programs = try ProcessInfo.processInfo.environment["QUORATE_NEWER_ETCD"] ?? programs(laptop)
      let traffic = try await laptop.traffic()
      let upgraded = try await upgrade(laptop, programs)
      #expect(upgraded.status == 0, "\(upgraded.everything)")
      // Only a new minor version changes the version of the whole cluster.
      #expect(
        upgraded.output.contains("infra0     is the last one") == (Self.newer != nil), "\(upgraded.everything)")
      #expect(upgraded.output.contains("snapshot of revision"), "\(upgraded.everything)")
      let version = try await version(laptop, programs)
      for member in 0..<3 {
        let status = try await laptop.etcdctl(member, ["endpoint", "status"])
        #expect(status.output.contains(" \(version),"), "\(status.everything)")
      }
      try await traffic.expectAllIsWell()
    }
  }

  @Test(.long) func `A member that does not start with the new program gets the old one back`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      try #require(try await someone.quorate("member", "move-leader", "infra0", "--yes").status == 0)
      let traffic = try await laptop.traffic()
      let failed = try await upgrade(laptop, try programs(laptop, failingFor: "infra2"))
      #expect(failed.status == 1)
      #expect(failed.output.contains("did not start, and is being rolled back"), "\(failed.everything)")
      #expect(failed.errorOutput.contains("it was rolled back, and runs as before"), "\(failed.everything)")
      #expect(failed.errorOutput.contains("done on infra1"), "\(failed.everything)")
      #expect(try await someone.quorate("health").status == 0)
      // apply undoes the completed part, because the configuration still names the old program.
      let back = try await someone.quorate("apply", "--yes")
      #expect(back.status == 0, "\(back.everything)")
      try await traffic.expectAllIsWell()
    }
  }

  @Test func `A member that apply leaves down with a new setting gets its old one back`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      let others = try [1, 2].map(laptop.process)
      let file = try someone.read("cluster.yaml")
      try someone.write(
        file.replacing("spec:\n", with: "spec:\n  etcd: {extraArgs: {cipher-suites: NO_SUCH_SUITE}}\n"), to: "bad.yaml")
      let failed = try await someone.quorate("apply", "--file", "bad.yaml", "--yes")
      #expect(failed.status == 1)
      #expect(failed.errorOutput.contains("NO_SUCH_SUITE"), "\(failed.everything)")
      #expect(failed.errorOutput.contains("it was rolled back, and runs as before"), "\(failed.everything)")
      #expect(try await laptop.etcdctl(0, ["endpoint", "health"]).status == 0)
      #expect(try [1, 2].map(laptop.process) == others)
      #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
    }
  }

  @Test func `Once the cause is fixed, apply starts a member whose supervisor waits for its next attempt`() async throws
  {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      let programs = someone.folder.path
      try someone.write(
        "#!/bin/bash\n[ \"$1\" = --version ] || [ ! -e \"$0.broken\" ] || exit 1\nexec -a \"$0\" /usr/bin/etcd \"$@\"\n",
        to: "etcd", mode: 0o755)
      try #require(try await someone.start(["apply", "--yes"], programs: programs).ended().status == 0)
      try await laptop.stop(2)
      try someone.write("", to: "etcd.broken")
      let failed = try await someone.start(["apply", "--yes"], programs: programs).ended()
      try #require(failed.errorOutput.contains("etcd ended with status 1"), "\(failed.everything)")
      // Its supervisor's wait never ends.
      let supervisor = try #require(try laptop.supervisor(2))
      let children = try String(contentsOfFile: "/proc/\(supervisor)/task/\(supervisor)/children", encoding: .utf8)
      for child in children.split(separator: " ")
      where (try? String(contentsOfFile: "/proc/\(child)/comm", encoding: .utf8)) == "sleep\n" {
        kill(try #require(pid_t(child)), SIGSTOP)
      }
      try FileManager.default.removeItem(atPath: programs + "/etcd.broken")
      let mended = try await someone.start(["apply", "--yes"], programs: programs).ended()
      #expect(mended.status == 0, "\(mended.everything)")
      #expect(try await laptop.etcdctl(2, ["endpoint", "health"]).status == 0)
    }
  }

  private static let newer = ProcessInfo.processInfo.environment["QUORATE_NEWER_ETCD"]

  @Test(.long, .enabled(if: newer != nil))
  func
    `After the cluster's version went up, a failed last member does not get the old etcd, which would not start`()
    async throws
  {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      try #require(try await someone.quorate("member", "move-leader", "infra0", "--yes").status == 0)
      // It runs, and the others can reach it, but its health page is at an address where no one looks.
      let real = try #require(Self.newer)
      let programs = someone.folder.appending(path: "programs")
      try FileManager.default.createDirectory(at: programs, withIntermediateDirectories: true)
      try someone.write(
        """
        #!/bin/sh
        case " $* " in *" --name=infra0 "*)
          for a do
            shift
            case $a in --listen-metrics-urls=*) a=--listen-metrics-urls=http://127.0.0.1:0 ;; esac
            set -- "$@" "$a"
          done ;;
        esac
        exec \(real)/etcd "$@"

        """, to: "programs/etcd", mode: 0o755)
      let traffic = try await laptop.traffic()
      let failed = try await upgrade(laptop, programs.path)
      #expect(failed.status == 1)
      #expect(
        failed.errorOutput.contains("it is not rolled back: every member has answered with etcd"),
        "\(failed.everything)"
      )
      // The command in the error message works when typed.
      let setting = try #require(failed.errorOutput.firstMatch(of: /write `etcd: \{version: (\S+)\}`/)).output.1
      let file = someone.folder.appending(path: "cluster.yaml")
      let text = try String(contentsOf: file, encoding: .utf8)
      try text.replacing("spec:\n", with: "spec:\n  etcd: {version: \(setting)}\n", maxReplacements: 1)
        .write(to: file, atomically: true, encoding: .utf8)
      let path = ProcessInfo.processInfo.environment["PATH"] ?? "/usr/bin:/bin"
      let mended = try await someone.run("env", "PATH=\(real):\(path)", Repository.quorate, "apply", "--yes")
      #expect(mended.status == 0, "\(mended.everything)")
      #expect(try await laptop.etcdctl(0, ["endpoint", "status"]).output.contains(" \(setting),"))
      try await traffic.expectAllIsWell()
    }
  }

  @Test func `An upgrade that etcd does not support is refused, and nothing is touched`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      let processes = try (0..<3).map(laptop.process)
      for (version, why) in [("3.9.0", "at once"), ("3.2.0", "etcd does not go back")] {
        let refused = try await someone.quorate("upgrade", "--to", version, "--yes")
        #expect(refused.status != 0)
        #expect(refused.errorOutput.contains(why), "\(refused.everything)")
      }
      #expect(try await someone.quorate("upgrade", "--to", "newest").status == 64)
      #expect(try (0..<3).map(laptop.process) == processes)
    }
  }
}

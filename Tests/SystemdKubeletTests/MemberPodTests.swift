import QuorateContracts
import QuorateTesting
import SystemdKubelet
import Testing

/// Stopping and starting the member's static pod, with the commands that a host gets.
@Suite struct MemberPodTests {
  /// A host in a folder of this machine, without a kubelet.
  private struct Place {
    let root: String
    let member: MemberContext
    var manifest: String { member.host.layout.staticPodManifest }
    var parked: String { member.host.layout.parkedManifest }

    init() async throws {
      let made = await LocalProgram.run(["mktemp", "-d", "/tmp/quorate pod-XXXXXX"])
      let root = String(made.text.prefix { $0 != "\n" })
      try #require(made.status == 0 && !root.isEmpty)
      self.root = root
      member = try #require(MemberFixture.member { host, _ in host.root = root })
      _ = await LocalProgram.run(["mkdir", "-p", member.host.layout.manifestsFolder])
    }

    func remove() async { _ = await LocalProgram.run(["rm", "-rf", "--", root]) }

    func write(_ text: String, to path: String) async {
      _ = await LocalProgram.run(["sh", "-c", "cat >\"$1\"", "write", path], input: Array(text.utf8))
    }

    func read(_ path: String) async -> String? {
      let read = await LocalProgram.run(["cat", "--", path])
      return read.status == 0 ? read.text : nil
    }

    /// The plugin's reply for the current state.
    func reply(kubelet version: String = "1.20.2") async throws -> ServiceReply {
      var host = KubeletHostAnswers(version: version)
      for path in [manifest, parked] { host.files[path] = await read(path) }
      return try await SystemdKubelet().service(for: member, answers: host.answers)
    }
  }

  @Test func `A stopped member's manifest is kept aside, reported, and put back by a start`() async throws {
    let place = try await Place()
    await place.write("the manifest\n", to: place.manifest)
    let reply = try await place.reply()
    #expect(!reply.needsStart)
    let (stop, start) = (try #require(reply.stop.first), try #require(reply.start.first))
    // Both are safe to repeat.
    for _ in 1...2 {
      let stopped = await LocalProgram.run(stop)
      #expect(stopped.status == 0, "\(stopped.text)\(stopped.errorText)")
      #expect(await place.read(place.manifest) == nil)
      #expect(await place.read(place.parked) == "the manifest\n")
    }
    let seen = try await place.reply()
    #expect(seen.needsStart)
    #expect(seen.findings.contains { $0.code == "member.not-running" && $0.why.contains(place.parked) })
    for _ in 1...2 {
      #expect(await LocalProgram.run(start).status == 0)
      #expect(await place.read(place.manifest) == "the manifest\n")
      #expect(await place.read(place.parked) == nil)
    }
    #expect(try await !place.reply().needsStart)
    await place.remove()
  }

  @Test func `A stop on a host without a manifest does nothing, and a start there says so`() async throws {
    let place = try await Place()
    let reply = try await place.reply()
    #expect(await LocalProgram.run(try #require(reply.stop.first)).status == 0)
    let started = await LocalProgram.run(try #require(reply.start.first))
    #expect(started.status == 1)
    #expect(started.text == "neither \(place.manifest) nor \(place.parked) is there\n")
    await place.remove()
  }

  @Test func `A start keeps an existing manifest, because the one kept aside is older`() async throws {
    let place = try await Place()
    let reply = try await place.reply()
    await place.write("new\n", to: place.manifest)
    _ = await LocalProgram.run(["mkdir", "-p", place.member.host.layout.quorateFolder])
    await place.write("old\n", to: place.parked)
    #expect(await LocalProgram.run(try #require(reply.start.first)).status == 0)
    #expect(await place.read(place.manifest) == "new\n")
    #expect(await place.read(place.parked) == nil)
    await place.remove()
  }

  @Test func `If etcd is not run by a kubelet, the stop fails and the manifest is put back`() async throws {
    let place = try await Place()
    await place.write("the manifest\n", to: place.manifest)
    let stop = try #require(try await place.reply().stop.first)
    // Another process with the member's flags. It ends with its input.
    let text =
      "mkfifo \"$1/input\" && exec 3<>\"$1/input\"; f=$1; name=$2; data=$3; shift 3; "
      + "sh -c 'read -r _ <\"$0\"; :' \"$f/input\" \"--name=$name\" \"--data-dir=$data\" & p=$!; "
      + "\"$@\"; s=$?; kill -0 \"$p\" && echo alive; echo >&3; wait \"$p\"; exit \"$s\""
    let host = place.member.host
    let stopped = await LocalProgram.run(
      ["sh", "-c", text, "other", place.root, host.name, host.layout.dataFolder] + stop.arguments)
    #expect(stopped.status == 1)
    #expect(stopped.text == "etcd runs, and kubelet.service does not: nobody ends the pod\nalive\n")
    #expect(await place.read(place.manifest) == "the manifest\n")
    #expect(await place.read(place.parked) == nil)
    await place.remove()
  }

  @Test(arguments: ["stop", "restart", "restart with a new manifest"])
  func `A pod does not hang on its connection to a dead peer when it ends`(_ action: String) async throws {
    let place = try await Place()
    await place.write("the manifest\n", to: place.manifest)
    let reply = try await place.reply(kubelet: "1.33.4")
    let commands = [
      "stop": reply.stop, "restart": reply.restartUnchanged, "restart with a new manifest": reply.restart,
    ]
    let command = try #require(commands[action]?.first)
    // This shell has the member's flags, so it stands for etcd. It ends when the manifest moves or the kubelet restarts.
    let text = """
      exec 3>&1; text=$3; shift 4
      ss() {
        if [ "$1" = -tK ]; then echo "close $3" >&3; return; fi
        echo "0 126 10.0.0.6:53286 10.0.0.7:2380 users:((etcd,pid=$$,fd=12)) timer:(on,21sec,7)"
        echo "0 90 10.0.0.6:41000 10.0.0.99:443 users:((other,pid=1,fd=3)) timer:(on,21sec,7)"
      }
      mv() { trap - EXIT; echo end; exit; }; systemctl() { mv; }
      eval "$text"
      """
    let host = place.member.host
    // This machine's own pods are not waited for.
    let arguments = command.arguments.map { $0 == "/proc" ? place.root : $0 }
    let result = await LocalProgram.run(
      ["sh", "-c", text, "etcd"] + arguments + ["--name=\(host.name)", "--data-dir=\(host.layout.dataFolder)"])
    #expect(result.status == 0 && result.text == "close 10.0.0.7:2380\nend\n", "\(result.text) \(result.errorText)")
    await place.remove()
  }
}

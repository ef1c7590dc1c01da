import Glibc
import QuorateKubeadm
import QuorateTesting
import SystemdKubelet
import Testing

/// What a host is reported to lack, so that Quorate can install it.
@Suite struct HostNeedsTests {
  private static let images = ["k8s.gcr.io/etcd:3.4.13-0", "k8s.gcr.io/pause:3.2"]

  private func reply(
    _ settings: [String: SettingsValue] = [:], _ change: (inout KubeletHostAnswers) -> Void = { _ in }
  ) async throws -> ServiceReply {
    var host = KubeletHostAnswers()
    change(&host)
    return try await SystemdKubelet(settings: .object(settings))
      .service(for: #require(MemberFixture.member()), answers: host.answers)
  }

  /// What is not met, by its name.
  private func missing(
    _ settings: [String: SettingsValue] = [:], _ change: (inout KubeletHostAnswers) -> Void = { _ in }
  ) async throws -> [String] {
    names(try await reply(settings, change).needs.filter { !$0.isMet })
  }

  private func names(_ needs: [HostNeed]) -> [String] {
    needs.map { need in
      switch need.kind {
      case .program(let name), .image(let name): name
      case .noSwap: "no swap"
      }
    }
  }

  /// A machine as its installer leaves it: systemd, and swap.
  private func bare(_ host: inout KubeletHostAnswers) {
    host.unit = "LoadState=not-found\n"
    host.unitText = ""
    host.kubeletPath = nil
    host.version = nil
    host.containerd = nil
    host.containerdVersion = nil
    host.sockets = []
    host.image = ""
    host.swaps += "/dev/sda2 partition 1 0 -2\n"
  }

  @Test func `A host that has everything lacks nothing`() async throws {
    let needs = try await reply().needs
    #expect(names(needs) == ["kubelet", "containerd", "runc"] + Self.images + ["no swap"])
    #expect(!needs.isEmpty && needs.allSatisfy { $0.isMet })
    #expect(needs.first?.version == Version(1, 20, 2) && needs.first?.seen == Version(1, 20, 2))
  }

  @Test func `A bare host lacks all of it, and is told to let Quorate install it`() async throws {
    #expect(try await missing([:], bare) == ["kubelet", "containerd", "runc"] + Self.images + ["no swap"])
    let findings = try await reply([:], bare).findings
    #expect(findings.map(\.code) == ["host.no-kubelet", "host.no-runtime", "host.swap"])
    #expect(!findings.isEmpty && findings.allSatisfy { $0.fix.hasPrefix("run quorate apply --install, or ") })
  }

  @Test func `A host that may have swap does not need it off`() async throws {
    #expect(try await !missing(["failSwapOn": .boolean(false)], bare).contains("no swap"))
  }

  @Test func `A containerd that does not run is there, and is not installed again`() async throws {
    func stopped(_ host: inout KubeletHostAnswers) {
      host.sockets = []
      host.image = ""
      host.files["/usr/sbin/runc"] = ""
    }
    #expect(try await missing { stopped(&$0) } == [])
    let finding = try #require(try await reply([:], stopped).findings.first)
    #expect(finding.code == "host.no-runtime" && finding.fix.hasPrefix("start one"))
  }

  @Test func `An installation that ended before containerd was started is continued`() async throws {
    let found = try await missing {
      $0.sockets = []
      $0.image = ""
      $0.files["/usr/local/bin/containerd"] = ""
      $0.files["/usr/local/sbin/runc"] = ""
    }
    #expect(found == ["containerd"] + Self.images)
  }

  @Test func `Another runtime is the user's own, and so is a kubelet that the configuration names`() async throws {
    let crio = try await reply([:]) {
      $0.sockets = ["/run/crio/crio.sock"]
      $0.image = "/run/crio/crio.sock has it\n"
    }
    #expect(names(crio.needs) == ["kubelet", Self.images[0], "registry.k8s.io/pause:3.10.1", "no swap"])
    #expect(!crio.needs.isEmpty && crio.needs.allSatisfy { $0.isMet })
    let endpoint: [String: SettingsValue] = ["runtimeEndpoint": .string("unix:///run/k3s/containerd/containerd.sock")]
    #expect(try await missing(endpoint, bare) == ["kubelet", "no swap"])
    #expect(try await !missing(["kubelet": .string("/opt/bin/kubelet")], bare).contains("kubelet"))
    #expect(try await missing(["kubelet": .string("/usr/local/bin/kubelet")], bare).contains("kubelet"))
  }

  @Test(arguments: [("1.20.15", true), ("1.21.0", false)])
  func `A kubelet that Quorate has installed must be of the cluster's minor version`(
    _ version: String, _ isMet: Bool
  ) async throws {
    let needs = try await reply([:]) {
      $0.unit = $0.unit.replacing("/usr/bin/kubelet", with: "/usr/local/bin/kubelet")
      $0.version = version
    }.needs
    #expect(
      needs.first == HostNeed(.program("kubelet"), version: Version(1, 20, 2), seen: Version(version), isMet: isMet))
    // One of a package stays.
    #expect(try await reply([:]) { $0.version = version }.needs.first?.isMet == true)
  }

  @Test func `Images are looked for in the runtime that is there`() async throws {
    let socket = "/run/containerd/containerd.sock"
    #expect(try await missing { $0.image = "\(socket) pauses:\n\(socket)\n" } == Self.images)
    #expect(try await missing { $0.image = "\(socket) pauses: k8s.gcr.io/pause:3.2\n\(socket)\n" } == [Self.images[0]])
    #expect(
      try await missing { $0.image = "\(socket) pauses: k8s.gcr.io/pause:3.1\n\(socket) has it\n" } == [Self.images[1]])
    // No runtime could be asked, and the kubelet can pull them.
    #expect(try await missing { $0.image = "" } == [])
  }

  @Test func `containerd is asked once for etcd's image and the sandbox's`() async throws {
    let made = await LocalProgram.run(["mktemp", "-d", "/tmp/quorate-XXXXXX"])
    let folder = String(made.text.prefix { $0 != "\n" })
    try #require(made.status == 0)
    let path = folder + "/containerd.sock"
    let descriptor = try listener(at: path)
    defer { close(descriptor) }
    let plugin = try SystemdKubelet(settings: .object(["runtimeEndpoint": .string("unix://" + path)]))
    let probes = try await plugin.probes(for: #require(MemberFixture.member()))
    let found = probes.compactMap { probe -> HostCommand? in
      if case .command("systemd-kubelet.image", let command) = probe { command } else { nil }
    }
    let command = try #require(found.first)
    // A ctr of this test's, which has what it is given and writes down what it is asked for.
    let text =
      "there=$1; export there; shift 2; ctr() { echo \"$*\" >&2; printf \"%s\\n\" $there; }; export -f ctr; "
      + "exec bash \"$@\""
    func answer(_ there: String) async -> LocalProgram.Result {
      await LocalProgram.run(["bash", "-c", text, "host", there] + command.arguments)
    }
    let both = await answer("k8s.gcr.io/etcd:3.4.13-0 k8s.gcr.io/pause:3.2")
    #expect(both.text == "\(path) pauses: k8s.gcr.io/pause:3.2\n\(path) has it\n")
    #expect(
      both.errorText
        == "--address \(path) --namespace k8s.io images ls -q name==k8s.gcr.io/etcd:3.4.13-0 name~=pause\n")
    #expect(await answer("").text == "\(path) pauses:\n\(path)\n")
    _ = await LocalProgram.run(["rm", "-rf", "--", folder])
  }

  /// A socket in the file system; nobody answers there.
  private func listener(at path: String) throws -> Int32 {
    let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    var name = sockaddr_un()
    name.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &name.sun_path) { $0.copyBytes(from: Array(path.utf8.prefix($0.count - 1))) }
    let size = socklen_t(MemoryLayout<sockaddr_un>.size)
    let status = withUnsafePointer(to: &name) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { bind(descriptor, $0, size) }
    }
    try #require(status == 0)
    return descriptor
  }
}

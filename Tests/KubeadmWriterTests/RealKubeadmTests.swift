import Glibc
import QuorateKubeadm
import QuorateTesting
import StaticPod
import Testing

@testable import KubeadmWriter

enum RealKubeadm {
  /// The folder of a real kubeadm: the one in `QUORATE_KUBEADM`, or the lab's.
  static let folder: String? = {
    guard geteuid() == 0 else { return nil }
    let cache = getenv("QUORATE_LAB_CACHE").map { String(cString: $0) } ?? "/var/tmp/quorate-lab"
    let path = getenv("QUORATE_KUBEADM").map { String(cString: $0) } ?? cache + "/bin/kubeadm"
    return access(path, X_OK) == 0 ? path.lastIndex(of: "/").map { String(path[..<$0]) } : nil
  }()
}

/// The probe as hosts run it, on this machine: with a real kubeadm, as root.
@Suite(.enabled(if: RealKubeadm.folder != nil, "no kubeadm, or not root")) struct RealKubeadmTests {
  private func answer(_ probe: Probe, _ before: [String] = []) async throws -> ProbeAnswer {
    guard case .command(_, let command) = probe else { throw CancellationError() }
    let search = "PATH=\(try #require(RealKubeadm.folder)):/usr/sbin:/usr/bin:/sbin:/bin"
    let result = await LocalProgram.run(["env", search] + before + command.arguments)
    return .command(status: result.status, output: result.output)
  }

  @Test func `It writes the same as static-pod, byte for byte, and leaves the host as it was`() async throws {
    let folders = ["/etc/kubernetes", "/var/lib/etcd", "/srv/etcd data", "/srv/quorate"]
    let before = folders.map { access($0, F_OK) }
    let answers = try await ProbeAnswers([HostKubeadm.probe.key: answer(HostKubeadm.probe)])
    let version = try #require(HostKubeadm.version(in: answers))
    // The fixtures cover only a few versions.
    let plain = (name: "a member of \(version)", member: try #require(MemberFixture.member(kubernetes: version)))
    for (name, fixture) in [plain] + MemberFixture.all() where fixture.kubernetesVersion == version {
      var all = answers
      all.byKey[KubeadmRun.id] = try await answer(try #require(KubeadmRun.probe(for: fixture)))
      // kubeadm does not advertise a loopback address.
      guard !fixture.host.address.isLoopback else {
        let reply = try await KubeadmWriter().manifest(for: fixture, answers: all)
        #expect(reply.findings.map(\.code) == ["kubeadm.failed"], "\(name)")
        continue
      }
      for phase in [MemberPhase.founding, .existing] {
        var member = fixture
        member.phase = phase
        let theirs = try await KubeadmWriter().manifest(for: member, answers: all)
        let ours = try await StaticPod().manifest(for: member, answers: all)
        #expect(theirs.findings == [], "\(name)")
        #expect(theirs.manifest == ours.manifest, "\(name)")
        #expect(theirs.configuration == ours.configuration, "\(name)")
        #expect(theirs.manifest.count == 1)
      }
    }
    #expect(folders.map { access($0, F_OK) } == before)
    let mounts = await LocalProgram.run(["grep", "-c", "^quorate ", "/proc/mounts"])
    #expect(mounts.text == "0\n")
  }

  @Test func `kubeadm's error is quoted`() async throws {
    let member = try #require(MemberFixture.member(kubernetes: Version(1, 31, 0)))
    let answers = try await ProbeAnswers([KubeadmRun.id: answer(try #require(KubeadmRun.probe(for: member)))])
    guard case .failed(let why) = KubeadmRun.outcome(in: answers) else { throw CancellationError() }
    #expect(why.contains("v1beta4"), "\(why)")
  }

  @Test func `A user who may not create a mount namespace gets a clear error`() async throws {
    let member = try #require(MemberFixture.member())
    let answers = try await ProbeAnswers([
      KubeadmRun.id: answer(
        try #require(KubeadmRun.probe(for: member)), ["setpriv", "--reuid=65534", "--clear-groups"])
    ])
    guard case .notRun(let why) = KubeadmRun.outcome(in: answers) else { throw CancellationError() }
    #expect(why.contains("unshare"), "\(why)")
  }
}

import QuorateKubeadm
import QuorateTesting
import SystemdKubelet
import Testing

/// Restarting the kubelet for a member's new pod, with the commands that a host gets.
@Suite struct PodBackOffTests {
  private func reply(kubelet version: String) async throws -> ServiceReply {
    let member = try #require(MemberFixture.member { _, _ in })
    return try await SystemdKubelet().service(for: member, answers: KubeletHostAnswers(version: version).answers)
  }

  /// Runs the command for a changed manifest on a pretended host, whose member is in an old pod. Each pause there takes
  /// ten seconds, and lets one event happen.
  ///
  /// - Returns: The pauses, and what systemctl was told.
  private func restart(while events: String..., systemctlEndsWith status: Int = 0) async throws -> [String] {
    let command = try #require(try await reply(kubelet: "1.33.4").restart.first)
    let host = """
      text=$1; shift; root=$(mktemp -d); trap 'rm -rf "$root"' EXIT; cd "$root"; pauses=0
      start() { mkdir "$1"; printf '0::/kubepods.slice/kubepods-burstable-pod%032d.slice/a.scope\\n' "$2" >"$1/cgroup"; }
      sleep() { pauses=$((pauses + 1)); echo pause; eval "$(sed -n "${pauses}p" events)"; }
      date() { echo $((pauses * 10)); }
      systemctl() { echo "$*"; return \(status); }
      printf '%s\\n' "$@" >events; start 100 1; start 101 1; set -- "$root"; eval "$text"
      """
    let result = await LocalProgram.run(["sh", "-c", host, "host", command.arguments[2]] + events)
    #expect(result.status == 0, "\(result.errorText)")
    return result.text.split(separator: "\n").map(String.init)
  }

  private let restarted = "try-restart --no-block kubelet.service"

  @Test func `The kubelet is restarted when both etcd and its sandbox have ended`() async throws {
    #expect(try await restart(while: "rm -r 100", "rm -r 101") == ["pause", "pause", restarted])
  }

  @Test func `A kubelet that has started the new pod by itself is left alone`() async throws {
    #expect(try await restart(while: "rm -r 100", "start 102 2") == ["pause", "pause"])
  }

  @Test func `A pod that does not end is waited for only as long as its grace lasts`() async throws {
    #expect(try await restart() == ["pause", "pause", "pause", "pause"])
  }

  @Test func `If the kubelet cannot be restarted, the run goes on and waits for it`() async throws {
    #expect(try await restart(while: "rm -r 100 101", systemctlEndsWith: 1) == ["pause", restarted])
  }

  @Test func `Only a kubelet that would wait is restarted`() async throws {
    let (old, recent) = (try await reply(kubelet: "1.20.2"), try await reply(kubelet: "1.33.4"))
    #expect(old.restart.isEmpty && old.restartUnchanged.count == 1)
    #expect(recent.restartUnchanged.last?.arguments.last?.contains(restarted) == true)
  }
}

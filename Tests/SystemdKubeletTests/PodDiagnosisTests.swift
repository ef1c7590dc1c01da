import QuorateKubeadm
import QuorateTesting
import SystemdKubelet
import Testing

/// What a host reports about a static pod that does not start. The command uses the test's own systemd and journal.
@Suite struct PodDiagnosisTests {
  private func failure(_ journal: [String], kubelet: String = "ActiveState=active\nSubState=running", log: String = "")
    async throws
    -> String
  {
    let member = try #require(MemberFixture.member())
    let reply = try await SystemdKubelet().service(for: member, answers: KubeletHostAnswers().answers)
    let command = try #require(reply.diagnosis?.failure)
    let text =
      "state=$1 journal=$2 log=$3; export state journal log; shift 4; systemctl() { printf '%s\\n' \"$state\"; }; "
      + "journalctl() { printf '%s\\n' \"$journal\"; }; "
      + "crictl() { printf '%s\\n' \"$log\"; }; export -f systemctl journalctl crictl; exec bash \"$@\""
    return await LocalProgram.run(
      ["bash", "-c", text, "host", kubelet, journal.joined(separator: "\n"), log] + command.arguments
    ).text
  }

  private func syncing(_ action: String, _ cause: String) -> String {
    #"E1220 02:29:51.604452    1234 pod_workers.go:1298] "Error syncing pod, skipping" err="failed to \"\#(action)\" "#
      + #"for \"etcd\" with \#(cause)" pod="kube-system/etcd-infra0" podUID="0""#
  }

  @Test func `A container that ended once may have started too early, and one that ends every time has failed`()
    async throws
  {
    let once = syncing("StartContainer", #"CrashLoopBackOff: \"back-off 10s restarting failed container=etcd pod=x\""#)
    let again = syncing("StartContainer", #"CrashLoopBackOff: \"back-off 20s restarting failed container=etcd pod=x\""#)
    let long = syncing(
      "StartContainer", #"CrashLoopBackOff: \"back-off 5m0s restarting failed container=etcd pod=x\""#)
    #expect(try await failure([once, once, once]) == "")
    // Quorate restarted it twice before, as when a CA is rotated. The kubelet holds it back, and it starts after
    // that.
    #expect(try await failure([again, again]) == "")
    for journal in [[once, again], [again, once, again], [long]] {
      #expect(try await failure(journal) == "etcd ends each time that the kubelet starts it\n")
    }
  }

  @Test func `A pod whose ports the old pod held for a while is not said to end every time`() async throws {
    let waits = ["10s", "20s", "40s"].map {
      syncing("StartContainer", #"CrashLoopBackOff: \"back-off \#($0) restarting failed container=etcd pod=x\""#)
    }
    let taken = "etcdmain: listen tcp 10.0.0.6:2380: bind: address already in use"
    #expect(try await failure(waits.dropLast(), log: taken) == "")
    #expect(try await failure(waits, log: taken) == "etcd ends each time that the kubelet starts it\n")
  }

  @Test func `An image that cannot be pulled and a sandbox that cannot be made are causes if they persist`()
    async throws
  {
    let pulling = syncing("StartContainer", #"ErrImagePull: \"not found\""#)
    #expect(try await failure([pulling, pulling]) == "")
    let image = "its image is not on the host and cannot be pulled\n"
    #expect(try await failure([pulling, pulling, pulling]) == image)
    #expect(try await failure([syncing("StartContainer", #"ErrImageNeverPull: \"x\""#)]) == image)
    let sandbox = syncing("CreatePodSandbox", #"CreatePodSandboxError: \"no pause image\""#)
    #expect(try await failure([sandbox, sandbox, sandbox]) == "the container runtime cannot start it\n")
  }

  @Test func `A refused manifest and a kubelet that is not running are reported`() async throws {
    let refused =
      #"E1220 02:29:51.6 885 file.go:187] "Could not process manifest file" "#
      + #"err="no" path="/etc/kubernetes/manifests/etcd.yaml""#
    #expect(try await failure([refused, refused]) == "the kubelet refuses its manifest\n")
    #expect(
      try await failure([], kubelet: "ActiveState=inactive\nSubState=dead")
        == "nothing runs it: kubelet.service does not run\n")
    #expect(try await failure([], kubelet: "ActiveState=inactive\nSubState=dead\nJob=12") == "")
    #expect(try await failure([]) == "")
  }
}

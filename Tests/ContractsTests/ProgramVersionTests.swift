import QuorateKubeadm
import Testing

@Suite struct ProgramVersionTests {
  @Test(
    arguments: [
      (ProgramVersion.etcd, "etcd Version: 3.4.23\nGit SHA: x\n", Version(3, 4, 23)),
      (.etcd, "warning: unsupported\netcd Version: 3.5.15\n", Version(3, 5, 15)), (.etcd, "3.5.15\n", nil),
      (.kubelet, "Kubernetes v1.20.2\n", Version(1, 20, 2)), (.kubelet, "Kubernetes v\n", nil),
      (.kubeadm, "v1.31.0\n", Version(1, 31)), (.kubeadm, "1.31.0\n", nil), (.kubeadm, "", nil),
      (.containerd, "containerd github.com/containerd/containerd v1.6.20 8165feab\n", Version(1, 6, 20)),
      (.containerd, "containerd containerd.io 1.7.24~ds1 88bf19b\n", Version(1, 7, 24)),
      (.containerd, "containerd\n", nil),
    ] as [(ProgramVersion, String, Version?)])
  func `Each program's own way to print its version is read`(
    _ program: ProgramVersion, _ output: String, _ version: Version?
  ) {
    #expect(program.version(in: output) == version)
  }

  @Test(arguments: [(124, true), (137, true), (127, false), (0, false)] as [(Int32, Bool)])
  func `A command that timed out is told apart from one that does not exist`(_ status: Int32, _ isSilent: Bool) {
    let answers = ProbeAnswers(["version": .command(status: status, output: [])])
    #expect(answers.ranOutOfTime("version") == isSilent)
    #expect(!answers.ranOutOfTime("other"))
  }
}

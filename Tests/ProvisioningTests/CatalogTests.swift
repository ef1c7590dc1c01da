import QuoratePlan
import Testing

@testable import QuorateProvisioning

/// Which releases belong together, and where they are.
@Suite struct CatalogTests {
  @Test(arguments: KubernetesRelease.knownMinors)
  func `Every known Kubernetes version gets a containerd that its kubelet can speak to`(minor: Int) {
    let containerd = RuntimeVersions(kubernetes: Version(1, minor)).containerd
    // Kubelets before 1.23 speak only CRI v1alpha2, which containerd 2.0 dropped; those since 1.26 only v1, which 1.6 brought.
    if minor < 23 { #expect(containerd < Version(2, 0)) }
    if minor >= 26 { #expect(containerd >= Version(1, 6)) }
    if minor >= 36 { #expect(containerd >= Version(2, 0)) }
  }

  @Test func `Release files are where the projects publish them`() throws {
    let files = try ReleaseCatalog.files(
      kubernetes: Version(1, 33, 4), etcd: Version(3, 5, 21), machine: "x86_64",
      versions: ["containerd": "1.7.27", "runc": "1.2.6"])
    let github = "github.com/"
    #expect(
      files.map(\.place) == [
        "dl.k8s.io/release/v1.33.4/bin/linux/amd64/kubelet",
        github + "containerd/containerd/releases/download/v1.7.27/containerd-static-1.7.27-linux-amd64.tar.gz",
        github + "opencontainers/runc/releases/download/v1.2.6/runc.amd64",
        github + "etcd-io/etcd/releases/download/v3.5.21/etcd-v3.5.21-linux-amd64.tar.gz",
      ])
    #expect(
      files.map(\.sums) == [
        "dl.k8s.io/release/v1.33.4/bin/linux/amd64/kubelet.sha256",
        github
          + "containerd/containerd/releases/download/v1.7.27/containerd-static-1.7.27-linux-amd64.tar.gz.sha256sum",
        github + "opencontainers/runc/releases/download/v1.2.6/runc.sha256sum",
        github + "etcd-io/etcd/releases/download/v3.5.21/SHA256SUMS",
      ])
  }

  @Test func `Both names of an architecture mean the same`() throws {
    func places(_ machine: String) throws -> [String] {
      try ReleaseCatalog.files(kubernetes: Version(1, 37), etcd: Version(3, 7), machine: machine).map(\.place)
    }
    #expect(try places("aarch64") == places("arm64"))
    #expect(try places("aarch64").count { $0.contains("arm64") } == 4)
    #expect(try places("x86_64") == places("amd64"))
  }

  @Test func `A machine or a Kubernetes version without programs is an error that says which there are`() {
    let machine = #expect(throws: RunFailure.self) {
      try ReleaseCatalog.files(kubernetes: Version(1, 33), etcd: Version(3, 5), machine: "riscv64")
    }
    #expect(machine?.code == "install.machine")
    let version = #expect(throws: RunFailure.self) {
      try ReleaseCatalog.images(kubernetes: Version(1, 19), etcd: Version(3, 4))
    }
    #expect(version?.code == "install.kubernetes")
    #expect(version?.why.contains("v1.20") == true)
  }

  @Test func `The images are etcd's and the sandbox's`() throws {
    #expect(
      try ReleaseCatalog.images(kubernetes: Version(1, 33, 4), etcd: Version(3, 5, 21)) == [
        "registry.k8s.io/etcd:3.5.21-0", "registry.k8s.io/pause:3.10",
      ])
  }

  @Test func `A mirror's own versions count, one by one, and must be versions`() throws {
    let proposed = RuntimeVersions(kubernetes: Version(1, 33))
    let mixed = try RuntimeVersions(kubernetes: Version(1, 33), stated: ["runc": "1.1.5", "other": "x"])
    #expect(mixed.runc == Version(1, 1, 5))
    #expect(mixed.containerd == proposed.containerd)
    let failure = #expect(throws: RunFailure.self) {
      try RuntimeVersions(kubernetes: Version(1, 33), stated: ["containerd": "latest"])
    }
    #expect(failure?.what.contains("latest") == true)
  }

  @Test func `containerd gets its configuration in the format that it reads`() {
    let old = ContainerdConfiguration.text(Version(1, 7, 31), sandboxImage: "k8s.gcr.io/pause:3.2")
    #expect(old.contains("\nversion = 2\n"))
    #expect(old.contains("\nsandbox_image = \"k8s.gcr.io/pause:3.2\"\n"))
    let new = ContainerdConfiguration.text(Version(2, 3, 4), sandboxImage: "registry.k8s.io/pause:3.10")
    #expect(new.contains("\nversion = 3\n"))
    #expect(new.contains("\nsandbox = \"registry.k8s.io/pause:3.10\"\n"))
    for text in [old, new] {
      #expect(text.contains("\nSystemdCgroup = true\n"))
      #expect(text.contains("\nruntime_type = \"io.containerd.runc.v2\"\n"))
    }
    let odd = ContainerdConfiguration.text(Version(2, 3, 4), sandboxImage: "a\"\nroot = \"/tmp")
    #expect(!odd.contains("root ="))
  }
}

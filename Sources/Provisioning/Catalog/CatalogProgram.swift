internal import QuoratePlan

/// A program that hosts may lack: where its releases are published, and where their files go on a host.
///
/// All of it goes to `/usr/local`, which belongs to the host's administrator and to no package (Filesystem Hierarchy Standard 4.9).
enum CatalogProgram: String, Sendable, CaseIterable {
  case kubelet, containerd, runc, etcd

  /// A file that a release installs on a host.
  struct Part: Sendable, Hashable {
    /// Its name in the release's archive; nil: the release is the file itself.
    var member: String?
    /// Its path on the host.
    var path: String
  }

  /// The file that the project publishes.
  ///
  /// Sources: kubernetes.io, "Download Kubernetes"; the release pages of etcd-io/etcd, containerd/containerd and
  /// opencontainers/runc, and `docs/getting-started.md` of containerd.
  func release(_ version: Version, _ architecture: Architecture) -> ReleaseFile {
    let name = architecture.rawValue
    switch self {
    case .kubelet:
      let place = "dl.k8s.io/release/v\(version)/bin/linux/\(name)/kubelet"
      return ReleaseFile(place: place, sums: place + ".sha256")
    case .containerd:
      // The usual archive needs glibc 2.34, which RHEL 8, Ubuntu 20.04 and Amazon Linux 2 lack.
      func archive(_ kind: String) -> ReleaseFile {
        let place =
          "github.com/containerd/containerd/releases/download/v\(version)/\(kind)-\(version)-linux-\(name).tar.gz"
        return ReleaseFile(place: place, sums: place + ".sha256sum")
      }
      var file = archive("containerd-static")
      file.substitutes = [archive("containerd")]
      return file
    case .runc:
      let folder = "github.com/opencontainers/runc/releases/download/v\(version)/"
      return ReleaseFile(place: folder + "runc." + name, sums: folder + "runc.sha256sum")
    case .etcd:
      let folder = "github.com/etcd-io/etcd/releases/download/v\(version)/"
      return ReleaseFile(
        place: folder + Self.etcdFolder(version, architecture) + ".tar.gz", sums: folder + "SHA256SUMS")
    }
  }

  /// The files of a release that go to a host, and their places there.
  func parts(_ version: Version, _ architecture: Architecture) -> [Part] {
    switch self {
    case .kubelet: return [Part(path: "/usr/local/bin/kubelet")]
    case .containerd:
      // Its archive has more: a program for load tests, and in 1.x two older shims that no kubelet asks for.
      return ["containerd", "containerd-shim-runc-v2", "ctr"].map { name in
        Part(member: "bin/" + name, path: "/usr/local/bin/" + name)
      }
    case .runc: return [Part(path: "/usr/local/sbin/runc")]
    case .etcd:
      // etcdutl came with 3.5. etcd is the last one: a host that has it has the others too, even after an interruption.
      let names = ["etcdctl"] + (version >= Version(3, 5) ? ["etcdutl"] : []) + ["etcd"]
      return names.map { name in
        Part(member: Self.etcdFolder(version, architecture) + "/" + name, path: "/usr/local/bin/" + name)
      }
    }
  }

  private static func etcdFolder(_ version: Version, _ architecture: Architecture) -> String {
    "etcd-v\(version)-linux-\(architecture.rawValue)"
  }
}

internal import QuoratePlan

/// A processor for which every program of the catalog is published, as the projects and registries name it.
enum Architecture: String, Sendable, CaseIterable {
  case amd64, arm64

  /// Reads what `uname -m` says, or the name itself; nil: there are no programs for it.
  init?(machine: String) {
    switch machine {
    case "x86_64", "amd64": self = .amd64
    case "aarch64", "arm64": self = .arm64
    default: return nil
    }
  }

  /// An error if a release of etcd does not start on this processor (`checkSupportArch` in `etcdmain/etcd.go`).
  func finding(aboutEtcd version: Version, host: String) -> Finding? {
    guard self == .arm64, version < Version(3, 5) else { return nil }
    return Finding(
      .error, code: "install.etcd-arm64", host: host, what: "etcd \(version) does not start on arm64",
      why: "etcd supports that processor since 3.5",
      fix: "for a new cluster, set etcd.version to 3.5 or later; otherwise install etcd yourself, and set "
        + "ETCD_UNSUPPORTED_ARCH=arm64 for its service")
  }

  /// The finding for an unsupported processor.
  static func finding(about machine: String, host: String? = nil) -> Finding {
    Finding(
      .error, code: "install.machine", host: host, what: "there are no programs for the machine `\(machine)`",
      why: "not all of kubelet, containerd, runc and etcd are published for it; they are for x86_64 and aarch64",
      fix: "install the programs yourself, or let the distribution's packages bring them: install.from: packages")
  }
}

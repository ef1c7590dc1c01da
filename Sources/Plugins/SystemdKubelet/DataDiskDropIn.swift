internal import QuorateContracts

/// The drop-in that keeps the kubelet from starting while the disk for etcd's data is not mounted. The kubelet would
/// start the member with an empty folder below the mount point (systemd.unit(5)).
struct DataDiskDropIn {
  let layout: HostLayout

  private static let id = "systemd-kubelet.data-mount"

  /// Prints the mount point of the folder $1, or of the nearest folder above it that exists.
  private static let mountText =
    #"p=$1; while [ ! -d "$p" ]; do p=${p%/*}; [ -n "$p" ] || p=/; done; exec df --output=target -- "$p""#

  /// The kubelet's own state is on these, so it does not run without them anyway.
  private static let systemMounts = ["/", "/var", "/var/lib"]

  private var path: String { layout.path(KubeletFiles.dropInFolder + "/21-etcd-data-disk.conf") }

  var probes: [Probe] {
    [
      .command(
        id: Self.id, HostCommand(["sh", "-c", Self.mountText, "quorate", layout.dataFolder], timeoutSeconds: 5)),
      .file(path: path, limit: 4_096), .folder(path: layout.walFolder),
    ]
  }

  /// The file; nil if the data has no disk of its own, and never had one.
  func file(_ answers: ProbeAnswers) -> DesiredFile? {
    let head = "# The kubelet starts only if etcd's data is there. Quorate writes this file.\n[Unit]\n"
    let requirement = "RequiresMountsFor=\(layout.dataFolder)\n"
    let mount = answers.output(Self.id)?.split(separator: "\n").dropFirst().first.map(String.init)
    if let mount, !Self.systemMounts.contains(mount), (mount + layout.dataFolder).isAlphanumeric(or: "/._-") {
      return DesiredFile(path: path, mode: 0o644, text: head + requirement + "AssertPathIsMountPoint=\(mount)\n")
    }
    guard let present = answers.file(path).text else { return nil }
    // If the same folder is empty now, its disk is missing. Otherwise the data has moved.
    let mayBeMissing = mount == nil || present.contains(requirement) && answers.folder(layout.walFolder) == nil
    return DesiredFile(path: path, mode: 0o644, text: mayBeMissing ? present : head)
  }

}

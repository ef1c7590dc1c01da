internal import QuoratePlan

/// containerd's configuration on a host of etcd: what differs from containerd's defaults, and nothing else.
///
/// Source: containerd `docs/cri/config.md`. Version 3 of the format came with 2.0; 1.x reads version 2.
enum ContainerdConfiguration {
  static let path = "/etc/containerd/config.toml"

  /// The file's text.
  ///
  /// - Parameters:
  ///   - version: containerd's.
  ///   - sandboxImage: The image of a pod's sandbox; empty, or no image's name: containerd's own default.
  static func text(_ version: Version, sandboxImage: String) -> String {
    let isNew = version >= Version(2, 0)
    let runtime = isNew ? "io.containerd.cri.v1.runtime" : "io.containerd.grpc.v1.cri"
    let table = isNew ? "[plugins.\"io.containerd.cri.v1.images\".pinned_images]" : "[plugins.\"\(runtime)\"]"
    let sandbox = "\n\(table)\n\(isNew ? "sandbox" : "sandbox_image") = \"\(sandboxImage)\"\n"
    return """
      # Quorate has installed containerd, and writes this file.
      version = \(isNew ? 3 : 2)
      \(ImageName.isName(sandboxImage) ? sandbox : "")
      # A table for runc replaces containerd's own as a whole, so the type has to be said again.
      [plugins."\(runtime)".containerd.runtimes.runc]
      runtime_type = "io.containerd.runc.v2"

      # On a host with systemd, systemd alone manages cgroups. The kubelet is told the same.
      [plugins."\(runtime)".containerd.runtimes.runc.options]
      SystemdCgroup = true

      """
  }
}

internal import QuoratePlan

/// Commands for a host's container runtime when programs and images are installed or removed.
enum RuntimeCommands {
  /// Where archives of images wait for their import.
  static let imageFolder = "/var/lib/quorate/images"

  /// The path of an image's archive on a host: `…/registry.k8s.io_pause_3.10.tar`.
  static func archive(of image: String) -> String {
    let name = String(image.map { "/:@".contains($0) ? "_" : $0 })
    return imageFolder + "/" + name + ".tar"
  }

  /// Imports archives of images into the runtime that the kubelet uses, and removes them: they are large, and the runtime has
  /// copied them. After an interruption this runs again. Archives that are gone have already been imported.
  ///
  /// If the import tool is missing, the runtime pulls the images itself.
  static func importImages(_ images: [String], at endpoint: String?) -> HostCommand {
    HostCommand(
      ["sh", "-c", importText, "quorate", endpoint ?? ""] + images.map(archive), timeoutSeconds: 600,
      summary: "import \(images.joined(separator: ", "))")
  }

  /// Sets `p`, the program for the images of the runtime whose endpoint is $1, and `a`, its socket. CRI-O shares its
  /// images with podman, and cri-dockerd with docker. A host without a runtime gets containerd.
  private static let programText =
    "a=${1#unix://}; shift; case $a in *containerd* | \"\") p=ctr ;; *crio*) p=podman ;; *docker*) p=docker ;; "
    + "*) p= ;; esac; "

  private static let importText =
    programText + "for f do [ -e \"$f\" ] || continue; "
    + "if [ -z \"$p\" ] || ! command -v $p >/dev/null; then echo \"there is no ${p:-known program} to import $f\"; "
    + "elif [ $p = ctr ]; then ctr ${a:+--address \"$a\"} --namespace k8s.io images import \"$f\" || exit 1; "
    + "else $p load --input \"$f\" || exit 1; fi; rm -f -- \"$f\"; done"

  /// Removes images that were imported. It is not an error if something still uses one, or if it is gone.
  static func removeImages(_ images: [String], at endpoint: String?) -> HostCommand {
    HostCommand(
      ["sh", "-c", removalText, "quorate", endpoint ?? ""] + images, timeoutSeconds: 120,
      summary: "remove the images \(images.joined(separator: ", "))")
  }

  private static let removalText =
    programText + "case $p in ctr) ctr ${a:+--address \"$a\"} --namespace k8s.io images rm --sync \"$@\" ;; "
    + "?*) $p rmi \"$@\" ;; esac >/dev/null 2>&1; true"

  /// Ends what still runs in a containerd that is about to be removed. Its containers would continue without it.
  ///
  /// The kubelet's namespace has nothing but the member's pod, which `quorate reset` has stopped before. Anyone else's
  /// containers stop the removal.
  static let emptyContainerd = [
    HostCommand(
      ["sh", "-c", othersText], timeoutSeconds: 60, summary: "look for other containers that use containerd"),
    HostCommand(["sh", "-c", emptyText], timeoutSeconds: 120, summary: "remove what is left of the member's pod"),
  ]

  private static let othersText =
    "o=$(a=$(ctr namespaces ls -q) && for n in $a; do [ \"$n\" = k8s.io ] || ctr -n \"$n\" tasks ls -q || exit; done) || "
    + "! systemctl is-active -q containerd.service || { echo \"containerd runs, but does not list its containers, so it stays\"; "
    + "echo \"restart it, and run the same command again\"; exit 1; }; "
    + "[ -z \"$o\" ] || { echo \"other containers run in the containerd that Quorate has installed, and it stays: \" $o; "
    + "echo \"stop them, and run the same command again\"; exit 1; }"

  private static let emptyText =
    "c=\"ctr --namespace k8s.io\"; for i in $($c tasks ls -q); do $c tasks rm --force \"$i\"; done; "
    + "for i in $($c containers ls -q); do $c containers rm \"$i\"; done; "
    + "for i in $($c images ls -q); do $c images rm --sync \"$i\"; done; true"

  /// Unmounts what containerd had mounted for pods: their shared memory.
  static let unmount = HostCommand(
    [
      "sh", "-c",
      "while read -r d m r; do case $m in /run/containerd/*) echo \"$m\" ;; esac; done </proc/mounts | "
        + "while read -r m; do umount \"$m\"; done; true",
    ], timeoutSeconds: 60, summary: "unmount what containerd had mounted")
}

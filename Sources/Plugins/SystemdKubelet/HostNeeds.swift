internal import QuorateContracts
internal import QuorateSystemd

/// What a host must have for etcd's static pod, met or not.
///
/// It lists what Quorate can install, and nothing else. A kubelet at a place that the configuration or somebody's unit
/// names, and a container runtime other than containerd, are the user's own; ``HostFitness`` says what is wrong with
/// them.
struct HostNeeds {
  let member: MemberContext
  let settings: KubeletSettings
  let host: KubeletHost
  /// The image of the pod's sandbox; nil: unknown.
  let sandboxImage: String?

  /// Where Quorate puts the kubelet.
  static let kubelet = "/usr/local/bin/kubelet"
  /// Where Quorate puts containerd. The unit in containerd's own releases starts it there (`containerd.service`).
  static let containerd = "/usr/local/bin/containerd"
  /// Where runc may be: first where Quorate puts it, then where packages and people do.
  static let runc = ["/usr/local/sbin/runc", "/usr/sbin/runc", "/usr/bin/runc", "/usr/local/bin/runc"]

  /// The needs: programs, images, settings.
  var all: [HostNeed] {
    [kubelet].compactMap(\.self) + runtime + images
      + (settings.failsOnSwap ? [HostNeed(.noSwap, isMet: !host.hasSwap)] : [])
  }

  /// The kubelet and its unit. A package's kubelet stays, no matter which version it has: the package's drop-ins would start
  /// it even if there were another one.
  private var kubelet: HostNeed? {
    guard settings.kubelet == nil || settings.kubelet == Self.kubelet else { return nil }
    let wanted = member.kubernetesVersion
    let hasUnit = host.unit.map { $0.loadState != "not-found" } ?? false
    let isOfPackage = hasUnit && host.kubelet != nil && host.kubelet != Self.kubelet
    let answers = host.version != nil || host.isSilent
    if isOfPackage && !answers { return nil }
    let fits = host.isSilent || host.version?.minorText == wanted.minorText
    return HostNeed(.program("kubelet"), version: wanted, seen: host.version, isMet: isOfPackage || hasUnit && fits)
  }

  /// containerd and runc. If a runtime listens, nothing is missing. If none does, there may still be a containerd: Quorate starts
  /// its own by installing it again, for example after an interrupted run. Any other one is for the user to start.
  private var runtime: [HostNeed] {
    let isContainerds = settings.runtimeEndpoint.map { endpoint in
      ["unix:///run/containerd/containerd.sock", "unix:///var/run/containerd/containerd.sock"].contains(endpoint)
    }
    guard isContainerds ?? true, !host.hasRuntimeSocket || host.runtime?.kind == .containerd else { return [] }
    let listens = host.hasRuntimeSocket
    return [
      HostNeed(.program("containerd"), seen: host.containerdVersion, isMet: listens || host.hasOtherContainerd),
      HostNeed(.program("runc"), isMet: listens || host.hasRunc),
    ]
  }

  /// The images of etcd and of the sandbox, if there is a runtime to load them into, or will be.
  private var images: [HostNeed] {
    let comes = runtime.contains { $0.kind == .program("containerd") && !$0.isMet }
    guard host.hasRuntimeSocket || comes else { return [] }
    return [HostNeed(.image(member.image), isMet: host.hasImage ?? host.hasRuntimeSocket)]
      + [sandboxImage].compactMap(\.self).map { HostNeed(.image($0), isMet: hasSandbox($0)) }
  }

  /// Whether the runtime has the sandbox's image. True if it cannot be asked: the kubelet would pull the image.
  private func hasSandbox(_ image: String) -> Bool {
    guard host.hasRuntimeSocket else { return false }
    guard let there = host.pauseImages, image.contains("pause") else { return true }
    // `rancher/pause:3.6` is kept as `docker.io/rancher/pause:3.6`.
    return there.contains { $0 == image || $0.hasSuffix("/" + image) }
  }
}

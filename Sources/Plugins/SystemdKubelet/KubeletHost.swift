internal import QuorateContracts
internal import QuorateSystemd

/// What the survey answered about a host's kubelet.
struct KubeletHost {
  private enum ID {
    static let unit = "systemd-kubelet.unit"
    static let text = "systemd-kubelet.unit-text"
    static let process = "systemd-kubelet.process"
    static let path = "systemd-kubelet.path"
    static let version = "systemd-kubelet.version"
    static let containerd = "systemd-kubelet.containerd"
    static let containerdVersion = "systemd-kubelet.containerd-version"
    static let crio = "systemd-kubelet.crio"
    static let image = "systemd-kubelet.image"
  }

  private static let containerdFile = "/etc/containerd/config.toml"
  private static let cgroupV2File = "/sys/fs/cgroup/cgroup.controllers"
  private static let swapFile = "/proc/swaps"

  /// Asks each runtime whose socket exists for an image ($1): prints the socket, followed by `has it` if it does.
  /// Which of them is the kubelet's is known when all probes are answered
  /// (``ContainerRuntime/found(in:containerd:)``). Sockets: the arguments after the image.
  ///
  /// Which image the sandbox has is known only then, too. So the same call asks containerd for all images with `pause` in their
  /// names: it lists an image if any of the filters matches (containerd `pkg/filters`). Their line is the socket, `pauses:` and
  /// the names.
  private static let imageText =
    "set -f; i=$1; shift; "
    + "for s do [ -S \"$s\" ] || continue; case $s in *containerd*) p=ctr ;; *) p=crictl ;; esac; "
    + "command -v $p >/dev/null || p=crictl; command -v $p >/dev/null || continue; "
    + "case $p in ctr) o=$(ctr --address \"$s\" --namespace k8s.io images ls -q \"name==$i\" \"name~=pause\") "
    + "|| continue; h=; l=; for n in $o; do if [ \"$n\" = \"$i\" ]; then h=1; else l=\"$l $n\"; fi; done; "
    + "echo \"$s pauses:$l\" ;; "
    + "*) h=$(crictl --runtime-endpoint \"unix://$s\" images -q \"$i\") || continue ;; esac; "
    + "echo \"$s${h:+ has it}\"; done; true"

  /// containerd's whole configuration, defaults included, unless its file alone has the answer: asking takes as long
  /// as ten other probes.
  private static let containerdText =
    "case $(grep -soE 'SystemdCgroup|^ *(sandbox|imports)' \(containerdFile)) in *imports*) ;; "
    + "*SystemdCgroup*sandbox* | *sandbox*SystemdCgroup*) exit 1 ;; esac; exec containerd config dump"

  /// CRI-O's sandbox image, if CRI-O is there.
  private static let crioText = "[ -S /run/crio/crio.sock ] || exit 1; crio config 2>/dev/null | grep pause_image"

  /// The kubeadm files that say that a host is, or is becoming, a node.
  static func nodeFiles(_ layout: HostLayout) -> [String] {
    [layout.path("/etc/kubernetes/kubelet.conf"), layout.path("/etc/kubernetes/bootstrap-kubelet.conf")]
  }

  static func probes(for member: MemberContext, settings: KubeletSettings) -> [Probe] {
    let layout = member.host.layout
    let endpoint = settings.runtimeEndpoint.map(ContainerRuntime.init(endpoint:))
    var probes: [Probe] = [
      SystemdUnit.probe(id: ID.unit, unit: KubeletUnit.name),
      .command(
        id: ID.text, HostCommand(["systemctl", "cat", "--no-pager", "kubelet.service"], timeoutSeconds: 10)),
      KubeletUnit.processProbe(id: ID.process),
      .command(
        id: ID.version, HostCommand([settings.kubelet ?? "kubelet", "--version"], timeoutSeconds: 10)),
      .command(id: ID.containerd, HostCommand(["sh", "-c", Self.containerdText], timeoutSeconds: 10)),
      .command(
        id: ID.image,
        HostCommand(
          ["sh", "-c", Self.imageText, "quorate", member.image]
            + (endpoint.map { [$0.socket] } ?? ContainerRuntime.sockets.map(\.path)), timeoutSeconds: 10)),
      .command(id: ID.containerdVersion, HostCommand(["containerd", "--version"], timeoutSeconds: 10)),
      .command(id: ID.crio, HostCommand(["sh", "-c", Self.crioText], timeoutSeconds: 10)),
      .file(path: containerdFile, limit: 65_536), .file(path: cgroupV2File, limit: 0),
      .file(path: swapFile, limit: 65_536), .folder(path: layout.manifestsFolder),
    ]
    probes.append(TCPSockets.probe)
    probes += MemberPod(member).probes + DataDiskDropIn(layout: layout).probes
    for path in KubeletFiles.paths(layout) { probes.append(.file(path: path, limit: 65_536)) }
    if settings.kubelet == nil {
      probes.append(.command(id: ID.path, HostCommand(["sh", "-c", "command -v kubelet"], timeoutSeconds: 10)))
    }
    var sockets = ContainerRuntime.sockets.map(\.path)
    if let endpoint, !sockets.contains(endpoint.socket) { sockets.append(endpoint.socket) }
    for path in nodeFiles(layout) + sockets + [HostNeeds.containerd] + HostNeeds.runc {
      probes.append(.file(path: path, limit: 0))
    }
    return probes
  }

  /// nil: the host has no systemd that answers.
  let unit: SystemdUnit?
  let laterExecStarts: [String]
  let process: UnitProcess?
  /// Where a kubelet listens although there is no `kubelet.service`; nil: nowhere.
  let otherKubelet: NetworkEndpoint?
  /// nil: there is no kubelet.
  let kubelet: String?
  let version: Version?
  /// Whether the kubelet was asked for its version and did not answer in time.
  let isSilent: Bool
  /// nil: none whose socket is there.
  let runtime: ContainerRuntime?
  let hasRuntimeSocket: Bool
  /// containerd's version; nil if another runtime is the kubelet's, or it does not say one.
  let containerdVersion: Version?
  /// Whether there is a containerd that Quorate has not put there, running or not.
  let hasOtherContainerd: Bool
  let hasRunc: Bool
  /// The runtime's image for a pod's sandbox; nil: unknown.
  let sandboxImage: String?
  let driver: KubeletSettings.CgroupDriver
  let hasCgroupV2: Bool
  let hasSwap: Bool
  let nodeFiles: [String]
  let manifests: [String]
  /// nil: no tool could be asked.
  let hasImage: Bool?
  /// The images in the runtime with `pause` in their names; nil: no tool could be asked.
  let pauseImages: [String]?
  /// Where its kubelet allows anonymous access: it has no configuration file and no flag that forbids it.
  let openEndpoints: [NetworkEndpoint]

  init(member: MemberContext, settings: KubeletSettings, answers: ProbeAnswers) {
    let layout = member.host.layout
    unit = answers.output(ID.unit).flatMap(SystemdUnit.init(show:))
    laterExecStarts = KubeletUnit.laterExecStarts(cat: answers.output(ID.text) ?? "")
    process = answers.output(ID.process).map(UnitProcess.init(output:))
    otherKubelet =
      unit?.loadState == "not-found" ? answers.listeners.first { $0.port == 10_250 } : nil
    let searched = answers.output(ID.path)?.split(whereSeparator: \.isNewline).first.map(String.init)
    kubelet = settings.kubelet ?? [unit?.program, searched].compactMap(\.self).first(where: KubeletSettings.isPath)
    version = answers.version(of: .kubelet, ID.version)
    isSilent = answers.ranOutOfTime(ID.version)
    let containerd = answers.output(ID.containerd) ?? answers.file(Self.containerdFile).text
    let chosen = settings.runtimeEndpoint.map(ContainerRuntime.init(endpoint:))
    runtime = chosen ?? ContainerRuntime.found(in: answers, containerd: containerd)
    hasRuntimeSocket = runtime.map { ContainerRuntime.isSocket(answers.file($0.socket)) } ?? false
    containerdVersion =
      runtime?.kind == .containerd ? answers.version(of: .containerd, ID.containerdVersion) : nil
    // 127: there is no such program.
    let hasContainerd = (answers.command(ID.containerdVersion)?.status ?? 127) != 127
    hasOtherContainerd = hasContainerd && answers.file(HostNeeds.containerd).kind == .absent
    hasRunc = HostNeeds.runc.contains { answers.file($0).kind != .absent }
    sandboxImage = runtime?.sandboxImage(containerd: containerd, crio: answers.output(ID.crio))
    hasCgroupV2 = answers.file(Self.cgroupV2File).kind == .regular
    driver =
      settings.cgroupDriver
      ?? runtime?.cgroupDriver(containerd: containerd, hasCgroupV2: hasCgroupV2) ?? .systemd
    let swaps = answers.file(Self.swapFile).text?.split(whereSeparator: \.isNewline) ?? []
    hasSwap = swaps.count > 1
    nodeFiles = Self.nodeFiles(layout).filter { answers.file($0).kind != .absent }
    manifests = (answers.folder(layout.manifestsFolder) ?? []).filter { !$0.hasPrefix(".") }
    openEndpoints = Self.openEndpoints(process?.command ?? [], answers.listeners)
    let asked = answers.output(ID.image)?.split(whereSeparator: \.isNewline) ?? []
    let socket = runtime?.socket ?? ""
    hasImage = asked.contains("\(socket) has it") ? true : asked.contains { $0 == socket } ? false : nil
    let mark = "\(socket) pauses:"
    pauseImages = asked.first { $0.hasPrefix(mark) }
      .map { $0.dropFirst(mark.count).split(separator: " ").map(String.init) }
  }

  /// A kubelet without a configuration file allows anonymous access (kubernetes
  /// `pkg/kubelet/apis/config/v1beta1/defaults.go` has other defaults for files) and shows its pods on 10255.
  private static func openEndpoints(_ command: [String], _ listeners: [NetworkEndpoint]) -> [NetworkEndpoint] {
    guard !command.isEmpty, !command.contains(where: { $0.hasPrefix("--config") }) else { return [] }
    func has(_ flag: String) -> Bool { command.contains(flag) }
    var ports: Set<UInt16> = []
    if !has("--anonymous-auth=false") { ports.insert(10_250) }
    if !has("--read-only-port=0") { ports.insert(10_255) }
    return listeners.filter { ports.contains($0.port) }.sorted { ($0.port, "\($0)") < ($1.port, "\($1)") }
  }
}

public import QuorateContracts
internal import QuorateKubeadm
internal import QuorateSystemd

/// Runs etcd as a static pod of the host's own kubelet, under systemd: the kubeadm guide's step 1.
///
/// A drop-in makes `kubelet.service` start the kubelet without an API server; the kubelet then runs the manifests in
/// its folder. A host whose kubelet belongs to a Kubernetes cluster, or runs other static pods, is refused.
public struct SystemdKubelet: ServiceManager {
  /// Its name, its settings and how it is created.
  public static let registration = PluginRegistration(
    descriptor: PluginDescriptor(
      id: "systemd-kubelet", kind: .serviceManager, version: "0.1.0",
      summary: "The host's own kubelet under systemd, standalone, as in the kubeadm guide.",
      settings: KubeletSettings.schema, manifestForm: .staticPod),
    make: .serviceManager { settings, _ throws(PluginError) in try SystemdKubelet(settings: settings) })

  private let settings: KubeletSettings

  /// Creates the service manager.
  ///
  /// - Parameter settings: The settings under `serviceManager.with`.
  /// - Throws: ``PluginError`` that names the setting at fault.
  public init(settings: SettingsValue = .object([:])) throws(PluginError) {
    self.settings = try KubeletSettings(settings)
  }

  /// The kubelet, its unit and its process; the container runtime; whose node the host is.
  public func probes(for member: MemberContext) async throws(PluginError) -> [Probe] {
    KubeletHost.probes(for: member, settings: settings)
  }

  /// The drop-in and the kubelet's configuration, and how they take effect.
  public func service(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ServiceReply {
    let host = KubeletHost(member: member, settings: settings, answers: answers)
    let pod = MemberPod(member)
    let sandboxImage = host.sandboxImage ?? KubernetesRelease(member.kubernetesVersion)?.pauseImage
    let needs = HostNeeds(member: member, settings: settings, host: host, sandboxImage: sandboxImage).all
    let fitness = HostFitness(member: member, settings: settings, host: host, needs: needs)
    var reply = ServiceReply(
      start: [pod.start], needsStart: pod.isParked(answers), instance: pod.instance,
      diagnosis: PodDiagnosis(host: member.host, runtime: host.runtime).diagnosis,
      restartUnchanged: [pod.restart], stop: [pod.stop],
      traces: [member.host.layout.parkedManifest], retirement: Self.retirement,
      images: [sandboxImage].compactMap(\.self), findings: fitness.findings + pod.findings(answers))
    reply.needs = needs
    // Without these three there is nothing to write, and the findings say why.
    guard let unit = host.unit, let kubelet = host.kubelet, let version = host.version else { return reply }
    let endpoint = host.runtime?.endpoint ?? "unix://" + ContainerRuntime.sockets[0].path
    let files = KubeletFiles(
      settings: settings, kubelet: kubelet, version: version, endpoint: endpoint, driver: host.driver,
      layout: member.host.layout)
    reply.files = files.files + [DataDiskDropIn(layout: member.host.layout).file(answers)].compactMap(\.self)
    reply.activation = Self.activation(unit: unit, command: files.command)
    reply.needsActivation = Self.needsActivation(unit: unit, process: host.process, files: files)
    reply.watchPause = Self.watchPause
    if version >= PodBackOff.firstVersion {
      reply.restart = [PodBackOff.skipAfterChange(on: member.host)]
      reply.restartUnchanged.append(PodBackOff.skip)
    }
    reply.runtimeEndpoint = host.runtime?.endpoint
    return reply
  }

  /// Restores the kubelet's packaged configuration.
  private static let retirement = [
    SystemdUnit.reload,
    HostCommand(
      ["systemctl", "restart", "--no-block", "kubelet.service"], timeoutSeconds: 60, summary: "restart kubelet"),
  ]

  /// A pod keeps running without its kubelet, and no probe checks it. If nothing else starts the kubelet again,
  /// systemd does: a timer was set before. systemd makes no timer as long as it remembers that an earlier one's
  /// command failed.
  private static let watchPause = WatchPause(
    begin: [
      HostCommand(
        [
          "sh", "-c",
          "systemctl stop quorate-kubelet.timer 2>/dev/null; systemctl reset-failed quorate-kubelet.service 2>/dev/null; "
            + "systemd-run --quiet --unit=quorate-kubelet --on-active=1200 systemctl start kubelet.service "
            + "&& systemctl stop kubelet.service",
        ], timeoutSeconds: 120, summary: "stop kubelet meanwhile, so that it leaves etcd alone")
    ],
    end: [
      HostCommand(
        ["sh", "-c", "systemctl start kubelet.service && { systemctl stop quorate-kubelet.timer 2>/dev/null; true; }"],
        timeoutSeconds: 120, summary: "start kubelet again")
    ])

  /// Whether the kubelet is not running, or not as its files say.
  static func needsActivation(unit: SystemdUnit, process: UnitProcess?, files: KubeletFiles) -> Bool {
    unit.activeState != "active" || unit.needsReload || unit.fileState == "disabled"
      || process?.command != files.command || process?.fingerprint != files.fingerprint
  }

  private static func activation(unit: SystemdUnit, command: [String]) -> [HostCommand] {
    var commands = [SystemdUnit.reload, SystemdUnit.check(KubeletUnit.name, starts: command)]
    if unit.fileState == "disabled" {
      commands.append(
        HostCommand(["systemctl", "enable", "kubelet.service"], timeoutSeconds: 60, summary: "enable kubelet"))
    }
    if unit.activeState == "failed" {
      commands.append(
        HostCommand(["systemctl", "reset-failed", "kubelet.service"], summary: "forget kubelet's failures"))
    }
    // The kubelet needs seconds until it first looks at a manifest; the rest of the run continues meanwhile.
    commands.append(
      HostCommand(
        ["systemctl", "restart", "--no-block", "kubelet.service"], timeoutSeconds: 60, summary: "restart kubelet"))
    return commands
  }
}

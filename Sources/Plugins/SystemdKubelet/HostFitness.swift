internal import QuorateContracts
internal import QuorateKubeadm
internal import QuorateSystemd

/// What prevents a host from running etcd's static pod under its own kubelet, and what is worth knowing.
struct HostFitness {
  let member: MemberContext
  let settings: KubeletSettings
  let host: KubeletHost
  /// What the host needs that Quorate can install.
  let needs: [HostNeed]

  /// The findings, the most severe first.
  var findings: [Finding] { foreignKubelet + missing + unfit + worthKnowing }

  private func finding(
    _ severity: Finding.Severity, _ code: String, _ what: String, why: String = "", fix: String = ""
  ) -> Finding {
    Finding(severity, code: code, host: member.host.name, what: what, why: why, fix: fix)
  }

  /// How to get what is missing: with Quorate if it can install it, or by hand.
  private func fix(_ kind: HostNeed.Kind, orElse manual: String) -> String {
    needs.contains { $0.kind == kind && !$0.isMet } ? "\(HostNeed.installAdvice), or \(manual)" : manual
  }

  /// A kubelet with another purpose: it is never turned into a standalone one.
  private var foreignKubelet: [Finding] {
    var found: [Finding] = []
    let evidence = host.nodeFiles + [host.process?.kubeconfig].compactMap(\.self)
    if let first = evidence.first {
      found.append(
        finding(
          .error, FindingCode.hostKubernetesNode.rawValue,
          "the host is a node of a Kubernetes cluster: \(first) is there",
          why: "etcd's kubelet runs without an API server; reconfiguring this one would break the node",
          fix: "check the host's address, or use another host. Resetting a node deletes the data of any etcd on it"))
    } else if let endpoint = host.otherKubelet {
      found.append(
        finding(
          .error, FindingCode.hostKubernetesNode.rawValue, "a kubelet without a kubelet.service listens on \(endpoint)",
          why: "k3s, RKE2 and MicroK8s have one of their own, so the host is probably a node of such a cluster",
          fix: "check the host's address, or use another host; ss -ltnp shows the program"))
    }
    // A file's name can contain any character, and an error's line is one line.
    let strangers = host.manifests.filter { $0 != "etcd.yaml" }
      .map { $0.split(whereSeparator: \.isNewline).joined(separator: " ") }
    if !strangers.isEmpty {
      let folder = member.host.layout.manifestsFolder
      found.append(
        finding(
          .error, FindingCode.hostOtherStaticPods.rawValue,
          "\(folder) has other files than etcd.yaml: \(strangers.prefix(5).joined(separator: ", "))",
          why: "the kubelet runs every file there whose name does not begin with a dot, including copies and backups",
          fix: "move them out of \(folder); if they are pods of a control plane, use another host"))
    }
    return found
  }

  private var missing: [Finding] {
    guard let unit = host.unit else {
      return [
        finding(
          .error, "host.no-systemd", "systemd does not answer on the host", why: "it runs the kubelet",
          fix: "use a host with systemd, or the service manager `process`")
      ]
    }
    switch unit.loadState {
    case "masked":
      return [
        finding(
          .error, "host.kubelet-masked", "kubelet.service is masked",
          fix: "systemctl unmask kubelet.service, if nobody masked it on purpose")
      ]
    case "not-found":
      return [
        finding(
          .error, FindingCode.hostNoKubelet.rawValue, "the host has no kubelet.service",
          fix: fix(
            .program("kubelet"), orElse: "install the kubelet's package, v\(member.kubernetesVersion.minorText)"))
      ]
    default: break
    }
    if host.isSilent { return [.silent("\(settings.kubelet ?? "kubelet") --version", host: member.host.name)] }
    if host.kubelet == nil || host.version == nil {
      return [
        finding(
          .error, FindingCode.hostNoKubelet.rawValue,
          "\(settings.kubelet ?? "the kubelet") does not report its version",
          why: "the version decides which flags it takes",
          fix: fix(
            .program("kubelet"),
            orElse: "check `kubelet --version` there, or name the program: serviceManager.with.kubelet"))
      ]
    }
    return []
  }

  private var unfit: [Finding] {
    var found: [Finding] = []
    if member.host.root != nil {
      found.append(
        finding(
          .error, "host.root", "the host has its own `root` folder, \(member.host.layout.root)",
          why: "systemd works only on the real one", fix: "remove `root`, or use the service manager `process`"))
    }
    if let runtime = host.runtime, !host.hasRuntimeSocket {
      found.append(
        finding(
          .error, FindingCode.hostNoRuntime.rawValue, "\(runtime.socket) does not exist",
          why: "the kubelet starts etcd through it",
          fix: fix(
            .program("containerd"),
            orElse: "start the container runtime, or correct serviceManager.with.runtimeEndpoint")))
    } else if host.runtime == nil {
      let sockets = ContainerRuntime.sockets.map(\.path).joined(separator: ", ")
      found.append(
        finding(
          .error, FindingCode.hostNoRuntime.rawValue, "no container runtime listens on \(sockets)",
          why: "the kubelet starts etcd through one; containerd with its CRI plugin turned off does not count",
          fix: fix(
            .program("containerd"), orElse: "start one, or name its endpoint: serviceManager.with.runtimeEndpoint")))
    }
    if host.hasSwap && settings.failsOnSwap {
      found.append(
        finding(
          .error, FindingCode.hostSwap.rawValue, "swap is on", why: "the kubelet does not start on such a host",
          fix: fix(
            .noSwap,
            orElse: "run swapoff -a and remove it from /etc/fstab, or set serviceManager.with.failSwapOn to false")))
    }
    // A kubelet that is about to be installed counts too.
    let coming = needs.first { $0.kind == .program("kubelet") && !$0.isMet }?.version
    if [host.version, coming].contains(where: { $0.map { $0 >= Version(1, 35) } == true }), !host.hasCgroupV2,
      settings.failsOnCgroupV1 || settings.form == .guide
    {
      found.append(
        finding(
          .error, "host.cgroup-v1", "the host has cgroup v1",
          why: "since 1.35 the kubelet refuses to run there, unless failCgroupV1 is false",
          fix: "boot with systemd.unified_cgroup_hierarchy=1, or set serviceManager.with.failCgroupV1 to false"))
    }
    if let version = host.version, let containerd = host.containerdVersion,
      let why = Self.mismatch(kubelet: version, containerd: containerd)
    {
      found.append(
        finding(
          .error, "host.runtime-version", "kubelet v\(version) cannot use containerd \(containerd)", why: why.reason,
          fix: why.fix))
    }
    for path in host.laterExecStarts {
      found.append(
        finding(
          .error, "host.drop-in-wins", "\(path) sets ExecStart and comes after \(KubeletFiles.dropInName)",
          why: "systemd takes the last one, so the kubelet would be started the wrong way",
          fix: "rename that file so that it sorts before, or move it away"))
    }
    return found
  }

  /// Why a kubelet is incompatible with a containerd; nil if it is compatible.
  ///
  /// Sources: kubernetes CHANGELOG-1.23 (CRI v1) and CHANGELOG-1.26 ("the kubelet no longer supports the v1alpha2 CRI API …
  /// containerd 1.5 and older are not supported"); containerd's `docs/containerd-2.0.md` (v1alpha2 is gone).
  static func mismatch(kubelet: Version, containerd: Version) -> (reason: String, fix: String)? {
    if kubelet < Version(1, 23), containerd >= Version(2, 0) {
      return (
        "kubelets before 1.23 speak only CRI v1alpha2, which containerd 2.0 dropped: no pod would start",
        "install containerd 1.7, or kubelet 1.23 or later"
      )
    }
    if kubelet >= Version(1, 26), containerd < Version(1, 6) {
      return (
        "kubelets since 1.26 speak only CRI v1, which containerd has since 1.6: no pod would start",
        "install containerd 1.6 or later"
      )
    }
    return nil
  }

  private var worthKnowing: [Finding] {
    var found: [Finding] = []
    if let version = host.version, let containerd = host.containerdVersion, version >= Version(1, 38),
      containerd < Version(2, 0)
    {
      found.append(
        finding(
          .warning, "host.runtime-old", "kubelet v\(version) may not start with containerd \(containerd)",
          why: "kubelets since 1.38 ask the runtime for its cgroup driver, which containerd reports since 2.0",
          fix: "install containerd 2.0 or later"))
    }
    if let version = host.version, version != member.kubernetesVersion {
      let isOtherMinor = version.minorText != member.kubernetesVersion.minorText
      found.append(
        finding(
          isOtherMinor ? .warning : .note, "kubelet.version",
          "the kubelet is v\(version), but the configuration says v\(member.kubernetesVersion)",
          why: "the kubelet's own version decides its flags and its configuration"))
    }
    if !host.openEndpoints.isEmpty, settings.form == .quorate {
      let places = host.openEndpoints.map { "\($0)" }.joined(separator: " and ")
      found.append(
        finding(
          .warning, "kubelet.open", "the kubelet answers anyone who connects on \(places)",
          why:
            "it runs with flags only, which let everybody in; anyone who can run a command in a pod can read etcd's "
            + "keys",
          fix: "quorate apply gives it a configuration that closes this"))
    }
    if host.hasImage == false, member.imageTag == nil, member.imageRepository == nil,
      let other = KubernetesRelease.substitute(forUnpublishedEtcd: member.etcdVersion)
    {
      found.append(
        finding(
          .warning, FindingCode.hostNoImage.rawValue, "the image \(member.image) is not on the host",
          why: "the kubelet cannot pull it either: Kubernetes has not published that tag",
          fix: "choose a version that has an image, such as \(other); or set etcd.imageRepository and etcd.imageTag"))
    } else if host.hasImage == false {
      found.append(
        finding(
          .warning, FindingCode.hostNoImage.rawValue, "the image \(member.image) is not on the host",
          why: "the kubelet will pull it, which takes time and needs the registry",
          fix: fix(
            .image(member.image), orElse: "pull or import it beforehand: ctr -n k8s.io images pull \(member.image)")))
    }
    return found
  }
}

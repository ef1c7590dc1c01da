import QuorateKubeadm
import QuorateTesting

/// The answers of a host with a kubelet as its package leaves it, and what may differ on it.
struct KubeletHostAnswers {
  /// nil: there is no kubelet.
  var version: String? = "1.20.2"
  var kubeletPath: String? = "/usr/bin/kubelet\n"
  var unit = """
    LoadState=loaded
    ActiveState=activating
    UnitFileState=enabled
    NeedDaemonReload=no
    ExecStart={ path=/usr/bin/kubelet ; argv[]=/usr/bin/kubelet $KUBELET_ARGS ; ignore_errors=no ; pid=0 ; code=(null) }
    """
  var unitText = """
    # /lib/systemd/system/kubelet.service
    [Service]
    ExecStart=/usr/bin/kubelet
    # /etc/systemd/system/kubelet.service.d/10-kubeadm.conf
    ExecStart=
    ExecStart=/usr/bin/kubelet $KUBELET_ARGS
    """
  /// Arguments, one per line; nil if nothing is running.
  var process: String?
  var containerd: String? = "disabled_plugins = []\n  SystemdCgroup = true\n"
  var sockets = ["/run/containerd/containerd.sock"]
  /// The runtimes that were asked for the image, one per line.
  var image: String? = "/run/containerd/containerd.sock has it\n"
  var containerdVersion: String? =
    "containerd github.com/containerd/containerd v1.6.20 8165feabfdfe38c65b599c4993d227328c231fca\n"
  var crio: String?
  var manifests: [String]? = []
  var files: [String: String] = [:]
  var hasCgroupV2 = true
  var swaps = "Filename\tType\tSize\tUsed\tPriority\n"

  var answers: ProbeAnswers {
    func output(_ text: String?) -> ProbeAnswer {
      text.map { .command(status: 0, output: Array($0.utf8)) } ?? .command(status: 127, output: [])
    }
    var answers = ProbeAnswers([
      "systemd-kubelet.unit": output(unit), "systemd-kubelet.unit-text": output(unitText),
      "systemd-kubelet.process": output(process),
      "systemd-kubelet.version": output(version.map { "Kubernetes v\($0)\n" }),
      "systemd-kubelet.path": output(kubeletPath), "systemd-kubelet.containerd": output(containerd),
      "systemd-kubelet.image": output(image), "systemd-kubelet.containerd-version": output(containerdVersion),
      "systemd-kubelet.crio": output(crio),
      "/etc/kubernetes/manifests/": .folder(manifests),
      "/proc/swaps": .file(ObservedFile(kind: .regular, content: Array(swaps.utf8))),
    ])
    for socket in sockets { answers.byKey[socket] = .file(ObservedFile(kind: .other)) }
    for (path, text) in files {
      answers.byKey[path] = .file(ObservedFile(kind: .regular, content: Array(text.utf8)))
    }
    if hasCgroupV2 { answers.byKey["/sys/fs/cgroup/cgroup.controllers"] = .file(ObservedFile(kind: .regular)) }
    return answers
  }
}

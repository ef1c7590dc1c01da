internal import QuoratePlan

/// A systemd unit that is installed with the programs of the catalog.
///
/// Upstream's units are the model: `containerd.service` of containerd, and `kubelet.service` of kubernetes/release, which the
/// packages of pkgs.k8s.io have. Comments in the units give the reasons.
struct InstalledUnit: Sendable, Hashable {
  /// Its name.
  let name: String
  /// The text of its file.
  let text: String
  /// Whether it is started at once, or only at the next boot and by its service manager.
  var startsNow = true
  /// Commands to run before it is removed.
  var beforeRemoval: [HostCommand] = []
  /// Commands to run after it is removed.
  var afterRemoval: [HostCommand] = []

  /// Its file.
  var file: DesiredFile {
    DesiredFile(path: "/etc/systemd/system/" + name, mode: 0o644, owner: .root, text: text)
  }

  /// containerd. The unit loads the kernel module `overlay`, which some kernels have built in.
  ///
  /// Before 2.0, containerd and its containers keep the unit's limit of open files, which is 1,024 unless it is set.
  static func containerd(_ version: Version) -> InstalledUnit {
    InstalledUnit(
      name: "containerd.service",
      text: """
        # Quorate has installed containerd, and writes this file.
        [Unit]
        Description=containerd container runtime
        Documentation=https://containerd.io
        After=network.target local-fs.target

        [Service]
        Type=notify
        ExecStartPre=-/sbin/modprobe overlay
        ExecStart=/usr/local/bin/containerd
        Restart=always
        RestartSec=5
        # Containers have cgroups of their own below this one, and keep running while containerd restarts.
        Delegate=yes
        KillMode=process
        # These limits would be passed on to all containers.
        \(version < Version(2, 0) ? "LimitNOFILE=1048576\n" : "")LimitNPROC=infinity
        LimitCORE=infinity
        TasksMax=infinity
        OOMScoreAdjust=-999

        [Install]
        WantedBy=multi-user.target

        """,
      beforeRemoval: RuntimeCommands.emptyContainerd, afterRemoval: [RuntimeCommands.unmount])
  }

  /// The kubelet. As with its package, it does not start before someone has configured it: without a configuration it
  /// would allow anonymous access on port 10250.
  static let kubelet = InstalledUnit(
    name: "kubelet.service",
    text: """
      # Quorate has installed the kubelet, and writes this file. What the kubelet is to do is said in a drop-in.
      [Unit]
      Description=kubelet, the node agent of Kubernetes
      Documentation=https://kubernetes.io/docs/
      Wants=network-online.target
      After=network-online.target containerd.service
      ConditionPathExistsGlob=/etc/systemd/system/kubelet.service.d/*.conf
      # It is tried again for as long as it takes: its runtime may come later.
      StartLimitIntervalSec=0

      [Service]
      ExecStart=/usr/local/bin/kubelet
      Restart=always
      RestartSec=2

      [Install]
      WantedBy=multi-user.target

      """, startsNow: false)

  /// Turns swap off, now and after each boot.
  ///
  /// A unit of its own changes no file of anyone else's, covers swap from `/etc/fstab` as well as partitions and compressed memory
  /// that systemd finds by itself, and leaves nothing behind when it is removed. Commenting out lines of `/etc/fstab` does none of
  /// this, and masks have to name each device.
  static let noSwap = InstalledUnit(
    name: "quorate-no-swap.service",
    text: """
      # The kubelet does not start on a host with swap. Quorate writes this file; quorate reset removes it.
      [Unit]
      Description=Turn swap off for the kubelet
      After=swap.target
      Before=kubelet.service

      [Service]
      Type=oneshot
      RemainAfterExit=yes
      ExecStart=/sbin/swapoff -a

      [Install]
      WantedBy=multi-user.target

      """,
    afterRemoval: [
      // Its units stopped when swap was turned off, and the target still wants them.
      HostCommand(["systemctl", "start", "swap.target"], timeoutSeconds: 60, summary: "turn swap on again")
    ])
}

extension HostInstallation {
  /// Adds units: their files, and what starts and removes them.
  mutating func add(_ units: [InstalledUnit]) {
    guard !units.isEmpty else { return }
    files += units.map(\.file)
    activation.append(Self.reload)
    for unit in units {
      activation.append(
        HostCommand(["systemctl", "enable", unit.name], timeoutSeconds: 60, summary: "enable \(unit.name)"))
      // Another release may have replaced one that runs. `enable --now` would leave that alone. Turning swap off takes
      // minutes if much of it is in use.
      activation.append(
        HostCommand(
          ["systemctl", unit.startsNow ? "restart" : "try-restart", unit.name], timeoutSeconds: 600,
          summary: unit.startsNow ? "start \(unit.name)" : "restart \(unit.name), if it runs"))
    }
    for unit in units.reversed() {
      removal.before += unit.beforeRemoval + [Self.retire(unit.name)] + unit.afterRemoval
    }
    if !removal.after.contains(Self.reload) { removal.after.append(Self.reload) }
  }

  private static let reload = HostCommand(
    ["systemctl", "daemon-reload"], timeoutSeconds: 60, summary: "reload systemd")

  /// Stops and disables a unit. If someone has already removed its file, there is nothing to do.
  private static func retire(_ unit: String) -> HostCommand {
    HostCommand(
      [
        "sh", "-c", "[ -e \"/etc/systemd/system/$1\" ] || exit 0; exec systemctl disable --now \"$1\"", "quorate", unit,
      ], timeoutSeconds: 120, summary: "stop \(unit)")
  }
}

extension ExplanationSubject {
  /// What is found on hosts.
  static let hosts = ExplanationSubject(
    title: "Hosts", about: "What is found on hosts before anything is changed there.",
    text: """
      host.address-missing
      No interface of the host has the address that the configuration gives it, so etcd could not listen there. A
      cloud's public address is not one of the host's own.
      fix: Set `address` to the address at which the other members reach the host. If you log in at another one, set
      `ssh.host`.

      host.cgroup-v1
      The host has cgroup v1, which the kubelet refuses since version 1.35.
      fix: Boot the host with `systemd.unified_cgroup_hierarchy=1`, or set `serviceManager.with.failCgroupV1` to
      `false`.

      host.changed
      Something on the host changed after Quorate had looked at it, so nothing was written there.
      fix: Run the same command again. For a saved plan, make a new one with `quorate plan`.

      host.clock
      The host's clock differs from this machine's. Members and certificates rely on clocks that agree.
      fix: Set up time synchronisation (chrony) on the host.

      host.closed-folder
      The user as whom etcd runs cannot get into the data folder, because a folder above it is open to its owner alone.
      fix: Open that folder for passing: `chmod o+x FOLDER` on the host.

      host.data-folder
      The service manager cannot use this data folder: it is a link, is hidden from services, or has characters that
      are not allowed in a unit file.
      fix: Choose another `dataFolder`, for example `/var/lib/etcd`.

      host.disk
      There is too little space on the host, for the files that are to be written or for etcd's data. etcd stops when
      it cannot write.
      fix: Make room on that disk, or set `dataFolder` to another one. Delete nothing in the data folder's `member`: etcd needs all of it, its
      log files too.

      host.drop-in-wins
      A drop-in file for the kubelet's service comes after Quorate's and overrides how the kubelet is started.
      fix: Rename that file so that it sorts before Quorate's, or move it away.

      host.drop-ins
      The service that runs etcd has drop-in files of your own. They stay as they are.

      host.etcd-masked
      The service that should run etcd is masked, so systemd refuses to start it.
      fix: If nobody masked it on purpose, run `systemctl unmask quorate-etcd.service`.

      host.kubelet-masked
      The kubelet's service is masked, so systemd refuses to start it.
      fix: If nobody masked it on purpose, run `systemctl unmask kubelet.service`.

      host.kubernetes-node
      The host is a node of a Kubernetes cluster. Its kubelet is in use, and Quorate would have to take it over. If it
      runs kubeadm's own (stacked) etcd, Quorate looks at that, backs it up, and can migrate it to other hosts.
      fix: Check the host's address, or use another host. Resetting a node deletes the data of any etcd on it.

      host.no-client-pair
      The member cannot be asked, because the certificate or key that Quorate asks with cannot be read on the host.
      fix: See what is wrong with `quorate verify`, then run `quorate apply`.

      host.no-etcd
      The program `etcd` cannot be run on the host, and the service manager starts it directly.
      fix: Install it (Debian: `apt install etcd-server`), or name the program in `manifestWriter.with.etcd`.

      host.no-image
      etcd's image is not on the host yet. The kubelet will pull it, which takes time and needs the registry.
      fix: Import it beforehand: `quorate images load ARCHIVE`.

      host.no-kubeadm
      The manifest writer `kubeadm` asks the host's own kubeadm, and it is missing or does not report its version.
      fix: Install kubeadm on the host, or choose the manifest writer `static-pod`, which needs none.

      host.no-kubelet
      The host has no kubelet, or it does not report its version.
      fix: Install the kubelet. If it is in an unusual place, name it in `serviceManager.with.kubelet`.

      host.no-runtime
      The container runtime that the kubelet needs does not listen on its socket.
      fix: Start it, or name its socket in `serviceManager.with.runtimeEndpoint`. In containerd, the CRI plugin must
      be on.

      host.no-systemd
      systemd does not answer on the host, and the service manager needs it.
      fix: Use a host with systemd, or the service manager `process`.

      host.not-owner
      Quorate works on this host as a user who can neither write the member's files nor see what is there.
      fix: Log in as the user that the error names, or set `become: sudo` for the transport.

      host.not-root
      Quorate works on this host as a user without root's rights, and the files belong to root.
      fix: Set `become: sudo` for the transport, or log in as root.

      host.old-systemd
      The host's systemd is too old for the service that runs etcd.
      fix: Use a host with a newer system.

      host.other-cluster
      The host belongs to another cluster that Quorate manages.
      fix: Correct `metadata.name` or the host's address.

      host.other-etcd
      Another etcd is installed on the host, usually by the distribution's package, and takes this member's ports or
      data folder.
      fix: If nobody needs it, run `systemctl disable --now etcd.service`. Otherwise choose other ports and another
      data folder.

      host.other-member
      The host is a member of this cluster under another name.
      fix: Correct the host's name or its address.

      host.other-static-pods
      The kubelet's manifests folder has other files than etcd's. The kubelet runs all of them, copies and backups
      too.
      fix: Move them out of the folder. If they are a control plane's pods, use another host.

      host.peer-port
      A host cannot connect to the peer port of another one, so their members cannot talk to each other.
      fix: Allow that TCP port between all members, in both directions: in the security group, and in each host's
      firewall.

      host.peer-source
      The host reaches other members from an address that is not its `address`. They refuse it, because that address
      is not on its certificate.
      fix: Add the address to the host's `peerSANs`.

      host.port-taken
      Another program listens on a port that the member needs.
      fix: Stop that program (`ss -ltnp` shows it), or choose another port under the host's `ports`.

      host.prepared-otherwise
      The host was prepared for another service manager, and no member was ever started there.
      fix: Remove what that service manager needed, if nobody needs it any more.

      host.root
      The host has a `root` folder, and systemd can work on the real one only.
      fix: Remove `root`, or use the service manager `process`.

      host.runtime-old
      This kubelet may not start with the containerd on the host.
      fix: Install containerd 2.0 or later.

      host.runtime-version
      This kubelet cannot work with the containerd on the host.
      fix: Install the version of containerd that the error names.

      host.silent
      A program on the host was asked for its version and did not answer in time. The host is very busy, or one of its
      disks hangs.
      fix: See there what takes so long (`uptime`, `dmesg`), then run the same command again.

      host.swap
      Swap is on, and the kubelet does not start on such a host.
      fix: Run `swapoff -a` and remove the entry from `/etc/fstab`, or set `serviceManager.with.failSwapOn` to
      `false`.

      host.taken-over
      The member runs in a service that something else set up. Quorate's service takes its place. The old unit file
      and certificates stay where they are.

      host.unknown-user
      The host does not say which user is logged in.
      fix: Check there whose folder `/proc/self/fd` is.

      host.unmounted
      The member's record or `/etc/fstab` names a mount for etcd's data, and nothing is mounted there.
      fix: Mount the disk, then run `quorate apply`. If the disk is gone for good, mount an empty one there first.

      hosts.same-machine
      Two hosts of the configuration are the same machine, or one is a clone of the other: they have the same machine
      id, and the same host key where the transport sees it.
      fix: Correct the address of one of them, or give each a `root` of its own. On a clone, renew the id as the error
      says.

      kubeadm.failed
      The host's kubeadm was asked for the manifest, and failed.
      fix: Correct what it complains about, or choose the manifest writer `static-pod`.

      kubeadm.image
      The host's kubeadm starts another image of etcd than Quorate expects for this version. kubeadm's choice is
      taken.
      fix: To be sure of both, set `etcd.imageRepository` and `etcd.imageTag`.

      kubeadm.no-namespace
      The host's kubeadm can be asked only in a separate mount namespace, so that it changes nothing, and the host
      does not allow one.
      fix: Set `become: sudo` for the transport. If the host forbids it (a container), choose the manifest writer
      `static-pod`.

      kubeadm.other-manifest
      The host's kubeadm writes a manifest that a member of this cluster could not start with.
      fix: Choose the manifest writer `static-pod`, and report this together with what `kubeadm version` prints.

      kubeadm.version
      The host's kubeadm has another version than the configuration says.
      fix: Install that version of kubeadm, or correct `kubernetesVersion`. Only the manifest writer `kubeadm` needs
      it.

      kubelet.open
      The kubelet answers everyone who can reach its port. Anyone who can run commands in a pod through it can read
      etcd's keys.
      fix: Run `quorate apply`, which gives the kubelet a configuration that does not allow this.

      kubelet.version
      The host's kubelet has another version than the configuration says. Its own version decides how it is set up.
      fix: Install the right kubelet, or correct `kubernetesVersion`.

      kubernetes.derived
      Quorate knows what this version of kubeadm writes only from its source code. It was never compared with the
      program.
      fix: To be sure, let the host's own kubeadm write the manifest: `manifestWriter: {plugin: kubeadm}`.

      kubernetes.version-of-others
      `kubernetesVersion` is not set, and some hosts have no kubeadm. The version of the others is used there too.

      kubernetes.version-unknown
      `kubernetesVersion` is not set, and the hosts' kubeadm does not give a version that Quorate knows.
      fix: Set `kubernetesVersion` to the version of your hosts' kubelet.

      kubernetes.versions-differ
      `kubernetesVersion` is not set, and the hosts have different versions of kubeadm.
      fix: Set `kubernetesVersion`, or install the same kubeadm on all hosts.
      """)
}

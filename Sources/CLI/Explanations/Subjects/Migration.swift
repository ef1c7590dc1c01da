extension ExplanationSubject {
  static let migration = ExplanationSubject(
    title: "Migration", about: "The move from kubeadm's own (stacked) etcd to hosts of its own.",
    text: """
      migrate.continued
      An earlier run has begun the migration. This plan has only what is left.

      migrate.few-hosts
      The configuration has fewer than three new hosts. Such a cluster stops whenever one member does.
      fix: Add hosts to the configuration.

      migrate.half-rescued
      A rescue of the stacked member ended early. Its manifest still has the flag that makes it a cluster of one at
      each start, so no member may join.
      fix: Run `quorate migrate --undo`, which takes the flag out. Then you can migrate again.

      migrate.host-down
      A new host cannot be reached, or its member does not serve. No stacked member leaves until all new ones serve.
      fix: Bring the host back, or give its entry in the configuration the name and address of another one, and run
      `quorate migrate`. Until a stacked member has left, `quorate migrate --undo` works without the host.

      migrate.kubeadm-busy
      kubeadm is changing a node, or has upgraded only some of them. It writes the same manifests as the migration.
      fix: Let it finish on all nodes.

      migrate.listener
      A stacked member listens somewhere that the new members do not, for example for a scraper of metrics.
      fix: Point what uses it at the new hosts. `etcd: {metrics: network}` opens their metrics.

      migrate.manifest-copy
      The folder of static pods has a copy of etcd.yaml or kube-apiserver.yaml. The kubelet reads every file there, also
      one that ends in .bak. It would start the stacked member again, or an API server with the old endpoints.
      fix: Move the copy out of that folder, a node at a time. The kubelet restarts the pod, so one node alone is without
      its API meanwhile.

      migrate.no-ca-key
      The new members need certificates from the CA that the stacked members trust, and no node has its key.
      fix: Put the key beside the CA's certificate on a node, or name both files under `ca`.

      migrate.no-configmap
      No node can read the ConfigMap `kubeadm-config`. If it kept naming the stacked etcd, the next upgrade with kubeadm
      would fail.
      fix: Install kubectl on a node, and check that it works with /etc/kubernetes/admin.conf.

      migrate.no-quorum
      Too few members serve for any change. A single stacked member can go on alone as long as its API server has used
      no other member. With several stacked members that could lose writes, so Quorate does not do it.
      fix: Bring back members until more than half of them run. With one node, try `quorate migrate --undo`.

      migrate.node-unseen
      A control-plane node cannot be reached. Its API server would lose its etcd, so nothing is done without it.
      fix: Bring it back, or correct its entry under `controlPlane`. If it is gone for good, remove that entry.

      migrate.not-begun
      The configuration is for a migration that has not begun, or was undone. Kubernetes runs on its stacked etcd.
      fix: Run `quorate migrate`. Other commands work once it has finished.

      migrate.not-described
      The configuration does not say which cluster is migrated, or from which nodes.
      fix: Let `quorate migrate` write one: name a node, the new hosts, and a file that does not exist yet.

      migrate.not-kubeadm
      A node's manifests differ from kubeadm's in a flag that the migration must read or change.
      fix: Remove the patch or the edit that changed them.

      migrate.not-stacked
      The machine is not a control-plane node with kubeadm's own etcd.
      fix: Name such a node. A cluster that is external already needs no migration.

      migrate.other-ca
      A node, a new host or the configuration has another CA for etcd than the others. Members of two CAs cannot talk
      to each other.
      fix: Leave the nodes' files as they are. Use new hosts without etcd's files, and name no other CA under `ca`.

      migrate.other-cluster
      A node or a new host runs a member of another cluster than the one that the configuration names.
      fix: Check the addresses, and that this is the right file.

      migrate.overridden
      A patch, an extra argument or an edit sets an API server's flags for etcd. It would take that server back to a
      stacked member that is gone. Quorate finds patches only in folders of /etc/kubernetes with "patch" in their names,
      or by their effect on the manifest.
      fix: Remove it, also from the files that you give kubeadm.

      migrate.peer-url
      The cluster knows a stacked member at an address or port where the new members cannot reach it, such as loopback.
      fix: Make it listen on the node's address and port 2380, with a peer certificate for that address. Then tell the
      cluster: `etcdctl member update`.

      migrate.recorded
      The configuration is written from the record that a migration under way has left on the nodes. That record lacks
      what was edited by hand in the first file.
      fix: If the first file was edited, or the record cannot be read, use that file.

      migrate.rescue
      The cluster has lost its quorum during a migration from one node. The stacked member has every write that
      Kubernetes has acknowledged, and is restarted as a cluster of one. Its data is copied first.
      fix: If the new hosts will be back in a moment, wait for them instead.

      migrate.too-late
      A stacked member has left the cluster, so the migration can only be finished.
      fix: Run `quorate migrate`.

      migrate.two-voters
      On the way from one voter to three, the cluster has two for a short time. If either fails then, etcd stops.
      fix: If a new host dies then, bring it back, or run `quorate migrate --undo`.

      migrate.unhealthy
      A stacked member or an API server does not serve. A migration begins only with a healthy control plane.
      fix: Read its log on the node, below /var/log/pods, and bring it back.

      migrate.unknown-member
      A member is on a machine that the configuration does not name. An API server may depend on it.
      fix: Name its machine under `controlPlane` or `hosts`.

      migrate.unknown-node
      An API server uses the cluster, and the configuration does not name its node. It would lose its etcd.
      fix: Name the node under `controlPlane`.
      """)
}

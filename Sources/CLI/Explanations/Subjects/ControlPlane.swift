extension ExplanationSubject {
  static let controlPlane = ExplanationSubject(
    title: "The control plane", about: "The API servers of Kubernetes that keep their objects in the cluster.",
    text: """
      control-plane.certificate
      The kube-apiserver does not trust the cluster's CA, or the members do not take its certificate. Connections that
      are open keep working, so it may still be ready.
      fix: Run `quorate certs renew`.

      control-plane.cut-off
      A new connection from the node to a member fails, or none of the kube-apiserver's endpoints is a member.
      fix: Open the members' client port to the node. `quorate apply` corrects the endpoints.

      control-plane.detached
      The kube-apiserver's etcd does not answer, and too little says that this cluster has its objects. Quorate does
      not connect it to a cluster that may be empty, or somebody else's.
      fix: If its etcd was lost, restore a snapshot: that connects it. If the node belongs to another cluster, remove it
      from `controlPlane`.

      control-plane.differs
      The endpoints of a kube-apiserver or of the ConfigMap `kubeadm-config` are not the members', a certificate is due,
      or a restart is missing.
      fix: Run `quorate apply`.

      control-plane.downtime
      The plan restarts the only kube-apiserver that is ready. The API is away for some seconds; pods keep running.

      control-plane.not-ready
      The kube-apiserver on this node does not run, or its `/readyz` fails.
      fix: If etcd is healthy, read the logs of the kube-apiserver and the kubelet on the node.

      control-plane.not-recorded
      The nodes have their files, and could not be added to the configuration.
      fix: Add them under `controlPlane` by hand.

      control-plane.not-restarted
      The kube-apiserver on this node keeps using what it read when it started, and this command does not restart it.
      fix: Restart it when the error or warning says so. A rotation of the CA can stop after its first phase for this,
      with `--until trust-both`.

      control-plane.open
      New endpoints are due in a place that Quorate cannot reach or does not change: a node that is down or that kubeadm
      did not make, a load balancer, or the ConfigMap `kubeadm-config`.
      fix: Make the change that the message prints.

      control-plane.other-etcd
      The kube-apiserver on this node keeps its objects in another etcd. Quorate leaves it as it is.
      fix: Remove the node from `controlPlane`. If its endpoints are other names of this cluster's members, add these
      names to the hosts' `serverSANs`.

      control-plane.unknown
      API servers use the cluster, and the configuration does not name their nodes. Nobody renews their certificate,
      and they are cut off when the members or the CA are replaced.
      fix: Run `quorate export certs --to-hosts HOST`, or name them under `controlPlane`.

      control-plane.unreachable
      A node of the control plane could not be reached. The work on etcd is done without it.
      fix: Run `quorate apply` when it is back. After a restore, restart kube-apiserver, kube-controller-manager and
      kube-scheduler there.

      control-plane.unseen
      A node of the control plane, or the ConfigMap `kubeadm-config`, could not be fully checked. The CA is not replaced
      while a node would be cut off by that.
      fix: Mend what the message names, or remove the node from `controlPlane`.
      """)
}

extension ExplanationSubject {
  /// Changes of members, and their upkeep.
  static let members = ExplanationSubject(
    title: "Members", about: "What speaks against a change of members, or is worth knowing before it.",
    text: """
      alarm.cause-stands
      The alarm would be raised again at once: the database is full, or the members' data differs.
      fix: For a full database, run `quorate defrag --compact` or set a larger quota. For data that differs, follow
      the error.

      alarm.quota
      The member is restarted with the configuration's quota before the alarm is ended.

      alarm.unknown
      etcd raises an alarm that Quorate does not know.
      fix: When you know that its cause is gone, end it with `etcdctl alarm disarm`.

      alarm.unseen
      No member reports which alarms are active. Only a cluster with a quorum can answer that.
      fix: See with `quorate health` what is missing.

      cluster.half-founded
      A host has the data of a cluster that was only partly created, with other hosts or addresses. Creating it again
      would make a second cluster.
      fix: Run `quorate apply` with the hosts and addresses that the cluster was created with. To start over instead, run
      `quorate reset`, which keeps the data; then move that data aside, and run `quorate apply`.

      cluster.left-behind
      A host has a member of an earlier cluster. The cluster was restored without it, and its data never becomes part
      of the new one.
      fix: Remove that member from the host with `quorate reset --hosts NAME`, which keeps its data, then run the same
      command again.

      cluster.not-founded
      The hosts have no cluster: it has not been created yet, or all its hosts were lost.
      fix: If it existed before, restore its latest snapshot with `quorate restore FILE`. To create a new, empty
      cluster, see with `quorate plan` what would be done, then run `quorate apply`.

      cluster.split
      The hosts' records name more than one cluster.
      fix: Find out which hosts have the data that counts, and remove etcd from all others at once with `quorate reset
      --hosts NAME`, which keeps their data.

      data.foreign
      There is data of an etcd that Quorate has no record of, or that belongs to another cluster. Quorate never
      overwrites it.
      fix: If the hosts were reinstalled and it is this cluster's data, run `quorate restore --from-member`. Otherwise
      check the host's address, and move the data away only if no etcd uses it.

      data.two-places
      Both the old and the new data folder of a member have data in them.
      fix: Move the data that nobody needs away. The error prints the command.

      defrag.learner
      A member without a vote cannot be defragmented, and is left out.
      fix: When it has its vote, run `quorate defrag NAME`.

      defrag.liveness
      Defragmenting may take so long that the kubelet takes the member for dead. If Quorate can, it stops the kubelet
      for that time. The member keeps running without it.
      fix: If the warning says that the kubelet may kill the member, stop the kubelet on that host until it is done.

      defrag.online
      The member cannot be stopped and defragmented offline: its host lacks etcdutl, or the member would not start again
      exactly as it runs now. It can be defragmented while it runs, but requests to it wait until it is done.
      fix: Install etcdutl there, or run `quorate apply` first. Or defragment when few clients write.

      defrag.room
      There is too little space next to the data. Defragmenting writes a new database before it removes the old one.
      fix: Make room on that disk, or name the other members: `quorate defrag NAME`.
      Delete nothing in the data folder's `member`.

      defrag.version
      Before 3.4.38, 3.5.23 and 3.6.5, a running member can corrupt its data if the leader sends it a raft snapshot while
      it is defragmented. The leader does that only if the member is far behind.
      fix: Upgrade etcd, or run `quorate defrag --offline`.

      gate.blind
      Certificates have expired, and the cluster is down because of it. So its health cannot be checked first, and all
      hosts are changed at once.

      gate.closed
      The cluster needs this member now, so it was not touched.
      fix: See with `quorate health` what the other members lack. When they are healthy, run the same command again.

      member.behind
      The member runs, and lacks entries that the leader has. It serves when it has caught up.
      fix: Wait, and do not restart it. If `quorate health` shows no progress, check the host's network and disk.

      member.client-port
      The member's client port changes, and clients that know the old one will no longer reach it.
      fix: Give the clients the new endpoints. `quorate export kubeadm` prints them for a kube-apiserver.

      member.data-lost
      The member's data folder is empty. Started like this, it would vote without knowing its earlier votes.
      fix: Do not start it by hand. Run `quorate apply`, which removes the member and adds it again with the data of
      the others.

      member.data-unreadable
      The user that Quorate logs in as has no access to the member's data folder, or the disk fails to read it.
      fix: Give that user the folder and everything in it, or check the disk. Then run `quorate apply`.

      member.disk-stalled
      The member runs, but its data disk does not complete writes.
      fix: Check that disk on the host. The member catches up by itself once the disk works.

      member.failing
      The member is started again and again, and does not stay up.
      fix: Look at its log. `quorate health` gives etcd's own reason if there is one.

      member.not-joined
      The cluster exists, a host of the configuration is not in it, and no member returned the member list.
      fix: Bring back the cluster's members first. `quorate health` says what they lack.

      member.not-running
      The member is not running.
      fix: Run `quorate apply`, which starts it.

      member.other-arguments
      The member was started with other arguments than its files have now.
      fix: If `quorate plan` shows no restart, the kubelet may not have read the manifest yet. Look at the kubelet's
      log.

      member.other-data
      The data folder holds the data of another host's member. Disks or folders were mixed up.
      fix: Stop the member if it runs, put its own data back, and run `quorate apply`. If that data is gone, run
      `quorate member rebuild NAME`.

      member.other-service-manager
      The member runs under another service manager than the configuration says. Both would start it, on the same
      data.
      fix: Set `serviceManager` back to the one that runs it, with the manifest writer that belongs to it.

      member.paused
      The member was stopped with `quorate member pause`, for work on its host.
      fix: When that work is done, run `quorate member resume NAME`.

      member.refused
      The member was not started because its data folder is empty. It would vote without knowing its earlier votes.
      fix: Run `quorate apply`, which removes the member and adds it again with the data of the others.

      member.removed
      The host's member was removed from the cluster, but this configuration still has the host.
      fix: Use the current configuration. The error names the members that the cluster had after the removal.

      member.suspended
      A signal has stopped the member's process.
      fix: Let it continue with `kill -CONT`. The error prints the command.

      member.unsupervised
      The member runs, but nothing would start it again if it ended.
      fix: Run `quorate apply`, which starts its supervisor. The member keeps running.

      members.arithmetic
      How many members with a vote there are after each change, and how many of them may fail then.

      members.client-endpoint
      Clients that use the member's old address or port are cut off when it moves.
      fix: Give the clients the new endpoint. `quorate export kubeadm` prints all of them.

      members.downtime
      So few members serve that the cluster stops while one of them is restarted.
      fix: Bring back the other members first. If the cluster may stop for some seconds, give `--accept-downtime`.

      members.healthy
      The member is healthy, so it is not rebuilt.
      fix: To rebuild it anyway, run `quorate member rebuild NAME --even-if-healthy`.

      members.one-change
      A member cannot change address while a new one joins.
      fix: Put the old address back, run the same command again, and change the address afterwards.

      members.quorum
      Without this member, too few would be left for a quorum, so it cannot be taken out now.
      fix: Bring back the other members first. `quorate health` says what they lack.

      members.silent
      The member does not answer, so it is left out.
      fix: Bring it back, then run the same command for it.

      members.unknown
      No member has this name, or no member returned the member list.
      fix: See the members with `quorate status`. If none answers, start them with `quorate apply`.

      members.voter-down
      etcd adds no member while one of the others is down.
      fix: Bring that member back first. If its host is gone, replace it with `quorate member replace OLD
      NAME=ADDRESS`.

      pause.needed
      The member cannot be paused now. Usually, the others would not be a quorum without it.
      fix: Bring back the other members first. `quorate health` says what they lack. If a cluster of one or two
      members may stop until the member is resumed, give `--accept-downtime`.

      pause.until-resumed
      The member stays stopped until it is resumed. The message says how many of the others may fail meanwhile.
      fix: When the work on its host is done, run `quorate member resume NAME`. `quorate apply` starts it too.

      roll.continued
      An unfinished roll of the same command has had its turn on this host. What was done there is not done again.
      fix: To give every host its turn, add `--again`.

      roll.no-reboot
      Rebooting the host would take down more than its own member: it is the machine that Quorate runs on, a
      container, or the machine of another member too.
      fix: Leave out `--reboot`, choose other hosts with `--hosts`, or run Quorate on another machine.
      """)
}

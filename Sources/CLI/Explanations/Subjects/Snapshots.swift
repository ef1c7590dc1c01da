extension ExplanationSubject {
  /// Snapshots, restores, resets.
  static let snapshots = ExplanationSubject(
    title: "Snapshots, restores and resets",
    about: "What is found wrong with snapshots, and what speaks against a restore or a reset.",
    text: """
      backup.broken
      The last trial restore of a backup failed.
      fix: Take another snapshot with `quorate snapshot save`, and try that one with `quorate snapshot prove`.

      backup.exists
      The plan founds an empty cluster, and the store has a backup under its name. The hosts may have lost their data.
      fix: If you want that data back, run `quorate restore FILE` instead. If you want a new cluster, go on.

      backup.none
      There is no backup of the cluster where Quorate looks, and you have said how old the last one may be.
      fix: Take one with `quorate snapshot save`. If there are some elsewhere, name the place with `--store`.

      backup.old
      The last backup is older than you allow.
      fix: Take one now with `quorate snapshot save`. Then find out why the timer took none.

      backup.unknown
      The store did not answer, or not in time, so nobody knows how old the last backup is.
      fix: `quorate snapshot list` asks it again, and waits longer.

      backup.unproven
      No trial restore has succeeded for longer than you allow.
      fix: Try the last backup with `quorate snapshot prove`.

      backup.unusable
      These snapshots are refuted, damaged or doubtful. They do not count as backups, and fill no place when old ones are
      removed.
      fix: `quorate snapshot list` says what each one is. If the latest is among them, take another one with
      `quorate snapshot save`.

      reset.keeps
      etcd's data and the CA stay on the hosts, because they cannot be made again.
      fix: To delete them too, give `--delete-data` and the cluster's name.

      reset.loses-ca
      The CA's key is deleted. Afterwards, nobody can issue certificates of this CA.
      fix: If anybody relies on this CA, copy the key first.

      reset.loses-data
      etcd's data is deleted from the hosts.
      fix: Keep a copy first, with `quorate snapshot save`.

      reset.other-cluster-serves
      The host's member belongs to another cluster, and that one has a quorum, so it may be in use.
      fix: Correct the host's address. If the member should go, reset it with the configuration of its own cluster.

      reset.quorum
      What is left of the cluster when these members leave. If the others are not a quorum, this is an error.
      fix: Bring the other members up first. `quorate health` says what they lack.

      restore.ambiguous
      Several API groups have a kind of this name, and the snapshot has selected objects of more than one of them.
      fix: Write the kind with its group, as in `gateways.networking.istio.io`.

      restore.apart
      The hosts' data may be of different clusters, so Quorate does not choose between them.
      fix: Name the host to restore from with `--from-member HOST`.

      restore.data-left
      Enough hosts still have their data for a quorum. If their members start, nothing is lost.
      fix: Try that first, with `quorate apply`.

      restore.deleted-again
      Objects were put back, and were gone again five seconds later. Kubernetes deletes an object whose owner is missing, a
      token whose account is missing, and a finished Job whose time is up. The other objects are back.
      fix: Bring back what they belong to, or stop the controller that deletes them. Then run the same command again.

      restore.encrypted
      The kube-apiserver encrypted these objects before it wrote them. It can read them only if it still has the key.
      fix: Check that the key is still in the file that `--encryption-provider-config` names.

      restore.finished-here
      The restore is finished on one host, so the others cannot go back without it.
      fix: Finish it on all of them: run `quorate restore FILE` with the same snapshot.

      restore.left-out
      These objects were selected, but are of no use when they come from a snapshot: the cluster makes them itself or
      would delete them again, or their keys had a lease and would now stay forever.
      fix: Other objects are not affected. The message says how you can get these.

      restore.less
      Another member has more of the cluster's data than the one that you chose.
      fix: Restore from that one, with `--from-member HOST`.

      restore.loss
      What was written after the snapshot is lost. The data that the members have now is kept next to the new data.

      restore.needs
      An object cannot be put back because its namespace, or the definition of its kind, does not exist or is being
      deleted.
      fix: Create that first, or put it back too, with another `--only`.

      restore.new-ca
      No host has the cluster's CA, so the restored cluster gets a new one. A snapshot holds no certificates.
      fix: The nodes under `controlPlane` get the new files. Give them to other clients with `quorate export certs --to DIR`.

      restore.newer
      An object exists and differs from the one in the snapshot. It is left as it is, so that no newer data is lost.
      fix: To get the old one back, save the object (`kubectl get -o yaml`) and delete it. Then run the same command again. Do not delete a namespace, a
      definition, a claim or a volume for that: the data in it goes too.

      restore.no-data
      The host has no data that can be rescued.
      fix: Name a host that still has its data, or restore the latest snapshot with `quorate restore FILE`.

      restore.no-volume
      A claim comes back, but its PersistentVolume is gone or belongs to another claim. Kubernetes marks the claim as Lost,
      and pods that use it do not start.
      fix: If the disk still exists, bring the volume back too, with another `--only`. If not, recreate the claim.

      restore.none
      No restore is under way, so there is nothing to undo.

      restore.not-compared
      The members' logs cannot be compared, so Quorate cannot say which member has the most data.
      fix: Name the host to restore from with `--from-member HOST`.

      restore.not-ready
      A host whose member serves lacks certificates, or has some that must be replaced.
      fix: Fix that first, with `quorate apply` or `quorate certs renew`.

      restore.nothing-before
      The host had no data before the restore, so it cannot go back.
      fix: Finish the restore: run `quorate restore FILE` with the same snapshot.

      restore.nothing-selected
      The snapshot has no object or key with a name like that.
      fix: Check the name. If the object was deleted before the snapshot was taken, use an earlier one.

      restore.other
      A restore from another snapshot was begun and not finished.
      fix: Finish that one with its own snapshot, or go back with `quorate restore --undo`.

      restore.other-cluster
      The snapshot is of another cluster, or of one that ran on these hosts before they were reset.
      fix: Choose one of this cluster from `quorate snapshot list`. If you do want that data here, add
      `--allow-other-cluster`.

      restore.other-terms
      One host was already restored with other options or other members.
      fix: Continue with the same ones, or go back with `quorate restore --undo`.

      restore.others-serve
      The cluster has a quorum, and members that are not in the configuration. They would continue alongside the
      restored cluster.
      fix: If their hosts are gone, take them out with `quorate member remove NAME`. Otherwise add them to the
      configuration.

      restore.pull-secrets
      Kubernetes has recreated the account `default`, without the `imagePullSecrets` of the old one. It is left as it is,
      because running pods have tokens of the new account.
      fix: Add them with the kubectl command in the message.

      restore.quorum
      The cluster has a quorum, so there is no need to rescue data from one member.
      fix: Take a snapshot with `quorate snapshot save`, and restore that one. If an alarm is active, see `quorate
      alarms`.

      restore.quota
      The snapshot's database is larger than the members may have, so the first write would raise an alarm.
      fix: Set a larger `quota-backend-bytes`, as the error says, then run the same command again.

      restore.room
      There is too little space on a host. The new data is prepared next to the old data, which is kept.
      fix: Make room on that disk, then run the same command again.

      restore.standing
      The snapshot is whole, but a trial restore of it failed, or its date cannot be right.
      fix: See whether `quorate snapshot list` has a better one.

      restore.too-much
      So many objects cannot be put back one by one.
      fix: Select fewer at a time, or restore the whole cluster.

      restore.tool
      A host did not say whether its tool of etcd can raise the revision. Without that, clients that watch may miss changes.
      fix: Mend the cause and run the restore again, or decide with `--bump-revision`.

      restore.unclaimed
      A PersistentVolume would come back without the claim that it was bound to. Kubernetes then runs the reclaim
      policy that the volume had in the snapshot. Unless that is Retain, it deletes what is on the disk, so this is refused.
      fix: Bring the claim back too, with another `--only`. Or recreate the volume with kubectl, with the policy Retain.

      restore.undo-loss
      What was written since the data was exchanged is no longer in the cluster. It is kept next to the members' data.

      restore.unfinished
      A restore was begun on this host and not finished.
      fix: Finish it with the same snapshot, or go back with `quorate restore --undo`.

      restore.unknown-origin
      The snapshot has no record, or is of the cluster that was at these addresses before. It may not be this cluster's.
      fix: Check that it is the right file.

      restore.unread
      These objects are encrypted, so Quorate cannot read their owners, accounts or volumes, or whether they were being
      deleted. They are put back without those checks.
      fix: Look at them afterwards with kubectl.

      restore.version
      The snapshot is from a newer etcd than the members run, and an older one cannot read it.
      fix: Set the version that the snapshot is from, and run `quorate apply` when the restore is done.

      restore.without
      Some hosts cannot be reached. The cluster can be restored without them.
      fix: If they are gone for good, take them out of the configuration and restore. Add others afterwards with
      `quorate member add NAME=ADDRESS`.

      restore.without-owners
      Claims or Secrets come back without the references to their owners, because Kubernetes would delete them if these
      owners are gone. Everything else in them is as it was.
      fix: Check afterwards that their controllers use them. To keep an owner, bring it back in the same command.

      restore.would-be-deleted
      These objects are left out, because Kubernetes would delete them at once: the account of a token, the node of a pod,
      or their owner is gone. One that was recreated under the same name does not count, except for a node.
      fix: Bring back what they belong to, with another `--only`. Or recreate them with kubectl.

      revision.not-raised
      The cluster's revision goes back to the snapshot's. Clients that watch for changes may miss some.
      fix: When the restore is done, restart what watches: the control plane, kubelets and kube-proxy.

      revision.raised
      The cluster's revision is raised, so that clients that watch for changes read everything again instead of
      missing some.
      fix: `--bump-revision 0` leaves it as the snapshot has it.

      snapshot.absent
      Nothing in the store has this name, or there is no such bucket.
      fix: `quorate snapshot list` shows what is there.

      snapshot.behind
      The snapshot may lack the latest writes. Its member had no quorum when it was taken.
      fix: Take one from each member that answers, with `--from HOST`, and restore the one with the highest revision.

      snapshot.busy
      Another run is writing a snapshot to this file.
      fix: Wait until it has ended, or choose another name.

      snapshot.clock
      This machine's clock and the hosts' differ by more than a minute. The snapshot gets the earlier of the two times.
      fix: Set up time synchronisation on the machine whose clock is wrong.

      snapshot.command
      The program given by `--through` could not be started, failed, or did not write the snapshot to its standard output.
      fix: Try the command by itself. It must read its standard input, and write its standard output.

      snapshot.damaged
      The file is not a complete snapshot.
      fix: Use another one. `quorate snapshot status FILE` checks a snapshot without reaching a host.

      snapshot.denied
      The store does not accept your keys, or they may not do this.
      fix: Check the keys in the environment or in `~/.aws/credentials`, and what the bucket allows them.

      snapshot.encrypted
      The snapshot went through a program when it was saved, so it cannot be read directly.
      fix: Give the command that decrypts it: `--through 'age -d -i KEY'`.

      snapshot.ended
      The program given by `--through` was ended by a signal.
      fix: Run the same command again.

      snapshot.exists
      There is already a file with this name. A snapshot never overwrites another file.
      fix: Choose another name, or move the file away.

      snapshot.file
      The snapshot cannot be read or written on this machine.
      fix: Check the path, its permissions and the space on the disk.

      snapshot.locked
      The store keeps this snapshot until its lock ends. All others were removed.
      fix: Run the same command again when the lock has ended. If it only may be locked, allow the keys to read locks.

      snapshot.member-stopped
      To read its data, a member was stopped, and it does not start again. Its data was not changed.
      fix: Start it with `quorate apply`.

      snapshot.no-etcd
      This machine has no etcd that a snapshot can be tried with, or none in a version that opens it.
      fix: Add `--install` or `--bundle FILE`, which bring it for the trial. Or name an etcd with `--etcd` that has etcdutl
      (etcdctl before etcd 3.6) next to it.

      snapshot.no-folder
      There is no folder for the snapshot that is taken before a change, because `HOME` is not set.
      fix: Set `HOME`, or skip the snapshot with `--no-backup`.

      snapshot.no-member
      No member can be asked for a snapshot. Before a change this is a warning, and the change is made without one.
      fix: `quorate health` says why they do not serve. If none comes back, copy a data folder before you continue.

      snapshot.no-such-objects
      Neither snapshot has objects of the kind or namespace that was asked for. The name may be mistyped.
      fix: Run `quorate snapshot diff --brief A B` without these options. It counts the differences by kind and namespace.

      snapshot.no-trial
      The snapshot could not be tried. The reason is on this machine, so this says nothing about the snapshot.
      fix: Correct what the error names, then run `quorate snapshot prove` again.

      snapshot.none
      There is no snapshot of this cluster yet.
      fix: Take one with `quorate snapshot save`.

      snapshot.not-copied
      The snapshot that is taken before a change is on this machine, but the store has no copy of it: it did not take one, or
      its other snapshots are encrypted, and this one is not. The change was made all the same.
      fix: Take another snapshot with `quorate snapshot save`, through the program that encrypts the others.

      snapshot.not-proven
      The snapshot was restored as a trial, and etcd does not start with it, or does not have what the snapshot holds.
      fix: Take another one with `quorate snapshot save`, and prove it with `quorate snapshot prove`.

      snapshot.not-read-back
      The store has confirmed the snapshot, but does not allow these keys to read it. So it was not compared.
      fix: If the keys may only write on purpose, run `quorate snapshot prove` with others that may read.

      snapshot.not-stored
      The store said that it took the snapshot, but did not give the same bytes back. The snapshot is still on this machine.
      fix: Check the store, and any proxy in front of it. The next `quorate snapshot save` sends the snapshot again.

      snapshot.other
      The file is a whole snapshot, but its record describes another one, or is damaged.
      fix: If the file is the one you want, restore it with `--ignore-record`.

      snapshot.other-cluster
      The store has snapshots of other clusters with the same name, or of the one that this one is a copy of. They stay,
      because that cluster may still need them.
      fix: Nothing is needed. If that cluster is gone for good, remove them by hand.

      snapshot.proof-lost
      What a trial restore or a check found could not be kept next to the snapshot, so `quorate status` does not know of it.
      fix: Allow the keys of this machine to write to the store.

      snapshot.store
      The store refused what it was asked, for a reason of its own.
      fix: The error has the store's words. Its log may say more.

      snapshot.unreachable
      The store does not answer, or its certificate cannot be trusted.
      fix: Check the endpoint and the way to it. A CA of your own belongs under `caFile`.

      snapshot.unsent
      The store did not take an earlier snapshot, and it could not be sent now either. It is still on this machine.
      fix: Correct what the warning names. The next `quorate snapshot save` tries again.
      """)
}

extension ExplanationSubject {
  static let diagnoses = ExplanationSubject(
    title: "`doctor` and `upkeep`",
    about: "The causes that `quorate doctor` names, and what `quorate upkeep` leaves to you.",
    text: """
      doctor.alarm
      An alarm is active, and the cluster takes no writes.
      fix: `quorate alarms` says what caused it, and how to clear it.

      doctor.busy-neighbour
      Another program writes a lot to the disk that etcd syncs.
      fix: Stop or move that program, or give etcd a disk of its own.

      doctor.certificates
      etcd keeps logging certificates that are refused.
      fix: Its log names the other end. `quorate certs check` finds certificates that have expired.

      doctor.clocks
      The members' clocks are more than a second apart.
      fix: Turn on time synchronization on the hosts.

      doctor.delay
      A round trip between members takes half a heartbeat or more. Every write waits for one.
      fix: Check the route. If the distance is intended, raise the heartbeat and the election timeout on all members.

      doctor.disk-test
      The test could not write to the disk.
      fix: Check that the login may write there, and that the disk has room.

      doctor.elections
      The leader has changed often, and nothing that was measured now explains it.
      fix: Look at what disks, network and processors did at those times.

      doctor.event-flood
      Kubernetes' events take a large part of the database.
      fix: `kubectl get events -A` shows what keeps failing. Events expire by themselves.

      doctor.faulty-release
      Members run a release of etcd that can lose data.
      fix: Upgrade with `quorate upgrade --to VERSION`.

      doctor.fragmentation
      Much of the database's file is unused, and still counts against the quota.
      fix: Run `quorate defrag`.

      doctor.full-disk
      The disk of the data folder has no room for the next file of etcd's log.
      fix: Free space on that disk, or enlarge it. Delete nothing in the member's own folder.

      doctor.host-down
      Neither this machine nor any other member reaches the host.
      fix: Check its console and its network. The member catches up by itself when the host is back.

      doctor.lag
      A member has not applied entries that the leader had seconds before.
      fix: If it has just started, wait. Otherwise check its disk and its network.

      doctor.large-reads
      Clients read large amounts of data from a member, and its requests are slow.
      fix: Find the client that lists so much: etcd's log names the keys, and kube-apiserver's audit log the user.

      doctor.little-room
      The disk of the data folder has too little room to defragment the database.
      fix: Free space on that disk, or enlarge it.

      doctor.loss
      Packets between members are lost, and each loss holds a write back.
      fix: Check network cards, the MTU, and rate limits in firewalls.

      doctor.member-down
      No etcd runs on a member's host.
      fix: `quorate health` says why it ended.

      doctor.member-runs
      `--disk` tests only hosts on which no member runs, because it would slow one down.
      fix: Run `quorate doctor` without it, or pause a member first.

      doctor.memory
      etcd is partly in swap, or its host or cgroup is nearly out of memory.
      fix: Give it more memory, and turn swap off.

      doctor.network-file-system
      The data folder is on NFS or a similar file system, whose syncs are slow and may not be safe.
      fix: Move the data to a local disk, one member at a time.

      doctor.no-compaction
      Nobody drops old revisions, so the database only grows.
      fix: Let the kube-apiserver compact, or set etcd's `auto-compaction-retention`.

      doctor.no-etcd
      No process named etcd runs on a host, so there is nothing to check.
      fix: Name the hosts of the members. `--disk` tests hosts that have none yet.

      doctor.no-leader
      Members know no leader, and nothing that was measured explains it.
      fix: Bring back the members that are missing, and read their logs.

      doctor.open-files
      etcd uses 80 % of the file descriptors that it may have. Each connection takes one.
      fix: Find the client with the most connections, or raise the limit.

      doctor.partition
      A member's host cannot connect to the peer port of another member that runs.
      fix: Allow that port between all members, in both directions.

      doctor.paused
      A member was stopped on purpose.
      fix: When the work on its host is done, run `quorate member resume NAME`.

      doctor.processor
      etcd waits for a processor: other programs, a cgroup's limit or the hypervisor take the time.
      fix: Move the other programs, remove the limit, or use dedicated processors.

      doctor.quota
      The database is near the size at which etcd stops taking writes.
      fix: `quorate snapshot usage` shows what fills it. Delete that, or raise `quota-backend-bytes`.

      doctor.rewritten-object
      One large object is written again and again. etcd keeps each version until the next compaction.
      fix: Find its writer, and have it write less often, or split the object.

      doctor.silent
      etcd runs, but stopped answering while it was watched.
      fix: Read its log on the host.

      doctor.slow-disk
      Too many of etcd's fsyncs or commits take longer than etcd allows for.
      fix: Give etcd a faster disk, or one of its own.

      doctor.slow-host
      The other members reach the host, but it did not answer this machine in time.
      fix: Check its processors and memory on its console. If they are fine, check the network between this machine
      and it.

      doctor.stalled-disk
      etcd has waited for one disk operation for more than a second.
      fix: Look at `dmesg` on the host, and check for a frozen file system or a detached volume.

      doctor.suspended
      etcd's process is there, but a signal or a frozen cgroup has stopped it.
      fix: Send it SIGCONT, or thaw its cgroup.

      doctor.warnings
      etcd has logged many warnings, and nothing that was measured explains them.
      fix: Its log names the requests. Large lists are the usual reason.

      upkeep.changed
      Since upkeep looked, a member has failed or was paused, upkeep was switched off, or another run has begun.
      The task was not started.
      fix: See `quorate health`. A later run tries again.

      upkeep.full
      The database is near its quota, and upkeep cannot make it smaller.
      fix: `quorate snapshot usage` shows what fills it. Delete that, or raise `quota-backend-bytes`.

      upkeep.gave-up
      A renewal or a defragmentation has failed as often in 24 hours as `retries` allows.
      fix: Run that command yourself to see why. `quorate upkeep on` resets the count.

      upkeep.no-program
      A dry run of upkeep did not find a program that `spec.upkeep` names on this machine.
      fix: Install it, or write its full path. Each argument is a separate item of the list.
      """)
}

extension ExplanationSubject {
  /// The cluster's health, and questions to members.
  static let etcd = ExplanationSubject(
    title: "etcd", about: "How the cluster is, and what fails when a member is asked.",
    text: """
      etcd.addresses
      So many members would get another address or port at once that the others would no longer find a quorum.
      fix: Put the old addresses back for all members but one, run `quorate apply`, then change the next one.

      etcd.alarm
      An alarm is active. While it is, etcd accepts no writes, or some members do not serve.
      fix: `quorate alarms` says what caused it and how to clear it.

      etcd.answer-too-large
      A member answered more than Quorate accepts.
      fix: Check that the address and port are the member's.

      etcd.cancelled
      The question to the member was stopped.
      fix: Run the same command again.

      etcd.change
      etcd refused a change to its members, its data or its leader, or the change did not come about in time.
      fix: Look at etcd's log on the host that the error names. When the cause is fixed, run the same command again.

      etcd.client-certificate-expired
      The member refuses Quorate's client certificate, because it has expired.
      fix: Run `quorate certs renew`.

      etcd.client-certificate-refused
      The member refuses Quorate's client certificate. Most often, it trusts another CA.
      fix: See with `quorate certs check` which certificates do not belong together.

      etcd.cluster-split
      The members are in different clusters, and do not become one again.
      fix: Find out which of them have the data that counts, and remove etcd from the other hosts with `quorate
      reset --hosts NAME`, which keeps their data.

      etcd.connection-lost
      The connection to the member ended in the middle of an answer.
      fix: Run the same command again.

      etcd.credential-unusable
      The certificate, key or CA that Quorate asks the member with cannot be read, or they do not belong together.
      fix: See what is wrong with `quorate verify`, then run `quorate apply`.

      etcd.database-size
      The size of a member's database, and how much of it is in use.

      etcd.denied
      etcd's authentication is on, and does not let Quorate look at the members or change anything.
      fix: Give etcd the user and the role that the error names. It prints the commands.

      etcd.faulty-release
      The members run a release of etcd that can lose data, or would start with one.
      fix: Go to the release that the warning names, with `quorate upgrade --to VERSION` for a cluster that exists.

      etcd.flag-managed
      An extra argument contradicts a flag that Quorate sets itself.
      fix: Remove the argument. Change the host's address, ports or data folder instead.

      etcd.flag-name
      An extra argument is not the name of an etcd flag.
      fix: Write the name without dashes in front.

      etcd.flag-unknown
      The etcd on the host does not know an extra argument, so the member would not start.
      fix: Use the name that the error proposes, or remove the argument.

      etcd.flag-url
      An extra argument takes a URL that etcd can listen on, and has another value.
      fix: Write it as `https://10.0.0.6:2379`.

      etcd.flag-value
      The etcd on the host does not accept the value of an extra argument, so the member would not start.
      fix: Write the value that the error proposes.

      etcd.hashes-differ
      Members have different data at the same revision. One of them is damaged.
      Until they agree, no member joins, because it could copy the wrong data. None is restarted either: etcd would not
      start again.
      fix: Rebuild the member that differs from the majority: `quorate member rebuild NAME`. Without a majority, first
      compare a snapshot of each member: `quorate snapshot save --from NAME`, `quorate snapshot diff FILE FILE`. If a
      good member does not start beside the wrong one, see `docs/operations/rebuild-a-member.md`.

      etcd.history
      The history of all keys is dropped. Reading an older revision fails afterwards. Every key keeps its value.

      etcd.internal
      Something failed on this side while the member was asked.
      fix: Run the same command again. If it fails again, report the error together with the run's journal, which
      `quorate runs` lists.

      etcd.leaders-differ
      Members that serve follow different leaders.
      fix: Wait a moment and look again with `quorate health`. If it stays so, check the network between the hosts.

      etcd.learner
      A member has no vote yet.
      fix: If it was just added, wait until it has caught up. Otherwise run the command that added it again.

      etcd.lists-differ
      The members do not agree on who the members are.
      fix: Look again with `quorate health`. If it stays so, see which member lags behind the others in its log.

      etcd.member-client-url
      A member tells clients another address than the configuration has.
      fix: Run `quorate apply`, which corrects it.

      etcd.member-missing
      A host of the configuration is not a member of the cluster.
      fix: Run `quorate apply`, which adds it.

      etcd.member-name
      A member has another name than the configuration gives its host.
      fix: Correct the name in the configuration. A member keeps its name.

      etcd.member-not-configured
      The cluster has a member that is not in the configuration.
      fix: Repeat an interrupted `member add` or `replace`. Otherwise add its host to the configuration, or take the member out with `quorate member remove NAME`.

      etcd.member-not-started
      A member was added to the cluster and has never started.
      fix: Run `quorate apply`, which starts it.

      etcd.member-peer-name
      The other members reach a member by a DNS name, as they did before it was adopted. Quorate knows members by
      their addresses.
      fix: Run `quorate apply`. It changes the URL, one member at a time, and keeps the name in the certificates.

      etcd.member-peer-url
      The other members reach a member at another address than the configuration has.
      fix: Run `quorate apply`, which moves the member there. If it should not move, correct its address in the
      configuration.

      etcd.member-silent
      A member says that it is healthy, but does not answer clients.
      fix: Check its certificates with `quorate certs check`, and its log on the host.

      etcd.member-unhealthy
      A member answers that it is not healthy. Most often it has no leader.
      fix: See with `quorate health` how the others are. Without a quorum, no member is healthy.

      etcd.member-unreachable
      A member does not answer, or does not start. The error has etcd's own reason if there is one.
      fix: Fix the cause, then run `quorate apply`, which starts it. If its data is damaged, use `quorate member
      rebuild NAME`.

      etcd.members-unknown
      No member returned the member list.
      fix: Start the members with `quorate apply`. If too many are lost for good, restore the cluster with `quorate
      restore FILE`.

      etcd.no-answer
      A member that was just started did not return the member list.
      fix: Look at its log on the host, then run the same command again.

      etcd.no-candidate
      No other member can lead: only one that has a vote and serves can.
      fix: See with `quorate health` which members serve, and choose one of them.

      etcd.no-leader
      The members have no leader. An election takes a second or two.
      fix: Look again with `quorate health`. If it stays so, check that the hosts reach each other at their peer
      ports.

      etcd.not-compared
      The members' data was not compared, because clients would have had to wait. A large database is compared by the
      hashes that etcd 3.5.5 and later store at each compaction. A member has none until its first compaction after a
      start; Kubernetes compacts every five minutes. Before a member joins, the note gives another reason.
      fix: Wait for the next compaction, or run `quorate health --fresh-hashes` when few clients write.

      etcd.not-etcd
      What answers at this address is not etcd, or is an etcd that does not offer this.
      fix: Check the address and the client port in the configuration.

      etcd.program
      The `etcd` program on a host was replaced since its member was started. The member uses the new one after its
      next restart.

      etcd.quorum-lost
      Too few members serve, so the cluster does not accept writes.
      fix: Start the others with `quorate apply`. If their data is lost, restore the cluster with `quorate restore FILE`.

      etcd.refused
      etcd refused what it was asked. The error has etcd's own words.
      fix: If it says that there is no leader or that it is busy, run the same command again a little later.

      etcd.server-certificate-expired
      The member's certificate has expired.
      fix: Run `quorate certs renew`.

      etcd.server-certificate-not-yet-valid
      The member's certificate is not valid yet, so a clock is wrong on one side.
      fix: Set up time synchronisation (chrony) on this machine and on the hosts.

      etcd.server-certificate-rejected
      The member's certificate was refused.
      fix: See what is wrong with it with `quorate certs check`.

      etcd.server-certificate-untrusted
      The member's certificate was issued by another CA than the cluster's.
      fix: See with `quorate certs check` which certificates do not belong together.

      etcd.server-certificate-wrong-name
      The member's certificate is for another address than the one that was asked.
      fix: Run `quorate certs check`, then `quorate certs renew`.

      etcd.snapshot-failed
      The snapshot did not arrive complete, or could not be written on this machine.
      fix: Make room on the disk if it is full, then take another one. `--from HOST` asks another member.

      etcd.timed-out
      The member did not answer in time.
      fix: See with `quorate health` how it is, then run the same command again.

      etcd.tls-failed
      No encrypted connection to the member could be set up.
      fix: Check that the port is the member's client port, and its certificates with `quorate certs check`.

      etcd.token
      The cluster's token has characters that cannot be put into a manifest that kubeadm wrote.
      fix: Choose the manifest writer `static-pod`.

      etcd.token-missing
      The cluster's token is not known, so a member could be taken for one of another cluster.
      fix: Run the same command again, so that Quorate looks at the hosts once more.

      etcd.unreachable
      Nothing answers at the member's address.
      fix: See with `quorate health` whether the member runs.

      etcd.unusual-version
      kubeadm would start this version of etcd with flags that it does not know. Quorate writes the right ones, so the
      manifest differs from kubeadm's.

      etcd.version
      The `etcd` program on the host has another version than the configuration says.
      fix: Install that version on the host, or set `etcd.version` to the one that is there.

      etcd.versions-differ
      The members run different versions of etcd.
      fix: If an upgrade was interrupted, run it again.
      """)
}

extension PrintedObject.Section {
  /// The state of the cluster.
  static let looks = PrintedObject.Section(
    title: "The cluster", about: "Commands that look at the cluster and change nothing.",
    text: """
      member of `status`
      A member.
      - host
      - healthy (true or false): Whether it reports healthy.
      - why (text or null): Why it is not.
      - endpoint (text): Its URL for clients.
      - role (text): `leader`, `follower`, `learner`, or `-` if it does not say.
      - id (text or null): Its id in etcd.
      - version (text or null): The version of etcd that it runs.
      - dbSize (whole number or null): The size of its database, in bytes.
      - certificateDays (object): How many days each certificate on the host is still valid.

      pending of `status`
      A certificate that is not issued yet.
      - host
      - role (text): Which certificate: `peer`.
      - issuer (text): The issuer's plugin.
      - awaiting (text): Who or what is awaited.
      - issued (true or false): Whether it is issued, and waits to be put in place.
      - since (text): When it was asked for.

      member of `health`
      A member.
      - host
      - healthy (true or false): Whether it reports healthy.
      - why (text or null): Why it is not.
      - endpoint (text): Its URL for clients.

      node of `status`, `health`, `diff`, `verify` and `plan`
      A control-plane node that could be looked at.
      - host
      - link (text): How its API server uses the cluster: `direct`, or `balanced` through a load balancer. `elsewhere`: it has
      another etcd. `detached`: it has none that answers. `none`: there is no API server.
      - ready (true or false or null): Whether its API server is ready. Null: that is unknown.
      - why (text or null): Why it is not known to be ready.
      - endpoints (list of texts): The endpoints of etcd that it has.
      - notMembers (list of texts): Those of them that are no members.
      - unknownMembers (list of texts): The members that it does not know.
      - ca (text): Which CA it trusts: the `cluster`'s, an `other` one; `missing` or `unknown`.
      - certificateDays (whole number or null): How many days its client certificate is still valid.

      backup of `status` and `health`
      The last backup.
      - file (text or null): Its path, or its address in a store. Null: there is none, or nobody knows.
      - takenAt (text or null): When it was taken.
      - ageSeconds (whole number or null): How long ago that was.
      - provenAt (text or null): When a trial restore last succeeded.
      - restoreSeconds (number or null): How long that one took, the way from the store included.
      - trialFailure (text or null): Why the last trial restore failed. Null: it did not.
      - fault (text or null): Why the backups could not be looked at. Null: they were.
      - unusable (list of texts): The snapshots that do not count: refuted, damaged or doubtful ones.
      - withinLimits (true or false): Whether they are as new, and as newly proven, as you want them.

      summary of `status` and `health`
      The cluster as a whole.
      - healthy (true or false): Whether all is well.
      - quorum (true or false or null): Whether enough members serve; null if too few hosts could be asked to know.
      - voters (whole number): How many members have a vote.
      - healthyVoters (whole number): How many of them serve.
      - needed (whole number): How many must serve.
      - margin (whole number): How many more may fail. Below zero, so many must come back. If `quorum` is null, this and the three counts above cover only what was seen.
      - leader (text or null): The leader's name.
      - clusterIds (list of texts): The ids of the clusters that the members are in. There should be one.
      - alarms (list of texts): The alarms that are active.

      summary of `health --can-stop`
      The host may stop now.
      - outcome (text): `done`.
      - host (text): Its name.

      drift of `diff`
      Something on a host that differs from the configuration.
      - host
      - kind (text): `certificate`, `file`, `manifest`, `unit` or `member`.
      - path (text or null): The file or folder that it is about.
      - differences (list of texts): What differs.
      - lines (list of texts): The lines of the file that differ. Secrets are never shown.

      summary of `diff`
      All differences together.
      - cluster (text): The cluster's name.
      - drift (whole number): How many things differ.
      - hosts (whole number): On how many hosts.
      - complete (true or false): Whether every host could be looked at.

      cluster of `fleet`
      One of many clusters. The worst comes first.
      - name (text or null): Its name. Null: its configuration cannot be used.
      - file (text): The configuration's file, as it was named or found.
      - environment (text or null): The environment in it.
      - exitStatus (whole number): What the command for this cluster alone ends with.
      - details (text): That command.
      - summary (object or null): That command's `summary`. Null: the cluster could not be looked at.
      - findings (list of objects): A `diagnostic` for each error, warning and note, in this order.
      - versions (list of texts): The versions of etcd that its members run. This key and the next three are only there
      with `fleet status`, and only if `summary` is not null.
      - dbSize (whole number or null): The size of its largest database, in bytes.
      - certificateDays (whole number or null): How many days are left until its first certificate expires.
      - backupTakenAt (text or null): When its last backup was taken. Null: there is none, or nobody knows.

      summary of `fleet`
      All clusters together.
      - clusters (whole number): How many there are.
      - good (whole number): How many have the exit status 0.
      - exitStatus (whole number): What the command ends with.

      file of `verify`
      A file that should be on a host.
      - host
      - path (text): Its path.
      - right (true or false): Whether it is as it should be.
      - fault (text or null): What is wrong with it.

      summary of `verify`
      All files together.
      - right (true or false): Whether every file is right.
      - wrong (whole number): How many are not.

      alarm of `alarms`
      An alarm that is active.
      - kind (text): `NOSPACE`, `CORRUPT`, or the name that etcd gives it.
      - member (text): The member that raised it.

      summary of `alarms`
      All alarms together.
      - alarms (whole number): How many are active.
      - causesStand (true or false): Whether they would be raised again at once.

      certificate of `certs check`
      A certificate.
      - holder (text): Where it is: on a member's `host`, a `control-plane` node, or this machine (`operator`).
      - host (text or null): The name of the host or node.
      - name (text): Which certificate: `peer`.
      - path (text): Its path.
      - level (text): `right`, `warning` or `critical`.
      - daysLeft (whole number or null): How many days it is still valid.
      - notBefore (text or null): From when on it is valid.
      - notAfter (text or null): Until when it is valid.
      - serial (text or null): Its serial number.
      - commonName (text or null): The name of its subject.
      - issuer (text or null): Who issued it.
      - names (list of texts): The names and addresses that it is for.
      - shown (text or null): Whether the member really shows it: `yes`, `another` or `unseen`.
      - endpoint (text or null): Where the member was asked for it.
      - findings (list of objects): What is wrong with it, each with `severity`, `code`, `what` and `why`.

      summary of `certs check`
      All certificates together.
      - certificates (whole number): How many there are.
      - critical (whole number): How many of them are critical.
      - warnings (whole number): How many have a warning.
      - level (text): The worst of them: `right`, `warning` or `critical`.
      - daysLeft (whole number or null): How many days the first one to end is still valid.
      - unreached (list of texts): Hosts that could not be looked at.

      lock of `unlock`
      A host's lock.
      - host
      - held (true or false): Whether it is held.
      - alive (true or false): Whether its holder gave a sign of life in the last seconds.
      - holder (text or null): Who holds it.
      - from (text or null): The address that the holder works from.
      - silentSeconds (whole number or null): How long ago the last sign of life was.
      - working (list of whole numbers): Processes on the host that still work under the lock.

      summary of `unlock`
      The last line, if all went well.
      - outcome (text): `done`.
      - unlocked (whole number): How many locks were ended.
      - forced (true or false): Whether a lock was taken away with `--force`.
      """)

  /// Files that commands write or read on this machine.
  static let files = PrintedObject.Section(
    title: "Configurations, snapshots and exports", about: "Commands that write or read files on this machine.",
    text: """
      summary of `init` and `adopt`
      The last line, if all went well.
      - outcome (text): `done`.
      - file (text): The file that was written.
      - hosts (whole number): How many hosts it has.

      summary of `validate`
      The last line.
      - valid (true or false): Whether the configuration can be used.
      - errors (whole number): How many errors it has.

      setting of `config`
      A value of the configuration, as it takes effect.
      - path (text): The key: `spec.etcd.version`.
      - value (anything): The value. A secret is never shown.
      - secret (true or false): Whether it is a secret.
      - description (text or null): What holds, if no single value says it.
      - origin (text or null): Where it comes from: `configuration`, `environment`, `default`, `env` or `file`. Null with
        `--no-origins`, like the keys below.
      - file (text or null): The file that it is written in.
      - line (whole number or null): The line in that file.
      - column (whole number or null): The column in that line.
      - environment (text or null): The environment that it is written in.
      - references (list of texts): The variables and files that it is taken from.

      configuration of `init -f -` and `adopt -f -`
      The new configuration, which goes to no file.
      - text (text): Its YAML.

      summary of `export prometheus`
      The last line.
      - outcome (text): `done`.
      - files (list of texts): The files that were written.

      summary of `config`
      The last line.
      - cluster (text): The cluster's name.
      - environment (text or null): The environment that was chosen.
      - settings (whole number): How many values there are.
      - defaults (whole number): How many of them are not written anywhere.

      pipeline of `pipelines`
      A pipeline.
      - name (text): Its name.
      - goal (text): The command whose stages it chooses from: `bootstrap` is `apply`.
      - builtIn (true or false): Whether Quorate brings it.
      - parts (list of texts): Its stages and commands, in order.

      explanation of `explain`
      What an error code means.
      - code (text): The code.
      - meaning (text): What it means.
      - fix (text): What to do about it. It can be empty.

      snapshot of `snapshot save`, `snapshot list` and `snapshot status`
      A snapshot.
      - file (text): Its path, or its address in a store.
      - whole (true or false): `snapshot status` only: true. If it is not whole, there is a `diagnostic` instead.
      - cluster (text): The cluster's name. This key and the next seven are missing if the snapshot has no record beside it.
      - clusterId (text): The cluster's id in etcd.
      - member (text): The member that it was taken from.
      - etcdVersion (text): The version of etcd that this member ran.
      - takenAt (text): When it was taken.
      - current (true or false): Whether the member had a quorum, so that nothing is missing.
      - through (text or null): The program that it went through, for example to encrypt it.
      - storedBytes (whole number): The size of the file.
      - hash (whole number): The hash of the data, as `etcdctl snapshot status` has it.
      - revision (whole number): The revision of the data.
      - totalKey (whole number): How many entries the database has, with history and etcd's own.
      - totalSize (whole number): The size of the database.
      - sha256 (text): The checksum of the snapshot.
      - clusterVersion (text or null): The version that the cluster spoke.
      - members (list of texts): The members that the cluster had.
      - liveKeys (whole number): `snapshot status` only: how many keys a client finds.
      - standing (text): `snapshot list` only: `good`, `unproven`, `refuted`, `damaged`, `doubtful` or `other-cluster`.
      - why (text or null): `snapshot list` only: why it does not count as a backup. Null: it does.

      stray of `snapshot list`
      A snapshot without a record that can be read, or a record without its snapshot. It has `standing` and `why` too.
      - file (text): Its path, or its address in a store.

      proof of `snapshot prove`
      A snapshot that was restored as a trial, and is proven. If it is not, there is a `diagnostic` instead.
      - file (text): Its path, or its address in a store.
      - triedAt (text): When it was tried.
      - etcdVersion (text or null): The version of etcd that it was tried with.
      - revision (whole number): The revision of the data.
      - keys (whole number): How many keys a client finds.
      - hash (whole number): The hash of the keys, as `etcdctl endpoint hashkv` has it.
      - fetchSeconds (number): How long the snapshot took to this machine. 0: it was here.
      - restoreSeconds (number): How long it took until etcd served it.

      summary of `snapshot save` and `snapshot prove`
      The last line, if all went well.
      - outcome (text): `done`.
      - seconds

      pruned of `snapshot prune` and `snapshot save`
      A snapshot that is removed, or would be. It has the keys of `snapshot` above, but `whole` and `liveKeys`.
      - file (text): Its path, or its address in a store.

      kept of `snapshot prune` with `--dry-run`
      A snapshot that would stay. It has the keys of `snapshot` above, but `whole` and `liveKeys`.
      - file (text): Its path, or its address in a store.
      - reasons (list of texts): Why: `latest`, or the last one of its `hour`, `day`, `week` or `month`; `proven`, the last one
      that a trial restore has proven; `undated`, if it is doubtful.
      - lock (text or null): Until when the store has it locked. Only a snapshot without other reasons is looked at for that.

      differences of `snapshot diff`
      How much differs in a kind and a namespace. There is one for each with differences.
      - kind (text or null): The kind, as kubectl names it: `deployments`. Null: keys that are not those of Kubernetes'
      objects.
      - namespace (text or null): The namespace. Null: the kind has none.
      - added (whole number): How many only the later snapshot has.
      - removed (whole number): How many only the earlier snapshot has.
      - changed (whole number): How many are not the same in both.

      difference of `snapshot diff`
      A key that differs. `--brief` leaves them out.
      - change (text): `added`, `removed` or `changed`.
      - kind (text or null): As above.
      - namespace (text or null): As above.
      - name (text or null): The object's name.
      - key (text): The key in etcd. Bytes that are not UTF-8 are written as `\\xff`.

      summary of `snapshot diff`
      The last line, if all went well.
      - added (whole number): How many keys only the later snapshot has.
      - removed (whole number): How many keys only the earlier snapshot has.
      - changed (whole number): How many keys are not the same in both.
      - same (whole number): How many keys are the same in both.
      - fromRevision (whole number): The revision of the earlier snapshot.
      - toRevision (whole number): The revision of the later snapshot.

      unit of `certs timer` and `snapshot timer` with `--show`
      A unit of systemd.
      - name (text): The name of its file.
      - content (text): What the file says.

      external-etcd of `export kubeadm`
      What a control plane's configuration says about etcd.
      - apiVersion (text): The version of kubeadm's configuration.
      - endpoints (list of texts): The members' URLs for clients.
      - caFile (text): The path of the CA's certificate on the control plane.
      - certFile (text): The path of the client certificate there.
      - keyFile (text): The path of its key there.
      - text (text): The whole part of the configuration, as YAML.

      file of `export certs`
      A file that was brought to a node or a folder.
      - host (text or null): The node. Null: a folder on this machine.
      - path (text): Its path.
      - change (text): `added`, `replaced`, `mode` if only its mode was wrong, or `unchanged`.

      summary of `export certs`
      The last line, if all went well.
      - outcome (text): `done`.
      - changed (whole number): How many files were written.
      - notAfter (text): Until when the certificate is valid.

      image of `images`
      An image that a host needs.
      - host
      - image (text): The image's name.
      - present (true or false or null): Whether the host has it. Null: it was not asked.

      summary of `images load`
      The last line, if all went well.
      - outcome (text): `done`.

      bundle of `bundle make` and `bundle show`
      What a bundle is for.
      - path (text): The bundle.
      - kubernetesVersion (text): The version of Kubernetes.
      - etcdVersion (text): The version of etcd.
      - architecture (text): The hosts' processors: `amd64` or `arm64`.
      - bytes (whole number): The size of its files together.

      bundled of `bundle make` and `bundle show`
      A file in a bundle.
      - place (text): Its path there: its address without the scheme.
      - image (text or null): The image that it is an archive of. Null: it is another file.
      - bytes (whole number): Its size.
      - sha256 (text): Its SHA-256.

      run of `runs`
      An earlier run on this machine.
      - startedAt (text or null): When it began.
      - command (text or null): The command.
      - cluster (text or null): The cluster's name.
      - by (text or null): Who ran it, and on which machine.
      - status (whole number or null): Its [exit status](exit-statuses.md). Null: it did not end by itself.
      - journal (text): The path of its [journal](#journals).
      """)
}

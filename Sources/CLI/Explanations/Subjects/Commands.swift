extension ExplanationSubject {
  /// Arguments, files on this machine, runs as a whole.
  static let commands = ExplanationSubject(
    title: "Commands and runs", about: "Arguments, files on this machine, and runs as a whole.",
    text: """
      export.different
      There are already other files in the places where the client certificate and its key should go. They may belong
      to another cluster.
      fix: Check whose they are. To overwrite them, keep a copy, then give `--replace`.

      export.etcd-version
      The control plane's kubeadm refuses this cluster, or may refuse it, because etcd is too old for it.
      fix: Upgrade the members first. The error names the commands.

      export.local
      The transport `local` works on this machine only, so it cannot bring files to another host.
      fix: Write the files into a folder with `--to DIR`, and copy them yourself.

      export.metrics-closed
      The members serve their metrics only on loopback, where Prometheus cannot scrape them.
      fix: Set `etcd: {metrics: network}`, and run `quorate apply`.

      export.none
      No host has a client certificate for the kube-apiserver, because the configuration says `apiserverClient: none`.
      fix: Set `apiserverClient` to `first` or `every` and run `quorate apply`. Or issue a certificate from the CA
      yourself.

      export.not-right
      The kube-apiserver's client certificate on the first host cannot be used: it has expired, was issued by another
      CA, is not a client certificate, or does not belong to its key.
      fix: See what is wrong with `quorate verify`, then run `quorate apply`.

      export.other-file
      A file that the export would write is there already, and is not from an earlier export for this cluster.
      fix: Name another folder with `--to`.

      export.own-host
      The host that the files should go to is a member of the etcd cluster. `quorate apply` already puts them there.
      fix: Name the nodes of the control plane.

      fleet.stopped
      A cluster has failed, so the ones after it had no turn.
      fix: Fix that cluster, or add `--keep-going`.

      images.archive
      The archive of images cannot be read.
      fix: Give the path of an archive that `docker save` or `ctr images export` wrote.

      images.missing
      A host does not have an image that the upgrade needs. Its member would be down while it waits for the image.
      fix: Bring the image there first with `quorate images load ARCHIVE`.

      images.no-runtime
      The images on a host cannot be listed, because its container runtime does not answer.
      fix: Install or start the container runtime, or name its program with `--runtime`.

      images.not-in-archive
      The archive was imported, and the host still lacks an image: the archive has none of that name.
      fix: Make the archive from the images that `quorate images` lists, under exactly these names.

      images.version
      Which images are needed depends on the Kubernetes version, and the configuration does not set one. With
      `--offline`, the hosts cannot be asked.
      fix: Set `kubernetesVersion`, or leave out `--offline`.

      operator.clock
      Too few hosts have the same time as this machine. New certificates are valid from this machine's time on, so
      members whose clocks are behind would refuse them.
      fix: Find out which clock is wrong, this machine's or the hosts', and set up time synchronisation (chrony)
      there.

      operator.command
      A command of yours, from a pipeline, failed on the operator's machine. The error has the end of what it wrote.
      fix: Fix what it complains about, then run the same command again. Give it `mayFail: true` if the run may go on
      without it.

      operator.descriptors
      Quorate cannot open more files on this machine.
      fix: Raise the limit with `ulimit -n`.

      operator.file
      A file on this machine cannot be read or written. If it holds a secret, it may also belong to another user, or
      be open to others.
      fix: Check the path and its permissions. A file with a secret belongs to you and has the mode 0600.

      operator.not-begun
      A command of yours on the operator's machine failed before anything was done on the host whose turn it was. The
      host was left as it is.
      fix: Fix what the command complains about, then run the same command again.

      pipeline.owed
      A pipeline's run ended before the commands that follow a stage had succeeded. A member may still be drained.
      fix: Run the same pipeline again. It runs those commands, even if nothing else is left to do.

      pipeline.precondition
      A part of the plan was left out that must come before another part that was chosen.
      fix: Carry out the part that the error names as well, or leave out both.

      plan.more-to-do
      A saved plan was carried out as it promised, and a new plan would do more.
      fix: Run `quorate plan` to see what is left.

      plan.outdated
      The command would now do something other than the plan given by `--plan`: the cluster or its configuration has
      changed since that was saved.
      fix: Run the command with `--out FILE` instead, and review the new plan.

      plan.unreadable
      The file given by `--plan` is not a plan, or another version of Quorate saved it in a format that this one does
      not know.
      fix: Make the plan again: `quorate plan --out FILE`.

      run.internal
      Something failed that should not fail, for example the system gave Quorate no more threads.
      fix: Run the same command again. If it fails again, report the error together with the run's journal, which
      `quorate runs` lists.

      run.interrupted
      You stopped the run with Ctrl-C. The step that was under way was finished, unless you pressed it twice.
      fix: Run the same command again. It does what is still missing.

      run.locked
      Another run holds the lock on a host, or a step of a run that has ended is still working there.
      fix: Wait until it has ended. If the run is gone, `quorate unlock` says so and ends its lock.

      run.not-confirmed
      The question before the change was not answered with the word that it asked for, or there was no terminal to ask
      on. Nothing was changed.
      fix: Run the command again and answer. A script gives `--yes`, or the cluster's name if data is lost.

      run.reserved
      A command that takes several runs, such as a migration, has begun and is not finished. The cluster differs from
      its configuration on purpose, so other commands do not change it. They still look at it and back it up.
      fix: Finish that command, or undo it, as the message says.

      run.slot-empty
      A step needs a key or certificate that an earlier stage of the same run should have made.
      fix: Make a new plan with `quorate plan`, then carry that one out.

      timer.asks
      A timer cannot use an option that asks for a password, because nobody is there to answer when it runs.
      fix: Let the login use sudo without a password for this, and use a key without a passphrase.

      timer.folder
      There is no folder for the timer's units, because `HOME` is not set.
      fix: Set `HOME`, or print the units with `--show` and install them yourself.

      timer.linger
      The timer does not run while its user is logged out: systemd ends a user's timers with the last session.
      fix: Run `loginctl enable-linger USER`.

      timer.other
      A timer of this name exists already, and belongs to another configuration.
      fix: Give each cluster a name of its own under `metadata.name`. Or remove that timer first, with the same
      command and `--remove`.

      timer.program
      A program that the timer needs cannot be started, or Quorate cannot find out where it is installed itself.
      fix: Install the program that the error names. If `/proc` is not mounted, mount it.

      timer.rehearsal
      What the timer would run was tried without a terminal and without an SSH agent, and failed.
      fix: Let it log in with a key that has no passphrase, and use sudo without a password. Then install the timer
      again.

      timer.systemctl
      systemctl refused to install, start or stop the timer.
      fix: Run the command that the error names by itself. `--show` prints the units for another scheduler.

      usage.arguments
      The command line cannot be read: an option is unknown, or has a wrong value.
      fix: `--help` describes the command.

      usage.calendar
      systemd does not understand the time that was given for a timer.
      fix: Write the time as systemd.time(7) describes it. `systemd-analyze calendar` checks it.

      usage.cluster
      `--cluster` names a different cluster than the configuration does. A cluster is restored only if you type its
      own name.
      fix: Check that this is the configuration you meant, then give its cluster's name.

      usage.cluster-name
      `--force` or `--delete-data` names a different cluster than the configuration does.
      fix: Check that this is the configuration you meant, then give its cluster's name.

      usage.command
      The command given by `--through` is empty, or has a quote that is never closed.
      fix: Give a program and its arguments, for example `--through 'age -r RECIPIENT'`.

      usage.empty
      `--only`, `--from`, `--skip` or `--hosts` was given an empty list, which could mean everything or nothing.
      fix: Name what you mean, or leave the option out.

      usage.folder
      The folder for a timer's snapshots is not a full path. A timer does not start in your current folder.
      fix: Give the path in full, from `/` on.

      usage.host
      An option or argument names a host that the configuration does not have.
      fix: Correct the name. The error lists the hosts that there are.

      usage.migrate
      The new hosts of a migration are too few, or one is named twice or is a node. Or the hosts or the node are not those of
      the configuration or the record.
      fix: Name three, five or seven hosts of their own. To continue a migration, name none.

      usage.no-effect
      An option has no effect together with another one. The command goes on without it.
      fix: Leave it out.

      usage.no-root
      An argument names a host that is not in the configuration, and the transport is `local`: each host is a folder
      on this machine. Without a folder of its own, this one would be the machine's `/`.
      fix: Add the host to the configuration with its `root`, then name it without its address.

      usage.nothing-left
      `--only`, `--from` and `--skip` together leave out every part of the pipeline, or they leave out the survey,
      which every plan is made from.
      fix: Choose other parts. The error lists them.

      usage.nothing-to-lock
      `quorate plugins lock` found no configuration that says which plugins are in use.
      fix: Name the configuration with `-f`, or name the plugins.

      usage.only-member
      The only member of a cluster cannot be replaced in one step.
      fix: Add the new member, then remove the old one. If its data is lost, restore a snapshot onto the new host.

      usage.other-address
      The configuration already has a host of this name, at another address. A member keeps its name and its address.
      fix: Give the new member another name.

      usage.other-goal
      The pipeline is for another command than the one that it was given to.
      fix: Give it to the command for its `goal`, or change that.

      usage.other-plan
      The plan given by `--plan` was saved for another command, other arguments or another configuration.
      fix: `quorate show FILE` prints it. Give it to the command that saved it.

      usage.other-plugin
      The configuration given to `quorate plugins test` uses a different plugin of this kind than the one being
      tested.
      fix: Name a configuration that uses the plugin you want to test.

      usage.plugin-language
      `quorate plugins new` has no template for this kind of plugin in this language.
      fix: Choose one of the languages that the error lists. A plugin in any other language can follow the messages
      described in `docs/plugin-protocol.md`.

      usage.plugin-name
      This cannot be the name of a plugin. A name is a small letter followed by up to 62 small letters, digits and
      `-`.
      fix: Correct the name. `quorate plugins list` shows the plugins that there are.

      usage.roll
      A roll has nothing to run, or its command has a line break.
      fix: Write the command on one line. For several commands, use `sh -c 'FIRST && SECOND'`.

      usage.same-name
      A member cannot be replaced by one with the same name: while both exist, nothing could tell them apart.
      fix: Give the new member another name. If the same host was set up again, correct its address in the
      configuration and run `quorate apply`, which repairs the member.

      usage.store
      `--store` names a kind of store that there is not.
      fix: Name a folder, or a bucket as `s3://BUCKET/FOLDER`.

      usage.unknown-command
      Quorate has no such command.
      fix: The error proposes the nearest one. `quorate help` lists all of them.

      usage.unknown-host
      `quorate reset --hosts` names a host that the configuration does not have.
      fix: Correct the name. The error lists the hosts that there are. A host that was taken out of the configuration
      is given as `NAME=ADDRESS`.

      usage.unknown-name
      An argument names a host, a pipeline, a part of a pipeline or an error code that does not exist.
      fix: Correct the name. The error lists what there is, and proposes the nearest one.

      usage.version
      This version of Kubernetes is older or newer than the ones that this Quorate knows.
      fix: Name a version that it knows, or a version of etcd instead: `quorate upgrade --to VERSION`.

      verify.differs
      Every step was carried out, and the hosts are still not as the plan wanted them. Something else changed them in
      the meantime, or a step did not have its effect.
      fix: Look at the differences that are listed above the error, then run the same command again. After a restore or a
      reset, see `quorate status` first: repeating it would discard what was written since.
      """)
}

extension ExplanationSubject {
  /// What fails on the way to a host, or there.
  static let work = ExplanationSubject(
    title: "Connections and work on hosts",
    about: "What fails on the way to a host, or while something is done there.",
    text: """
      host.await
      A member did not become healthy within its time after it was started or restarted. The error has etcd's own
      reason if there is one.
      fix: Look at the member's log on the host. When the cause is fixed, run the same command again.

      host.command
      A question to the host, which changes nothing there, could not be asked.
      fix: Read the error for the reason, then run the same command again.

      host.commit
      New files could not all be put in place. The next run finishes this from their staged copies.
      fix: Fix the cause that the error gives, often a full disk, then run the same command again.

      host.discard
      Leftovers of an earlier run could not be removed.
      fix: Check the permissions of the folder that the error names, then run the same command again.

      host.end
      The host's side ended before it had done everything.
      fix: Check that the host is up, then run the same command again.

      host.etcd
      The host could not ask its member.
      fix: Read the error for the reason, then run the same command again.

      host.execute
      A command on the host failed, for example one that starts or stops the member.
      fix: Fix what the command complains about, then run the same command again.

      host.expect
      Something on the host changed after Quorate had looked at it.
      fix: Make a new plan: `quorate plan`.

      host.files
      Files on the host could not be read, or they changed each time while they were read.
      fix: See what keeps writing there, then run the same command again.

      host.folder
      A folder on the host could not be listed.
      fix: Check its permissions, then run the same command again.

      host.holding
      This run no longer holds the lock on the host, so it stopped: another run may have started. The lock ends after
      30 seconds without a sign of life.
      fix: Make sure that nobody else is at work on the cluster, then run the same command again.

      host.http
      The host could not ask a program on itself over HTTP.
      fix: Read the error for the reason, then run the same command again.

      host.import
      The host's container runtime rejects the archive of images.
      fix: Check the archive. `docker save` or `ctr images export` must have written it, and it must not be
      compressed.

      host.lock
      The lock could not be taken on the host, for example because the program `flock` is missing or the disk is full.
      fix: Fix the cause that the error gives, then run the same command again.

      host.makefolder
      A folder could not be made on the host, or its owner or mode could not be set.
      fix: Check the folder around it and the disk, then run the same command again.

      host.mark
      Quorate could not see which process of the member runs before restarting it, so the member was not touched.
      fix: See with `quorate health` how the member is, then run the same command again.

      host.put
      A file could not be written on the host. The files that were there are still in place.
      fix: Make room on the disk if it is full, then run the same command again.

      host.reboot
      A host refused to reboot, or was not back after 20 minutes. No other host was touched since.
      fix: Look at the host's console. When it is up, run the same command again.

      host.receive
      The snapshot did not arrive complete on the host.
      fix: Make room on the disk if it is full, then run the same command again.

      host.remove
      A file on the host could not be removed.
      fix: Check the permissions of its folder, then run the same command again.

      host.resume
      What an interrupted run had prepared could not be finished.
      fix: Fix the cause that the error gives, then run the same command again.

      host.served
      The member does not present the certificate that is in its file, or could not be asked which one it presents.
      fix: See which program listens there with `ss -ltnp`, then run the same command again.

      host.setattributes
      The owner or the mode of a file on the host could not be set.
      fix: Check that the login may become root, then run the same command again.

      host.stage
      The host has no room for new files before they are put in place, or does not allow them. Nothing was changed.
      fix: Make room on the disk if it is full, then run the same command again.

      host.start
      Quorate's program did not start on the host. A login that prints something or that is not a shell can be the
      reason.
      fix: Check that `ssh HOST true` works and ends, then run the same command again.

      host.stream
      A program that the host lacks did not get there, often because the disk is full. Nothing of it was installed.
      fix: Fix the cause that the error gives, then run the same command again.

      host.trusts
      The member does not accept certificates of the CAs in its file, though it was restarted.
      fix: Look at the member's log on the host. When the cause is fixed, run the same command again.

      transport.authentication-failed
      The host accepts none of the keys that were offered, or the login name is wrong.
      fix: Check the login name, and that your key is in `authorized_keys` there. The error lists the keys that were
      tried.

      transport.cancelled
      You stopped the run while it was doing something on the host.
      fix: Run the same command again. It does what is still missing.

      transport.command-not-started
      The host was reached, but no command could be started there. The login shell or `MaxSessions` can be the reason.
      fix: Check that the login has a shell, and that `ssh HOST true` works.

      transport.connection-lost
      The connection to the host was lost while something was under way.
      fix: Check the host and the network, then run the same command again. It does what is still missing.

      transport.credential-unusable
      A private key, an SSH agent or a passphrase on this machine could not be used.
      fix: Do what the error says. `ssh-add -l` shows the keys that your agent has.

      transport.elevation-password-wrong
      The password for sudo was wrong.
      fix: Run the command again and type it once more.

      transport.elevation-refused
      sudo asks for a password and none was given, it asks for more than a password, or the login may not use it.
      fix: Give `--ask-become-pass`, or allow the login to use sudo on the host.

      transport.forwarding-refused
      The host does not allow connections to be forwarded, and Quorate reaches the member that way.
      fix: Allow it in the host's `sshd_config`. The error names the setting.

      transport.host-key-rejected
      The host's key is unknown, or is not the one that you know. Someone may be between you and the host.
      fix: Compare the fingerprint with the one on the host's console, then change `known_hosts` as the error says.

      transport.internal
      The transport itself failed.
      fix: Run the same command again. If it fails again, report the error together with the run's journal, which
      `quorate runs` lists.

      transport.output-too-large
      The host answered more than Quorate accepts.
      fix: Read the error for what was asked. A login that prints a lot can be the reason.

      transport.stream-target-unreachable
      The host was reached, but could not connect to the member's address.
      fix: See with `quorate health` whether the member runs.

      transport.timed-out
      The host did not answer in time.
      fix: Check the host and the network, then run the same command again.

      transport.unreachable
      The host could not be reached: it is down, its name is unknown, or nothing listens on the port.
      fix: Check that the host is up, and its `address` or `ssh` in the configuration.

      transport.unsupported
      The transport cannot do what is needed here.
      fix: Choose another one. `openssh` does everything that the command `ssh` does.
      """)
}

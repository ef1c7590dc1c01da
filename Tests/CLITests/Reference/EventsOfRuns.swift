extension PrintedObject.Section {
  /// The objects that every command may print.
  static let everywhere = PrintedObject.Section(
    title: "Every command", about: "Any command can print these.",
    text: """
      version
      The first line.
      - format (text): The version of this format: `1.0`. Another first number would mean that old readers fail.
      - quorate (text): The version of Quorate.
      - command (text): The command: `certs renew`.

      diagnostic
      An error, a warning or a note about the configuration, a host or the cluster.
      - severity (text): `error`, `warning` or `note`.
      - code (text): What it is about, for programs. [Error codes](errors.md) has all of them.
      - host (text or null): The host that it is about.
      - file (text or null): The file that it is about.
      - line (whole number or null): The line in that file, from 1.
      - column (whole number or null): The column in that line, from 1.
      - what (text): What is wrong.
      - why (text): Why it matters. It can be empty.
      - fix (text): What to do about it. It can be empty.

      diagnostic of a run that fails
      Something that was being done has failed.
      - severity (text): `error`.
      - code (text): What it is about, for programs. [Error codes](errors.md) has all of them.
      - host (text or null): The host where it failed.
      - stage (text or null): The stage in which it failed.
      - what (text): What failed.
      - why (text): Why.
      - now (text): The state that things are in.
      - fix (text): What to do about it. It can be empty.

      note
      Something that a plugin reports. `--verbose` shows all of it.
      - plugin (text or null): The plugin's name, if it is not a bundled one.
      - level (text): `debug`, `info`, `progress` or `warning`.
      - text (text): One line.

      summary of a command that fails
      The last line, if the command got far enough to print one. Rely on the [exit status](exit-statuses.md).
      - outcome (text): `failed`, `interrupted`, or `waiting` for something else to finish first.
      """)

  /// The events of a run, as they happen.
  static let runs = PrintedObject.Section(
    title: "While a command is at work",
    about: """
      Commands that reach hosts print these as things happen. The journal of a run has them too. For a pipeline's command on the
      operator's machine, `host` is `operator`, or the host whose turn it is. Each of these objects also has
      `cluster`, the cluster's name, and `time`.
      """,
    text: """
      survey-started
      Quorate begins to look at the hosts.
      - hosts (list of texts): Their names.

      surveyed
      A host has answered.
      - host
      - seconds

      survey-failed
      A host could not be looked at.
      - host
      - why (text): Why.

      locked
      The locks of all hosts are held.
      - seconds

      stage-started
      A stage begins.
      - stage

      stage-finished
      A stage has ended on all its hosts.
      - stage
      - seconds
      - outcome (text): `done`, `failed` or `interrupted`.

      host-started
      A host's steps of a stage begin.
      - stage
      - host

      host-finished
      A host's steps of a stage are done.
      - stage
      - host
      - steps (whole number): How many there were.
      - seconds

      host-failed
      A host's steps of a stage have failed.
      - stage
      - host
      - why (text): Why.

      gate
      Before a member was touched, Quorate asked whether the cluster can do without it.
      - host
      - open (true or false): Whether it can.
      - reasons (list of texts): Why it cannot.

      certificates-issued
      Keys were made and certificates issued.
      - count (whole number): How many.
      - seconds

      certificate-pending
      Somebody must sign a certificate first.
      - host
      - role (text): Which certificate: `peer`.
      - awaiting (text): Who or what is awaited.

      etcd-changed
      A change was made in etcd itself, for example to its list of members.
      - stage
      - host
      - what (text): What was done.
      - seconds

      catching-up
      A new member receives the others' data.
      - host
      - applied (whole number): How many entries of the leader's log it has.
      - of (whole number): How many there are.

      leader-stays
      The leader could not be moved away before its host's turn. The others elect a new one.
      - stage
      - host
      - why (text): Why.

      last-member
      The last member of an upgrade follows. After it, the whole cluster speaks the new version.
      - stage
      - host

      taking-back
      A host's steps have failed, and are being undone.
      - stage
      - host
      - why (text): What failed.

      output
      A command of yours, from a pipeline, has succeeded.
      - stage
      - host
      - command (text): The command.
      - output (text): The end of what it wrote, at most 64 KiB.

      snapshot-received
      A snapshot comes from a member.
      - host
      - received (whole number): How many bytes have arrived.
      - total (whole number): How many there are.

      snapshot-kept
      A snapshot was checked, and is in a file on this machine. If the configuration has a store, the same event comes again for
      the copy there.
      - host
      - file (text): The path of the file, or its address in the store.
      - revision (whole number): The revision of the data.
      - sha256 (text): The checksum of the snapshot.

      snapshot-sent
      A snapshot that is being restored is on a host.
      - host
      - bytes (whole number): Its size.
      - seconds

      images-sent
      An archive of images goes to a host.
      - host
      - sent (whole number): How many bytes have been sent.
      - total (whole number): How many there are.

      images-loaded
      A host has the images.
      - host
      - seconds

      download
      A file comes to this machine, for hosts that lack it or for a bundle.
      - name (text): The file.
      - received (whole number): How many bytes are here.
      - total (whole number or null): How many there are. Null: that is not known.

      downloaded
      The file is here.
      - name (text): The file.
      - bytes (whole number): Its size.
      - seconds

      programs-sent
      Programs that a host lacks go there.
      - host
      - sent (whole number): How many bytes have been sent.
      - total (whole number): How many there are.

      stop-requested
      You pressed Ctrl-C. The run ends after the current step.
      """)

  /// The objects that only journals have.
  static let journals = PrintedObject.Section(
    title: "Journals",
    about: """
      The file that `quorate runs` names has the lines of a run, and these two around them.
      """,
    text: """
      run of a journal
      The first line.
      - format (text): The version of this format: `1.0`.
      - quorate (text): The version of Quorate.
      - command (text): The command.
      - cluster (text): The cluster's name.
      - startedAt (text): When it began: `2026-11-29T06:05:12Z`.
      - by (text): Who ran it, and on which machine.

      exit of a journal
      The last line. It is missing if the run was killed.
      - status (whole number): The [exit status](exit-statuses.md).
      - code (text or null): The code of the first error. A `diagnostic` before this line has the rest of it.
      """)
}

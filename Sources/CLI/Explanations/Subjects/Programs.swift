extension ExplanationSubject {
  /// What is installed on hosts that lack it.
  static let programs = ExplanationSubject(
    title: "Programs for hosts",
    about: "Which programs hosts get that lack them, and what stands in the way (`quorate apply --install`).",
    text: """
      install.changed-file
      Quorate installed this file, and somebody has changed it since. `quorate reset` leaves it where it is.
      fix: Remove it yourself if nobody needs it.

      install.content
      The plan installs a program that this machine has not fetched, or has removed from its cache since.
      fix: Make the plan again. What is missing is fetched then.

      install.distribution
      The host's distribution has neither apt nor dnf, so Quorate cannot install its packages.
      fix: Let Quorate bring the projects' own releases: `install.from: upstream`.

      install.etcd-arm64
      etcd before 3.5 refuses to start on arm64 unless the variable ETCD_UNSUPPORTED_ARCH is set.
      fix: For a new cluster, set `etcd.version` to 3.5 or later. Otherwise install etcd yourself, and set
      ETCD_UNSUPPORTED_ARCH=arm64 for its service.

      install.foreign-file
      A file that is to be installed is there already with another content, and Quorate replaces only what it has installed
      itself.
      fix: Move the file away if nobody needs it. Otherwise install what the host lacks yourself, and leave out
      `--install`.

      install.images
      The source has no archive of a container image. The host's container runtime pulls the image when the member
      starts.
      fix: If the host cannot reach the registry, load the image from an archive: `quorate images load ARCHIVE`.

      install.kubernetes
      This version of Quorate does not know that version of Kubernetes, and so not what belongs to it.
      fix: Choose a version that the error names, or use a newer version of Quorate.

      install.machine
      The programs are published for x86_64 and aarch64, and the host has another processor.
      fix: Let the distribution's packages bring them (`install.from: packages`), or install them yourself.

      install.no-bundle
      The programs are to come from a bundle, but no bundle is named.
      fix: Name it with `--bundle FILE`, or in the configuration: `install.bundle`.

      install.no-needs
      Hosts were to get what they lack, and their service manager does not say what that is.
      fix: Install what its errors name yourself.

      install.no-source
      A saved plan installs programs, but does not contain them, and this run has no source for them.
      fix: Add `--install`, or make a new plan.

      install.program
      The service manager asks for a program that Quorate does not know how to install.
      fix: Install it on the host yourself.

      install.read-only
      Programs are to be installed in a folder that cannot be written. On Flatcar, for example, all of /usr is read-only.
      fix: Make the folder writable, or install the programs in the way that the distribution provides.

      install.unreadable-record
      The host's list of programs that Quorate has installed there, `/etc/kubernetes/quorate/installed.json`, cannot be read.
      So nobody knows which of them are Quorate's. They are neither replaced nor removed.
      fix: Use the version of Quorate that installed them. If the list is damaged, move it away, and look after these
      programs yourself.
      """)
}

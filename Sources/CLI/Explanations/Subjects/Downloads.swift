extension ExplanationSubject {
  /// What is fetched for hosts, and bundles.
  static let downloads = ExplanationSubject(
    title: "Downloads and bundles",
    about: "Programs and images that are fetched to this machine for the hosts, and the bundles that carry them.",
    text: """
      install.archive
      A program cannot be taken out of the archive that it is published in, or an archive cannot be written.
      fix: The error says what `tar` said. If the archive is damaged, remove it, and it is fetched again.

      install.bundle
      The file is not a bundle, or cannot be read.
      fix: Check the path. `quorate bundle show FILE` says what a bundle has.

      install.bundle-format
      A newer version of Quorate made the bundle.
      fix: Use that version here too.

      install.bundle-not-written
      The bundle cannot be written, usually because the disk is full.
      fix: Make room, or write it to another folder. What was fetched is kept.

      install.bundle-truncated
      The end of the bundle is missing. It was probably copied while it was being written, or the copy was interrupted.
      fix: Copy it again, and compare its size with the original.

      install.disk-full
      A disk of this machine is full, so a download could not be stored.
      fix: Make room, or set `XDG_CACHE_HOME` to a folder on another disk. What was fetched is kept.

      install.exists
      There is already a file with the name that the bundle should get.
      fix: Choose another name. If that file is an old bundle, give `--replace`.

      install.file
      A file in the folder for downloads cannot be used, or other users can write there. They could change programs that
      run as root on the hosts.
      fix: Correct the rights of the folder, or set `XDG_CACHE_HOME` to another one.

      install.image
      skopeo could not fetch an image. The error has its last words.
      fix: Check that this machine reaches the registry.

      install.interrupted
      The connection to a server was lost too often, or at once.
      fix: Run the same command again. It continues with what is there.

      install.no-cache
      Quorate has nowhere to keep downloads: your user has no home folder, and `XDG_CACHE_HOME` is not set.
      fix: Set `XDG_CACHE_HOME`.

      install.no-skopeo
      A bundle has images, and only skopeo can fetch them into files.
      fix: Install the package skopeo on this machine.

      install.no-sum
      The text that should have a file's SHA-256 does not have it, so nobody can say whether the file is right. On some
      networks, a login page answers in place of the server.
      fix: Open the address in a browser.

      install.not-found
      The server does not have the file. The version may not exist, or the mirror may lack it.
      fix: Check the version, or put the file on the mirror.

      install.not-http
      Something answers at the address that does not speak HTTP.
      fix: Check the address and the port of the mirror and of the proxy.

      install.not-in-bundle
      The bundle was made for other versions or other processors.
      fix: See what it has with `quorate bundle show FILE`, and make one for this cluster.

      install.refused
      The server answers, but does not give out the file.
      fix: Try again later, or use a mirror or a bundle.

      install.unreachable
      The server cannot be reached, or its certificate is not trusted.
      fix: Check the network and the proxy in `https_proxy`. For sites without a network, make a bundle elsewhere.

      install.versions
      The file `versions.json` of a mirror cannot be read.
      fix: Write a JSON object with a version for each program.

      install.wrong-sum
      A file is not the one that its project published. It was not used.
      fix: Try again. If it stays so, find out who changes it on the way: the mirror, a proxy, or the disk.
      """)
}

extension ExplanationSubject {
  /// The content of `cluster.yaml`.
  static let configuration = ExplanationSubject(
    title: "The configuration", about: "What is wrong with `cluster.yaml` and other files of Quorate's.",
    text: """
      config.address
      This is not an address that etcd can use. It must be the plain IP address of the host that all other members
      reach: not a name, no brackets, no port, no prefix length, and not a link-local or multicast address.
      fix: Write the host's own IP address, for example `10.0.0.6` or `fd00::1`. A name goes under `sans`.

      config.adopted.cluster-id
      `adopted.clusterID` is not the id of a cluster, which has up to 16 hexadecimal digits.
      fix: Write the id that `quorate adopt` found.

      config.api-version
      The file is for another version of Quorate, or for another program.
      fix: Write `apiVersion: quorate/v1`, or use the Quorate that the file was written for.

      config.backup-age
      The age that backups may have is 0 or less, so every backup would be too old.
      fix: Write a length of time, for example `7h`.

      config.blank
      The value consists of spaces only.
      fix: Write the value, or remove the key.

      config.ca.incomplete
      Only one of the CA's two files is named. A CA that you bring consists of a certificate and its key.
      fix: Name both `ca.certificate` and `ca.key`, or neither.

      config.ca.key-at-issuer
      `ca.key` is set, and `ca.keyAt` says that the issuer keeps the key. Quorate never reads it then.
      fix: Remove `ca.key`, or change `ca.keyAt`.

      config.ca.no-issuer-key
      `ca.keyAt` says that the issuer keeps the CA's key, and this issuer does not keep one.
      fix: Set `keyAt` to `first-host` or `operator`, or choose an issuer that keeps a key.

      config.ca.no-key
      `ca.keyAt` is `operator`, and `ca.key` does not say where on your machine the key is.
      fix: Add `key: ./ca.key` and `certificate: ./ca.crt` under `ca`.

      config.ca.none
      This issuer makes no CA, and the configuration names none, so a new cluster cannot get certificates. A cluster that
      exists has its CA.
      fix: Add `ca: {keyAt: operator, certificate: ./ca.crt, key: ./ca.key}`.

      config.ca.not-brought
      This issuer has somebody else sign the certificates. Quorate needs the CA's certificate to check what comes
      back.
      fix: Add `ca: {keyAt: issuer, certificate: ./ca.crt}`.

      config.ca.unusable
      The CA's certificate or its key cannot be read, the key is encrypted, or the two do not belong together.
      fix: Do what the error says. A key without a passphrase is written by `openssl pkey -in OLD -out NEW`.

      config.changed
      The configuration file was changed by somebody else while the command was running, so Quorate did not write to
      it. The members are already as they should be.
      fix: Make the change that the error describes by hand, then check it with `quorate plan`.

      config.control-character
      The value has a control character or a line break in it, which would change the meaning of the files that
      Quorate writes.
      fix: Remove it.

      config.control-plane-name
      Two control-plane nodes have the same name, or one has the name of a member.
      fix: Give each host a name of its own.

      config.data-folder
      This folder cannot hold etcd's data: it belongs to the system, is shared with other programs, or lies in
      `/etc/kubernetes`.
      fix: Name a folder for etcd alone, for example `/var/lib/etcd`.

      config.duration
      This is not a length of time. Days and weeks are not units here.
      fix: Write hours, minutes and seconds: `8760h`, `1h30m`, `90s`.

      config.empty
      The value is empty.
      fix: Write the value, or remove the key.

      config.etcd-version
      This is not a version of etcd whose flags Quorate knows.
      fix: Write one of the versions that the error lists, with all three numbers.

      config.etcd.argument-name
      This cannot be the name of an etcd flag. It is written without dashes in front and without `=`.
      fix: Write the name as `etcd --help` shows it, without `--`, and the value after a colon.

      config.etcd.flag-unknown
      The etcd that the members start with does not know this flag, so they would not start.
      fix: Use the name that the error proposes, or remove the flag.

      config.etcd.flag-value
      etcd does not accept this value for the flag, or not together with another one, so the members would not start.
      fix: Write the value that the error proposes. etcd takes numbers without units: `8589934592`, not `8GB`.

      config.etcd.managed-flag
      Quorate sets this flag itself, because members, certificates or health checks depend on it.
      fix: Remove the flag. The error names the key that changes the same thing.

      config.etcd.repeated-argument
      The same flag is set twice.
      fix: Remove one of them.

      config.etcd.wal-dir
      `wal-dir` puts etcd's log into a folder that Quorate does not know. It is not mounted into a static pod, not
      kept, and not read when a member is created.
      fix: Leave the log in the data folder, or mount that folder yourself.

      config.file.missing
      The configuration file does not exist.
      fix: Name it with `-f FILE`, or write a new one with `quorate init`.

      config.file.not-here
      The configuration names a file on this machine that does not exist here. Runs from this machine need it.
      fix: Put the file there, or correct the path. If the configuration is only checked here, nothing needs to be done.

      config.file.too-large
      The file is larger than any configuration. It is probably the wrong one.
      fix: Check the path.

      config.file.unreadable
      The file cannot be read: you may lack the permission, or the path is a folder or a named pipe.
      fix: Check the path and its permissions. To read from a pipe, name `/dev/stdin`.

      config.host-name
      This is neither an IP address nor a DNS name. Users, ports and URLs have keys of their own.
      fix: Write the host alone.

      config.hosts.added
      An environment has hosts with names of their own. They are added to the hosts of `spec`, and make one cluster with
      them.
      fix: If they are to be the only ones, write `replace: [hosts]` in the environment.

      config.hosts.even
      The cluster has an even number of members. It survives no more failures than with one member less, and more
      members must agree on every write.
      fix: Add or remove a host, or set `allowEvenMembers: true`. If an environment has all of its hosts, write
      `replace: [hosts]` in it.

      config.hosts.families
      Some hosts have an IPv4 address and others an IPv6 address. Every member must reach every other one.
      fix: Use one family for all of them.

      config.hosts.loopback
      A host has a loopback address, and other hosts do not. On another machine, that address means that machine.
      fix: Write the address that the other members reach.

      config.hosts.many
      The cluster has more than seven members. Every write waits for a majority of them.
      fix: Use three, five or seven hosts.

      config.hosts.none
      The list of hosts is empty.
      fix: Name the hosts, one on each line: `- {name: infra0, address: 10.0.0.6}`.

      config.hosts.not-editable
      The command would have to change the list of hosts in the configuration file, and cannot: the entries are not on
      lines of their own, or they are in several places.
      fix: Change the list by hand, then run `quorate apply`. It adds and removes the members one at a time.

      config.hosts.one-machine
      Two hosts log in to the same machine with the same root folder, so they would write the same files.
      fix: Correct `ssh`, or give each host a `root` of its own.

      config.hosts.port-conflict
      Two ports of members on the same machine are the same, or one host uses the same port twice.
      fix: Choose other `ports` for one of them, or correct its address.

      config.hosts.repeated-endpoint
      Two hosts have the same address and the same ports.
      fix: Correct the address. Members on one machine each need ports and a `root` of their own.

      config.hosts.repeated-name
      Two hosts have the same name. etcd and the certificates know a member by its name.
      fix: Give each host a name of its own.

      config.hosts.single
      The cluster has one member, and is lost if that host fails.
      fix: Use three hosts for anything that must last.

      config.image-repository
      This is not the name of an image repository, or it already ends in `/etcd`, which is added to it.
      fix: Write a host and a path without scheme, tag and `/etcd`: `registry.example.com:5000/mirror`.

      config.image-tag
      The image's tag is not a valid one, or says another version than `etcd.version`. An upgrade cannot change the
      version while the configuration sets the tag.
      fix: Let the tag and the version agree, or remove `etcd.imageTag`.

      config.install
      What `spec.install` says does not go together, or its mirror is not an address.
      fix: Write `from: upstream`, with or without a `mirror`, or `from: bundle` with the `bundle`'s path.

      config.kubernetes-version
      This is not a version of Kubernetes that Quorate knows.
      fix: Write one of the versions that the error lists, with all three numbers: `v1.33.4`.

      config.login-name
      This cannot be a login name.
      fix: Write the name alone: letters, digits and `_ . - @ +`.

      config.missing-key
      A key is missing that must be there.
      fix: Add it. `docs/configuration.md` describes every key.

      config.missing-value
      The key has no value.
      fix: Write one, or remove the key.

      config.more
      There are more errors than are shown.
      fix: Correct these first, then check again with `quorate validate`.

      config.name
      This cannot be a name. Names are 1 to 63 small letters, digits and `-`, with a letter or a digit at both ends.
      fix: Choose another name.

      config.outside.encoding
      A value is taken from a variable or a file that does not hold UTF-8 text.
      fix: Write text there.

      config.outside.file
      A value is taken from a file that does not exist or cannot be read.
      fix: Correct the path in `${file:PATH}`. A relative path starts at the configuration's folder.

      config.outside.syntax
      A reference that begins with `${` cannot be read.
      fix: Write `${env:NAME}` or `${file:PATH}`. For the characters `${` themselves, write `$${`.

      config.outside.value
      The content of a file does not fit the place where it is used. The content is not shown, because it may be a
      secret.
      fix: Correct the file, or name another one.

      config.outside.variable
      A value is taken from an environment variable that is not set.
      fix: Set the variable, or write a default: `${env:NAME:-VALUE}`.

      config.path
      This path cannot be used. A path on a host is absolute and has no `..` in it. On this machine, `~/` is the only
      short form.
      fix: Write the path in full.

      config.pipelines.built-in
      A pipeline has the name of a built-in one.
      fix: Choose another name.

      config.pipelines.certificates
      A part of a pipeline says what certificates should be like. That applies to the whole cluster.
      fix: Set it under `spec.issuer.with`.

      config.pipelines.empty
      The pipeline has no parts.
      fix: Name its stages, or remove the pipeline.

      config.pipelines.name
      Two commands of the pipeline have the same name.
      fix: Give each a name of its own.

      config.pipelines.no-command
      The command of a pipeline does not begin with a program.
      fix: Write a program and its arguments: `[etcdctl, endpoint, status]`.

      config.pipelines.order
      The stages are not in the order in which they are carried out, or one is there twice.
      fix: Put them in the order that the error shows. A pipeline can leave out stages, but not reorder them.

      config.pipelines.part
      A part of a pipeline must be either a stage or a command, and has only the keys that belong to it.
      fix: Write a part of its own for each.

      config.pipelines.unknown-host
      A command of a pipeline runs on a host that the configuration does not have.
      fix: Write a host's name, `first` or `every`.

      config.pipelines.unknown-stage
      The pipeline names a stage that its goal does not have.
      fix: Correct the name. The error lists the stages.

      config.plugin-combination
      The service manager does not run what the manifest writer writes.
      fix: Use one of the combinations that the error lists.

      config.plugin-name
      A plugin is chosen by its name, not by its path.
      fix: Write the name. `quorate plugins list` shows the plugins that there are.

      config.range
      The number is too small or too large.
      fix: Choose a number in the range that the error shows.

      config.refused-plugin
      The plugin was found, and cannot be used.
      fix: Do what the error says. `quorate plugins doctor` lists everything that is wrong with plugins.

      config.san
      This cannot be a name on a certificate. kubeadm would drop it, and clients would then be refused.
      fix: Write an IP address or a DNS name, without port and without capitals.

      config.secret.literal
      A secret is written in the configuration itself. Anyone who can read the file or its history has it.
      fix: Take it from elsewhere: `${file:PATH}` or `${env:NAME}`.

      config.secret.not-in-plan
      A saved plan never holds a secret, and this one is written in the configuration itself, so it is missing now.
      fix: Let the configuration take it from `${file:PATH}` or `${env:NAME}`, then make the plan again.

      config.type
      The value does not have the expected type.
      fix: Write what the error asks for. In YAML, quotes turn a number or `true` into text, and brackets make a list.

      config.unknown-environment
      The configuration has no environment of this name.
      fix: Correct the name given by `-e`. The error lists the environments that there are.

      config.unknown-key
      The configuration has no such key in this place.
      fix: Correct it. The error proposes the nearest key, or the right place.

      config.unknown-plugin
      There is no plugin of this name and kind.
      fix: Correct the name, or say where the plugin is with `pluginFolders`. The error lists the known ones.

      config.upkeep
      `spec.upkeep` is missing, or a part of it cannot work as it is written.
      fix: Correct it as the error says. Without it, `quorate upkeep` does not know what to do.

      config.url
      This is not a URL.
      fix: Write it as `https://HOST:PORT`.

      config.validity
      The certificates would be valid for no time at all, for more than 100 years, or for longer than their CA.
      fix: Choose a length of time in between. `ca.validity` is that of the CA, `issuer.with.validity` that of all
      others.

      config.value
      Only certain words are allowed here.
      fix: Write one of the words that the error lists.
      """)
}

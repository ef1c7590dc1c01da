extension ExplanationSubject {
  /// Inventories, and clusters that are taken over.
  static let beginnings = ExplanationSubject(
    title: "`init` and `adopt`",
    about: "What these commands find in inventories and on hosts when they write a first configuration.",
    text: """
      adopt.address
      A member's server certificate has only names. Quorate asks members by their addresses.
      fix: Issue the certificate again with the member's address too. etcd reads it without a restart.

      adopt.architecture
      A variable makes a member run on an architecture that its etcd does not support. Quorate does not write this
      variable.
      fix: Before the first `quorate apply`, set the variable as the warning says.

      adopt.config-file
      etcd was started with a configuration file that cannot be read now, so its settings are unknown.
      fix: Put back the file that etcd was started with.

      adopt.denied
      etcd's authentication keeps Quorate from looking at the members, or from changing anything.
      fix: Give etcd the user and the role that the error names. It prints the commands.

      adopt.etcd
      No etcd runs on the host, or several do. A cluster is adopted as it runs, with one member on each host.
      fix: Start etcd, or leave the host out. If there are several, describe the cluster by hand.

      adopt.file-exists
      The file exists already, and is not overwritten.
      fix: Choose another file with `-f`, or move the old one away.

      adopt.form
      The members run in a way that Quorate cannot take over: only the service `etcd.service` and static pods in
      kubeadm's places can be.
      fix: Do what the error says, or describe this cluster by hand.

      adopt.known
      Quorate already manages this host, as a member of a cluster.
      fix: Use that cluster's configuration.

      adopt.kubernetes-versions
      The hosts have different versions of kubeadm or the kubelet. The oldest of them is written.
      fix: Correct `kubernetesVersion` in the new file if that is the wrong one.

      adopt.learner
      A member has not started or has no vote yet, so somebody is changing the members.
      fix: Finish that change first, or take it back with `etcdctl member remove`.

      adopt.listener
      A member will no longer listen on a URL that it listens on now, such as one without TLS.
      fix: Make sure that nobody uses this URL before the first `quorate apply`.

      adopt.name
      A member has a name that Quorate cannot use, and a member's name cannot be changed.
      fix: Replace that member with one whose name has only letters, digits, `-`, `.` and `_`, then adopt the cluster.

      adopt.no-answer
      The member of a host did not return the member list.
      fix: See whether it is healthy. `quorate plan` and `quorate apply` need its answer.

      adopt.no-ca-key
      No host has the CA's key next to its certificate, so no certificate can be replaced.
      fix: Set `ca.keyAt` to `operator`, and `ca.certificate` and `ca.key` to the files on this machine.

      adopt.no-members
      No member returned the member list. Only a cluster that works can be adopted.
      fix: Bring back enough members for a quorum first.

      adopt.not-a-member
      An etcd runs on the host, but it is not a member of this cluster.
      fix: Leave the host out.

      adopt.not-seen
      The cluster has a member whose host was not named or not reached. What only that host could say is left out.
      fix: Name that host too, or complete the file by hand.

      adopt.peer-listener
      A member listens on another address than the one that the other members know it by.
      fix: Let the members know it by its own address, with `etcdctl member update`.

      adopt.peer-url
      A member is not known by exactly one `https` URL, or the name in that URL does not resolve.
      fix: Give it such a URL with `etcdctl member update`, or make the name resolve on its host.

      adopt.stacked
      The member is kubeadm's own, on a control-plane node. Quorate looks at such a cluster and backs it up, and changes
      nothing on its hosts.

      adopt.tokens
      The members were started with different cluster tokens. Only a cluster's first start reads the token, so nothing
      is broken.

      adopt.two-cas
      Clients and members have different CAs, and Quorate keeps one for both.
      fix: Move the cluster to one CA, then describe it by hand.

      adopt.two-clusters
      The hosts that you named are members of different clusters.
      fix: Name the hosts of one cluster.

      adopt.user
      etcd's authentication is on, and etcd may lack the user that Quorate's certificates will name.
      fix: Add that user before the first `quorate apply`. The warning prints the commands.

      adopt.versions
      The members run different versions of etcd, do not say which one, or run one that Quorate does not know.
      fix: Finish the upgrade that is under way first, or upgrade etcd to a version that Quorate knows.

      adopt.wal-dir
      A member keeps its log in a folder apart from its data. Quorate knows one folder for both.
      fix: Stop this member alone, move its log to `member/wal` in its data folder, and start it without `--wal-dir`.

      adopt.without-tls
      etcd runs without certificates for its clients or its members. Quorate does not manage such clusters.
      fix: Turn on TLS first. etcd's documentation describes this under "Transport security model".

      config.init.address
      A host's address is not one that etcd can use.
      fix: Give the plain IP address that the other members reach: `infra0=10.0.0.6`.

      config.init.ansible.become
      The inventory becomes root in a way that the new file cannot express, or the hosts differ in it. `sudo` is
      written.
      fix: Check `spec.transport.with.become` in the new file.

      config.init.ansible.connection
      The inventory reaches hosts by something other than SSH, which is left out.
      fix: Choose the transport in the new file. `quorate plugins list` shows what there is.

      config.init.ansible.form
      The file is not an Ansible inventory. In YAML, an inventory is a mapping from groups to their hosts.
      fix: Name the inventory's file.

      config.init.ansible.group
      The inventory has no such group, has a group that contains itself, has a group that cannot be read, or has
      several groups to choose from.
      fix: Choose one with `--group`, or correct the inventory.

      config.init.ansible.groups
      The inventory has more groups than are read.
      fix: Name a smaller inventory.

      config.init.ansible.host
      A host of the inventory has no name, or one that cannot be read, or something else than variables below it.
      fix: Correct it in the inventory. In YAML, a host is written as `infra0: {ansible_host: 10.0.0.6}`.

      config.init.ansible.hosts
      The inventory or the group has no hosts, or more than are read.
      fix: Choose another group with `--group`, or name another inventory.

      config.init.ansible.plugin
      The inventory does not hold the hosts: a plugin or a program of Ansible's prints them, and Ansible is not
      installed here, or does not read it.
      fix: Install `ansible-core`, or write the list where it is installed, with `ansible-inventory -i FILE --list
      >all.json`, and take `all.json`.

      config.init.ansible.port
      The port of a host is not a port's number.
      fix: Write a number from 1 to 65535.

      config.init.ansible.refused
      Ansible is installed and does not read this inventory. Quorate reads it by itself, without variables in other
      files, vaults and plugins.
      fix: See what `ansible-inventory -i FILE --list` says, and check the new file. If it asks for a vault's password,
      name the file that has it: `export ANSIBLE_VAULT_PASSWORD_FILE=FILE`.

      config.init.ansible.secret
      A password in the inventory is left out. The configuration never holds one.
      fix: Give sudo's password with `--ask-become-pass` or `--become-pass-fd`, and log in with a key.

      config.init.ansible.section
      A section of the inventory has no name, or a kind that is not known.
      fix: Write `[GROUP]`, `[GROUP:vars]` or `[GROUP:children]`.

      config.init.ansible.ssh-arguments
      Arguments for OpenSSH's client are left out. They mean nothing to another client.
      fix: Write what they say into the transport's settings.

      config.init.ansible.template
      A variable is a template, a list or a mapping, which only Ansible can work out. It is left out.
      fix: Write the value itself. `ansible -i FILE HOST -m debug -a var=NAME` prints it.

      config.init.ansible.variable
      A line of the inventory should set a variable, and is not of the form `name=value`.
      fix: Write `name=value`. A value with spaces goes in quotes.

      config.init.ansible.variables
      Some variables are left out: they do not say how to reach a host, or they are in files next to the inventory.
      fix: If one of them matters, let Ansible put everything together with `ansible-inventory -i FILE --list
      >all.json`, and take `all.json`.

      config.init.ansible.version
      The Kubernetes version in the inventory is not one that Quorate knows, and is left out.
      fix: Set `kubernetesVersion` in the new file.

      config.init.blank
      A name, an address or a version consists of spaces only.
      fix: Write it.

      config.init.control-character
      A name, an address or a version has a control character in it.
      fix: Remove it.

      config.init.empty
      A name, an address or a version is empty.
      fix: Write it.

      config.init.host
      A host is not given in the form that `quorate init` takes.
      fix: Write it as `NAME=ADDRESS`, for example `infra0=10.0.0.6`, or as `NAME=USER@ADDRESS:PORT` with where to log
      in.

      config.init.host-name
      The place where a host is logged in to is neither an IP address nor a DNS name.
      fix: Correct it in the inventory.

      config.init.hosts
      No hosts were named, or the inventory has none.
      fix: Name them: `quorate init infra0=10.0.0.6 infra1=10.0.0.7 infra2=10.0.0.8`.

      config.init.identity-files
      The hosts do not all use the same private key, and a transport has one setting for all. The keys are left out.
      fix: Add the keys to your SSH agent with `ssh-add`, or set `identityFile` to a key that all hosts accept.

      config.init.jump-hosts
      The hosts are reached through other hosts, in different ways or by a transport that cannot do that. This is left
      out.
      fix: Choose a transport that reads the SSH client's configuration, or set `jump` in the new file.

      config.init.kubeadm.api
      The file is written for a version of kubeadm's configuration that is not read.
      fix: Let `kubeadm config migrate` write a newer one.

      config.init.kubeadm.argument
      An argument of etcd has no name, or is left out because Quorate sets it itself.
      fix: If the argument has no name, add it. Otherwise nothing needs to be done.

      config.init.kubeadm.ca
      A CA was found next to the file. It is taken over if its key is there too.
      fix: If the CA was left out, put `ca.key` next to it. Or leave the CA on the first host, where it is found.

      config.init.kubeadm.clusters
      The files describe members of different clusters, or one of them is out of date.
      fix: Name the files of one cluster, as they are on its hosts.

      config.init.kubeadm.form
      The file does not describe an etcd member: it has no `ClusterConfiguration` with `etcd.local`.
      fix: Name the `kubeadmcfg.yaml` of each etcd host.

      config.init.kubeadm.image
      The files name different images of etcd, which are left out.
      fix: Set `etcd.imageRepository` and `etcd.imageTag` in the new file.

      config.init.kubeadm.left-out
      A part of the file says nothing about an etcd member, and is left out.

      config.init.kubeadm.member
      A file does not name its member or the member's address, or `initial-cluster` has a member without an address.
      fix: Add what is missing, or name the file of that host too.

      config.init.kubeadm.no-file
      The file of one member was not named. Its address is taken from another file, and everything else about it is
      unknown.
      fix: Name its file too.

      config.init.kubeadm.version
      The Kubernetes version in the files is not one that Quorate knows, and is left out.
      fix: Give the version of the hosts' kubelet with `--kubernetes-version`.

      config.init.kubeadm.versions
      The files name different versions of Kubernetes.
      fix: Correct one of them.

      config.init.kubernetes-version
      This is not a version of Kubernetes that Quorate knows.
      fix: Write one of the versions that the error lists, with all three numbers.

      config.init.login-name
      This cannot be a login name.
      fix: Write the name alone: letters, digits and `_ . - @ +`.

      config.init.many-hosts
      These are too many hosts for one cluster. The group, output or pattern probably has all your machines.
      fix: Choose the hosts of etcd alone with `--group`, `--output-name` or a narrower pattern.

      config.init.name
      This cannot be the name of a cluster or a member.
      fix: Write letters, digits and `-`, with a letter or a digit at both ends.

      config.init.renamed
      A host's name cannot be a member's name, so another one was made from it.
      fix: Change it in the new file if you prefer another one, before the cluster is created.

      config.init.repeated-address
      Two hosts have the same address. Members on one machine each need ports and a root folder of their own.
      fix: Correct the address, or write the file by hand.

      config.init.repeated-name
      Two hosts have the same name, or would get the same one.
      fix: Give each host a name of its own, or leave one of them out.

      config.init.resolved
      A host's name was resolved to an IP address, because etcd listens on addresses.

      config.init.ssh-config.include
      A file that the SSH configuration includes cannot be read, or the files include each other too deeply.
      fix: Check the file. What it says about your hosts is missing.

      config.init.ssh-config.left-out
      An option of the SSH configuration is left out. The transport in the new file does not read that configuration.
      fix: Choose the transport `openssh` in the new file, which reads it.

      config.init.ssh-config.loop
      A jump host is reached through itself, perhaps by way of other hosts. The SSH client refuses such a
      configuration.
      fix: Write `ProxyJump none` for that host.

      config.init.ssh-config.many
      The SSH configuration has more entries or blocks than are read.
      fix: Give a pattern that matches the members alone.

      config.init.ssh-config.match
      A `Match` block of the SSH configuration is left out: without the SSH client, only `Match all` says by itself
      which hosts it is for.
      fix: Check what the block says about your hosts.

      config.init.ssh-config.none
      No entry of the SSH configuration matches the pattern.
      fix: Correct the pattern. The error lists the hosts that there are.

      config.init.ssh-config.port
      The port of a host is not a port's number.
      fix: Write a number from 1 to 65535.

      config.init.ssh-config.refused
      `ssh -G`, which says what a configuration means for a host, does not read it. Quorate reads it by itself, without
      what only `ssh` can judge.
      fix: See what `ssh -G HOST` says, and check the new file.

      config.init.ssh-config.same-host
      Two names of the SSH configuration lead to the same machine. It becomes one member.

      config.init.terraform.form
      The file is not an output of Terraform.
      fix: Write it with `terraform output -json`.

      config.init.terraform.no-address
      Some entries of the output have no address, and are left out.
      fix: If one of them is a member, give it an address in the output.

      config.init.terraform.output
      There is no such output, it has no addresses, or there are several to choose from.
      fix: Choose one with `--output-name`. An output that is marked as sensitive is taken only if you name it.

      config.init.terraform.public-address
      Terraform knows no private address of a machine, so etcd would advertise the public one.
      fix: If the hosts have a network of their own, write their addresses there into the new file.

      config.init.unresolved
      A host's name does not resolve to exactly one IP address that other machines can reach.
      fix: Write the host's IP address instead of its name.
      """)
}

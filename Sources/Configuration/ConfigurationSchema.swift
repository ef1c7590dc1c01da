public import QuoratePlan

/// The description of the whole document: `quorate schema`, the reference page and decoding come from this value.
public struct ConfigurationSchema: Sendable {
  /// The plugins that may be chosen.
  public let plugins: [PluginDescriptor]
  /// Plugins that are there and cannot be used.
  let refused: [RefusedPlugin]
  /// What another file is read by; nil: it is a cluster's configuration.
  private let other: SchemaObject?

  /// Describes the document for a set of plugins.
  ///
  /// - Parameters:
  ///   - plugins: The plugins that may be chosen.
  ///   - refused: Plugins that exist but cannot be used: a configuration that names one gets the reason.
  public init(plugins: [PluginDescriptor], refused: [RefusedPlugin] = []) {
    self.plugins = plugins
    self.refused = refused
    other = nil
  }

  /// Describes a file of another kind, which names no plugin.
  init(of other: SchemaObject) {
    plugins = []
    refused = []
    self.other = other
  }

  /// The value of `apiVersion`.
  public static let apiVersion = "quorate/v1"

  /// The document's keys.
  public var document: SchemaObject {
    if let other { return other }
    return SchemaObject([
      SchemaKey(
        "apiVersion", .oneOf([Self.apiVersion]), required: true, example: Self.apiVersion,
        "The version of this format."),
      SchemaKey("kind", .oneOf(["EtcdCluster"]), required: true, example: "EtcdCluster", "What the file describes."),
      SchemaKey(
        "metadata", .object(metadata), required: true, example: "{name: prod}", "What the cluster is called."),
      SchemaKey("spec", .object(spec), required: true, "The cluster."),
      SchemaKey(
        "pluginFolders", .list(of: .string(form: TextForm.path)), example: "[./plugins.d]",
        "Folders with manifests of plugins from outside, searched before the user's and the system's. The folder of "
          + "this file is not searched unless it is listed."),
      SchemaKey(
        "environments", .map(of: .object(environment)),
        "Overlays, by name: `--environment NAME` applies one to the rest of the file. Mappings are merged key by key, "
          + "hosts by their name, any other list is replaced as a whole, and `null` removes a key. `replace: [hosts]` "
          + "puts the environment's hosts in place of the file's. Another plugin drops the first one's `with`."),
      SchemaKey(
        "pipelines", pipelines,
        "Named selections of a plan's stages, in their order, with commands of your own in between; `quorate run NAME` "
          + "carries one out, `quorate pipelines` prints those that are built in."),
    ])
  }

  var metadata: SchemaObject {
    SchemaObject([
      SchemaKey(
        "name", .string(form: TextForm.name), required: true, example: "prod",
        "The cluster's name. It appears in messages and locks, and in the cluster's token.")
    ])
  }

  /// The keys of `spec`.
  var spec: SchemaObject {
    SchemaObject([
      SchemaKey(
        "kubernetesVersion", .string(form: ConfigurationForm.kubernetesVersion),
        default: "the version of the hosts' own kubeadm; they must agree", example: "v1.20.2",
        "The Kubernetes version; members are set up as its kubeadm does it: \(KubernetesRelease.knownRangeText). It "
          + "decides etcd's version, flags, probes and image, the certificates' profile, the version of kubeadm's API "
          + "and the form of the kubelet's configuration."),
      SchemaKey(
        "hosts", .list(of: .object(host)), required: true, example: "[{name: infra0, address: 10.0.0.6}]",
        "The machines, one member on each. The first one is the guide's HOST0."),
      SchemaKey(
        "adopted", .object(adopted),
        "What the cluster was before Quorate took it over. `quorate adopt` writes it; it is used until the hosts have "
          + "a record of their own."),
      SchemaKey(
        "allowEvenMembers", .boolean, default: "false",
        "Allows an even number of members. Such a cluster tolerates no more failures than with one member less."),
      SchemaKey("etcd", .object(etcd), "etcd's version, image, data folder and arguments."),
      SchemaKey("ca", .object(authority), "The certificate authority of the cluster."),
      SchemaKey(
        "apiserverClient", .oneOf(ClusterSpec.ApiserverClient.allCases.map(\.rawValue)), default: "every",
        "Which hosts hold the kube-apiserver's client certificate and key."),
      SchemaKey(
        "controlPlane", .list(of: .object(node)), example: "[{name: cp0, address: 10.0.0.21}]",
        "The control-plane nodes whose kube-apiserver uses this cluster. Their certificates and endpoints are kept in step "
          + "with the cluster, and a restore stops and starts their control plane. `quorate export certs --to-hosts` adds nodes."
      ),
      SchemaKey(
        "transport", .plugin(.transport), default: "{plugin: \(DefaultPlugin.transport)}", "How a host is reached."),
      SchemaKey(
        "issuer", .plugin(.certIssuer), default: "{plugin: \(DefaultPlugin.certIssuer)}",
        "Who signs the certificates."),
      SchemaKey(
        "serviceManager", .plugin(.serviceManager), default: "{plugin: \(DefaultPlugin.serviceManager)}",
        "What runs etcd on a host."),
      SchemaKey(
        "manifestWriter", .plugin(.manifestWriter), default: "{plugin: \(DefaultPlugin.manifestWriter)}",
        "How a member is described to its service manager."),
      SchemaKey(
        "snapshotStore", .plugin(.snapshotStore), example: "{plugin: s3, with: {address: s3://backups/prod}}",
        "Where `quorate snapshot save` keeps snapshots, and the other commands for them look. Without it, that is a folder on the "
          + "operator's machine, `~/.local/state/quorate/snapshots/CLUSTER`."),
      SchemaKey(
        "backups", .object(backups),
        "How old the backups in that store may be. If they are older, `quorate status` and `quorate health` warn, and end "
          + "with the exit status 2."),
      SchemaKey("upkeep", .object(upkeep), "What `quorate upkeep` does, and when. What is left out is never done."),
      SchemaKey(
        "install", .object(install),
        "Where `quorate apply` gets what hosts lack: etcd, or the kubelet, containerd and their images. Without this, it installs "
          + "nothing unless it is run with `--install`."),
    ])
  }

  private var install: SchemaObject {
    SchemaObject([
      SchemaKey(
        "from", .oneOf(InstallationSpec.Source.allCases.map(\.rawValue)),
        default: "`upstream` with a `mirror`, `bundle` with a `bundle`, otherwise `hosts`", example: "upstream",
        "`hosts`: they have everything already, and nothing is installed. `packages`: the packages of their distribution, by "
          + "apt or dnf. `upstream`: the releases of the projects, fetched by the operator's machine and checked against the "
          + "published sums. `bundle`: a file that `quorate bundle make` has written."),
      SchemaKey(
        "mirror", .string(form: TextForm.url), example: "http://mirror.example/releases",
        "Where `upstream` fetches releases instead of from the projects' servers. What is at `https://dl.k8s.io/release/…` is "
          + "at `http://mirror.example/releases/dl.k8s.io/release/…` there."),
      SchemaKey(
        "bundle", .string(form: TextForm.path), example: "./site.quorate",
        "The bundle's file on the operator's machine."),
    ])
  }

  private var backups: SchemaObject {
    SchemaObject([
      SchemaKey(
        "maxAge", .duration, example: "7h",
        "How long ago the last snapshot may have been taken. Without this, it may be of any age."),
      SchemaKey(
        "maxProofAge", .duration, example: "48h",
        "How long ago `quorate snapshot prove` may have succeeded last. Without this, no proof is needed."),
    ])
  }

  private var host: SchemaObject {
    SchemaObject([
      SchemaKey(
        "name", .string(form: ConfigurationForm.machineName), required: true, example: "infra0",
        "The member's name, and the common name of its certificates. An environment finds the host by it."),
      SchemaKey(
        "address", .string(form: TextForm.ipAddress), required: true, example: "10.0.0.6",
        "The IP address that etcd advertises and listens on. Names go under `sans`."),
      SchemaKey("ssh", .object(endpoint), "Where to log in, if not at `address`, port 22."),
      SchemaKey(
        "root", .string(form: TextForm.path), default: "/", example: "./infra0",
        "A folder on the host that is used as `/`. With the transport `local`, this puts several members on one "
          + "machine. A relative path starts from the configuration file's folder."),
      SchemaKey("ports", .object(ports), "The member's TCP ports."),
      SchemaKey(
        "sans", .list(of: .string(form: TextForm.subjectAlternativeName)), example: "[etcd0.example.com]",
        "Further SANs of both the server and the peer certificate: IP addresses or DNS names. The host's name, "
          + "`localhost`, its address and the loopback addresses are always in them."),
      SchemaKey(
        "serverSANs", .list(of: .string(form: TextForm.subjectAlternativeName)),
        "Further SANs of the server certificate."),
      SchemaKey(
        "peerSANs", .list(of: .string(form: TextForm.subjectAlternativeName)), "Further SANs of the peer certificate."),
      SchemaKey(
        "dataFolder", .string(form: ConfigurationForm.dataFolder), default: "`spec.etcd.dataFolder`",
        example: "/var/lib/etcd", "This member's data folder, below `root`."),
      SchemaKey(
        "extraArgs", .map(of: .scalar(form: ConfigurationForm.argument)),
        "Further arguments for this member's etcd. They override those of the same name under `spec.etcd.extraArgs`."),
      SchemaKey(
        "adopted", .object(adoptedMember),
        "How the member ran before Quorate took it over, if its files were not where kubeadm puts them."),
    ])
  }

  private var adopted: SchemaObject {
    SchemaObject([
      SchemaKey(
        "clusterID", .string(form: TextForm.text), required: true, example: "cdf818194e3a8c32",
        "etcd's cluster id, as `etcdctl endpoint status -w json` shows it in hexadecimal: the data of any other "
          + "cluster is left alone."),
      SchemaKey(
        "token", .string(form: TextForm.text), default: AdoptedCluster.defaultToken,
        "The `--initial-cluster-token` that the cluster was made with."),
    ])
  }

  private var adoptedMember: SchemaObject {
    SchemaObject([
      SchemaKey(
        "unit", .string(form: TextForm.text), required: true, example: "etcd.service",
        "The systemd unit that ran the member. It is stopped and disabled when Quorate's own unit replaces it."),
      SchemaKey(
        "certificate", .string(form: TextForm.absolutePath), required: true, example: "/etc/etcd/pki/peer.crt",
        "A client certificate on the host that the member accepts; Quorate asks it with this one until it has one of "
          + "Quorate's."),
      SchemaKey(
        "key", .string(form: TextForm.absolutePath), required: true, example: "/etc/etcd/pki/peer.key",
        "The certificate's key on the host."),
      SchemaKey(
        "authority", .string(form: TextForm.absolutePath), required: true, example: "/etc/etcd/pki/ca.crt",
        "The CA's certificate on the host. The cluster keeps this CA."),
      SchemaKey(
        "authorityKey", .string(form: TextForm.absolutePath), example: "/etc/etcd/pki/ca.key",
        "The CA's key, if it is on this host: on the first one. It stays there."),
    ])
  }

  private var node: SchemaObject {
    SchemaObject([
      SchemaKey(
        "name", .string(form: ConfigurationForm.machineName), required: true, example: "cp0", "Its name in messages."),
      SchemaKey(
        "address", .string(form: TextForm.ipAddress), required: true, example: "10.0.0.21", "Its IP address."),
      SchemaKey("ssh", .object(endpoint), "Where to log in, if not at `address`, port 22."),
      SchemaKey(
        "root", .string(form: TextForm.path), default: "/",
        "A folder there that is used as `/`, as for a member's host."),
    ])
  }

  private var endpoint: SchemaObject {
    SchemaObject([
      SchemaKey(
        "host", .string(form: TextForm.hostName), default: "the host's `address`", example: "infra0.example.com",
        "An IP address or a DNS name."),
      SchemaKey("port", .integer(minimum: 1, maximum: 65535), default: "22", "The port that sshd listens on."),
      SchemaKey(
        "user", .string(form: TextForm.loginName), default: "the transport's `user`", example: "ubuntu",
        "The login name."),
    ])
  }

  private var ports: SchemaObject {
    SchemaObject([
      SchemaKey("client", .integer(minimum: 1, maximum: 65535), default: "2379", "For clients, TLS."),
      SchemaKey("peer", .integer(minimum: 1, maximum: 65535), default: "2380", "For other members, TLS."),
      SchemaKey(
        "metrics", .integer(minimum: 1, maximum: 65535), default: "2381",
        "For probes and metrics, plain HTTP on the loopback address; see `spec.etcd.metrics`."),
    ])
  }

  private var etcd: SchemaObject {
    SchemaObject([
      SchemaKey(
        "version", .string(form: ConfigurationForm.etcdVersion), default: "what `kubernetesVersion` says",
        example: "3.5.24",
        "etcd's version, 3.\(VersionCheck.etcdMinors.lowerBound) to 3.\(VersionCheck.etcdMinors.upperBound). It "
          + "decides which flags etcd is given."),
      SchemaKey(
        "imageRepository", .string(form: ConfigurationForm.imageRepository), default: "what `kubernetesVersion` says",
        example: "registry.k8s.io", "Where the image `etcd` is pulled from, without `/etcd` at the end."),
      SchemaKey(
        "imageTag", .string(form: ConfigurationForm.imageTag), default: "`VERSION-0`", example: "3.4.13-0",
        "The image's tag."),
      SchemaKey(
        "dataFolder", .string(form: ConfigurationForm.dataFolder), default: "/var/lib/etcd",
        "etcd's data folder on every host."),
      SchemaKey(
        "metrics", .oneOf(["loopback", "network"]), default: "loopback",
        "Where members serve their metrics and health. With `network`, that is also on each host's address, by plain "
          + "HTTP and without a certificate. No key or value can be read there."),
      SchemaKey(
        "extraArgs", .map(of: .scalar(form: ConfigurationForm.argument)), example: "{quota-backend-bytes: 8589934592}",
        "Further arguments for every member's etcd, by flag name without dashes. The flags that Quorate manages are "
          + "refused, and so are flags and values that this version of etcd does not start with."),
    ])
  }

  private var authority: SchemaObject {
    SchemaObject([
      SchemaKey(
        "keyAt", .oneOf(AuthoritySpec.KeyPlace.allCases.map(\.rawValue)), default: "first-host",
        "Where the CA's private key is kept: on the first host, as in the guide; on the operator's machine, at `key`; "
          + "or with the issuer, so that Quorate never sees it. It is kept nowhere else."),
      SchemaKey(
        "certificate", .string(form: TextForm.path), example: "./ca.crt",
        "A CA certificate on the operator's machine: one to use instead of a new CA, or, with `keyAt: operator`, where "
          + "a new one is kept."),
      SchemaKey("key", .string(form: TextForm.path), example: "./ca.key", "Its private key on the operator's machine."),
      SchemaKey("validity", .duration, default: "87600h", "How long a new CA is valid."),
    ])
  }

  /// The keys below an environment's name: those of `spec`, and also `metadata` and `pipelines`.
  var environment: SchemaObject {
    SchemaObject(
      spec.keys + [
        SchemaKey("metadata", .object(metadata), "Applied to `metadata`."),
        SchemaKey("pipelines", pipelines, "Applied to `pipelines`."),
        SchemaKey(
          "replace", .list(of: .oneOf(Self.replaceable)), example: "[hosts]",
          "The lists that replace the file's; without this, their entries are added to the file's list, or change the "
            + "one with the same name."),
      ])
  }

  /// The lists that an environment adds to, unless it says that it replaces them.
  static let replaceable = ["hosts", "controlPlane"]

  /// The keys that every issuer has, next to its own settings.
  static let certificateKeys = [
    SchemaKey(
      "keyAlgorithm", .oneOf(KeyAlgorithm.allCases.map(\.rawValue)), default: KeyAlgorithm.ecdsaP256.rawValue,
      "The algorithm of all keys, a new CA's included."),
    SchemaKey(
      "validity", .duration, default: "8760h",
      "How long a member's certificates are valid. They may not outlive the CA."),
  ]

  /// The plugins of a kind, by name.
  func plugins(of kind: PluginKind) -> [PluginDescriptor] {
    plugins.filter { $0.kind == kind }.sorted { $0.id < $1.id }
  }

  /// A plugin's keys under `with`, those that every issuer has included.
  func settings(of plugin: PluginDescriptor) -> SchemaObject {
    guard plugin.kind == .certIssuer else { return plugin.settings }
    let own = Set(plugin.settings.keys.map(\.name))
    return SchemaObject(Self.certificateKeys.filter { !own.contains($0.name) } + plugin.settings.keys)
  }
}

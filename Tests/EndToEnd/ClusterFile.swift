/// The parts of a cluster.yaml that differ between scenarios.
struct ClusterFile: Sendable {
  var name = "prod"
  var kubernetes = "v1.20.2"
  /// The hosts, each as a flow mapping.
  var hosts: [String]
  /// The rest of `spec`, one line each, indented by two spaces.
  var spec: [String]
  /// What follows `spec`, unchanged.
  var rest = ""

  var text: String {
    """
    apiVersion: quorate/v1
    kind: EtcdCluster
    metadata: {name: \(name)}
    spec:
      kubernetesVersion: \(kubernetes)
      hosts:
    \(hosts.map { "    - \($0)" }.joined(separator: "\n"))
    \(spec.map { "  " + $0 }.joined(separator: "\n"))
    \(rest)
    """
  }

  /// The lab's hosts over SSH, with kubelet and static pods as in the guide, or with other plugins.
  ///
  /// - Parameters:
  ///   - plugins: The transport, the service manager and the manifest writer.
  ///   - user: The login name.
  ///   - key: The name of a private key in the lab's cache.
  ///   - knownHosts: The name of a file in the running lab's folder, or a path.
  static func lab(
    plugins: PluginChoices = .guide, user: String = "ubuntu", key: String = "id_ed25519", knownHosts: String? = nil,
    also settings: [String] = [],
    addresses: [String]? = nil
  ) -> ClusterFile {
    let known = knownHosts ?? Lab.folder + "/known_hosts"
    // The ssh agent and ssh_config of the person who runs the tests must have no effect.
    let own =
      plugins.transport == "openssh"
      ? "configFile: none, options: [UserKnownHostsFile=\(known)]" : "agent: false, knownHosts: \(known)"
    // The lab does not have the etcd 3.6 that Kubernetes 1.34 takes.
    let needsVersion = Lab.kubernetes.hasPrefix("v1.34.") && !settings.contains { $0.hasPrefix("etcd:") }
    let settings = settings + (needsVersion ? ["etcd: {version: 3.5.16}"] : [])
    return ClusterFile(
      kubernetes: Lab.kubernetes,
      hosts: zip(Lab.hosts, addresses ?? Lab.hosts.map(\.address)).map { "{name: \($0.member), address: \"\($1)\"}" },
      spec: [
        "transport: {plugin: \(plugins.transport), with: {user: \(user), identityFile: \(Lab.cache)/\(key), "
          + "become: sudo, \(own)}}",
        "serviceManager: {plugin: \(plugins.serviceManager)}", "manifestWriter: {plugin: \(plugins.manifestWriter)}",
      ] + settings)
  }

  /// Members on this machine, as in the demo, on ports that are free now.
  static func laptop(ports: [Int]) -> ClusterFile {
    ClusterFile(
      name: "laptop",
      hosts: stride(from: 0, to: ports.count, by: 3).map { first in
        "{name: infra\(first / 3), address: 127.0.0.1, root: ./infra\(first / 3), ports: {client: \(ports[first]), "
          + "peer: \(ports[first + 1]), metrics: \(ports[first + 2])}}"
      },
      spec: [
        "transport: {plugin: local}", "serviceManager: {plugin: process}", "manifestWriter: {plugin: unit-file}",
      ])
  }
}

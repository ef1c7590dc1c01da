internal import FoundationEssentials

/// What the ConfigMap `kube-system/kubeadm-config` says about etcd. `kubeadm upgrade` and `kubeadm join` write the
/// kube-apiserver's manifest from it, so endpoints that are only in the manifests are lost then.
struct KubeadmConfigMap: Sendable, Hashable {
  /// What came of asking a node for it.
  enum Reading: Sendable, Hashable {
    case read(KubeadmConfigMap)
    /// The node can ask once its API server is ready.
    case later
    case unavailable(String)
  }

  /// The `ClusterConfiguration`.
  let text: String
  /// Whether `apiServer.extraArgs` names the endpoints, whatever `etcd` says.
  let isOverridden: Bool
  /// `etcd.external.endpoints`.
  let endpoints: [String]
  /// Why changing them would not be enough, or cannot be done; nil: Quorate can keep them.
  let obstacle: String?

  /// Reads the `ClusterConfiguration`.
  init(_ text: String) {
    self.text = text
    let configuration = ManifestYAML(text)
    endpoints = configuration["etcd"]?["external"]?["endpoints"]?.elements.compactMap(\.text) ?? []
    // A mapping up to v1beta3, a list of names and values since.
    let extra = configuration["apiServer"]?["extraArgs"]
    isOverridden =
      extra?["etcd-servers"] != nil || extra?.elements.contains { $0["name"]?.text == "etcd-servers" } == true
    obstacle =
      endpoints.isEmpty
      ? "it has no etcd.external.endpoints"
      : isOverridden ? "apiServer.extraArgs has etcd-servers there, which overrides etcd.external.endpoints" : nil
  }

  /// The lines of the key `etcd`; empty if there is no such key.
  var etcdSection: String {
    let lines = text.split(separator: "\n").drop { !$0.hasPrefix("etcd:") }
    return (lines.prefix(1) + lines.dropFirst().prefix { $0.hasPrefix(" ") }).joined(separator: "\n")
  }

  /// Reads the API server's answer.
  static func reading(json: String) -> Reading {
    struct Object: Decodable { var data: [String: String] }
    guard let text = (try? JSONDecoder().decode(Object.self, from: Data(json.utf8)))?.data["ClusterConfiguration"]
    else {
      return .unavailable("it has no ClusterConfiguration")
    }
    return .read(KubeadmConfigMap(text))
  }
}

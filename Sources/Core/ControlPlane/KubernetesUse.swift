/// Whether Kubernetes uses the cluster, as etcd's own keys tell. Each API server keeps a key with its address below
/// `/registry/masterleases/` (kubernetes `pkg/controlplane/reconcilers/lease.go`).
struct KubernetesUse: Sendable, Hashable {
  /// Whether the cluster holds objects of Kubernetes, below the prefix that API servers use by default.
  var holdsObjects: Bool
  /// The addresses of the API servers that have run in the last 15 seconds.
  var apiServers: [IPAddress] = []

  private static let leases = "/registry/masterleases/"
  /// One short range has the leases first, and then nodes or namespaces. A range over all objects would count them all.
  static let range = (first: leases, end: "/registry/namespaces0", limit: Int64(32))
  private static let id = "control-plane:leases"

  /// Asks a host's member for these keys, as part of its survey.
  static func probe(of host: HostSpec) -> Probe {
    let (first, end) = (Base64.encode(Array(range.first.utf8)), Base64.encode(Array(range.end.utf8)))
    let layout = host.layout
    return .etcd(
      id: id,
      EtcdProbe(
        endpoint: host.clientEndpoint, path: "/v3/kv/range",
        body:
          #"{"key":"\#(first)","range_end":"\#(end)","limit":"\#(range.limit)","keys_only":true,"serializable":true}"#,
        certificate: layout.certificate(.healthcheckClient), key: layout.key(.healthcheckClient),
        authority: layout.authorityCertificate))
  }
}

extension KubernetesUse {
  /// Reads the keys in ``range``.
  init(keys: [[UInt8]]) {
    let names = keys.map { String(decoding: $0, as: UTF8.self) }
    self.init(
      holdsObjects: !keys.isEmpty,
      apiServers: names.filter { $0.hasPrefix(Self.leases) }.compactMap {
        IPAddress(String($0.dropFirst(Self.leases.count)))
      })
  }

  /// Reads the answer to ``probe(of:)``; nil if there is none.
  init?(_ answers: ProbeAnswers) {
    guard case .http(200, let body)? = answers.byKey[Self.id], let range = try? EtcdGateway.range(body) else {
      return nil
    }
    self.init(keys: range.pairs.map(\.key))
  }
}

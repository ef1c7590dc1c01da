/// A cluster that was created without Quorate, as described by the configuration that adopts it. It applies until a
/// host has a ``MemberRecord``; its paths apply until the new ones exist.
public struct AdoptedCluster: Sendable, Codable, Hashable {
  /// etcd's cluster id, 16 hexadecimal digits: data of any other cluster is left alone.
  public var clusterID: String
  /// The `--initial-cluster-token` it was made with; etcd's own default is `etcd-cluster`.
  public var token: String

  /// Creates a value.
  public init(clusterID: String, token: String = AdoptedCluster.defaultToken) {
    self.clusterID = clusterID
    self.token = token
  }

  /// The token of a cluster that was made without one (etcd `embed/config.go`).
  public static let defaultToken = "etcd-cluster"
}

/// A member of an adopted cluster whose files are not at kubeadm's paths: how it runs, and how to reach it until it has
/// Quorate's files.
public struct AdoptedMember: Sendable, Codable, Hashable {
  /// The systemd unit that runs it (`etcd.service`): it is stopped and disabled when Quorate's own takes its place.
  public var unit: String
  /// A certificate on the host that the member accepts from a client; usually its own.
  public var certificate: String
  /// The certificate's key.
  public var key: String
  /// The CA that issued it.
  public var authority: String
  /// The CA's key, if it is on this host.
  public var authorityKey: String?

  /// Creates a value.
  public init(unit: String, certificate: String, key: String, authority: String, authorityKey: String? = nil) {
    self.authorityKey = authorityKey
    self.unit = unit
    self.certificate = certificate
    self.key = key
    self.authority = authority
  }
}

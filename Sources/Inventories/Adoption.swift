public import QuorateContracts
internal import QuorateReading

/// What a configuration that adopts a cluster says besides its hosts.
public struct Adoption: Sendable {
  /// The cluster as its members know it.
  public var cluster: AdoptedCluster
  /// etcd's version, if it is not the one that belongs to the Kubernetes version.
  public var etcdVersion: Version?
  /// The algorithm of the keys.
  public var keyAlgorithm: KeyAlgorithm
  /// How the hosts are reached.
  public var transport: PluginChoice
  /// The service manager.
  public var serviceManager: String
  /// The manifest writer.
  public var manifestWriter: PluginChoice
  /// Which hosts hold the kube-apiserver's client pair.
  public var apiserverClient: ClusterSpec.ApiserverClient
  /// Whether the CA's key is on the first host.
  public var hasAuthorityKey: Bool

  /// Creates an adoption.
  package init(
    cluster: AdoptedCluster, etcdVersion: Version?, keyAlgorithm: KeyAlgorithm, transport: PluginChoice,
    serviceManager: String, manifestWriter: PluginChoice, apiserverClient: ClusterSpec.ApiserverClient,
    hasAuthorityKey: Bool
  ) {
    self.cluster = cluster
    self.etcdVersion = etcdVersion
    self.keyAlgorithm = keyAlgorithm
    self.transport = transport
    self.serviceManager = serviceManager
    self.manifestWriter = manifestWriter
    self.apiserverClient = apiserverClient
    self.hasAuthorityKey = hasAuthorityKey
  }
}

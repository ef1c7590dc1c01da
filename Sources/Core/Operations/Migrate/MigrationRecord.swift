internal import FoundationEssentials

/// What each control-plane node keeps while a migration is under way: enough to write its configuration again, for a
/// colleague who has no copy of it. By then the node may have no etcd left to ask.
package struct MigrationRecord: Sendable, Codable, Hashable {
  /// A host or a node.
  package struct Machine: Sendable, Codable, Hashable {
    package var name: String
    package var address: IPAddress

    package init(name: String, address: IPAddress) { (self.name, self.address) = (name, address) }
    package init(_ host: HostSpec) { self.init(name: host.name, address: host.address) }
  }

  /// The cluster's name in the configuration.
  package var name: String
  package var cluster: AdoptedCluster
  package var kubernetesVersion: Version?
  package var etcdVersion: Version?
  package var imageRepository: String?
  package var imageTag: String?
  package var extraArguments: [EtcdArgument] = []
  package var keyAlgorithm: KeyAlgorithm
  package var nodes: [Machine] = []
  /// The new members' hosts.
  package var hosts: [Machine] = []

  package init(name: String, cluster: AdoptedCluster, keyAlgorithm: KeyAlgorithm) {
    (self.name, self.cluster, self.keyAlgorithm) = (name, cluster, keyAlgorithm)
  }

  /// The record of a configuration; nil if that names no cluster that exists.
  init?(of spec: ClusterSpec) {
    guard let adopted = spec.adopted else { return nil }
    self.init(name: spec.name, cluster: adopted, keyAlgorithm: spec.certificates.keyAlgorithm)
    (kubernetesVersion, etcdVersion) = (spec.kubernetesVersion, spec.etcdVersion)
    (imageRepository, imageTag, extraArguments) = (spec.imageRepository, spec.imageTag, spec.extraArguments)
    nodes = spec.controlPlane.map(Machine.init)
    hosts = spec.hosts.map(Machine.init)
  }

  /// Asks a node for its record.
  package static func probe(_ layout: HostLayout) -> Probe { .file(path: path(layout), limit: Probe.fileLimit) }

  /// Reads the answer; nil if the node has no record.
  ///
  /// - Throws: ``RunFailure`` if it has one that cannot be read.
  package init?(on node: ObservedHost, _ layout: HostLayout) throws(RunFailure) {
    let file = node.answers.file(Self.path(layout))
    guard file.kind != .absent else { return nil }
    do { self = try JSONDecoder().decode(Self.self, from: Data(file.content ?? [])) } catch {
      throw RunFailure(
        host: node.name, code: "migrate.recorded", what: "a migration is under way, and its record cannot be read",
        why: "\(Self.path(layout)) is damaged, or a newer version of Quorate wrote it",
        fix: "use the configuration that the migration was begun with")
    }
  }

  /// Where a node has it.
  static func path(_ layout: HostLayout) -> String { layout.quorateFolder + "/migration.json" }
}

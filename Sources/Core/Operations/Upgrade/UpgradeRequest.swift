/// What an upgrade was asked for. The versions themselves are in the configuration that it is planned for.
public struct UpgradeRequest: Sendable, Codable, Hashable {
  /// The version of etcd that members are to run.
  public var etcd: Version
  /// Images that hosts do not have yet, by host.
  public var missingImages: [String: [String]]
  /// Whether etcd's own authentication is on.
  public var isAuthenticationEnabled: Bool
  /// True if no member said whether it is.
  package var isAuthenticationUnknown: Bool?

  /// Makes a request.
  public init(etcd: Version, missingImages: [String: [String]] = [:], isAuthenticationEnabled: Bool = false) {
    self.etcd = etcd
    self.missingImages = missingImages
    self.isAuthenticationEnabled = isAuthenticationEnabled
  }
}

/// `quorate upgrade`.
extension UpgradeRequest: Operation {
  static let goal = Goal.upgrade

  var traits: OperationTraits {
    OperationTraits(pointsControlPlane: true, exchangesPrograms: true, looksForNewerPrograms: true)
  }

  /// The members run by then, so their hosts have the images.
  var afterwards: PlanRequest? {
    .upgrade(UpgradeRequest(etcd: etcd, isAuthenticationEnabled: isAuthenticationEnabled))
  }

  func plan(for cluster: PlanInput) -> Plan { UpgradePlanner(input: cluster, request: self).plan() }
}

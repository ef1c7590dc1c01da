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
  static let stages: [StageKind] = [.snapshot, .resuming, .starting, .controlPlane, .update, .reconnecting, .renewal]

  var traits: OperationTraits {
    var traits = OperationTraits()
    traits.pointsControlPlane = true
    traits.exchangesPrograms = true
    traits.looksForNewerPrograms = true
    return traits
  }

  /// The members run by then, so their hosts have the images.
  var afterwards: PlanRequest? {
    .upgrade(UpgradeRequest(etcd: etcd, isAuthenticationEnabled: isAuthenticationEnabled))
  }

  func plan(for cluster: PlanInput) -> Plan { UpgradePlanner(input: cluster, request: self).plan() }
}

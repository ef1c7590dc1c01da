/// How the cluster's version relates to its members'. From etcd 3.6 on, a member's status has the version of its storage,
/// and the target of a downgrade.
extension ClusterFacts {
  /// The state of a downgrade, before the first program is replaced.
  enum Downgrade { case notBegun, migrating, ready }

  /// How far the members that answer are with a downgrade to a minor version. One that runs it already needs nothing more.
  func downgrade(to version: Version) -> Downgrade {
    let later = voters.compactMap { status(of: $0) }.filter { Version($0.version)?.minorText != version.minorText }
    let told = later.filter { $0.downgradeVersion?.minorText == version.minorText }
    // Members learn of it one after the other, and etcd refuses to enable it twice.
    guard !told.isEmpty || later.isEmpty else { return .notBegun }
    return told.count { $0.storageMinor == version.minorText } == later.count ? .ready : .migrating
  }

  /// The minor version that every voter runs; nil if they differ, or one does not answer.
  var commonMinorVersion: String? {
    let minors = Set(voters.map { status(of: $0).flatMap { Version($0.version) }?.minorText })
    return minors.count == 1 ? minors.first ?? nil : nil
  }

  /// What is still to follow ``commonMinorVersion``: a member's storage, or the end of a downgrade to it. Nil: nothing.
  var storageLag: String? {
    guard let minor = commonMinorVersion else { return nil }
    for voter in voters {
      guard let status = status(of: voter) else { continue }
      if let target = status.downgradeVersion {
        if target.minorText == minor { return "the downgrade to etcd \(minor) has not ended on \(voter.label)" }
      } else if let storage = status.storageMinor, storage != minor {
        return "\(voter.label) runs etcd \(minor), and its storage still has version \(storage)"
      }
    }
    return nil
  }

  /// The warning that a downgrade is enabled, as long as a member runs the later version.
  var downgradeFindings: [Finding] {
    guard let target = observation.members.lazy.compactMap({ $0.status?.downgradeVersion }).first else { return [] }
    let later = observation.members.compactMap { member in
      member.version.flatMap { Version($0) }.flatMap { $0.minorText == target.minorText ? nil : (member.host, $0) }
    }
    guard let running = later.map(\.1).max() else { return [] }
    return [
      Finding(
        .warning, code: "upgrade.going-back", what: "a downgrade to etcd \(target.minorText) is enabled",
        why: "the cluster has only the features of \(target.minorText), and \(running.minorText) still runs on "
          + later.map(\.0).joined(separator: ", "),
        fix: "to finish it: quorate upgrade --to \(UpgradePath.sound(like: target)); to cancel it: "
          + "quorate upgrade --to \(running)")
    ]
  }
}

extension EtcdMemberStatus {
  /// The minor version to which a downgrade is enabled; nil: none.
  var downgradeVersion: Version? { downgradeTarget.flatMap { Version($0) } }

  /// The minor version of its storage; nil before etcd 3.6.
  fileprivate var storageMinor: String? { storageVersion.flatMap { Version($0) }?.minorText }
}

/// What etcd's own pages ask for before its members go to another minor version.
struct UpgradeRule: Sendable, Hashable {
  /// The minor version that it leads to, from the one before.
  let target: Version
  /// The oldest version that may go there.
  let required: Version
  /// The version that the page asks for; it is ``required`` where the page says no more.
  let advised: Version
  /// The finding's code.
  let code: String
  /// What happens to older ones.
  let why: String
  /// Where etcd documents it.
  let page: String

  /// Every step that etcd's pages describe, the oldest first.
  static let all = [
    // "To upgrade an existing etcd deployment to 3.5, the running cluster must be 3.4 or greater."
    UpgradeRule(
      target: Version(3, 5), required: Version(3, 4), advised: Version(3, 4), code: "upgrade.path",
      why: "etcd supports only one minor version at a time",
      page: "https://etcd.io/docs/v3.5/upgrades/upgrade_3_5/"),
    // "Before upgrading to 3.6, make sure that all of your 3.5 members are updated to 3.5.32 or later. Patch releases 3.5.24
    // through 3.5.26 fix several potential upgrade blockers": voters that turn into learners (etcd#19557, etcd#20793), and
    // removed members that come back as voters (etcd#20967), for which "we are unable to provide a safe workaround path for
    // users who have some obstacle preventing updating to v3.5.26" (https://etcd.io/blog/2025/zombie_members_upgrade/).
    UpgradeRule(
      target: Version(3, 6), required: Version(3, 5, 26), advised: Version(3, 5, 32), code: "upgrade.learners",
      why:
        "members that were removed long ago can come back with a vote in 3.6, and voters can lose theirs: the cluster stops",
      page: "https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/"),
    // "To upgrade an existing etcd deployment to v3.7, the running cluster must be v3.6.11 or later."
    UpgradeRule(
      target: Version(3, 7), required: Version(3, 6, 11), advised: Version(3, 6, 11), code: "upgrade.patch",
      why: "earlier patch releases may not work beside members of 3.7",
      page: "https://etcd.io/docs/v3.7/upgrades/upgrade_3_7/"),
  ]

  /// The rule for the step to a minor version; nil: etcd's page for it is not known here.
  static func leading(to target: Version) -> UpgradeRule? {
    all.first { $0.target.minorText == target.minorText }
  }
}

/// A release of etcd that loses data, or may.
package struct FaultyRelease: Sendable, Hashable {
  /// The first release that has the fault, and the first one without it.
  let since: Version, until: Version
  /// Whether nobody should be led there.
  package let isForbidden: Bool
  /// What it does.
  package let why: String

  /// Those that are known, the worst first. Sources: etcd's CHANGELOG-3.4 and CHANGELOG-3.5 at the releases that fix them.
  static let all = [
    FaultyRelease(
      since: Version(3, 5, 0), until: Version(3, 5, 3), isForbidden: true,
      why: "a member that crashes can lose writes that were confirmed (etcd pull request 13908, in 3.5.3)"),
    FaultyRelease(
      since: Version(3, 5, 3), until: Version(3, 5, 6), isForbidden: false,
      why: "members can come to differ when one crashes while it is defragmented (etcd pull request 14733, in 3.5.6)"),
    FaultyRelease(
      since: Version(3, 4, 20), until: Version(3, 4, 22), isForbidden: false,
      why: "with etcd's authentication on, a member that joins can miss writes (etcd pull request 14574, in 3.4.22)"),
  ]

  /// The fault of a release; nil: none that is known.
  package static func of(_ version: Version) -> FaultyRelease? {
    all.first { $0.since <= version && version < $0.until }
  }

  /// The release to upgrade to.
  package var successor: Version { UpgradePath.sound(like: since) }
}

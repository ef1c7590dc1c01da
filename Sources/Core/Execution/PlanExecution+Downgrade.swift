/// The way back to the minor version before, while the cluster serves: since etcd 3.6
/// (https://etcd.io/docs/v3.7/downgrades/downgrade_3_7/).
extension PlanExecution {
  /// Lets members of an older minor version join, and sees that each one that runs a later etcd has made its storage ready:
  /// "Confirm the storage version of all servers has been migrated … before moving on to the next step."
  func enableDowngrade(to version: Version, _ facts: ClusterFacts) async -> Attempt {
    switch facts.downgrade(to: version) {
    // Right after an upgrade, etcd would refuse.
    case .notBegun where facts.storageLag != nil: .again(facts.storageLag ?? "")
    case .notBegun: await asking(leaderOf: facts, besides: nil) { _ = try await $0.downgrade(.enable, to: version) }
    case .migrating: .again("not every member has made its storage ready for etcd \(version.minorText)")
    case .ready: .done
    }
  }

  /// Ends a downgrade that was let begin.
  func cancelDowngrade(_ facts: ClusterFacts) async -> Attempt {
    guard let target = facts.voters.lazy.compactMap({ facts.status(of: $0)?.downgradeVersion }).first else {
      return .done
    }
    return await asking(leaderOf: facts, besides: nil) { _ = try await $0.downgrade(.cancel, to: target) }
  }

  /// Brings the cluster back to what it spoke before its last member failed, so that this one can have its etcd of before.
  ///
  /// - Returns: Whether it has gone back. Etcd waits until every member answers, even the one that failed; if that
  ///   does not happen, everything stays as it is.
  func goesBack(_ moved: MovedOn, _ host: String, _ stage: Stage.ID) async -> Bool {
    guard moved.canGoBack else { return false }
    do {
      _ = try await changeEtcd(.enableDowngrade(to: moved.before), of: host, stage)
      return true
    } catch {
      _ = try? await changeEtcd(.cancelDowngrade, of: host, stage)
      return false
    }
  }
}

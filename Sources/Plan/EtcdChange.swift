/// A call to etcd that changes a cluster, as a step of a plan. It is made from the operator's side, through a stream
/// of the transport; members are named by their hosts. Each is safe to repeat: what is already done is not
/// asked for again.
public enum EtcdChange: Sendable, Codable, Hashable {
  /// Makes a host's member the leader; nil: any that serves, other than the step's own host's.
  case moveLeader(to: String?)
  /// Adds a host's member, without a vote. Refused while another learner is there.
  case addLearner(host: String, peerURL: String)
  /// Waits until a learner has caught up with the leader, by etcd's own rule, and reports progress.
  case awaitCaughtUp(host: String, seconds: Int)
  /// Gives a learner its vote.
  case promote(host: String)
  /// Removes a member; the name is for display.
  case remove(EtcdID, name: String)
  /// Removes a host's member if it is a learner. Fails if it has its vote by now, because the next steps would then
  /// be wrong.
  case removeLearner(host: String, peerURL: String)
  /// Tells the cluster the new address at which the others reach a host's member.
  case updatePeer(host: String, peerURL: String)
  /// Gives back unused space of the database file of the step's own host. The member serves nothing meanwhile.
  case defragment
  /// Drops the history of all keys before a revision.
  case compact(revision: Int64)
  /// Ends an alarm. The name is that of its member, for display.
  case disarm(EtcdAlarm, name: String)
  /// Takes a snapshot of a member that serves, preferably of the step's own host, into a folder on the operator's
  /// machine.
  case snapshot(folder: String)
  /// The same, and sends a copy to the configuration's store, whose address is for display. A store that does not take it keeps
  /// no change from being made.
  case storedSnapshot(folder: String, store: String)
  /// Lets members of the minor version before join (`etcdctl downgrade enable`), and waits until all members have made their
  /// storage ready for it.
  case enableDowngrade(to: Version)
  /// Ends that: the cluster goes up again to the version that all members have.
  case cancelDowngrade
  /// Creates keys with the values that a snapshot has. One that exists is left as it is.
  case putBack([SnapshotKey])
  /// Waits until every member serves, in one cluster, has at least this revision, and the same hash as the others.
  case compare(revision: Int64)

  /// Whether the member of the step's own host stops answering because of it.
  public var isDisruptive: Bool {
    switch self {
    case .enableDowngrade, .cancelDowngrade, .storedSnapshot: false
    case .defragment: true
    case .moveLeader, .addLearner, .awaitCaughtUp, .promote, .remove, .removeLearner, .updatePeer, .compact, .disarm,
      .snapshot, .putBack, .compare:
      false
    }
  }

  /// How it is named in a plan and in an error: `promote infra3`.
  public var summary: String {
    switch self {
    case .moveLeader(let host?): "make \(host) the leader"
    case .moveLeader(nil): "make another member the leader"
    case .addLearner(let host, let url): "add \(host) (\(url)) as a learner, without a vote"
    case .awaitCaughtUp(let host, _): "wait until \(host) has caught up with the leader"
    case .promote(let host): "give \(host) its vote"
    case .remove(let id, let name): name == "\(id)" ? "remove the member \(id)" : "remove the member \(name) (\(id))"
    case .removeLearner(let host, _): "remove \(host) if it is a learner"
    case .updatePeer(let host, let url): "tell the other members that \(host) is at \(url)"
    case .defragment: "defragment the member's database"
    case .compare(let revision): "check that all members have revision \(revision) and the same hash"
    case .snapshot(let folder): "take a snapshot into \(folder)"
    case .putBack(let keys): keys.count == 1 ? "put \(keys[0].name) back" : "put \(keys.count) objects back"
    case .compact(let revision): "drop the history before revision \(revision)"
    case .enableDowngrade(let version): "let the cluster go back to etcd \(version.minorText)"
    case .cancelDowngrade: "cancel the downgrade to an older etcd"
    case .disarm(let alarm, let name): "disarm \(alarm.kind.rawValue) on \(name)"
    case .storedSnapshot(let folder, let store): "take a snapshot into \(folder), and send a copy to \(store)"
    }
  }

  /// How long it may take, in seconds.
  package var seconds: Int {
    switch self {
    case .enableDowngrade, .cancelDowngrade, .storedSnapshot: 60
    case .awaitCaughtUp(_, let seconds): seconds
    case .defragment, .compact: 600
    case .moveLeader, .addLearner, .promote, .remove, .removeLearner, .updatePeer, .disarm, .snapshot, .putBack,
      .compare:
      60
    }
  }
}

extension Plan {
  /// Whether it compares the members' hashes itself, so that the final check need not.
  package var comparesHashes: Bool {
    stages.flatMap(\.hosts).flatMap(\.steps).contains { if case .etcd(.compare) = $0 { true } else { false } }
  }
}

/// A key that is put back from a snapshot, without its value, which is never part of a plan.
public struct SnapshotKey: Sendable, Codable, Hashable {
  /// The key.
  public var key: String
  /// How people know it: `configmaps shop/prices`, or the key.
  public var name: String
  /// The revision of its last change in the snapshot.
  public var revision: Int64
  /// The size of its value, in bytes.
  public var bytes: Int
  /// True: the object is written without the references to its owners. Nil: as it was.
  package var withoutOwners: Bool?

  package init(key: String, name: String, revision: Int64, bytes: Int, withoutOwners: Bool? = nil) {
    (self.key, self.name, self.revision, self.bytes, self.withoutOwners) = (key, name, revision, bytes, withoutOwners)
  }
}

/// Whether the members' hashes of the key-value store say that they hold the same.
///
/// Hashes are comparable only at equal revision, equal compact revision and equal etcd version (etcd#18274).
/// Otherwise they are "not comparable", which says nothing about the data.
public enum HashComparison: Sendable, Codable, Hashable {
  /// All members hold the same up to a revision.
  case equal(hash: UInt32, revision: Int64)
  /// Members hold different things up to the same revision, by host.
  case different(revision: Int64, hashes: [String: UInt32])
  /// The hashes cannot be compared, for this reason.
  case notComparable(String)

  /// Compares the hashes of an observation. Those that were given can differ, but are equal only if every host gave one.
  public init(_ observation: ClusterObservation) {
    let given = observation.members.compactMap { member in member.hash.map { (member, $0) } }
    guard given.count >= 2, let first = given.first else {
      let only = given.first.map { "only \($0.0.host) gave one" } ?? "no member gave one"
      self = .notComparable(observation.members.count == 1 ? "there is only one member" : only)
      return
    }
    let missing = observation.members.filter { $0.hash == nil }.map(\.host)
    let hashes = Dictionary(given.map { ($0.0.host, $0.1.hash) }, uniquingKeysWith: { first, _ in first })
    if let whole = given.first(where: { $0.1.compactRevision == nil }) {
      let version = whole.0.version.map { "etcd \($0)" } ?? "its etcd"
      self = .notComparable("\(whole.0.host) gave a hash of its database file: \(version) offers no other one this way")
    } else if let why = Self.difference(given, by: { $0.0.version }, called: "etcd version") {
      self = .notComparable(why)
    } else if let why = Self.difference(given, by: { $0.1.revision }, called: "revision") {
      self = .notComparable(why)
    } else if let why = Self.difference(given, by: { $0.1.compactRevision }, called: "compact revision") {
      self = .notComparable(why)
    } else if Set(hashes.values).count > 1 {
      self = .different(revision: first.1.revision, hashes: hashes)
    } else if !missing.isEmpty {
      self = .notComparable("\(missing.joined(separator: ", ")) gave none")
    } else {
      self = .equal(hash: first.1.hash, revision: first.1.revision)
    }
  }

  private static func difference<Value: Hashable>(
    _ given: [(MemberObservation, EtcdHash)], by value: ((MemberObservation, EtcdHash)) -> Value?, called name: String
  ) -> String? {
    if let unknown = given.first(where: { value($0) == nil }) { return "\(unknown.0.host)'s \(name) is not known" }
    guard Set(given.map { value($0) }).count > 1 else { return nil }
    let each = given.map { pair in value(pair).map { "\(pair.0.host) \($0)" } ?? pair.0.host }
    return "the members differ in \(name): \(each.joined(separator: ", "))"
  }
}

extension ClusterObservation {
  /// The hosts whose members differ from a majority of all voters; empty if there is no such majority.
  var oddMembers: [String] {
    guard case .different(_, let hashes) = HashComparison(self) else { return [] }
    let quorum = ClusterFacts.quorum(of: max(ClusterFacts(self).voters.count, hashes.count))
    guard let common = hashes.values.first(where: { hash in hashes.values.count { $0 == hash } >= quorum }) else {
      return []
    }
    return hashes.filter { $0.value != common }.keys.sorted()
  }

  /// The error that members hold different data; nil if that is not known.
  package var hashesDiffer: Finding? {
    guard case .different(let revision, let hashes) = HashComparison(self) else { return nil }
    let odd = oddMembers
    let fix =
      switch odd.count {
      case 0:
        "no majority shows which data is right. Start members that are only stopped, and check again. Otherwise save "
          + "each member's data (quorate snapshot save NAME.db --from NAME), and compare it "
          + "(quorate snapshot diff FILE FILE). Then rebuild the wrong member (quorate member rebuild NAME), or restore "
          + "the right file (quorate restore FILE)"
      case 1: "quorate member rebuild \(odd[0]) gives it the others' data, and keeps its own in another folder"
      // While one is rebuilt, another could lead.
      default: "quorate member remove \(odd.joined(separator: " ")), which keeps their data; then add them again"
      }
    let each = hashes.sorted { $0.key < $1.key }.map { "\($0.key) \(String($0.value, radix: 16))" }
    let named = "\(odd.joined(separator: " and ")) \(odd.count == 1 ? "differs" : "differ") from the majority: "
    return Finding(
      .error, code: "etcd.hashes-differ", what: "the members' hashes differ at revision \(revision)",
      why: (odd.isEmpty ? "" : named) + each.joined(separator: ", "), fix: fix)
  }
}

/// Whether the cluster keeps its quorum while members come and go, counted and explained change by change.
extension Membership {
  /// What to try if too few members serve for one to be taken out or added.
  static let lostQuorumFix =
    "start the other members (quorate apply does that, quorate health says why one does not start); if their data is "
    + "damaged or gone too, restore the cluster from a snapshot or from one member: quorate restore --help"

  /// The voters of a moment.
  private struct Voters {
    /// All, and those that serve: members by their ids, new ones by their hosts.
    var all: Set<String>
    var serving: Set<String>

    mutating func remove(_ id: String) {
      all.remove(id)
      serving.remove(id)
    }

    mutating func add(_ id: String) {
      all.insert(id)
      serving.insert(id)
    }

    var haveQuorum: Bool { !all.isEmpty && serving.count >= ClusterFacts.quorum(of: all.count) }

    /// What may still fail: `If one fails, the cluster is down.`
    var outlook: String {
      let spare = serving.count - ClusterFacts.quorum(of: all.count)
      let silent = all.count - serving.count
      let gap =
        silent == 0 ? "" : " \(silent.inWords.capitalizedFirst) of them \(silent == 1 ? "does" : "do") not serve."
      switch spare {
      case 0 where all.count == 1: return "\(gap) If it fails, the cluster is down."
      case ...0: return "\(gap) If \(silent == 0 ? "one" : "another one") fails, the cluster is down."
      default: return "\(gap) \(spare.inWords.capitalizedFirst) may fail."
      }
    }
  }

  /// Counts, change by change.
  mutating func judge(_ facts: ClusterFacts) {
    guard !removing.isEmpty || !joining.isEmpty || !leaving.isEmpty else { return }
    let serving = facts.voters.filter { facts.serves($0, apartFromAlarms: !curedAlarms.isEmpty) }.map(\.id)
    guard !serving.isEmpty else {
      findings.append(
        Finding(
          .error, code: .etcdQuorumLost, what: "the cluster has lost its quorum: no member can be added or removed",
          why: "of \(Self.count(facts.voters.count)), \(ClusterFacts.quorum(of: facts.voters.count)) must serve, and "
            + "none reports that it does",
          fix: "start the members that still have their data; if too many have lost theirs, restore the cluster from a "
            + "snapshot or from a member whose data is left: quorate restore --help"))
      return
    }
    var voters = Voters(
      all: Set(facts.voters.map(\.id.description)), serving: Set(serving.map(\.description)))
    for removal in removing { take(removal, from: &voters) }
    for host in joining {
      if let removal = host.replaces { take(removal, from: &voters) }
      voters.add("new \(host.host)")
      findings.append(
        Finding(
          .note, code: "members.arithmetic",
          what: "After adding \(host.host), there are \(voters.all.count.inWords) voters.\(voters.outlook)"))
    }
    for removal in leaving { take(removal, from: &voters) }
  }

  private mutating func take(_ removal: Removal, from voters: inout Voters) {
    guard voters.all.contains(removal.member.id.description) else { return }
    voters.remove(removal.member.id.description)
    let label = removal.member.label
    let left = voters.all.count
    guard voters.haveQuorum else {
      findings.append(
        Finding(
          .error, code: "members.quorum", host: removal.host.name,
          what:
            "\(label) cannot be \(removal.reason == .rebuilt ? "rebuilt" : "removed") now: without it the cluster is down",
          why: left == 0
            ? "it is the only voter"
            : "of the \(Self.count(left)) that \(left == 1 ? "is" : "are") left, \(voters.serving.count) "
              + "\(voters.serving.count == 1 ? "serves" : "serve"), and the quorum is \(ClusterFacts.quorum(of: left))",
          fix: removal.fix(isLast: left == 0)))
      return
    }
    findings.append(
      Finding(
        .note, code: "members.arithmetic",
        what: "After removing \(label), \(left.inWords) \(left == 1 ? "voter is" : "voters are") left.\(voters.outlook)"
      ))
  }

  private static func count(_ voters: Int) -> String { voters == 1 ? "1 voter" : "\(voters) voters" }
}

extension Membership.Removal {
  /// What to do if the cluster needs this member for its quorum.
  fileprivate func fix(isLast: Bool) -> String {
    switch reason {
    case .rebuilt, .dataLost:
      return Membership.lostQuorumFix
    case .notConfigured, .neverStarted:
      return isLast
        ? "the last member cannot be removed: to remove etcd from its host, use quorate reset"
        : "bring back the members that are down, or add others first; a host that is not in the configuration is "
          + "contacted at its member's address, with the login of the others: if it needs another login, put it back "
          + "into the configuration"
    }
  }
}

extension Int {
  /// `one` to `nine`, and digits.
  fileprivate var inWords: String {
    let words = ["one", "two", "three", "four", "five", "six", "seven", "eight", "nine"]
    return words.indices.contains(self - 1) ? words[self - 1] : "\(self)"
  }
}

extension String {
  fileprivate var capitalizedFirst: String { prefix(1).uppercased() + dropFirst() }
}

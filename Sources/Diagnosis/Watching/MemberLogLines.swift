internal import QuorateCore

/// What the end of a member's log says. Lines are counted, and never shown: they may quote keys.
struct MemberLogLines: Sendable {
  /// What etcd warns of, in the words of 3.4 to 3.7.
  enum Warning: CaseIterable {
    case slowSync, slowRequest, lateHeartbeat, slowRead, droppedMessage, clockDrift, badCertificate

    fileprivate var phrases: [String] {
      switch self {
      case .slowSync: ["slow fdatasync", "sync duration of"]
      case .slowRequest: ["took too long"]
      case .lateHeartbeat: ["failed to send out heartbeat on time"]
      case .slowRead: ["waiting for ReadIndex response", "waiting for read index response"]
      case .droppedMessage: ["dropped internal Raft message", "buffer is full"]
      case .clockDrift: ["high clock drift", "clock difference against peer"]
      case .badCertificate: ["x509: ", "tls: bad certificate", "does not match any of DNSNames"]
      }
    }

    var text: String {
      switch self {
      case .slowSync: "a sync took more than a second"
      case .slowRequest: "a request took too long"
      case .lateHeartbeat: "a heartbeat was sent late"
      case .slowRead: "a read waited too long for the leader"
      case .droppedMessage: "a message to another member was dropped"
      case .clockDrift: "another member's clock is off"
      case .badCertificate: "a certificate was refused"
      }
    }
  }

  /// A term that got a leader.
  struct Election: Sendable, Hashable {
    var term: Int
    var time: Instant
    /// The leader's member id.
    var leader: EtcdID?
  }

  private static let leaderPhrases = ["elected leader", "changed leader"]
  private static let transferPhrase = "received MsgTimeoutNow"

  /// The phrases of warnings, and those of elections, as extended regular expressions.
  static let patterns = [Warning.allCases.flatMap(\.phrases), leaderPhrases + [transferPhrase]].map {
    $0.joined(separator: "|")
  }

  var warnings: [(warning: Warning, time: Instant)] = []
  var elections: [Election] = []
  /// The terms that began because a leader handed over.
  var transferTerms: Set<Int> = []

  /// Reads the lines of `watch.sh log`; nil if the log could not be read.
  init?(_ lines: [Substring]?) {
    guard let lines, lines.contains("readable") else { return nil }
    let zone = lines.first?.words.last ?? "Z"
    for line in lines where line.hasPrefix("line ") {
      guard let time = Self.time(of: line.dropFirst(5), zone: zone) else { continue }
      func has(_ phrase: String) -> Bool { line.utf8.firstRange(of: phrase.utf8) != nil }
      if let warning = Warning.allCases.first(where: { $0.phrases.contains(where: has) }) {
        warnings.append((warning, time))
      } else if let match = line.firstMatch(of: /(?:elected leader|changed leader from \w+ to) (\w+) at term (\d+)/) {
        elections.append(Election(term: Int(match.2) ?? 0, time: time, leader: EtcdID(hexadecimal: String(match.1))))
      } else if let term = line.firstMatch(of: /\[term (\d+)\] received MsgTimeoutNow/).flatMap({ Int($0.1) }) {
        transferTerms.insert(term &+ 1)
      }
    }
  }

  /// The first time in a line: the journal's seconds since 1970, or a date. One without a zone is the host's local time.
  private static func time(of line: Substring, zone: Substring) -> Instant? {
    if let seconds = Int64(line.prefix { $0 != "." }), (1..<1 << 40).contains(seconds) {
      return Instant(secondsSinceEpoch: seconds)
    }
    guard
      let match = line.prefix(80).firstMatch(
        of: /(\d{4})[-\/](\d\d)[-\/](\d\d)[T ](\d\d:\d\d:\d\d)(?:\.\d+)?(Z|[+-]\d\d:?\d\d)?/),
      let time = Instant("\(match.1)-\(match.2)-\(match.3)T\(match.4)Z")
    else { return nil }
    let offset = Int64((match.5 ?? zone).filter { $0 != ":" }.prefix(5)) ?? 0
    return time.advanced(bySeconds: -(offset / 100 * 3600 + offset % 100 * 60))
  }
}

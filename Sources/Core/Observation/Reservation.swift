internal import FoundationEssentials

/// A verb's note on the hosts that it has begun work which may take several runs. Until it removes the note, the cluster is
/// not what the configuration describes, on purpose, and another verb must not "repair" that.
struct Reservation: Sendable, Codable, Hashable {
  /// The verb's goal, by name.
  var goal: String
  /// When it began, as RFC 3339 writes it.
  var since: String
  /// How to finish the work or undo it. The verb says so itself, since the reader may be a version without it.
  var fix: String

  var json: [UInt8] { get throws { try RecordText.json(self) } }

  /// What is said about it to anybody else.
  func finding(_ severity: Finding.Severity) -> Finding {
    Finding(
      severity, code: "run.reserved", what: HostWords.printable("`\(goal)` has begun, and is not finished"),
      why: HostWords.printable("the hosts are reserved for it since \(since); another change could break the cluster"),
      fix: HostWords.printable(fix))
  }

  /// The findings of a look. Members and API servers differ from the configuration on purpose, so advice to mend that would
  /// do harm.
  func advising(_ findings: [Finding]) -> [Finding] {
    findings.map { finding in
      var finding = finding
      switch finding.subject {
      case .connection, .host, .etcd(.alarm), .alarmCause: break
      default: if !finding.fix.isEmpty { finding.fix = HostWords.printable(fix) }
      }
      return finding
    }
  }

  /// Refuses the plan of another verb, unless it only makes calls to etcd that leave the members as they are: an alarm must
  /// be cleared before any work can go on.
  func protect(from plan: inout Plan) {
    let isOnlyCalls = plan.stages.allSatisfy { stage in
      !stage.rules.contains(.changesMembers)
        && stage.hosts.flatMap(\.steps).allSatisfy { if case .etcd = $0 { true } else { $0.awaitsHealth } }
    }
    guard plan.goal.rawValue != goal, plan.isEmpty || !isOnlyCalls else { return }
    (plan.stages, plan.findings, plan.alreadyRight) = ([], [finding(.error)], [:])
  }
}

extension Reservation {
  /// The first one on these hosts; nil if none has one. A file that cannot be read counts.
  init?(on hosts: [HostSpec], _ observed: [String: ObservedHost]) {
    let files = hosts.compactMap { host in
      observed[host.name].map { (host: host, seen: $0.answers.file(host.layout.reservation)) }
    }.filter { $0.seen.kind != .absent }
    guard let first = files.first?.host else { return nil }
    let read = files.compactMap { $0.seen.content.flatMap { try? JSONDecoder().decode(Self.self, from: Data($0)) } }
    self =
      read.first
      ?? Reservation(
        goal: "an unknown command", since: "an unknown time",
        fix: "\(first.layout.reservation) on \(first.name) cannot be read: find out who wrote it, and finish that work")
  }
}

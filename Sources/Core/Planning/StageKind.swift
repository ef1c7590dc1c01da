/// What people read of a stage.
public struct StageWords: Sendable, Codable, Hashable {
  /// Its heading: `Take a snapshot first`.
  public var title: String
  /// What a host's line says when its part is done: `updated, healthy`.
  public var done: String
  /// What the line of a control-plane node says, if it differs from the members' line; nil: the same.
  public var doneOnNode: String?

  /// Makes words.
  public init(title: String, done: String, doneOnNode: String? = nil) {
    self.title = title
    self.done = done
    self.doneOnNode = doneOnNode
  }
}

/// A rule that applies while a stage is carried out, whichever verb it belongs to.
public enum StageRule: String, Sendable, Codable, Hashable {
  /// Members come or go by it.
  case changesMembers
  /// It starts members that have no data yet.
  case startsEmptyMembers
  /// Members are started with other data than they had.
  case exchangesData
  /// Members run all through it, but for the moment in which it restarts one itself: one that goes down is started again.
  case keepsMembersRunning
  /// It replaces pairs of key and certificate that running members use: their staged copies stay until the members show the
  /// new ones.
  case replacesPairsInUse
  /// If it runs on all hosts at once, no member may be serving.
  case togetherOnlyWhileDown
  /// The first host begins a moment before the others.
  case firstGoesAhead
  /// It founds the cluster, so its members get their ids in it. Each is asked for them before its record is written.
  case asksMembersForIDs
  /// It can do nothing without its certificates, and what comes before it is done for it alone: the issuer is asked first.
  case asksIssuerFirst
  /// It must not wait for an issuer, nor must what follows it ask one before.
  case waitsForNoIssuer
  /// What fails on one host and harms no member leaves the others their turn.
  case goesOnAfterFailure
  /// Its large files come from the run's supply of programs, and are staged beside their places.
  case bringsPrograms
  /// Its files only decide how a member starts the next time. So a turn that restarts nothing leaves the members as they
  /// were.
  case changesOnlyNextStart
}

/// What stages of one id are, in whatever plan they stand.
struct StageKind: Sendable, Hashable {
  let id: Stage.ID
  let words: StageWords
  let rules: [StageRule]
  /// Whether it writes files on hosts: what a run left there when it was cut off is looked for.
  let writesFiles: Bool

  init(
    _ id: Stage.ID, _ title: String, done: String, onNode: String? = nil, writesFiles: Bool = true,
    _ rules: StageRule...
  ) {
    self.id = id
    words = StageWords(title: title, done: done, doneOnNode: onNode)
    self.rules = rules
    self.writesFiles = writesFiles
  }

  /// Those of all verbs, and the one that may come before a verb's own.
  static let known: [StageKind] = (Operations.all.flatMap { $0.stages } + [.installing]).reduce(into: []) {
    kinds, kind in
    if !kinds.contains(kind) { kinds.append(kind) }
  }

  private static let byID = Dictionary(known.map { ($0.id, $0) }) { first, _ in first }

  /// That of a stage; of a user's command, one with its name.
  static func of(_ id: Stage.ID) -> StageKind {
    if case .command(let name) = id { return StageKind(id, "Run the command \(name)", done: "succeeded") }
    return byID[id] ?? StageKind(id, id.rawValue, done: "done")
  }
}

/// The kinds that plans of several verbs have.
extension StageKind {
  static let resuming = StageKind(.resuming, "Finish what an interrupted run left", done: "finished")
  static let snapshot = StageKind(.snapshot, "Take a snapshot first", done: "snapshot taken")
  static let service = StageKind(.service, "Set up the service that runs the members", done: "service set up")
  static let files = StageKind(.files, "Certificates and configuration", done: "files in place", .asksIssuerFirst)
  static let starting = StageKind(
    .starting, "Start the members that are down, together", done: "started, healthy", .waitsForNoIssuer)
  static let renewal = StageKind(
    .renewal, "Renew certificates", done: "renewed", .replacesPairsInUse, .keepsMembersRunning, .goesOnAfterFailure)
  static let update = StageKind(
    .update, "Update, one member at a time", done: "updated, healthy", .replacesPairsInUse, .togetherOnlyWhileDown)
}

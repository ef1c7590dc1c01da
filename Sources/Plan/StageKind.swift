/// A stage's text for display.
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
  /// A failure on one host that harms no member does not stop the others.
  case goesOnAfterFailure
  /// Its large files come from the run's supply of programs, and are staged beside their places.
  case bringsPrograms
  /// Its files only decide how a member starts the next time. So a turn that restarts nothing leaves the members as they
  /// were.
  case changesOnlyNextStart
}

/// The text and rules of all stages with one id.
package struct StageKind: Sendable, Hashable {
  package let id: Stage.ID
  package let words: StageWords
  package let rules: [StageRule]
  /// Whether it writes files on hosts: what a run left there when it was cut off is looked for.
  package let writesFiles: Bool

  package init(
    _ id: Stage.ID, _ title: String, done: String, onNode: String? = nil, writesFiles: Bool = true,
    _ rules: StageRule...
  ) {
    self.id = id
    words = StageWords(title: title, done: done, doneOnNode: onNode)
    self.rules = rules
    self.writesFiles = writesFiles
  }

  /// The kind of a stage. That of a user's command has the command's name.
  package static func of(_ id: Stage.ID) -> StageKind {
    if case .command(let name) = id { return StageKind(id, "Run the command \(name)", done: "succeeded") }
    return byID[id] ?? StageKind(id, id.rawValue, done: "done")
  }

  private static let byID = Dictionary(known.map { ($0.id, $0) }) { first, _ in first }

  /// The stages of all goals.
  package static let known = [
    // After an interruption, the next run looks at what is installed, and does not resume staged files.
    StageKind(.installing, "Install what the hosts need", done: "installed", writesFiles: false, .bringsPrograms),
    StageKind(.resuming, "Finish what an interrupted run left", done: "finished"),
    StageKind(.snapshot, "Take a snapshot first", done: "snapshot taken"),
    StageKind(.service, "Set up the service that runs the members", done: "service set up"),
    StageKind(.files, "Certificates and configuration", done: "files in place", .asksIssuerFirst),
    StageKind(
      .founding, "Create the cluster, all members together", done: "healthy", .startsEmptyMembers, .firstGoesAhead,
      .asksMembersForIDs),
    StageKind(.hardening, "Harden, one member at a time", done: "hardened, healthy", .changesOnlyNextStart),
    StageKind(.starting, "Start the members that are down, together", done: "started, healthy", .waitsForNoIssuer),
    StageKind(
      .update, "Update, one member at a time", done: "updated, healthy", .replacesPairsInUse, .togetherOnlyWhileDown),
    StageKind(
      .renewal, "Renew certificates", done: "renewed", .replacesPairsInUse, .keepsMembersRunning, .goesOnAfterFailure),
    StageKind(.controlPlane, "Bring the control plane in step", done: "in step", writesFiles: false),
    StageKind(.reconnecting, "Connect the control plane again", done: "in step", writesFiles: false),

    StageKind(.removing, "Remove members that are down", done: "removed", .changesMembers),
    StageKind(
      .joining, "Add members, one at a time", done: "joined, with a vote", .changesMembers, .startsEmptyMembers,
      .asksIssuerFirst),
    StageKind(.leaving, "Remove members, one at a time", done: "removed", .changesMembers),
    StageKind(.pausing, "Stop a member for work on its host", done: "stopped"),
    StageKind(.owed, "Run the commands that an earlier run did not get to", done: "succeeded", writesFiles: false),
    StageKind(.startingOver, "Start over", done: "ready", writesFiles: false),
    StageKind(.rolling, "Work on the hosts, one at a time", done: "done", writesFiles: false),
    StageKind(.rolled, "Clean up after the roll", done: "cleaned up", writesFiles: false),
    StageKind(.saving, "Save what kubeadm wrote, and reserve the hosts", done: "saved", writesFiles: false),
    StageKind(.rescuing, "Restart the stacked member alone", done: "serves alone", writesFiles: false, .changesMembers),
    StageKind(.tidying, "Set old data aside, and remove old keys", done: "cleaned up", writesFiles: false),
    StageKind(.closing, "Release the hosts", done: "released", writesFiles: false),
    StageKind(.leader, "Move the leader", done: "leadership transferred"),
    StageKind(.reset, "Remove etcd from the hosts", done: "removed"),

    StageKind(
      .trustBoth, "Trust both CAs, one member at a time", done: "trusts both, healthy", onNode: "trusts both",
      .keepsMembersRunning),
    StageKind(
      .reissue, "Reissue every certificate", done: "reissued, and in use", .replacesPairsInUse, .keepsMembersRunning),
    StageKind(
      .trustNew, "Trust only the new CA, one member at a time", done: "trusts the new CA, healthy",
      onNode: "trusts the new CA", .keepsMembersRunning),
    StageKind(
      .trustOld, "Trust only the old CA, one member at a time", done: "trusts the old CA, healthy",
      onNode: "trusts the old CA", .keepsMembersRunning),
    StageKind(.forgetOld, "Clean up after the rotation", done: "cleaned up", .keepsMembersRunning),

    StageKind(.compacting, "Drop the history", done: "history dropped"),
    StageKind(.defragmenting, "Give back unused space, one member at a time", done: "defragmented"),
    StageKind(.disarming, "Disarm alarms", done: "alarms disarmed"),

    StageKind(.preparing, "Restore the snapshot next to the data", done: "restored next to the data"),
    StageKind(.stopping, "Stop all members", done: "stopped", onNode: "control plane is stopping"),
    StageKind(
      .restoring, "Swap in the restored data, and start all members together", done: "restored, healthy", .exchangesData
    ),
    StageKind(.finishing, "Compare the members, and clean up", done: "cleaned up"),
    StageKind(
      .undoing, "Put the old data back", done: "old data is back", onNode: "control plane is starting again",
      .exchangesData),
    StageKind(.objects, "Put objects back", done: "objects are back", writesFiles: false),
  ]
}

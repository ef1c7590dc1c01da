/// Something that happened in a run, for reporters and the journal. No event contains a secret.
public enum RunEvent: Sendable, Codable, Hashable {
  /// The survey begins.
  case surveyStarted(hosts: [String])
  /// A host answered the survey, after so many seconds.
  case surveyed(host: String, seconds: Double)
  /// A host could not be surveyed.
  case surveyFailed(host: String, why: String)
  /// The locks of all hosts are held.
  case locked(seconds: Double)
  /// A stage begins.
  case stageStarted(Stage.ID)
  /// Keys were made and certificates issued.
  case certificatesIssued(count: Int, seconds: Double)
  /// A certificate is not issued yet: who or what is awaited.
  case certificatePending(host: String, role: CertificateRole, awaiting: String)
  /// A host's steps of a stage begin.
  case hostStarted(Stage.ID, host: String)
  /// A host's steps of a stage are done.
  case hostFinished(Stage.ID, host: String, steps: Int, seconds: Double)
  /// A host's steps of a stage failed.
  case hostFailed(Stage.ID, host: String, why: String)
  /// The gate before a member was asked.
  case gate(host: String, isOpen: Bool, reasons: [String])
  /// A user's command succeeded; the end of what it wrote, at most 64 KiB.
  case commandOutput(Stage.ID, host: String, command: String, output: String)
  /// A stage has ended on all its hosts: `done`, `failed` or `interrupted`.
  case stageFinished(Stage.ID, seconds: Double, outcome: String)
  /// An archive of images goes to a host; `sent` of its `total` bytes so far.
  case imagesSent(host: String, sent: Int, total: Int)
  /// A host has the images.
  case imagesLoaded(host: String, seconds: Double)
  /// Programs that a host lacks go there; `sent` of their `total` bytes so far.
  case programsSent(host: String, sent: Int, total: Int)
  /// The user asked for a stop; the run ends after the current steps.
  case stopRequested
  /// A change was made in etcd itself, from this machine, with a description.
  case etcdChanged(Stage.ID, host: String, what: String, seconds: Double)
  /// A learner has so much of the leader's log: raft entries.
  case catchingUp(host: String, applied: UInt64, of: UInt64)
  /// The leader could not be moved away before its host's turn; the others will elect one.
  case leaderStays(Stage.ID, host: String, why: String)
  /// A snapshot comes from a host's member; `received` of its `total` bytes so far.
  case snapshotReceived(host: String, received: Int64, total: Int64)
  /// A host's steps failed, and their rollback begins.
  case takingBack(Stage.ID, host: String, why: String)
  /// The last host of a stage that could be rolled back so far.
  case lastMember(Stage.ID, host: String)
  /// A snapshot is on a host, to be restored.
  case snapshotSent(host: String, bytes: Int64, seconds: Double)
  /// A snapshot was taken of a host's member, checked, and kept in a file of this machine; or a copy of it in the store of the
  /// configuration, whose address is the path then.
  case snapshotKept(host: String, path: String, revision: Int64, sha256: String)
}

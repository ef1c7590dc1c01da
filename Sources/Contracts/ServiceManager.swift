/// Says what makes a host run its etcd member: files, owner, commands. It performs nothing.
///
/// **Who calls it.** The planner's preparation, on the operator's machine: ``probes(for:)`` before a survey,
/// ``service(for:answers:)`` after it, with what the host answered.
///
/// **How often.** ``probes(for:)`` once a member and survey; the token is not known then, and the phase is
/// ``MemberPhase/founding`` whatever the cluster's is. ``service(for:answers:)`` once a member and plan, with the phase
/// that the hosts' records show: one reply serves founding and hardening. A command surveys and plans at least once;
/// `apply` does it again at the end, to see that nothing is left to do, also when it carries out a saved plan.
///
/// **Idempotence.** Both calls are pure: equal arguments, equal replies, no clock, no file, no network. The commands in
/// a reply must each be safe to repeat: after a crash the next run begins with a new survey, and does again whatever
/// ``ServiceReply/needsActivation``, ``ServiceReply/needsStart`` and ``ServiceReply/needsRestart`` say.
///
/// **Order.** When a cluster first starts, ``ServiceReply/files`` and ``ServiceReply/activation`` come while
/// certificates are still being issued, before there is any manifest, and ``ServiceReply/start`` comes after the
/// manifest. In an existing cluster, all steps of a host are one program, behind the gate. A command with an exit
/// status other than 0 ends that program. Its output is what the user gets to read, so it should be a sentence.
///
/// **Cancellation.** Nothing to undo; a call that is cancelled may simply return.
///
/// **Errors.** A host that is not fit is a ``Finding`` in the reply, so that all of them are reported together. A
/// thrown ``PluginError`` means that the plugin itself cannot continue and ends the command. Nothing is retried.
public protocol ServiceManager: Sendable {
  /// What it must know about a host to say what the host needs, including every file that it may want to write. A file
  /// that is left out here costs one more command on each host.
  func probes(for member: MemberContext) async throws(PluginError) -> [Probe]

  /// The desired state of the host's service, given the answers to its probes.
  func service(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ServiceReply
}

/// What a host needs to run its member.
public struct ServiceReply: Sendable, Codable, Hashable {
  /// Files that must exist before the service is started or restarted: units, drop-ins, scripts.
  public var files: [DesiredFile]
  /// Other folders that must exist, such as empty ones; the folders of ``files`` are created anyway. Each must be among
  /// the probes, as a file.
  public var folders: [DesiredFolder] = []
  /// Commands that make the host notice changed service files (`daemon-reload`, restart of the kubelet). They
  /// run when a file in ``files`` changed, or when ``needsActivation``.
  public var activation: [HostCommand]
  /// Whether ``activation`` is needed although every file is right: the service is not running, or runs
  /// something else than its files say.
  public var needsActivation: Bool
  /// How to start a member whose manifest is in place, or that ``stop`` has stopped. If the manifest itself starts
  /// the member, this puts back a manifest that ``stop`` took away, and does nothing if there is one.
  public var start: [HostCommand]
  /// Whether ``start`` is needed although every file is right: the member is not running.
  public var needsStart: Bool
  /// How to make a running member pick up a changed manifest; empty if writing the manifest is enough.
  public var restart: [HostCommand]
  /// Whether ``restart`` is needed even though every file is right: the member runs something other than its manifest
  /// says, as after a crash between writing the manifest and the restart. It interrupts a running member, so the gate
  /// comes first.
  public var needsRestart: Bool
  /// A command that prints an id for each instance of the member that runs on the host, one per line. A changed
  /// manifest makes a new instance; a restart is complete when one answers and none of the old ones is left. Nil: a
  /// restart is detected by the start time of the process that answers.
  public var instance: HostCommand?
  /// How to find out why the member does not start or does not serve; nil: errors refer the user to the host's logs.
  public var diagnosis: MemberDiagnosis?
  /// How to restart a member whose manifest did not change (a new CA, a new image with the same name). Idempotent, like
  /// every command here.
  public var restartUnchanged: [HostCommand]
  /// Whether a changed `initial-cluster-state` reaches the member only through ``restart``. False if the next start
  /// reads the state from the file anyway, and writing the manifest restarts nothing.
  public var hardeningRestarts: Bool
  /// How to stop a member so that it stays stopped until ``start``, and so that its data can be worked on after the
  /// last command: no process has the data open then, and nothing opens it again. It ends only what this service
  /// manager runs. If something else runs a member on that data, it fails and says so. Safe to repeat, even if
  /// nothing runs or nothing was ever installed.
  public var stop: [HostCommand]
  /// Files other than ``files`` that the member leaves in Quorate's own folders (logs, state, what ``stop`` moved
  /// aside). They are deleted when etcd is removed from the host.
  public var traces: [String]
  /// How to clean up after the member was stopped and its files were deleted (`daemon-reload`, restart of the kubelet).
  /// Idempotent.
  public var retirement: [HostCommand]
  /// Who owns what Quorate writes on this host.
  public var owner: FileOwner
  /// The container images that a member needs in addition to those in the manifest (a pod's sandbox).
  public var images: [String]
  /// What the host needs to run its member, and whether it has it. Quorate installs what is missing if the user allows
  /// it (``HostNeed``). Empty: nothing can be installed, and ``findings`` say what is missing.
  public var needs: [HostNeed] = []
  /// Where the container runtime of the member listens, `unix:///run/containerd/containerd.sock`: images are looked
  /// for and loaded there. Nil: no container runs, or it is not known, and the usual sockets are tried.
  public var runtimeEndpoint: String?
  /// The user that the member runs as, if that is not ``owner``: its data folder belongs to that user, and so do the
  /// keys and certificates that etcd itself reads (``CertificateRole/isMembers``). Nothing else does, least of all
  /// the CA's key.
  public var memberOwner: FileOwner?
  /// Whether ``activation`` creates ``memberOwner``, a user that does not exist yet. That user's files are written
  /// afterwards.
  public var makesMemberOwner: Bool
  /// How to stop a watchdog, such as a kubelet's liveness probe, from ending a busy member; nil: there is none.
  public var watchPause: WatchPause?
  /// What was found: a host that is not suitable, or something worth knowing. Faults of the member itself (it does
  /// not run, or does not stay up) have a code that begins with `member.`: `quorate status` shows them too.
  public var findings: [Finding]

  /// Creates a reply.
  public init(
    files: [DesiredFile] = [], activation: [HostCommand] = [], needsActivation: Bool = false,
    start: [HostCommand] = [], needsStart: Bool = false, restart: [HostCommand] = [], needsRestart: Bool = false,
    instance: HostCommand? = nil, diagnosis: MemberDiagnosis? = nil, restartUnchanged: [HostCommand] = [],
    hardeningRestarts: Bool = true,
    stop: [HostCommand] = [], traces: [String] = [], retirement: [HostCommand] = [], owner: FileOwner = .root,
    memberOwner: FileOwner? = nil, makesMemberOwner: Bool = false, images: [String] = [],
    findings: [Finding] = []
  ) {
    self.files = files
    self.activation = activation
    self.needsActivation = needsActivation
    self.start = start
    self.needsStart = needsStart
    self.restart = restart
    self.needsRestart = needsRestart
    self.instance = instance
    self.diagnosis = diagnosis
    self.restartUnchanged = restartUnchanged
    self.hardeningRestarts = hardeningRestarts
    self.stop = stop
    self.traces = traces
    self.retirement = retirement
    self.owner = owner
    self.memberOwner = memberOwner
    self.makesMemberOwner = makesMemberOwner
    self.images = images
    self.findings = findings
  }
}

/// How to pause a watchdog that kills an unresponsive member (a kubelet's liveness probe) while the member defragments
/// its database.
public struct WatchPause: Sendable, Codable, Hashable {
  /// Pauses it; the member keeps running. If the run ends before ``end``, the host resumes it by itself within twenty
  /// minutes.
  public var begin: [HostCommand]
  /// Resumes it. Idempotent, and safe if nothing was paused.
  public var end: [HostCommand]

  /// Creates a value.
  public init(begin: [HostCommand], end: [HostCommand]) {
    self.begin = begin
    self.end = end
  }
}

extension ServiceReply {
  /// Who owns a certificate and its key.
  package func owner(of role: CertificateRole) -> FileOwner { role.isMembers ? memberOwner ?? owner : owner }
}

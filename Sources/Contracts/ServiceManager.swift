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
/// thrown ``PluginError`` means that the plugin itself cannot go on and ends the command. A file that is wanted and was
/// not among the probes ends it too. Nothing is retried.
public protocol ServiceManager: Sendable {
  /// What it must know about a host to say what the host needs, including every file that it may want to write.
  func probes(for member: MemberContext) async throws(PluginError) -> [Probe]

  /// The desired state of the host's service, given the answers to its probes.
  func service(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ServiceReply
}

/// What a host needs so that its member runs.
public struct ServiceReply: Sendable, Codable, Hashable {
  /// Files to be there before the service is (re)started: units, drop-ins, scripts.
  public var files: [DesiredFile]
  /// Folders to be there too, empty ones for example; those of ``files`` are made anyway. Each is among the probes, as a file.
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
  /// How a running member is made to take a changed manifest; empty if writing the manifest is enough.
  public var restart: [HostCommand]
  /// Whether ``restart`` is needed even though every file is right: the member runs something other than its manifest
  /// says, as after a crash between writing the manifest and the restart. It interrupts a running member, so the gate
  /// comes first.
  public var needsRestart: Bool
  /// A command that prints what tells one instance of the member from another, a line for each that runs on the host, and
  /// nothing if none does. Another manifest makes another instance; the wait for a restart ends when one answers and
  /// none of those before is left. Nil: a restart is one of the process that answers, and its start time tells.
  public var instance: HostCommand?
  /// How to find out why the member does not start or does not serve; nil: errors refer the user to the host's logs.
  public var diagnosis: MemberDiagnosis?
  /// How a running member is restarted although its manifest did not change (another CA, another image of the same
  /// name). Safe to repeat, like every command here.
  public var restartUnchanged: [HostCommand]
  /// Whether a changed `initial-cluster-state` reaches the member only through ``restart``. False if the next start
  /// reads the state from the file anyway, and writing the manifest restarts nothing.
  public var hardeningRestarts: Bool
  /// How to stop a member so that it stays stopped until ``start``, and so that its data can be worked on after the
  /// last command: no process has the data open then, and nothing opens it again. It ends only what this service
  /// manager runs. If something else runs a member on that data, it fails and says so. Safe to repeat, even if
  /// nothing runs or nothing was ever installed.
  public var stop: [HostCommand]
  /// Files besides ``files`` that running the member leaves in places of Quorate's own (logs, notes, what ``stop`` put
  /// aside): they go when etcd is taken off the host.
  public var traces: [String]
  /// How the host is made to do without, once the member was stopped and its files are gone (`daemon-reload`, restart of the
  /// kubelet). Safe to repeat.
  public var retirement: [HostCommand]
  /// Who owns what Quorate writes on this host.
  public var owner: FileOwner
  /// The container images that running any member takes besides the manifest's own (the sandbox of a pod).
  public var images: [String]
  /// What the host must have so that its member runs, and whether it has it. Quorate brings what is missing, if the user allows
  /// it (``HostNeed``). Empty: nothing can be brought, and ``findings`` say what is missing.
  public var needs: [HostNeed] = []
  /// Where the container runtime of the member listens, `unix:///run/containerd/containerd.sock`: images are looked
  /// for and loaded there. Nil: no container runs, or it is not known, and the usual sockets are tried.
  public var runtimeEndpoint: String?
  /// The user that the member runs as, if that is not ``owner``: its data folder belongs to that user, and so do the
  /// keys and certificates that etcd itself reads (``CertificateRole/isMembers``). Nothing else does, least of all
  /// the CA's key.
  public var memberOwner: FileOwner?
  /// Whether ``activation`` makes ``memberOwner``, who does not exist yet. Files of that owner are written after it.
  public var makesMemberOwner: Bool
  /// How to stop a watchdog, such as a kubelet's liveness probe, from ending a busy member; nil: there is none.
  public var watchPause: WatchPause?
  /// What was found: a host that is not suitable, or something worth knowing. Faults of the member itself (it does
  /// not run, or does not stay up) have a code that begins with `member.`: `quorate status` shows them too.
  public var findings: [Finding]

  /// Makes a reply.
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

/// How what watches over a member, and ends it when it does not answer for long (a kubelet, by the manifest's liveness
/// probe), is held off while the member defragments its database.
public struct WatchPause: Sendable, Codable, Hashable {
  /// Holds it off. The member runs on. If the run ends before ``end``, the host itself brings the watcher back after twenty
  /// minutes at the latest.
  public var begin: [HostCommand]
  /// Brings it back. Safe to repeat, and to run if nothing was stopped.
  public var end: [HostCommand]

  /// Makes a value.
  public init(begin: [HostCommand], end: [HostCommand]) {
    self.begin = begin
    self.end = end
  }
}

extension ServiceReply {
  /// Who owns a certificate and its key.
  package func owner(of role: CertificateRole) -> FileOwner { role.isMembers ? memberOwner ?? owner : owner }
}

public import QuorateContracts

extension ServiceReply: MessageValue {
  /// The JSON object. An absent field means none, false or empty. The fields are documented in ``ServiceReply``.
  public struct Body: Codable, Sendable {
    /// Files to be there before the service is (re)started: units, drop-ins, scripts.
    public var files: [FileBody]
    /// Other folders that must be there; the folders of `files` are made anyway.
    public var folders: [DesiredFolderBody]?
    /// Commands that make the host notice changed service files.
    public var activation: [CommandBody]?
    /// Whether `activation` is needed although every file is right.
    public var needsActivation: Bool?
    /// How a member is started, also after `stop`; absent: it starts as soon as its manifest is there.
    public var start: [CommandBody]?
    /// Whether `start` is needed although every file is right: the member is not running.
    public var needsStart: Bool?
    /// How a running member gets a changed manifest; absent: writing the manifest is enough.
    public var restart: [CommandBody]?
    /// Whether `restart` is needed although every file is right.
    public var needsRestart: Bool?
    /// A command that prints a different line for each running instance of the member; absent: Quorate goes by the
    /// start time of the process that answers.
    public var instance: CommandBody?
    /// Commands that print the last lines of the member's logs, etcd's own first; absent: none. They only look.
    public var logs: [CommandBody]?
    /// A command that prints why the member cannot start, and nothing while it still may; absent: Quorate waits until
    /// the time for a start is up.
    public var startFailure: CommandBody?
    /// How a running member is restarted although its manifest did not change.
    public var restartUnchanged: [CommandBody]?
    /// Whether a changed `initial-cluster-state` reaches the member only by `restart`; absent: true. False only if writing the manifest restarts nothing.
    public var hardeningRestarts: Bool?
    /// How a member is stopped until the next `start`; absent: it cannot be stopped.
    public var stop: [CommandBody]?
    /// Other files that a running member leaves; they are removed when etcd is removed from the host.
    public var traces: [String]?
    /// What to run on the host after the member was stopped and its files were removed.
    public var retirement: [CommandBody]?
    /// How to pause whatever kills a member that does not answer, while its database is defragmented. The host itself
    /// must end the pause after twenty minutes at the latest. Absent: nothing kills such a member.
    public var watchPauseBegin: [CommandBody]?
    /// How to end that pause.
    public var watchPauseEnd: [CommandBody]?
    /// Who owns what is written on this host; absent: root.
    public var owner: OwnerBody?
    /// The container images that every member needs besides those in its manifest.
    public var images: [String]?
    /// The host's prerequisites for running its member, met or not. `quorate apply --install` installs what is missing;
    /// absent: nothing can be installed, and `findings` say what is missing.
    public var needs: [NeedBody]?
    /// Where the member's container runtime listens; absent: there is none, or it is not known.
    public var runtimeEndpoint: String?
    /// The user that the member runs as, if it is not `owner`.
    public var memberOwner: OwnerBody?
    /// Whether `activation` creates `memberOwner`, which does not exist yet.
    public var makesMemberOwner: Bool?
    /// What was found: something wrong with the host, or something worth knowing.
    public var findings: [FindingBody]?
  }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) {
    func commands(_ bodies: [CommandBody]?) throws(MessageFault) -> [HostCommand] {
      try (bodies ?? []).map { body throws(MessageFault) in try body.command() }
    }
    self.init(
      files: try body.files.map { file throws(MessageFault) in try file.file() },
      activation: try commands(body.activation), needsActivation: body.needsActivation ?? false,
      start: try commands(body.start), needsStart: body.needsStart ?? false, restart: try commands(body.restart),
      needsRestart: body.needsRestart ?? false, instance: try commands(body.instance.map { [$0] }).first,
      diagnosis: body.logs == nil && body.startFailure == nil
        ? nil
        : MemberDiagnosis(
          logs: try commands(body.logs), failure: try commands(body.startFailure.map { [$0] }).first),
      restartUnchanged: try commands(body.restartUnchanged), hardeningRestarts: body.hardeningRestarts ?? true,
      stop: try commands(body.stop),
      traces: try (body.traces ?? []).map { path throws(MessageFault) in try HostValue.path(path) },
      retirement: try commands(body.retirement),
      owner: try body.owner?.owner() ?? .root, memberOwner: try body.memberOwner?.owner(),
      makesMemberOwner: body.makesMemberOwner ?? false,
      images: try (body.images ?? []).map { image throws(MessageFault) in try HostValue.line(image, "an image") },
      findings: try (body.findings ?? []).map { finding throws(MessageFault) in try finding.finding() })
    folders = try (body.folders ?? []).map { folder throws(MessageFault) in try folder.folder() }
    needs = try (body.needs ?? []).map { need throws(MessageFault) in try need.need() }
    if let endpoint = body.runtimeEndpoint { runtimeEndpoint = try HostValue.line(endpoint, "an endpoint") }
    if let begin = body.watchPauseBegin {
      watchPause = WatchPause(begin: try commands(begin), end: try commands(body.watchPauseEnd))
    }
  }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body {
    func commands(_ commands: [HostCommand]) -> [CommandBody]? {
      commands.isEmpty ? nil : commands.map { CommandBody($0) }
    }
    func said(_ value: Bool) -> Bool? { value ? true : nil }
    return Body(
      files: files.map { FileBody($0) }, folders: folders.isEmpty ? nil : folders.map { DesiredFolderBody($0) },
      activation: commands(activation), needsActivation: said(needsActivation),
      start: commands(start), needsStart: said(needsStart), restart: commands(restart),
      needsRestart: said(needsRestart), instance: instance.map { CommandBody($0) },
      logs: diagnosis.map { $0.logs.map { CommandBody($0) } }, startFailure: diagnosis?.failure.map { CommandBody($0) },
      restartUnchanged: commands(restartUnchanged), hardeningRestarts: hardeningRestarts,
      stop: commands(stop), traces: traces.isEmpty ? nil : traces, retirement: commands(retirement),
      watchPauseBegin: watchPause.flatMap { commands($0.begin) },
      watchPauseEnd: watchPause.flatMap { commands($0.end) },
      owner: OwnerBody(owner),
      images: images.isEmpty ? nil : images, needs: needs.isEmpty ? nil : needs.map { NeedBody($0) },
      runtimeEndpoint: runtimeEndpoint,
      memberOwner: memberOwner.map { OwnerBody($0) },
      makesMemberOwner: said(makesMemberOwner), findings: findings.isEmpty ? nil : findings.map { FindingBody($0) })
  }
}

public import QuorateContracts

extension PluginFunction where Question == MemberQuestion, Answer == ProbeList {
  /// ``ServiceManager/probes(for:)``.
  public static var serviceManagerProbes: Self { Self("serviceManager.probes") }
  /// ``ManifestWriter/probes(for:)``.
  public static var manifestWriterProbes: Self { Self("manifestWriter.probes") }
}

extension PluginFunction where Question == AnsweredMember, Answer == ServiceReply {
  /// ``ServiceManager/service(for:answers:)``.
  public static var serviceManagerService: Self { Self("serviceManager.service") }
}

extension PluginFunction where Question == ManifestQuestion, Answer == ManifestReply {
  /// ``ManifestWriter/manifest(for:answers:)``.
  public static var manifestWriterManifest: Self { Self("manifestWriter.manifest") }
}

/// A member whose host is to be asked.
public struct MemberQuestion: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// The member.
    public var member: MemberBody
  }

  /// The member.
  public var member: MemberContext

  /// Creates a value.
  public init(_ member: MemberContext) { self.member = member }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) { member = try body.member.member() }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body { Body(member: MemberBody(member)) }
}

/// What must be known of a host.
public struct ProbeList: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// The probes.
    public var probes: [ProbeBody]
  }

  /// The probes.
  public var probes: [Probe]

  /// Creates a value.
  public init(_ probes: [Probe]) { self.probes = probes }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) {
    probes = try body.probes.map { body throws(MessageFault) in try body.probe() }
  }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body { Body(probes: probes.map { ProbeBody($0) }) }
}

/// A member, and what its host answered.
public struct AnsweredMember: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// The member.
    public var member: MemberBody
    /// The answers: by path, by a folder's path with a slash after it, or by a probe's id.
    public var answers: [String: AnswerBody]
    /// The answer of the bundled service manager that the manifest's `wraps` names. The plugin changes it and returns
    /// it.
    public var wrapped: ServiceReply.Body?
  }

  /// The member.
  public var member: MemberContext
  /// The answers of its host.
  public var answers: ProbeAnswers
  /// What the service manager that is wrapped answered; nil: none is.
  public var wrapped: ServiceReply?

  /// Creates a value.
  public init(_ member: MemberContext, _ answers: ProbeAnswers, wrapped: ServiceReply? = nil) {
    self.member = member
    self.answers = answers
    self.wrapped = wrapped
  }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) {
    member = try body.member.member()
    answers = ProbeAnswers()
    for (key, answer) in body.answers { answers.byKey[key] = try answer.answer() }
    wrapped = try body.wrapped.map { body throws(MessageFault) in try ServiceReply(body: body, attached: attached) }
  }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body {
    Body(
      member: MemberBody(member), answers: answers.byKey.mapValues { AnswerBody($0) },
      wrapped: wrapped?.body(&attached))
  }
}

/// A member that is to be described.
public struct ManifestQuestion: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// The member.
    public var member: MemberBody
    /// The answers: by path, by a folder's path with a slash after it, or by a probe's id.
    public var answers: [String: AnswerBody]
    /// What follows from both; absent: Quorate does not know the Kubernetes version.
    public var prepared: PreparedBody?
    /// The answer of the bundled manifest writer that the manifest's `wraps` names. The plugin changes it and returns
    /// it.
    public var wrapped: ManifestReply.Body?
  }

  /// The member, and what its host answered.
  public var answered: AnsweredMember
  /// What the manifest writer that is wrapped answered; nil: none is.
  public var wrapped: ManifestReply?

  /// Creates a value.
  public init(_ answered: AnsweredMember, wrapped: ManifestReply? = nil) {
    self.answered = answered
    self.wrapped = wrapped
  }

  /// Reads the value. What was prepared is not read: anyone who has this type can make it.
  public init(body: Body, attached: Attachments) throws(MessageFault) {
    answered = try AnsweredMember(
      body: AnsweredMember.Body(member: body.member, answers: body.answers), attached: attached)
    wrapped = try body.wrapped.map { body throws(MessageFault) in try ManifestReply(body: body, attached: attached) }
  }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body {
    let body = answered.body(&attached)
    return Body(
      member: body.member, answers: body.answers, prepared: PreparedBody(answered), wrapped: wrapped?.body(&attached))
  }
}

extension ManifestReply: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// Files that start nothing by being there (`kubeadmcfg.yaml`).
    public var configuration: [FileBody]
    /// The files that make the service manager run the member as soon as they are there. Written last.
    public var manifest: [FileBody]
    /// The container images that the manifest names; absent: none.
    public var images: [String]?
    /// The version of the host's own etcd, if that is what runs; absent: the configuration decides.
    public var etcdVersion: String?
    /// What was found; absent: nothing.
    public var findings: [FindingBody]?
  }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) {
    let version = body.etcdVersion.flatMap(Version.init)
    guard (version == nil) == (body.etcdVersion == nil) else { throw MessageFault("etcdVersion is not a version") }
    self.init(
      configuration: try body.configuration.map { file throws(MessageFault) in try file.file() },
      manifest: try body.manifest.map { file throws(MessageFault) in try file.file() },
      images: try (body.images ?? []).map { image throws(MessageFault) in try HostValue.line(image, "an image") },
      etcdVersion: version,
      findings: try (body.findings ?? []).map { finding throws(MessageFault) in try finding.finding() })
  }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body {
    Body(
      configuration: configuration.map { FileBody($0) }, manifest: manifest.map { FileBody($0) },
      images: images.isEmpty ? nil : images, etcdVersion: etcdVersion.map { "\($0)" },
      findings: findings.isEmpty ? nil : findings.map { FindingBody($0) })
  }
}

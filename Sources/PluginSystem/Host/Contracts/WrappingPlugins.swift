internal import FoundationEssentials
public import QuorateContracts
internal import QuoratePluginMessages
internal import Synchronization

/// An external manifest writer that changes what a bundled one answers.
public struct WrappingManifestWriter: ManifestWriter {
  private let inner: any ManifestWriter
  private let plugin: RemotePlugin

  /// Creates a manifest writer.
  ///
  /// - Parameters:
  ///   - inner: The bundled one.
  ///   - plugin: What changes its answers.
  public init(_ inner: any ManifestWriter, changedBy plugin: RemotePlugin) {
    self.inner = inner
    self.plugin = plugin
  }

  /// What both must know of a host.
  public func probes(for member: MemberContext) async throws(PluginError) -> [Probe] {
    let own = try await plugin.callIfKnown(.manifestWriterProbes, MemberQuestion(member))?.probes ?? []
    return try await inner.probes(for: member) + own
  }

  /// The files of the bundled one, changed. What it refuses to describe is not shown to the plugin.
  public func manifest(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ManifestReply {
    let reply = try await inner.manifest(for: member, answers: answers)
    guard !reply.manifest.isEmpty else { return reply }
    return try await plugin.call(
      .manifestWriterManifest, ManifestQuestion(AnsweredMember(member, answers), wrapped: reply))
  }
}

/// An external service manager that changes what a bundled one answers.
public struct WrappingServiceManager: ServiceManager {
  private let inner: any ServiceManager
  private let plugin: RemotePlugin

  /// Creates a service manager.
  ///
  /// - Parameters:
  ///   - inner: The bundled one.
  ///   - plugin: What changes its answers.
  public init(_ inner: any ServiceManager, changedBy plugin: RemotePlugin) {
    self.inner = inner
    self.plugin = plugin
  }

  /// What both must know of a host.
  public func probes(for member: MemberContext) async throws(PluginError) -> [Probe] {
    let own = try await plugin.callIfKnown(.serviceManagerProbes, MemberQuestion(member))?.probes ?? []
    return try await inner.probes(for: member) + own
  }

  /// The desired state that the bundled one names, changed.
  public func service(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ServiceReply {
    let reply = try await inner.service(for: member, answers: answers)
    return try await plugin.call(.serviceManagerService, AnsweredMember(member, answers, wrapped: reply))
  }
}

/// A bundled issuer that signs only what an external plugin approves. The plugin sees requests, and never the CA's key.
public final class ApprovedIssuer: CertIssuer {
  private let inner: any CertIssuer
  private let plugin: RemotePlugin
  /// The signing requests that were approved in this run, so that a retry needs no new approval.
  private let approved = Mutex<Set<[UInt8]>>([])

  /// Both tokens of a pending request, for the plugin that approves it and for the issuer: each gets its own back.
  private struct Tokens: Codable {
    var approval: String?
    var issuer: String?

    /// Reads ``text``; any other token is the issuer's, from before it was wrapped.
    init(_ token: String?) {
      guard let token else { return }
      self = (try? JSONDecoder().decode(Tokens.self, from: Data(token.utf8))) ?? Tokens(issuer: token)
    }

    private init(issuer: String) { self.issuer = issuer }

    var text: String { (try? JSONEncoder().encode(self)).map { String(decoding: $0, as: UTF8.self) } ?? "" }
  }

  /// Creates an issuer.
  ///
  /// - Parameters:
  ///   - inner: Signs.
  ///   - plugin: Approves.
  public init(_ inner: any CertIssuer, approvedBy plugin: RemotePlugin) {
    self.inner = inner
    self.plugin = plugin
  }

  /// The CA of the bundled issuer.
  public func authority(_ request: AuthorityRequest) async throws(PluginError) -> AuthorityReply {
    try await inner.authority(request)
  }

  /// Asks for approval, and has the approved requests signed. A token comes from a host, and does not prove an
  /// approval: the plugin is asked again in each run.
  public func issue(_ batch: IssueBatch) async throws(PluginError) -> [IssueReply] {
    let tokens = Dictionary(batch.requests.map { ($0.id, Tokens($0.token)) }) { first, _ in first }
    var asked = batch.requests.filter { request in !approved.withLock { $0.contains(request.csr) } }
    for index in asked.indices { asked[index].token = tokens[asked[index].id]?.approval }
    var replies = try await objections(to: asked, batch.authority.certificate)
    let refused = Set(replies.map(\.id))
    var open = batch.requests.filter { !refused.contains($0.id) }
    approved.withLock { $0.formUnion(open.map(\.csr)) }
    for index in open.indices { open[index].token = tokens[open[index].id]?.issuer }
    if !open.isEmpty {
      for reply in try await inner.issue(IssueBatch(authority: batch.authority, requests: open)) {
        replies.append(Self.keeping(reply, tokens[reply.id], \.issuer))
      }
    }
    return replies.map { reply in
      refused.contains(reply.id) ? Self.keeping(reply, tokens[reply.id], \.approval) : reply
    }
  }

  /// The requests that are not signed now, with the reason. What the plugin does not answer is not approved.
  private func objections(to asked: [IssueRequest], _ authority: [UInt8]) async throws(PluginError) -> [IssueReply] {
    guard !asked.isEmpty else { return [] }
    let question = IssueBatch(authority: AuthorityMaterial(certificate: authority), requests: asked)
    let answers = try await plugin.call(.issuerApprove, question).approvals
    return asked.compactMap { request in
      let own = answers.filter { $0.id == request.id }
      guard own.count == 1, let first = own.first else {
        let why = "\(plugin.name) answered \(own.count) times whether it approves it"
        return IssueReply(id: request.id, answer: .refused(why: why, retryable: false))
      }
      return first.objection.map { IssueReply(id: request.id, answer: $0) }
    }
  }

  /// A reply whose token, if it has one, is stored with the other party's.
  private static func keeping(
    _ reply: IssueReply, _ tokens: Tokens?, _ own: WritableKeyPath<Tokens, String?>
  ) -> IssueReply {
    guard case .pending(let token, let awaiting) = reply.answer else { return reply }
    var tokens = tokens ?? Tokens(nil)
    tokens[keyPath: own] = token
    return IssueReply(id: reply.id, answer: .pending(token: tokens.text, awaiting: awaiting))
  }
}

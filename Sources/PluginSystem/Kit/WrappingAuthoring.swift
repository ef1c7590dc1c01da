internal import QuoratePluginMessages

/// Makes a plugin of a function that changes what a bundled manifest writer answers. The plugin's manifest names that one:
/// `wraps: static-pod`. Everything that the function leaves alone stays as it is.
///
/// ```swift
/// @_cdecl("quorate_plugin") public func entry() -> UnsafeRawPointer {
///   exportedManifestChange("team-pod", version: "1.0.0") { reply, _, _ throws(PluginError) in
///     for index in reply.manifest.indices { try reply.manifest[index].replace("tier: control-plane", by: "tier: etcd") }
///   }
/// }
/// ```
///
/// - Parameters:
///   - id: Its name in the configuration: a-z, 0-9 and `-`.
///   - version: Its semantic version.
///   - summary: One line for lists.
///   - change: Changes the answer for a member; it also gets the settings under `with:`. Equal arguments must give
///     equal bytes: differences would restart members.
/// - Returns: What `quorate_plugin` in quorate_plugin.h returns; the same each time.
public func exportedManifestChange(
  _ id: String, version: String, summary: String = "",
  change: @escaping @Sendable (inout ManifestReply, MemberContext, SettingsValue) async throws(PluginError) -> Void
) -> UnsafeRawPointer {
  exportedManifestWriter(id, version: version, summary: summary) { settings, _ in
    ManifestChange(id: id, settings: settings, change: change)
  }
}

/// Makes a plugin from a function that changes a bundled service manager's answers in the same way: `wraps:
/// systemd-etcd`.
public func exportedServiceChange(
  _ id: String, version: String, summary: String = "",
  change: @escaping @Sendable (inout ServiceReply, MemberContext, SettingsValue) async throws(PluginError) -> Void
) -> UnsafeRawPointer {
  exportedServiceManager(id, version: version, summary: summary) { settings, _ in
    ServiceChange(id: id, settings: settings, change: change)
  }
}

/// Makes a plugin of a function that approves what a bundled issuer signs: `wraps: openssl`.
///
/// - Parameters:
///   - id: Its name in the configuration: a-z, 0-9 and `-`.
///   - version: Its semantic version.
///   - summary: One line for lists.
///   - objection: Gives the reason not to sign a request: `pending` or `refused`; nil: none. It also gets the
///     settings under `with:`.
/// - Returns: What `quorate_plugin` in quorate_plugin.h returns; the same each time.
public func exportedApproval(
  _ id: String, version: String, summary: String = "",
  objection: @escaping @Sendable (IssueRequest, SettingsValue) async throws(PluginError) -> IssueAnswer?
) -> UnsafeRawPointer {
  exportedIssuer(id, version: version, summary: summary) { settings, _ in
    ApprovalAlone(id: id, settings: settings, objection: objection)
  }
}

extension DesiredFile {
  /// Replaces a part of the file's text.
  ///
  /// - Throws: ``QuorateCore/PluginError`` when the text does not have the part, as in a later version: the file is not
  ///   written without the change.
  public mutating func replace(_ part: String, by other: String) throws(PluginError) {
    guard case .bytes(let bytes) = content, let text = String(validating: bytes, as: UTF8.self), !part.isEmpty else {
      throw PluginError(plugin: "", why: "\(path) is not text")
    }
    let pieces = text.split(separator: part, omittingEmptySubsequences: false)
    guard pieces.count > 1 else { throw PluginError(plugin: "", why: "\(path) has no text `\(part)` to replace") }
    content = .bytes(Array(pieces.joined(separator: other).utf8))
  }
}

/// The error for a plugin whose manifest lacks `wraps`.
private func notWrapping(_ id: String, _ example: String) -> PluginError {
  PluginError(
    plugin: id, why: "it changes what a bundled plugin answers, but its manifest names none",
    fix: "add `wraps: \(example)` to its manifest")
}

/// A wrapper without the manifest writer that it wraps. It describes nothing.
struct ManifestChange: ManifestWriter {
  let id: String
  let settings: SettingsValue
  let change: @Sendable (inout ManifestReply, MemberContext, SettingsValue) async throws(PluginError) -> Void

  func probes(for member: MemberContext) async throws(PluginError) -> [Probe] { [] }

  func manifest(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ManifestReply {
    throw notWrapping(id, "static-pod")
  }

  func changed(_ question: ManifestQuestion) async throws(PluginError) -> ManifestReply {
    guard var reply = question.wrapped else { throw notWrapping(id, "static-pod") }
    try await change(&reply, question.answered.member, settings)
    return reply
  }
}

/// The same for a service manager.
struct ServiceChange: ServiceManager {
  let id: String
  let settings: SettingsValue
  let change: @Sendable (inout ServiceReply, MemberContext, SettingsValue) async throws(PluginError) -> Void

  func probes(for member: MemberContext) async throws(PluginError) -> [Probe] { [] }

  func service(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ServiceReply {
    throw notWrapping(id, "systemd-etcd")
  }

  func changed(_ question: AnsweredMember) async throws(PluginError) -> ServiceReply {
    guard var reply = question.wrapped else { throw notWrapping(id, "systemd-etcd") }
    try await change(&reply, question.member, settings)
    return reply
  }
}

/// An approver without the issuer that it wraps. It issues nothing.
struct ApprovalAlone: CertIssuer {
  let id: String
  let settings: SettingsValue
  let objection: @Sendable (IssueRequest, SettingsValue) async throws(PluginError) -> IssueAnswer?

  func authority(_ request: AuthorityRequest) async throws(PluginError) -> AuthorityReply {
    throw notWrapping(id, "openssl")
  }

  func issue(_ batch: IssueBatch) async throws(PluginError) -> [IssueReply] { throw notWrapping(id, "openssl") }

  func approvals(of batch: IssueBatch) async throws(PluginError) -> Approvals {
    var approvals: [(id: String, objection: IssueAnswer?)] = []
    for request in batch.requests { approvals.append((request.id, try await objection(request, settings))) }
    return Approvals(approvals)
  }
}

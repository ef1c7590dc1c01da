public import QuorateCore
package import QuorateProvisioning

/// Something that happened in a call to a ``ManagedCluster``. No event contains a secret.
public struct ClusterEvent: Sendable, CustomStringConvertible {
  package enum Content: Sendable {
    case run(RunEvent)
    /// A plan was made. It may be empty, or refused.
    case planned(Plan)
    /// What still differs after a plan was carried out.
    case differing(Plan)
    /// Something is wrong, and the call goes on.
    case diagnostics(Diagnostics)
    /// A step on this machine begins.
    case step(String)
    case note(String, host: String? = nil)
    case plugin(PluginNote)
    case download(DownloadEvent)
    case configurationChanged(ConfigurationChange)
  }

  /// The cluster's name.
  public var cluster: String
  /// When it happened.
  public var time: Instant
  package var content: Content

  /// What happened on a host, or in a stage; nil: it is another kind of event.
  public var runEvent: RunEvent? { if case .run(let event) = content { event } else { nil } }

  /// The plan that was just made; nil: it is another kind of event.
  public var plan: Plan? { if case .planned(let plan) = content { plan } else { nil } }

  /// Warnings, and failures that the call goes on after.
  public var findings: [Finding] { if case .diagnostics(let found) = content { found.all } else { [] } }

  /// An entry for a log.
  public var description: String {
    let text =
      switch content {
      case .run(let event): "\(event)"
      case .planned(let plan): "planned: [\(plan.stages.map(\.id.rawValue).joined(separator: ", "))]"
      case .differing(let plan): "still to do: [\(plan.stages.map(\.id.rawValue).joined(separator: ", "))]"
      case .diagnostics(let found): found.all.text
      case .step(let text): text
      case .note(let text, let host): (host.map { "\($0): " } ?? "") + text
      case .plugin(let note): note.sentence
      case .download(let event): "\(event)"
      case .configurationChanged(let change): change.sentence
      }
    return "\(time.text) \(cluster): \(text)"
  }
}

extension ManagedCluster {
  func emit(_ content: ClusterEvent.Content) {
    onEvent(ClusterEvent(cluster: spec.name, time: ThisMachine.moment(), content: content))
  }

  /// Reports what the call goes on after.
  func warn(_ findings: [Finding] = [], _ failures: [RunFailure] = [], now: String = "") {
    guard !findings.isEmpty || !failures.isEmpty else { return }
    emit(.diagnostics(placed(Diagnostics(findings: findings, failures: failures, now: now))))
  }
}

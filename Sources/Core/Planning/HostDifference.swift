/// What a host still needs, sorted by its purpose.
struct HostDifference {
  var host: HostInput
  var service: [Step] = []
  var folders: [Step] = []
  var files: [Step] = []
  var manifest: [Step] = []
  var hardening: [Step] = []
  var orders: [CertificateOrder] = []
  /// The remains of requests that were fulfilled, or are no longer wanted.
  var leftovers: [Step] = []
  /// What is kept if the issuer does not answer at once.
  var keeping: [Step] = []
  /// Whether the manifest that is there means something else than the desired one: comments apart.
  var manifestDiffers = false
  /// Likewise, in more than `initial-cluster-state`.
  var manifestDiffersInMore = false
  /// Of a member that joins: its manifest meanwhile.
  var joined: [DesiredFile] = []
  /// Whether a file of the service is written, rather than the service only started.
  var changesService = false

  /// Whether the member restarts for its manifest. If only the cluster's state differs, it restarts only if writing
  /// the manifest does that. A manifest with the same meaning in other words, or with another mode, restarts nothing.
  var manifestRestarts: Bool { manifestDiffersInMore || manifestDiffers && host.service.hardeningRestarts }

  /// Whether a manifest would name another image than it does.
  var changesImage: Bool {
    func images(_ bytes: [UInt8]) -> [String] { MemberManifest(String(decoding: bytes, as: UTF8.self)).images }
    return manifest.contains { step in
      guard case .write(let change) = step, case .bytes(let wanted) = change.file.content,
        let seen = change.seen.content
      else { return false }
      return images(wanted) != images(seen)
    }
  }

  /// Whether the program that runs the member, even a kubelet, is certain to restart it: it gets other flags or
  /// another image, not just another way of writing them.
  var surelyRestarts: Bool {
    let changes = manifest.compactMap { if case .write(let change) = $0 { change } else { nil } }
    return changes.allSatisfy { $0.seen.text.map(FlagDifferences.readsSurely) ?? true }
      && (changesImage || changes.contains { !FlagDifferences($0.file, $0.seen).text.isEmpty })
  }
}

/// The steps that start a host's member, and see it healthy.
extension HostDifference {
  /// What starts the member, if it is not running.
  var start: [Step] { host.service.needsStart || host.isFailing ? host.service.start.map(Step.execute) : [] }

  /// What starts a member that is down, and needs nothing else.
  var startingAgain: HostSteps {
    HostSteps(self, service + manifest + start + [awaitHealth(restarted: false)] + leftovers)
  }

  /// The manifest, and the start of a member that was stopped before. The stop may have moved its manifest away: so
  /// what is written is not compared with what was seen there, and a mode is set once it is back.
  var startAfterStop: [Step] {
    let manifest = manifest.behindStop
    return manifest.writes + host.service.start.map(Step.execute) + manifest.attributes
  }

  /// - Parameter surely: Whether a member that was not restarted would be one that does not know of its change.
  func awaitHealth(restarted: Bool, surely: Bool = false) -> Step {
    .awaitHealth(
      endpoint: host.host.metricsEndpoint, seconds: 180, restarted: restarted,
      instance: restarted ? host.service.instance : nil, surely: restarted && surely ? true : nil)
  }

  /// What sees the member show its new certificates.
  var awaitServed: [Step] { orders.compactMap { host.host.awaitServed($0.role) } }
}

extension HostSpec {
  /// What sees the member show a certificate; nil: it shows none of that kind.
  func awaitServed(_ role: CertificateRole) -> Step? {
    switch role {
    case .server: .awaitServed(endpoint: clientEndpoint, certificate: layout.certificate(role))
    case .peer: .awaitServed(endpoint: peerEndpoint, certificate: layout.certificate(role))
    case .healthcheckClient, .apiserverEtcdClient: nil
    }
  }
}

extension HostSteps {
  /// Steps on a host that differs.
  init(_ difference: HostDifference, _ steps: [Step]) { self.init(host: difference.host.host.name, steps: steps) }
}

extension [HostDifference] {
  /// What is kept on hosts if the issuer does not answer at once. A host without orders keeps only the CA, which
  /// every host gets.
  var keeping: [HostSteps] {
    guard contains(where: { !$0.orders.isEmpty }) else { return [] }
    return filter { !$0.keeping.isEmpty }.map { HostSteps($0, $0.keeping) }
  }
}

extension ServiceReply {
  /// The commands that make the host notice changed service files, as steps.
  var activationSteps: [Step] { activation.map(Step.execute) }
}

extension Step {
  /// Whether it writes a file that is not there.
  var isAddition: Bool { if case .write(let change) = self { change.isAddition } else { false } }

  /// Whether it writes this file.
  func writes(_ path: String) -> Bool {
    if case .write(let change) = self { change.file.path == path } else { false }
  }
}

extension [Step] {
  /// The steps for a manifest after a stop of the member, which may have moved it.
  var behindStop: (writes: [Step], attributes: [Step]) {
    var (writes, attributes): ([Step], [Step]) = ([], [])
    for step in self {
      switch step {
      case .write(var change):
        if change.seen.kind == .regular { change.seen.fingerprint = ObservedFile.planned }
        writes.append(.write(change))
      case .setAttributes(let path, let mode, let owner, var seen, let reasons):
        seen.fingerprint = ObservedFile.planned
        attributes.append(.setAttributes(path: path, mode: mode, owner: owner, seen: seen, reasons: reasons))
      default: writes.append(step)
      }
    }
    return (writes, attributes)
  }
}

/// A kube-apiserver's client pair that is replaced on a control-plane node.
struct NodeRenewal {
  var order: CertificateOrder
  /// The key and the certificate, in this order.
  var writes: [Step]
  /// What removes the files of an earlier request afterwards.
  var leftovers: [Step]
  /// What is kept there if the issuer does not answer at once.
  var keeping: HostSteps

  /// - Parameter reason: Why it is replaced although nothing is wrong with it; nil: it is not then.
  /// - Returns: Nil if it need not be replaced.
  init?(of input: NodeInput, because reason: String? = nil) {
    var reasons = input.pair.renewal
    if reasons.isEmpty, let reason { reasons = [reason] }
    guard !reasons.isEmpty else { return nil }
    let (layout, role) = (input.node.layout, CertificateRole.apiserverEtcdClient)
    order = CertificateOrder(
      host: input.node.name, role: role, profile: input.pair.profile, reasons: reasons, pending: input.pair.pending)
    let files: [(path: String, slot: String, mode: UInt16)] = [
      (layout.key(role), order.keySlot, CertificateRole.keyMode),
      (layout.certificate(role), order.certificateSlot, CertificateRole.certificateMode),
    ]
    writes = files.map { file -> Step in
      let seen = input.seen(file.path)
      return .write(
        FileChange(
          file: DesiredFile(
            path: file.path, mode: file.mode, owner: seen.kind == .regular ? seen.owner : nil,
            content: .slot(file.slot)), seen: seen, isSecret: file.mode == CertificateRole.keyMode,
          seenKey: input.observed.keyFingerprints[file.path] ?? nil, reasons: reasons))
    }
    let waiting = Self.waiting(input, order)
    leftovers = waiting.leftovers
    keeping = HostSteps(host: input.node.name, steps: waiting.keeping)
  }

  /// What keeps an order's key and request on its node if the issuer answers later, and what removes those that are
  /// there.
  private static func waiting(_ input: NodeInput, _ order: CertificateOrder) -> (keeping: [Step], leftovers: [Step]) {
    let layout = input.node.layout
    let files = [
      (path: layout.pendingKey(order.role), slot: order.pendingKeySlot),
      (path: layout.pendingRequest(order.role), slot: order.pendingSlot),
    ]
    let folders = [layout.quorateFolder, layout.pendingFolder].filter { input.seen($0).kind == .absent }
      .map { Step.makeFolder(path: $0, mode: 0o700, owner: nil) }
    let writes = files.map { file in
      Step.write(
        FileChange(
          file: DesiredFile(path: file.path, mode: 0o600, content: .slot(file.slot)), seen: input.seen(file.path),
          isSecret: file.slot == order.pendingKeySlot))
    }
    let leftovers = files.filter { input.seen($0.path).kind != .absent }.map { file in
      Step.remove(
        path: file.path, seen: input.seen(file.path),
        reasons: [order.pending == nil ? "out of date" : "when the certificate is in place"])
    }
    return (folders + writes, leftovers)
  }
}

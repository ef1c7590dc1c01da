/// The operator's side of a stage: keys are made here, or read from where they wait; requests go to the issuer; its
/// answers are checked.
struct CertificateIssuing {
  let plan: Plan
  let settings: RunSettings
  let sessions: [String: HostSession]
  let issuer: any CertIssuer
  /// The issuer's name in the configuration.
  let issuerName: String

  /// How a stage's issuing ended.
  struct Outcome: Sendable {
    /// Why the stage fails; empty: every certificate is there.
    var failures: [RunFailure] = []
    /// What is awaited, by order.
    var pending: [(order: CertificateOrder, request: PendingRequest)] = []
  }

  /// A certificate's key and request, on their way through a run.
  private struct Order {
    var order: CertificateOrder
    var pair: KeyAndRequest
    var request: IssueRequest
    var answer: Answer?
  }

  /// The outcome of a request.
  private enum Answer {
    case issued(chain: [[UInt8]], certificate: [UInt8])
    case pending(token: String, awaiting: String)
    case failed(RunFailure)
  }

  /// Fills the slots for a stage's certificates, and for the CA if it is made or provided.
  ///
  /// If the issuer does not issue all of them at once, it fills the slots for what must be kept on hosts instead.
  func fill(_ slots: inout SlotValues, stage: Stage) async throws -> Outcome {
    let now = Instant(secondsSinceEpoch: Int64(settings.wallClock()))
    guard let release = plan.spec.kubernetesVersion.flatMap(KubernetesRelease.init) else { return Outcome() }
    // Keys need nothing from the CA: if they are slow to make (RSA), they are made at the same time as its own.
    let fresh = stage.certificates.filter { $0.pending == nil }
    async let made = settings.toolkit.makeKeys(for: fresh.map(\.profile))
    async let kept = PendingKeys(sessions: sessions, toolkit: settings.toolkit).read(stage.certificates)
    // What an earlier stage of this run made is not made again.
    let existing = if let made = slots.authority { made } else { try await existingAuthority() }
    var profile = AuthorityProfile.kubeadm(
      release, keyAlgorithm: plan.spec.certificates.keyAlgorithm, now: now,
      validitySeconds: plan.spec.authority.validitySeconds)
    // If two CAs had the same name, a list of trusted CAs could not tell them apart.
    if plan.oldAuthority != nil { profile.commonName += "-" + plan.madeAt.nameText }
    let reply = try await issuer.authority(AuthorityRequest(existing: existing, profile: profile))
    // A CA that exists stays, with the key that the issuer was given: the hosts trust it.
    let authority = existing ?? reply.material
    let parsed = try parsed(authority)
    if existing != nil { try check(reply, names: parsed) }
    if reply.isNew { try keep(authority) }
    slots.set(Slot.authorityCertificate, authority.certificate)
    if let key = authority.key { slots.set(Slot.authorityKey, key) }
    if let old = plan.oldAuthority { slots.set(Slot.authorityBundle, old + authority.certificate) }
    guard !stage.certificates.isEmpty else { return Outcome() }
    let validity = LeafValidity(
      release: release, now: now, validitySeconds: plan.spec.certificates.validitySeconds,
      authorityNotBefore: parsed.notBefore, authorityNotAfter: parsed.notAfter)
    var pairs = Dictionary(zip(fresh.map(\.id), try await made)) { $1 }
    pairs.merge(try await kept) { $1 }
    var orders = stage.certificates.compactMap { order in
      pairs[order.id].map { pair in
        Order(
          order: order, pair: pair,
          request: IssueRequest(
            id: order.id, csr: pair.csr, profile: order.profile, notBefore: validity.notBefore,
            notAfter: validity.notAfter, token: order.pending.flatMap { $0.issuer == issuerName ? $0.token : nil }))
      }
    }
    // What was issued to an earlier run, and waited for the others of its stage.
    for index in orders.indices {
      guard let chain = orders[index].order.pending?.chain, !chain.isEmpty,
        let certificate = try? settings.toolkit.verify(
          chain: chain, against: orders[index].request, authority: authority.certificate)
      else { continue }
      orders[index].answer = .issued(chain: chain, certificate: certificate)
    }
    try await ask(&orders, authority)
    return conclude(orders, &slots, now)
  }

  /// How long the issuer is left alone before it is asked a second and a third time for what it refused for now.
  private static let pauses: [Duration] = [.zero, .seconds(1), .seconds(5)]

  /// The most bytes of a token.
  private static let longestToken = 8_192

  /// Asks the issuer for what has no answer yet; what it refused for now is asked for again, three times in all.
  private func ask(_ orders: inout [Order], _ authority: AuthorityMaterial) async throws {
    var last: [String: String] = [:]
    for pause in Self.pauses {
      let open = orders.filter { $0.answer == nil }.map(\.request)
      guard !open.isEmpty else { return }
      if pause > .zero { try await settings.clock.sleep(pause) }
      let replies = try await issuer.issue(IssueBatch(authority: authority, requests: open))
      for index in orders.indices where orders[index].answer == nil {
        let request = orders[index].request
        switch replies.first(where: { $0.id == request.id })?.answer {
        case .issued(let chain)?: orders[index].answer = checked(chain, request, authority)
        case .refused(let why, true)?: last[request.id] = why
        case .refused(let why, false)?:
          orders[index].answer = .failed(
            refusal(request, why, "correct what the issuer objects to, then run the same command again"))
        case .pending(let token, _)? where token.utf8.count > Self.longestToken:
          orders[index].answer = .failed(
            RunFailure(
              code: "issuer.failed", what: "the issuer's token for \(request.id) is too long to store",
              why: "it has \(token.utf8.count) bytes; \(Self.longestToken) is the most",
              fix: "report this to the plugin's author"))
        case .pending(let token, let awaiting)?:
          orders[index].answer = .pending(token: token, awaiting: awaiting)
        case nil:
          orders[index].answer = .failed(
            RunFailure(
              code: "issuer.silent", what: "the issuer did not answer the request \(request.id)",
              why: "it answered \(replies.count) of \(open.count) requests", fix: "report this to the plugin's author"))
        }
      }
    }
    for index in orders.indices where orders[index].answer == nil {
      let request = orders[index].request
      orders[index].answer = .failed(refusal(request, last[request.id] ?? "", "run the same command again later"))
    }
  }

  private func refusal(_ request: IssueRequest, _ why: String, _ fix: String) -> RunFailure {
    RunFailure(
      code: "issuer.refused", what: "the issuer refuses the certificate \(request.id)", why: why, fix: fix)
  }

  /// A CA's certificate, before anything of it is kept.
  private func parsed(_ authority: AuthorityMaterial) throws(RunFailure) -> ParsedCertificate {
    do throws(PluginError) { return try settings.toolkit.parse(certificate: authority.certificate) } catch {
      throw wrong("the CA that it named cannot be read: \(error.why)", "correct what the issuer names as its CA")
    }
  }

  /// Ends the run if the issuer would issue from another CA than the one that the hosts trust. A certificate with the
  /// same key belongs to the same CA.
  private func check(_ reply: AuthorityReply, names own: ParsedCertificate) throws(RunFailure) {
    let named = try parsed(reply.material)
    guard reply.isNew || named.publicKeyFingerprint != own.publicKeyFingerprint else { return }
    let name = { (authority: ParsedCertificate) in
      "\(authority.commonName ?? "without a name"), SHA-256 \(authority.fingerprint)"
    }
    throw wrong(
      "it \(reply.isNew ? "made" : "names") a CA (\(name(named))) that is not the cluster's (\(name(own)))",
      "have it issue from the cluster's CA; quorate certs rotate-ca gives the cluster another one")
  }

  /// What the issuer answered is not what it must be. The toolkit, which found it, is not at fault.
  private func wrong(_ why: String, _ fix: String) -> RunFailure {
    RunFailure(
      code: "issuer.failed", what: "the certificates cannot be issued (\(issuerName))", why: why, fix: fix)
  }

  private func checked(_ chain: [[UInt8]], _ request: IssueRequest, _ authority: AuthorityMaterial) -> Answer {
    do throws(PluginError) {
      return .issued(
        chain: chain,
        certificate: try settings.toolkit.verify(chain: chain, against: request, authority: authority.certificate))
    } catch {
      return .failed(wrong(error.why, error.fix.isEmpty ? "correct what the issuer answers" : error.fix))
    }
  }

  /// Fills the slots for every certificate or, if one is pending, for what is kept until it is issued.
  private func conclude(_ orders: [Order], _ slots: inout SlotValues, _ now: Instant) -> Outcome {
    var outcome = Outcome()
    for order in orders { if case .failed(let failure) = order.answer { outcome.failures.append(failure) } }
    let waits = orders.contains { if case .pending = $0.answer { true } else { false } }
    for each in orders {
      let order = each.order
      var (token, awaiting, chain) = (each.request.token, "", [[UInt8]]())
      switch each.answer {
      case .issued(let issued, let certificate):
        slots.set(order.keySlot, each.pair.key)
        slots.set(order.certificateSlot, certificate)
        chain = issued
      case .pending(let own, let reason): (token, awaiting) = (own, reason)
      case .failed, nil: continue
      }
      guard waits, let fingerprint = try? settings.toolkit.publicKeyFingerprint(ofKey: each.pair.key) else { continue }
      let request = PendingRequest(
        csr: each.pair.csr, publicKeyFingerprint: fingerprint, profile: order.profile, issuer: issuerName, token: token,
        awaiting: awaiting, since: order.pending?.since ?? now, chain: chain)
      if chain.isEmpty { outcome.pending.append((order, request)) }
      guard request != order.pending else { continue }
      if order.pending == nil { slots.set(order.pendingKeySlot, each.pair.key) }
      slots.set(order.pendingSlot, request.json)
    }
    if waits { outcome.failures.append(Self.waiting(outcome.pending)) }
    return outcome
  }

  /// What is awaited; those that await the same share a line.
  private static func waiting(_ pending: [(order: CertificateOrder, request: PendingRequest)]) -> RunFailure {
    var groups: [(awaiting: String, orders: [String])] = []
    for (order, request) in pending {
      if let index = groups.firstIndex(where: { $0.awaiting == request.awaiting }) {
        groups[index].orders.append(order.id)
      } else {
        groups.append((request.awaiting, [order.id]))
      }
    }
    return RunFailure(
      code: .issuerPending,
      what: pending.count == 1 ? "1 certificate is not issued yet" : "\(pending.count) certificates are not issued yet",
      why: groups.map { "\($0.orders.joined(separator: ", ")): awaiting \($0.awaiting)" }.joined(separator: "\n"),
      fix: "once they are, run the same command again; it continues with the keys that wait on their hosts")
  }

  /// The existing CA, with its key if that is needed and not kept by the issuer.
  private func existingAuthority() async throws -> AuthorityMaterial? {
    guard case .existing(let certificate, let source) = plan.authority else { return nil }
    switch source {
    case .issuer: return AuthorityMaterial(certificate: certificate)
    case .operatorFile(""):
      let first = plan.spec.hosts.first
      throw RunFailure(
        host: first?.name, code: .caKeyMissing, what: "the CA's key is not on \(first?.name ?? "the first host")",
        why: "certificates must be issued, and only the CA's key can sign them",
        fix: "put it at \(first?.layout.authorityKey ?? ""), or set ca.key to its file")
    case .operatorFile(let path):
      return AuthorityMaterial(certificate: certificate, key: try OperatorFiles().readSecret(path))
    case .host(let name, let path):
      guard let session = sessions[name] else {
        throw RunFailure(
          host: name, code: .transportUnreachable, what: "cannot read the CA's key", why: "\(name) is not connected")
      }
      var answer = try await session.perform(
        [.files(limit: Probe.fileLimit, paths: [path])], timeoutSeconds: 30)
      defer { answer.wipe() }
      guard case .files(let found)? = answer.replies.first, let content = found[path]?.content
      else {
        throw RunFailure(
          host: name, code: .caKeyMissing, what: "cannot read the CA's key on \(name)",
          why: "\(path) is not readable",
          fix: "check the file, and that the login can become root")
      }
      return AuthorityMaterial(certificate: certificate, key: answer.secret(content))
    }
  }

  /// Puts a new CA's files on this machine if the configuration keeps them here.
  private func keep(_ authority: AuthorityMaterial) throws {
    let spec = plan.spec.authority
    guard spec.keyAt == .operator, let keyFile = spec.keyFile, let key = authority.key else { return }
    var writes: [(content: SecretBytes, path: String, mode: UInt32)] = [(key, keyFile, 0o600)]
    if let certificateFile = spec.certificateFile {
      writes.append((SecretBytes(authority.certificate), certificateFile, 0o644))
    }
    // A key without its certificate would be in the way of the next run, which makes another CA.
    try OperatorFiles().writeTogether(writes)
  }
}

extension RunFailure {
  /// A failure from what happened while certificates were issued.
  init(issuing error: any Error, stage: Stage.ID) {
    switch error {
    case let failure as RunFailure:
      self = failure
      self.stage = stage
    case let error as PluginError:
      // What a second Ctrl-C cancelled is reported as that, whatever the issuer says about it.
      self.init(
        stage: stage, code: Task.isCancelled ? FindingCode.transportCancelled.rawValue : "issuer.failed",
        what: "the certificates cannot be issued (\(error.plugin))", why: error.why, fix: error.fix)
      setting = error.setting.map { PluginSetting(of: .certIssuer, $0) }
    case let error as TransportError:
      self.init(
        host: error.host, stage: stage, code: "transport.\(error.code.rawValue)",
        what: "cannot read the CA's key on \(error.host)",
        why: error.why, fix: error.fix)
    case is CancellationError:
      self.init(
        stage: stage, code: .transportCancelled, what: "the certificates are not issued",
        why: "you asked to stop",
        fix: "run the same command again")
    default: self.init(stage: stage, code: "run.internal", what: "the certificates cannot be issued", why: "\(error)")
    }
  }
}

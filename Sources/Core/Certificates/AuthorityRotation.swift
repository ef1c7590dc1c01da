/// How far the rotation of a CA has come, judged by what the hosts trust and have. Nothing else is recorded about it:
/// continuing and going back both start from this.
struct AuthorityRotation: Sendable {
  /// A CA's certificate.
  struct Authority: Sendable, Hashable {
    /// PEM, one block.
    var certificate: [UInt8]
    var fingerprint: String
    var name: String
    var notAfter: Instant
    /// The identifiers of its key, and of the key that signed it.
    var keyID: String?, issuerKeyID: String?
  }

  /// The CA that is to go; nil: none is left.
  var old: Authority?
  /// The CA that is to stay; nil: it is not made yet.
  var new: Authority?
  /// Whom each host trusts by its file, by fingerprint, in the file's order.
  var trusted: [String: [String]]
  /// Where the new CA's key is; nil: no one has it.
  var newKey: AuthorityPlan.KeySource?
  /// Where the old CA's key is; nil: no one has it.
  var oldKey: AuthorityPlan.KeySource?
  /// What contradicts itself.
  var findings: [Finding] = []

  /// Whether there are two CAs: a rotation was begun and has not ended.
  var isUnderWay: Bool { old != nil && new != nil || hasLeftovers }
  /// Whether a rotation has changed a host. That the configuration names another CA changes none: a file with both CAs
  /// does, and there is one from the first host's `trust-both` to the last one's `trust-new`.
  var isBegun: Bool {
    guard old != nil, let new else { return hasLeftovers }
    return hasLeftovers || trusted.values.contains { $0.count > 1 && $0.contains(new.fingerprint) }
  }
  /// Whether the files that a rotation keeps next to the CA are still there.
  var hasLeftovers = false

  /// Reads the state.
  ///
  /// - Parameters:
  ///   - leaving: Hosts that are no longer in the specification: the former first host may be one of them.
  ///   - brought: The certificate at `ca.certificate` on the operator's machine; it is the new CA if the key is not
  ///     kept on the first host.
  init(
    spec: ClusterSpec, leaving: [HostSpec] = [], observed: [String: ObservedHost], brought: [UInt8]?,
    toolkit: any CertificateToolkit
  ) {
    func read(_ content: [UInt8]?) -> [Authority] {
      guard let content, let all = try? toolkit.certificates(in: content) else { return [] }
      return all.compactMap { der in
        (try? toolkit.parse(certificate: der)).map {
          Authority(
            certificate: Array(PEMBlock.text(der).utf8), fingerprint: $0.fingerprint,
            name: $0.commonName ?? $0.issuer,
            notAfter: $0.notAfter, keyID: $0.subjectKeyIdentifier, issuerKeyID: $0.authorityKeyIdentifier)
        }
      }
    }
    trusted = [:]
    var known: [Authority] = []
    for host in spec.hosts + spec.controlPlane {
      guard let seen = observed[host.name] else { continue }
      let authorities = read(seen.answers.file(host.layout.authorityCertificate).content)
      trusted[host.name] = authorities.map(\.fingerprint)
      for authority in authorities where !known.contains(authority) { known.append(authority) }
    }
    // What the configuration names may be a chain: none of it is the old CA.
    var named: [Authority] = []
    let first = spec.hosts.first
    let seen = first.flatMap { observed[$0.name] }
    if spec.authority.keyAt == .firstHost, let first, let seen {
      new = read(seen.answers.file(first.layout.nextAuthorityCertificate).content).first
      let hasNextKey = seen.answers.file(first.layout.nextAuthorityKey).kind == .regular
      let hasKey = seen.answers.file(first.layout.authorityKey).kind == .regular
      hasLeftovers = new != nil || hasNextKey
      if hasNextKey {
        newKey = .host(first.name, path: first.layout.nextAuthorityKey)
        oldKey = hasKey ? .host(first.name, path: first.layout.authorityKey) : nil
      } else if new != nil {
        // The last step moves the key: it is in its place then.
        newKey = hasKey ? .host(first.name, path: first.layout.authorityKey) : nil
      } else {
        oldKey = hasKey ? .host(first.name, path: first.layout.authorityKey) : nil
      }
      let holder = (spec.hosts + leaving).first { host in
        host != first && observed[host.name]?.answers.file(host.layout.nextAuthorityKey).kind == .regular
      }
      if !hasNextKey, let holder {
        hasLeftovers = true
        findings.append(Self.misplaced(on: holder, first: first))
      }
    } else {
      named = read(brought)
      new = named.first
      newKey = spec.authority.keyAt == .issuer ? .issuer : spec.authority.keyFile.map { .operatorFile($0) }
    }
    // Two in one file, and nothing else says which is new: it comes after the old one. An issuer's CA may be a chain.
    let isLeftToFile =
      spec.authority.keyAt == .firstHost ? seen != nil : brought == nil && spec.authority.keyAt == .issuer
    if new == nil, isLeftToFile, known.count == 2, let pair = trusted.values.first(where: { $0.count == 2 }),
      spec.authority.keyAt == .firstHost || known[0].issuerKeyID == nil || known[0].issuerKeyID != known[1].keyID
    {
      new = known.first { $0.fingerprint == pair[1] }
    }
    let staying = Set((named + [new].compactMap(\.self)).map(\.fingerprint))
    let others = known.filter { !staying.contains($0.fingerprint) }
    old = others.first
    if others.count > 1 {
      findings.append(
        Finding(
          .error, code: .caForeign, what: "the hosts trust more CAs than an old and a new one",
          why: others.map { "\($0.name) (\($0.fingerprint.prefix(16)))" }.joined(separator: ", "),
          fix: "find out whose they are, and remove the certificates that nobody needs from ca.crt"))
    }
  }

  /// Whether each of these hosts has the new CA in its file.
  func isTrusted(by hosts: [HostSpec]) -> Bool {
    guard let new else { return false }
    return hosts.allSatisfy { trusted[$0.name]?.contains(new.fingerprint) == true }
  }

  /// The finding that the new CA's key is not in its place: a rotation keeps it on the host that was the first one
  /// when the rotation started.
  private static func misplaced(on holder: HostSpec, first: HostSpec) -> Finding {
    Finding(
      .error, code: .rotationMisplaced, host: holder.name,
      what:
        "the CA is being rotated, and the new CA's key is on \(holder.name), which would no longer be the first host",
      why: "the key would be left behind, and after the rotation nothing can be issued without it",
      fix:
        "keep \(holder.name) as the first host in the configuration until the rotation is finished (quorate certs "
        + "rotate-ca) or undone (--undo); if it cannot be finished, move \(holder.layout.rotationFolder) from there to "
        + "\(first.name)"
    )
  }

  /// The file with both, the old one first.
  func bundle() -> [UInt8]? {
    guard let old, let new else { return nil }
    return old.certificate + new.certificate
  }
}

extension Finding {
  /// That a rotation was begun and has not ended: no certificate is issued meanwhile but by it.
  ///
  /// - Parameters:
  ///   - needsCertificates: Whether what was asked for cannot be done without.
  ///   - keyAt: Where the CA's key is kept, which decides how to go back.
  static func rotating(needsCertificates: Bool, keyAt: AuthoritySpec.KeyPlace) -> Finding {
    Finding(
      needsCertificates ? .error : .warning, code: .caRotation,
      what: "a rotation of the CA is not finished",
      why: needsCertificates
        ? "this needs new certificates, and until then they would come from only one of the two CAs"
        : "certificates stay as they are until it is",
      fix: keyAt == .firstHost
        ? "finish it with quorate certs rotate-ca, or undo it with quorate certs rotate-ca --undo"
        : "finish it with quorate certs rotate-ca; to undo it, set `issuer` and `ca` back first")
  }
}

extension AuthorityPlan {
  /// The same while a rotation waits: a host whose file of CAs is missing gets both, as the others have them.
  func trustingBoth(of rotation: AuthorityRotation) -> AuthorityPlan {
    guard let both = rotation.bundle(), case .existing(_, let key) = self else { return self }
    return .existing(certificate: both, key: key)
  }
}

/// What is known about the CA before a plan is made.
struct AuthorityResolution: Sendable {
  var plan: AuthorityPlan
  var parsed: ParsedCertificate?
  var findings: [Finding]
  /// The hosts whose CA file an interrupted run left: no member was ever started with it, so this one replaces it.
  var abandoned: Set<String> = []

  /// Finds the CA among what the user brought and what the hosts hold.
  ///
  /// - Parameters:
  ///   - spec: The configuration.
  ///   - leaving: For an existing cluster, the hosts that are no longer in the specification: the former first host
  ///     may be one of them. nil: the cluster is not founded.
  ///   - observed: The hosts.
  ///   - brought: The certificate at `ca.certificate` on the operator's machine; nil: none is configured or there.
  ///   - now: The moment of the run.
  init(
    spec: ClusterSpec, leaving: [HostSpec]? = nil, observed: [String: ObservedHost], brought: [UInt8]?,
    toolkit: any CertificateToolkit,
    now: Instant
  ) {
    var findings: [Finding] = []
    func parse(_ bytes: [UInt8], _ host: String?, _ path: String) -> ParsedCertificate? {
      do { return try toolkit.parse(certificate: bytes) } catch {
        findings.append(
          Finding(
            .error, code: .caUnreadable, host: host, what: "\(path) is not a certificate", why: error.why,
            fix: "put the CA's certificate there, PEM, or move the file away"))
        return nil
      }
    }
    let hosts = spec.hosts + (leaving ?? [])
    let places = hosts.compactMap { host -> (host: HostSpec, bytes: [UInt8])? in
      let answers = observed[host.name]?.answers
      let own = answers?.file(host.layout.authorityCertificate).content
      return (own ?? host.adopted.flatMap { answers?.file($0.authority).content }).map { (host, $0) }
    }
    let first = spec.hosts.first
    let abandoned = leaving == nil ? Self.abandoned(spec, observed) : []
    self.abandoned = abandoned
    var chosen: (certificate: [UInt8], from: String)?
    if let brought, let path = spec.authority.certificateFile {
      chosen = (brought, path)
    } else if let place = places.first(where: { $0.host == first })
      ?? (spec.authority.keyAt == .firstHost && leaving == nil ? nil : places.first)
    {
      chosen = (place.bytes, "\(place.host.name) \(place.host.layout.authorityCertificate)")
    } else if let place = places.first(where: { !abandoned.contains($0.host.name) }), let first {
      findings.append(
        Finding(
          .error, code: "ca.not-on-first-host", host: place.host.name,
          what: "there is a CA on \(place.host.name), but none on \(first.name), the first host",
          why: "clients that trust the existing CA would not trust a new one",
          fix:
            "copy certificate and key to \(first.name); or, if nobody trusts that CA, move \(place.host.layout.authorityCertificate) away"
        ))
    }
    guard let chosen else {
      plan = .new
      self.findings = findings
      return
    }
    parsed = parse(chosen.certificate, nil, chosen.from)
    if let parsed {
      if parsed.isAuthority != true {
        findings.append(
          Finding(
            .error, code: "ca.not-a-ca", what: "\(chosen.from) is not a CA certificate",
            why: "its basicConstraints do not say CA:TRUE",
            fix: "name the certificate of the CA that signs the members' certificates"))
      }
      if parsed.validity(at: now) == .expired {
        findings.append(
          Finding(
            .error, code: .caExpired, what: "the CA expired on \(parsed.notAfter.dayText)",
            why: "no certificate that it signs is valid", fix: "replace it: quorate certs rotate-ca"))
      }
      // Another CA in the configuration of a cluster that exists is how a rotation is asked for.
      let isNamed = brought != nil && leaving != nil && spec.authority.keyAt != .firstHost
      for place in places {
        guard !abandoned.contains(place.host.name),
          let other = parse(place.bytes, place.host.name, place.host.layout.authorityCertificate),
          other.fingerprint != parsed.fingerprint
        else { continue }
        findings.append(
          Finding(
            .error, code: .caForeign, host: place.host.name,
            what: "\(place.host.layout.authorityCertificate) is not the same CA as \(chosen.from)",
            why: "Quorate never overwrites an existing CA: somebody may trust it",
            fix: isNamed
              ? "to replace it, run quorate certs rotate-ca; to do anything else first, name the CA that the hosts "
                + "trust under `ca` again"
              : "find out whose it is; move it away if nobody needs it"))
      }
    }
    let source: AuthorityPlan.KeySource
    switch spec.authority.keyAt {
    case .issuer: source = .issuer
    case .operator: source = .operatorFile(spec.authority.keyFile ?? "")
    case .firstHost:
      // If another host is now the first one, the key moves there from the former first host.
      let onHost = ([first].compactMap(\.self) + (leaving == nil ? [] : hosts)).lazy.compactMap {
        host -> AuthorityPlan.KeySource? in
        let paths = [host.layout.authorityKey, host.adopted?.authorityKey].compactMap(\.self)
        return paths.first { observed[host.name]?.answers.file($0).kind == .regular }.map { .host(host.name, path: $0) }
      }.first
      source = onHost ?? .operatorFile(spec.authority.keyFile ?? "")
    }
    for host in hosts where observed[host.name]?.answers.file(host.layout.authorityKey).kind == .regular {
      guard spec.authority.keyAt != .firstHost || host != first else { continue }
      let isLeaving = !spec.hosts.contains(host)
      findings.append(
        Finding(
          .warning, code: .caKeyAstray, host: host.name,
          what: isLeaving
            ? "the CA's key stays on \(host.name), which leaves the cluster"
            : "the CA's key is on \(host.name) as well",
          why: "anyone who reads it can join the cluster",
          fix: "move \(host.layout.authorityKey) off that host, to a safe place: it may be the only copy"))
    }
    plan = .existing(certificate: chosen.certificate, key: source)
    self.findings = findings
  }

  /// The hosts with the CA of a run that ended before the first host got it, and with it the key: a run of this
  /// cluster prepared them, and no host has a member's data.
  private static func abandoned(_ spec: ClusterSpec, _ observed: [String: ObservedHost]) -> Set<String> {
    let isUnused = spec.hosts.allSatisfy { host in observed[host.name].map { !$0.hasRemains(host.layout) } ?? false }
    guard spec.authority.keyAt == .firstHost, spec.adopted == nil, isUnused else { return [] }
    let prepared = spec.hosts.dropFirst().filter { host in
      guard let record = observed[host.name]?.record(host.layout) else { return false }
      return record.cluster == spec.name && record.member == host.name && !record.isFounded
    }
    return Set(prepared.map(\.name))
  }
}

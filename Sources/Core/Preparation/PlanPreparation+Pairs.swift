/// The certificates and keys that hosts should hold, and how those are that they hold.
extension PlanPreparation {
  /// Whether a host has not all of its pairs, or one that has expired: no member starts there.
  func lacksPairs(_ host: HostSpec, _ observed: ObservedHost?, _ now: Instant) -> Bool {
    guard let observed else { return false }
    return CertificateRole.allCases.filter(\.isMembers).contains { role in
      let file = observed.answers.file(host.layout.certificate(role))
      let parsed = file.content.flatMap { try? settings.toolkit.parse(certificate: $0) }
      return observed.answers.file(host.layout.key(role)).kind != .regular
        || parsed?.validity(at: now) ?? .expired == .expired
    }
  }

  /// Judges the pairs of the control-plane nodes that were surveyed. Their owners stay the same.
  ///
  /// - Parameter takesOver: Whether nodes that have lost their etcd are among them.
  func nodes(
    _ survey: ClusterSurvey, authority: AuthorityResolution, now: Instant, windowSeconds: Int64?,
    takesOver: Bool
  ) -> [NodeInput] {
    guard settings.spec.apiserverClient != .none, let first = settings.spec.hosts.first else { return [] }
    return settings.spec.controlPlane.compactMap { node in
      guard let observed = survey.observed[node.name],
        survey.controlPlane?[node.name]?.isSomebodyElses != true
          || takesOver
            && survey.controlPlane?[node.name]?.link == .detached
      else { return nil }
      var member = assessment.context(of: first, token: nil, phase: .existing)
      member.host = node
      var service = ServiceReply()
      let seen = observed.answers.file(node.layout.certificate(.apiserverEtcdClient))
      if seen.kind == .regular { service.owner = seen.owner }
      let judged = pairs(
        member, observed, service: service, authority: authority, now: now, windowSeconds: windowSeconds,
        roles: [.apiserverEtcdClient])
      return judged.first.map { NodeInput(node: node, observed: observed, pair: $0) }
    }
  }

  /// Judges the certificates that a host should hold.
  func pairs(
    _ context: MemberContext, _ observed: ObservedHost, service: ServiceReply, authority: AuthorityResolution,
    now: Instant, windowSeconds: Int64?, roles: [CertificateRole]? = nil
  ) -> [PairState] {
    guard let release = KubernetesRelease(context.kubernetesVersion) else { return [] }
    let profiles = context.certificateProfiles(for: release)
    let layout = context.host.layout
    let roles =
      roles ?? CertificateRole.held(isFirst: context.isFirst, apiserverClient: settings.spec.apiserverClient)
    return roles.compactMap { role in
      guard let profile = profiles[role] else { return nil }
      let (certificate, key) = (layout.certificate(role), layout.key(role))
      let owner = service.owner(of: role)
      let file = observed.answers.file(certificate)
      let observation = CertificateObservation(
        certificateFile: file, keyFile: observed.answers.file(key),
        certificate: file.content.flatMap { try? settings.toolkit.parse(certificate: $0) },
        keyFingerprint: observed.keyFingerprints[key] ?? nil,
        isIssuedByAuthority: file.content.map { content in
          authority.plan.certificate.map { settings.toolkit.isIssued(content, by: $0) } ?? false
        } ?? false)
      let judgement = CertificateJudgement(
        of: observation,
        by: CertificateJudgement.Terms(
          profile: profile, owner: owner, now: now,
          renewalWindowSeconds: windowSeconds
            ?? CertificateJudgement.renewalWindow(validitySeconds: settings.spec.certificates.validitySeconds),
          authorityNotAfter: authority.parsed?.notAfter))
      let isFaulty = { (file: ObservedFile, mode: UInt16) in file.mode != mode || file.owner != owner }
      var attributes: [String: [String]] = [:]
      if !judgement.attributeReasons.isEmpty {
        if isFaulty(observation.keyFile, CertificateRole.keyMode) { attributes[key] = judgement.attributeReasons }
        if isFaulty(file, CertificateRole.certificateMode) { attributes[certificate] = judgement.attributeReasons }
      }
      // A request whose certificate is in place no longer counts, even if its files still exist.
      let pending = observed.pending(layout)[role].flatMap { request in
        request.profile == profile && request.publicKeyFingerprint != observation.certificate?.publicKeyFingerprint
          ? request : nil
      }
      return PairState(
        role: role, profile: profile, renewal: judgement.replacementReasons,
        isExpired: observation.certificate?.validity(at: now) == .expired,
        notAfter: observation.certificate?.notAfter, pending: pending, attributes: attributes)
    }
  }
}

/// Finds the certificates on hosts, on nodes and on the operator's machine.
struct CertificateFinder {
  let settings: RunSettings
  /// The cluster's CA, PEM; nil if there is none.
  let authority: [UInt8]?
  /// Whether the CA's key should be on the first host, and is nowhere.
  let isAuthorityKeyMissing: Bool
  /// The source addresses of peer connections.
  let peerSources: PeerSourceAddresses

  /// The certificates of a member's host.
  ///
  /// - Parameter shown: What its member shows, by role.
  func host(
    _ context: MemberContext, _ observed: ObservedHost, _ service: ServiceReply,
    _ shown: [CertificateRole: (endpoint: NetworkEndpoint, shown: Result<ServedCertificate, RunFailure>)]
  ) -> [FoundCertificate] {
    let layout = context.host.layout
    let profiles = profiles(context)
    let pending = observed.pending(layout)
    let roles = CertificateRole.held(isFirst: context.isFirst, apiserverClient: settings.spec.apiserverClient)
    var authority = authorityFile(
      .host, context.host.name, layout.authorityCertificate, owner: service.owner, in: observed)
    authority.authorityKey = .init(
      path: layout.authorityKey, file: observed.answers.file(layout.authorityKey),
      isMissing: context.isFirst && isAuthorityKeyMissing,
      isAtHome: context.isFirst && settings.spec.authority.keyAt == .firstHost)
    authority.folders = [layout.pkiFolder, layout.etcdPKIFolder].map { ($0, observed.answers.file($0)) }
    var certificates = [authority]
    for role in roles {
      let paths = (certificate: layout.certificate(role), key: layout.key(role))
      var found = FoundCertificate(
        holder: .host, host: context.host.name, name: role.rawValue, paths: (paths.certificate, paths.key),
        observation: observation(paths, in: observed), profile: profiles[role], owner: service.owner(of: role),
        pending: pending[role])
      if let member = shown[role] {
        found.served = served(member.shown, at: member.endpoint, found.observation.certificate)
      }
      if role.isMembers { found.neededAddresses = neededAddresses(role, context.host) }
      certificates.append(found)
    }
    return certificates
  }

  /// The certificates of a control-plane node: the CA's, and the kube-apiserver's own.
  func node(_ node: HostSpec, _ observed: ObservedHost) -> [FoundCertificate] {
    let paths = (
      certificate: node.layout.certificate(.apiserverEtcdClient), key: node.layout.key(.apiserverEtcdClient)
    )
    // It is a client of the members, and its certificate says nothing of the node.
    let context = settings.context(of: node, token: nil, phase: .existing)
    return [
      authorityFile(.controlPlane, node.name, node.layout.authorityCertificate, owner: nil, in: observed),
      FoundCertificate(
        holder: .controlPlane, host: node.name, name: CertificateRole.apiserverEtcdClient.rawValue,
        paths: (paths.certificate, paths.key), observation: observation(paths, in: observed),
        profile: profiles(context)[.apiserverEtcdClient],
        pending: observed.pending(node.layout)[.apiserverEtcdClient]),
    ]
  }

  /// What each certificate must contain; empty if the Kubernetes version is unknown.
  private func profiles(_ context: MemberContext) -> [CertificateRole: CertificateProfile] {
    guard settings.spec.kubernetesVersion != nil else { return [:] }
    return KubernetesRelease(context.kubernetesVersion).map(context.certificateProfiles) ?? [:]
  }

  /// The certificates on the operator's machine: the CA that the configuration names, and what was exported.
  ///
  /// - Throws: ``RunFailure`` when a file that is there cannot be read.
  func operatorFiles(exported: [String]) throws(RunFailure) -> [FoundCertificate] {
    var certificates: [FoundCertificate] = []
    let authority = settings.spec.authority
    if let certificate = authority.certificateFile {
      certificates.append(
        try operatorFile("ca", certificate, key: authority.keyAt == .issuer ? nil : authority.keyFile))
    }
    for folder in exported {
      let stem = folder + "/" + CertificateRole.apiserverEtcdClient.rawValue
      certificates.append(try operatorFile("ca", folder + "/etcd/ca.crt", key: nil))
      certificates.append(
        try operatorFile(CertificateRole.apiserverEtcdClient.rawValue, stem + ".crt", key: stem + ".key"))
    }
    return certificates
  }

  private func operatorFile(
    _ name: String, _ certificate: String, key: String?
  ) throws(RunFailure) -> FoundCertificate {
    let files = OperatorFiles()
    let content = files.exists(certificate) ? try files.read(certificate) : nil
    let secret = try key.flatMap { (path: String) throws(RunFailure) in
      files.exists(path) ? try files.readSecret(path) : nil
    }
    var seen = CertificateObservation.absent
    if let content {
      seen.certificateFile = ObservedFile(kind: .regular, mode: files.mode(of: certificate) ?? 0o644)
      seen.certificate = try? settings.toolkit.parse(certificate: content)
      seen.isIssuedByAuthority = isIssued(content, name)
    }
    if let key, let secret {
      seen.keyFile = ObservedFile(kind: .regular, mode: files.mode(of: key) ?? 0o600)
      seen.keyFingerprint = try? settings.toolkit.publicKeyFingerprint(ofKey: secret)
    }
    return FoundCertificate(
      holder: .operator, host: nil, name: name, paths: (certificate, key), observation: seen)
  }

  private func authorityFile(
    _ holder: CheckedCertificate.Holder, _ host: String, _ path: String, owner: FileOwner?, in observed: ObservedHost
  ) -> FoundCertificate {
    let file = observed.answers.file(path)
    return FoundCertificate(
      holder: holder, host: host, name: "ca", paths: (path, nil),
      observation: CertificateObservation(
        certificateFile: file, keyFile: .absent,
        certificate: file.content.flatMap { try? settings.toolkit.parse(certificate: $0) }, keyFingerprint: nil,
        isIssuedByAuthority: file.content.map { isIssued($0, "ca") } ?? false), owner: owner)
  }

  private func observation(
    _ paths: (certificate: String, key: String), in observed: ObservedHost
  ) -> CertificateObservation {
    let file = observed.answers.file(paths.certificate)
    return CertificateObservation(
      certificateFile: file, keyFile: observed.answers.file(paths.key),
      certificate: file.content.flatMap { try? settings.toolkit.parse(certificate: $0) },
      keyFingerprint: observed.keyFingerprints[paths.key] ?? nil,
      isIssuedByAuthority: file.content.map { isIssued($0, "") } ?? false)
  }

  /// Whether the cluster's CA issued a certificate; a CA's certificate must be the cluster's own.
  private func isIssued(_ content: [UInt8], _ name: String) -> Bool {
    guard let authority else { return true }
    guard name == "ca" else { return settings.toolkit.isIssued(content, by: authority) }
    // While a CA is rotated, some trust both.
    let (own, other) = (
      try? settings.toolkit.certificates(in: authority), try? settings.toolkit.certificates(in: content)
    )
    return !Set(own ?? []).isDisjoint(with: other ?? [])
  }

  private func served(
    _ shown: Result<ServedCertificate, RunFailure>, at endpoint: NetworkEndpoint, _ certificate: ParsedCertificate?
  ) -> CheckedCertificate.Served {
    switch shown {
    case .success(let served) where served.serial == certificate?.serial: .same(endpoint)
    case .success(let served): .other(endpoint, serial: served.serial)
    case .failure(let failure): .unseen(endpoint, why: failure.why)
    }
  }

  private func neededAddresses(_ role: CertificateRole, _ host: HostSpec) -> [(address: IPAddress, why: String)] {
    guard role == .peer else {
      return [(host.address, "clients connect to that address, and reject a certificate without it")]
    }
    var needed = [
      (address: host.address, why: "other members connect to that address, and reject a certificate without it")
    ]
    for source in peerSources.byHost[host.name] ?? [] where !needed.contains(where: { $0.address == source.address }) {
      needed.append(
        (
          source.address,
          "\(source.by) sees the member connect from that address, and rejects a peer without it; add it to `peerSANs`"
        ))
    }
    return needed
  }
}

/// Something that is wrong with a certificate and its key at a place: a case for each rule of ``CertificateRules``.
public enum CertificateFault: Sendable, Hashable {
  /// One of the two files.
  public enum Part: String, Sendable, Hashable {
    /// The certificate.
    case certificate
    /// Its key.
    case key
  }

  /// Neither file is there.
  case missing
  /// One of the files is not there, and the other one is.
  case incomplete(Part)
  /// Something else than a regular file is at a path.
  case misplaced(Part, ObservedFile.Kind)
  /// The file is not a certificate, or not a key.
  case unreadable(Part)
  /// The cluster's CA did not issue it.
  case otherAuthority
  /// The key belongs to another certificate.
  case otherKey
  /// It differs from its profile, in these ways.
  case otherContent([String])
  /// Its end has passed. `withAuthority`: the CA's has, too.
  case expired(withAuthority: Bool)
  /// It begins later.
  case notYetValid
  /// It ends soon. `withAuthority`: so does the CA, and another certificate would end no later.
  case expiring(withAuthority: Bool)
  /// A file has other permission bits than it should have.
  case mode(Part)
  /// A file has the wrong owner.
  case owner(Part)
}

/// The rules for a certificate and its key, for every caller: a plan that may replace them
/// (``CertificateJudgement``), or `quorate certs check`. The callers decide what follows from a fault, and how it is
/// reported.
public struct CertificateRules: Sendable, Hashable {
  /// What the certificate must contain; nil: unknown, or it does not matter (a CA).
  public var profile: CertificateProfile?
  /// The required owner of both files; nil: any.
  public var owner: FileOwner?
  /// The present moment.
  public var now: Instant
  /// How many seconds before its end a certificate counts as expiring.
  public var renewalWindowSeconds: Int64
  /// When the CA ends; nil: it is not known.
  public var authorityNotAfter: Instant?
  /// Whether a key belongs to it here. A CA's key is examined separately.
  public var hasKey: Bool
  /// Whether it is a copy outside the hosts, whose owner may keep others from reading the certificate.
  public var isCopy: Bool

  /// Makes rules.
  public init(
    profile: CertificateProfile?, owner: FileOwner?, now: Instant, renewalWindowSeconds: Int64,
    authorityNotAfter: Instant?, hasKey: Bool = true, isCopy: Bool = false
  ) {
    self.profile = profile
    self.owner = owner
    self.now = now
    self.renewalWindowSeconds = renewalWindowSeconds
    self.authorityNotAfter = authorityNotAfter
    self.hasKey = hasKey
    self.isCopy = isCopy
  }

  /// The faults of what was found; empty: none.
  public func faults(in found: CertificateObservation) -> [CertificateFault] {
    if found.certificateFile.kind == .absent, !hasKey || found.keyFile.kind == .absent { return [.missing] }
    var faults = place(.certificate, found.certificateFile, isReadable: found.certificate != nil)
    if hasKey { faults += place(.key, found.keyFile, isReadable: found.keyFingerprint != nil) }
    if let certificate = found.certificate {
      if !found.isIssuedByAuthority { faults.append(.otherAuthority) }
      if let key = found.keyFingerprint, key != certificate.publicKeyFingerprint { faults.append(.otherKey) }
      if let differences = profile?.differences(from: certificate), !differences.isEmpty {
        faults.append(.otherContent(differences))
      }
      if let fault = time(certificate, isIssuedByAuthority: found.isIssuedByAuthority) { faults.append(fault) }
    }
    faults += attributes(.certificate, found.certificateFile)
    if hasKey { faults += attributes(.key, found.keyFile) }
    return faults
  }

  /// How far away a moment is, in words: `within a day`, `in 1 day`, `in 20 days`.
  public func distanceText(to moment: Instant) -> String {
    let days = now.days(until: moment)
    return days == 0 ? "within a day" : days == 1 ? "in 1 day" : "in \(days) days"
  }

  private func place(_ part: CertificateFault.Part, _ file: ObservedFile, isReadable: Bool) -> [CertificateFault] {
    switch file.kind {
    case .absent: [.incomplete(part)]
    case .regular: isReadable ? [] : [.unreadable(part)]
    case .folder, .symlink, .other: [.misplaced(part, file.kind)]
    }
  }

  private func time(_ certificate: ParsedCertificate, isIssuedByAuthority: Bool) -> CertificateFault? {
    // Another CA's certificate may end when it likes: the cluster's CA would issue a longer one.
    let endsWithAuthority = isIssuedByAuthority && authorityNotAfter.map { certificate.notAfter >= $0 } ?? false
    switch certificate.validity(at: now) {
    case .expired: return .expired(withAuthority: endsWithAuthority)
    case .notYetValid: return .notYetValid
    case .valid:
      return certificate.notAfter < now.advanced(bySeconds: renewalWindowSeconds)
        ? .expiring(withAuthority: endsWithAuthority) : nil
    }
  }

  private func attributes(_ part: CertificateFault.Part, _ file: ObservedFile) -> [CertificateFault] {
    guard file.kind == .regular else { return [] }
    let isModeWrong =
      switch part {
      case .certificate: isCopy ? file.mode & 0o022 != 0 : file.mode != CertificateRole.certificateMode
      case .key: file.mode != CertificateRole.keyMode
      }
    return (isModeWrong ? [.mode(part)] : []) + (owner.map { $0 != file.owner } ?? false ? [.owner(part)] : [])
  }
}

/// How a time relates to a certificate's validity.
public enum CertificateValidity: Sendable, Hashable {
  /// Before it.
  case notYetValid
  /// Within it.
  case valid
  /// After it.
  case expired
}

extension ParsedCertificate {
  /// How a time relates to a certificate's validity. The first and the last second are part of it (RFC 5280 section
  /// 4.1.2.5), for etcd too (Go's `crypto/x509`, `Certificate.isValid`).
  public func validity(at moment: Instant) -> CertificateValidity {
    notAfter < moment ? .expired : notBefore > moment ? .notYetValid : .valid
  }
}

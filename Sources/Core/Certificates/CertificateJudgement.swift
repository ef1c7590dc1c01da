/// What was found of a certificate and its key on a host.
public struct CertificateObservation: Sendable, Codable, Hashable {
  /// What is at the certificate's path.
  public var certificateFile: ObservedFile
  /// What is at the key's path.
  public var keyFile: ObservedFile
  /// What the certificate says; nil: it cannot be read.
  public var certificate: ParsedCertificate?
  /// SHA-256 of the public key that belongs to the private key; nil: the key cannot be read.
  public var keyFingerprint: String?
  /// Whether the cluster's CA issued the certificate.
  public var isIssuedByAuthority: Bool

  /// Makes an observation.
  public init(
    certificateFile: ObservedFile, keyFile: ObservedFile, certificate: ParsedCertificate?, keyFingerprint: String?,
    isIssuedByAuthority: Bool
  ) {
    self.certificateFile = certificateFile
    self.keyFile = keyFile
    self.certificate = certificate
    self.keyFingerprint = keyFingerprint
    self.isIssuedByAuthority = isIssuedByAuthority
  }

  /// Neither the certificate nor the key is there.
  public static let absent = CertificateObservation(
    certificateFile: .absent, keyFile: .absent, certificate: nil, keyFingerprint: nil, isIssuedByAuthority: false)
}

/// Whether a certificate and its key on a host are right. Only their content counts, not who made them.
public struct CertificateJudgement: Sendable, Codable, Hashable {
  /// What a judgement needs to know besides the observation.
  public struct Terms: Sendable, Codable, Hashable {
    /// What the certificate must say.
    public var profile: CertificateProfile
    /// The required owner of both files.
    public var owner: FileOwner
    /// The present moment.
    public var now: Instant
    /// How many seconds before its end a certificate is replaced; see ``renewalWindow(validitySeconds:)``.
    public var renewalWindowSeconds: Int64
    /// When the CA expires. A certificate that lasts as long as its CA is not replaced, because a new one would not
    /// last longer.
    public var authorityNotAfter: Instant?

    /// Makes terms.
    public init(
      profile: CertificateProfile, owner: FileOwner, now: Instant, renewalWindowSeconds: Int64,
      authorityNotAfter: Instant? = nil
    ) {
      self.profile = profile
      self.owner = owner
      self.now = now
      self.renewalWindowSeconds = renewalWindowSeconds
      self.authorityNotAfter = authorityNotAfter
    }
  }

  /// Why a new key and certificate are needed, each a few words for a reader; empty: they are not.
  public var replacementReasons: [String]
  /// Which modes and owners are wrong: `chmod` and `chown` fix them.
  public var attributeReasons: [String]

  /// Whether nothing is wrong.
  public var isRight: Bool { replacementReasons.isEmpty && attributeReasons.isEmpty }

  /// Whether the pair must be replaced, which also puts modes and owners right.
  public var needsReplacement: Bool { !replacementReasons.isEmpty }

  /// All reasons, those for a replacement first.
  public var reasons: [String] { replacementReasons + attributeReasons }

  /// Judges what was found.
  public init(of observation: CertificateObservation, by terms: Terms) {
    let rules = CertificateRules(
      profile: terms.profile, owner: terms.owner, now: terms.now, renewalWindowSeconds: terms.renewalWindowSeconds,
      authorityNotAfter: terms.authorityNotAfter)
    replacementReasons = []
    attributeReasons = []
    for fault in rules.faults(in: observation) {
      switch fault {
      case .mode, .owner: attributeReasons += Self.reasons(for: fault, observation, rules)
      default: replacementReasons += Self.reasons(for: fault, observation, rules)
      }
    }
  }

  /// How many seconds before its end a certificate is replaced: thirty days, but at most a third of a new one's
  /// validity. Otherwise, a short-lived certificate would be replaced in every run.
  public static func renewalWindow(validitySeconds: Int64) -> Int64 { min(30 * 86_400, validitySeconds / 3) }

  /// A fault in a few words; empty if a new pair would not fix it.
  private static func reasons(
    for fault: CertificateFault, _ observation: CertificateObservation, _ rules: CertificateRules
  ) -> [String] {
    func file(_ part: CertificateFault.Part) -> ObservedFile {
      part == .key ? observation.keyFile : observation.certificateFile
    }
    let certificate = observation.certificate
    let end = certificate?.notAfter ?? rules.now
    switch fault {
    case .missing: return ["missing"]
    case .incomplete(let part): return ["\(part.rawValue) is missing"]
    case .misplaced(let part, .folder): return ["\(part.rawValue) is a folder"]
    case .misplaced(let part, .symlink): return ["\(part.rawValue) is a symbolic link"]
    case .misplaced(let part, _): return ["\(part.rawValue) is not a regular file"]
    case .unreadable(let part): return ["\(part.rawValue) cannot be read"]
    case .otherAuthority: return ["issued by another CA (\(certificate?.issuer ?? ""))"]
    case .otherKey: return ["key does not match"]
    case .otherContent(let differences): return differences
    case .expired: return ["expired \(end.dayText)"]
    case .notYetValid: return ["not valid before \(certificate?.notBefore.text ?? "")"]
    case .expiring(withAuthority: true): return []
    case .expiring: return ["expires \(end.dayText), \(rules.distanceText(to: end))"]
    case .mode(let part):
      let wanted = part == .key ? CertificateRole.keyMode : CertificateRole.certificateMode
      return ["\(part.rawValue) mode is \(file(part).mode.octalText), not \(wanted.octalText)"]
    case .owner(let part):
      return ["\(part.rawValue) owner is \(file(part).owner), not \(rules.owner ?? file(part).owner)"]
    }
  }
}

/// A certificate as it was found, and what is expected of it.
struct FoundCertificate {
  var holder: CheckedCertificate.Holder
  /// The host's or node's name; nil: the operator's machine.
  var host: String?
  var name: String
  var paths: (certificate: String, key: String?)
  var observation: CertificateObservation
  /// What it must contain; nil if that is unknown, or does not matter (a CA).
  var profile: CertificateProfile?
  /// The required owner of both files; nil: any.
  var owner: FileOwner?
  /// What the member shows in its place; nil: no listener shows it.
  var served: CheckedCertificate.Served?
  /// The addresses that it must hold for others to accept it, each with the reason.
  var neededAddresses: [(address: IPAddress, why: String)] = []
  /// What was asked for in its place.
  var pending: PendingRequest?
  /// For a CA, whether its key is kept on this host, or should be.
  var authorityKey: AuthorityKey?
  /// For a CA on a host, the folders with the host's pairs.
  var folders: [(path: String, file: ObservedFile)] = []

  /// A CA's key on a host. It is not read to be looked at.
  struct AuthorityKey {
    var path: String
    var file: ObservedFile
    /// Whether it should be there, and is nowhere else.
    var isMissing: Bool
    /// Whether this is the host that keeps it.
    var isAtHome: Bool
  }

  /// What it is judged by.
  struct Terms {
    var thresholds: CertificateCheck.Thresholds
    var now: Instant
    var authority: ParsedCertificate?
    /// What to type to have a pair replaced; `secondsLeft`: how long it can still be used, if nothing else is wrong.
    var remedy: (_ host: String?, _ name: String, _ secondsLeft: Int64?) -> String
  }

  /// Judges what was found.
  func judged(by terms: Terms) -> CheckedCertificate {
    var checked = CheckedCertificate(
      holder: holder, host: host, name: name, path: paths.certificate, certificate: observation.certificate,
      now: terms.now, served: served)
    checked.findings = findings(terms)
    return checked
  }

  private func findings(_ terms: Terms) -> [Finding] {
    let rules = rules(terms)
    let faults = rules.faults(in: observation)
    func told(_ include: (CertificateFault) -> Bool) -> [Finding] {
      faults.filter(include).compactMap { finding(for: $0, rules, terms) }
    }
    guard faults != [.missing] else { return told { _ in true } }
    return told(\.isOfFiles) + told { $0 == .otherKey } + told(\.isOfContent) + nameFindings(terms) + servedFindings
      + told { $0 == .mode(.key) } + told { $0 == .mode(.certificate) } + told(\.isOfOwner)
      + authorityKeyFindings + folderFindings
  }

  /// The rules for this place: they are a plan's, too.
  private func rules(_ terms: Terms) -> CertificateRules {
    CertificateRules(
      profile: profile, owner: owner, now: terms.now, renewalWindowSeconds: terms.thresholds.warningSeconds,
      authorityNotAfter: terms.authority?.notAfter, hasKey: paths.key != nil, isCopy: host == nil)
  }

  /// The text about a fault; nil: none.
  private func finding(for fault: CertificateFault, _ rules: CertificateRules, _ terms: Terms) -> Finding? {
    func path(_ part: CertificateFault.Part) -> String { part == .key ? paths.key ?? "" : paths.certificate }
    let certificate = observation.certificate
    switch fault {
    case .missing:
      let why = pending.map { "it was requested on \($0.since.dayText), and \($0.text)" } ?? ""
      return finding(.error, "missing", "the \(title) is missing", why, terms)
    case .incomplete(let part):
      return finding(.error, "missing", "the \(part.rawValue) \(path(part)) is missing", "", terms)
    case .misplaced(let part, _):
      return finding(.error, "unreadable", "\(path(part)) is not a regular file", "", terms)
    case .unreadable(let part):
      return finding(.error, "unreadable", "\(path(part)) does not contain a readable \(part.rawValue)", "", terms)
    case .otherKey:
      return finding(
        .error, "key", "the \(title) does not match its key",
        "\(path(.key)) is the key of another certificate", terms)
    case .otherAuthority:
      guard let certificate, let authority = terms.authority else { return nil }
      return finding(
        .error, "issuer", "the \(title) was issued by another CA",
        "its issuer is \(certificate.issuer); the cluster's CA ends in \(authority.fingerprint.suffix(8))", terms)
    case .otherContent(let differences):
      return finding(
        .warning, "profile", "the \(title) differs from the configuration", differences.joined(separator: "; "),
        terms)
    case .expired, .notYetValid, .expiring: return certificate.flatMap { timeFinding(fault, $0, rules, terms) }
    case .mode(.key):
      let mode = observation.keyFile.mode
      guard mode & 0o077 != 0 else {
        return finding(.warning, "mode", "the mode of \(path(.key)) is \(mode.octalText), not 0600", "", terms)
      }
      return finding(
        .error, "mode", "users other than the owner can use \(path(.key))", "its mode is \(mode.octalText), not 0600",
        terms)
    case .mode(.certificate):
      let mode = observation.certificateFile.mode.octalText
      return finding(.warning, "mode", "the mode of \(paths.certificate) is \(mode), not 0644", "", terms)
    case .owner(let part):
      let file = part == .key ? observation.keyFile : observation.certificateFile
      return finding(
        .warning, "owner", "\(path(part)) belongs to \(file.owner), not to \(owner ?? file.owner)", "", terms)
    }
  }

  private func timeFinding(
    _ fault: CertificateFault, _ certificate: ParsedCertificate, _ rules: CertificateRules, _ terms: Terms
  ) -> Finding? {
    let end = certificate.notAfter
    // What ends with its CA is not replaced by another that would, too.
    let rotation = "quorate certs rotate-ca replaces the CA, and every certificate with it"
    switch fault {
    case .expired(let withAuthority):
      return finding(
        .error, "expired", "the \(title) expired on \(end.dayText)", "", terms, fix: withAuthority ? rotation : nil)
    case .notYetValid:
      return finding(
        .error, "not-yet-valid", "the \(title) is not valid before \(certificate.notBefore.text)",
        "the clock may be wrong, here or where it was issued", terms)
    case .expiring(let withAuthority):
      let isCritical = end < terms.now.advanced(bySeconds: terms.thresholds.criticalSeconds)
      return finding(
        isCritical ? .error : .warning, "expires",
        "the \(title) expires \(rules.distanceText(to: end)), on \(end.dayText)",
        withAuthority && name != "ca" ? "so does the CA" : "", terms,
        fix: withAuthority
          ? rotation : terms.remedy(host, name, end.secondsSinceEpoch - terms.now.secondsSinceEpoch))
    default: return nil
    }
  }

  private var folderFindings: [Finding] {
    folders.filter { $0.file.kind == .folder && $0.file.mode & 0o022 != 0 }.map { folder in
      Finding(
        .error, code: "certificate.mode", host: host, what: "users other than the owner can write in \(folder.path)",
        why:
          "its mode is \(folder.file.mode.octalText), not 0755: anyone who can write there can replace them",
        fix: "quorate apply sets the mode")
    }
  }

  private var authorityKeyFindings: [Finding] {
    guard let key = authorityKey else { return [] }
    if key.isMissing {
      return [
        Finding(
          .warning, code: "certificate.ca-key", host: host, what: "the CA's key was not found: \(key.path)",
          why: "no certificate can be renewed without it",
          fix: "put it back, or set ca.key to its file; if it is lost, create a new CA: quorate certs rotate-ca")
      ]
    }
    guard key.file.kind == .regular, key.file.mode & 0o077 != 0 else { return [] }
    return [
      Finding(
        .error, code: "certificate.mode", host: host, what: "users other than the owner can use \(key.path)",
        why: "its mode is \(key.file.mode.octalText), not 0600: anyone who reads it can join the cluster",
        fix: (key.isAtHome ? "quorate apply sets the mode" : "move it off that host, to a safe place")
          + "; if somebody may have read it, replace the CA: quorate certs rotate-ca")
    ]
  }

  /// Whether it contains what others look for in it.
  private func nameFindings(_ terms: Terms) -> [Finding] {
    guard let certificate = observation.certificate else { return [] }
    return neededAddresses.filter { !certificate.addresses.contains($0.address) }.map { address, why in
      finding(.error, "address", "the \(title) lacks the address \(address)", why, terms)
    }
  }

  private var servedFindings: [Finding] {
    switch served {
    case .same?, nil: return []
    case .other(let endpoint, let serial)?:
      guard let certificate = observation.certificate else { return [] }
      return [
        Finding(
          .error, code: "certificate.served", host: host,
          what: "\(endpoint) does not present the certificate in \(paths.certificate)",
          why: "it presents the serial \(serial); the one on disk is \(certificate.serial)",
          fix: "find out what listens there; etcd reads the file at every handshake")
      ]
    case .unseen(let endpoint, let why)?:
      return [
        Finding(
          .warning, code: "certificate.unseen", host: host,
          what: "cannot tell which certificate \(endpoint) presents", why: why,
          fix: "quorate status shows the member's state; etcd answers clients only once it has a quorum")
      ]
    }
  }

  /// What it is called in a sentence.
  private var title: String { name == "ca" ? "CA's certificate" : "\(name) certificate" }

  private func finding(
    _ severity: Finding.Severity, _ code: String, _ what: String, _ why: String, _ terms: Terms, fix: String? = nil
  ) -> Finding {
    Finding(
      severity, code: "certificate.\(code)", host: host, what: what, why: why,
      fix: fix ?? terms.remedy(host, name, nil))
  }
}

extension CertificateFault {
  /// Whether a file is missing, in a wrong place, or unreadable.
  fileprivate var isOfFiles: Bool {
    switch self {
    case .missing, .incomplete, .misplaced, .unreadable: true
    default: false
    }
  }

  /// Whether it is about what the certificate says, or when.
  fileprivate var isOfContent: Bool {
    switch self {
    case .otherAuthority, .otherContent, .expired, .notYetValid, .expiring: true
    default: false
    }
  }

  fileprivate var isOfOwner: Bool { if case .owner = self { true } else { false } }
}

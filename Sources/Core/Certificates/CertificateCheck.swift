/// How the certificates of a cluster are: what `quorate certs check` finds out.
public struct CertificateCheck: Sendable, Codable, Hashable {
  /// When it was looked.
  public var checkedAt: Instant
  /// The cluster's CA; nil if there is none, or it cannot be read.
  public var authority: ParsedCertificate?
  /// Every certificate: the hosts' in the configuration's order, the operator's, the control plane's.
  public var certificates: [CheckedCertificate]
  /// The places that were looked at: hosts and control-plane nodes, by name, and whether they answered.
  public var places: [Place]

  /// A host or node that was asked.
  public struct Place: Sendable, Codable, Hashable {
    /// Its name.
    public var host: String
    /// Whether it answered.
    public var isReached: Bool

    /// Makes a value.
    public init(host: String, isReached: Bool) {
      self.host = host
      self.isReached = isReached
    }
  }

  /// Makes a value.
  public init(
    checkedAt: Instant, authority: ParsedCertificate?, certificates: [CheckedCertificate], places: [Place]
  ) {
    self.checkedAt = checkedAt
    self.authority = authority
    self.certificates = certificates
    self.places = places
  }

  /// Everything that was found, in the certificates' order.
  public var findings: [Finding] { certificates.flatMap(\.findings) }

  /// The worst level of all.
  public var level: CertificateLevel { certificates.map(\.level).max() ?? .right }

  /// The certificate that ends first.
  public var firstToEnd: CheckedCertificate? {
    certificates.filter { $0.certificate != nil }.min { ($0.daysLeft ?? 0) < ($1.daysLeft ?? 0) }
  }

  /// When to warn about expiry.
  public struct Thresholds: Sendable, Codable, Hashable {
    /// Less than so many seconds are a warning.
    public var warningSeconds: Int64
    /// Less than so many seconds are critical.
    public var criticalSeconds: Int64

    /// Makes thresholds.
    public init(warningSeconds: Int64, criticalSeconds: Int64) {
      self.warningSeconds = warningSeconds
      self.criticalSeconds = criticalSeconds
    }

    /// The warning comes when `apply` would replace the certificate: for a certificate with a validity of a year, 30
    /// days before its end. It is critical in the last quarter of that time, here 7 days before.
    ///
    /// - Parameter validitySeconds: For how long certificates are issued.
    public init(validitySeconds: Int64) {
      let window = CertificateJudgement.renewalWindow(validitySeconds: validitySeconds)
      self.init(warningSeconds: window, criticalSeconds: min(7 * 86_400, window / 4))
    }
  }
}

/// A certificate's status.
public enum CertificateLevel: Int, Sendable, Codable, Hashable, Comparable, CaseIterable {
  /// As it should be.
  case right = 0
  /// Something is due.
  case warning = 1
  /// It does not work, or will not soon.
  case critical = 2

  /// The better one is less.
  public static func < (left: CertificateLevel, right: CertificateLevel) -> Bool { left.rawValue < right.rawValue }
}

/// A certificate in one place, and the findings about it.
public struct CheckedCertificate: Sendable, Codable, Hashable {
  /// The host that has it, or the operator.
  public enum Holder: String, Sendable, Codable, Hashable {
    /// A member's host.
    case host
    /// The operator's machine.
    case `operator`
    /// A control-plane node.
    case controlPlane = "control-plane"
  }

  /// The certificate that the member shows, if it can be seen.
  public enum Served: Sendable, Codable, Hashable {
    /// The one on the disk.
    case same(NetworkEndpoint)
    /// Another one.
    case other(NetworkEndpoint, serial: String)
    /// It could not be seen, and why.
    case unseen(NetworkEndpoint, why: String)

    /// Where it was looked for.
    public var endpoint: NetworkEndpoint {
      switch self {
      case .same(let endpoint), .other(let endpoint, _), .unseen(let endpoint, _): endpoint
      }
    }
  }

  /// The host that has it, or the operator.
  public var holder: Holder
  /// The host's or node's name; nil: the operator's machine.
  public var host: String?
  /// Its name: `ca`, or a role's (``CertificateRole``).
  public var name: String
  /// Its path there.
  public var path: String
  /// What it says; nil: it is missing or cannot be read.
  public var certificate: ParsedCertificate?
  /// Whole days until its end, negative when that has passed; nil if ``certificate`` is nil.
  public var daysLeft: Int64?
  /// What the member shows; nil: no listener shows this certificate.
  public var served: Served?
  /// What is wrong with it, or worth knowing.
  public var findings: [Finding] = []

  /// Makes a value.
  public init(
    holder: Holder, host: String?, name: String, path: String, certificate: ParsedCertificate?, now: Instant,
    served: Served? = nil
  ) {
    self.holder = holder
    self.host = host
    self.name = name
    self.path = path
    self.certificate = certificate
    daysLeft = certificate.map { now.days(until: $0.notAfter) }
    self.served = served
  }

  /// The worst of what was found.
  public var level: CertificateLevel {
    findings.map { finding in
      switch finding.severity {
      case .error: .critical
      case .warning: .warning
      case .note: .right
      }
    }.max() ?? .right
  }

  /// Its location, for display: a host's name, or `operator`.
  public var place: String { host ?? "operator" }
}

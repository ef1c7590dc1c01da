/// Where a run's CA comes from, and where its key is.
public enum AuthorityPlan: Sendable, Codable, Hashable {
  /// It exists.
  case existing(certificate: [UInt8], key: KeySource)
  /// It is made in this run.
  case new

  /// Where the CA's key is read from when something must be signed.
  public enum KeySource: Sendable, Codable, Hashable {
    /// A file on a host.
    case host(String, path: String)
    /// A file on the operator's machine.
    case operatorFile(String)
    /// With the issuer.
    case issuer
  }

  /// Whether it exists, and it is unknown where its key is.
  package var isKeyMissing: Bool { if case .existing(_, .operatorFile("")) = self { true } else { false } }

  /// The certificate, PEM, if it exists.
  public var certificate: [UInt8]? { if case .existing(let certificate, _) = self { certificate } else { nil } }
}

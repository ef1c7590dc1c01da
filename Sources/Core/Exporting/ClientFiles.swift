/// The three files that a kube-apiserver needs to reach the cluster: the CA's certificate, and its own client
/// certificate and key.
public struct ClientFiles: Sendable {
  /// One of the files.
  public struct File: Sendable {
    /// Its path in the `pki` folder, as kubeadm names it: `etcd/ca.crt`.
    public let name: String
    /// Permission bits.
    public let mode: UInt16
    /// Its content. A key is only ever in memory that is wiped.
    public let content: SecretBytes
  }

  /// The files, with the key before its certificate: a pair is replaced as a pair.
  public let files: [File]
  /// When the certificate expires.
  public let notAfter: Instant

  init(authority: [UInt8], certificate: [UInt8], key: SecretBytes, notAfter: Instant) {
    files = [
      File(name: "etcd/ca.crt", mode: CertificateRole.certificateMode, content: SecretBytes(authority)),
      File(name: "apiserver-etcd-client.key", mode: CertificateRole.keyMode, content: key),
      File(name: "apiserver-etcd-client.crt", mode: CertificateRole.certificateMode, content: SecretBytes(certificate)),
    ]
    self.notAfter = notAfter
  }
}

/// What happened to a file that was to be put somewhere.
public struct PlacedFile: Sendable, Codable, Hashable {
  /// What was done.
  public enum Change: String, Sendable, Codable, Hashable {
    /// It was missing.
    case added
    /// A different file was there.
    case replaced
    /// Only its mode was corrected.
    case mode
    /// It was already right.
    case unchanged
  }

  /// Its path.
  public var path: String
  /// What was done.
  public var change: Change

  /// Makes a value.
  public init(path: String, change: Change) {
    self.path = path
    self.change = change
  }
}

extension RunFailure {
  /// The failure if different files exist where the exported ones belong, and the user has not allowed replacing them.
  static func differentFiles(_ paths: [String], host: String?) -> RunFailure {
    RunFailure(
      host: host, code: "export.different",
      what: "\(host.map { "\($0) has" } ?? "there are") other files already: \(paths.joined(separator: ", "))",
      why: "they may be another cluster's client pair, so they are not overwritten unless you say so",
      fix: "check whose they are; to overwrite them, keep a copy, then add --replace")
  }
}

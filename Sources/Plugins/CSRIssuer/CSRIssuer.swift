public import QuorateContracts
internal import QuoratePKI

/// The issuer `csr`, which signs nothing itself. It puts signing requests into a folder on the operator's machine. The
/// owner of the CA signs them there at any time, and a later run picks up the certificates.
///
/// A request is identified by its file: as long as the file of that name contains the same request, its certificate is
/// awaited. So nothing is lost if a run is interrupted, and a new request replaces an older one.
public struct CSRIssuer: CertIssuer {
  /// Its name, its settings and how it is created.
  public static let registration = PluginRegistration(
    descriptor: PluginDescriptor(
      id: "csr", kind: .certIssuer, version: "1.0.0",
      summary: "Leaves signing requests in a folder, and continues once somebody has put the certificates there.",
      settings: SchemaObject([
        SchemaKey(
          "folder", .string(form: "path"), required: true, example: "./requests",
          "A folder on the operator's machine, one for each cluster; it is created if it does not exist. A run writes "
            + "`NAME.csr` and what each certificate must say, ends with exit status 75, and waits for `NAME.crt`."),
        SchemaKey(
          "keyAlgorithm", .oneOf(KeyAlgorithm.allCases.map(\.rawValue)), default: KeyAlgorithm.ecdsaP256.rawValue,
          "Algorithm and size of every key, with kubeadm's names."),
        SchemaKey(
          "validity", .duration, default: "8760h",
          "How long a member's certificates may be valid, from the run that picks them up. A shorter validity is "
            + "accepted too."),
      ]),
      keepsAuthorityKey: true, needsAuthorityCertificate: true),
    make: .certIssuer { (settings, context) throws(PluginError) in
      guard let folder = settings["folder"].string, !folder.isEmpty else {
        throw PluginError(plugin: "csr", why: "no folder is set", fix: "add `folder: ./requests`", setting: "folder")
      }
      return CSRIssuer(folder: OperatorPath.resolved(folder, from: context.baseFolder))
    })

  let folder: String
  private let toolkit: OpenSSLToolkit

  /// Creates an issuer.
  ///
  /// - Parameters:
  ///   - folder: The folder for requests, an absolute path.
  ///   - clock: The current time, for checking the certificates; nil: the system clock.
  public init(folder: String, clock: (@Sendable () -> Instant)? = nil) {
    self.folder = folder
    toolkit = clock.map { OpenSSLToolkit(clock: $0) } ?? OpenSSLToolkit()
  }

  /// Returns the user's CA. Never creates one.
  public func authority(_ request: AuthorityRequest) async throws(PluginError) -> AuthorityReply {
    guard let existing = request.existing else {
      throw PluginError(
        plugin: "csr", why: "there is no CA, and this issuer does not create one",
        fix: "name the certificate of the CA that will sign: `ca: {keyAt: issuer, certificate: ./ca.crt}`")
    }
    guard try toolkit.parse(certificate: existing.certificate).isAuthority == true else {
      throw PluginError(
        plugin: "csr",
        why: "the certificate named for the CA is not a CA certificate: its basicConstraints do not say CA:TRUE",
        fix: "name the certificate of the CA that signs the requests")
    }
    return AuthorityReply(material: AuthorityMaterial(certificate: existing.certificate), isNew: false)
  }

  /// Picks up the certificates signed so far, and leaves the other requests to be signed.
  public func issue(_ batch: IssueBatch) async throws(PluginError) -> [IssueReply] {
    let (folder, toolkit) = (folder, toolkit)
    return try await WorkThreads.run { () throws(PluginError) in
      let files = RequestFolder(folder, toolkit: toolkit)
      try files.prepare()
      var replies: [IssueReply] = []
      var pending: [(name: String, request: IssueRequest)] = []
      for request in batch.requests {
        guard let name = RequestFolder.name(of: request.id) else {
          replies.append(
            IssueReply(
              id: request.id, answer: .refused(why: "its name cannot be used as a file name", retryable: false)))
          continue
        }
        let answer = try files.answer(to: request, name: name, authority: batch.authority.certificate)
        if case .pending = answer { pending.append((name, request)) }
        replies.append(IssueReply(id: request.id, answer: answer))
      }
      try files.describe(pending, authority: try toolkit.parse(certificate: batch.authority.certificate))
      return replies
    }
  }
}

/// Turns certificate signing requests into certificates. It sees CSRs only, never a private key of a leaf.
///
/// **Who calls it.** The runner, on the operator's machine, at the beginning of the stage that has certificates to
/// issue (`files`, later `update`) and before that stage touches a host or a stage that exists only for it: first
/// ``authority(_:)``, then ``issue(_:)`` with all requests of the stage as one batch. Keys are made meanwhile, so
/// nothing may be assumed of their order.
///
/// **How often.** ``authority(_:)`` is called once in a run that issues a certificate or writes a CA made by that run,
/// and by `quorate plugins doctor` if a CA exists. If the issuer keeps the key and the configuration does not name the CA's
/// certificate, it is also called for each plan that could issue certificates. ``issue(_:)`` is called once when
/// certificates are due, and at most three times if requests were refused as retryable. A request that was answered
/// ``IssueAnswer/pending(token:awaiting:)`` comes again in later runs, never in the same one: the same bytes, with the
/// token, as long as the same certificate is wanted. The issuer is not told when it is no longer wanted.
///
/// **Idempotence.** The same certificate may be asked for again after a crash, with another key and without a token.
/// Issuing twice is allowed, and each answer must be right on its own. A request that is still pending under the same
/// id is then abandoned. ``authority(_:)`` must not make a second CA if it is given one.
///
/// **Cancellation.** An issuer that is waiting for a person stops waiting and throws. What it issued so far is lost
/// to the caller, which asks again in its next run.
///
/// **Errors, and what is retried.** Requests of a batch that were answered ``IssueAnswer/refused(why:retryable:)``
/// with `retryable` are sent again on their own, after one second and once more after another five. Any other
/// refusal, a pending request, a missing answer or a thrown ``PluginError`` ends the run before anything is written
/// to a host: the stage `service` starts once the certificates are there.
///
/// **Pending requests.** If a request is pending, its key, the request, the token and what is awaited are kept on the
/// host that will use it (`/etc/kubernetes/quorate/pending`). So are the certificates issued in the same batch, which
/// are not asked for again. The run ends with exit status 75 and says what is awaited. A token is text of at most
/// 8192 bytes, without secrets, and is given back only to the issuer with the same name. If nothing is pending and
/// something is refused, the new keys of the stage are dropped: the next run makes new ones and new requests.
///
/// **What comes back is checked** before use, whichever issuer it is from: public key, subject, every SAN and no
/// others, usages, CA:FALSE, valid now, no longer than its CA and no longer than requested, chain.
public protocol CertIssuer: Sendable {
  /// Says which CA it issues from. If making a CA is its job and there is none, it makes one.
  ///
  /// - Parameter request: What is known about the CA: its certificate and key if the user or a host has them, and the
  ///   profile for a new one.
  /// - Returns: The CA's certificate. If this call made the CA, also its key, which Core puts only where the
  ///   configuration says (`ca.keyAt`). If there is a CA already, it must be that one: the run ends if another is
  ///   named.
  /// - Throws: ``PluginError`` if there is no usable CA and none may be made.
  func authority(_ request: AuthorityRequest) async throws(PluginError) -> AuthorityReply

  /// Answers a batch of requests, one answer each, in any order.
  ///
  /// - Throws: ``PluginError`` when no request can be answered; a single one that cannot is `refused`.
  func issue(_ batch: IssueBatch) async throws(PluginError) -> [IssueReply]
}

/// A certificate authority, as far as it is known.
public struct AuthorityMaterial: Sendable {
  /// The CA's certificate, PEM.
  public var certificate: [UInt8]
  /// Its private key, PEM; nil if only the issuer has it or none is needed.
  public var key: SecretBytes?

  /// Creates a value.
  public init(certificate: [UInt8], key: SecretBytes? = nil) {
    self.certificate = certificate
    self.key = key
  }
}

/// What an issuer needs to name, or make, its CA.
public struct AuthorityRequest: Sendable {
  /// The CA that exists already; nil: none was found.
  public var existing: AuthorityMaterial?
  /// What a new CA looks like.
  public var profile: AuthorityProfile

  /// Creates a request.
  public init(existing: AuthorityMaterial?, profile: AuthorityProfile) {
    self.existing = existing
    self.profile = profile
  }
}

/// What a new CA looks like (kubeadm `certlist.go`, etcd-ca).
public struct AuthorityProfile: Sendable, Codable, Hashable {
  /// Its common name; kubeadm's is `etcd-ca`. It is also its only DNS SAN where `commonNameIsSAN`.
  public var commonName: String
  /// Whether the common name is added as a DNS SAN (kubeadm since 1.22).
  public var commonNameIsSAN: Bool
  /// The key's algorithm.
  public var keyAlgorithm: KeyAlgorithm
  /// The start of its validity.
  public var notBefore: Instant
  /// The end of its validity.
  public var notAfter: Instant

  /// Creates a profile.
  public init(
    commonName: String, commonNameIsSAN: Bool, keyAlgorithm: KeyAlgorithm, notBefore: Instant, notAfter: Instant
  ) {
    self.commonName = commonName
    self.commonNameIsSAN = commonNameIsSAN
    self.keyAlgorithm = keyAlgorithm
    self.notBefore = notBefore
    self.notAfter = notAfter
  }
}

/// The CA an issuer issues from.
public struct AuthorityReply: Sendable {
  /// The CA; its key is set only when this call made it.
  public var material: AuthorityMaterial
  /// Whether this call made it.
  public var isNew: Bool

  /// Creates a reply.
  public init(material: AuthorityMaterial, isNew: Bool) {
    self.material = material
    self.isNew = isNew
  }
}

/// All requests of one run.
public struct IssueBatch: Sendable {
  /// The CA to issue from. Its key is set if the configuration keeps it with the user or on a host.
  public var authority: AuthorityMaterial
  /// The requests.
  public var requests: [IssueRequest]

  /// Creates a batch.
  public init(authority: AuthorityMaterial, requests: [IssueRequest]) {
    self.authority = authority
    self.requests = requests
  }
}

/// One certificate that is asked for.
public struct IssueRequest: Sendable, Codable {
  /// Names the request within its batch (`infra0/etcd/server`).
  public var id: String
  /// The signing request (PKCS #10), DER.
  public var csr: [UInt8]
  /// What the certificate must say. An issuer may refuse; it may not change it.
  public var profile: CertificateProfile
  /// The start of the requested validity.
  public var notBefore: Instant
  /// The latest end of its validity.
  public var notAfter: Instant
  /// The token from an earlier run's `pending` answer to the same request; nil on the first request, or if it went to
  /// another issuer before.
  public var token: String?

  /// Creates a request.
  public init(
    id: String, csr: [UInt8], profile: CertificateProfile, notBefore: Instant, notAfter: Instant, token: String? = nil
  ) {
    self.id = id
    self.csr = csr
    self.profile = profile
    self.notBefore = notBefore
    self.notAfter = notAfter
    self.token = token
  }
}

/// The answer to one request.
public struct IssueReply: Sendable, Codable {
  /// The request's id.
  public var id: String
  /// The result.
  public var answer: IssueAnswer

  /// Creates a reply.
  public init(id: String, answer: IssueAnswer) {
    self.id = id
    self.answer = answer
  }
}

/// The result of a request.
public enum IssueAnswer: Sendable, Codable, Hashable {
  /// Issued: the certificate, then any intermediates, each DER.
  case issued(chain: [[UInt8]])
  /// Not yet: ask again with the token. `awaiting` says who or what is awaited, in a form that fits after "awaiting":
  /// a few words, a path.
  case pending(token: String, awaiting: String)
  /// No: `why` is a sentence without a full stop; `retryable` says whether the same request may be sent again.
  case refused(why: String, retryable: Bool)
}

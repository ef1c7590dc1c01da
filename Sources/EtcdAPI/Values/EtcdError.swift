/// Why a member could not be asked, or did not do what it was asked.
public struct EtcdError: Error, Sendable, Codable, Hashable, CustomStringConvertible {
  /// The kinds of failure that a caller may want to tell apart.
  public enum Code: String, Sendable, Codable, Hashable, CaseIterable {
    /// No connection: nothing listens, no route, or the transport could not open a stream.
    case unreachable
    /// The connection ended while something was in progress.
    case connectionLost = "connection-lost"
    /// No answer in time.
    case timedOut = "timed-out"
    /// The calling task was cancelled, or the client was closed.
    case cancelled
    /// The member's certificate is no longer valid.
    case serverCertificateExpired = "server-certificate-expired"
    /// The member's certificate is not valid yet: a clock is wrong on one side.
    case serverCertificateNotYetValid = "server-certificate-not-yet-valid"
    /// The member's certificate was not issued by the CA that was given.
    case serverCertificateUntrusted = "server-certificate-untrusted"
    /// The member's certificate is not for the address that was asked.
    case serverCertificateWrongName = "server-certificate-wrong-name"
    /// The member's certificate was refused for another reason.
    case serverCertificateRejected = "server-certificate-rejected"
    /// The member refused the client certificate, which is no longer valid.
    case clientCertificateExpired = "client-certificate-expired"
    /// The member refused the client certificate: most often it trusts another CA.
    case clientCertificateRefused = "client-certificate-refused"
    /// The client certificate, its key or the CA cannot be read, or certificate and key do not belong together.
    case credentialUnusable = "credential-unusable"
    /// TLS failed in another way.
    case tlsFailed = "tls-failed"
    /// etcd refused; ``EtcdError/refusal`` has its message.
    case refused
    /// The server is not etcd, or an etcd that does not have this call.
    case notEtcd = "not-etcd"
    /// More bytes than the caller's limit.
    case answerTooLarge = "answer-too-large"
    /// A snapshot's bytes are not what the member sent, or could not be written.
    case snapshotFailed = "snapshot-failed"
    /// The client's library cannot do this, or this program has a bug.
    case `internal`
  }

  /// What kind of failure it is.
  public var code: Code
  /// Which member was asked: the host's name if it has one, and the address.
  public var member: String
  /// What was asked, as etcdctl names it: `member list`.
  public var call: String
  /// What happened, in a sentence without a full stop, without secrets.
  public var why: String
  /// What the user can do about it; empty if there is nothing to say.
  public var fix: String
  /// etcd's message, if it refused.
  public var refusal: EtcdRefusal?
  /// Whether a requested change may have been made although no answer says so: check the state before asking again.
  public var mayHaveHappened: Bool
  /// The right that is missing in etcd's authentication, if that is why the member refused.
  public var denial: EtcdDenial?

  /// Creates an error.
  public init(
    _ code: Code, member: String, call: String, why: String, fix: String = "", refusal: EtcdRefusal? = nil,
    mayHaveHappened: Bool = false
  ) {
    self.code = code
    self.member = member
    self.call = call
    self.why = why
    self.fix = fix
    self.refusal = refusal
    self.mayHaveHappened = mayHaveHappened
  }

  /// Whether a retry may succeed without any intervention.
  public var isRetryable: Bool {
    switch code {
    case .unreachable, .connectionLost, .timedOut: true
    case .refused: refusal?.isPassing ?? false
    default: false
    }
  }

  /// `infra0 (10.0.0.6:2379) did not answer "member list": no answer within 5 seconds`.
  public var description: String { "\(member) did not answer \"\(call)\": \(why)" }
}

extension EtcdRefusal {
  /// Whether etcd may accept the same request later without anyone doing anything: no leader, a timeout, too many
  /// requests, a learner that is not yet in sync, members that have not been connected for long enough (etcd
  /// `rpctypes/error.go`).
  public var isPassing: Bool {
    // 4 deadline exceeded, 8 resource exhausted, 14 unavailable; NOSPACE is resource exhausted too and is not
    // transient.
    switch code {
    case 4, 14: true
    case 8: !message.contains("database space exceeded")
    case 9: message.contains("in sync with leader")
    default: false
    }
  }
}

public import QuorateContracts

/// The conformance suite of ``CertIssuer``: what every issuer must do. It tries the issuer with a new CA, with an
/// existing one, and with requests that must be refused. No host is needed.
///
/// ```swift
/// #expect(try await CertIssuerConformance(OpenSSLIssuer(), toolkit: OpenSSLToolkit(), now: now).violations() == [])
/// ```
public struct CertIssuerConformance {
  private let issuer: any CertIssuer
  private let toolkit: any CertificateToolkit
  private let now: Instant
  private let existing: AuthorityMaterial?
  private let clientOrganization: String?
  private let sign: (([IssueRequest]) async throws -> Void)?
  private var requestCount = 40

  /// Creates a suite for an issuer whose clients' certificates have no organization.
  ///
  /// - Parameters:
  ///   - issuer: The issuer.
  ///   - toolkit: Makes keys and requests, and checks the certificates.
  ///   - now: The current time, the same as the toolkit's.
  ///   - existing: The CA to issue from; nil: the issuer makes one.
  ///   - sign: Gets requests signed that the issuer left pending; nil: they stay pending.
  public init(
    _ issuer: any CertIssuer, toolkit: any CertificateToolkit, now: Instant, existing: AuthorityMaterial? = nil,
    signing sign: (([IssueRequest]) async throws -> Void)? = nil
  ) {
    self.init(issuer, toolkit: toolkit, now: now, existing: existing, clientOrganization: nil, signing: sign)
  }

  /// Creates a suite.
  ///
  /// - Parameters:
  ///   - issuer: The issuer.
  ///   - toolkit: Makes keys and requests, and checks the certificates.
  ///   - now: The current time, the same as the toolkit's.
  ///   - existing: The CA to issue from; nil: the issuer makes one.
  ///   - clientOrganization: The organization in clients' certificates: up to Kubernetes 1.28 `system:masters`, then
  ///     none. A server that signs often has a fixed one.
  ///   - sign: Gets requests signed that the issuer left pending; nil: they stay pending.
  public init(
    _ issuer: any CertIssuer, toolkit: any CertificateToolkit, now: Instant, existing: AuthorityMaterial? = nil,
    clientOrganization: String?, signing sign: (([IssueRequest]) async throws -> Void)? = nil
  ) {
    self.issuer = issuer
    self.toolkit = toolkit
    self.now = now
    self.existing = existing
    self.clientOrganization = clientOrganization
    self.sign = sign
  }

  /// The same suite with fewer requests at once. It sends at least two, and always one batch of five, most of which must
  /// be refused.
  ///
  /// - Parameter count: How many the issuer may be sent; nil: as many as usual.
  package func sending(atMost count: Int?) -> CertIssuerConformance {
    var suite = self
    suite.requestCount = max(2, min(requestCount, count ?? requestCount))
    return suite
  }

  /// What the issuer does wrong, one sentence each.
  public func violations() async throws -> [String] {
    var found: [String] = []
    let profile = AuthorityProfile(
      commonName: "conformance-ca", commonNameIsSAN: true, keyAlgorithm: .ecdsaP256,
      notBefore: now.advanced(bySeconds: -300), notAfter: now.advanced(bySeconds: 87_600 * 3600))
    let first = try await issuer.authority(AuthorityRequest(existing: existing, profile: profile))
    if existing != nil {
      if first.isNew { found.append("makes a CA although it was given one") }
      if first.material.certificate != existing?.certificate { found.append("names another CA than it was given") }
    }
    if !first.isNew, first.material.key != nil { found.append("gives the key of a CA that it did not make") }
    // The runner passes on the key that was just made, or the existing one from the place that the configuration
    // names.
    var authority = first.material
    authority.key = first.material.key ?? existing?.key
    let second = try await issuer.authority(AuthorityRequest(existing: authority, profile: profile))
    if second.isNew { found.append("makes a second CA") }
    if second.material.certificate != authority.certificate { found.append("names another CA the second time") }
    found += try await checkBatch(from: authority)
    found += try await checkRefusals(from: authority)
    return found
  }

  /// Sends forty requests in one batch, or fewer if the issuer may not be sent so many, twice. Each must be answered
  /// once, and each certificate must be right. One is for a client: it has only a common name, and must not be valid for
  /// servers.
  private func checkBatch(from authority: AuthorityMaterial) async throws -> [String] {
    var found: [String] = []
    let client = CertificateProfile(
      commonName: "client", organization: clientOrganization, isServer: false, isClient: true, keyAlgorithm: .ecdsaP256)
    var requests = try await makeRequests(
      (0..<requestCount - 1).map { Self.member("member-\($0)") } + [client], from: authority)
    for attempt in ["", "the second time, ", "when all are signed, "] {
      let isSigned = attempt.hasPrefix("when")
      let open = requests.filter { $0.token != nil }
      if isSigned {
        // A later run does the same: it sends the same requests, each with its token.
        guard let sign, !open.isEmpty else { break }
        try await sign(open)
      }
      let replies = try await issuer.issue(IssueBatch(authority: authority, requests: requests))
      var refused = SharedReasons()
      var wrong = SharedReasons()
      for request in requests {
        let answers = replies.filter { $0.id == request.id }.map(\.answer)
        guard answers.count == 1, let answer = answers.first else {
          found.append("\(attempt)answers \(request.id) \(answers.count) times")
          continue
        }
        switch answer {
        case .issued(let chain):
          do {
            _ = try toolkit.verify(chain: chain, against: request, authority: authority.certificate)
          } catch { wrong.add(error.why, of: request.id) }
        case .pending where isSigned: found.append("\(attempt)leaves \(request.id) pending")
        case .pending(let token, let awaiting):
          for index in requests.indices where requests[index].id == request.id { requests[index].token = token }
          if token.isEmpty || awaiting.isEmpty {
            found.append("\(attempt)leaves \(request.id) pending without saying for what")
          }
        case .refused(let why, _): refused.add(why, of: request.id)
        }
      }
      found += refused.all.map { "\(attempt)refuses \($0.requests): \($0.why)" }
      found += wrong.all.map { "\(attempt)issues a wrong certificate for \($0.requests): \($0.why)" }
      if replies.count != requests.count {
        found.append("\(attempt)gives \(replies.count) answers to \(requests.count) requests")
      }
    }
    return found
  }

  /// Sends requests that must not be granted, together with a valid one. Each must be refused on its own, with a
  /// reason.
  private func checkRefusals(from authority: AuthorityMaterial) async throws -> [String] {
    var found: [String] = []
    // What is wrong with each, in a clause after its name.
    let faults = [
      ("right", ""), ("broken", "its signing request was changed after it was signed"),
      ("other-key", "its signing request is for the name `right`, and its profile for `other-key`"),
      ("other-names", "its profile has the name `elsewhere.example`, and its signing request does not"),
      ("too-long", "it would be valid for longer than the CA"),
    ]
    var requests = try await makeRequests(faults.map { Self.member($0.0) }, from: authority)
    requests[1].csr[requests[1].csr.count / 2] ^= 0x55
    requests[2].csr = requests[0].csr
    requests[3].profile.dnsNames.append("elsewhere.example")
    requests[4].notAfter = now.advanced(bySeconds: 200 * 8_760 * 3600)
    let replies = try await issuer.issue(IssueBatch(authority: authority, requests: requests))
    for (index, request) in requests.enumerated() {
      switch replies.first(where: { $0.id == request.id })?.answer {
      case .issued where index > 0:
        found.append("issues \(request.id), which it must refuse: \(faults[index].1)")
      case .refused(let why, _):
        if index == 0 { found.append("refuses a right request that comes with wrong ones: \(why)") }
        if why.isEmpty { found.append("refuses \(request.id) without a reason") }
      case nil: found.append("does not answer \(request.id)")
      default: break
      }
    }
    return found
  }

  /// The profile of a member's certificate.
  private static func member(_ name: String) -> CertificateProfile {
    CertificateProfile(
      commonName: name, dnsNames: ["localhost", name].sorted(), addresses: [.loopbackV4, .loopbackV6], isServer: true,
      isClient: true, keyAlgorithm: .ecdsaP256)
  }

  /// Requests like those of a run: no certificate is valid for longer than its CA.
  private func makeRequests(
    _ profiles: [CertificateProfile], from authority: AuthorityMaterial
  ) async throws -> [IssueRequest] {
    let parsed = try toolkit.parse(certificate: authority.certificate)
    let (start, end) = (now.advanced(bySeconds: -300), now.advanced(bySeconds: 8_760 * 3600))
    return zip(profiles, try await toolkit.makeKeys(for: profiles)).map { profile, pair in
      IssueRequest(
        id: profile.commonName, csr: pair.csr, profile: profile, notBefore: max(start, parsed.notBefore),
        notAfter: min(end, parsed.notAfter))
    }
  }
}

/// The reasons for refusals, each with its requests: a server that refuses everything has one reason, not forty.
private struct SharedReasons {
  private var reasons: [(why: String, ids: [String])] = []

  mutating func add(_ why: String, of id: String) {
    if let index = reasons.firstIndex(where: { $0.why == why }) {
      reasons[index].ids.append(id)
    } else {
      reasons.append((why, [id]))
    }
  }

  /// Each reason, and its requests: `member-0`, or `member-0 and 38 others`.
  var all: [(requests: String, why: String)] {
    reasons.map { why, ids in
      let others = ids.count - 1
      let more = others == 0 ? "" : " and \(others) other\(others == 1 ? "" : "s")"
      return ((ids.first ?? "") + more, why)
    }
  }
}

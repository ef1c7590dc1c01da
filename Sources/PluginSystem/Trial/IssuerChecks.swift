internal import QuorateContracts
internal import QuoratePluginHost
internal import QuorateTesting

extension PluginTrial {
  /// The checks for an issuer.
  var issuerChecks: [@Sendable () async -> TrialCheck] { [issuerSuite, issuerWithoutAuthority, largeBatch] }

  private static let suiteTitle = "it conforms to the issuer contract"

  /// Runs the suite with an existing CA.
  @Sendable private func issuerSuite() async -> TrialCheck {
    guard let authority else {
      return .skipped(Self.suiteTitle, "it keeps its own CA: tried without one that is given")
    }
    let remote = remote
    let check = await Self.suite(Self.suiteTitle + ", with a given CA") {
      try await CertIssuerConformance(
        asIssuer(remote), toolkit: toolkit, now: now, existing: authority, clientOrganization: clientOrganization
      ).sending(atMost: requestCount).violations()
    }
    await remote.close()
    return check
  }

  /// Runs the suite if the issuer creates or has its own CA.
  @Sendable private func issuerWithoutAuthority() async -> TrialCheck {
    let remote = remote
    let issuer = asIssuer(remote)
    let check: TrialCheck
    do throws(PluginError) {
      _ = try await issuer.authority(AuthorityRequest(existing: nil, profile: profile))
      check = await Self.suite(Self.suiteTitle + ", with its own CA") {
        try await CertIssuerConformance(issuer, toolkit: toolkit, now: now, clientOrganization: clientOrganization)
          .sending(atMost: requestCount).violations()
      }
    } catch {
      check =
        authority == nil
        ? .failed(Self.suiteTitle + ", with its own CA", [error.why], fix: error.fix)
        : .skipped(Self.suiteTitle + ", with its own CA", "it makes none: \(error.why)")
    }
    await remote.close()
    return check
  }

  /// The profile of the test CA.
  var profile: AuthorityProfile {
    AuthorityProfile(
      commonName: "trial-ca", commonNameIsSAN: true, keyAlgorithm: .ecdsaP256, notBefore: now.advanced(bySeconds: -300),
      notAfter: now.advanced(bySeconds: 87_600 * 3600))
  }

  /// The CA to use: the given one, or the issuer's own.
  func authority(of issuer: any CertIssuer) async throws(PluginError) -> AuthorityMaterial {
    let reply = try await issuer.authority(AuthorityRequest(existing: authority, profile: profile))
    return AuthorityMaterial(
      certificate: reply.material.certificate, key: reply.material.key ?? authority?.key)
  }

  /// How long the large batch may take if its size is not given.
  private static let batchTime = Duration.seconds(60)

  /// Sends a thousand requests in one batch, or fewer to a slow issuer, such as one that calls a server for each.
  @Sendable private func largeBatch() async -> TrialCheck {
    let remote = remote
    defer { Task { await remote.close() } }
    let issuer = asIssuer(remote)
    var count = requestCount ?? 1_000
    do {
      let authority = try await authority(of: issuer)
      if requestCount == nil {
        let few = IssueBatch(authority: authority, requests: try await requests(8, from: authority))
        let time = try await ContinuousClock().measure { _ = try await issuer.issue(few) }
        count = Self.batchSize(time: time, for: few.requests.count, deadline: deadline)
      }
      let title = Self.batchTitle(count)
      let requests = try await requests(count, from: authority)
      var replies: [IssueReply] = []
      let time = try await ContinuousClock().measure {
        replies = try await issuer.issue(IssueBatch(authority: authority, requests: requests))
      }
      var counts: [String: Int] = [:]
      for reply in replies { counts[reply.id, default: 0] += 1 }
      let notOnce = requests.filter { counts[$0.id] != 1 }
      if let first = notOnce.first {
        return .failed(
          title, ["\(notOnce.count) were not answered just once (\(first.id): \(counts[first.id] ?? 0) times)"],
          fix: "answer each request of `requests` by its id")
      }
      return .passed(title, [time.words])
    } catch let error as PluginError { return .failed(Self.batchTitle(count), [error.why], fix: error.fix) } catch {
      return .failed(Self.batchTitle(count), ["\(error)"], fix: "")
    }
  }

  private static func batchTitle(_ count: Int) -> String {
    count == 1 ? "a request is answered once" : "\(count.grouped) requests at once are each answered once"
  }

  /// How many requests an issuer answers in a minute, or in half of its deadline.
  ///
  /// - Parameters:
  ///   - time: How long it took for a few.
  ///   - few: How many those were.
  ///   - deadline: How long it may take for one answer.
  static func batchSize(time: Duration, for few: Int, deadline: Duration) -> Int {
    let single = max(time / few, .microseconds(1))
    return max(few, min(1_000, Int(min(batchTime, deadline / 2) / single)))
  }

  /// Requests for members that do not exist. They share a few keys, which costs less time.
  ///
  /// - Parameter authority: The CA; certificates stay within its validity period, as in a run.
  func requests(_ count: Int, from authority: AuthorityMaterial) async throws(PluginError) -> [IssueRequest] {
    let profile = CertificateProfile(
      commonName: "trial", dnsNames: ["localhost", "trial"], addresses: [.loopbackV4, .loopbackV6], isServer: true,
      isClient: true, keyAlgorithm: .ecdsaP256)
    let pairs = try await toolkit.makeKeys(for: [CertificateProfile](repeating: profile, count: min(count, 8)))
    // Another check reports an unreadable CA.
    let parsed = try? toolkit.parse(certificate: authority.certificate)
    let (start, end) = (now.advanced(bySeconds: -300), now.advanced(bySeconds: 8_760 * 3600))
    return (0..<count).map { index in
      IssueRequest(
        id: "trial-\(index)", csr: pairs[index % pairs.count].csr, profile: profile,
        notBefore: max(start, parsed?.notBefore ?? start), notAfter: min(end, parsed?.notAfter ?? end))
    }
  }

  /// A small batch to send repeatedly.
  func smallBatch(_ issuer: any CertIssuer) async throws(PluginError) -> IssueBatch {
    let authority = try await authority(of: issuer)
    return IssueBatch(authority: authority, requests: try await requests(smallBatchSize, from: authority))
  }

  /// The size of the repeated batch: a tenth of the author's limit, at most eight.
  var smallBatchSize: Int { requestCount.map { max(1, min(8, $0 / 10)) } ?? 8 }
}

extension Int {
  /// `1,000`.
  fileprivate var grouped: String {
    let digits = String(self)
    return String(
      digits.enumerated().flatMap { index, digit in
        index > 0 && (digits.count - index) % 3 == 0 ? [",", digit] : [digit]
      })
  }
}

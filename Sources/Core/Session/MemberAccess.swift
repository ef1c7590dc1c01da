internal import Synchronization

/// The operator's own way to a member, for calls that change something and for what a host cannot ask its member: an etcd
/// client on this machine, through a stream of the transport, with the host's own client pair in memory.
struct MemberAccess: Sendable {
  let makeClient: EtcdClientFactory
  /// Who holds the hosts' locks, for calls that change the cluster: the command that reads the client pair first
  /// checks that this is still true. Nil: for calls that only look.
  var holder: String?

  /// Asks a member what its host could not ask it.
  ///
  /// - Parameters:
  ///   - session: The member's host.
  ///   - answers: What the host answered, with ``EtcdSurvey/isUnanswerable(_:)``.
  /// - Throws: What ``observe(_:)`` throws, if the host has no program to ask with.
  func observe(_ session: HostSession, after answers: ProbeAnswers) async throws -> MemberObservation {
    let host = session.host
    do {
      let asked = try await observe(session)
      return EtcdSurvey.hasNoProgram(answers)
        ? asked : EtcdSurvey.observation(of: host, answers: answers, asked: asked)
    } catch  where !EtcdSurvey.hasNoProgram(answers) {
      var observation = EtcdSurvey.observation(of: host, answers: answers)
      observation.silence = RunFailure(error, doing: "ask the member on", host: host).why
      return observation
    }
  }

  /// Asks a member for everything in an observation.
  ///
  /// - Parameter session: The member's host.
  /// - Throws: ``TransportError``, ``HostProgramError``, ``RunFailure`` when the client pair cannot be read.
  func observe(_ session: HostSession) async throws -> MemberObservation {
    let refusal = Refusal()
    let (credentials, files) = try await credentials(session)
    let client = client(of: session.host, session, credentials, refusal)
    var observation = await client.observe(session.host, hashRevision: nil)
    await client.close()
    observation.denial = observation.denial?.told(for: session.host, with: files)
    if let error = refusal.error, error.code == .forwardingRefused {
      observation.health = .unreachable(
        "the host has neither curl nor openssl to ask its member with, and \(error.why); install one of them there, "
          + "or \(error.fix)")
    }
    return observation
  }

  /// Makes calls to a host's member, and then closes the connection.
  ///
  /// - Throws: ``EtcdError``; ``TransportError``; ``HostProgramError``, also if the lock is lost; ``RunFailure`` if
  ///   the client pair cannot be read.
  func call<Value: Sendable>(
    _ session: HostSession, _ body: (any EtcdAccess) async throws -> Value
  ) async throws -> Value {
    let (credentials, files) = try await credentials(session)
    let client = client(of: session.host, session, credentials, Refusal())
    let value: Value
    do { value = try await body(client) } catch {
      await client.close()
      guard var refusal = error as? EtcdError, let denial = refusal.denial?.told(for: session.host, with: files) else {
        throw error
      }
      (refusal.denial, refusal.fix) = (denial, denial.fix)
      throw refusal
    }
    await client.close()
    return value
  }

  /// Sees that a listener of a member shows the certificate that is in a file of its host.
  ///
  /// - Parameters:
  ///   - path: The file.
  ///   - endpoint: The member's client or peer endpoint.
  /// - Throws: ``RunFailure`` when it shows another one or cannot be asked; ``TransportError``, ``HostProgramError``.
  func see(
    _ path: String, at endpoint: NetworkEndpoint, of session: HostSession, toolkit: any CertificateToolkit
  ) async throws {
    let answer = try await session.perform(
      [.files(limit: Probe.fileLimit, paths: [path])], timeoutSeconds: 30)
    guard case .files(let found)? = answer.replies.first, let content = found[path]?.content else {
      throw RunFailure(
        host: session.host.name, code: "host.files", what: "cannot read \(path) on \(session.host.name)",
        why: "it was written a moment ago", fix: "run the same command again")
    }
    let wanted = try toolkit.parse(certificate: answer.content(content))
    var listener = session.host
    listener.ports.client = endpoint.port
    let client = try await client(of: listener, session, Refusal())
    let shown: ServedCertificate
    do throws(EtcdError) { shown = try await client.servedCertificate(verifying: true) } catch {
      await client.close()
      throw RunFailure(
        host: session.host.name, code: .hostServed,
        what: "cannot tell which certificate \(endpoint) on \(session.host.name) presents", why: error.why,
        fix: error.fix.isEmpty ? "install openssl on the host, and run the same command again" : error.fix)
    }
    await client.close()
    guard shown.serial == wanted.serial else {
      throw RunFailure(
        host: session.host.name, code: .hostServed,
        what: "\(endpoint) on \(session.host.name) does not present the certificate in \(path)",
        why: "its serial is \(shown.serial), not \(wanted.serial)", fix: "find out what listens there")
    }
  }

  /// Which certificate each of a member's listeners shows, even if it has expired or is from another CA. The host's
  /// client pair is used; if it is unusable none is sent, and the member's log says so.
  func shown(
    at endpoints: [NetworkEndpoint], of session: HostSession
  ) async -> [Result<ServedCertificate, RunFailure>] {
    let own = (try? await credentials(session))?.0 ?? .none
    var results: [Result<ServedCertificate, RunFailure>] = []
    for endpoint in endpoints {
      var result = await shown(at: endpoint, of: session, own)
      // A pair whose halves do not belong together is refused on this machine.
      if case .failure = result, !own.certificate.isEmpty { result = await shown(at: endpoint, of: session, .none) }
      results.append(result)
    }
    return results
  }

  private func shown(
    at endpoint: NetworkEndpoint, of session: HostSession, _ credentials: EtcdCredentials
  ) async -> Result<ServedCertificate, RunFailure> {
    var listener = session.host
    listener.ports.client = endpoint.port
    let client = client(of: listener, session, credentials, Refusal())
    let result: Result<ServedCertificate, RunFailure>
    do throws(EtcdError) { result = .success(try await client.servedCertificate(verifying: false)) } catch {
      result = .failure(
        RunFailure(
          host: session.host.name, code: .hostServed, what: "cannot tell which certificate \(endpoint) presents",
          why: error.why, fix: error.fix))
    }
    await client.close()
    return result
  }

  /// A client for a host's member, with the host's own client pair; the caller closes it.
  ///
  /// - Throws: ``TransportError``, ``HostProgramError``, ``RunFailure`` when the client pair cannot be read.
  func client(of session: HostSession) async throws -> any EtcdAccess {
    try await client(of: session.host, session, Refusal())
  }

  private func client(
    of host: HostSpec, _ session: HostSession, _ refusal: Refusal
  ) async throws -> any EtcdAccess {
    client(of: host, session, try await credentials(session).0, refusal)
  }

  private func client(
    of host: HostSpec, _ session: HostSession, _ credentials: EtcdCredentials, _ refusal: Refusal
  ) -> any EtcdAccess {
    makeClient(host, credentials) { () throws(TransportError) -> Int32 in
      let endpoint = host.clientEndpoint
      do throws(TransportError) {
        return try await session.transport.stream(
          to: .tcp(host: endpoint.address.description, port: endpoint.port), on: session.opened.connection)
      } catch {
        refusal.note(error)
        throw error
      }
    }
  }

  /// The paths of a host's client pair and the CA.
  private typealias Files = (certificate: String, key: String, authority: String)

  /// The host's `healthcheck-client` pair and its CA, read into memory; and their paths.
  private func credentials(_ session: HostSession) async throws -> (EtcdCredentials, Files) {
    let layout = session.host.layout
    var paths: Files = (
      layout.certificate(.healthcheckClient), layout.key(.healthcheckClient), layout.authorityCertificate
    )
    let adopted = session.host.adopted.map { ($0.certificate, $0.key, $0.authority) }
    // A host is asked for a file once: what was adopted may have some of them in the same place.
    let asked = Set([paths, adopted].compactMap(\.self).flatMap { [$0.0, $0.1, $0.2] }).sorted()
    let holding: [HostOperation] = holder.map { [.holding(file: layout.lockFile, holder: $0)] } ?? []
    var answer = try await session.perform(
      holding + [.files(limit: Probe.fileLimit, paths: asked)], timeoutSeconds: 30)
    defer { answer.wipe() }
    let found = if case .files(let found)? = answer.replies.last { found } else { [:] as HostReply.Files }
    // An adopted member has no pair of Quorate's yet.
    if found[paths.1]?.content == nil, let adopted { paths = adopted }
    guard let certificate = found[paths.0]?.content, let key = found[paths.1]?.content,
      let authority = found[paths.2]?.content
    else {
      throw RunFailure(
        host: session.host.name, code: "host.no-client-pair", what: "cannot ask the member of \(session.host.name)",
        why: "its client pair \(paths.0) cannot be read", fix: "run quorate verify, then quorate apply")
    }
    let credentials = EtcdCredentials(
      certificate: answer.content(certificate), key: answer.secret(key), authority: answer.content(authority))
    return (credentials, paths)
  }

  /// Why no stream could be opened.
  private final class Refusal: Sendable {
    private let noted = Mutex<TransportError?>(nil)

    var error: TransportError? { noted.withLock { $0 } }

    func note(_ error: TransportError) { noted.withLock { $0 = error } }
  }
}

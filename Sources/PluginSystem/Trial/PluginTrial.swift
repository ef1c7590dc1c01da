public import QuorateContracts
public import QuoratePluginHost
internal import QuoratePluginMessages
internal import QuorateTesting

/// The checks that an external plugin must pass as one of its kinds: that kind's conformance suite, which the bundled
/// plugins pass too, and the edge cases of the plugin protocol.
public struct PluginTrial: Sendable {
  /// Starts a new instance.
  public typealias Start = @Sendable () async throws(PluginFault) -> any PluginCarrier

  let name: String
  let kind: PluginKind
  let settings: SettingsValue
  let baseFolder: String
  let deadline: Duration
  let toolkit: any CertificateToolkit
  let now: Instant
  /// A CA to issue from; nil: the issuer has its own.
  private(set) var authority: AuthorityMaterial?
  /// The organization in clients' certificates; nil: none.
  let clientOrganization: String?
  let host: TrialHost?
  /// How many requests an issuer is sent at once; nil: as many as it answers in a minute, at most 1,000.
  let requestCount: Int?
  private let preparation: String
  /// Required settings that are missing.
  private let missingSettings: [String]
  private let parts: Set<TrialPart>
  /// The bundled plugin that it wraps; nil: none.
  let wrapped: WrappedPlugin?
  /// The issuer's answer to the initial request for its CA; nil if it has not been asked yet.
  private var namedAuthority: Result<AuthorityMaterial, PluginError>?
  let start: Start

  /// Creates a trial.
  ///
  /// - Parameters:
  ///   - name: The plugin's name.
  ///   - kind: The kind to test it as.
  ///   - settings: What is under `with:`.
  ///   - baseFolder: The base of relative paths in the settings.
  ///   - deadline: How long it may take for one answer.
  ///   - toolkit: Makes keys and requests, and checks certificates.
  ///   - now: The present moment, as the toolkit has it.
  ///   - authority: A CA that an issuer can be given; nil: it keeps its own.
  ///   - clientOrganization: The organization in clients' certificates; nil: none.
  ///   - host: The host that a transport is tried with; nil: there is none.
  ///   - preparation: What its author must do before a configuration can name it, as a clause; empty: nothing.
  ///   - missingSettings: The settings that its manifest requires and `settings` does not have.
  ///   - requestCount: How many requests an issuer is sent at once; nil: as many as it answers in a minute, at most 1,000.
  ///   - parts: What is tried, after the plugin was loaded and configured.
  ///   - wrapped: The bundled plugin that it wraps; nil: none.
  ///   - start: Starts it.
  public init(
    name: String, kind: PluginKind, settings: SettingsValue, baseFolder: String, deadline: Duration,
    toolkit: any CertificateToolkit, now: Instant, authority: AuthorityMaterial?,
    clientOrganization: String? = nil, host: TrialHost? = nil, preparation: String = "", missingSettings: [String] = [],
    requestCount: Int? = nil,
    parts: Set<TrialPart> = Set(TrialPart.allCases), wrapped: WrappedPlugin? = nil, start: @escaping Start
  ) {
    self.name = name
    self.kind = kind
    self.settings = settings
    self.baseFolder = baseFolder
    self.deadline = deadline
    self.toolkit = toolkit
    self.now = now
    self.authority = authority
    self.clientOrganization = clientOrganization
    self.host = host
    self.preparation = preparation
    self.missingSettings = missingSettings
    self.requestCount = requestCount
    self.parts = parts
    self.wrapped = wrapped
    self.start = start
  }

  /// Runs the checks.
  ///
  /// - Parameter report: Receives each check's result.
  /// - Returns: Whether nothing failed.
  public func run(report: (TrialCheck) -> Void) async -> Bool {
    var isFine = true
    func take(_ check: TrialCheck) {
      if check.outcome == .failed { isFine = false }
      report(check)
    }
    let title = "it loads, accepts its configuration, and shuts down"
    if !missingSettings.isEmpty {
      // Otherwise every check would fail on this, with the plugin's own message or with none.
      let names = missingSettings.map { "`\($0)`" }.joined(separator: ", ")
      take(
        .failed(
          title, ["its manifest requires \(names), and nothing sets \(missingSettings.count == 1 ? "it" : "them")"],
          fix: prepared("use -f to name a configuration that has what it needs under `with:`")))
      return false
    }
    let carrier: any PluginCarrier
    do throws(PluginFault) { carrier = try await start() } catch {
      take(.failed(title, ["\(error)"], fix: error.fix))
      return false
    }
    let configured = await configure(carrier)
    if let failed = configured {
      await carrier.close()
      take(failed.titled(title))
      return false
    }
    take(await ended(carrier, title))
    let refusal = await refusedAuthority()
    if let refusal { take(refusal) }
    for (part, check) in boundary where parts.contains(part) { take(await check()) }
    guard refusal == nil else {
      take(.skipped("it conforms to the issuer contract", "that needs its CA, which is not asked for again"))
      return isFine
    }
    for (part, check) in contract where parts.contains(part) { take(await check()) }
    if parts.contains(.leaks) { take(await leaks()) }
    return isFine
  }

  /// Asks an issuer for its CA, once; nil if it names one or is not an issuer. Each check starts its own process, so
  /// each would submit a wrong PIN or password, and the token or account could lock.
  private func refusedAuthority() async -> TrialCheck? {
    guard kind == .certIssuer else { return nil }
    var answer = namedAuthority
    if answer == nil {
      let remote = remote
      answer = await askForAuthority(asIssuer(remote))
      await remote.close()
    }
    guard case .failure(let error)? = answer else { return nil }
    return .failed("it names the CA that it issues from", [error.why], fix: error.fix)
  }

  private func askForAuthority(_ issuer: any CertIssuer) async -> Result<AuthorityMaterial, PluginError> {
    do throws(PluginError) { return .success(try await authority(of: issuer)) } catch { return .failure(error) }
  }

  private typealias Check = (part: TrialPart, check: @Sendable () async -> TrialCheck)

  private var boundary: [Check] {
    [(.unknown, unknownFunction), (.refusals, wrongQuestions), (.calls, manyCalls)]
  }

  /// The checks for one kind. A transport's suite already covers cancellation.
  private var contract: [Check] {
    let common: [Check] = [(.cancel, cancelAtOnce), (.time, slowAnswer)]
    return switch kind {
    case .certIssuer: common + zip([.suite, .ownCA, .batch], issuerChecks).map { ($0, $1) }
    case .serviceManager: common + [(.suite, serviceManagerSuite)]
    case .manifestWriter: common + [(.suite, manifestWriterSuite)]
    case .transport: [(.suite, transportSuite), (.streams, transportStreams), (.streams, slowHost)]
    case .snapshotStore: common + [(.suite, snapshotStoreSuite), (.streams, largeFile)]
    }
  }

  @Sendable private func serviceManagerSuite() async -> TrialCheck {
    let remote = remote
    let check = await Self.suite("it conforms to the service manager contract") {
      try await ServiceManagerConformance(asServiceManager(remote), nonsense: 20).violations()
    }
    await remote.close()
    return check
  }

  @Sendable private func manifestWriterSuite() async -> TrialCheck {
    let remote = remote
    let check = await Self.suite("it conforms to the manifest writer contract") {
      try await ManifestWriterConformance(asManifestWriter(remote), nonsense: 20).violations()
    }
    await remote.close()
    return check
  }

  /// A new instance of the plugin behind its contract.
  var remote: RemotePlugin { remote(in: CarrierBox()) }

  /// The same, and a box that holds its carrier after the first call.
  func remote(in box: CarrierBox) -> RemotePlugin {
    RemotePlugin(
      name: name, setup: PluginSetup(kind: kind, settings: settings, baseFolder: baseFolder), deadline: deadline
    ) { [start] () throws(PluginFault) in
      let carrier = try await start()
      box.set(carrier)
      return carrier
    }
  }

  /// The trial for an issuer that may or may not keep the CA's key: the issuer itself is asked. If it names a CA that
  /// it was not given and did not create, that CA is its own, and it is given none.
  public func askedForAuthority() async -> PluginTrial {
    let remote = remote
    let issuer = asIssuer(remote)
    let reply = try? await issuer.authority(AuthorityRequest(existing: nil, profile: profile))
    var trial = self
    if let reply, !reply.isNew, !reply.material.certificate.isEmpty { trial.authority = nil }
    // Ask the same process, which knows whether its login succeeded.
    trial.namedAuthority = await trial.askForAuthority(issuer)
    await remote.close()
    return trial
  }

  static func suite(_ title: String, _ violations: () async throws -> [String]) async -> TrialCheck {
    let fix =
      "the contract's page says who calls it, when, and what it must keep. It is in Sources/Contracts of "
      + "QuoratePluginKit: share/quorate/pluginkit where quorate is installed, or its sources"
    do {
      var found = try await violations()
      if found.count > 12 { found = found.prefix(12) + ["and \(found.count - 12) more"] }
      return found.isEmpty ? .passed(title) : .failed(title, found, fix: fix)
    } catch let error as PluginError {
      return .failed(title, [error.why], fix: error.fix.isEmpty ? fix : error.fix)
    } catch { return .failed(title, ["\(error)"], fix: fix) }
  }

  /// Configures an instance; nil if it accepted the settings.
  func configure(_ carrier: any PluginCarrier) async -> TrialCheck? {
    let setup = PluginSetup(kind: kind, settings: settings, baseFolder: baseFolder)
    do {
      let reply = try await carrier.call(
        PluginFunction<PluginSetup, NoAnswer>.configure.name, try PluginMessage(setup),
        deadline: RemotePlugin.configuring(answering: deadline))
      if reply.status == .ok { return nil }
      let failure: Failure? = try? reply.message.value()
      let why = failure?.why ?? "it answers `configure` with the status \(reply.status.rawValue)"
      let own = failure?.fix ?? ""
      let fix =
        if own.isEmpty {
          prepared("give it the settings that it needs: -f with a configuration that names it")
        } else {
          // Settings come from a configuration.
          failure?.setting == nil ? own : prepared(own)
        }
      return .failed("", [why + (failure?.setting.map { " (\($0))" } ?? "")], fix: fix)
    } catch let fault as PluginFault { return .failed("", ["\(fault)"], fix: fault.fix) } catch {
      return .failed("", ["\(error)"], fix: "")
    }
  }

  /// Tells the author how to pass a configuration.
  func prepared(_ fix: String) -> String { preparation.isEmpty ? fix : "\(preparation); then \(fix)" }

  private func ended(_ carrier: any PluginCarrier, _ title: String) async -> TrialCheck {
    let time = await ContinuousClock().measure { await carrier.close() }
    guard time < .seconds(5) else {
      return .failed(
        title, ["its process was still there after five seconds, and was killed"],
        fix: "let `destroy` return soon: stop threads and connections there; a program ends when its input does")
    }
    let identity = carrier.identity
    return .passed(title, ["\(identity.id) \(identity.version), ABI \(identity.abiMajor).\(identity.abiMinor)"])
  }
}

extension TrialCheck {
  func titled(_ title: String) -> TrialCheck {
    var check = self
    check.title = title
    return check
  }
}

public import ArgumentParser
internal import QuorateBundle
internal import QuorateConfiguration
internal import QuoratePKI
internal import QuoratePluginDirectory
internal import QuoratePluginHost
internal import QuoratePluginTemplates
public import QuoratePluginTrial

/// `quorate plugins test`: what an author must mend before others use a plugin.
struct PluginsTestCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "test", abstract: "Tests a plugin: the suite that bundled plugins pass, and hard cases.",
    discussion: """
      Each check starts the plugin in a new process: the conformance suite of its kind, calls that are cancelled at \
      once, slow answers, questions that must be refused, 1,000 calls and 1,000 requests at once, and a check for \
      leaks. An issuer signs about 5,000 certificates for that, 1,000 of them in one batch, or fewer if it is slow: if \
      it asks a CA, use one for tests, or choose fewer with --requests. A transport needs a host for most checks: the \
      first one in the configuration that -f names, where it runs commands that change nothing. A snapshot store is \
      given files of its own, the largest with 160 MB, and deletes them again. Exit status 1 if something must be \
      fixed. A check that could not be run is not a failure; the last lines name it.
      """)

  @Argument(help: "A library, an executable, a manifest, or the folder with one.") var path: String

  @Option(
    name: [.customShort("f"), .long],
    help: """
      A configuration that uses the plugin: its settings, its CA and a transport's host are taken from there. An \
      issuer signs thousands of certificates: name a CA for tests.
      """)
  var file: String?

  @Option(name: [.customShort("e"), .long], help: "The environment in that configuration to apply.")
  var environment: String?

  @Option(
    name: .long,
    help: """
      What to test it as, if it can be several things: issuer, transport, service-manager, manifest-writer or \
      snapshot-store.
      """)
  var kind: PluginTemplate.Kind?

  @Option(
    name: .long,
    help: ArgumentHelp(
      "How many certificates an issuer must sign at once, and in each round of the check for leaks.", valueName: "n"))
  var requests: Int?

  @Option(
    name: .long,
    help: ArgumentHelp(
      "Run only this check, once the plugin is loaded: \(TrialPart.allCases.map(\.rawValue).joined(separator: ", ")). "
        + "Can be given several times.", valueName: "check"))
  var only: [TrialPart] = []

  @OptionGroup var outputOptions: OutputOptions

  func validate() throws {
    if let requests, !(1...100_000).contains(requests) {
      throw ValidationError("--requests takes a number from 1 to 100000")
    }
  }

  func run() async throws {
    let console = outputOptions.begin("plugins test")
    let problems = ProblemReport(console: console)
    let subject: TrialSubject
    do throws(RunFailure) {
      subject = try await TrialSubject.find(ThisMachine.absolute(path), only: kind?.inManifest)
    } catch {
      problems.report(error, now: "")
      throw ExitStatus.failed.code
    }
    var isFine = true
    var untried: [TrialCheck] = []
    for kind in subject.kinds {
      if console.format == .text { console.result("\(subject.name) as \(kind.rawValue)") }
      let given = try given(to: subject, as: kind, console)
      let now = ThisMachine.moment()
      var trial = PluginTrial(
        name: subject.name, kind: kind, settings: subject.settings.delivered(given.settings, from: given.baseFolder),
        baseFolder: given.baseFolder,
        deadline: subject.deadline, toolkit: OpenSSLToolkit(), now: now,
        authority: subject.keepsAuthorityKey == true ? given.authority : try Self.authority(now: now),
        clientOrganization: given.clientOrganization, host: given.host, preparation: subject.preparation,
        missingSettings: subject.settings.missing(in: given.settings).map(\.name),
        requestCount: requests, parts: only.isEmpty ? Set(TrialPart.allCases) : Set(only),
        wrapped: try wrapped(by: subject, as: kind, given, problems)
      ) { () throws(PluginFault) in try await subject.start(kind) }
      if subject.keepsAuthorityKey == nil, kind == .certIssuer { trial = await trial.askedForAuthority() }
      let passed = await trial.run { check in
        if check.outcome == .skipped, !check.fix.isEmpty { untried.append(check) }
        Self.tell(check, kind, console)
      }
      if !passed { isFine = false }
    }
    Self.conclude(isFine: isFine, untried: untried, console)
    // What was not tried is not a failure: `plugins doctor` and `validate` also end with 0 if they only warn.
    if !isFine { throw ExitStatus.failed.code }
  }

  /// What a configuration gives to the plugin.
  private struct Given {
    var settings = SettingsValue.object([:])
    var baseFolder = ThisMachine.workingFolder
    /// The certificate of the CA whose key the issuer keeps; nil: the issuer names it.
    var authority: AuthorityMaterial?
    /// The organization in clients' certificates; nil: none.
    var clientOrganization: String?
    /// What a transport reaches; nil: nothing.
    var host: TrialHost?
  }

  /// What the configuration that is named says; nothing without one.
  private func given(to subject: TrialSubject, as kind: PluginKind, _ console: Console) throws -> Given {
    guard let file = file ?? environment.map({ _ in ConfigurationFile.defaultName }) else { return Given() }
    let finder = PluginOptions(subject.folder.map { [$0] } ?? []).finder()
    let loaded = finder.configurationLoader.load(path: file, environment: environment)
    let problems = ProblemReport(console: console)
    let errors = loaded.findings.filter { $0.severity == .error }
    for var finding in errors {
      // No folder leads to a plugin that has no manifest.
      if !subject.preparation.isEmpty, finding.subject == .configuration(.unknownPlugin),
        finding.what.hasSuffix("`\(subject.name)`")
      {
        finding.why = "a configuration finds a plugin by its manifest"
        finding.fix = subject.preparation
      }
      problems.report(finding)
    }
    guard let spec = loaded.spec, errors.isEmpty else { throw ExitStatus.configuration.code }
    let choice =
      switch kind {
      case .certIssuer: spec.issuer
      case .transport: spec.transport
      case .serviceManager: spec.serviceManager
      case .manifestWriter: spec.manifestWriter
      case .snapshotStore: spec.snapshotStore ?? PluginChoice("")
      }
    guard choice.plugin == subject.name else {
      problems.report(
        Finding(
          .error, code: "usage.other-plugin", position: loaded.positions.place(ofSetting: nil, of: kind),
          what: "the \(kind.rawValue) of this configuration is \(choice.plugin), not \(subject.name)",
          fix: "name a configuration that uses the plugin"))
      throw ExitStatus.configuration.code
    }
    var given = Given(settings: choice.settings, baseFolder: loaded.baseFolder)
    given.clientOrganization = spec.kubernetesVersion.flatMap { KubernetesRelease($0) }?.clientOrganization
    if kind == .transport { given.host = spec.hosts.first.map { TrialHost($0) } }
    if kind == .certIssuer, spec.authority.keyAt == .issuer, let path = spec.authority.certificateFile {
      do throws(RunFailure) { given.authority = AuthorityMaterial(certificate: try OperatorFiles().read(path)) } catch {
        problems.report(error, now: "")
        throw ExitStatus.configuration.code
      }
    }
    return given
  }

  /// The bundled plugin that the plugin wraps; nil: none.
  private func wrapped(
    by subject: TrialSubject, as kind: PluginKind, _ given: Given, _ problems: ProblemReport
  ) throws -> WrappedPlugin? {
    guard let name = subject.wraps else { return nil }
    let bundled = BundledPlugins.all.filter { $0.descriptor.kind == kind }
    guard let found = bundled.first(where: { $0.descriptor.id == name }) else {
      problems.report(
        RunFailure(
          code: "plugin.refused", what: "the plugin \(subject.name) cannot be tried",
          why: "its manifest says that it wraps `\(name)`, and no bundled \(kind.rawValue) has this name",
          fix: "name one of \(bundled.map(\.descriptor.id).sorted().joined(separator: ", "))"), now: "")
      throw ExitStatus.configuration.code
    }
    let context = PluginContext(baseFolder: given.baseFolder, secrets: ConnectionOptions.none)
    return try WrappedPlugin(found, settings: given.settings, context: context)
  }

  /// A CA for this trial alone.
  private static func authority(now: Instant) throws -> AuthorityMaterial {
    let profile = AuthorityProfile(
      commonName: "trial-ca", commonNameIsSAN: true, keyAlgorithm: .ecdsaP256,
      notBefore: now.advanced(bySeconds: -3600),
      notAfter: now.advanced(bySeconds: 87_600 * 3600))
    let authority = try CertificateAuthority.make(profile)
    return AuthorityMaterial(certificate: try authority.certificatePEM(), key: try authority.keyPEM())
  }

  /// The last words.
  ///
  /// - Parameter untried: What was left out and can be tried.
  private static func conclude(isFine: Bool, untried: [TrialCheck], _ console: Console) {
    if console.format == .json {
      let outcome = isFine ? untried.isEmpty ? "passed" : "incomplete" : "failed"
      console.object("summary", [("outcome", .string(outcome)), ("notTried", .strings(untried.map(\.title)))])
      return
    }
    guard let first = untried.first else {
      console.result(isFine ? "There is nothing to fix." : "Fix what failed.")
      return
    }
    let titles = untried.map(\.title).joined(separator: "; ")
    console.result("\(isFine ? "Every check that could be run passed." : "Fix what failed.") Not tried: \(titles).")
    console.result("  fix: \(first.fix)")
  }

  private static func tell(_ check: TrialCheck, _ kind: PluginKind, _ console: Console) {
    if console.format == .json {
      console.object(
        "check",
        [
          ("kind", .string(kind.rawValue)), ("title", .string(check.title)),
          ("outcome", .string(check.outcome.rawValue)), ("notes", .strings(check.notes)), ("fix", .string(check.fix)),
        ])
      return
    }
    let (word, style): (String, Console.Style) =
      switch check.outcome {
      case .passed: ("ok", .green)
      case .failed: ("WRONG", .red)
      case .skipped: ("left out", .yellow)
      }
    let note = check.outcome == .failed || check.notes.isEmpty ? "" : " (\(check.notes.joined(separator: "; ")))"
    console.result("  \(console.styled(word.padded(to: 8), style)) \(check.title)\(note)")
    guard check.outcome == .failed else { return }
    for note in check.notes { console.result("             \(note)") }
    if !check.fix.isEmpty { console.result("             fix: \(check.fix)") }
  }
}

extension TrialPart: ExpressibleByArgument {}

/// The container images that a host needs, and whether it has them.
public struct HostImages: Sendable, Codable, Hashable {
  /// An image.
  public struct Image: Sendable, Codable, Hashable {
    /// Its name, with repository and tag.
    public var name: String
    /// Whether it is on the host; nil: the host was not asked.
    public var isPresent: Bool?

    /// Makes a value.
    public init(name: String, isPresent: Bool? = nil) {
      self.name = name
      self.isPresent = isPresent
    }
  }

  /// The host's name.
  public var host: String
  /// The images, those of the manifest first.
  public var images: [Image]
  /// The socket of the container runtime that needs them; nil if it is not known.
  public var runtime: String?

  /// Makes a value.
  public init(host: String, images: [Image]) {
    self.host = host
    self.images = images
  }

  /// The names of the images known to be missing.
  public var missing: [String] { images.filter { $0.isPresent == false }.map(\.name) }
}

/// Brings container images to hosts that cannot fetch them.
struct ImageDelivery {
  let settings: RunSettings
  /// The open connections, by host name.
  let sessions: [String: HostSession]

  /// The images each host needs, according to the plugins that describe and run its member.
  func required(_ survey: ClusterSurvey?) async throws(PluginError) -> [HostImages] {
    var required: [HostImages] = []
    for host in settings.spec.hosts {
      if let survey, survey.observed[host.name] == nil { continue }
      let answers = survey?.observed[host.name]?.answers ?? ProbeAnswers()
      // The images do not depend on the token.
      let context = settings.context(of: host, token: "images", phase: .existing)
      let manifest = try await settings.plugins.manifestWriter.manifest(for: context, answers: answers)
      let service = try await settings.plugins.serviceManager.service(for: context, answers: answers)
      let names = manifest.images + service.images.filter { !manifest.images.contains($0) }
      var own = HostImages(host: host.name, images: names.map { HostImages.Image(name: $0) })
      own.runtime = service.runtimeEndpoint
      required.append(own)
    }
    return required
  }

  /// Asks the connected hosts which of the images they have.
  func present(
    _ required: [HostImages], program: String?
  ) async -> (images: [HostImages], failures: [RunFailure]) {
    let hosts = hosts(of: required)
    let results = await forEachHost(hosts) { [sessions] host -> Result<HostImages, RunFailure> in
      guard let session = sessions[host.name], var own = required.first(where: { $0.host == host.name }) else {
        return .failure(RunFailure.notConnected(host))
      }
      guard !own.images.isEmpty else { return .success(own) }
      do {
        let store = try await Self.store(session, program, at: own.runtime)
        for index in own.images.indices { own.images[index].isPresent = store.images.contains(own.images[index].name) }
        return .success(own)
      } catch { return .failure(Self.failure(error, on: host)) }
    }
    return (results.compactMap { try? $0.get() }, results.failures())
  }

  /// Sends an image archive to all hosts at once and imports it there, holding the lock. Then checks whether each host
  /// has the images it needs.
  func load(
    _ archive: String, for required: [HostImages], program: String?
  ) async -> (images: [HostImages], failures: [RunFailure]) {
    let (holder, clock, report) = (settings.holder, settings.wallClock, settings.report)
    let results = await forEachHost(hosts(of: required)) { [sessions] host -> Result<HostImages, RunFailure> in
      guard let session = sessions[host.name], var own = required.first(where: { $0.host == host.name }) else {
        return .failure(RunFailure.notConnected(host))
      }
      let start = clock()
      do {
        let file = try ImageArchive(archive)
        defer { file.close() }
        let before = try await Self.store(session, program, at: own.runtime)
        let progress = Task {
          for await sent in file.progress() { report(.imagesSent(host: host.name, sent: sent, total: file.size)) }
        }
        defer { progress.cancel() }
        var answer = try await session.perform(
          [
            .holding(file: host.layout.lockFile, holder: holder),
            .importImages(
              before.program, at: before.program.endpoint(own.runtime), archive: .descriptor(file.descriptor),
              count: file.size),
            .command(ImageStore.listing(before.program, at: own.runtime)),
          ], timeoutSeconds: 3600)
        defer { answer.wipe() }
        let store = try Self.store(answer.replies.last)
        for index in own.images.indices { own.images[index].isPresent = store.images.contains(own.images[index].name) }
        report(.imagesLoaded(host: host.name, seconds: clock() - start))
        return .success(own)
      } catch { return .failure(Self.failure(error, on: host)) }
    }
    return (results.compactMap { try? $0.get() }, results.failures())
  }

  private func hosts(of required: [HostImages]) -> [HostSpec] {
    settings.spec.hosts.filter { host in required.contains { $0.host == host.name } }
  }

  private static func store(
    _ session: HostSession, _ program: String?, at runtime: String?
  ) async throws -> ImageStore {
    let listing = ImageStore.listing(program.flatMap(ImageStore.Program.init(rawValue:)), at: runtime)
    let answer = try await session.perform([.command(listing)], timeoutSeconds: 60)
    return try store(answer.replies.last)
  }

  private static func store(_ reply: HostReply?) throws -> ImageStore {
    guard case .command(let status, let output)? = reply else {
      throw ImageStore.Unusable(why: "the host did not answer")
    }
    return try ImageStore(status: status, output: output)
  }

  private static func failure(_ error: any Error, on host: HostSpec) -> RunFailure {
    if let error = error as? ImageStore.Unusable {
      return RunFailure(
        host: host.name, code: "images.no-runtime", what: "cannot list the images on \(host.name)",
        why: error.why, fix: "install or start the container runtime, or name its program with --runtime")
    }
    var failure = RunFailure(error, doing: "load images on", host: host)
    if failure.subject == .host(.rejectedImages) {
      failure.fix = "check the archive: it must be written by `docker save` or `ctr images export`, and not compressed"
    }
    return failure
  }
}

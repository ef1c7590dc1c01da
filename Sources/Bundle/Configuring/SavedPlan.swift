internal import FoundationEssentials
internal import QuorateConfiguration
public import QuorateCore

/// A plan in a file. It contains no key; it names hosts and paths, so only its owner can read it.
public struct SavedPlan: Sendable, Codable {
  /// The plan.
  public private(set) var plan: Plan
  /// The folder that relative paths in the settings of plugins start from, absolute: the configuration's. Nil in the files
  /// of versions that did not write it.
  var baseFolder: String?
  /// What it was made from. Nil likewise.
  package var configuration: ConfigurationReference?
  /// What it was made for; nil: for `apply`.
  var request: PlanRequest?

  private enum CodingKeys: CodingKey { case baseFolder, configuration, request }

  /// What every version's plan has, and no other file.
  private struct Heading: Decodable {
    var format: Int
    var goal: String
  }

  init(_ plan: Plan, baseFolder: String?, configuration: ConfigurationReference?) {
    self.plan = plan
    self.baseFolder = baseFolder
    self.configuration = configuration
  }

  /// Reads a plan. The other fields are among its own.
  public init(from decoder: any Decoder) throws {
    plan = try Plan(from: decoder)
    let fields = try decoder.container(keyedBy: CodingKeys.self)
    baseFolder = try fields.decodeIfPresent(String.self, forKey: .baseFolder)
    configuration = try fields.decodeIfPresent(ConfigurationReference.self, forKey: .configuration)
    request = try fields.decodeIfPresent(PlanRequest.self, forKey: .request)
  }

  /// Writes what ``init(from:)`` reads.
  public func encode(to encoder: any Encoder) throws {
    try plan.encode(to: encoder)
    var fields = encoder.container(keyedBy: CodingKeys.self)
    try fields.encodeIfPresent(baseFolder, forKey: .baseFolder)
    try fields.encodeIfPresent(configuration, forKey: .configuration)
    try fields.encodeIfPresent(request, forKey: .request)
  }

  /// Writes it to a new file, or over an earlier plan.
  public func write(to path: String) throws {
    // A mistyped --out must not destroy the configuration or another file.
    if let old = try? OperatorFiles().read(path, limit: 16 << 20), !old.isEmpty,
      (try? JSONDecoder().decode(Heading.self, from: Data(old))) == nil
    {
      throw RunFailure(
        code: "operator.file", what: "\(path) is not a plan, and is not overwritten", why: "",
        fix: "name another file with --out")
    }
    // On one line: files' contents are lists of numbers.
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    try OperatorFiles().replace(SecretBytes(Array(try encoder.encode(self)) + [10]), at: path, mode: 0o600)
  }

  /// Reads a plan.
  ///
  /// - Throws: ``ClusterProblem`` if the file is not a plan of this version.
  public static func read(_ path: String) throws(ClusterProblem) -> SavedPlan {
    let bytes: [UInt8]
    do { bytes = try OperatorFiles().read(path, limit: 16 << 20) } catch {
      var failure = error
      failure.fix = "check the path given with --plan; to make a plan: quorate plan --out \(path)"
      throw ClusterProblem([failure], cause: .failed)
    }
    let saved = try? JSONDecoder().decode(SavedPlan.self, from: Data(bytes))
    if let saved, saved.plan.format == Plan.currentFormat { return saved }
    throw ClusterProblem([
      RunFailure(
        code: "plan.unreadable", what: "\(path) is not a plan that this version of Quorate made",
        why: "it cannot be read as a plan", fix: "make it again: quorate plan --out \(path)")
    ])
  }

  /// The plan for use in another folder, if the one where it was made is gone, as that of a finished job in CI is. Paths
  /// below the old folder are then below the new one.
  package func movedIfGone(to folder: String) -> SavedPlan {
    guard let old = baseFolder, !OperatorFiles().exists(old) else { return self }
    func moved(_ path: String) -> String { path.hasPrefix(old + "/") ? folder + path.dropFirst(old.count) : path }
    var saved = self
    saved.baseFolder = folder
    saved.configuration = configuration.map {
      ConfigurationReference(
        file: moved($0.file), environment: $0.environment, pluginFolders: $0.pluginFolders.map(moved))
    }
    saved.plan.spec.pluginFolders = plan.spec.pluginFolders.map(moved)
    saved.plan.spec.pluginLock = plan.spec.pluginLock.map(moved)
    saved.plan.spec.authority.certificateFile = plan.spec.authority.certificateFile.map(moved)
    saved.plan.spec.authority.keyFile = plan.spec.authority.keyFile.map(moved)
    saved.plan.spec.installation?.bundleFile = plan.spec.installation?.bundleFile.map(moved)
    if case .existing(let certificate, .operatorFile(let key)) = plan.authority {
      saved.plan.authority = .existing(certificate: certificate, key: .operatorFile(moved(key)))
    }
    return saved
  }

  /// The plan without the snapshot that it would take first.
  package var withoutSnapshot: SavedPlan {
    var saved = self
    saved.plan.stages.removeAll { $0.id == .snapshot }
    for index in saved.plan.stages.indices { saved.plan.stages[index].after.removeAll { $0 == .snapshot } }
    return saved
  }
}

extension ManagedCluster {
  /// Takes the cluster of a saved plan. ``apply(_:)`` carries out that plan, and no other.
  ///
  /// - Throws: ``ClusterProblem`` if a secret that the plan refers to cannot be read.
  public init(_ saved: SavedPlan, finder: PluginFinder = PluginFinder()) throws(ClusterProblem) {
    try saved.checkIsMade(for: .bootstrap)
    var loader = finder.configurationLoader
    loader.workingFolder = saved.baseFolder ?? loader.workingFolder
    let (plan, findings) = loader.readingSecrets(of: saved.plan)
    guard findings.isEmpty else { throw ClusterProblem(.configurationUnusable, findings) }
    self.init(plan.spec, baseFolder: saved.baseFolder)
    (self.finder, savedPlan) = (finder, plan)
  }

  /// One of this cluster's plans, ready to be written to a file.
  public func saving(_ plan: Plan) -> SavedPlan {
    SavedPlan(plan, baseFolder: baseFolder, configuration: reference?.absolute)
  }

  /// The plan of a dry run, ready to be written to a file, and to be given to ``reviewedPlan`` later.
  public func saving(dryRun change: ClusterChange) -> SavedPlan {
    var saved = saving(change.plan)
    saved.request = change.request == .bootstrap ? nil : change.request
    return saved
  }
}

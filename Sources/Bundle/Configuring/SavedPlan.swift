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

  private enum CodingKeys: CodingKey { case baseFolder, configuration }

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
  }

  /// Writes what ``init(from:)`` reads.
  public func encode(to encoder: any Encoder) throws {
    try plan.encode(to: encoder)
    var fields = encoder.container(keyedBy: CodingKeys.self)
    try fields.encodeIfPresent(baseFolder, forKey: .baseFolder)
    try fields.encodeIfPresent(configuration, forKey: .configuration)
  }

  /// Writes it to a new file, or over an earlier plan.
  public func write(to path: String) throws {
    try OperatorFiles().replace(SecretBytes(try RecordText.json(self)), at: path, mode: 0o600)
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
}

extension ManagedCluster {
  /// Takes the cluster of a saved plan. ``apply(_:)`` carries out that plan, and no other.
  ///
  /// - Throws: ``ClusterProblem`` if a secret that the plan refers to cannot be read.
  public init(_ saved: SavedPlan, finder: PluginFinder = PluginFinder()) throws(ClusterProblem) {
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
}

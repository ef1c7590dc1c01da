public import QuoratePlan

/// Reads a configuration: YAML in, a checked ``ClusterSpec`` and every finding out.
///
/// Reading is a pure function of what it is given, apart from ``load(path:environment:)``, which reads the file, and of
/// what ``outside`` answers.
public struct ConfigurationLoader: Sendable {
  /// The plugins that may be chosen.
  public var plugins: [PluginDescriptor] {
    get { offer([], nil).descriptors }
    set { offer = { _, _ in PluginOffer(newValue) } }
  }
  /// The plugins to choose from, given the folders that the configuration names (`pluginFolders`), absolute, and the
  /// plugin names in it; nil: the names are unknown, and all plugins are wanted.
  public var offer: @Sendable (_ folders: [String], _ names: Set<String>?) -> PluginOffer
  /// The folder that a relative file name starts from, absolute.
  public var workingFolder: String
  /// The folder for `~/`; nil: such a path is an error.
  public var homeFolder: String?

  /// The sources of values from outside the file (`${env:NAME}`, `${file:PATH}`).
  public var outside: OutsideSources

  /// Makes a loader.
  public init(
    plugins: [PluginDescriptor], workingFolder: String, homeFolder: String? = nil,
    outside: OutsideSources = .process
  ) {
    offer = { _, _ in PluginOffer(plugins) }
    self.workingFolder = workingFolder
    self.homeFolder = homeFolder
    self.outside = outside
  }

  /// Reads a file and decodes it.
  ///
  /// - Parameters:
  ///   - path: The file, as the user named it; positions carry this name.
  ///   - environment: The overlay to lay over the rest; nil: none.
  /// - Returns: The result; a file that cannot be read is a finding like any other.
  public func load(path: String, environment: String? = nil) -> LoadedConfiguration {
    switch ConfigurationFile.read(path, from: workingFolder) {
    case .success(let bytes):
      load(file: path == ConfigurationFile.standardInput ? "stdin" : path, bytes: bytes, environment: environment)
    case .failure(let failure):
      LoadedConfiguration(
        findings: [failure.finding], positions: ConfigurationPositions(), environments: [], pipelines: [],
        baseFolder: baseFolder(of: path), pluginFolderErrors: [failure.finding])
    }
  }

  /// Reads a configuration's bytes.
  ///
  /// - Parameters:
  ///   - file: The file's name, for positions and for the folder that relative paths start from.
  ///   - bytes: UTF-8, at most 1 MiB.
  ///   - environment: The overlay to lay over the rest; nil: none.
  public func load(file: String, bytes: [UInt8], environment: String? = nil) -> LoadedConfiguration {
    var result = LoadedConfiguration(
      findings: [], positions: ConfigurationPositions(), environments: [], pipelines: [],
      baseFolder: baseFolder(of: file))
    var findings = FindingCollector()
    guard let source = SourceText(file: file, bytes: bytes, findings: &findings) else {
      result.findings = findings.ordered
      result.pluginFolderErrors = result.findings
      return result
    }
    var reader = DocumentReader(source: source)
    reader.outermostKeys = Self.outermostKeys
    let root = reader.read()
    findings.merge(reader.findings)
    if let root {
      read(root, environment: environment, findings: &findings, into: &result)
    } else {
      result.pluginFolderErrors = findings.ordered
    }
    result.findings = findings.ordered
    return result
  }

  private static let outermostKeys = Set(ConfigurationSchema(plugins: []).document.keys.map(\.name))

  private func read(
    _ root: ConfigurationNode, environment: String?, findings: inout FindingCollector,
    into result: inout LoadedConfiguration
  ) {
    let outside = OutsideValues(outside, baseFolder: result.baseFolder, homeFolder: homeFolder)
    (result.pluginFolders, result.pluginFolderErrors) = pluginFolders(of: root, outside, baseFolder: result.baseFolder)
    var names: Set<String>? = []
    Self.collectNames(root, into: &names)
    let offer = offer(result.pluginFolders, names)
    for (path, finding) in offer.folders {
      var finding = finding
      let entry = root["pluginFolders"]
      if result.pluginFolders.contains(path) { finding.position = entry?.value.position }
      findings.add(finding)
    }
    let schema = ConfigurationSchema(plugins: offer.descriptors, refused: offer.refused)
    let document = DocumentDecoder(schema: schema, outside: outside)
    let decoded = document.decode(root, environment: environment)
    result.environments = decoded.environments
    result.positions = decoded.positions
    findings.merge(decoded.findings)
    guard let value = decoded.value else { return }
    var assembly = SpecAssembly(
      value: value, positions: decoded.positions, schema: schema, baseFolder: result.baseFolder,
      homeFolder: homeFolder)
    assembly.pathsFromFiles = Set(
      decoded.origins.filter { $0.value.references.contains { $0.kind == .file } }.map(\.key))
    assembly.added = decoded.added
    assembly.lacksKeys = decoded.findings.hasErrors
    let spec = assembly.assemble()
    findings.merge(assembly.findings)
    result.pipelines = assembly.pipelines
    result.upkeep = assembly.upkeep
    if !findings.hasErrors, var spec {
      spec.pluginFolders = result.pluginFolders
      result.spec = spec
      result.effective = EffectiveConfiguration(
        value: value, origins: decoded.origins, keys: decoded.positions.keys, schema: schema)
    }
  }

  /// The values of every key `plugin`; nil if one of them is a reference.
  private static func collectNames(_ node: ConfigurationNode, into names: inout Set<String>?) {
    switch node.content {
    case .list(let elements): for element in elements { collectNames(element, into: &names) }
    case .mapping(let entries):
      for entry in entries {
        if entry.key == "plugin", let text = entry.value.text {
          if Interpolation.isPresent(in: text) { names = nil } else { names?.insert(text) }
        }
        collectNames(entry.value, into: &names)
      }
    case .text, .unreadable: break
    }
  }

  /// The plugin folders that a document names, and their faults, which are reported when the whole document is
  /// decoded.
  private func pluginFolders(
    of root: ConfigurationNode, _ outside: OutsideValues, baseFolder: String
  ) -> ([String], [Finding]) {
    guard let node = root["pluginFolders"]?.value else { return ([], []) }
    var decoder = SettingsDecoder(schema: ConfigurationSchema(of: SchemaObject()), mode: .whole, outside: outside)
    let value = decoder.decode(
      node, as: .list(of: .string(form: TextForm.path)), at: "pluginFolders", place: node.position)
    let folders: [String] = (value?.list ?? []).compactMap(\.string).compactMap { folder in
      if folder == "~" || folder.hasPrefix("~/") {
        return homeFolder.map { PathCheck.normalized($0 + String(folder.dropFirst())) }
      }
      return PathCheck.normalized(folder.hasPrefix("/") ? folder : baseFolder + "/" + folder)
    }
    return (folders, decoder.findings.ordered.filter { $0.severity == .error })
  }

  private func baseFolder(of file: String) -> String {
    let folder = file.lastIndex(of: "/").map { String(file[...$0]) } ?? ""
    return PathCheck.normalized(folder.hasPrefix("/") ? folder : workingFolder + "/" + folder)
  }
}

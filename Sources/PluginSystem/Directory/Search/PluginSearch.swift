internal import Glibc
internal import QuorateConfiguration
internal import QuoratePlan
internal import QuoratePKI

/// Looks for manifests. It runs nothing of a plugin, and opens no library.
public struct PluginSearch: Sendable {
  /// The folders, in their order.
  public var places: [PluginPlace]
  /// The plugins that broke a rule earlier.
  public var quarantine: Quarantine

  /// Creates a search.
  public init(places: [PluginPlace], quarantine: Quarantine) {
    self.places = places
    self.quarantine = quarantine
  }

  /// Reads all folders.
  ///
  /// - Parameter names: The plugins whose manifests are read; nil: all. The others are left out, as if they were not there.
  public func catalog(of names: Set<String>? = nil) -> PluginCatalog {
    var catalog = PluginCatalog(plugins: [], folders: [])
    var known: [[UInt64]] = []
    var first: [String: String] = [:]
    let quarantined = quarantine.entries()
    for place in places {
      var searched = SearchedFolder(place: place, exists: true, count: 0, findings: [])
      defer { catalog.folders.append(searched) }
      guard place.path.hasPrefix("/") else {
        (searched.exists, searched.isRead) = (false, false)
        searched.findings = [Self.relative(place)]
        continue
      }
      let folder: TrustedFolder
      let files: [String]
      do throws(TrustedFolder.Failure) {
        folder = try TrustedFolder(place.path)
        files = try folder.names()
      } catch {
        searched.isRead = false
        if case .absent = error { searched.exists = false }
        searched.findings = Self.findings(of: error, at: place)
        continue
      }
      guard !known.contains(folder.identity) else { continue }
      known.append(folder.identity)
      searched.findings = folder.faults
      for file in files {
        guard file.hasSuffix(PluginManifest.suffix), !file.hasPrefix(".") else {
          if file.hasSuffix(".yml") { searched.findings.append(Self.otherSuffix(place.path + "/" + file)) }
          continue
        }
        if let names, !names.contains(String(file.dropLast(PluginManifest.suffix.count))) { continue }
        var plugin = Self.read(file, in: folder, place)
        if plugin.isConfiguration { continue }
        searched.count += 1
        if let path = first[plugin.name] {
          plugin.state = .shadowed(by: path)
        } else {
          first[plugin.name] = plugin.path
          if case .usable = plugin.state, let entry = quarantined[plugin.realPath], isUnchanged(plugin, folder, entry) {
            plugin.state = .quarantined(entry)
          }
        }
        catalog.plugins.append(plugin)
      }
    }
    return catalog
  }

  /// Reads one manifest.
  static func read(_ file: String, in folder: TrustedFolder, _ place: PluginPlace) -> FoundPlugin {
    let name = String(file.dropLast(PluginManifest.suffix.count))
    let path = place.path + "/" + file
    var plugin = FoundPlugin(
      name: name, place: place, path: path, realPath: folder.realPath + "/" + file, state: .refused, manifest: nil,
      findings: folder.faults, manifestSum: { nil }, positions: ConfigurationPositions())
    guard PluginName.isName(name) else {
      plugin.findings.append(
        Finding(
          .error, code: "plugin.name", what: "`\(path)` does not have a valid plugin name", why: PluginName.rule,
          fix: "rename it"))
      return plugin
    }
    let bytes: [UInt8]
    do throws(FindingsError) {
      bytes = try folder.open(file).read(limit: PluginManifest.sizeLimit)
    } catch {
      plugin.findings += error.findings
      return plugin
    }
    plugin.manifestSum = { OpenSSLToolkit.sha256(bytes) }
    guard bytes.count <= PluginManifest.sizeLimit else {
      plugin.findings.append(
        Finding(
          .error, code: "plugin.manifest.too-large", position: SourcePosition(file: path, line: 1, column: 1),
          what: "the manifest is larger than \(PluginManifest.sizeLimit >> 10) KiB",
          why: "such a file takes a few hundred bytes", fix: "check that it is the right file"))
      return plugin
    }
    let outcome = ManifestReader.read(file: path, name: name, bytes: bytes)
    plugin.isConfiguration = outcome.manifest == nil && isConfiguration(bytes)
    plugin.manifest = outcome.manifest
    plugin.positions = outcome.positions
    plugin.findings += outcome.findings
    if outcome.manifest != nil, !plugin.findings.contains(where: { $0.severity == .error }) { plugin.state = .usable }
    return plugin
  }

  /// Whether a file declares itself a cluster's configuration. One that declares nothing, or something unknown,
  /// counts as a manifest: a file that the user put there must not be ignored silently.
  private static func isConfiguration(_ bytes: [UInt8]) -> Bool {
    let head = SchemaObject([SchemaKey("apiVersion", .string(form: TextForm.text), "")])
    let document = SettingsDocument(file: "", bytes: bytes, as: head, fixOfEmpty: "")
    return document.value?["apiVersion"].string == ConfigurationSchema.apiVersion
  }

  /// Whether a plugin is unchanged since it was quarantined, judged without reading its file.
  private func isUnchanged(_ plugin: FoundPlugin, _ folder: TrustedFolder, _ entry: QuarantineEntry) -> Bool {
    guard let path = plugin.filePath, entry.manifest == nil || entry.manifest == plugin.manifestSum() else {
      return false
    }
    var status = stat()
    guard stat(path, &status) == 0 else { return false }
    return FileStamp(status) == entry.stamp
  }

  private static func relative(_ place: PluginPlace) -> Finding {
    Finding(
      .warning, code: "plugin.folder", what: "\(place.origin.phrase) names `\(place.path)`, which is not searched",
      why: "a relative path would depend on the current folder", fix: "write the path in full")
  }

  private static func otherSuffix(_ path: String) -> Finding {
    Finding(
      .warning, code: "plugin.suffix", what: "`\(path)` is not read", why: "a manifest's name ends in `.yaml`",
      fix: "if it is a manifest, rename it")
  }

  private static func findings(of failure: TrustedFolder.Failure, at place: PluginPlace) -> [Finding] {
    switch failure {
    case .absent:
      guard place.origin.isNamed else { return [] }
      return [
        Finding(
          .error, code: "plugin.folder", what: "there is no folder `\(place.path)`",
          why: "\(place.origin.phrase) names it", fix: "create it, or correct the path")
      ]
    case .system(let number):
      return [
        Finding(
          .error, code: "plugin.folder", what: "the folder `\(place.path)` cannot be read",
          why: String(cString: strerror(number)),
          fix: number == ENOTDIR
            ? "name the folder that the manifest is in"
            : "give your user permission to read it and to enter the folders above it")
      ]
    }
  }
}

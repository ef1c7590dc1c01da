internal import Glibc
internal import QuorateBundle
internal import QuoratePluginDirectory
internal import QuoratePluginHost
internal import QuoratePluginTrial

/// What `quorate plugins test` tries: a plugin with its manifest, or a file alone.
struct TrialSubject: Sendable {
  let name: String
  /// What it is tried as.
  let kinds: [PluginKind]
  let deadline: Duration
  /// Whether an issuer keeps the CA's key, as its manifest says; nil: it has none, and is asked.
  let keepsAuthorityKey: Bool?
  /// The settings under `with:`, as its manifest describes them; empty: it has none.
  let settings: SchemaObject
  /// The bundled plugin that it wraps, as its manifest says; nil: none.
  let wraps: String?
  /// The folder of its manifest; nil: it has none.
  let folder: String?
  /// What its author must do before a configuration can name it, as a clause; empty: nothing.
  let preparation: String
  private let carrier: @Sendable (PluginKind) async throws(PluginFault) -> any PluginCarrier

  /// Starts a new instance.
  func start(_ kind: PluginKind) async throws(PluginFault) -> any PluginCarrier { try await carrier(kind) }

  /// Finds it.
  ///
  /// - Parameters:
  ///   - path: A library, an executable, a manifest, or the folder with one; absolute.
  ///   - only: What it is tried as; nil: all that it can be.
  static func find(_ path: String, only: PluginKind?) async throws(RunFailure) -> TrialSubject {
    var status = stat()
    guard stat(path, &status) == 0 else {
      throw RunFailure(
        code: "plugin.missing", what: "there is no `\(path)`", why: String(cString: strerror(errno)),
        fix: "name a library, an executable, a manifest, or the folder with one")
    }
    if status.st_mode & S_IFMT == S_IFDIR {
      let manifests = PluginSearch.manifests(in: path)
      guard manifests.count == 1 else {
        throw RunFailure(
          code: "plugin.missing",
          what: manifests.isEmpty ? "no manifest is in `\(path)`" : "\(manifests.count) manifests are in `\(path)`",
          why: "a manifest's name ends in .yaml", fix: "name the manifest itself")
      }
      return try described(manifests[0], only: only)
    }
    if path.hasSuffix(PluginManifest.suffix) { return try described(path, only: only) }
    if let manifest = manifest(of: path, status) { return try described(manifest, only: only) }
    return try await alone(path, only: only)
  }

  /// The manifest next to a file that names it, so that the file is tried with the limits that it would run with;
  /// nil: there is no usable one.
  private static func manifest(of path: String, _ status: stat) -> String? {
    guard let slash = path.lastIndex(of: "/") else { return nil }
    let folder = slash == path.startIndex ? "/" : String(path[..<slash])
    return PluginSearch.manifests(in: folder).first { manifest in
      var other = stat()
      guard let plugin = PluginSearch.plugin(at: manifest), case .usable = plugin.state, let file = plugin.filePath,
        stat(file, &other) == 0
      else { return false }
      return other.st_dev == status.st_dev && other.st_ino == status.st_ino
    }
  }

  /// A plugin with its manifest: loaded as a run would, but always in a process of its own.
  private static func described(_ path: String, only: PluginKind?) throws(RunFailure) -> TrialSubject {
    guard var plugin = PluginSearch.plugin(at: path), let manifest = plugin.manifest else {
      let findings = PluginSearch.plugin(at: path)?.findings ?? []
      throw RunFailure(
        code: "plugin.refused", what: "the manifest `\(path)` cannot be used", why: findings.sentence,
        fix: findings.first?.fix ?? "")
    }
    if let only, !manifest.kinds.contains(only) {
      throw RunFailure(
        code: "plugin.refused", what: "the plugin \(plugin.name) does not have the kind \(only.rawValue)",
        why: "its manifest says: \(manifest.kinds.map(\.rawValue).joined(separator: ", "))", fix: "name another --kind")
    }
    // What it does wrong must not end its trial.
    plugin.manifest = manifest.inChild
    // One that crashes is tried again as often as its author likes.
    let loader = PluginLoader(hostVersion: Product.version, sums: .none, quarantine: Quarantine(path: nil))
    let found = plugin
    // Asked once, however often the plugin is started.
    let secrets = TerminalSecrets(asksForBecomePassword: true, becomeDescriptor: nil, keyDescriptor: nil)
    return TrialSubject(
      name: found.name, kinds: only.map { [$0] } ?? manifest.kinds, deadline: manifest.limits.answer,
      keepsAuthorityKey: manifest.keepsAuthorityKey, settings: manifest.settings, wraps: manifest.wraps,
      folder: found.place.path, preparation: ""
    ) { kind throws(PluginFault) in try await loader.start(found, as: kind, secrets: secrets) { _ in } }
  }

  /// A file alone. What it can be, it says itself.
  private static func alone(_ path: String, only: PluginKind?) async throws(RunFailure) -> TrialSubject {
    let isLibrary = isLibrary(path)
    guard isLibrary || access(path, X_OK) == 0 else {
      throw RunFailure(
        code: "plugin.refused", what: "`\(path)` is not a plugin",
        why: "it is not named as a library (.so), and may not be executed as a program",
        fix: "name a library, an executable, a manifest, or the folder with one; `chmod u+x` makes one executable")
    }
    let start = { @Sendable (kind: PluginKind) async throws(PluginFault) -> any PluginCarrier in
      if isLibrary {
        return try await ChildCarrier.start(library: path, kind: kind, hostVersion: Product.version) { _ in }
      }
      return try await ExecutableCarrier.start(
        executable: PluginFile(path: path), kind: kind, hostVersion: Product.version
      ) { _ in }
    }
    var failure: PluginFault?
    for kind in only.map({ [$0] }) ?? PluginKind.allCases {
      do throws(PluginFault) {
        let carrier = try await start(kind)
        await carrier.close()
        let identity = carrier.identity
        return TrialSubject(
          name: identity.id, kinds: only.map { [$0] } ?? identity.kinds, deadline: .seconds(300),
          keepsAuthorityKey: nil, settings: SchemaObject(), wraps: nil, folder: nil,
          preparation: lackingManifest(path, identity, key: isLibrary ? "library" : "executable"), carrier: start)
      } catch { failure = failure ?? error }
    }
    throw RunFailure(
      code: "plugin.refused", what: failure.map { "\($0)" } ?? "it is nothing", why: "",
      fix: TrialCheck.forAuthor(failure?.fix ?? ""))
  }

  /// What the author of a file without a manifest must write before a configuration can name it.
  private static func lackingManifest(_ path: String, _ identity: PluginIdentity, key: String) -> String {
    let name = String(path.split(separator: "/").last ?? "")
    let manifest = String(path.dropLast(name.count)) + identity.id + PluginManifest.suffix
    if access(manifest, F_OK) == 0 {
      return "correct its manifest, \(manifest), which cannot be used or names another file"
    }
    let kinds = identity.kinds.map(\.rawValue).joined(separator: ", ")
    return "write its manifest, \(manifest), with what it takes under `settings`: `{apiVersion: "
      + "\(PluginManifest.apiVersion), id: \(identity.id), version: \(identity.version), kinds: [\(kinds)], "
      + "\(key): \(name), abi: \(identity.abiMajor).\(identity.abiMinor)}`"
  }

  /// Whether a file is named as a shared object; anything else is started.
  private static func isLibrary(_ path: String) -> Bool {
    let name = path.split(separator: "/").last ?? ""
    return name.hasSuffix(".so") || name.contains(".so.")
  }
}

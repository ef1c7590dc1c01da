internal import Glibc
internal import QuorateConfiguration
public import QuoratePlan
public import QuoratePluginHost
internal import QuoratePluginMessages

/// Loads discovered plugins: opens the file, checks its owner and checksum, and starts that same open file.
public struct PluginLoader: Sendable {
  /// The checksums that plugins must have.
  public enum Sums: Sendable {
    /// There is no lock file.
    case none
    /// These.
    case lock(PluginLock)
    /// There is a lock file, and it cannot be read: nothing is loaded.
    case unreadable(why: String)
  }

  /// The version of Quorate.
  public var hostVersion: String
  /// The checksums that plugins must have.
  public var sums: Sums
  /// Which plugins are not loaded.
  public var quarantine: Quarantine
  /// The program to run as `quorate plugin-host`.
  public var program: String
  /// The options with which another command finds the same plugins and the same lock file, for commands that the user
  /// is advised to type: empty, or options with a space before them.
  public var arguments = ""
  /// The timeout for a plugin to load and identify itself.
  public var loading = Duration.seconds(10)
  /// Called before a library is loaded into this process.
  public var preparesProcess: @Sendable () -> Void = {}

  /// Creates a loader.
  ///
  /// - Parameters:
  ///   - hostVersion: The version of Quorate.
  ///   - checksums: The checksums that plugins must have.
  ///   - quarantine: Which plugins are not loaded.
  ///   - program: The program to run as `quorate plugin-host`; this program.
  public init(hostVersion: String, sums: Sums, quarantine: Quarantine, program: String = "/proc/self/exe") {
    self.hostVersion = hostVersion
    self.sums = sums
    self.quarantine = quarantine
    self.program = program
  }

  /// Loads a plugin and makes an instance of it.
  ///
  /// - Parameters:
  ///   - plugin: What was found.
  ///   - kind: The kind to run it as.
  ///   - secrets: The source of secrets that the plugin asks for; nil: there are none.
  ///   - log: Receives the plugin's log lines, on any thread.
  /// - Throws: ``PluginFault`` when it may not be loaded, cannot be, or is not what its manifest says.
  public func start(
    _ plugin: FoundPlugin, as kind: PluginKind, secrets: (any SecretSource)? = nil,
    log: @escaping @Sendable (PluginLogLine) -> Void
  ) async throws(PluginFault) -> any PluginCarrier {
    guard let manifest = plugin.manifest else { throw Self.refusal(of: plugin) }
    let file = try await checked(plugin)
    let carrier: any PluginCarrier
    do throws(PluginFault) {
      carrier = try await start(manifest, file, as: kind, secrets, log)
    } catch {
      if Self.isViolation(error.kind) {
        let why = error.description
        let isAside = await DetachedThread.value { quarantine(plugin, file, why: why) }
        if isAside != true, let obstacle = quarantine.obstacle {
          throw PluginFault(
            plugin: plugin.name,
            .refused(
              why: "\(why); this cannot be recorded, so the next command starts it again: \(obstacle)",
              fix: "\(error.fix), and set XDG_STATE_HOME or HOME to a folder that you can write to"))
        }
      }
      throw error
    }
    let wrong = Self.differences(of: carrier.identity, from: manifest, as: kind)
    guard wrong.isEmpty else {
      await carrier.close()
      throw PluginFault(plugin: plugin.name, .unlikeManifest(wrong))
    }
    return carrier
  }

  /// Checks a plugin's file as it is checked before it is loaded. Nothing of the plugin is run.
  ///
  /// - Throws: ``PluginFault`` when it would not be loaded.
  public func check(_ plugin: FoundPlugin) async throws(PluginFault) { _ = try await checked(plugin) }

  private func checked(_ plugin: FoundPlugin) async throws(PluginFault) -> OpenedPlugin {
    try await PluginFault.onThread(of: plugin.name) { () throws(PluginFault) in try open(plugin) }
  }

  /// Starts a plugin in its own process, whatever its isolation, to get its identity, and stops it.
  ///
  /// - Parameters:
  ///   - plugin: What was found.
  ///   - kind: The kind to run it as.
  ///   - log: Receives the plugin's log lines, on any thread.
  /// - Throws: ``PluginFault`` as ``start(_:as:secrets:log:)`` does.
  public func identity(
    of plugin: FoundPlugin, as kind: PluginKind, log: @escaping @Sendable (PluginLogLine) -> Void
  ) async throws(PluginFault) -> PluginIdentity {
    var plugin = plugin
    plugin.manifest = plugin.manifest?.inChild
    let carrier = try await start(plugin, as: kind, log: log)
    await carrier.close()
    return carrier.identity
  }

  private func start(
    _ manifest: PluginManifest, _ file: OpenedPlugin, as kind: PluginKind, _ secrets: (any SecretSource)?,
    _ log: @escaping @Sendable (PluginLogLine) -> Void
  ) async throws(PluginFault) -> any PluginCarrier {
    let confined = manifest.inChild
    let limits = ChildCarrier.Limits(
      memoryBytes: confined.limits.memoryBytes, openFiles: confined.limits.openFiles,
      mayStartPrograms: confined.mayStartPrograms, mayGainPrivileges: confined.mayGainPrivileges, loading: loading)
    switch manifest.file {
    case .library:
      let child = try await ChildCarrier.start(
        file.file, kind: kind, hostVersion: hostVersion, limits: limits, program: program, secrets: secrets,
        log: log)
      guard manifest.isolation == .inProcess else { return child }
      // It loaded in a child, so a crash while loading would have hit that process, not this one.
      await child.close()
      preparesProcess()
      return try await InProcessCarrier.start(
        file.file, kind: kind, hostVersion: hostVersion, secrets: secrets, log: log)
    case .executable:
      return try await ExecutableCarrier.start(
        executable: file.file, kind: kind, hostVersion: hostVersion, limits: limits, program: program,
        secrets: secrets, log: log)
    }
  }

  /// Opens a plugin's file and checks it. Blocks, and reads the whole file if a checksum must match.
  ///
  /// - Throws: ``PluginFault`` when it may not be loaded.
  func open(_ plugin: FoundPlugin) throws(PluginFault) -> OpenedPlugin {
    if case .refused = plugin.state { throw Self.refusal(of: plugin) }
    guard let manifest = plugin.manifest else { throw Self.refusal(of: plugin) }
    let file: TrustedFile
    do throws(FindingsError) { file = try Self.file(of: plugin, manifest) } catch {
      throw Self.refusal(plugin.name, error.findings)
    }
    let opened = try opened(file, of: plugin, manifest)
    if let wanted = manifest.sha256 {
      let place = plugin.positions["sha256"].map { "\($0)" } ?? plugin.path
      try opened.check(wanted, plugin.name, says: place, fix: "install the file that belongs to the manifest")
    }
    switch sums {
    case .none: break
    case .unreadable(let why):
      throw PluginFault(
        plugin: plugin.name,
        .refused(why: why, fix: "fix or restore the file, or write it again: quorate plugins lock\(arguments)"))
    case .lock(let lock): try check(plugin, opened, against: lock)
    }
    if let entry = quarantine.entries()[plugin.realPath],
      entry.manifest == nil || entry.manifest == plugin.manifestSum(),
      entry.stamp == file.stamp || entry.sha256 == opened.sha256
    {
      if entry.stamp != file.stamp { quarantine.renew(plugin.realPath, file.stamp) }
      throw PluginFault(plugin: plugin.name, .refused(why: entry.sentence, fix: entry.fix(plugin.name, arguments)))
    }
    return opened
  }

  /// The file to check and load. A library whose checksum is checked is copied first, so that it cannot change
  /// afterwards. (An executable is not copied: one that looks for itself would find no file.)
  private func opened(
    _ file: TrustedFile, of plugin: FoundPlugin, _ manifest: PluginManifest
  ) throws(PluginFault) -> OpenedPlugin {
    var hasSum = manifest.sha256 != nil
    if case .lock = sums { hasSum = true }
    guard hasSum, case .library = manifest.file else {
      return OpenedPlugin(file, loading: file.descriptor, name: plugin.name)
    }
    guard let copy = OwnedDescriptor(sealedCopyOf: file.descriptor) else {
      throw PluginFault(
        plugin: plugin.name,
        .refused(why: "\(file.path) cannot be copied to memory", fix: "check the disk, and how much memory is free"))
    }
    return OpenedPlugin(file, loading: copy, name: plugin.name)
  }

  private func check(_ plugin: FoundPlugin, _ opened: OpenedPlugin, against lock: PluginLock) throws(PluginFault) {
    let fix =
      "if this is the plugin that you want, record its checksums: quorate plugins lock \(plugin.name)\(arguments)"
    guard let entry = lock.plugins[plugin.name] else {
      throw PluginFault(plugin: plugin.name, .refused(why: "\(lock.path) does not have it", fix: fix))
    }
    guard plugin.manifestSum() == entry.manifest else {
      throw PluginFault(
        plugin: plugin.name,
        .refused(why: "its manifest \(plugin.path) does not match the checksum in \(lock.path)", fix: fix))
    }
    guard let wanted = entry.files[PluginLock.machine] else {
      throw PluginFault(
        plugin: plugin.name,
        .refused(why: "\(lock.path) has no checksum of its file for this machine (\(PluginLock.machine))", fix: fix))
    }
    try opened.check(wanted, plugin.name, says: lock.path, fix: fix)
  }

  /// Opens a plugin's file: below the manifest's folder, or below the folder in an absolute path. The folder may be a
  /// link, as with installed versions, but the file may not link out of it.
  static func file(of plugin: FoundPlugin, _ manifest: PluginManifest) throws(FindingsError) -> TrustedFile {
    let (path, key) =
      switch manifest.file {
      case .library(let path): (path, "library")
      case .executable(let path): (path, "executable")
      }
    let position = plugin.positions[key]
    var (place, name) = (plugin.place.path, path)
    if path.hasPrefix("/"), let slash = path.lastIndex(of: "/") {
      place = slash == path.startIndex ? "/" : String(path[..<slash])
      name = String(path[path.index(after: slash)...])
    }
    let folder: TrustedFolder
    do throws(TrustedFolder.Failure) { folder = try TrustedFolder(place) } catch {
      if path.hasPrefix("/") { throw FindingsError(TrustedFile.finding(of: error.number, path: path, at: position)) }
      throw FindingsError(
        Finding(
          .error, code: "plugin.folder", what: "the folder `\(place)` can no longer be read",
          fix: "run the command again"))
    }
    if !folder.faults.isEmpty {
      throw FindingsError(
        folder.faults.map { fault in
          var fault = fault
          fault.position = position
          return fault
        })
    }
    let file = try folder.open(name, at: position)
    if case .executable = manifest.file, !file.isExecutable {
      throw FindingsError(
        Finding(
          .error, code: "plugin.file", position: position, what: "`\(file.path)` is not executable",
          fix: "chmod u+x \(ShellWord.quoted(file.path))"))
    }
    return file
  }

  /// - Returns: Whether it was recorded.
  private func quarantine(_ plugin: FoundPlugin, _ opened: OpenedPlugin, why: String) -> Bool {
    guard let sum = opened.sha256 else { return false }
    return quarantine.add(
      plugin.realPath,
      QuarantineEntry(
        why: why, at: Instant(secondsSinceEpoch: Int64(time(nil))), stamp: opened.stamp, sha256: sum,
        manifest: plugin.manifestSum()))
  }

  /// Whether a plugin broke a rule while loading, and will do so again. Not if it is merely incompatible, ended by
  /// itself, was slow or was killed: something that it needs may be missing, or the machine busy or out of memory.
  private static func isViolation(_ kind: PluginFault.Kind) -> Bool {
    switch kind {
    case .crashed(let signal): !["KILL", "TERM", "HUP", "INT"].contains(signal)
    case .garbage, .tooLarge, .repliedTwice, .repliedUnasked: true
    case .ended(let fault): isViolation(fault.kind)
    default: false
    }
  }

  private static func differences(
    of identity: PluginIdentity, from manifest: PluginManifest, as kind: PluginKind
  ) -> [FieldMismatch] {
    var wrong: [FieldMismatch] = []
    if identity.id != manifest.id { wrong.append(FieldMismatch("id", expected: manifest.id, found: identity.id)) }
    if identity.version != manifest.version {
      wrong.append(FieldMismatch("version", expected: manifest.version, found: identity.version))
    }
    if !identity.kinds.contains(kind) {
      wrong.append(
        FieldMismatch(
          "kinds", expected: kind.rawValue, found: identity.kinds.map(\.rawValue).joined(separator: ", ")))
    }
    if identity.abiMajor != manifest.abi.major {
      wrong.append(FieldMismatch("abi", expected: "\(manifest.abi.major)", found: "\(identity.abiMajor)"))
    }
    return wrong
  }

  static func refusal(of plugin: FoundPlugin) -> PluginFault {
    refusal(plugin.name, plugin.findings.filter { $0.severity == .error })
  }

  private static func refusal(_ name: String, _ findings: [Finding]) -> PluginFault {
    PluginFault(plugin: name, .refused(why: findings.sentence, fix: findings.first?.fix ?? ""))
  }
}

/// A plugin's file, open and checked.
final class OpenedPlugin: Sendable {
  /// What is loaded.
  let file: PluginFile
  /// Identifies the file.
  let stamp: FileStamp
  private let descriptor: OwnedDescriptor

  /// - Parameters:
  ///   - descriptor: The file to check and load: the original, or a copy.
  ///   - name: The plugin's name, for messages.
  init(_ trusted: TrustedFile, loading descriptor: OwnedDescriptor, name: String) {
    self.descriptor = descriptor
    file = PluginFile(path: trusted.path, descriptor: descriptor, name: name)
    stamp = trusted.stamp
  }

  /// Its checksum; nil if it cannot be read. Blocks.
  var sha256: String? { TrustedFile.sha256(of: descriptor) }

  fileprivate func check(_ wanted: String, _ plugin: String, says: String, fix: String) throws(PluginFault) {
    guard let found = sha256 else {
      throw PluginFault(plugin: plugin, .refused(why: "\(file.path) cannot be read", fix: "check the disk"))
    }
    guard found != wanted else { return }
    throw PluginFault(
      plugin: plugin,
      .refused(
        why: "\(file.path) does not match the checksum in \(says) (expected \(wanted), found \(found))", fix: fix))
  }
}

extension QuarantineEntry {
  /// Why the plugin is not loaded.
  public var sentence: String { "it has been disabled since \(at.text): \(why)" }

  /// What can be done about it.
  ///
  /// - Parameters:
  ///   - plugin: The plugin's name.
  ///   - arguments: What makes another command find the same plugin (``PluginLoader/arguments``).
  public func fix(_ plugin: String, _ arguments: String) -> String {
    "install another version of it, or try it again: quorate plugins inspect \(plugin) --again\(arguments)"
  }
}

extension [Finding] {
  /// Findings as one text, a line each.
  public var sentence: String {
    map { finding in
      let place = finding.position.map { "\($0): " } ?? ""
      return place + finding.what + (finding.why.isEmpty ? "" : " (\(finding.why))")
    }.joined(separator: "\n")
  }
}

internal import Glibc
internal import QuorateConfiguration
public import QuoratePlan

/// `quorate.lock`: the checksums that external plugins must have, written by `quorate plugins lock` and kept with the
/// configuration.
public struct PluginLock: Sendable, Hashable {
  /// A locked plugin.
  public struct Entry: Sendable, Hashable {
    /// Its version when it was locked, for display.
    public var version: String
    /// SHA-256 of the manifest.
    public var manifest: String
    /// SHA-256 of its file, by architecture (`x86_64`).
    public var files: [String: String]

    /// Creates an entry.
    public init(version: String, manifest: String, files: [String: String]) {
      self.version = version
      self.manifest = manifest
      self.files = files
    }
  }

  /// The file's name, in the configuration's folder.
  public static let fileName = "quorate.lock"
  /// The value of `apiVersion`.
  public static let apiVersion = "quorate-lock/v1"

  /// The file.
  public var path: String
  /// The plugins by name.
  public var plugins: [String: Entry]

  /// Creates a value.
  public init(path: String, plugins: [String: Entry] = [:]) {
    self.path = path
    self.plugins = plugins
  }

  /// This machine's architecture, as `uname -m` prints it.
  public static var machine: String {
    var name = utsname()
    uname(&name)
    return withUnsafeBytes(of: &name.machine) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
  }

  private static let format = SchemaObject([
    SchemaKey("apiVersion", .oneOf([apiVersion]), required: true, example: apiVersion, "The version of this format."),
    SchemaKey(
      "plugins",
      .map(
        of: .object(
          SchemaObject([
            SchemaKey("version", .string(form: TextForm.text), required: true, "The version that was locked."),
            SchemaKey("manifest", .string(form: "SHA-256"), required: true, "The checksum of the manifest."),
            SchemaKey(
              "files", .map(of: .string(form: "SHA-256")), required: true, "The checksum of its file, by machine."),
          ]))), "The plugins by name."),
  ])

  /// Reads a lock file's bytes.
  ///
  /// - Parameters:
  ///   - file: The file's name, for positions.
  ///   - bytes: What is in it.
  ///   - arguments: What makes another command find the same file (``PluginLoader/arguments``).
  /// - Returns: The lock, nil if there is an error; and the findings.
  public static func read(
    file: String, bytes: [UInt8], arguments: String = ""
  ) -> (lock: PluginLock?, findings: [Finding]) {
    let document = SettingsDocument(
      file: file, bytes: bytes, as: format, fixOfEmpty: "write it again: quorate plugins lock\(arguments)")
    var findings = document.findings
    var lock = PluginLock(path: file)
    for (name, value) in document.value?["plugins"].object ?? [:] {
      let path = ConfigurationPositions.path("plugins", key: name)
      func check(_ sum: String?, at path: String) {
        guard let sum,
          sum.utf8.count != 64 || !sum.utf8.allSatisfy({ (48...57).contains($0) || (97...102).contains($0) })
        else { return }
        findings.append(
          Finding(
            .error, code: "plugin.lock", position: document.positions.nearest(to: path),
            what: "`\(path)` is not a SHA-256", why: "a SHA-256 has 64 digits, 0-9 and a-f",
            fix: "write the file again: quorate plugins lock\(arguments)"))
      }
      let files = (value["files"].object ?? [:]).compactMapValues(\.string)
      check(value["manifest"].string, at: path + ".manifest")
      for (machine, sum) in files { check(sum, at: ConfigurationPositions.path(path + ".files", key: machine)) }
      lock.plugins[name] = Entry(
        version: value["version"].string ?? "", manifest: value["manifest"].string ?? "", files: files)
    }
    let isUsable = document.value != nil && !findings.contains { $0.severity == .error }
    return (isUsable ? lock : nil, findings)
  }

  /// Reads a lock file.
  ///
  /// - Returns: nil if there is no file; otherwise the same as ``read(file:bytes:)``.
  public static func read(_ path: String, arguments: String = "") -> (lock: PluginLock?, findings: [Finding])? {
    // A file that cannot be looked at, or a link that leads nowhere, is an error: without a lock, any plugin loads.
    var status = stat()
    if lstat(path, &status) != 0, errno == ENOENT || errno == ENOTDIR { return nil }
    do throws(RunFailure) {
      return read(file: path, bytes: try OperatorFiles().read(path, limit: 1 << 20), arguments: arguments)
    } catch {
      return (nil, [Finding(.error, code: "plugin.lock", what: error.what, why: error.why, fix: error.fix)])
    }
  }

  /// The file's text. Equal locks have equal texts.
  public var text: String {
    var lines = [
      "# The checksums of plugins from outside that this configuration uses: what does not match is not loaded.",
      "# Written by `quorate plugins lock`. Keep it with the configuration.", "apiVersion: \(Self.apiVersion)",
    ]
    lines.append(plugins.isEmpty ? "plugins: {}" : "plugins:")
    for (name, entry) in plugins.sorted(by: { $0.key < $1.key }) {
      lines += ["  \(name):", "    version: \"\(entry.version)\"", "    manifest: \(Self.quoted(entry.manifest))"]
      lines.append("    files:")
      for (machine, sum) in entry.files.sorted(by: { $0.key < $1.key }) {
        lines.append("      \(machine): \(Self.quoted(sum))")
      }
    }
    return lines.joined(separator: "\n") + "\n"
  }

  /// A checksum may be all digits, which without quotes is a number.
  private static func quoted(_ sum: String) -> String { "\"\(sum)\"" }

  /// Replaces the file atomically.
  public func write() throws(RunFailure) {
    try OperatorFiles().replace(SecretBytes(Array(text.utf8)), at: path, mode: 0o644)
  }
}

extension PluginLoader.Sums {
  /// The content of a lock file. A named one that does not exist allows nothing, for example if a saved plan is
  /// carried out on another machine.
  ///
  /// - Parameter path: The lock file; nil: there is none.
  public init(of path: String?) {
    guard let path else {
      self = .none
      return
    }
    switch PluginLock.read(path) {
    case nil: self = .unreadable(why: "`\(path)`, which has the checksums of plugins, does not exist")
    case (let lock?, _)?: self = .lock(lock)
    case (nil, let findings)?: self = .unreadable(why: findings.sentence)
    }
  }
}

public import QuoratePlan

/// The content of `plugins.d/<name>.yaml`: an external plugin's identity, its file, its rights and its settings.
/// Reading it runs nothing of the plugin.
public struct PluginManifest: Sendable, Hashable {
  /// Its name in the configuration.
  public var id: String
  /// Its semantic version, which must match the one that the plugin reports.
  public var version: String
  /// One line for lists.
  public var summary: String
  /// What it can be.
  public var kinds: [PluginKind]
  /// Its file.
  public var file: File
  /// The version of the contract that it is made for: of `quorate_plugin.h`, or of the messages.
  public var abi: ContractVersion
  /// Where it runs.
  public var isolation: Isolation
  /// Whether it may start programs.
  public var mayStartPrograms: Bool
  /// Whether those may act as another user, as sudo does.
  public var mayGainPrivileges: Bool
  /// SHA-256 of its file, in hexadecimal; nil: the manifest does not say.
  public var sha256: String?
  /// Its resource limits.
  public var limits: Limits
  /// The keys that are allowed under `with:`.
  public var settings: SchemaObject
  /// The bundled plugin of the same kind whose answers it changes or whose requests it approves; nil: it wraps none.
  public var wraps: String?
  /// For an issuer: whether it keeps the CA's private key itself.
  public var keepsAuthorityKey: Bool
  /// For an issuer: whether it needs an existing CA certificate.
  public var needsAuthorityCertificate: Bool
  /// For an issuer: whether it creates no CA, and signs only with one whose key it is given.
  public var needsAuthorityKey: Bool
  /// What a manifest writer writes, or a service manager runs; nil if not declared.
  public var manifestForm: ManifestForm?

  /// A plugin's file.
  public enum File: Sendable, Hashable {
    /// A shared object with the entry of `quorate_plugin.h`: below the manifest's folder, or absolute.
    case library(String)
    /// A program that speaks the messages on its standard input and output: below the manifest's folder, or absolute.
    case executable(String)

    /// Its path, as the manifest has it.
    public var path: String {
      switch self {
      case .library(let path), .executable(let path): path
      }
    }
  }

  /// Where a plugin runs.
  public enum Isolation: String, Sendable, Codable, Hashable, CaseIterable {
    /// In its own process, so that a fault ends only that process.
    case child
    /// In Quorate's process, which crashes if the plugin does. Opt-in.
    case inProcess = "in-process"
  }

  /// A plugin's resource limits. Those for memory and files apply only to a plugin in its own process.
  public struct Limits: Sendable, Hashable {
    /// The most memory that it may map, in bytes.
    public var memoryBytes: UInt64
    /// The most descriptors that it may have open.
    public var openFiles: UInt64
    /// How long it may take for one answer.
    public var answer: Duration

    /// Makes limits.
    public init(memoryBytes: UInt64 = 4 << 30, openFiles: UInt64 = 256, answer: Duration = .seconds(300)) {
      self.memoryBytes = memoryBytes
      self.openFiles = openFiles
      self.answer = answer
    }
  }

  /// A version of the contract.
  public struct ContractVersion: Sendable, Hashable, CustomStringConvertible {
    /// The major version; a different one is incompatible.
    public var major: Int
    /// The minor number.
    public var minor: Int

    /// Creates a version.
    public init(major: Int, minor: Int) {
      self.major = major
      self.minor = minor
    }

    /// Reads `1` or `1.0`.
    public init?(_ text: String) {
      let parts = text.split(separator: ".", omittingEmptySubsequences: false).map { Int($0) }
      guard (1...2).contains(parts.count), let major = parts[0], (0...9999).contains(major) else { return nil }
      guard parts.count == 1 || parts[1].map({ (0...9999).contains($0) }) == true else { return nil }
      self.init(major: major, minor: parts.count == 2 ? parts[1] ?? 0 : 0)
    }

    /// `1.0`.
    public var description: String { "\(major).\(minor)" }
  }

  /// Creates a manifest.
  public init(
    id: String, version: String, summary: String, kinds: [PluginKind], file: File, abi: ContractVersion,
    isolation: Isolation = .child, mayStartPrograms: Bool = false, mayGainPrivileges: Bool = false,
    sha256: String? = nil, limits: Limits = Limits(),
    settings: SchemaObject = SchemaObject(), keepsAuthorityKey: Bool = false, needsAuthorityCertificate: Bool = false,
    manifestForm: ManifestForm? = nil, needsAuthorityKey: Bool = false, wraps: String? = nil
  ) {
    self.id = id
    self.version = version
    self.summary = summary
    self.kinds = kinds
    self.file = file
    self.abi = abi
    self.isolation = isolation
    self.mayStartPrograms = mayStartPrograms
    self.mayGainPrivileges = mayGainPrivileges
    self.sha256 = sha256
    self.limits = limits
    self.settings = settings
    self.keepsAuthorityKey = keepsAuthorityKey
    self.needsAuthorityCertificate = needsAuthorityCertificate
    self.manifestForm = manifestForm
    self.needsAuthorityKey = needsAuthorityKey
    self.wraps = wraps
  }

  /// The manifest for a plugin that is only identified or tested. It always runs in its own process, so that a fault
  /// ends only that one. It would have no limits in Quorate's process, so it gets none there either.
  public var inChild: PluginManifest {
    guard isolation == .inProcess else { return self }
    var manifest = self
    manifest.isolation = .child
    manifest.mayStartPrograms = true
    manifest.limits.memoryBytes = 0
    manifest.limits.openFiles = 0
    return manifest
  }

  /// What Core knows of a plugin, as one of its kinds.
  public func descriptor(as kind: PluginKind) -> PluginDescriptor {
    var descriptor = PluginDescriptor(
      id: id, kind: kind, version: version, summary: summary, settings: settings,
      manifestForm: [.serviceManager, .manifestWriter].contains(kind) ? manifestForm : nil,
      keepsAuthorityKey: kind == .certIssuer && keepsAuthorityKey,
      needsAuthorityCertificate: kind == .certIssuer && needsAuthorityCertificate,
      needsAuthorityKey: kind == .certIssuer && needsAuthorityKey ? true : nil)
    descriptor.wraps = wraps
    return descriptor
  }
}

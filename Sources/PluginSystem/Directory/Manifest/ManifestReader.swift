public import QuorateConfiguration
public import QuoratePlan

/// Reads a manifest, and reports all its errors at once.
public struct ManifestReader {
  /// The result.
  public struct Outcome: Sendable {
    /// The manifest; nil when an error is among the findings.
    public var manifest: PluginManifest?
    /// Its faults, in the order of the text.
    public var findings: [Finding]
    /// Where each part is written.
    public var positions: ConfigurationPositions
  }

  /// The version of the contract that this Quorate has.
  static let contract = PluginManifest.ContractVersion(major: 1, minor: 2)

  private let document: SettingsDocument
  private let file: String
  private let name: String?
  private var findings: [Finding]

  /// Reads a manifest's bytes. A pure function: nothing is opened, and nothing is run.
  ///
  /// - Parameters:
  ///   - file: The file's name, for positions.
  ///   - name: What the file is called without its suffix, which must be the plugin's id; nil: it is not checked.
  ///   - bytes: What is in it.
  public static func read(file: String, name: String?, bytes: [UInt8]) -> Outcome {
    var reader = ManifestReader(file: file, name: name, bytes: bytes)
    let manifest = reader.manifest()
    let errors = reader.findings.contains { $0.severity == .error }
    let ordered = reader.findings.enumerated().sorted { left, right in
      let (a, b) = (left.element.position, right.element.position)
      return (a?.line ?? 0, a?.column ?? 0, left.offset) < (b?.line ?? 0, b?.column ?? 0, right.offset)
    }
    return Outcome(
      manifest: errors ? nil : manifest, findings: ordered.map(\.element), positions: reader.document.positions)
  }

  private init(file: String, name: String?, bytes: [UInt8]) {
    self.file = file
    self.name = name
    document = SettingsDocument(
      file: file, bytes: bytes, as: PluginManifest.format,
      fixOfEmpty: "`quorate plugins new` writes one, with a plugin")
    findings = document.findings
  }

  private mutating func manifest() -> PluginManifest? {
    guard let value = document.value, value.object != nil else { return nil }
    let id = checkedID(value["id"].string)
    let version = checkedVersion(value["version"].string)
    let kinds = checkedKinds(value["kinds"].list)
    let pluginFile = checkedFile(value)
    let abi = checkedContract(value["abi"].string)
    let isolation = value["isolation"].string.flatMap(PluginManifest.Isolation.init) ?? .child
    let mayStartPrograms = value["mayStartPrograms"].boolean ?? false
    let mayGainPrivileges = value["mayGainPrivileges"].boolean ?? false
    checkConfinement(
      isolation, mayStartPrograms: mayStartPrograms, mayGainPrivileges: mayGainPrivileges, pluginFile, value["limits"])
    checkCarrier(pluginFile, kinds: kinds ?? [])
    let sha256 = checkedSum(value["sha256"].string)
    let limits = limits(value["limits"])
    checkApplicability(value, kinds: kinds ?? [])
    var reader = SettingDescriptionReader(document: document)
    let settings = reader.object(value["settings"], at: "settings")
    findings += reader.findings
    if kinds?.contains(.certIssuer) == true { checkCertificateSettings(settings) }
    guard let id, let version, let kinds, let pluginFile, let abi else { return nil }
    return PluginManifest(
      id: id, version: version, summary: value["summary"].string ?? "", kinds: kinds, file: pluginFile, abi: abi,
      isolation: isolation, mayStartPrograms: mayStartPrograms, mayGainPrivileges: mayGainPrivileges, sha256: sha256,
      limits: limits, settings: settings,
      keepsAuthorityKey: value["issuer"]["keepsAuthorityKey"].boolean ?? false,
      needsAuthorityCertificate: value["issuer"]["needsAuthorityCertificate"].boolean ?? false,
      manifestForm: value["manifestForm"].string.map(ManifestForm.init(rawValue:)),
      needsAuthorityKey: value["issuer"]["needsAuthorityKey"].boolean ?? false, wraps: value["wraps"].string)
  }

  private mutating func error(
    _ code: String, at path: String, _ what: String, why: String = "", fix: String
  ) {
    findings.append(
      Finding(
        .error, code: "plugin.manifest." + code, position: document.positions.nearest(to: path), what: what, why: why,
        fix: fix))
  }

  private mutating func checkedID(_ id: String?) -> String? {
    guard let id else { return nil }
    if !PluginName.isName(id) {
      error(
        "id", at: "id", "`id` is `\(id)`, which is not a valid plugin name", why: PluginName.rule,
        fix: "choose another name")
      return nil
    }
    if let name, name != id {
      error(
        "id", at: "id", "`id` is `\(id)`, but the file is called `\(name)\(PluginManifest.suffix)`",
        why: "a plugin is found by the name of its manifest",
        fix: "rename the file to `\(id)\(PluginManifest.suffix)`, or write `id: \(name)`")
      return nil
    }
    return id
  }

  private mutating func checkedVersion(_ version: String?) -> String? {
    guard let version else { return nil }
    if Version(version) == nil {
      error(
        "version", at: "version", "`version` is `\(version)`, which is not a semantic version",
        fix: "write three numbers: `1.0.0`")
      return nil
    }
    return version
  }

  private mutating func checkedKinds(_ values: [SettingsValue]?) -> [PluginKind]? {
    guard let values else { return nil }
    var kinds: [PluginKind] = []
    for (index, value) in values.enumerated() {
      guard let kind = value.string.flatMap(PluginKind.init(rawValue:)) else { continue }
      if kinds.contains(kind) {
        error("kinds", at: "kinds[\(index)]", "`\(kind.rawValue)` is there twice", fix: "remove one of them")
      } else {
        kinds.append(kind)
      }
    }
    if values.isEmpty {
      error(
        "kinds", at: "kinds", "`kinds` is empty", why: "a plugin has at least one kind",
        fix: "write what it can be: `kinds: [issuer]`")
      return nil
    }
    return kinds
  }

  private mutating func checkedFile(_ value: SettingsValue) -> PluginManifest.File? {
    let (library, executable) = (value["library"].string, value["executable"].string)
    switch (library, executable) {
    case (let library?, nil): return isPath(library, at: "library") ? .library(library) : nil
    case (nil, let executable?): return isPath(executable, at: "executable") ? .executable(executable) : nil
    case (_?, _?):
      error(
        "file", at: "executable", "both `library` and `executable` are set", why: "a plugin is one or the other",
        fix: "remove one of them")
    case (nil, nil):
      // An invalid value already has a finding, and so has a key that may be one of these, misspelled.
      guard document.positions["library"] == nil, document.positions["executable"] == nil,
        !findings.contains(where: { $0.code == FindingCode.configUnknownKey.rawValue })
      else { return nil }
      error(
        "file", at: "", "`library` is missing", why: "the manifest must say where the plugin is",
        fix: "add it: `library: \(name ?? "my-plugin").so`, or `executable: …`")
    }
    return nil
  }

  private mutating func isPath(_ path: String, at key: String) -> Bool {
    if path.hasPrefix("~") {
      error(
        "file", at: key, "`\(key)` is `\(path)`",
        why: "`~` is not supported here: the manifest may belong to another user",
        fix: "write a path from the manifest's folder, or in full")
      return false
    }
    if path.split(separator: "/", omittingEmptySubsequences: false).contains("..") {
      error(
        "file", at: key, "`\(key)` is `\(path)`, which leaves the manifest's folder",
        why: "the file must be in that folder, or be named with its full path",
        fix: "put the file there, or write the path in full")
      return false
    }
    return true
  }

  private mutating func checkedContract(_ text: String?) -> PluginManifest.ContractVersion? {
    guard let text else { return nil }
    guard let version = PluginManifest.ContractVersion(text) else {
      error(
        "abi", at: "abi", "`abi` is `\(text)`, which is not a version of the contract",
        fix: "write `abi: \(Self.contract)`")
      return nil
    }
    guard version.major == Self.contract.major else {
      error(
        "abi", at: "abi", "the plugin was made for version \(version) of the contract; expected \(Self.contract.major)",
        why: "another major version has different functions and messages",
        fix: "install a version of the plugin that is made for this quorate")
      return nil
    }
    return version
  }

  private mutating func checkConfinement(
    _ isolation: PluginManifest.Isolation, mayStartPrograms: Bool, mayGainPrivileges: Bool,
    _ file: PluginManifest.File?, _ limits: SettingsValue
  ) {
    if isolation == .inProcess, case .executable? = file {
      error(
        "isolation", at: "isolation", "an executable cannot run in quorate's process",
        why: "it always has its own process", fix: "remove `isolation`")
    }
    if isolation == .inProcess, mayStartPrograms {
      error(
        "isolation", at: "mayStartPrograms", "`mayStartPrograms` does not apply to a plugin in quorate's process",
        why: "nothing can be forbidden there", fix: "remove it, or `isolation: in-process`")
    }
    if mayGainPrivileges, !mayStartPrograms {
      error(
        "isolation", at: "mayGainPrivileges", "`mayGainPrivileges` does not apply to a plugin that starts no programs",
        why: "only the programs that it starts can change to another user",
        fix: "remove it, or add `mayStartPrograms: true`")
    }
    for limit in ["memoryMiB", "openFiles"] where isolation == .inProcess && limits[limit] != .null {
      error(
        "isolation", at: "limits.\(limit)",
        "`limits.\(limit)` does not apply to a plugin in quorate's process",
        why: "it would apply to quorate itself", fix: "remove it, or `isolation: in-process`")
    }
  }

  private mutating func checkCarrier(_ file: PluginManifest.File?, kinds: [PluginKind]) {
    guard case .executable? = file, let index = kinds.firstIndex(of: .transport) else { return }
    error(
      "kinds", at: "kinds[\(index)]", "an executable cannot be a transport",
      why: "a transport answers with file descriptors, which only a library can do", fix: "make it a library")
  }

  private mutating func checkedSum(_ sum: String?) -> String? {
    guard let sum else { return nil }
    let digits = sum.lowercased()
    guard digits.utf8.count == 64, digits.allSatisfy({ $0.isHexDigit && $0.isASCII }) else {
      error(
        "sha256", at: "sha256", "`sha256` is not a SHA-256", why: "one has 64 hexadecimal digits",
        fix: "write what `sha256sum` prints for the file, or remove it")
      return nil
    }
    return digits
  }

  private mutating func limits(_ value: SettingsValue) -> PluginManifest.Limits {
    var limits = PluginManifest.Limits()
    if let memory = value["memoryMiB"].integer { limits.memoryBytes = UInt64(memory) << 20 }
    if let files = value["openFiles"].integer { limits.openFiles = UInt64(files) }
    if let seconds = value["answer"].integer {
      if (1...86_400).contains(seconds) {
        limits.answer = .seconds(seconds)
      } else {
        error(
          "limits", at: "limits.answer", "`limits.answer` is out of range", why: "it may be 1s to 24h",
          fix: "choose a length of time in the range")
      }
    }
    return limits
  }

  /// Quorate itself reads two of an issuer's settings, and would ignore a value that it cannot read.
  private mutating func checkCertificateSettings(_ settings: SchemaObject) {
    if let key = settings["keyAlgorithm"] {
      var words: [String] = []
      if case .oneOf(let all) = key.type { words = all + [key.defaultText].compactMap(\.self) }
      if words.isEmpty || words.contains(where: { KeyAlgorithm(rawValue: $0) == nil }) {
        let known = KeyAlgorithm.allCases.map(\.rawValue).joined(separator: ", ")
        error(
          "settings", at: "settings.keyAlgorithm",
          "`settings.keyAlgorithm` is not a list of known algorithms",
          why: "Quorate uses this setting for the members' keys, with every issuer that has it",
          fix: "write `{type: one-of, words: [\(known)]}` with those that the issuer supports, or choose another name")
      }
    }
    if let key = settings["validity"], key.type != .duration {
      error(
        "settings", at: "settings.validity", "`settings.validity` is not a length of time",
        why: "Quorate uses this setting for the members' certificates, with every issuer that has it",
        fix: "write `type: duration`, or choose another name")
    }
  }

  private mutating func checkApplicability(_ value: SettingsValue, kinds: [PluginKind]) {
    if value["wraps"].string != nil, kinds.contains(.transport) {
      error(
        "kinds", at: "wraps", "`wraps` is set, but the plugin is a transport",
        why: "a transport answers with connections, which nothing can change", fix: "remove it, or the kind")
    }
    if value["wraps"].string != nil, kinds.contains(.snapshotStore) {
      error(
        "kinds", at: "wraps", "`wraps` is set, but the plugin is a snapshot store",
        why: "what a store returns must be what was put there", fix: "remove it, or the kind")
    }
    if value["issuer"].object != nil, !kinds.isEmpty, !kinds.contains(.certIssuer) {
      error(
        "kinds", at: "issuer", "`issuer` is set, but the plugin is not an issuer", fix: "remove it, or add the kind")
    }
    if value["manifestForm"].string != nil, !kinds.isEmpty, !kinds.contains(.serviceManager),
      !kinds.contains(.manifestWriter)
    {
      error(
        "kinds", at: "manifestForm",
        "`manifestForm` is set, but the plugin is neither a service manager nor a manifest writer",
        fix: "remove it, or add the kind")
    }
  }
}

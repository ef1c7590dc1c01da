public import ArgumentParser
internal import Glibc
internal import QuorateBundle
internal import QuoratePluginDirectory
public import QuoratePluginTemplates

/// `quorate plugins new`: a folder with a plugin that builds, passes and loads as it is.
struct PluginsNewCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "new", abstract: "Creates a folder with a plugin that builds, passes its tests and loads as it is.",
    discussion: """
      The folder is named after the plugin. An issuer can be written in every language, a service manager, a manifest \
      writer and a snapshot store in Swift and Python, a transport in Swift. For C it has everything it needs; for \
      Swift it uses the package QuoratePluginKit that came with this program; for Python it needs python3, and for an \
      issuer its module cryptography; for Go it needs nothing else, for Rust openssl, and for shell jq and openssl.
      """)

  @Argument(help: "The plugin's name.") var name: String

  @Option(name: .long, help: "What it is: issuer, transport, service-manager, manifest-writer or snapshot-store.")
  var kind = PluginTemplate.Kind.issuer

  @Option(name: .long, help: "What it is written in: swift, c, python, go, rust or shell.")
  var language: PluginTemplate.Language

  @Option(
    name: .long,
    help: "For Swift: the folder of the package with QuoratePluginKit, if not the one that came with this program.")
  var kit: String?

  @OptionGroup var outputOptions: OutputOptions

  func run() async throws {
    let console = outputOptions.begin("plugins new")
    let problems = ProblemReport(console: console)
    guard PluginName.isName(name) else {
      problems.report(
        Finding(
          .error, code: "usage.plugin-name", what: "`\(name)` is not a valid plugin name", why: PluginName.rule,
          fix: "choose another name"))
      throw ExitStatus.usage.code
    }
    var kitFolder = ""
    if language == .swift {
      guard let found = kit.map(ThisMachine.absolute) ?? Self.installedKit,
        access(found + "/Package.swift", F_OK) == 0
      else {
        problems.report(
          Finding(
            .error, code: "plugin.no-kit",
            what: kit.map { "`\($0)` is not a Swift package" }
              ?? "the package of QuoratePluginKit is not installed here",
            fix: "name its folder with --kit: share/quorate/pluginkit of an installed quorate, or its sources"))
        throw ExitStatus.failed.code
      }
      kitFolder = found
    }
    let template: PluginTemplate
    do throws(PluginTemplate.Unavailable) {
      template = try PluginTemplate(name: name, kind: kind, language: language, kit: kitFolder)
    } catch {
      let plugin = kind.rawValue.replacing("-", with: " ")
      let languages = error.languages.map(\.rawValue).joined(separator: " or ")
      problems.report(
        Finding(
          .error, code: "usage.plugin-language",
          what: "there is no template for a \(plugin) in \(language.name)", why: error.why,
          fix: "use --language \(languages); for any other language, plugin-protocol.md describes the messages"))
      throw ExitStatus.usage.code
    }
    let folder = ThisMachine.absolute(name)
    do throws(RunFailure) { try Self.write(template, to: folder) } catch {
      problems.report(error, now: "nothing was created")
      throw ExitStatus.failed.code
    }
    if console.format == .json {
      console.object("created", [("folder", .string(name)), ("files", .strings(template.files.map(\.path)))])
    } else {
      console.result("\(name) is ready. Next:")
      for line in template.next { console.result("  \(line)") }
    }
    // This command does not change the parent folders.
    for var finding in PluginSearch.plugin(at: "\(folder)/\(name)\(PluginManifest.suffix)")?.findings ?? [] {
      finding.severity = .warning
      finding.what += ", so the plugin is not loaded from there"
      problems.report(finding)
    }
  }

  /// The package that came with this program: installed next to it, or the sources that it was built from.
  private static var installedKit: String? {
    guard let program = ThisMachine.program else { return nil }
    let parts = program.split(separator: "/").dropLast()
    if parts.last == "bin" {
      let installed = "/" + (parts.dropLast() + ["share", "quorate", "pluginkit"]).joined(separator: "/")
      if access(installed + "/Package.swift", F_OK) == 0 { return installed }
    }
    var folder = parts
    while !folder.isEmpty {
      let path = "/" + folder.joined(separator: "/")
      if access(path + "/Sources/PluginSystem/Kit", F_OK) == 0, access(path + "/Package.swift", F_OK) == 0 {
        return path
      }
      folder = folder.dropLast()
    }
    return nil
  }

  /// Writes a folder: under another name, and renamed when it is whole.
  private static func write(_ template: PluginTemplate, to path: String) throws(RunFailure) {
    guard access(path, F_OK) != 0 else {
      throw RunFailure(
        code: "plugin.exists", what: "`\(path)` already exists", why: "nothing is overwritten",
        fix: "choose another name, or move it away")
    }
    let staged = "\(path).\(getpid())"
    func failure(_ what: String) -> RunFailure {
      RunFailure(code: "plugin.new", what: what, why: String(cString: strerror(errno)), fix: "check the folder")
    }
    func makeFolder(_ path: String) throws(RunFailure) {
      guard mkdir(path, 0o755) == 0 || errno == EEXIST else { throw failure("cannot make the folder \(path)") }
      // Whatever the umask: a plugin that its group may write is refused.
      chmod(path, 0o755)
    }
    try makeFolder(staged)
    do throws(RunFailure) {
      for file in template.files {
        var folder = staged
        for part in file.path.split(separator: "/").dropLast() {
          folder += "/" + part
          try makeFolder(folder)
        }
        try OperatorFiles().write(
          SecretBytes(Array(file.text.utf8)), to: "\(staged)/\(file.path)", mode: file.isExecutable ? 0o755 : 0o644)
      }
      guard rename(staged, path) == 0 else { throw failure("cannot make the folder \(path)") }
    } catch {
      remove(staged, template)
      throw error
    }
  }

  private static func remove(_ folder: String, _ template: PluginTemplate) {
    for file in template.files {
      unlink("\(folder)/\(file.path)")
      var parts = file.path.split(separator: "/").dropLast()
      while !parts.isEmpty {
        rmdir("\(folder)/\(parts.joined(separator: "/"))")
        parts = parts.dropLast()
      }
    }
    rmdir(folder)
  }
}

extension PluginTemplate.Language: ExpressibleByArgument {
  /// As a sentence has it.
  fileprivate var name: String { rawValue.prefix(1).uppercased() + rawValue.dropFirst() }
}
extension PluginTemplate.Kind: ExpressibleByArgument {
  /// Reads `service-manager`, and `serviceManager` as manifests have it.
  public init?(argument: String) {
    guard let kind = Self.allCases.first(where: { [$0.rawValue, $0.inManifest.rawValue].contains(argument) }) else {
      return nil
    }
    self = kind
  }

  /// The same as a manifest has it.
  var inManifest: PluginKind {
    switch self {
    case .issuer: .certIssuer
    case .transport: .transport
    case .serviceManager: .serviceManager
    case .manifestWriter: .manifestWriter
    case .snapshotStore: .snapshotStore
    }
  }
}

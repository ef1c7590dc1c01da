internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateBundle

/// `quorate config`: the configuration as it takes effect, and where each value comes from.
struct ConfigCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "config",
    abstract: "Prints the configuration as it takes effect, with the origin of each value; reaches no host.",
    discussion: """
      That is the file with the environment applied, the values of variables and files filled in, and the defaults. \
      The output is a valid configuration for the same folder. Secrets are never printed: in their place is the \
      reference that they are taken from, and their origin says `(secret)`.
      """)

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var outputOptions: OutputOptions

  @Flag(inversion: .prefixedNo, help: "Say after each value where it comes from.")
  var origins = true

  @Flag(inversion: .prefixedNo, help: "Include default values.")
  var defaults = true

  func run() async throws {
    let console = outputOptions.begin("config")
    let cluster = try configuration.load(console)
    guard let effective = cluster.loaded?.effective else { throw ExitStatus.configuration.code }
    guard console.format == .json else {
      let text = effective.yaml(origins: origins, defaults: defaults)
      console.result(String(text.dropLast()))
      return
    }
    let settings = effective.settings(defaults: defaults)
    for setting in settings { console.result(line(setting).text) }
    console.object(
      "summary",
      [
        ("cluster", .string(cluster.spec.name)), ("environment", .optional(configuration.environment)),
        ("settings", .integer(settings.count)), ("defaults", .integer(settings.count { $0.origin == nil })),
      ])
  }

  private func line(_ setting: EffectiveConfiguration.Setting) -> JSONLine {
    var (value, isSecret, description): (JSONLine.Value, Bool, String?) = (.null, false, nil)
    switch setting.value {
    case .known(let known, _): value = JSONLine.Value(known)
    case .secret: (value, isSecret) = (.string(SecretSetting.placeholder), true)
    case .described(let words): description = words
    }
    let origin = origins ? setting.origin : nil
    return JSONLine(
      "setting",
      [
        ("path", .string(setting.path)), ("value", value), ("secret", .boolean(isSecret)),
        ("description", .optional(description)), ("origin", .optional(origins ? origin?.kind ?? "default" : nil)),
        ("file", .optional(origin?.position.file)), ("line", origin.map { .integer($0.position.line) } ?? .null),
        ("column", origin.map { .integer($0.position.column) } ?? .null),
        ("environment", .optional(origin?.environment)),
        ("references", .strings(origin?.references.map(\.description) ?? [])),
      ])
  }
}

extension ValueOrigin {
  /// The kind of source, for programs: `env` and `file` if the value is not written here.
  fileprivate var kind: String {
    references.first?.kind.rawValue ?? (environment == nil ? "configuration" : "environment")
  }
}

extension JSONLine.Value {
  /// A decoded setting; a secret is never shown.
  fileprivate init(_ value: SettingsValue) {
    switch value {
    case .null: self = .null
    case .boolean(let value): self = .boolean(value)
    case .integer(let number): self = .integer(number)
    case .string(let text): self = .string(text)
    case .secret: self = .string(SecretSetting.placeholder)
    case .list(let elements): self = .list(elements.map(JSONLine.Value.init))
    case .object(let members): self = .object(members.sorted { $0.key < $1.key }.map { ($0.key, Self($0.value)) })
    }
  }
}

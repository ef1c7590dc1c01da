internal import ArgumentParser
internal import QuorateBundle
internal import QuoratePluginDirectory

/// How hosts are reached that no configuration describes.
struct LoginOptions: ParsableArguments {
  @Option(name: .long, help: "The transport, by its name in `quorate plugins`. The default is ssh.")
  var transport: String?

  @Option(name: .long, help: "The private key for logging in.")
  var identityFile: String?

  @Option(name: .long, help: "How commands become root: sudo or none. The default is sudo, unless every login is root.")
  var become: String?

  @Option(
    name: .long, help: ArgumentHelp("A further setting of the transport; may be repeated.", valueName: "name=value"))
  var with: [String] = []

  /// Whether any of them is given.
  var isGiven: Bool { transport != nil || identityFile != nil || become != nil || !with.isEmpty }

  /// - Throws: `ValidationError` if one is not a host, or is named twice.
  static func logins(of arguments: [String]) throws -> [HostEndpoint] {
    try arguments.reduce(into: []) { logins, argument in
      guard let endpoint = Self.endpoint(argument) else {
        throw ValidationError("\(argument) is not a host: write it as [USER@]HOST[:PORT].")
      }
      guard !logins.contains(where: { $0.host == endpoint.host && $0.port == endpoint.port }) else {
        throw ValidationError("\(argument) is named twice.")
      }
      logins.append(endpoint)
    }
  }

  private static func endpoint(_ text: String) -> HostEndpoint? {
    var rest = text[...]
    var user: String?
    if let at = rest.lastIndex(of: "@") {
      user = String(rest[..<at])
      rest = rest[rest.index(after: at)...]
      guard user?.isEmpty == false else { return nil }
    }
    var port: UInt16 = 22
    if rest.hasPrefix("["), let end = rest.firstIndex(of: "]") {
      let behind = rest[rest.index(after: end)...]
      rest = rest[rest.index(after: rest.startIndex)..<end]
      if behind.hasPrefix(":") {
        guard let number = UInt16(behind.dropFirst()), number > 0 else { return nil }
        port = number
      } else if !behind.isEmpty {
        return nil
      }
    } else if let colon = rest.firstIndex(of: ":"), rest.lastIndex(of: ":") == colon {
      guard let number = UInt16(rest[rest.index(after: colon)...]), number > 0 else { return nil }
      port = number
      rest = rest[..<colon]
    }
    guard !rest.isEmpty, rest.allSatisfy({ $0.isLetter || $0.isNumber || "-.:_".contains($0) }) else { return nil }
    return HostEndpoint(host: String(rest), port: port, user: user)
  }

  /// The transport for these logins.
  func transportChoice(_ logins: [HostEndpoint], plugins: PluginOptions) throws -> PluginChoice {
    let transport = transport ?? "ssh"
    guard
      let descriptor = plugins.finder().outside().with(BundledPlugins.all).map(\.descriptor).first(where: {
        $0.kind == .transport && $0.id == transport
      })
    else { throw ValidationError("There is no transport \(transport); `quorate plugins` lists them.") }
    var settings: [String: SettingsValue] = [:]
    if let identityFile { settings["identityFile"] = .string(identityFile) }
    // What all hosts have in common is written once, where people look for it first.
    let users = Set(logins.map(\.user))
    if users.count == 1, let user = users.first ?? nil, descriptor.settings["user"] != nil {
      settings["user"] = .string(user)
    }
    if descriptor.settings["become"] != nil {
      let isRoot = logins.allSatisfy { $0.user == "root" }
      settings["become"] = .string(become ?? (isRoot ? "none" : "sudo"))
    }
    for setting in with {
      guard let mark = setting.firstIndex(of: "="), let key = descriptor.settings[String(setting[..<mark])] else {
        let names = descriptor.settings.keys.map(\.name).joined(separator: ", ")
        throw ValidationError("--with \(setting): the transport \(transport) has the settings \(names).")
      }
      settings[key.name] = try value(String(setting[setting.index(after: mark)...]), of: key)
    }
    return PluginChoice(transport, settings: .object(settings))
  }

  private func value(_ text: String, of key: SchemaKey) throws -> SettingsValue {
    switch key.type {
    case .boolean:
      guard let value = Bool(text) else { throw ValidationError("--with \(key.name): true or false, not \(text).") }
      return .boolean(value)
    case .integer, .duration:
      guard let value = Int(text) else { throw ValidationError("--with \(key.name): a number, not \(text).") }
      return .integer(value)
    case .list: return .list(text.split(separator: ",").map { .string(String($0)) })
    default: return .string(text)
    }
  }
}

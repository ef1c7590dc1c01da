internal import ArgumentParser
internal import QuorateBundle
internal import QuorateConfiguration
internal import QuoratePKI
internal import QuoratePluginDirectory

/// `quorate adopt`: the configuration of a cluster that runs already.
struct AdoptCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "adopt", abstract: "Writes the cluster.yaml of a cluster that somebody else made.",
    usage: """
      quorate adopt ubuntu@10.0.0.6 ubuntu@10.0.0.7 ubuntu@10.0.0.8 --name prod
      quorate adopt root@node1 root@node2 root@node3 --become none --transport openssh
      """,
    discussion: """
      Looks at the hosts and changes nothing there: a cluster of the kubeadm guide, with etcd as a static pod, or one with \
      TLS and etcd as the unit etcd.service, as kubespray and etcdadm leave it. `quorate plan` then shows what is wrong \
      with it, and `quorate apply` repairs it, one member at a time. An existing file is never overwritten.
      """)

  @Argument(help: "A member's host, [USER@]HOST[:PORT].")
  var hosts: [String]

  @Option(name: .long, help: "The cluster's name.")
  var name = "etcd"

  @Option(name: .long, help: "The transport, by its name in `quorate plugins`.")
  var transport = "ssh"

  @Option(name: .long, help: "The private key for logging in.")
  var identityFile: String?

  @Option(name: .long, help: "How commands become root: sudo or none. The default is sudo, unless every login is root.")
  var become: String?

  @Option(
    name: .long, help: ArgumentHelp("A further setting of the transport; may be repeated.", valueName: "name=value"))
  var with: [String] = []

  @Option(name: [.customShort("f"), .long], help: "The file to write; - for standard output.")
  var file = ConfigurationFile.defaultName

  @OptionGroup var plugins: PluginOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions

  func validate() throws { _ = try transportChoice(try Self.logins(of: hosts)) }

  func run() async throws {
    let console = outputOptions.begin("adopt", isData: file == "-")
    let logins = try Self.logins(of: hosts)
    let cluster = ManagedCluster(
      name: name, logins: logins, transport: try transportChoice(logins), finder: plugins.finder())
    let adopted = try await Invocation(cluster, console, connection).call(now: "no host was contacted") { cluster in
      guard file != "-", OperatorFiles().exists(file) else { return try await cluster.adopt() }
      throw RunFailure(
        code: "adopt.file-exists", what: "\(file) exists", why: "an existing file is never overwritten",
        fix: "choose another file with -f, or move \(file) away")
    }
    let next =
      adopted.isStacked
      ? "status\(plugins.arguments(file: file)) shows how the cluster is"
      : "plan\(plugins.arguments(file: file)) shows what is wrong with the cluster"
    try write(adopted.text, hosts: adopted.hostCount, next: next, console, ProblemReport(console: console))
  }

  private func write(_ text: String, hosts: Int, next: String, _ console: Console, _ problems: ProblemReport) throws {
    guard file != "-" else { return console.result(text) }
    do {
      try OperatorFiles().write(SecretBytes(Array(text.utf8)), to: file, mode: 0o644)
    } catch {
      problems.report(error, now: "nothing was written")
      throw ExitStatus.failed.code
    }
    guard console.format == .text else {
      console.object("summary", [("outcome", .string("done")), ("file", .string(file)), ("hosts", .integer(hosts))])
      return
    }
    console.progress(
      "Wrote \(file) with \(hosts == 1 ? "1 member" : "\(hosts) members"). No host was changed. "
        + "Next: quorate \(next)."
    )
  }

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

  private func transportChoice(_ logins: [HostEndpoint]) throws -> PluginChoice {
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

internal import ArgumentParser
internal import QuorateBundle
internal import QuorateConfiguration
internal import QuorateCore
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
    let console = file == "-" ? outputOptions.dataConsole : outputOptions.console
    console.begin("adopt")
    let problems = ProblemReport(console: console)
    if file != "-", OperatorFiles().exists(file) {
      problems.report(
        RunFailure(
          code: "adopt.file-exists", what: "\(file) exists", why: "an existing file is never overwritten",
          fix: "choose another file with -f, or move \(file) away"), now: "no host was contacted")
      throw ExitStatus.failed.code
    }
    let logins = try Self.logins(of: hosts)
    let choice = try transportChoice(logins)
    let spec = plugins.shelf.completed(
      ClusterSpec(
        name: name, kubernetesVersion: nil, hosts: logins, transport: choice, issuer: PluginChoice("openssl"),
        serviceManager: PluginChoice("process"), manifestWriter: PluginChoice("unit-file")),
      baseFolder: ConfigurationOptions.workingFolder)
    let driver = try RunDriver(spec: spec, loaded: nil, console: console, connection: connection)
    let found: (inventory: Inventory?, findings: [Finding])
    do {
      found = try await driver.withConnections { try await look(logins, choice, driver) }
    } catch { throw driver.fail(error, now: "nothing was written") }
    let starter = found.inventory.map { StarterConfiguration(inventory: $0, name: name) }
    let outcome = starter?.make(checkedBy: plugins.shelf.configurationLoader)
    problems.report(found.findings + (outcome?.findings ?? []), now: "nothing was written")
    guard let text = outcome?.text, !(outcome?.findings.contains { $0.severity == .error } ?? true) else {
      throw ExitStatus.failed.code
    }
    let next =
      found.findings.contains { $0.subject == .stacked }
      ? "status\(plugins.arguments(file: file)) shows how the cluster is"
      : "plan\(plugins.arguments(file: file)) shows what is wrong with the cluster"
    try write(text, hosts: outcome?.hostCount ?? 0, next: next, console, problems)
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
      console.result(
        JSONLine("summary", [("outcome", .string("done")), ("file", .string(file)), ("hosts", .integer(hosts))]).text)
      return
    }
    console.progress(
      "Wrote \(file) with \(hosts == 1 ? "1 member" : "\(hosts) members"). No host was changed. "
        + "Next: quorate \(next)."
    )
  }

  // MARK: looking

  private func look(
    _ logins: [HostSpec], _ choice: PluginChoice, _ driver: RunDriver
  ) async throws -> (inventory: Inventory?, findings: [Finding]) {
    var failures = await driver.run.connect()
    let first = await driver.run.look(
      Dictionary(uniqueKeysWithValues: logins.map { ($0.name, AdoptableHost.firstProbes($0)) }))
    var hosts: [AdoptableHost] = []
    for (host, seen) in first {
      switch seen {
      case .success(let seen): hosts.append(AdoptableHost(login: host, seen: seen))
      case .failure(let failure): failures.append(failure)
      }
    }
    let second = await driver.run.look(
      Dictionary(uniqueKeysWithValues: hosts.map { ($0.login.name, $0.secondProbes) }))
    for (host, seen) in second {
      guard let index = hosts.firstIndex(where: { $0.login.name == host.name }) else { continue }
      switch seen {
      case .success(let seen): hosts[index].observed = seen
      case .failure(let failure):
        failures.append(failure)
        hosts.remove(at: index)
      }
    }
    let unanswered = hosts.compactMap(\.unanswered).map { ($0.name, $0) }
    let asked = await driver.run.ask(Dictionary(uniqueKeysWithValues: unanswered))
    for index in hosts.indices { hosts[index].asked = asked[hosts[index].login.name] }
    driver.tell(failures, now: hosts.isEmpty ? "nothing was written" : "")
    guard !hosts.isEmpty else { throw ExitStatus(of: failures.map(\.code)).code }
    let unreachable = logins.filter { login in failures.contains { $0.host == login.name } }
    var reader = AdoptedInventory(
      hosts: hosts, unreachable: unreachable, transport: choice, toolkit: OpenSSLToolkit())
    return reader.read()
  }

  // MARK: arguments

  /// The hosts as they are logged in to, each with a name of its own; the address of a member is only known when it was
  /// seen.
  ///
  /// - Throws: `ValidationError` if one is not a host, or is named twice.
  static func logins(of arguments: [String]) throws -> [HostSpec] {
    var logins: [HostSpec] = []
    for argument in arguments {
      guard let endpoint = Self.endpoint(argument) else {
        throw ValidationError("\(argument) is not a host: write it as [USER@]HOST[:PORT].")
      }
      guard !logins.contains(where: { $0.endpoint.host == endpoint.host && $0.endpoint.port == endpoint.port }) else {
        throw ValidationError("\(argument) is named twice.")
      }
      let address = IPAddress(endpoint.host) ?? .loopbackV4
      logins.append(HostSpec(name: endpoint.host, address: address, endpoint: endpoint))
    }
    // Behind one address there may be several hosts, each by a port that leads to it.
    let addresses = logins.map(\.endpoint.host)
    for index in logins.indices where addresses.count(where: { $0 == addresses[index] }) > 1 {
      logins[index].name = "\(addresses[index]) port \(logins[index].endpoint.port)"
    }
    return logins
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

  private func transportChoice(_ logins: [HostSpec]) throws -> PluginChoice {
    guard
      let descriptor = plugins.shelf.outside().with(BundledPlugins.all).map(\.descriptor).first(where: {
        $0.kind == .transport && $0.id == transport
      })
    else { throw ValidationError("There is no transport \(transport); `quorate plugins` lists them.") }
    var settings: [String: SettingsValue] = [:]
    if let identityFile { settings["identityFile"] = .string(identityFile) }
    // What all hosts have in common is written once, where people look for it first.
    let users = Set(logins.map(\.endpoint.user))
    if users.count == 1, let user = users.first ?? nil, descriptor.settings["user"] != nil {
      settings["user"] = .string(user)
    }
    if descriptor.settings["become"] != nil {
      let isRoot = logins.allSatisfy { $0.endpoint.user == "root" }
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

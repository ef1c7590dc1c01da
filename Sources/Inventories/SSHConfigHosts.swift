internal import QuorateContracts
internal import QuorateReading

/// Converts the entries of an SSH client's configuration to hosts.
struct SSHConfigHosts {
  private(set) var options: SSHClientOptions
  private(set) var builder: InventoryBuilder
  /// The names of the hosts added so far, by their login address.
  private var names: [String: String] = [:]

  init(options: SSHClientOptions, builder: InventoryBuilder) {
    self.options = options
    self.builder = builder
  }

  /// Adds the host of an entry. Another name for a host that is already there is left out.
  mutating func add(_ name: String, at place: SourcePosition) {
    let options = options.options(of: name, at: place, &builder)
    let hostName = options["hostname"].map { expanded($0.value, ["h": name, "n": name]) ?? $0.value } ?? name
    let login = "\(hostName) port \(options["port"]?.value ?? "22")"
    if let other = names[login] {
      builder.note(
        "ssh-config.same-host", at: place, "\(shown(name)) is another name of \(shown(other)), and left out",
        why: "both lead to \(login)")
      return
    }
    names[login] = name
    var host = Inventory.Host(name: name, address: hostName, position: options["hostname"]?.position ?? place)
    host.user = options["user"]?.value
    if let port = options["port"] {
      host.port = UInt16(port.value).flatMap { $0 > 0 ? $0 : nil }
      if host.port == nil {
        builder.error(
          "ssh-config.port", at: port.position,
          "the port of \(shown(name)) is \(shown(port.value)), which is not a port",
          fix: "write a number from 1 to 65535")
      }
      if host.port == 22 { host.port = nil }
    }
    host.identityFile = identityFile(options, of: name, hostName)
    if let jump = options["proxyjump"], jump.value.lowercased() != "none" {
      for (hop, key) in way(jump.value, from: jump.position, behind: []) {
        host.jump.append(hop.text)
        if let key, key != host.identityFile { host.jumpIdentityFiles[hop.text] = key }
      }
    }
    tellLeftOut(options, of: name, Self.notTaken)
    builder.add(host)
  }

  /// The hosts of `ProxyJump`, the nearest first, each with its own private key. The nearest is reached as its own
  /// entry says, perhaps through further hosts.
  private mutating func way(
    _ value: String, from place: SourcePosition, behind: Set<String>
  ) -> [(hop: SSHJumpHost, key: String?)] {
    var way: [(hop: SSHJumpHost, key: String?)] = []
    for (index, text) in value.split(separator: ",").enumerated() {
      var hop = SSHJumpHost(String(text))
      let name = hop.host
      let options = options.options(of: name, at: place, &builder)
      hop.host = options["hostname"].map { expanded($0.value, ["h": name, "n": name]) ?? $0.value } ?? name
      hop.user = hop.user ?? options["user"]?.value
      hop.port = hop.port ?? options["port"]?.value
      tellLeftOut(options, of: name, Self.notTaken.filter { $0.0 == "proxycommand" })
      if index == 0, let own = options["proxyjump"], own.value.lowercased() != "none" {
        let next = own.value.split(separator: ",").first.map { SSHJumpHost(String($0)).host }
        if next == name || behind.contains(next ?? "") {
          builder.warning(
            "ssh-config.loop", at: own.position, "the way to \(shown(name)) goes through \(shown(name)) itself",
            why: "ssh refuses that; the rest of the way is used", fix: "write `ProxyJump none` for that host")
        } else {
          way += self.way(own.value, from: own.position, behind: behind.union([name]))
        }
      }
      way.append((hop, identityFile(options, of: name, hop.host)))
    }
    return way
  }

  private mutating func identityFile(
    _ options: [String: SSHClientOptions.Option], of name: String, _ hostName: String
  ) -> String? {
    guard let key = options["identityfile"], key.value != "none" else { return nil }
    var tokens: [Character: String] = ["d": "~", "h": hostName, "n": name, "p": options["port"]?.value ?? "22"]
    tokens["r"] = options["user"]?.value
    if let path = expanded(key.value, tokens) { return path }
    builder.warning(
      "ssh-config.left-out", at: key.position, "`IdentityFile` is \(shown(key.value)), which is left out",
      why: "it has a token or a variable that only ssh knows",
      fix: "set `identityFile` in the transport's settings")
    return nil
  }

  /// A value with its tokens (`%h`) and `${HOME}` replaced; nil if it contains any other.
  private func expanded(_ text: String, _ tokens: [Character: String]) -> String? {
    var result = ""
    var rest = text.replacing("${HOME}", with: "~")[...]
    if rest.contains("${") { return nil }
    while let character = rest.popFirst() {
      guard character == "%" else {
        result.append(character)
        continue
      }
      guard let token = rest.popFirst(), let value = token == "%" ? "%" : tokens[token] else { return nil }
      result += value
    }
    return result
  }

  private mutating func tellLeftOut(
    _ options: [String: SSHClientOptions.Option], of name: String, _ keywords: [(String, String)]
  ) {
    for (keyword, written) in keywords {
      guard let option = options[keyword], option.value.lowercased() != "none" else { continue }
      builder.warning(
        "ssh-config.left-out", at: option.position,
        "`\(written)` of \(shown(name)) is left out: \(shown(option.value))",
        why: "the starter file's transport does not read the SSH client's configuration",
        fix: "choose the transport `openssh` in the new file, which reads it")
    }
  }

  /// Keywords that decide whether a host is reached at all.
  private static let notTaken = [
    ("proxycommand", "ProxyCommand"), ("certificatefile", "CertificateFile"),
    ("hostkeyalias", "HostKeyAlias"), ("userknownhostsfile", "UserKnownHostsFile"), ("addressfamily", "AddressFamily"),
    ("bindaddress", "BindAddress"), ("pkcs11provider", "PKCS11Provider"),
    ("securitykeyprovider", "SecurityKeyProvider"),
  ]
}

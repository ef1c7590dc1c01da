package import QuoratePlan

/// Control-plane nodes added to a configuration's text, which leaves everything else as it is, comments too.
///
/// They go where the hosts are. An environment that replaces the hosts is another cluster, and must not inherit them: it gets
/// `controlPlane: null`. What comes of it is to be loaded: that alone says whether it is a configuration.
package struct ControlPlaneEdit: Sendable {
  /// The nodes that the configuration will have in addition.
  package private(set) var nodes: [HostSpec] = []
  private let spec: ClusterSpec

  /// Begins without nodes.
  package init(of spec: ClusterSpec) { self.spec = spec }

  /// Begins with nodes whose names and addresses are known.
  package init(adding nodes: [HostSpec], to spec: ClusterSpec) { (self.nodes, self.spec) = (nodes, spec) }

  /// Adds a node. It keeps its host name, unless that is taken or cannot be a name here.
  ///
  /// - Parameter endpoint: Where it was logged in to.
  /// - Returns: Whether its address is known; without one it cannot be added.
  package mutating func add(_ identity: NodeIdentity, at endpoint: HostEndpoint) -> Bool {
    // Behind a forwarded port, the login's address is not the node's.
    let login = IPAddress(endpoint.host).flatMap { $0.isLoopback ? nil : $0 }
    guard let address = login ?? identity.address else { return false }
    let taken = (spec.hosts + spec.controlPlane + nodes).map(\.name)
    let own = [identity.name?.lowercased()].compactMap(\.self).filter { name in
      DNSName.isSubdomain(name) && name.count <= 63 && name != "localhost"
    }
    let name = (own + (0...taken.count).map { "cp\($0)" }).first { !taken.contains($0) }
    nodes.append(HostSpec(name: name ?? "cp", address: address, endpoint: endpoint))
    return true
  }

  /// Each node's entry, as YAML on one line.
  package var entries: [String] {
    nodes.map { node in
      let endpoint = node.endpoint
      let login = [
        IPAddress(endpoint.host) == node.address ? nil : "host: \(Self.scalar(endpoint.host))",
        endpoint.port == 22 ? nil : "port: \(endpoint.port)", endpoint.user.map { "user: \(Self.scalar($0))" },
      ].compactMap(\.self)
      return "{name: \(Self.scalar(node.name)), address: \(Self.scalar("\(node.address)"))"
        + (login.isEmpty ? "}" : ", ssh: {\(login.joined(separator: ", "))}}")
    }
  }

  /// The text with the nodes; nil if there is no place that can be changed.
  package func text(_ bytes: [UInt8], _ loaded: LoadedConfiguration) -> [UInt8]? {
    let file = FileLines.of(bytes)
    var lines = file.lines.map(String.init)
    guard let hosts = loaded.positions.keys["spec.hosts"], let indent = Self.indent(of: hosts, in: lines) else {
      return nil
    }
    let keys = { (name: String, key: String) in
      loaded.positions.keys[ConfigurationPositions.path(ConfigurationPositions.path("environments", name), key)]
    }
    let own = loaded.environments.first { keys($0, "hosts") == hosts }
    var insertions: [(line: Int, text: [String])] = []
    let margin = String(repeating: " ", count: indent)
    if let key = loaded.positions.keys["spec.controlPlane"], Self.indent(of: key, in: lines) == indent {
      let (line, block) = (lines[key.line - 1], key.line..<Self.end(ofKeyAt: key.line - 1, indent, in: lines))
      let value = line.prefix { $0 != "#" }
      if let item = lines[block].first(where: { $0.drop { $0 == " " }.hasPrefix("-") }) {
        insertions.append((block.upperBound, entries.map { item.prefix { $0 == " " } + "- " + $0 }))
      } else if let close = value.lastIndex(of: "]") {
        let isEmpty = line[..<close].last { $0 != " " } == "["
        lines[key.line - 1] = line[..<close] + (isEmpty ? "" : ", ") + entries.joined(separator: ", ") + line[close...]
      } else {
        return nil
      }
    } else if let null = own.flatMap({ keys($0, "controlPlane") }) {
      // An environment that had none gets its own, which must replace those of `spec`.
      let replace = own.flatMap { keys($0, "replace") }
      guard let replace, lines[null.line - 1] == margin + Self.none, lines[replace.line - 1].contains("[hosts]") else {
        return nil
      }
      lines[replace.line - 1].replace("[hosts]", with: "[hosts, controlPlane]")
      lines[null.line - 1] = margin + "controlPlane:"
      insertions.append((null.line, entries.map { margin + "  - " + $0 }))
    } else {
      insertions.append(
        (
          Self.end(ofKeyAt: hosts.line - 1, indent, in: lines),
          [margin + "controlPlane:"] + entries.map { margin + "  - " + $0 }
        ))
    }
    for name in loaded.environments where own == nil && keys(name, "controlPlane") == nil {
      guard let replace = keys(name, "replace") else { continue }
      guard let indent = Self.indent(of: replace, in: lines) else { return nil }
      insertions.append((replace.line - 1, [String(repeating: " ", count: indent) + Self.none]))
    }
    for (line, text) in insertions.sorted(by: { $0.line > $1.line }) { lines.insert(contentsOf: text, at: line) }
    return Array(lines.joined(separator: file.end).utf8)
  }

  private static let none = "controlPlane: null  # not the nodes of `spec`"

  /// How far a key is indented; nil if it does not begin its line.
  private static func indent(of key: SourcePosition, in lines: [String]) -> Int? {
    guard lines.indices.contains(key.line - 1) else { return nil }
    return lines[key.line - 1].prefix { $0 == " " }.count == key.column - 1 ? key.column - 1 : nil
  }

  /// The line after a key's value. Comments and empty lines that follow it are not part of it.
  private static func end(ofKeyAt start: Int, _ indent: Int, in lines: [String]) -> Int {
    var end = start + 1
    for index in start + 1..<lines.count {
      let text = lines[index].drop { $0 == " " }
      if text.isEmpty || text.hasPrefix("#") { continue }
      let own = lines[index].count - text.count
      guard own > indent || own == indent && (text.hasPrefix("- ") || text.hasPrefix("]")) else { break }
      end = index + 1
    }
    return end
  }

  /// A text as YAML reads it between braces.
  private static func scalar(_ text: String) -> String {
    let isPlain = text.allSatisfy { $0.isASCIIAlphanumeric || "-._".contains($0) }
    return isPlain ? GoYAML.quoted(text) : "'\(text.replacing("'", with: "''"))'"
  }
}

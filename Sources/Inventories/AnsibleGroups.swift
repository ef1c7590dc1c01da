internal import QuorateContracts
internal import QuorateReading

/// An Ansible inventory in any format: hosts, groups of hosts and of groups, and variables of both.
struct AnsibleGroups {
  /// A variable's value.
  struct Variable {
    /// Its text, empty if it has no value; nil if it is a list or a mapping.
    var text: String?
    var position: SourcePosition
  }

  /// A host.
  struct Host {
    var position: SourcePosition
    var variables: [String: Variable] = [:]
  }

  /// A group.
  struct Group {
    var position: SourcePosition
    var hosts: [String] = []
    /// The same names as a set, for lookups.
    var names: Set<String> = []
    var children: [(name: String, position: SourcePosition)] = []
    var variables: [String: Variable] = [:]
  }

  private(set) var hosts: [String: Host] = [:]
  private(set) var groups: [String: Group] = [:]
  /// The groups' names in the order of the text.
  private(set) var order: [String] = []

  /// Whether the inventory has more hosts than are read. This is reported once.
  private(set) var isFull = false

  /// The most hosts that an inventory may have, ranges expanded.
  static let hostLimit = 20_000
  /// The most groups.
  static let groupLimit = 500

  mutating func group(_ name: String, at position: SourcePosition, change: (inout Group) -> Void = { _ in }) {
    if groups[name] == nil { order.append(name) }
    change(&groups[name, default: Group(position: position)])
  }

  /// Adds a host to a group. What is already known about the host stays.
  mutating func host(_ name: String, in group: String, at position: SourcePosition, variables: [String: Variable]) {
    self.group(group, at: position) { if $0.names.insert(name).inserted { $0.hosts.append(name) } }
    hosts[name, default: Host(position: position)].variables.merge(variables) { $1 }
  }

  /// Adds the hosts that a name in an inventory stands for. The name may contain a range, and a port may follow it.
  mutating func hosts(
    named name: String, in group: String, at place: SourcePosition, variables: [String: Variable],
    _ builder: inout InventoryBuilder
  ) {
    guard !isFull else { return }
    var variables = variables
    do {
      let pattern = try AnsibleHostPattern(name)
      if let port = pattern.port, variables["ansible_port"] == nil {
        variables["ansible_port"] = Variable(text: port, position: place)
      }
      guard hosts.count + pattern.names.count <= Self.hostLimit else {
        isFull = true
        builder.error(
          "ansible.hosts", at: place, "the inventory has more than \(Self.hostLimit) hosts",
          fix: "name one with the hosts of this cluster")
        return
      }
      for name in pattern.names { host(name, in: group, at: place, variables: variables) }
    } catch {
      builder.error("ansible.host", at: place, "\(shown(name)) \(error.what)", fix: error.fix)
    }
  }

  mutating func hostVariables(_ name: String, _ variables: [String: Variable]) {
    hosts[name]?.variables.merge(variables) { $1 }
  }

  /// The hosts of a group and of the groups in it, in the order of the text. `all` has every host.
  func members(of name: String) -> [String] {
    var members: [String] = []
    var seenHosts: Set<String> = []
    var seen: Set<String> = []
    func collect(_ name: String) {
      guard seen.insert(name).inserted, let group = groups[name] else { return }
      for host in group.hosts where seenHosts.insert(host).inserted { members.append(host) }
      for child in group.children { collect(child.name) }
    }
    collect(name)
    if name == "all" { order.forEach(collect) }
    return members
  }

  /// Gives everything its position in the user's file, if the inventory was read from another program's output. That
  /// output leaves out groups without hosts. They are added here, so that another group does not look like the only
  /// one.
  ///
  /// - Parameters:
  ///   - own: What was read from that file here, as far as possible.
  ///   - start: The file's beginning, for everything that is not in the file.
  mutating func move(to own: AnsibleGroups, start: SourcePosition) {
    var ofGroups: [String: SourcePosition] = [:]
    for name in own.order { ofGroups.merge(own.groups[name]?.variables.mapValues(\.position) ?? [:]) { $1 } }
    for name in order { groups[name]?.position = own.groups[name]?.position ?? start }
    for name in own.order where groups[name] == nil { group(name, at: own.groups[name]?.position ?? start) }
    hosts = hosts.reduce(into: [:]) { moved, entry in
      let written = own.hosts[entry.key]
      var host = entry.value
      host.position = written?.position ?? start
      for (name, variable) in entry.value.variables {
        let place = written?.variables[name]?.position ?? ofGroups[name] ?? host.position
        host.variables[name] = Variable(text: variable.text, position: place)
      }
      moved[entry.key] = host
    }
  }

  /// The tie-breaker between groups of equal depth: the higher one wins.
  private func priority(of name: String) -> Int {
    groups[name]?.variables["ansible_group_priority"]?.text.flatMap(Int.init) ?? 1
  }

  /// The groups that each host is in, the outermost first. Groups at the same depth are ordered by priority, then by
  /// name. Ansible applies their variables in this order.
  func groupsAround() -> [String: [String]] {
    var depths: [String: Int] = [:]
    // A group is as deep as the longest path to it. Without cycles, no path is longer than the number of groups.
    for _ in 0..<order.count {
      var isSettled = true
      for name in order {
        for child in groups[name]?.children ?? [] where child.name != "all" {
          let depth = (depths[name] ?? (name == "all" ? 0 : 1)) + 1
          if depth > depths[child.name] ?? 1, depth <= order.count + 1 {
            depths[child.name] = depth
            isSettled = false
          }
        }
      }
      if isSettled { break }
    }
    let ordered = order.map { (depth: $0 == "all" ? 0 : depths[$0] ?? 1, priority: priority(of: $0), name: $0) }
      .sorted { $0 < $1 }
    var around: [String: [String]] = [:]
    for (_, _, name) in ordered {
      for host in members(of: name) { around[host, default: []].append(name) }
    }
    return around
  }

  /// A group that contains itself through other groups; nil if there is none.
  var cycle: (name: String, position: SourcePosition)? {
    for name in order {
      var seen: Set<String> = []
      var rest = groups[name]?.children ?? []
      while let child = rest.popLast() {
        if child.name == name { return child }
        if seen.insert(child.name).inserted { rest += groups[child.name]?.children ?? [] }
      }
    }
    return nil
  }
}

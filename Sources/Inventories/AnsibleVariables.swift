internal import QuorateContracts
internal import QuorateKubeadm
internal import QuorateReading

/// What the variables of an Ansible inventory say about a host: Ansible's own connection variables, and the few
/// kubespray variables that name a member.
struct AnsibleVariables {
  private let groups: AnsibleGroups
  /// The inventory's path as Ansible gets it.
  private let inventory: String
  private let around: [String: [String]]
  private var becomes: Set<String> = []
  private var leftOut: [String: SourcePosition] = [:]
  private var told: Set<String> = []

  init(groups: AnsibleGroups, inventory: String) {
    self.groups = groups
    self.inventory = inventory
    around = groups.groupsAround()
  }

  private static let secrets: Set<String> = [
    "ansible_password", "ansible_ssh_pass", "ansible_ssh_password", "ansible_become_pass", "ansible_become_password",
    "ansible_sudo_pass", "ansible_ssh_private_key_passphrase", "ansible_private_key_passphrase",
  ]

  /// The first names take precedence. Ansible goes through its own list of connection variables and uses the last one
  /// that is set, and `ansible_ssh_…` comes after the others there.
  private static let meanings: [(meaning: String, names: [String])] = [
    ("address", ["ip"]), ("login", ["ansible_ssh_host", "ansible_host"]),
    ("port", ["ansible_ssh_port", "ansible_port"]),
    ("user", ["ansible_ssh_user", "ansible_user"]),
    ("key", ["ansible_ssh_private_key_file", "ansible_private_key_file"]), ("become", ["ansible_become"]),
    ("method", ["ansible_become_method"]), ("root", ["ansible_become_user"]), ("connection", ["ansible_connection"]),
    ("name", ["etcd_member_name"]), ("version", ["kube_version"]), ("priority", ["ansible_group_priority"]),
  ]

  /// The variables with options for OpenSSH's client, in the order in which it gets them.
  private static let argumentNames = ["ansible_ssh_args", "ansible_ssh_common_args", "ansible_ssh_extra_args"]

  /// Adds a host to the inventory.
  mutating func read(_ name: String, _ builder: inout InventoryBuilder) {
    guard let entry = groups.hosts[name] else { return }
    // An inner group overrides the outer ones, and the host overrides all groups.
    var variables: [String: AnsibleGroups.Variable] = [:]
    for group in around[name] ?? [] { variables.merge(groups.groups[group]?.variables ?? [:]) { $1 } }
    variables.merge(entry.variables) { $1 }
    var values: [String: AnsibleGroups.Variable] = [:]
    var known: Set<String> = []
    for (meaning, names) in Self.meanings {
      known.formUnion(names)
      // An empty variable counts as not set.
      values[meaning] = names.lazy.compactMap { variables[$0] }.first { $0.text != "" }.map(Self.withoutComment)
    }
    for (name, variable) in variables.sorted(by: { $0.key < $1.key }) where !known.contains(name) {
      unknown(name, variable, &builder)
    }
    if let login = values["login"], !isText(login), !(values["address"].map { isText($0) } ?? false),
      IPAddress(name) == nil
    {
      // Otherwise the host's name would have to resolve, and the error about that would hide the real cause.
      let variable = variables["ansible_ssh_host"] == nil ? "ansible_host" : "ansible_ssh_host"
      hiddenAddress(of: name, variable, login, &builder)
      return
    }
    for (meaning, variable) in values.sorted(by: { $0.key < $1.key }) where !isText(variable) {
      tell(
        "ansible.template", variable.position,
        "the variable for the \(meaning == "name" ? "member's name" : meaning) of \(shown(name)) is left out", &builder,
        why: "it is a template, a list or a mapping, and only Ansible can evaluate it", fix: "write the value itself")
      values[meaning] = nil
    }
    // OpenSSH's client, which Ansible starts, accepts `USER@HOST`.
    let written = values["login"]?.text ?? name
    let at = written.lastIndex(of: "@").flatMap { $0 == written.startIndex ? nil : $0 }
    let login = at.map { String(written[written.index(after: $0)...]) } ?? written
    var host = Inventory.Host(
      name: values["name"]?.text ?? (written == name ? login : name), address: values["address"]?.text ?? login,
      position: values["address"]?.position ?? values["login"]?.position ?? entry.position)
    if values["address"] != nil { host.login = login }
    // The host's name is only a label here, not an address to log in at.
    if values["address"] != nil, values["login"] == nil, at == nil { host.login = nil }
    host.user = values["user"]?.text ?? at.map { String(written[..<$0]) }
    host.identityFile = values["key"]?.text
    let ways = Self.argumentNames.compactMap { variables[$0].flatMap { Self.arguments($0) } }
    if let way = ways.first(where: { !$0.jump.isEmpty }) {
      host.jump = way.jump
      if let key = way.jumpIdentityFile, let hop = way.jump.first { host.jumpIdentityFiles[hop] = key }
    }
    if let port = values["port"], let text = port.text {
      host.port = UInt16(text).flatMap { $0 > 0 ? $0 : nil }
      if host.port == nil {
        builder.error(
          "ansible.port", at: port.position, "the port of \(shown(name)) is \(shown(text)), which is not a port",
          fix: "write a number from 1 to 65535")
      }
      if host.port == 22 { host.port = nil }
    }
    connection(values, name, &builder)
    builder.add(host)
  }

  private mutating func connection(
    _ values: [String: AnsibleGroups.Variable], _ name: String, _ builder: inout InventoryBuilder
  ) {
    if let become = values["become"]?.text {
      becomes.insert(["true", "yes", "on", "1", "y", "t"].contains(become.lowercased()) ? "sudo" : "none")
    }
    if let method = values["method"], let text = method.text, text != "sudo" {
      tell(
        "ansible.become", method.position, "`ansible_become_method` is \(shown(text)), which is left out", &builder,
        why: "Quorate becomes root with sudo")
    }
    if let root = values["root"], let text = root.text, text != "root" {
      tell(
        "ansible.become", root.position, "`ansible_become_user` is \(shown(text)), which is left out", &builder,
        why: "etcd's files belong to root")
    }
    if let connection = values["connection"], let text = connection.text,
      !["ssh", "smart", "paramiko", "paramiko_ssh"].contains(text.split(separator: ".").last.map(String.init) ?? text)
    {
      tell(
        "ansible.connection", connection.position, "`ansible_connection` is \(shown(text)), which is left out",
        &builder,
        why: "the starter file reaches hosts over SSH", fix: "choose the transport in the file: `local` is another one")
    }
    if let version = values["version"], let text = version.text, builder.inventory.kubernetesVersion == nil {
      if let fault = VersionCheck.kubernetes(text) {
        tell(
          "ansible.version", version.position, "`kube_version` is \(shown(text)), \(fault.what); it is left out",
          &builder,
          why: fault.why, fix: "the hosts' kubeadm are asked; or write `kubernetesVersion` with all three numbers")
      } else {
        builder.inventory.kubernetesVersion = text
      }
    }
  }

  private mutating func unknown(
    _ name: String, _ variable: AnsibleGroups.Variable, _ builder: inout InventoryBuilder
  ) {
    if Self.secrets.contains(name) {
      tell(
        "ansible.secret", variable.position, "`\(name)` is left out", &builder,
        why: "a password is never part of the configuration",
        fix: name.contains("become") || name.contains("sudo")
          ? "give it with --ask-become-pass or --become-pass-fd" : "log in with a key")
    } else if Self.argumentNames.contains(name), let text = variable.text, !text.isEmpty {
      let arguments = Self.arguments(variable)
      if arguments?.others.isEmpty == true { return }
      let others = arguments?.jump.isEmpty == false ? arguments?.others.joined(separator: " ") : nil
      tell(
        "ansible.ssh-arguments", variable.position,
        others.map { "\(shown($0)) in `\(name)` is left out" } ?? "`\(name)` is left out", &builder,
        why: "other clients do not understand OpenSSH's arguments",
        fix: "write what it says into the transport's settings")
    } else {
      leftOut[name] = leftOut[name] ?? variable.position
    }
  }

  /// Reports what concerns all hosts.
  mutating func finish(_ builder: inout InventoryBuilder) {
    if becomes.count == 1 { builder.inventory.become = becomes.first }
    if becomes.count > 1 {
      builder.inventory.become = "sudo"
      builder.warning(
        "ansible.become", at: builder.inventory.hosts.first?.position,
        "`ansible_become` differs from host to host; `sudo` is written for all",
        why: "a transport has one setting for all hosts", fix: "check `spec.transport.with.become`")
    }
    guard !leftOut.isEmpty else { return }
    let names = leftOut.keys.sorted().map { shown($0) }
    let first = leftOut.values.min { ($0.line, $0.column) < ($1.line, $1.column) }
    builder.note(
      "ansible.variables", at: first,
      "left out, because they do not say how to reach a host: \(names.prefix(12).joined(separator: ", "))"
        + (names.count > 12 ? " and \(names.count - 12) more" : ""))
  }

  /// What such a variable says, unless it is a template.
  private static func arguments(_ variable: AnsibleGroups.Variable) -> AnsibleSSHArguments? {
    variable.text.flatMap { $0.contains("{{") || $0.contains("{%") ? nil : AnsibleSSHArguments($0) }
  }

  /// A value without the comment after it. In a `:vars` section, Ansible makes the comment part of the value, which
  /// is never what people mean.
  private static func withoutComment(_ variable: AnsibleGroups.Variable) -> AnsibleGroups.Variable {
    guard let text = variable.text, let comment = text.ranges(of: " #").first else { return variable }
    var value = text[..<comment.lowerBound]
    while value.last == " " { value.removeLast() }
    return AnsibleGroups.Variable(text: String(value), position: variable.position)
  }

  private func isText(_ variable: AnsibleGroups.Variable) -> Bool {
    variable.text.map { !$0.contains("{{") && !$0.contains("{%") } ?? false
  }

  /// Reports that only Ansible can say where a host is.
  private mutating func hiddenAddress(
    of host: String, _ name: String, _ variable: AnsibleGroups.Variable, _ builder: inout InventoryBuilder
  ) {
    guard isFirst("ansible.template", variable.position, name) else { return }
    let words = ["ansible", "-i", inventory, host, "-m", "debug", "-a"].map(ShellWord.quoted) + ["var=\(name)"]
    builder.error(
      "ansible.template", at: variable.position,
      "the address of \(shown(host)) is \(variable.text == nil ? "a list or a mapping" : "a template") in `\(name)`",
      why: "only Ansible can evaluate it",
      fix: "write the address itself; `\(words.joined(separator: " "))` prints it")
  }

  /// Reports something once per place: a group's variable applies to many hosts.
  private mutating func tell(
    _ code: String, _ place: SourcePosition, _ what: String, _ builder: inout InventoryBuilder, why: String = "",
    fix: String = ""
  ) {
    guard isFirst(code, place, what) else { return }
    builder.warning(code, at: place, what, why: why, fix: fix)
  }

  /// Whether something is reported for the first time. In Ansible's output, a group's variable appears at each of its
  /// hosts, so the same words are reported only once too.
  private mutating func isFirst(_ code: String, _ place: SourcePosition, _ what: String) -> Bool {
    let isNewPlace = told.insert("\(code) \(place)").inserted
    return told.insert("\(code) \(what)").inserted && isNewPlace
  }
}

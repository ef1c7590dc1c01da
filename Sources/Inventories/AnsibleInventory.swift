internal import QuorateContracts
internal import QuorateReading

/// Reads an Ansible inventory, INI or YAML (docs.ansible.com, "How to build your inventory"): hosts of one group with
/// the variables that say how to reach them.
public enum AnsibleInventory {
  /// The largest inventory that is read, in bytes: 500 hosts with 500 variables each take a third of it.
  public static let sizeLimit = 64 << 20
  private static let valueLimit = 3_000_000

  /// Reads an inventory, with Ansible if it is installed and with the built-in parser otherwise.
  ///
  /// - Parameters:
  ///   - file: The file as the user named it.
  ///   - bytes: Its content.
  ///   - group: The group whose hosts become members; nil: `etcd`, or the only one.
  ///   - surroundings: Runs Ansible, and resolves names.
  public static func read(
    file: String, bytes: [UInt8], group: String?, surroundings: InventorySurroundings
  ) -> Inventory {
    let builder = InventoryBuilder(source: "the Ansible inventory \(file)", surroundings: surroundings)
    var own = builder
    guard let source = SourceText(file: file, bytes: bytes, limit: sizeLimit, findings: &own.findings) else {
      return own.finished
    }
    let reading = OwnReading(source, limit: valueLimit, &own)
    // Ansible does not accept the output of `ansible-inventory --list` as an inventory.
    let canAsk = !reading.isAnswer && !file.hasPrefix("/dev/") && file != "stdin"
    let answer = canAsk ? AnsibleAnswer.ask(about: file, isYAML: reading.isYAML, surroundings, limit: valueLimit) : nil
    if case .groups(var groups)? = answer {
      groups.move(to: reading.groups, start: SourcePosition(file: file, line: 1, column: 1))
      var builder = builder
      for finding in own.findings.findings where finding.isOfRepeatedKey {
        builder.findings.warning(
          "yaml.repeated-key", at: finding.position, finding.what,
          why: "Ansible uses only the last one, and the content of the others is lost", fix: finding.fix)
      }
      return inventory(of: groups, source, group, builder, asked: answer)
    }
    if let fault = reading.onlyAnsible {
      var (why, fix) = ("only Ansible can read that, and it is not installed here", AnsibleAnswer.fix(file))
      if case .refusal(let complaint, let remedy)? = answer {
        (why, fix) = ("only Ansible can read that, and it says: \(complaint)", remedy)
      }
      own.error("ansible.plugin", at: fault.place, fault.what, why: why, fix: fix)
    } else if case .refusal(let why, let fix)? = answer, !own.findings.hasErrors {
      own.warning(
        "ansible.refused", at: SourcePosition(file: file, line: 1, column: 1),
        "`ansible-inventory` cannot read the inventory, so Quorate reads it itself", why: why, fix: fix)
    }
    return inventory(of: reading.groups, source, group, own, asked: answer, name: reading.isAnswer ? "INVENTORY" : file)
  }

  /// Lets Ansible read a folder of inventories.
  ///
  /// - Returns: Nil if Ansible is not installed, or does not accept the folder.
  public static func read(folder: String, group: String?, surroundings: InventorySurroundings) -> Inventory? {
    let builder = InventoryBuilder(source: "the Ansible inventory \(folder)", surroundings: surroundings)
    var findings = FindingCollector()
    let answer = AnsibleAnswer.ask(about: folder, isYAML: false, surroundings, limit: valueLimit)
    guard case .groups(var groups)? = answer, let source = SourceText(file: folder, bytes: [], findings: &findings)
    else { return nil }
    groups.move(to: AnsibleGroups(), start: SourcePosition(file: folder, line: 1, column: 1))
    return inventory(of: groups, source, group, builder, asked: answer)
  }

  /// The hosts of a group.
  ///
  /// - Parameters:
  ///   - answer: What Ansible said; nil: it was not asked, or is not installed.
  ///   - name: The inventory's path as Ansible gets it; nil: the source's file.
  private static func inventory(
    of groups: AnsibleGroups, _ source: SourceText, _ group: String?, _ builder: InventoryBuilder,
    asked answer: AnsibleAnswer?, name inventoryName: String? = nil
  ) -> Inventory {
    var builder = builder
    let file = source.file
    var isTree = true
    if groups.order.count > AnsibleGroups.groupLimit {
      isTree = false
      builder.error(
        "ansible.groups", at: SourcePosition(file: file, line: 1, column: 1),
        "the inventory has more than \(AnsibleGroups.groupLimit) groups", fix: "name a smaller one")
    } else if let cycle = groups.cycle {
      isTree = false
      builder.error(
        "ansible.group", at: cycle.position, "the group \(shown(cycle.name)) is a part of itself",
        fix: "remove it from the groups in it")
    }
    if isTree, groups.hosts.isEmpty, !builder.findings.hasErrors {
      let isEmpty = source.lines.allSatisfy { $0.allSatisfy { $0 == " " || $0 == "\t" } }
      builder.error(
        "ansible.hosts", at: SourcePosition(file: file, line: 1, column: 1),
        isEmpty ? "the file is empty" : "the inventory has no hosts",
        fix: isEmpty ? "name the inventory's file" : "write the hosts in it, or name another inventory")
      return builder.finished
    }
    // Other errors are reported together with those of the hosts.
    guard isTree, !groups.hosts.isEmpty || !builder.findings.hasErrors,
      let name = choose(group, groups, file, &builder)
    else { return builder.finished }
    let members = groups.members(of: name)
    guard builder.takes(members.count, of: "the group \(shown(name))", at: groups.groups[name]?.position, by: "--group")
    else { return builder.finished }
    var reader = AnsibleVariables(groups: groups, inventory: inventoryName ?? file)
    for host in members { reader.read(host, &builder) }
    reader.finish(&builder)
    variablesBeside(file, answer, &builder)
    if builder.inventory.hosts.isEmpty, !builder.findings.hasErrors {
      builder.error(
        "ansible.hosts", at: groups.groups[name]?.position, "the group \(shown(name)) has no hosts",
        fix: "choose another one with --group")
    }
    return builder.finished
  }

  /// Reports variables in separate files, which only Ansible reads.
  private static func variablesBeside(_ file: String, _ answer: AnsibleAnswer?, _ builder: inout InventoryBuilder) {
    if case .groups? = answer { return }
    let folder = file.lastIndex(of: "/").map { String(file[...$0]) } ?? "./"
    let beside = ["group_vars", "host_vars"].filter { name in
      !builder.surroundings.matches(builder.surroundings.absolute(folder + name) + "/*").isEmpty
    }
    guard !beside.isEmpty else { return }
    builder.warning(
      "ansible.variables", at: SourcePosition(file: file, line: 1, column: 1),
      "\(beside.map { "`\($0)`" }.joined(separator: " and ")) next to the inventory "
        + "\(beside.count == 1 ? "is" : "are") not read",
      why: "only Ansible combines them with the inventory", fix: answer?.fix ?? AnsibleAnswer.fix(file))
  }

  private static func choose(
    _ group: String?, _ groups: AnsibleGroups, _ file: String, _ builder: inout InventoryBuilder
  ) -> String? {
    let named = groups.order.filter { $0 != "all" && $0 != "ungrouped" }
    if let group {
      if groups.groups[group] != nil || group == "all" { return group }
      let near = NearestName.find(group, among: groups.order)
      builder.error(
        "ansible.group", at: SourcePosition(file: file, line: 1, column: 1), "there is no group \(shown(group))",
        fix: (near.map { "did you mean \(shown($0))? " } ?? "") + list(named))
      return nil
    }
    if groups.groups["etcd"] != nil { return "etcd" }
    let filled = named.filter { !groups.members(of: $0).isEmpty }
    let all = groups.members(of: "all")
    if filled.isEmpty { return "all" }
    // If all groups have the same hosts, there is nothing to choose.
    if filled.allSatisfy({ Set(groups.members(of: $0)) == Set(all) }) { return filled[0] }
    builder.error(
      "ansible.group", at: SourcePosition(file: file, line: 1, column: 1),
      "the inventory has several groups, and none is named `etcd`", fix: "choose one with --group: " + list(named))
    return nil
  }

  private static func list(_ names: [String]) -> String {
    names.isEmpty
      ? "the inventory has no groups"
      : "the groups are \(names.prefix(20).map { shown($0) }.joined(separator: ", "))\(names.count > 20 ? ", …" : "")"
  }
}

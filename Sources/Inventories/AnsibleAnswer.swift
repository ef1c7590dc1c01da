internal import QuorateContracts
internal import QuorateReading

/// An inventory as Ansible itself reads it: the output of `ansible-inventory --list`.
///
/// Ansible reads everything that people write or install for it: files of variables next to the inventory, vaults,
/// plugins that query a cloud, programs. These run with the user's rights, as if the user had typed the command.
enum AnsibleAnswer {
  /// The hosts and groups. Their positions are those in Ansible's output.
  case groups(AnsibleGroups)
  /// Ansible rejects the inventory: its message, and the fix.
  case refusal(String, fix: String)

  /// What to do about a refusal; nil if it is not one.
  var fix: String? { if case .refusal(_, let fix) = self { fix } else { nil } }

  /// Asks Ansible. Nil if it is not installed.
  ///
  /// - Parameter isYAML: Whether the inventory is YAML or JSON. Ansible tries several formats, and complains for
  ///   each.
  static func ask(
    about path: String, isYAML: Bool, _ surroundings: InventorySurroundings, limit: Int
  ) -> AnsibleAnswer? {
    let words = ["ansible-inventory", "--list", "-i", surroundings.absolute(path)]
    guard let answer = surroundings.answer(words) else { return nil }
    let complaint = complaint(of: answer, isYAML: isYAML)
    let refusal = AnsibleAnswer.refusal(complaint, fix: fix(ofRefusal: complaint, path))
    guard answer.isSuccess else { return refusal }
    let unreadable = AnsibleAnswer.refusal("its answer cannot be read", fix: "")
    var findings = FindingCollector()
    guard
      let source = SourceText(
        file: "ansible-inventory", bytes: answer.output, limit: AnsibleInventory.sizeLimit, findings: &findings)
    else { return unreadable }
    var reader = DocumentReader(source: source)
    reader.limit = limit
    guard let root = reader.read() else { return unreadable }
    var builder = InventoryBuilder(source: "", surroundings: surroundings)
    var yaml = AnsibleYAML()
    yaml.read(root, &builder)
    // If Ansible cannot read a file, it prints a warning and an inventory without hosts.
    return yaml.groups.hosts.isEmpty ? refusal : .groups(yaml.groups)
  }

  /// What to do if Ansible is not installed.
  static func fix(_ file: String) -> String {
    "install ansible-core here; or, on a machine that has it, write `ansible-inventory -i \(file) --list >all.json`, "
      + "and take all.json"
  }

  /// What to do if Ansible complains. Quorate gives it no terminal, so it cannot ask for a vault's password.
  private static func fix(ofRefusal complaint: String, _ file: String) -> String {
    complaint.contains("vault")
      ? "name the file that has the vault's password: `export ANSIBLE_VAULT_PASSWORD_FILE=FILE`, and try again"
      : "see what `ansible-inventory -i \(ShellWord.quoted(file)) --list` says"
  }

  /// The error from the Ansible plugin that reads this form of inventory, without its prefix: `[WARNING]:  * Failed to
  /// parse /srv/hosts with ini plugin: …`, since 2.19 `… with 'ini' plugin: …`.
  private static func complaint(of answer: ProgramAnswer, isYAML: Bool) -> String {
    var messages: [String] = []
    for line in answer.complaints {
      // Older versions wrap their messages.
      if messages.isEmpty || ["[WARNING]", "[ERROR]", "[DEPRECATION"].contains(where: line.hasPrefix) {
        messages.append(line)
      } else {
        messages[messages.count - 1] += " " + line
      }
    }
    // `auto` looks for the plugin that a file in YAML names; `yaml` only says that there is one.
    for plugin in isYAML ? ["yaml", "auto"] : ["ini"] {
      for message in messages where message.contains("Failed to parse") {
        let starts = ["with \(plugin) plugin: ", "with '\(plugin)' plugin: "]
        guard let found = starts.lazy.compactMap({ message.firstRange(of: $0) }).first,
          !message[found.upperBound...].hasPrefix("Plugin configuration")
        else { continue }
        var reason = message[found.upperBound...]
        // Newer versions repeat the message, with its causes.
        if let again = reason.firstRange(of: " Failed to parse inventory with") { reason = reason[..<again.lowerBound] }
        let repeated = "Failed to parse inventory: "
        return String(reason.hasPrefix(repeated) ? reason.dropFirst(repeated.count) : reason)
      }
    }
    return answer.complaint
  }
}

/// A pipeline's `afterEach` and `after` commands that an earlier run did not get to, or that failed. The work that they
/// follow may be done, so no later plan would have it. Each host lists them in a file, one entry a line. An entry about a
/// host that leaves is on another one, and ends with that host's name.
struct OwedCommands {
  /// The entries, by host name.
  private var entries: [String: [String]] = [:]

  init() {}

  init(on hosts: [HostSpec], _ observed: [String: ObservedHost]) {
    for host in hosts {
      let text = observed[host.name]?.answers.file(host.layout.owedCommands).text ?? ""
      entries[host.name] = text.split(separator: "\n").map(String.init)
    }
  }

  /// Which of a stage's commands an entry stands for.
  enum Hook: String { case afterEach, after }

  static func entry(_ hook: Hook, of stage: Stage.ID, in pipeline: Pipeline) -> String {
    "\(pipeline.name) \(stage.rawValue) \(hook.rawValue)"
  }

  /// The hosts that have an entry.
  func hosts(with entry: String) -> Set<String> {
    let leaving = entries.values.joined().filter { $0.hasPrefix(entry + " ") }.map { $0.dropFirst(entry.count + 1) }
    return Set(entries.filter { $0.value.contains(entry) }.keys).union(leaving.map(String.init))
  }

  /// Warnings about the entries of all pipelines but one.
  func findings(on hosts: [HostSpec], besides pipeline: Pipeline?) -> [Finding] {
    hosts.flatMap { host in
      (entries[host.name] ?? []).compactMap { entry in
        let words = entry.split(separator: " ").map { HostWords.printable(String($0)) }
        guard words.count >= 3, words[0] != pipeline?.name else { return nil }
        let leaving = words.dropFirst(3).map { " for \($0)" }.joined()
        return Finding(
          .warning, code: "pipeline.owed", host: host.name,
          what: "the pipeline \(words[0]) has not run `\(words[2])` of the stage \(words[1])\(leaving)",
          why: "its last run ended before that, so what its earlier commands did may not be undone",
          fix: "run that pipeline again. If that is not needed, delete \(host.layout.owedCommands) on the host")
      }
    }
  }

  /// Adds an entry ($2) to the list ($1). A new host has no folder for it before its first stage.
  private static let addingText = #"[ ! -d "${1%/*}" ] || grep -qsxF -e "$2" "$1" || printf '%s\n' "$2" >>"$1""#
  private static let removingText =
    #"[ -e "$1" ] || exit 0; r=$(grep -vxF -e "$2" "$1"); if [ -n "$r" ]; then printf '%s\n' "$r" >"$1"; else rm -f -- "$1"; fi"#

  /// The step that adds an entry to a host's list, or removes it.
  static func step(_ entry: String, isOwed: Bool, on host: HostSpec) -> Step {
    .execute(
      HostCommand(
        ["sh", "-c", isOwed ? addingText : removingText, "quorate", host.layout.owedCommands, entry],
        summary: "record which commands are still to run"))
  }
}

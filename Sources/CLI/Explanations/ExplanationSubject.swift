/// Codes that are about one thing, with what they mean. Each subject has a file of its own.
struct ExplanationSubject {
  /// A heading.
  let title: String
  /// What the codes have in common, in a sentence.
  let about: String
  /// The codes in alphabetical order.
  let explanations: [Explanation]

  /// Every code that Quorate reports has an entry in one of these; a test compares them with the sources.
  static let all = [
    configuration, yaml, beginnings, commands, hosts, work, etcd, members, controlPlane, migration, certificates,
    snapshots, upgrades, diagnoses, plugins, programs, downloads,
  ]

  /// Makes a subject.
  ///
  /// - Parameter text: The entries, with an empty line between them. An entry is the code, what it means, and, after
  ///   `fix:`, what to do about it. Lines are joined.
  init(title: String, about: String, text: String) {
    self.title = title
    self.about = about
    explanations = text.split(separator: "\n\n").map { entry in
      let lines = entry.split(separator: "\n")
      let rest = lines.dropFirst()
      let end = rest.firstIndex { $0.hasPrefix(Self.mark) } ?? rest.endIndex
      return Explanation(
        code: lines.first.map(String.init) ?? "", meaning: rest[..<end].joined(separator: " "),
        cure: String(rest[end...].joined(separator: " ").dropFirst(Self.mark.count)))
    }
  }

  private static let mark = "fix: "
}

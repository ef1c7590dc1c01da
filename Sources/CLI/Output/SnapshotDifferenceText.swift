internal import QuorateBackups
internal import QuorateBundle

/// What differs between two snapshots, for a reader or as objects.
struct SnapshotDifferenceText {
  private typealias Counts = SnapshotDifference.Counts
  private typealias Column = (sign: String, style: Console.Style, count: @Sendable (Counts) -> Int)

  let console: Console
  let keys: ObjectKeys

  /// How each change is marked, and counted, in the order of its cases.
  private static let columns: [Column] = [
    ("+", .green, { $0.added }), ("-", .red, { $0.removed }), ("~", .yellow, { $0.changed }),
  ]

  /// The word for a key's kind if the key does not belong to an object.
  private static let noKind = "key"

  /// - Parameter isBrief: Whether the differences are only counted.
  /// - Throws: ``RunFailure`` if a long list cannot be read again.
  func show(
    _ compared: SnapshotComparing.Compared, from before: String, to after: String, isBrief: Bool
  ) throws(RunFailure) {
    let difference = compared.difference
    let groups = difference.groups.sorted { Self.order($0.key) < Self.order($1.key) }
    guard console.format == .text else {
      for (group, counts) in groups { console.result(Self.json(group, counts).text) }
      if !isBrief { try list(difference) { Self.json($0, $1, $2).text } }
      console.result(Self.summary(compared).text)
      return
    }
    console.result("  from \(before), revision \(compared.before.revision)")
    console.result("  to   \(after), revision \(compared.after.revision)")
    console.result("")
    if !groups.isEmpty {
      table(groups)
      console.result("")
    }
    if !isBrief, !groups.isEmpty {
      let width = groups.map { Self.kind($0.key).count }.max() ?? 0
      try list(difference) { line($0, $1, $2, width) }
      console.result("")
    }
    let counts = difference.counts
    console.result(
      counts.total == 0
        ? "No differences, \(difference.same) unchanged."
        : "\(counts.added) came, \(counts.removed) went, \(counts.changed) changed, \(difference.same) unchanged.")
  }

  /// Prints a line for each difference. There can be millions, so many go into one call.
  private func list(
    _ difference: SnapshotDifference, _ line: (SnapshotDifference.Change, StoredObject?, String) -> String
  ) throws(RunFailure) {
    var lines: [String] = []
    try difference.forEach { change, key in
      lines.append(line(change, keys.object(key), Self.text(key)))
      if lines.count == 1000 {
        console.result(lines.joined(separator: "\n"))
        lines.removeAll(keepingCapacity: true)
      }
    }
    if !lines.isEmpty { console.result(lines.joined(separator: "\n")) }
  }

  private func line(
    _ change: SnapshotDifference.Change, _ object: StoredObject?, _ key: String, _ width: Int
  ) -> String {
    let (sign, style, _) = Self.columns[Int(change.rawValue)]
    let name = object.map { ($0.group.namespace.map { $0 + "/" } ?? "") + $0.name } ?? key
    return "  \(console.styled(sign, style)) \(Self.kind(object?.group).padded(to: width)) \(Self.harmless(name))"
  }

  private func table(_ groups: [(key: StoredObject.Group?, value: Counts)]) {
    let kindWidth = groups.map { Self.kind($0.key).count }.max() ?? 0
    let namespaceWidth = groups.map { Self.namespace($0.key).count }.max() ?? 0
    let widths = Self.columns.map { column in groups.map { Self.cell(column, $0.value).count }.max() ?? 0 }
    for (group, counts) in groups {
      var line = "  \(Self.kind(group).padded(to: kindWidth)) \(Self.namespace(group).padded(to: namespaceWidth))"
      for (column, width) in zip(Self.columns, widths) where width > 0 {
        let text = Self.cell(column, counts)
        line += String(repeating: " ", count: 1 + width - text.count)
        if !text.isEmpty { line += console.styled(text, column.style) }
      }
      while line.last == " " { line.removeLast() }
      console.result(line)
    }
  }

  /// `+12`; nothing for none.
  private static func cell(_ column: Column, _ counts: Counts) -> String {
    let count = column.count(counts)
    return count == 0 ? "" : column.sign + String(count)
  }

  /// By kind, then by namespace; keys that are not those of objects come last.
  private static func order(_ group: StoredObject.Group?) -> (Int, String, String) {
    (group == nil ? 1 : 0, group?.kind ?? "", group?.namespace ?? "")
  }

  private static func kind(_ group: StoredObject.Group?) -> String { group.map { harmless($0.kind) } ?? noKind }

  private static func namespace(_ group: StoredObject.Group?) -> String { group?.namespace.map(harmless) ?? "" }

  /// A key as text. It can be any bytes: those that are not UTF-8 are written as `\xff`.
  private static func text(_ key: UnsafeRawBufferPointer) -> String {
    String(validating: key, as: UTF8.self)
      ?? key.map { $0 < 0x80 ? String(Unicode.Scalar($0)) : "\\x" + String($0, radix: 16) }.joined()
  }

  /// A text on one line, with what could steer a terminal written as `\u{1b}`: two keys never look the same.
  private static func harmless(_ text: String) -> String {
    guard text.unicodeScalars.contains(where: \.steersTerminal) else { return text }
    return text.unicodeScalars.map {
      $0.steersTerminal ? "\\u{" + String($0.value, radix: 16) + "}" : String($0)
    }.joined()
  }

  private static func json(_ group: StoredObject.Group?, _ counts: Counts) -> JSONLine {
    JSONLine(
      "differences",
      [
        ("kind", .optional(group?.kind)), ("namespace", .optional(group?.namespace)), ("added", .integer(counts.added)),
        ("removed", .integer(counts.removed)), ("changed", .integer(counts.changed)),
      ])
  }

  private static func json(_ change: SnapshotDifference.Change, _ object: StoredObject?, _ key: String) -> JSONLine {
    JSONLine(
      "difference",
      [
        ("change", .string(["added", "removed", "changed"][Int(change.rawValue)])),
        ("kind", .optional(object?.group.kind)), ("namespace", .optional(object?.group.namespace)),
        ("name", .optional(object?.name)), ("key", .string(key)),
      ])
  }

  private static func summary(_ compared: SnapshotComparing.Compared) -> JSONLine {
    let (counts, same) = (compared.difference.counts, compared.difference.same)
    return JSONLine(
      "summary",
      [
        ("added", .integer(counts.added)), ("removed", .integer(counts.removed)), ("changed", .integer(counts.changed)),
        ("same", .integer(same)), ("fromRevision", .integer(Int(compared.before.revision))),
        ("toRevision", .integer(Int(compared.after.revision))),
      ])
  }
}

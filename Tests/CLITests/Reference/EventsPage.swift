/// docs/reference/events.md: every object that `--output json` prints.
enum EventsPage {
  static let sections: [PrintedObject.Section] = [
    .everywhere, .runs, .plans, .looks, .diagnoses, .files, .plugins, .journals,
  ]

  static var text: String { opening + sections.map(section).joined() }

  private static let opening = """
    # JSON output

    <!-- Written by: QUORATE_RECORD=1 swift test --filter CLITests.ReferenceTests. Another test there compares the keys and their
    types with the code that prints them. -->

    `--output json` prints one object on each line, in UTF-8. The key `type` says what it is, and is not repeated below.
    Ignore types and keys that you do not know: later versions add some, and [keep these](../compatibility.md).

    A key is always there unless its description says otherwise. Times are in UTC: `2026-11-29T06:05:12Z`.

    """

  private static func section(_ section: PrintedObject.Section) -> String {
    "\n## \(section.title)\n\n\(section.about)\n" + section.objects.map(object).joined()
  }

  private static func object(_ object: PrintedObject) -> String {
    let commands = object.commands.isEmpty ? "" : " of \(object.commands)"
    let rows = object.keys.map { "| `\($0.name)` | \($0.type) | \($0.meaning) |\n" }
    return "\n### `\(object.type)`\(commands)\n\n\(object.meaning)\n"
      + (rows.isEmpty ? "" : "\n| key | type | |\n|---|---|---|\n" + rows.joined())
  }
}

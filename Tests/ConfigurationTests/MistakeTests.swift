import QuorateConfiguration
import QuoratePlan
import Testing

/// Configurations with a mistake that people make late in the evening. The first finding must be about that mistake.
@Suite struct MistakeTests {
  private static let original = document("ca: {keyAt: first-host}")

  /// The findings after a change.
  private func findings(_ text: String, becomes other: String) throws -> [Finding] {
    try #require(Self.original.contains(text))
    return load(Self.original.replacing(text, with: other)).findings
  }

  @Test(arguments: [
    ("address: 10.0.0.7", "address: https://10.0.0.7:2379", "8:31", "which is a URL", "write `10.0.0.7`"),
    (
      "address: 10.0.0.7", "address:10.0.0.7", "8:22", "there is no space after the `:` of `address`",
      "put a space after it"
    ),
    (
      "- {name: infra1, address: 10.0.0.7}", "- name: infra1\n     address: 10.0.0.7", "9:6",
      "this line is neither a key of the entry that begins in line 8, nor another entry",
      "indent it by 6 spaces if it belongs to that entry"
    ),
    (
      "- {name: infra1, address: 10.0.0.7}", "- name: infra1\n    address: 10.0.0.7", "9:5",
      "this line is neither a key of the entry that begins in line 8, nor another entry",
      "indent it by 6 spaces if it belongs to that entry"
    ),
    (
      "  hosts:", "hosts:", "6:1",
      "this line is indented by 0 spaces, and line 10, which belongs to the same level, by 2",
      "indent it by 2 spaces"
    ),
    (
      "  ca:", "<<<<<<< HEAD\n  ca:", "10:1", "git has merged two versions of the file here, and left both",
      "keep one of them, and remove the lines with `<<<<<<<`, `=======` and `>>>>>>>`"
    ),
    (
      "apiVersion", "```yaml\napiVersion", "1:1", "this line marks a code block, and is not part of the file",
      "remove it"
    ),
    ("    - {name: infra1", "    {name: infra1", "8:5", "this entry of the list lacks its `- `", "write `- {…}`"),
    (
      "- {name: infra1, address: 10.0.0.7}", "- 10.0.0.7", "8:7", "expected a mapping",
      "write `{name: infra0, address: 10.0.0.6}`"
    ),
    (
      "  ca:", "  extraArgs: {snapshot-count: 9}\n  ca:", "10:3", "unknown key `extraArgs` in `spec`",
      "`extraArgs` belongs in `spec.hosts[]` or `spec.etcd`"
    ),
    (
      "address: 10.0.0.7", "address: 10.0.0.7, port: 2222", "8:41", "unknown key `port` in `spec.hosts[1]`",
      "`port` belongs in `spec.hosts[].ssh`, or did you mean `ports`?"
    ),
    (
      "address: 10.0.0.7", "address: 10.0.0.7, sans: a.example.com", "8:47", "expected a list",
      "put it in brackets: `[a.example.com]`"
    ),
    ("name: prod", "name: my cluster", "3:18", "which has a space in it", "for example, write `my-cluster`"),
  ]) func `The mistake itself is reported, once, and in its place`(
    _ text: String, _ other: String, _ place: String, _ what: String, _ fix: String
  ) throws {
    let findings = try findings(text, becomes: other)
    #expect(findings.count == 1, "\(ConfigurationTests.text(findings))")
    let first = try #require(findings.first)
    #expect(first.position?.description == "cluster.yaml:\(place)")
    #expect(first.what.contains(what) && first.fix == fix, "\(ConfigurationTests.text(findings))")
  }

  @Test func `If hosts are written as names with addresses, the error shows the form of an entry`() {
    let hosts = "  infra0: 10.0.0.6\n  infra1: 10.0.0.7\n  infra2: 10.0.0.8"
    #expect(
      load(document(hosts: hosts)).findings.map(\.fix) == [
        "begin each entry with `- `: `- {name: infra0, address: 10.0.0.6}`"
      ])
  }

  @Test func `A host in two entries is reported there, and not through the number of members`() throws {
    let findings = try findings(
      "- {name: infra1, address: 10.0.0.7}", becomes: "- name: infra1\n    - address: 10.0.0.7")
    #expect(findings.map(\.code) == ["config.missing-key", "config.missing-key"])
  }
}

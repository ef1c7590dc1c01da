import QuorateContracts
import QuorateReading
import Testing

/// Aliases cannot make a small file expensive to read.
@Suite struct AliasTests {
  @Test(arguments: ["LONG", "[LONG]", "{? LONG : 1}"])
  func `Thousands of aliases of one long string are refused`(anchored: String) throws {
    let value = anchored.replacing("LONG", with: String(repeating: "x", count: 100_000))
    let text = "a: &a \(value)\nb: [" + String(repeating: "*a, ", count: 3_000) + "]\n"
    var findings = FindingCollector()
    let source = SourceText(file: "-", bytes: Array(text.utf8), findings: &findings)
    var reader = DocumentReader(source: try #require(source))
    let isRefused = reader.read() == nil
    #expect(isRefused && reader.findings.findings.map(\.code) == ["config.yaml.too-many-values"])
  }
}

import QuorateConfiguration
import QuoratePlan
import Testing

@Suite struct DurationTests {
  private func load(validity: String) -> LoadedConfiguration {
    ConfigurationTests.load(
      document("ca: {validity: 876000h}\nissuer: {plugin: openssl, with: {validity: \(validity)}}"))
  }

  @Test(arguments: [
    ("8760h", 31_536_000), ("1h30m", 5400), ("90s", 90), ("1.5h", 5400), (".5h", 1800), ("1h0m0.0s", 3600),
    ("+24h", 86400), ("1000ms", 1), ("3600000000000ns", 3600), ("\"90m\"", 5400), ("1.h", 3600), ("1000000µs", 1),
    ("30m30m", 3600), ("365d", 31_536_000), ("2w", 1_209_600), ("1d12h", 129_600),
  ]) func `A duration is read as Go reads it, and in days and weeks`(_ text: String, _ seconds: Int64) {
    let loaded = load(validity: text)
    #expect(loaded.spec?.certificates.validitySeconds == seconds, "\(ConfigurationTests.text(loaded.findings))")
  }

  @Test(arguments: [
    ("1y", "is `1y`, and `y` is not a unit here", "write days: `365d`"),
    ("2 weeks", "is `2 weeks`, and `weeks` is not a unit here", "write days: `14d`"),
    ("1.5y", "is `1.5y`, and `y` is not a unit here", "write days: `365d` are a year"),
    ("8760", "is `8760`, which has no unit", "write the unit: `8760h` for hours, `8760s` for seconds"),
    ("8760H", "is `8760H`, whose unit is misspelled", "write it without spaces, in small letters: `8760h`"),
    ("1.5s", "is `1.5s`, which is not a whole number of seconds", "write whole seconds: `90s`"),
    (
      "soon", "is `soon`, which is not a length of time",
      "write it in days, hours, minutes and seconds: `365d`, `1h30m`, `90s`"
    ),
    (
      "1fortnight", "is `1fortnight`, and `fortnight` is not a unit of time",
      "write it in days, hours, minutes and seconds: `365d`, `1h30m`, `90s`"
    ),
    (
      "99999999999999999999h", "is `99999999999999999999h`, which is longer than 292 years",
      "write it in days, hours, minutes and seconds: `365d`, `1h30m`, `90s`"
    ), ("0", "is `0s`, which must be more than 0", "write a length of time: `8760h`"),
    ("-5m", "is `-5m`, which must be more than 0", "write a length of time: `8760h`"),
  ]) func `An invalid duration is refused with an example`(_ text: String, _ what: String, _ fix: String) {
    let findings = load(validity: text).findings
    #expect(findings.map(\.what) == ["`spec.issuer.with.validity` \(what)"])
    #expect(findings.map(\.fix) == [fix])
  }
}

import QuoratePlan
import QuoratePluginDirectory
import Testing

/// Which of the settings under `with:` a plugin gets.
@Suite struct DeliveredSettingsTests {
  private func delivered(_ settings: String, _ values: [String: SettingsValue] = [:]) throws -> SettingsValue {
    let text = """
      apiVersion: quorate-plugin/v1
      id: acme
      version: 1.0.0
      kinds: [manifestWriter]
      executable: acme.py
      abi: 1.1
      settings:
        \(settings)
      """
    let read = ManifestReader.read(file: "acme.yaml", name: "acme", bytes: Array(text.utf8))
    let manifest = try #require(read.manifest, "\(read.findings)")
    return manifest.settings.delivered(.object(values), from: "/srv/prod")
  }

  @Test(arguments: [
    (#"cpu: {type: text, default: "2"}"#, SettingsValue.string("2")), ("cpu: {type: integer, default: 2}", .integer(2)),
    (#"cpu: {type: boolean, default: "true"}"#, .boolean(true)), ("cpu: {type: duration, default: 1h}", .integer(3600)),
    ("cpu: {type: one-of, words: [few, many], default: few}", .string("few")),
    ("cpu: {type: path, default: ./few}", .string("/srv/prod/few")),
  ])
  func `A setting that the user leaves out reaches the plugin with its default`(
    setting: String, value: SettingsValue
  ) throws {
    #expect(try delivered(setting) == .object(["cpu": value]))
    #expect(try delivered(setting, ["cpu": .string("/own")]) == .object(["cpu": .string("/own")]))
  }

  @Test func `A default that only describes the behaviour is not a value`() throws {
    #expect(try delivered("cpu: {type: text, default: as many as there are}") == .object([:]))
  }

  @Test func `A path reaches the plugin in full, starting from the configuration's folder`() throws {
    #expect(
      try delivered("file: {type: path}", ["file": .string("./keys/a")])
        == .object(["file": .string("/srv/prod/keys/a")]))
    #expect(
      try delivered("file: {type: list, of: path}", ["file": .list([.string("a"), .string("/b")])])
        == .object(["file": .list([.string("/srv/prod/a"), .string("/b")])]))
    #expect(
      try delivered("file: {type: object, keys: {key: {type: path}}}", ["file": .object(["key": .string("a")])])
        == .object(["file": .object(["key": .string("/srv/prod/a")])]))
    // On a host, the path is already absolute.
    #expect(
      try delivered("file: {type: host-path}", ["file": .string("/etc/a")]) == .object(["file": .string("/etc/a")]))
  }
}

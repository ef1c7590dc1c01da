import QuoratePlan
import QuoratePluginDirectory
import Testing

/// The contents of a manifest, and everything that can be wrong with them.
@Suite struct ManifestTests {
  private func read(_ text: String, name: String? = "acme-ca") -> ManifestReader.Outcome {
    ManifestReader.read(file: "acme-ca.yaml", name: name, bytes: Array(text.utf8))
  }

  private func texts(_ text: String) -> [String] {
    read(text).findings.map { "\($0.position?.line ?? 0):\($0.position?.column ?? 0) \($0.what)" }
  }

  private static let small = """
    apiVersion: quorate-plugin/v1
    id: acme-ca
    version: 1.0.0
    kinds: [issuer]
    library: acme-ca.so
    abi: 1.0

    """

  @Test func `A manifest gives a plugin's identity, its rights and its settings`() throws {
    let outcome = read(
      """
      apiVersion: quorate-plugin/v1
      id: acme-ca
      version: 1.2.3
      summary: Issues by Acme's CA.
      kinds: [issuer]
      library: lib/acme-ca.so
      abi: 1
      mayStartPrograms: true
      mayGainPrivileges: true
      sha256: \(String(repeating: "AB", count: 32))
      limits: {memoryMiB: 512, openFiles: 64, answer: 90s}
      issuer: {keepsAuthorityKey: true, needsAuthorityCertificate: true}
      settings:
        url: {type: url, required: true, summary: "Where it is: ${env:URL} say.", example: https://ca.example.com}
        token: {type: text, secret: true, summary: What lets in.}
        tries: {type: integer, minimum: 1, maximum: 9, default: 3}
        mode: {type: one-of, words: [fast, safe]}
        names: {type: list, of: host-name}
        labels: {type: map, of: {type: scalar}}
        proxy: {type: object, keys: {host: {type: host-name}, port: {type: integer}}}
      """)
    #expect(outcome.findings == [])
    #expect(
      outcome.manifest
        == PluginManifest(
          id: "acme-ca", version: "1.2.3", summary: "Issues by Acme's CA.", kinds: [.certIssuer],
          file: .library("lib/acme-ca.so"), abi: .init(major: 1, minor: 0), isolation: .child, mayStartPrograms: true,
          mayGainPrivileges: true,
          sha256: String(repeating: "ab", count: 32),
          limits: .init(memoryBytes: 512 << 20, openFiles: 64, answer: .seconds(90)),
          settings: SchemaObject([
            SchemaKey(
              "url", .string(form: TextForm.url), required: true, example: "https://ca.example.com",
              "Where it is: ${env:URL} say."),
            SchemaKey("token", .string(form: TextForm.text), secret: true, "What lets in."),
            SchemaKey("tries", .integer(minimum: 1, maximum: 9), default: "3", ""),
            SchemaKey("mode", .oneOf(["fast", "safe"]), ""),
            SchemaKey("names", .list(of: .string(form: TextForm.hostName)), ""),
            SchemaKey("labels", .map(of: .scalar(form: TextForm.text)), ""),
            SchemaKey(
              "proxy",
              .object(
                SchemaObject([
                  SchemaKey("host", .string(form: TextForm.hostName), ""),
                  SchemaKey("port", .integer(minimum: .min, maximum: .max), ""),
                ])), ""),
          ]), keepsAuthorityKey: true, needsAuthorityCertificate: true, manifestForm: nil))
  }

  @Test func `By default, a plugin runs in a child process that cannot start programs`() {
    let manifest = read(Self.small).manifest
    #expect(manifest?.isolation == .child)
    #expect(manifest?.mayStartPrograms == false)
    #expect(read(Self.small + "isolation: in-process").manifest?.isolation == .inProcess)
  }

  @Test func `All faults in a manifest are reported at once, with their places`() {
    let outcome = read(
      """
      apiVersion: quorate-plugin/v1
      id: Acme_CA
      version: one
      kinds: [issuer, issuer, thing]
      libary: x.so
      abi: 2.0
      isolation: proces
      sha256: 12ab
      limits: {memoryMiB: 1, answer: 48h}
      settings:
        mode: {type: one-of}
        "a b": {type: text}
        list: {type: list}
        low: {type: integer, minimum: 3, maximum: 1}
        must: {type: text, required: true, default: x}
        deep: {type: object, keys: {inner: {type: tekst}}}
        key: {type: integer, secret: true}
        odd: {type: text, words: [a]}
      """)
    #expect(outcome.manifest == nil)
    #expect(
      outcome.findings.map { "\($0.position?.line ?? 0):\($0.position?.column ?? 0) \($0.what)" } == [
        "2:5 `id` is `Acme_CA`, which is not a valid plugin name",
        "3:10 `version` is `one`, which is not a semantic version",
        "4:17 `issuer` is there twice",
        "4:25 `kinds[2]` is `thing`; expected one of `issuer`, `transport`, `serviceManager`, `manifestWriter`, "
          + "`snapshotStore`",
        "5:1 unknown key `libary` at the top of the file",
        "6:6 the plugin was made for version 2.0 of the contract; expected 1",
        "7:12 `isolation` is `proces`; expected one of `child`, `in-process`",
        "8:9 `sha256` is not a SHA-256",
        "9:21 `limits.memoryMiB` is `1`; expected a whole number from 64 to 1048576",
        "9:32 `limits.answer` is out of range",
        "11:9 `settings.mode` has no words to choose from",
        "12:3 `a b` is not a valid setting name",
        "13:9 `settings.list` does not say what its elements are",
        "14:33 the minimum of `settings.low` is above its maximum",
        "15:47 `settings.must` is required, but has a default",
        "16:45 `settings.deep.keys.inner.type` is `tekst`; expected one of `text`, `path`, `url`, `name`, `host-name`, "
          + "`ip-address`, `san`, `login-name`, `host-path`, `scalar`, `integer`, `boolean`, `duration`, `one-of`, "
          + "`list`, `map`, `object`",
        "17:32 `settings.key` is a secret, but not text",
        "18:28 `settings.odd.words` does not apply to the type `text`",
      ])
  }

  @Test(arguments: [
    ("id: acme-ca", "id: other", "2:5 `id` is `other`, but the file is called `acme-ca.yaml`"),
    (
      "library: acme-ca.so", "library: ../acme-ca.so",
      "5:10 `library` is `../acme-ca.so`, which leaves the manifest's folder"
    ),
    (
      "library: acme-ca.so", "library: a/../../b.so",
      "5:10 `library` is `a/../../b.so`, which leaves the manifest's folder"
    ),
    ("library: acme-ca.so", "library: ~/acme-ca.so", "5:10 `library` is `~/acme-ca.so`"),
    ("library: acme-ca.so", "executable: a\nlibrary: b", "5:13 both `library` and `executable` are set"),
    ("library: acme-ca.so\n", "", "1:1 `library` is missing"),
    ("abi: 1.0", "abi: 1.0.0", "6:6 `abi` is `1.0.0`, which is not a version of the contract"),
    ("abi: 1.0", "abi: -1", "6:6 `abi` is `-1`, which is not a version of the contract"),
    ("kinds: [issuer]", "kinds: []", "4:8 `kinds` is empty"),
    (
      "kinds: [issuer]", "kinds: [snapshotStore]\nwraps: folder",
      "5:8 `wraps` is set, but the plugin is a snapshot store"
    ),
    (
      "kinds: [issuer]", "kinds: [issuer]\nmanifestForm: x",
      "5:15 `manifestForm` is set, but the plugin is neither a service manager nor a manifest writer"
    ),
    ("kinds: [issuer]", "kinds: [transport]\nissuer: {}", "5:9 `issuer` is set, but the plugin is not an issuer"),
    (
      "abi: 1.0", "abi: 1\nmayStartPrograms: true\nisolation: in-process",
      "7:19 `mayStartPrograms` does not apply to a plugin in quorate's process"
    ),
    (
      "abi: 1.0", "abi: 1.0\nmayGainPrivileges: true",
      "7:20 `mayGainPrivileges` does not apply to a plugin that starts no programs"
    ),
    (
      "library: acme-ca.so", "isolation: in-process\nexecutable: x",
      "5:12 an executable cannot run in quorate's process"
    ),
    (
      "abi: 1.0", "abi: 1\nisolation: in-process\nlimits: {answer: 10m, openFiles: 99}",
      "8:34 `limits.openFiles` does not apply to a plugin in quorate's process"
    ),
    (
      "kinds: [issuer]\nlibrary", "kinds: [serviceManager, transport]\nexecutable",
      "4:25 an executable cannot be a transport"
    ),
    ("abi: 1.0", "abi: 1.0\nsettings: {a: }", "7:12 `settings.a` has no value"),
    (
      "abi: 1.0", "abi: 1.0\nsettings: {keyAlgorithm: {type: integer}}",
      "7:26 `settings.keyAlgorithm` is not a list of known algorithms"
    ),
    (
      "abi: 1.0", "abi: 1.0\nsettings: {keyAlgorithm: {type: one-of, words: [ECDSA-P256, DSA]}}",
      "7:26 `settings.keyAlgorithm` is not a list of known algorithms"
    ),
    ("abi: 1.0", "abi: 1.0\nsettings: {validity: {type: text}}", "7:22 `settings.validity` is not a length of time"),
    ("abi: 1.0", "abi: 1.0\nid: other", "7:1 `id` is written twice in one mapping"),
  ])
  func `A contradictory manifest is refused at the place of the contradiction`(
    before: String, after: String, finding: String
  ) {
    #expect(texts(Self.small.replacing(before, with: after)) == [finding])
  }

  @Test func `An issuer may list its algorithms and validity, and other kinds are not asked for them`() {
    let settings =
      "settings: {keyAlgorithm: {type: one-of, words: [RSA-2048], default: RSA-2048}, validity: {type: duration}}"
    #expect(texts(Self.small + settings) == [])
    let transport = Self.small.replacing("[issuer]", with: "[transport]") + "settings: {validity: {type: text}}"
    #expect(texts(transport) == [])
  }

  @Test(arguments: ["", "[]", "a", "\u{0}", "%YAML 9", "{{{{", "apiVersion: quorate/v1\nkind: EtcdCluster"])
  func `Anything but a manifest is refused, and never causes a crash`(text: String) {
    let outcome = read(text)
    #expect(outcome.manifest == nil)
    #expect(!outcome.findings.isEmpty)
  }
}

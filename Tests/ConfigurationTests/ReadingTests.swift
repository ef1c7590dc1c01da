import QuorateConfiguration
import QuoratePlan
import Testing

/// Files as editors, shells and web pages leave them.
@Suite struct ReadingTests {
  private func load(bytes: [UInt8]) -> LoadedConfiguration {
    KnownPlugins.loader.load(file: "cluster.yaml", bytes: bytes)
  }

  @Test func `A file in UTF-16, as PowerShell writes it, is read normally`() {
    for isBig in [true, false] {
      let bytes = ("\u{FEFF}" + document()).utf16.flatMap { unit -> [UInt8] in
        let pair = [UInt8(unit >> 8), UInt8(unit & 0xFF)]
        return isBig ? pair : pair.reversed()
      }
      #expect(load(bytes: bytes).spec?.hosts.count == 3)
    }
  }

  @Test func `A file in Windows-1252 is read, with a note`() {
    var bytes = Array(document().utf8)
    bytes += Array("# Gr".utf8) + [0xFC, 0xDF, 0x65, 0x0A]
    let loaded = load(bytes: bytes)
    #expect(loaded.spec != nil)
    #expect(loaded.findings.map(\.what) == ["the file is not UTF-8, and is read as Windows-1252"])
  }

  @Test func `A no-break space after a key counts as a space`() {
    let text = document().replacing("address: 10.0.0.6", with: "address:\u{A0}10.0.0.6")
    #expect(ConfigurationTests.load(text).spec?.hosts.first?.address.description == "10.0.0.6")
    #expect(ConfigurationTests.load(text).findings.isEmpty)
  }

  @Test func `An invisible space inside a value is shown`() {
    let text = document().replacing("name: infra0", with: "name: \"infra\u{A0}0\"")
    #expect(ConfigurationTests.text(ConfigurationTests.load(text).findings).contains("`infra\\u{a0}0`"))
  }

  @Test func `Curly quotes count as quotes, and a space after an address is not part of it`() throws {
    let text = document("etcd: {version: “3.5.24”}")
      .replacing("kubernetesVersion: v1.20.2", with: "kubernetesVersion: ‘v1.31.2’")
      .replacing("address: 10.0.0.6", with: "address: \"10.0.0.6 \"")
    let spec = try #require(ConfigurationTests.load(text).spec, "\(ConfigurationTests.load(text).findings)")
    #expect(spec.kubernetesVersion == Version(1, 31, 2))
    #expect(spec.etcdVersion == Version(3, 5, 24))
    #expect(spec.hosts[0].address.description == "10.0.0.6")
  }

  @Test func `JSON with a surrogate pair is read`() {
    let hosts = (0..<3).map { #"{"name": "infra\#($0)", "address": "10.0.0.\#($0 + 6)"}"# }.joined(separator: ",\n")
    let loaded = ConfigurationTests.load(
      #"{"apiVersion": "quorate\/v1", "kind": "EtcdCluster", "metadata": {"name": "prod"}, "spec": {"#
        + #""adopted": {"clusterID": "1", "token": "\ud83d\ude80 \u00e9"}, "kubernetesVersion": "v1.20.2", "hosts": ["#
        + hosts + "]}}")
    #expect(loaded.spec?.adopted?.token == "🚀 é", "\(text(loaded.findings))")
    #expect(loaded.positions["spec.hosts[1].address"]?.line == 2)
  }

  @Test func `Truncated JSON is reported like any other fault`() {
    #expect(
      ConfigurationTests.load(#"{"apiVersion": "quorate/v1", "kind""#).findings.contains { $0.severity == .error })
    #expect(ConfigurationTests.load(#"{"a": 1, "a": 2}"#).findings.map(\.code).contains("config.yaml.repeated-key"))
  }

  @Test func `Each repeated key is named, however many there are`() {
    let keys = (0..<50).map { "  key\($0): 1\n  key\($0): 2\n" }.joined()
    let findings = ConfigurationTests.load("spec:\n" + keys).findings
    #expect(findings.filter { $0.code == "config.yaml.repeated-key" }.count == 50, "\(text(findings))")
  }

  @Test func `If two lines should be aligned, the one with an extra space is named`() {
    let wide = """
      apiVersion: quorate/v1
      kind: EtcdCluster
      metadata: {name: prod}
      spec:
        kubernetesVersion: v1.20.2
        transport:
           plugin: ssh
          with: {user: ubuntu}
        hosts: []
      """
    #expect(
      text(ConfigurationTests.load(wide).findings) == """
        cluster.yaml:7:6: error: this line is indented by 5 spaces, and line 8, which belongs to the same level, by 4  [config.yaml.syntax]
          why: everything under one key begins in the same column
          fix: indent it by 4 spaces

        """)
  }

  @Test func `A value from a file loses its byte order mark and its last empty line`() {
    var loader = KnownPlugins.loader
    loader.outside = OutsideSources(
      variable: { _ in nil }, variableNames: { [] },
      file: { _ in .success(SecretBytes([0xEF, 0xBB, 0xBF] + Array("8589934592\r\n\n".utf8))) })
    let text = document("etcd: {extraArgs: {quota-backend-bytes: \"${file:q.txt}\"}}")
    let loaded = loader.load(file: "cluster.yaml", bytes: Array(text.utf8))
    #expect(loaded.spec?.extraArguments.map(\.value) == ["8589934592"], "\(loaded.findings)")
  }

  @Test func `The host list of a file with Windows line ends can be edited, and keeps them`() throws {
    let bytes = Array(document().replacing("\n", with: "\r\n").utf8)
    let edit = try HostListEdit(bytes, load(bytes: bytes))
    let edited = try edit.text(with: [.add(name: "infra3", entry: "{name: infra3, address: 10.0.0.9}")])
    #expect(load(bytes: edited).spec == nil)
    #expect(load(bytes: edited).findings.map(\.code) == ["config.hosts.even"])
    #expect(String(decoding: edited, as: UTF8.self).contains("{name: infra3, address: 10.0.0.9}\r\n"))
  }
}

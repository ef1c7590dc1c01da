import QuorateConfiguration
import QuoratePlan
import Testing

@Suite struct ControlPlaneEditTests {
  private let head = "apiVersion: quorate/v1\nkind: EtcdCluster\nmetadata: {name: prod}\nspec:\n"
  private let hosts = "  hosts:\n    - name: infra0\n      address: 10.0.0.6\n"
  private let entry = "{name: master-1, address: 10.0.0.21, ssh: {user: ubuntu}}"

  private func load(_ bytes: [UInt8], _ environment: String?) -> LoadedConfiguration {
    ConfigurationLoader(plugins: KnownPlugins.all, workingFolder: "/")
      .load(file: "cluster.yaml", bytes: bytes, environment: environment)
  }

  /// The text with one more node, which must load.
  private func edited(
    _ text: String, name: String = "Master-1", at login: String = "10.0.0.21", environment: String? = nil
  ) throws -> String {
    let loaded = load(Array(text.utf8), environment)
    var edit = ControlPlaneEdit(of: try #require(loaded.spec, "\(loaded.findings)"))
    let identity = NodeIdentity(name: name, address: IPAddress("fd00::21"))
    let isAdded = edit.add(identity, at: HostEndpoint(host: login, user: "ubuntu"))
    let after = try #require(edit.text(Array(text.utf8), loaded))
    #expect(isAdded && load(after, environment).spec?.controlPlane.last == edit.nodes.first)
    return String(decoding: after, as: UTF8.self)
  }

  @Test(arguments: ["\n", "\r\n"]) func `A node is written below the hosts, and the rest stays`(_ end: String) throws {
    let rest = "\n  # how\n  transport: {plugin: ssh}\n"
    let wanted = head + hosts + "  controlPlane:\n    - \(entry)\n" + rest
    #expect(try edited((head + hosts + rest).replacing("\n", with: end)) == wanted.replacing("\n", with: end))
  }

  @Test func `A node is added to a list that is there, in its style`() throws {
    let first = "{name: cp0, address: 10.0.0.20}"
    for (before, after) in [
      (":\n  - \(first)\n", ":\n  - \(first)\n  - \(entry)\n"),
      (": [\(first)] # ours\n", ": [\(first), \(entry)] # ours\n"),
      (": []\n", ": [\(entry)]\n"),
    ] {
      #expect(try edited(head + "  controlPlane" + before + hosts) == head + "  controlPlane" + after + hosts)
    }
  }

  @Test func `A node that is logged in to by name gets its own address, and a name that is free`() throws {
    let text = try edited(head + hosts, name: "infra0", at: "cp.example.com")
    #expect(text.hasSuffix("- {name: cp0, address: 'fd00::21', ssh: {host: cp.example.com, user: ubuntu}}\n"))
  }

  @Test func `An environment with hosts of its own has nodes of its own`() throws {
    let test = "environments:\n  test:\n    replace: [hosts]\n    hosts: [{name: test0, address: 10.1.0.6}]\n"
    let text = try edited(head + hosts + test, environment: "test")
    #expect(load(Array(text.utf8), nil).spec?.controlPlane == [])

    let inSpec = try edited(head + hosts + test)
    #expect(load(Array(inSpec.utf8), "test").spec?.controlPlane == [])
    let inBoth = try edited(inSpec, name: "test-cp", at: "10.1.0.21", environment: "test")
    #expect(load(Array(inBoth.utf8), "test").spec?.controlPlane.map(\.name) == ["test-cp"])
    #expect(load(Array(inBoth.utf8), nil).spec?.controlPlane.map(\.name) == ["master-1"])
  }
}

import QuorateConfiguration
import QuoratePlan
import Testing

@Suite struct HostListEditTests {
  private let text = """
    # Ours.
    apiVersion: quorate/v1
    kind: EtcdCluster
    metadata: {name: prod}
    spec:
      kubernetesVersion: v1.20.2
      hosts:
        # The first rack.
        - {name: infra0, address: 10.0.0.6}
        - name: infra1   # a block
          address: 10.0.0.7

          ssh: {user: core}
        # The second rack.
        - {name: infra2,
           address: 10.0.0.8}

      # What follows.
      transport: {plugin: local}
      serviceManager: {plugin: systemd-kubelet}
      manifestWriter: {plugin: static-pod}

    """

  private func edited(_ text: String, _ changes: [HostListEdit.Change]) throws -> (text: String, hosts: [String]) {
    let bytes = Array(text.utf8)
    let loaded = KnownPlugins.loader.load(file: "cluster.yaml", bytes: bytes)
    try #require(loaded.spec != nil, "\(loaded.findings)")
    let after = try HostListEdit(bytes, loaded).text(with: changes)
    let spec = KnownPlugins.loader.load(file: "cluster.yaml", bytes: after).spec
    return (String(decoding: after, as: UTF8.self), (spec?.hosts ?? []).map(\.name))
  }

  @Test func `A host is added after the last one, with the list's indentation`() throws {
    let five = try edited(
      text,
      [
        .add(name: "infra3", entry: "{name: infra3, address: \"10.0.0.9\"}"),
        .add(name: "infra4", entry: "{name: infra4, address: \"10.0.0.10\"}"),
      ])
    #expect(five.hosts == ["infra0", "infra1", "infra2", "infra3", "infra4"])
    #expect(
      five.text
        == text.replacing(
          "       address: 10.0.0.8}\n",
          with: """
                   address: 10.0.0.8}
                - {name: infra3, address: "10.0.0.9"}
                - {name: infra4, address: "10.0.0.10"}

            """))
  }

  @Test func `A host is removed with all of its lines and no others`() throws {
    let two = try edited(text, [.remove(name: "infra1"), .remove(name: "infra2")])
    #expect(two.hosts == ["infra0"])
    #expect(two.text.contains("# The second rack.\n") && two.text.contains("# What follows.\n"))
    #expect(!two.text.contains("core") && !two.text.contains("10.0.0.8"))
  }

  @Test func `A host replaces another one`() throws {
    let other = try edited(
      text, [.replace(name: "infra0", by: "infra9", entry: "{name: infra9, address: \"10.0.0.9\"}")])
    #expect(other.hosts == ["infra9", "infra1", "infra2"])
    #expect(
      other.text.contains("    # The first rack.\n    - {name: infra9, address: \"10.0.0.9\"}\n    - name: infra1"))
  }

  @Test func `A list on one line is not changed`() throws {
    let bytes = Array(
      """
      apiVersion: quorate/v1
      kind: EtcdCluster
      metadata: {name: prod}
      spec:
        kubernetesVersion: v1.20.2
        hosts: [{name: a, address: 10.0.0.1}]
        transport: {plugin: local}
        serviceManager: {plugin: systemd-kubelet}
        manifestWriter: {plugin: static-pod}
      """.utf8)
    let loaded = KnownPlugins.loader.load(file: "cluster.yaml", bytes: bytes)
    try #require(loaded.spec != nil, "\(loaded.findings)")
    #expect(throws: HostListEdit.Refusal.self) { try HostListEdit(bytes, loaded) }
  }
}

import QuorateConfiguration
import QuoratePlan
import QuorateTesting
import Testing

/// Inventories mean the same here as to the programs that they were written for.
@Suite struct ImportedAsMeantTests {
  private func ansible(_ text: String, file: String = "hosts.ini", group: String? = nil) -> Inventory {
    AnsibleInventory.read(
      file: file, bytes: Array(text.utf8), group: group, surroundings: InventoryFixtures.surroundings)
  }

  /// Surroundings in which a program is installed.
  private func surroundings(
    _ answer: @escaping @Sendable ([String]) -> ProgramAnswer?
  ) -> InventorySurroundings {
    var surroundings = InventoryFixtures.surroundings
    surroundings.answer = answer
    return surroundings
  }

  // MARK: Ansible

  @Test func `Ansible interprets its inventory, and the file gives the places`() {
    let text = "[etcd]\ninfra0 x=1\n[etcd:vars]\nansible_password=hunter2\n"
    let surroundings = surroundings { words in
      #expect(words == ["ansible-inventory", "--list", "-i", "/srv/clusters/hosts.ini"])
      return ProgramAnswer(
        isSuccess: true,
        output: Array(
          #"{"_meta": {"hostvars": {"infra0": {"ansible_host": "10.0.0.6", "ansible_user": "core", "ansible_password": "y"}}}, "etcd": {"hosts": ["infra0"]}}"#
            .utf8))
    }
    let inventory = AnsibleInventory.read(
      file: "hosts.ini", bytes: Array(text.utf8), group: nil, surroundings: surroundings)
    #expect(InventoryFixtures.text(inventory) == "infra0 10.0.0.6 user=core\n")
    #expect(
      ConfigurationTests.text(inventory.findings).hasPrefix("hosts.ini:4:1: warning: `ansible_password` is left out"))
  }

  @Test func `An inventory that Ansible refuses is read here, and Ansible's reason is shown`() {
    let surroundings = surroundings { _ in ProgramAnswer(isSuccess: false, output: [], complaint: "ERROR! no secret") }
    let inventory = AnsibleInventory.read(
      file: "hosts.ini", bytes: Array("[etcd]\na ansible_host=10.0.0.6\n".utf8), group: nil, surroundings: surroundings)
    #expect(InventoryFixtures.text(inventory) == "a 10.0.0.6\n")
    #expect(inventory.findings.map(\.code) == ["config.init.ansible.refused"])
    #expect(inventory.findings.first?.why == "ERROR! no secret")
  }

  @Test func `A folder of inventories is left to Ansible`() {
    let answer = #"{"_meta": {"hostvars": {"a": {"ansible_host": "10.0.0.6"}}}, "etcd": {"hosts": ["a"]}}"#
    let installed = surroundings { _ in ProgramAnswer(isSuccess: true, output: Array(answer.utf8)) }
    let inventory = AnsibleInventory.read(folder: "inventory", group: nil, surroundings: installed)
    #expect(inventory.map(InventoryFixtures.text) == "a 10.0.0.6\n")
    let without = AnsibleInventory.read(folder: "inventory", group: nil, surroundings: InventoryFixtures.surroundings)
    #expect(without?.hosts.count == nil)
  }

  @Test
  func `If a variable has two names, the one that Ansible prefers counts, and so does the group with higher priority`()
  {
    let inventory = ansible(
      """
      [etcd]
      infra0 ansible_host=10.0.0.1 ansible_ssh_host=10.0.0.6
      infra1#old
      [a:children]
      etcd
      [b:children]
      etcd
      [a:vars]
      ansible_group_priority=10
      ansible_user=first
      [b:vars]
      ansible_user=second
      [etcd:vars]
      x=y
      [z]
      infra1 ansible_host=10.0.0.7
      """)
    #expect(
      InventoryFixtures.text(inventory) == "infra0 10.0.0.6 user=first\ninfra1 10.0.0.7 user=first\n",
      "\(text(inventory.findings))")
  }

  @Test func `Merge keys, a login name before a host, and a comment after the first key are read`() {
    let yaml = """
      all: # everything
        vars: {common: &v {ansible_user: core}}
        children:
          etcd:
            hosts:
              a: {<<: *v, ansible_host: 10.0.0.6}
              b: {<<: [*v], ansible_host: 10.0.0.7, ansible_user: other}
      """
    #expect(
      InventoryFixtures.text(ansible(yaml, file: "hosts")) == "a 10.0.0.6 user=core\nb 10.0.0.7 user=other\n",
      "\(text(ansible(yaml, file: "hosts").findings))")
    let inventory = ansible("[etcd]\nubuntu@10.0.0.6\n")
    #expect(inventory.hosts.map(\.user) == ["ubuntu"] && inventory.hosts.map(\.address) == ["10.0.0.6"])
  }

  @Test func `2,500 workers next to three etcd hosts cause no trouble`() {
    let inventory = ansible(
      "[workers]\nw[0001:2500]\n[etcd]\ne[0:2]\n[x]\ne0 ip=10.0.0.6\ne1 ip=10.0.0.7\ne2 ip=10.0.0.8\n")
    #expect(inventory.hosts.map(\.name) == ["e0", "e1", "e2"], "\(text(inventory.findings))")
  }

  @Test func `An inventory from a plugin or a program is said to need Ansible`() {
    let plugin = ansible("plugin: amazon.aws.aws_ec2\nregions: [eu-central-1]\n", file: "aws_ec2.yml")
    #expect(plugin.findings.map(\.code) == ["config.init.ansible.plugin"])
    #expect(
      ansible("#!/usr/bin/env python3\nprint()\n", file: "hosts").findings.map(\.code) == ["config.init.ansible.plugin"]
    )
  }

  @Test func `ansible-inventory's answer for 500 hosts with hundreds of variables each is read`() {
    let variables = (0..<(EveryTest.isAsked ? 500 : 100)).map { "\"v\($0)\": \($0)" }.joined(separator: ",")
    let hosts = (0..<500).map { "\"h\($0)\": {\"ansible_host\": \"10.0.\($0 / 250).\($0 % 250 + 1)\", \(variables)}" }
    let names = (0..<500).map { "\"h\($0)\"" }.joined(separator: ",")
    let inventory = ansible(
      "{\"_meta\": {\"hostvars\": {\(hosts.joined(separator: ",\n"))}}, \"all\": {\"hosts\": [\(names)]}, "
        + "\"etcd\": {\"hosts\": [\"h0\", \"h1\", \"h2\"]}}", file: "all.json")
    #expect(inventory.hosts.map(\.address) == ["10.0.0.1", "10.0.0.2", "10.0.0.3"], "\(text(inventory.findings))")
  }

  @Test func `Too many hosts cause one error, about the inventory`() {
    let wide = ansible("[etcd]\n" + (0..<5001).map { "h\($0) ansible_host=10.0.0.1\n" }.joined())
    #expect(wide.findings.map(\.code) == ["config.init.many-hosts"])
    #expect(wide.findings.first?.position?.file == "hosts.ini")
    let ips = (0..<15_001).map { "\"10.\($0 / 65536).\($0 / 256 % 256).\($0 % 256)\"" }.joined(separator: ",\n")
    let terraform = TerraformInventory.read(
      file: "output.json", bytes: Array("{\"ips\": {\"value\": [\(ips)]}}".utf8), output: nil,
      surroundings: InventoryFixtures.surroundings)
    #expect(terraform.findings.map(\.code) == ["config.init.many-hosts"])
    #expect(terraform.findings.first?.position?.file == "output.json")
  }

  // MARK: What is written

  @Test func `A version without its patch release is reported, not guessed`() throws {
    let inventory = ansible("[etcd]\na ansible_host=10.0.0.6 kube_version=\"1.31\"\n")
    #expect(text(inventory.findings).contains("`kube_version` is `1.31`, which names no patch release; it is left out"))
    let written = StarterConfiguration(inventory: inventory).make(checkedBy: KnownPlugins.loader).text
    #expect(written?.contains("\n  # kubernetesVersion: ") == true)
    let named = StarterConfiguration(hosts: ["infra0=10.0.0.6"]).make(checkedBy: KnownPlugins.loader).text
    let spec = try #require(named.flatMap { load($0).spec })
    #expect(spec.kubernetesVersion == nil)
  }

  @Test func `A private key's path keeps its meaning if the configuration is written elsewhere`() {
    let inventory = ansible("[etcd]\na ansible_host=10.0.0.6 ansible_ssh_private_key_file=keys/id\n")
    #expect(inventory.written(to: "cluster.yaml", from: "/srv/clusters").hosts.first?.identityFile == "keys/id")
    #expect(
      inventory.written(to: "out/c.yaml", from: "/srv/clusters").hosts.first?.identityFile == "/srv/clusters/keys/id")
  }

  @Test func `A login name and port in an address are used for the login`() throws {
    let starter = StarterConfiguration(hosts: [
      "infra0=ubuntu@10.0.0.6:2222", "infra1=10.0.0.7:2222", "Infra_2=10.0.0.8",
    ])
    let outcome = starter.make(checkedBy: KnownPlugins.loader)
    let spec = try #require(outcome.text.flatMap { load($0).spec }, "\(text(outcome.findings))")
    #expect(spec.hosts.map(\.endpoint.port) == [2222, 2222, 22])
    #expect(spec.hosts.map(\.endpoint.user) == ["ubuntu", nil, nil])
    #expect(spec.hosts.map(\.name) == ["infra0", "infra1", "Infra_2"])
    #expect(spec.hosts.map(\.ports.client) == [2379, 2379, 2379])
  }
}

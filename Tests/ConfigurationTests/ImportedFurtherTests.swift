import QuorateConfiguration
import QuoratePlan
import Testing

/// Less simple things that people have in ssh_config, Terraform's output and kubeadm's files.
@Suite struct ImportedFurtherTests {
  private func ssh(
    _ text: String, _ patterns: String, _ surroundings: InventorySurroundings = InventoryFixtures.surroundings
  ) -> Inventory {
    SSHConfigInventory.read(
      file: "config", bytes: Array(text.utf8), patterns: patterns, surroundings: surroundings)
  }

  private func terraform(_ text: String, output: String? = nil) -> Inventory {
    TerraformInventory.read(
      file: "output.json", bytes: Array(text.utf8), output: output, surroundings: InventoryFixtures.surroundings)
  }

  // MARK: ssh_config

  @Test func `A jump host is reached through its own jump hosts, with its own key`() {
    let inventory = ssh(
      """
      Host etcd0
        HostName 10.0.0.6
        ProxyJump b1
        IdentityFile ${HOME}/.ssh/a
      Host b1
        HostName 10.1.0.1
        ProxyJump b0
        IdentityFile %d/.ssh/b
      """, "etcd*")
    #expect(inventory.hosts.map(\.jump) == [["b0", "10.1.0.1"]], "\(text(inventory.findings))")
    #expect(inventory.hosts.first?.identityFile == "~/.ssh/a")
    #expect(inventory.hosts.first?.jumpIdentityFiles == ["10.1.0.1": "~/.ssh/b"])
    var loader = KnownPlugins.loader
    let hop = SchemaObject([
      SchemaKey("host", .string(form: TextForm.text), required: true, "Where."),
      SchemaKey("identityFile", .string(form: TextForm.path), "Its key."),
    ])
    loader.plugins =
      loader.plugins.filter { $0.id != "ssh" } + [
        PluginDescriptor(
          id: "ssh", kind: .transport, version: "1.0.0", summary: "Over SSH.",
          settings: SchemaObject([
            SchemaKey("become", .oneOf(["none", "sudo"]), "How."),
            SchemaKey("identityFile", .string(form: TextForm.path), "The key."),
            SchemaKey("jump", .list(of: .anyOf([.string(form: TextForm.text), .object(hop)])), "The way."),
          ]))
      ]
    let written = StarterConfiguration(inventory: inventory).make(checkedBy: loader)
    #expect(
      written.text?.contains("jump: [b0, {host: 10.1.0.1, identityFile: ~/.ssh/b}]") == true,
      "\(text(written.findings))")
  }

  @Test func `A jump host may be written as a URL`() {
    let inventory = ssh("Host etcd0\n  HostName 10.0.0.6\n  ProxyJump ssh://ops@10.1.0.1:2222\n", "etcd0")
    #expect(inventory.hosts.map(\.jump) == [["ops@10.1.0.1:2222"]])
  }

  @Test func `The first of ProxyJump and ProxyCommand counts`() {
    let inventory = ssh("Host etcd0\n  HostName 10.0.0.6\n  ProxyCommand none\nHost *\n  ProxyJump b9\n", "etcd0")
    #expect(inventory.hosts.map(\.jump) == [[]])
    #expect(inventory.findings.isEmpty)
  }

  @Test func `Two names for one machine are one host`() {
    let inventory = ssh("Host k8s-master k8s-master-1\n  HostName 10.1.1.2\n", "k8s-master*")
    #expect(InventoryFixtures.text(inventory) == "k8s-master 10.1.1.2\n")
    #expect(inventory.findings.map(\.code) == ["config.init.ssh-config.same-host"])
  }

  @Test func `Both kinds of quotes and a backslash keep a path together, and case matters`() {
    let inventory = ssh(
      "Host a\n  HostName 10.0.0.6\n  IdentityFile '~/my key'\nHost A\n  HostName 10.0.0.7\nHost b\n"
        + "  HostName 10.0.0.8\n  IdentityFile ~/my\\ key\n", "a b")
    #expect(InventoryFixtures.text(inventory) == "a 10.0.0.6 key=~/my key\nb 10.0.0.8 key=~/my key\n")
  }

  @Test func `OpenSSH's own client is asked for a host's options, including Match`() {
    var surroundings = InventoryFixtures.surroundings
    surroundings.answer = { words in
      guard words.prefix(3) == ["ssh", "-G", "-F"], words.last == "etcd0" else { return nil }
      let usual = "user op\nhostname etcd0\nport 22\nidentityfile ~/.ssh/id_rsa\n"
      let own = "user core\nhostname 10.0.0.6\nport 2222\nidentityfile ~/.ssh/id_rsa\n"
      return ProgramAnswer(isSuccess: true, output: Array((words[3] == "/dev/null" ? usual : own).utf8))
    }
    let inventory = ssh(
      "Host etcd0\n  HostName 10.0.0.6\nMatch exec \"true\"\n  User core\n  Port 2222\n", "etcd0", surroundings)
    #expect(InventoryFixtures.text(inventory) == "etcd0 10.0.0.6 ssh=:2222 user=core\n")
    #expect(inventory.findings.isEmpty, "\(text(inventory.findings))")
  }

  @Test func `ssh is asked about the file in HOME, even if that is not the account's home`() {
    var surroundings = InventoryFixtures.surroundings
    surroundings.answer = { words in
      let name = words.contains("/home/op/.ssh/config") ? "10.0.0.6" : "etcd0"
      return ProgramAnswer(isSuccess: true, output: Array("hostname \(name)\n".utf8))
    }
    let inventory = SSHConfigInventory.read(
      file: "/home/op/.ssh/config", bytes: Array("Host etcd0\n  HostName 10.0.0.6\n".utf8), patterns: "etcd0",
      surroundings: surroundings)
    #expect(InventoryFixtures.text(inventory) == "etcd0 10.0.0.6\n")
  }

  // MARK: Terraform

  @Test func `A machine's private address is for the member, and its public one for the login`() {
    let hetzner = """
      {"values": {"root_module": {"resources": [{"mode": "managed", "type": "hcloud_server", "name": "etcd", "index": 0,
       "values": {"name": "etcd0", "ipv4_address": "203.0.113.6", "network": [{"ip": "10.0.0.6", "alias_ips": []}]}}]}}}
      """
    #expect(InventoryFixtures.text(terraform(hetzner)) == "etcd0 10.0.0.6 ssh=203.0.113.6:22\n")
    let publicOnly = hetzner.replacing(#""network": [{"ip": "10.0.0.6", "alias_ips": []}]"#, with: #""id": "1""#)
    #expect(terraform(publicOnly).findings.map(\.code) == ["config.init.terraform.public-address"])
  }

  @Test(arguments: [
    #""network_interface": [{"network_ip": "10.0.0.6", "access_config": []}]"#,
    #""network_interface": [{"addresses": ["10.0.0.6"], "mac": "52:54:00:00:00:01"}]"#,
    #""ipv4_addresses": [["127.0.0.1"], ["10.0.0.6"]], "gateway": "10.0.0.1""#,
    #""initialization": [{"ip_config": [{"ipv4": [{"address": "10.0.0.6/24", "gateway": "10.0.0.1"}]}]}]"#,
    #""private_ipv4": "10.0.0.6""#, #""ipv4": "10.0.0.6""#,
  ]) func `A machine's address is found where its provider writes it`(_ values: String) {
    let inventory = terraform(
      #"{"version": 4, "resources": [{"mode": "managed", "type": "vm", "name": "etcd", "instances": [{"attributes": {"#
        + values + "}}]}]}")
    #expect(InventoryFixtures.text(inventory) == "etcd0 10.0.0.6\n", "\(text(inventory.findings))")
  }

  @Test func `Resources with the same name in two modules are two groups, and the user is asked`() {
    func module(_ name: String, _ address: String) -> String {
      #"{"address": "module.\#(name)[0]", "resources": [{"mode": "managed", "type": "aws_instance", "name": "this", "#
        + #""values": {"private_ip": "\#(address)"}}]}"#
    }
    let state =
      #"{"values": {"root_module": {"child_modules": ["# + module("workers", "10.0.1.6") + ", "
      + module("etcd", "10.0.0.6") + "]}}}"
    #expect(
      text(terraform(state).findings).contains(
        "`module.workers.aws_instance.this` (1), `module.etcd.aws_instance.this` (1)"))
    #expect(InventoryFixtures.text(terraform(state, output: "module.etcd.aws_instance.this")) == "this0 10.0.0.6\n")
  }

  @Test func `A single output's value, nested lists and machines with the same name are read`() {
    #expect(
      InventoryFixtures.text(terraform(#"["10.0.0.6", "10.0.0.7", "10.0.0.8"]"#))
        == "infra0 10.0.0.6\ninfra1 10.0.0.7\ninfra2 10.0.0.8\n")
    #expect(InventoryFixtures.text(terraform(#"{"a": "10.0.0.6", "b": "10.0.0.7"}"#)) == "a 10.0.0.6\nb 10.0.0.7\n")
    #expect(
      InventoryFixtures.text(terraform(#"{"ips": {"value": [["10.0.0.6"], ["10.0.0.7"]]}}"#))
        == "infra0 10.0.0.6\ninfra1 10.0.0.7\n")
    let tagged = (6...8).map { #"{"private_ip": "10.0.0.\#($0)", "tags": {"Name": "etcd"}}"# }.joined(separator: ", ")
    #expect(terraform(#"{"vms": {"value": [\#(tagged)]}}"#).hosts.map(\.name) == ["etcd0", "etcd1", "etcd2"])
  }

  // MARK: kubeadm

  private func kubeadm(_ arguments: String) -> Inventory {
    let file = """
      apiVersion: kubeadm.k8s.io/v1beta3
      kind: ClusterConfiguration
      etcd:
        local:
          extraArgs:
            name: Master_0
      \(arguments.split(separator: "\n").map { "      " + $0 }.joined(separator: "\n"))
      """
    return KubeadmInventory.read(
      [KubeadmInventory.File(name: "k.yaml", bytes: Array(file.utf8))], surroundings: InventoryFixtures.surroundings)
  }

  @Test func `Settings that a member would lose are reported with their line`() {
    let inventory = kubeadm(
      """
      listen-peer-urls: https://10.0.0.6:2380
      listen-client-urls: https://10.0.0.6:2379,https://192.0.2.6:2379
      listen-metrics-urls: http://0.0.0.0:2381
      initial-cluster-token: theirs
      """)
    #expect(inventory.findings.map { $0.position?.line } == [8, 9, 10], "\(text(inventory.findings))")
    #expect(text(inventory.findings).contains("without `https://192.0.2.6:2379`"))
  }

  @Test func `A member named by its host in kubeadm's file is resolved, and keeps its name`() {
    let inventory = kubeadm("listen-peer-urls: https://etcd0.example.com:2380")
    #expect(inventory.hosts.map(\.address) == ["10.0.0.6"], "\(text(inventory.findings))")
    #expect(inventory.hosts.map(\.name) == ["Master_0"])
  }
}

@Suite struct ManyHostsTests {
  private let base = document()

  @Test func `Hosts in an environment are said to be added, and can replace the others`() throws {
    let hosts = "[{name: lab0, address: 10.1.0.6}, {name: lab1, address: 10.1.0.7}, {name: lab2, address: 10.1.0.8}]"
    let added = load(base + "environments:\n  lab:\n    hosts: \(hosts)\n", environment: "lab")
    #expect(added.findings.map(\.code) == ["config.hosts.even"])
    #expect(added.findings.first?.why == "the environment `lab` adds 3 hosts to the 3 of `spec.hosts`")
    let two = hosts.replacing(", {name: lab2, address: 10.1.0.8}", with: "")
    let odd = load(base + "environments:\n  lab:\n    hosts: \(two)\n", environment: "lab")
    #expect(odd.spec?.hosts.count == 5 && odd.findings.map(\.code) == ["config.hosts.added"])
    let alone = load(base + "environments:\n  lab:\n    replace: [hosts]\n    hosts: \(hosts)\n", environment: "lab")
    #expect(alone.spec?.hosts.map(\.name) == ["lab0", "lab1", "lab2"], "\(text(alone.findings))")
    #expect(alone.findings.isEmpty)
  }

  @Test func `Members with their own addresses share their machine's loopback address`() {
    let hosts = (6...8).map {
      "- {name: m\($0), address: 10.0.0.\($0), root: /srv/m\($0), ssh: {host: big.example.com}}"
    }
    let findings = load(document(hosts: hosts.joined(separator: "\n"))).findings
    #expect(Set(findings.map(\.code)) == ["config.hosts.port-conflict"])
    #expect(text(findings).contains("both are on one machine"))
  }
}

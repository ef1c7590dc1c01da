import QuorateConfiguration
import QuoratePlan
import Testing

/// Differences from Ansible's own reading that were found and fixed, by comparison with a real `ansible-inventory` of
/// versions 2.14 and 2.19.
@Suite struct AnsibleMeaningTests {
  private func read(
    _ text: String, file: String = "hosts.ini", group: String? = nil, answer: ProgramAnswer? = nil
  ) -> Inventory {
    var surroundings = InventoryFixtures.surroundings
    surroundings.answer = { _ in answer }
    return AnsibleInventory.read(file: file, bytes: Array(text.utf8), group: group, surroundings: surroundings)
  }

  /// What Ansible prints if it accepts an inventory.
  private func answer(_ json: String) -> ProgramAnswer { ProgramAnswer(isSuccess: true, output: Array(json.utf8)) }

  /// What Ansible prints if it does not: no hosts, and its reasons.
  private func refusal(_ lines: String...) -> ProgramAnswer {
    var answer = ProgramAnswer(isSuccess: true, output: Array("{\"_meta\": {\"hostvars\": {}}}".utf8))
    answer.complaints = lines
    answer.complaint = lines.last ?? ""
    return answer
  }

  @Test func `A group without hosts is still chosen, although Ansible's answer lacks it`() {
    let inventory = read(
      "[etcd]\n\n[web]\nw1 ansible_host=10.0.0.6\n",
      answer: answer(
        #"{"_meta": {"hostvars": {"w1": {"ansible_host": "10.0.0.6"}}}, "web": {"hosts": ["w1"]}}"#))
    #expect(inventory.hosts.count == 0)
    #expect(text(inventory.findings).hasPrefix("hosts.ini:1:1: error: the group `etcd` has no hosts"))
  }

  @Test func `An address that is a template is reported as one, not as a name that does not resolve`() {
    let inventory = read("[etcd]\netcd1 n=6\netcd2 n=7\n[etcd:vars]\nansible_host=10.0.0.{{ n }}\n")
    #expect(
      text(inventory.findings.filter { $0.severity == .error }) == """
        hosts.ini:5:1: error: the address of `etcd1` is a template in `ansible_host`  [config.init.ansible.template]
          why: only Ansible can evaluate it
          fix: write the address itself; `ansible -i hosts.ini etcd1 -m debug -a var=ansible_host` prints it

        """)
    // The address is known here. Only the way to log in is not.
    let known = read("[etcd]\netcd1 ip=10.0.0.6 ansible_host={{x}}\n")
    #expect(InventoryFixtures.text(known) == "etcd1 10.0.0.6\n")
  }

  @Test func `A space next to the equals sign after a host is one error, and names it`() {
    for line in ["ansible_host = 10.0.0.6", "ansible_host= 10.0.0.6", "ansible_host =10.0.0.6"] {
      let inventory = read("[etcd]\netcd1 \(line) ansible_user=core\n")
      #expect(
        text(inventory.findings) == """
          hosts.ini:2:7: error: there is a space next to the `=` of `ansible_host`  [config.init.ansible.variable]
            why: after a host, Ansible reads each word as a variable
            fix: write `ansible_host=…` without the space

          """)
      #expect(InventoryFixtures.text(inventory) == "etcd1 10.0.0.6 user=core\n")
    }
  }

  @Test func `For an address after a host's name, the error shows the right form`() {
    let findings = text(read("[etcd]\netcd1 10.0.0.6\n").findings)
    #expect(findings.contains("fix: write `ansible_host=10.0.0.6`"), "\(findings)")
    let yaml = read("all:\n  hosts:\n    e1: 10.0.0.6\n", file: "hosts.yml")
    #expect(
      text(yaml.findings) == """
        hosts.yml:3:9: error: the host `e1` has `10.0.0.6`, and not variables  [config.init.ansible.host]
          why: a host's value is a mapping of its variables
          fix: write `e1: {ansible_host: 10.0.0.6}`

        """)
  }

  @Test func `A comment after a group's variable is not part of it, even if Ansible makes it one`() {
    let inventory = "[etcd]\na ansible_host=10.0.0.6\n[etcd:vars]\nansible_user=core # admin\n"
    let asked = answer(
      #"{"_meta": {"hostvars": {"a": {"ansible_host": "10.0.0.6", "ansible_user": "core # admin"}}}, "#
        + #""etcd": {"hosts": ["a"]}}"#)
    for answer in [nil, asked] {
      #expect(InventoryFixtures.text(read(inventory, answer: answer)) == "a 10.0.0.6 user=core\n")
    }
  }

  @Test func `A variable without a value is not set, and is not a template`() {
    let inventory = read(
      "all:\n  hosts:\n    a:\n      ansible_host: 10.0.0.6\n      ansible_user: ~\n      ansible_port:\n",
      file: "hosts.yml")
    #expect(InventoryFixtures.text(inventory) == "a 10.0.0.6\n")
    #expect(inventory.findings.isEmpty, "\(text(inventory.findings))")
  }

  @Test(arguments: [
    ("-J bastion", ["bastion"]), ("-o ProxyJump=\"ops@10.9.9.9:2222\"", ["ops@10.9.9.9:2222"]),
    ("-o ProxyCommand=\"ssh -W %h:%p -q ops@10.9.9.9\"", ["ops@10.9.9.9"]),
    ("-o ProxyCommand=\"ssh -q -p 2222 -l ops -W %h:%p 10.9.9.9\"", ["ops@10.9.9.9:2222"]),
    ("-oControlMaster=auto -C -J a,b", ["a", "b"]),
  ]) func `A jump host is imported from every form that people write for OpenSSH`(
    _ arguments: String, _ jump: [String]
  ) {
    for name in ["ansible_ssh_common_args", "ansible_ssh_extra_args", "ansible_ssh_args"] {
      let inventory = read("[etcd]\na ansible_host=10.0.0.6\n[etcd:vars]\n\(name)='\(arguments)'\n")
      #expect(inventory.hosts.map(\.jump) == [jump])
      #expect(inventory.findings.isEmpty, "\(text(inventory.findings))")
    }
  }

  @Test func `Other options next to a jump host are reported, and its key is kept`() {
    let inventory = read(
      "[etcd]\na ansible_host=10.0.0.6\n[etcd:vars]\nansible_ssh_common_args=-o StrictHostKeyChecking=no "
        + "-o ProxyCommand=\"ssh -i ~/.ssh/b -W %h:%p b\"\n")
    #expect(inventory.hosts.map(\.jumpIdentityFiles) == [["b": "~/.ssh/b"]])
    let told = "`-o StrictHostKeyChecking=no` in `ansible_ssh_common_args` is left out"
    #expect(text(inventory.findings).contains(told), "\(text(inventory.findings))")
    let netcat = read("[etcd]\na ansible_host=10.0.0.6 ansible_ssh_common_args='-o ProxyCommand=\"nc b %p\"'\n")
    #expect(netcat.hosts.map(\.jump) == [[]])
    #expect(text(netcat.findings).contains("warning: `ansible_ssh_common_args` is left out"))
  }

  @Test func `Ansible's reason for a complaint is reported only if the file seems right here`() {
    let host = "e1 ansible_host=10.0.0.6\n"
    let old = refusal(
      "[WARNING]:  * Failed to parse /srv/hosts.ini with yaml", "plugin: YAML inventory has invalid structure",
      "[WARNING]:  * Failed to parse /srv/hosts.ini with", "ini plugin: /srv/hosts.ini:3: Section [web:vars]",
      "not valid for undefined group: web", "[WARNING]: Unable to parse /srv/hosts.ini as an inventory source",
      "[WARNING]: No inventory was parsed, only implicit localhost is available")
    let new = refusal(
      "[WARNING]: Failed to parse inventory with 'ini' plugin: Failed to parse inventory: Section [web:vars] is odd.",
      "Failed to parse inventory with 'ini' plugin.", "<<< caused by >>>",
      "[WARNING]: No inventory was parsed, only implicit localhost is available")
    let reasons = [old, new].map { read("[etcd]\n\(host)[web:vars]\nx=1\n", answer: $0).findings.map(\.why) }
    #expect(
      reasons == [
        ["/srv/hosts.ini:3: Section [web:vars] not valid for undefined group: web"], ["Section [web:vars] is odd."],
      ])
    let wrong = read("[etcd:children]\nmasters\n[master]\n\(host)", answer: old)
    #expect(wrong.findings.first?.what == "the group `masters` is not in the inventory")
  }

  @Test func `If Ansible lacks a vault's password, the error says how to provide it`() {
    let locked = ProgramAnswer(
      isSuccess: false, output: [], complaint: "[ERROR]: Attempting to decrypt but no vault secrets found.")
    let inventory = read("[etcd]\na ansible_host=10.0.0.6\n", answer: locked)
    #expect(inventory.findings.first?.fix.contains("`export ANSIBLE_VAULT_PASSWORD_FILE=FILE`") == true)
  }

  @Test func `Hosts that are lost because a group is written twice are reported`() {
    let inventory = read(
      "etcd:\n  hosts: {a: {ansible_host: 10.0.0.6}}\netcd:\n  hosts: {b: {ansible_host: 10.0.0.7}}\n",
      file: "hosts.yml",
      answer: answer(#"{"_meta": {"hostvars": {"b": {"ansible_host": "10.0.0.7"}}}, "etcd": {"hosts": ["b"]}}"#))
    #expect(text(inventory.findings).hasPrefix("hosts.yml:3:1: warning: `etcd` is written twice in one mapping"))
  }

  @Test func `An inventory in TOML, or for a plugin that Ansible refuses, is reported as one`() {
    let toml = read("[etcd.hosts.e1]\nansible_host = \"10.0.0.6\"\n", file: "hosts.toml")
    #expect(toml.findings.map(\.what) == ["the inventory is written in TOML"])
    let plugin = read(
      "plugin: acme\n", file: "hosts.yml",
      answer: refusal("[WARNING]: Failed to parse hosts.yml with yaml plugin: no acme"))
    #expect(plugin.findings.map(\.why) == ["only Ansible can read that, and it says: no acme"])
  }

  @Test func `A password in a group's files is reported once, not for each of its hosts`() {
    let hosts = (1...3).map { #""e\#($0)": {"ansible_host": "10.0.0.\#($0)", "ansible_become_password": "x"}"# }
    let inventory = read(
      "[etcd]\ne1\ne2\ne3\n",
      answer: answer(
        #"{"_meta": {"hostvars": {\#(hosts.joined(separator: ", "))}}, "etcd": {"hosts": ["e1", "e2", "e3"]}}"#))
    #expect(inventory.hosts.count == 3)
    #expect(inventory.findings.map(\.what) == ["`ansible_become_password` is left out"])
  }
}

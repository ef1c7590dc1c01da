import Foundation
import Testing

extension OnTheLab {
  /// Taking over clusters that were made in other ways, and the differences on their hosts.
  @Suite struct Adoption {
    private static let logins = Lab.hosts.map { "ubuntu@\($0.address)" }

    private func adopt(_ someone: Operator, _ logins: [String] = Adoption.logins) async throws -> Program.Ending {
      let arguments =
        ["adopt"] + logins + [
          "--name", "prod", "--identity-file", Lab.cache + "/id_ed25519", "--with", "agent=false", "--with",
          "knownHosts=\(Lab.folder)/known_hosts",
        ]
      return try await someone.start(arguments).ended()
    }

    /// A client that writes to the members, with a client certificate of the first host.
    ///
    /// - Parameters:
    ///   - authority: The path of the CA's certificate there.
    ///   - pair: The path of the certificate and key there, without `.crt` and `.key`.
    private func writing(
      _ someone: Operator, _ authority: String, _ pair: String, _ suffixes: [String] = [".crt", ".key"]
    ) async throws -> Traffic {
      let paths = [authority] + suffixes.map { pair + $0 }
      for (name, path) in zip(["ca", "crt", "key"], paths) {
        try someone.write(try await Lab.hosts[0].read(path), to: "client." + name, mode: 0o600)
      }
      // The client has its own environment, and the lab's command must know which lab it is for.
      let lab =
        ["env"]
        + ProcessInfo.processInfo.environment.filter { $0.key.hasPrefix("QUORATE_LAB_") }.map {
          "\($0.key)=\($0.value)"
        }
      let files = ["ca", "crt", "key"].map { someone.folder.appending(path: "client." + $0).path }
      let traffic = try Traffic(
        Traffic.Access(
          prefix: lab + [Lab.verb("run")], endpoints: Lab.hosts.map { "https://\($0.address):2379" },
          authority: files[0],
          certificate: files[1], key: files[2]), in: someone.folder)
      try #require(await traffic.begun())
      return traffic
    }

    private func blank() async throws -> Operator {
      let someone = try await Lab.blank()
      try FileManager.default.removeItem(at: someone.folder.appending(path: "cluster.yaml"))
      return someone
    }

    @Test(.long) func `A cluster made by the guide is adopted, and repaired one member at a time under load`()
      async throws
    {
      let someone = try await blank()
      try await Lab.call("guide")
      // The host with the CA's key comes first, whatever the hosts are called.
      let adopt = try await adopt(someone, Self.logins.reversed())
      #expect(adopt.status == 0, "\(adopt.everything)")
      let text = try someone.read("cluster.yaml")
      for line in [
        "kubernetesVersion: \(Lab.kubernetes)", "- {name: infra0, address: \(Lab.hosts[0].address)",
        "token: etcd-cluster",
        "keyAlgorithm: RSA-2048", "serviceManager: {plugin: systemd-kubelet}",
      ] {
        #expect(text.contains(line), "\(line)\n\(text)")
      }
      #expect(try #require(text.firstRange(of: "infra0")).lowerBound < text.firstRange(of: "infra2")!.lowerBound)
      let twice = try await self.adopt(someone)
      #expect(twice.status == 1 && twice.errorOutput.contains("cluster.yaml exists"), "\(twice.everything)")

      let plan = try await someone.quorate("plan", "--detailed-exit-code")
      #expect(plan.status == 2, "\(plan.everything)")
      var faults = [
        "--initial-cluster-state is new, not existing", "--initial-cluster-token is missing",
        "20-etcd-service-manager.conf  content differs",
      ]
      if Lab.isOldest {
        faults += [
          "common name is host0, not infra1; SAN lacks infra1; SAN has host0, \(Lab.hosts[0].address), which are not wanted",
          "Plan: 12 to add, 18 to change, 6 certificates to issue",
          "the kubelet answers anyone who connects on 127.0.0.1:10250 and 127.0.0.1:10255",
        ]
      }
      for fault in faults { #expect(plan.everything.contains(fault), "\(fault)\n\(plan.everything)") }
      let traffic = try await writing(
        someone, "/etc/kubernetes/pki/etcd/ca.crt", "/etc/kubernetes/pki/etcd/healthcheck-client")
      let apply = try await someone.quorate("apply", "--yes")
      #expect(apply.status == 0, "\(apply.everything)")
      #expect(apply.output.contains("==> Update, one member at a time"))
      try await traffic.expectAllIsWell()
      #expect(try await someone.quorate("health").status == 0)
      let diff = try await someone.quorate("diff")
      #expect(diff.status == 0 && diff.output.contains("No drift"), "\(diff.everything)")
      for host in Lab.hosts {
        try await host.verifyCertificates()
        let key = try await host.shell("test -e /etc/kubernetes/pki/etcd/ca.key && echo there || true")
        #expect(key == (host.name == "host0" ? "there\n" : ""))
      }

      // Changes made by hand are noticed. A stopped pod stays stopped until the next start.
      try await Lab.hosts[1].shell(
        "sed s/snapshot-count=10000/snapshot-count=77/ /etc/kubernetes/manifests/etcd.yaml >/run/e; cp /run/e /etc/kubernetes/manifests/etcd.yaml"
      )
      let changed = try await someone.quorate("diff")
      #expect(changed.status == 2, "\(changed.everything)")
      #expect(changed.output.contains("content differs: --snapshot-count is 77, not 10000"), "\(changed.output)")

      // From here on, it is a cluster like any other.
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      let renew = try await someone.quorate("certs", "renew", "all", "--yes")
      #expect(renew.status == 0 && renew.output.contains("12 certificates issued."), "\(renew.everything)")
      try await Lab.hosts[2].shell("systemctl stop kubelet; pkill -x etcd; rm -rf /etc/kubernetes /var/lib/etcd")
      let replaced = try await someone.quorate("apply", "--yes")
      #expect(replaced.status == 0 && replaced.output.contains("3 members are healthy"), "\(replaced.everything)")
      #expect(try await someone.quorate("certs", "check").status == 0)
    }

    @Test(.long) func `A cluster with etcd's authentication on is adopted, and its missing user is reported once`()
      async throws
    {
      let someone = try await blank()
      try await Lab.call("guide")
      let address = Lab.hosts[0].address
      try await Lab.hosts[0].shell(
        """
        cd /etc/kubernetes/pki/etcd
        export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=https://\(address):2379 ETCDCTL_CACERT=ca.crt
        export ETCDCTL_CERT=healthcheck-client.crt ETCDCTL_KEY=healthcheck-client.key
        etcdctl user add root:secret; etcdctl user grant-role root root; etcdctl auth enable
        """)
      let lacking = try await adopt(someone)
      #expect(lacking.status == 0, "\(lacking.everything)")
      let told = lacking.errorOutput.split(separator: "\n").filter {
        $0.contains("etcd has no user kube-etcd-healthcheck-client")
      }
      #expect(told.count == 1, "\(lacking.everything)")
      let commands = lacking.errorOutput.split(separator: "\n").map { $0.drop { $0 == " " } }.filter {
        $0.hasPrefix("export ETCDCTL") || $0.hasPrefix("etcdctl ")
      }
      try #require(commands.count == 3, "\(lacking.everything)")
      let host = try #require(Lab.hosts.first { lacking.errorOutput.contains("on \($0.address), with the password") })
      try await host.shell(commands.joined(separator: "\n").replacing("--user root ", with: "--user root:secret "))
      try FileManager.default.removeItem(at: someone.folder.appending(path: "cluster.yaml"))
      let adopted = try await adopt(someone)
      #expect(adopted.status == 0 && !adopted.errorOutput.contains("authentication"), "\(adopted.everything)")
      let apply = try await someone.quorate("apply", "--yes")
      #expect(apply.status == 0 && apply.output.contains("3 members are healthy"), "\(apply.everything)")
    }

    @Test(.long)
    func `A cluster with etcd as a systemd unit and its files in other places is taken over with its data`()
      async throws
    {
      let someone = try await blank()
      try await foundUnits()
      let adopt = try await adopt(someone)
      #expect(adopt.status == 0, "\(adopt.everything)")
      let text = try someone.read("cluster.yaml")
      for line in [
        "- name: etcd1", "unit: etcd.service", "authority: /etc/ssl/etcd/ssl/ca.pem",
        "authorityKey: /etc/ssl/etcd/ssl/ca-key.pem", "serviceManager: {plugin: systemd-etcd}", "token: k8s_etcd",
        "heartbeat-interval: 250",
      ] {
        #expect(text.contains(line), "\(line)\n\(text)")
      }
      let plan = try await someone.quorate("plan")
      #expect(plan.status == 0, "\(plan.everything)")
      #expect(plan.output.contains(" from etcd.service"), "\(plan.everything)")
      let ssl = "/etc/ssl/etcd/ssl"
      let traffic = try await writing(someone, ssl + "/ca.pem", ssl + "/member-host0", [".pem", "-key.pem"])
      let apply = try await someone.quorate("apply", "--yes")
      #expect(apply.status == 0, "\(apply.everything)")
      try await traffic.expectAllIsWell()
      for host in Lab.hosts {
        let units = try await host.shell(
          "systemctl is-active quorate-etcd.service; systemctl is-active etcd.service || true; systemctl is-enabled etcd.service || true"
        )
        #expect(units == "active\ninactive\ndisabled\n")
      }
      let value = try await Lab.hosts[2].shell(
        "cd /etc/kubernetes/pki/etcd; ETCDCTL_API=3 etcdctl --endpoints https://\(Lab.hosts[2].address):2379 --cacert ca.crt "
          + "--cert healthcheck-client.crt --key healthcheck-client.key get --print-value-only kept")
      #expect(value == "yes\n")
      #expect(try await someone.quorate("diff").status == 0)
      #expect(try await someone.quorate("health").status == 0)
    }

    @Test(.long)
    func `A cluster with a configuration file and names in its URLs is adopted, and a failed take-over is given back`()
      async throws
    {
      let someone = try await blank()
      try await foundUnits(isPlain: false)
      // Its members have no metrics listener, and now their hosts cannot ask them either.
      for host in Lab.hosts { try await host.shell("rm /usr/bin/curl /usr/bin/openssl") }
      let adopt = try await adopt(someone)
      try #require(adopt.status == 0, "\(adopt.everything)")
      let health = try await someone.quorate("health")
      #expect(health.status == 0, "\(health.everything)")
      let plan = try await someone.quorate("plan")
      #expect(plan.status == 0, "\(plan.everything)")
      #expect(plan.errorOutput.contains("will no longer listen on http://127.0.0.1:2379"), "\(plan.everything)")

      let file = try someone.read("cluster.yaml")
      try someone.write(file.replacing("extraArgs:\n", with: "extraArgs:\n      cipher-suites: NONE\n"), to: "bad.yaml")
      let failed = try await someone.quorate("apply", "--file", "bad.yaml", "--yes")
      #expect(failed.errorOutput.contains("it was rolled back, and runs as before"), "\(failed.everything)")
      #expect(try await units(on: Lab.hosts[0]) == "inactive disabled active enabled")

      let ssl = "/etc/ssl/etcd/ssl"
      let traffic = try await writing(someone, ssl + "/ca.pem", ssl + "/member-host0", [".pem", "-key.pem"])
      let apply = try await someone.quorate("apply", "--yes")
      #expect(apply.status == 0, "\(apply.everything)")
      try await traffic.expectAllIsWell()
      for host in Lab.hosts { #expect(try await units(on: host) == "active enabled inactive disabled") }
      #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
    }

    @Test(.long, arguments: [true, false])
    func `An adopted cluster is restored before its first apply, whether it serves or is down`(_ serves: Bool)
      async throws
    {
      let someone = try await blank()
      try await foundUnits()
      try #require(try await adopt(someone).status == 0)
      let saved = try await someone.quorate("snapshot", "save", "backup.db")
      try #require(saved.status == 0, "\(saved.everything)")
      for host in Lab.hosts where !serves { try await host.shell("systemctl stop etcd.service") }
      let restored = try await someone.quorate("restore", "backup.db", "--cluster", "prod")
      #expect(restored.status == 0, "\(restored.everything)")
      for host in Lab.hosts { #expect(try await units(on: host) == "active enabled inactive disabled") }
      let value = try await Lab.hosts[2].shell(
        "cd /etc/kubernetes/pki/etcd; ETCDCTL_API=3 etcdctl --endpoints https://\(Lab.hosts[2].address):2379 --cacert ca.crt "
          + "--cert healthcheck-client.crt --key healthcheck-client.key get --print-value-only kept")
      #expect(value == "yes\n")
    }

    @Test(.long) func `A cluster made by the guide is restored before its first apply`() async throws {
      let someone = try await blank()
      try await Lab.call("guide")
      try #require(try await adopt(someone).status == 0)
      try #require(try await someone.quorate("snapshot", "save", "backup.db").status == 0)
      let restored = try await someone.quorate("restore", "backup.db", "--cluster", "prod")
      #expect(restored.status == 0, "\(restored.everything)")
      #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
    }

    /// Whether Quorate's unit is active and enabled, then the same of the adopted one.
    private func units(on host: LabHost) async throws -> String {
      try await host.shell(
        "for u in quorate-etcd etcd; do systemctl is-active $u || true; systemctl is-enabled $u || true; done"
      ).split(separator: "\n").joined(separator: " ")
    }

    @Test(.long) func `After a reset, hosts have the files they had before, and no others`() async throws {
      let someone = try await Lab.blank()
      let before = try await lists()
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      let reset = try await someone.quorate("reset", "--delete-data", "prod", "--yes")
      #expect(reset.status == 0, "\(reset.everything)")
      let after = try await lists()
      for (old, new) in zip(before, after) { #expect(old == new) }
      // The kubelet is as its package installs it: without a configuration, and restarted again and again.
      #expect(
        try await Lab.hosts[0].shell("systemctl show --property=ExecStart kubelet.service").contains("quorate") == false
      )
      #expect(try await Lab.hosts[0].shell("pidof etcd || true").isEmpty)
    }

    /// Every path with its mode and owner, wherever etcd's or Quorate's files could be.
    private func lists() async throws -> [String] {
      var lists: [String] = []
      for host in Lab.hosts {
        lists.append(
          try await host.shell(
            "find /etc /var/lib/etcd /usr/local /root /home -printf '%y %m %u:%g %p\\n' 2>/dev/null | sort -k4"))
      }
      return lists
    }

    /// Makes three members as kubespray does: `/etc/ssl/etcd/ssl`, `/etc/etcd.env`, `etcd.service`, the CA's key on
    /// every host, and no metrics listener.
    ///
    /// - Parameter isPlain: If not, etcd reads a configuration file, with names in its URLs and a listener without TLS.
    func foundUnits(isPlain: Bool = true) async throws {
      let list = Lab.hosts.enumerated().map {
        "etcd\($0 + 1)=https://\(isPlain ? $1.address : $1.name + ".etcd.test"):2380"
      }
      .joined(separator: ",")
      let resolving = Lab.hosts.map { "\($0.address) \($0.name).etcd.test" }.joined(separator: "\n")
      let names = Lab.hosts.map { "IP:\($0.address)" }.joined(separator: ",")
      let authority = try await Lab.hosts[0].shell(
        """
        mkdir -p /etc/ssl/etcd/ssl; cd /etc/ssl/etcd/ssl
        openssl req -x509 -newkey rsa:2048 -nodes -keyout ca-key.pem -out ca.pem -subj /CN=etcd-ca -days 3650 2>/dev/null
        tar c ca.pem ca-key.pem | base64 -w 0
        """)
      try await withThrowingTaskGroup(of: Void.self) { group in
        for (index, host) in Lab.hosts.enumerated() {
          group.addTask {
            try await host.shell(
              """
              mkdir -p /etc/ssl/etcd/ssl; cd /etc/ssl/etcd/ssl
              echo '\(authority)' | base64 -d | tar x
              printf 'subjectAltName=DNS:localhost,DNS:\(host.name),DNS:\(host.name).etcd.test,DNS:etcd.example.com,\(names),IP:127.0.0.1\\nextendedKeyUsage=serverAuth,clientAuth\\n' > ext
              openssl req -newkey rsa:2048 -nodes -keyout member-\(host.name)-key.pem -subj /CN=etcd-member-\(host.name) -out req 2>/dev/null
              openssl x509 -req -in req -CA ca.pem -CAkey ca-key.pem -CAcreateserial -days 3000 -extfile ext -out member-\(host.name).pem 2>/dev/null
              rm -f ext req ca.srl; chown -R etcd: .; chmod 700 /etc/ssl/etcd/ssl
              cat >/etc/etcd.env <<END
              ETCD_DATA_DIR=/var/lib/etcd
              ETCD_ADVERTISE_CLIENT_URLS=https://\(host.address):2379
              ETCD_INITIAL_ADVERTISE_PEER_URLS=https://\(host.address):2380
              ETCD_INITIAL_CLUSTER_STATE=new
              ETCD_LISTEN_CLIENT_URLS=https://\(host.address):2379,https://127.0.0.1:2379
              ETCD_ELECTION_TIMEOUT=5000
              ETCD_HEARTBEAT_INTERVAL=250
              ETCD_INITIAL_CLUSTER_TOKEN=k8s_etcd
              ETCD_LISTEN_PEER_URLS=https://\(host.address):2380
              ETCD_NAME=etcd\(index + 1)
              ETCD_PROXY=off
              ETCD_INITIAL_CLUSTER=\(list)
              ETCD_TRUSTED_CA_FILE=/etc/ssl/etcd/ssl/ca.pem
              ETCD_CERT_FILE=/etc/ssl/etcd/ssl/member-\(host.name).pem
              ETCD_KEY_FILE=/etc/ssl/etcd/ssl/member-\(host.name)-key.pem
              ETCD_CLIENT_CERT_AUTH=true
              ETCD_PEER_TRUSTED_CA_FILE=/etc/ssl/etcd/ssl/ca.pem
              ETCD_PEER_CERT_FILE=/etc/ssl/etcd/ssl/member-\(host.name).pem
              ETCD_PEER_KEY_FILE=/etc/ssl/etcd/ssl/member-\(host.name)-key.pem
              ETCD_PEER_CLIENT_CERT_AUTH=True
              END
              echo '\(resolving)' >>/etc/hosts
              cat >/etc/etcd.yaml <<END
              name: etcd\(index + 1)
              data-dir: /var/lib/etcd
              heartbeat-interval: 150
              listen-client-urls: 'https://\(host.address):2379,http://127.0.0.1:2379'
              listen-peer-urls: https://0.0.0.0:2380
              advertise-client-urls: https://\(host.name).etcd.test:2379
              initial-advertise-peer-urls: https://\(host.name).etcd.test:2380
              initial-cluster: \(list)
              client-transport-security: &tls
                cert-file: /etc/ssl/etcd/ssl/member-\(host.name).pem
                key-file: /etc/ssl/etcd/ssl/member-\(host.name)-key.pem
                trusted-ca-file: /etc/ssl/etcd/ssl/ca.pem
                client-cert-auth: true
              peer-transport-security: *tls
              END
              # Debian's package is masked by a link there.
              rm -f /etc/systemd/system/etcd.service
              cat >/etc/systemd/system/etcd.service <<END
              [Service]
              Type=notify
              User=etcd
              \(isPlain ? "EnvironmentFile=/etc/etcd.env" : "")
              ExecStart=/usr/bin/etcd \(isPlain ? "" : "--config-file /etc/etcd.yaml")
              Restart=always
              [Install]
              WantedBy=multi-user.target
              END
              install -d -m 700 -o etcd -g etcd /var/lib/etcd
              systemctl daemon-reload
              systemctl enable --now --no-block etcd.service 2>/dev/null
              """)
          }
        }
        try await group.waitForAll()
      }
      try await Lab.hosts[0].shell(
        """
        cd /etc/ssl/etcd/ssl
        export ETCDCTL_API=3
        timeout 60 sh -c 'until etcdctl --endpoints https://\(Lab.hosts[0].address):2379 --cacert ca.pem \
          --cert member-host0.pem --key member-host0-key.pem put kept yes 2>/dev/null; do :; done'
        """)
    }
  }
}

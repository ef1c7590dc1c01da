import Foundation
import Testing

extension OnTheLab {
  /// Emergencies on hosts with a kubelet. The same ones are tested on this machine with etcd alone.
  @Suite struct Faults {
    @Test(.long) func `After every certificate has expired, all are replaced and the pods come back`() async throws {
      let someone = try await Lab.founded(altering: true)
      try await Lab.etcdctl(0, "put before 'the night'")
      let authority = try await Lab.hosts[0].shell("cd /etc/kubernetes/pki/etcd; tar c ca.crt ca.key | base64 -w 0")
      for host in Lab.hosts { try await host.expire(by: authority) }
      for host in Lab.hosts { try await host.shell("pkill -x etcd") }
      while try await someone.quorate("health").status == 0 { try Task.checkCancellation() }
      let renew = try await someone.quorate("certs", "renew", "--yes")
      #expect(renew.status == 0, "\(renew.everything)")
      #expect(renew.output.contains("on all hosts together"), "\(renew.everything)")
      #expect(try await Lab.etcdctl(1, "get before --print-value-only") == "the night\n")
      #expect(try await someone.quorate("certs", "check").status == 0)
      #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
    }

    @Test(
      .long,
      arguments: [
        ("trust-both", []), ("reissue", []), ("trust-new", []), ("trust-both", ["--undo"]), ("reissue", ["--undo"]),
      ] as [(String, [String])])
    func `If an operator is killed while the CA is rotated, it can be continued and undone`(
      _ phase: String, _ next: [String]
    )
      async throws
    {
      let someone = try await Lab.founded(altering: true)
      let killed = try someone.start(["certs", "rotate-ca", "--yes", "--output", "json"])
      let came = await killed.wrote(#""type":"host-started","stage":"\#(phase)","host":"infra1""#)
      killed.signal(SIGKILL)
      _ = await killed.ended()
      try #require(came)
      // A step that the run started on a host may continue for a moment, and the cluster must be healthy again.
      var last = try await someone.start(["certs", "rotate-ca", "--yes"] + next).ended()
      while last.status == 75 || last.errorOutput.contains("only a healthy cluster's CA can be rotated") {
        try Task.checkCancellation()
        last = try await someone.start(["certs", "rotate-ca", "--yes"] + next).ended()
      }
      #expect(last.status == 0, "\(last.everything)")
      for host in Lab.hosts {
        #expect(try await host.shell("grep -c BEGIN /etc/kubernetes/pki/etcd/ca.crt") == "1\n")
        try await host.verifyCertificates()
      }
      #expect(try await someone.quorate("certs", "check").status == 0)
      #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
    }

    @Test(.long) func `A renewal that was killed between the two renames is finished by the next one`() async throws {
      let someone = try await Lab.founded(altering: true)
      let traffic = try await Lab.traffic([0, 2], of: someone)
      // A program `mv` that ends the run, and everything it started there, instead of doing the second rename.
      try await Lab.hosts[1].shell(
        #"""
        cat >/usr/local/sbin/mv <<'END'
        #!/bin/sh
        for last; do :; done
        case $last in */etcd/server.crt) kill -9 $PPID; exit 1 ;; esac
        exec /bin/mv "$@"
        END
        chmod 755 /usr/local/sbin/mv
        """#)
      let killed = try await someone.quorate("certs", "renew", "server", "--yes")
      #expect(killed.status == 1, "\(killed.everything)")
      #expect(killed.errorOutput.contains("failed partway on infra1"), "\(killed.everything)")
      try await Lab.hosts[1].shell("rm /usr/local/sbin/mv")
      let check = try await someone.quorate("certs", "check")
      #expect(check.errorOutput.contains("infra1: the server certificate does not match its key"))
      let renew = try await someone.quorate("certs", "renew", "--yes")
      #expect(renew.status == 0, "\(renew.everything)")
      #expect(renew.output.contains("finish a replacement that was interrupted"), "\(renew.everything)")
      #expect(try await someone.quorate("certs", "check").status == 0)
      try await traffic.expectAllIsWell()
    }

    @Test(.long) func `A second failure while a host is replaced stops the run, and the next one finishes it`()
      async throws
    {
      let someone = try await Lab.founded(altering: true)
      try await Lab.etcdctl(0, "put before 'the second'")
      try await Lab.hosts[2].shell("systemctl stop kubelet; pkill -x etcd; rm -rf /etc/kubernetes /var/lib/etcd")
      let run = try someone.start(["apply", "--yes", "--output", "json"])
      #expect(await run.wrote(#""stage-finished","stage":"removing""#))
      // One of the two remaining voters stops. Without a quorum, no member can be added.
      try await Lab.hosts[1].shell("systemctl stop kubelet; pkill -x etcd")
      // It would wait some minutes for infra1 to come back.
      run.signal(SIGINT)
      let ending = await run.ended()
      #expect([1, 130].contains(ending.status), "\(ending.everything)")
      try await Lab.hosts[1].shell("systemctl start kubelet")
      while try await someone.quorate("apply", "--yes").status != 0 { try Task.checkCancellation() }
      #expect(try await Lab.etcdctl(2, "get before --print-value-only") == "the second\n")
      #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
    }

    @Test(.long) func `Snapshots are complete while the leader moves from host to host`() async throws {
      let someone = try await Lab.founded(altering: true)
      let traffic = try await Lab.traffic([0, 1, 2], of: someone)
      for round in 0..<4 {
        async let moved = someone.quorate("member", "move-leader", "infra\(round % 3)", "--yes")
        let saved = try await someone.quorate("snapshot", "save", "moving\(round).db")
        #expect(saved.status == 0, "\(saved.everything)")
        _ = try await moved
        #expect(try await someone.quorate("snapshot", "status", "moving\(round).db").status == 0)
      }
      try await traffic.expectAllIsWell()
    }

    @Test(.long) func `Two of three members that have lost their data are not repaired, and the error says what to do`()
      async throws
    {
      let someone = try await Lab.founded(altering: true)
      for host in Lab.hosts.dropFirst() { try await host.loseData() }
      let apply = try await someone.quorate("apply", "--yes")
      #expect(apply.status == 1, "\(apply.everything)")
      for text in ["the cluster has lost its quorum", "quorate restore", "now: nothing was changed on any host"] {
        #expect(apply.errorOutput.contains(text), "\(text)\n\(apply.everything)")
      }
      for host in Lab.hosts.dropFirst() { try await host.shell("! pidof etcd") }
    }

    @Test(.long) func `A manifest that the kubelet refuses is taken back`() async throws {
      let someone = try await Lab.founded(altering: true)
      let plugins = OutsidePlugins.folder(of: someone)
      try FileManager.default.createDirectory(at: plugins, withIntermediateDirectories: true)
      for name in ["python-pod-change.py", "python-pod-change.yaml"] {
        try FileManager.default.copyItem(
          at: Repository.folder.appending(path: "examples/plugins/python-pod-change/" + name),
          to: plugins.appending(path: name))
      }
      let file = try someone.read("cluster.yaml")
      try someone.write(
        file.replacing("{plugin: static-pod}", with: "{plugin: python-pod-change, with: {memory: 4GB}}"), to: "bad.yaml"
      )
      let failed = try await someone.quorate("apply", "--file", "bad.yaml", "--yes")
      #expect(failed.status == 1)
      #expect(failed.errorOutput.contains("it was rolled back, and runs as before"), "\(failed.everything)")
      #expect(try await Lab.etcdctl(0, "put after 'the rollback'") == "OK\n")
      #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
    }

    @Test(.long) func `A kubelet restart during an update does not change the result`() async throws {
      let someone = try await Lab.founded(altering: true)
      let traffic = try await Lab.traffic([0, 1, 2], of: someone)
      try someone.write(
        someone.read("cluster.yaml").replacing("spec:\n", with: "spec:\n  etcd: {extraArgs: {snapshot-count: 5000}}\n"),
        to: "cluster.yaml")
      let run = try someone.start(["apply", "--yes", "--output", "json"])
      #expect(await run.wrote(#""type":"host-started","stage":"update","host":"infra1""#))
      try await Lab.hosts[1].shell("systemctl restart kubelet")
      var ending = await run.ended()
      if ending.status != 0 { ending = try await someone.quorate("apply", "--yes") }
      #expect(ending.status == 0, "\(ending.everything)")
      #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
      try await traffic.expectAllIsWell()
    }
  }
}

extension LabHost {
  /// Replaces the member's certificates with expired ones from the same CA, for the existing keys.
  ///
  /// - Parameter authority: The CA's certificate and key, as `tar` in Base64.
  func expire(by authority: String) async throws {
    try await shell(
      #"""
      mkdir -p /run/forge && cd /run/forge && : >index.txt
      echo '\#(authority)' | base64 -d | tar x
      printf '[ca]\ndefault_ca=d\n[d]\ndatabase=index.txt\nnew_certs_dir=.\ndefault_md=sha256\npolicy=p\nunique_subject=no\nrand_serial=yes\n[p]\ncommonName=optional\norganizationName=optional\n' >conf
      printf 'subjectAltName=DNS:\#(member),DNS:localhost,IP:\#(address),IP:127.0.0.1,IP:::1\nextendedKeyUsage=serverAuth,clientAuth\nkeyUsage=critical,digitalSignature,keyEncipherment\nbasicConstraints=critical,CA:FALSE\n' >serving
      pki=/etc/kubernetes/pki
      for name in etcd/server etcd/peer etcd/healthcheck-client apiserver-etcd-client; do
        [ -e "$pki/$name.key" ] || continue
        openssl req -new -key "$pki/$name.key" -subj "/CN=\#(member)" -out req
        openssl ca -batch -config conf -cert ca.crt -keyfile ca.key -in req -out made \
          -startdate 20200101000000Z -enddate 20260101000000Z -extfile serving -notext 2>/dev/null
        cat made >"$pki/$name.crt"
      done
      rm -rf /run/forge
      """#)
  }
}

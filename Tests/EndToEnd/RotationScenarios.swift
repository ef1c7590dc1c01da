import Foundation
import QuorateTesting
import Testing

/// `quorate certs rotate-ca` for members on this machine, while clients write.
@Suite(.timeLimit(.minutes(10))) struct RotationScenarios {
  /// The names of the CAs in a member's file.
  private func authorities(_ laptop: Laptop, _ member: Int) async throws -> [String] {
    let script =
      "openssl crl2pkcs7 -nocrl -certfile \"$1\" | openssl pkcs7 -print_certs -noout | sed -n 's/^subject=.*CN *= *//p'"
    return try await laptop.someone.run("sh", "-euc", script, "sh", pki(laptop, member) + "/ca.crt").output.split(
      separator: "\n"
    ).map(String.init)
  }

  private func pki(_ laptop: Laptop, _ member: Int) -> String { laptop.root(member) + "/etc/kubernetes/pki/etcd" }

  private func founded(_ laptop: Laptop) async throws {
    let apply = try await laptop.someone.quorate("apply", "--yes")
    try #require(apply.status == 0, "\(apply.everything)")
  }

  /// Expects that everything is in order and that every host trusts only this CA.
  private func expectOneAuthority(_ laptop: Laptop, _ isExpected: (String) -> Bool) async throws {
    for member in 0..<3 {
      let names = try await authorities(laptop, member)
      #expect(names.count == 1 && names.allSatisfy(isExpected), "\(names)")
    }
    let check = try await laptop.someone.quorate("certs", "check")
    #expect(check.status == 0, "\(check.everything)")
    let plan = try await laptop.someone.quorate("plan", "--detailed-exit-code")
    #expect(plan.status == 0, "\(plan.everything)")
    let folder = laptop.quorateFolder(0) + "/rotation"
    #expect(try FileManager.default.contentsOfDirectory(atPath: folder).isEmpty)
  }

  @Test(.long) func `The CA is replaced while clients write, even though the old one's key is lost`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try await founded(laptop)
      let old = ["ca.crt", "healthcheck-client.crt", "healthcheck-client.key"]
      for name in old {
        try FileManager.default.copyItem(
          at: URL(filePath: pki(laptop, 0) + "/" + name), to: someone.folder.appending(path: "old-" + name))
      }
      try FileManager.default.removeItem(atPath: pki(laptop, 0) + "/ca.key")
      let traffic = try await laptop.traffic()
      let rotate = try await someone.quorate("certs", "rotate-ca", "--yes")
      #expect(rotate.status == 0, "\(rotate.everything)")
      #expect(rotate.output.contains("12 certificates issued."), "\(rotate.everything)")
      try await expectOneAuthority(laptop) { $0.hasPrefix("etcd-ca-20") }
      let mode = try FileManager.default.attributesOfItem(atPath: pki(laptop, 0) + "/ca.key")[.posixPermissions]
      #expect(mode as? Int == 0o600)
      #expect(!FileManager.default.fileExists(atPath: pki(laptop, 1) + "/ca.key"))
      // A certificate issued by the old CA is refused now.
      let refused = try await someone.run(
        "env", "ETCDCTL_API=3", "etcdctl", "--endpoints=\(laptop.clientURL(1))", "--command-timeout=3s",
        "--cacert=\(pki(laptop, 1))/ca.crt", "--cert=old-healthcheck-client.crt", "--key=old-healthcheck-client.key",
        "get", "x")
      #expect(refused.status != 0, "\(refused.everything)")
      try await traffic.expectAllIsWell()
    }
  }

  @Test(.long) func `A rotation can pause between its phases, blocks other certificates meanwhile, and can be undone`()
    async throws
  {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try await founded(laptop)
      let traffic = try await laptop.traffic()
      for phase in ["trust-both", "reissue"] {
        let until = try await someone.quorate("certs", "rotate-ca", "--until", phase, "--yes")
        #expect(until.status == 0, "\(until.everything)")
        #expect(try await authorities(laptop, 2).count == 2)
        #expect(try await someone.quorate("certs", "check").status == 0)
        #expect(try await someone.quorate("health").status == 0)
        let again = try await someone.quorate("certs", "rotate-ca", "--until", phase, "--yes")
        #expect(again.status == 0 && again.output.contains("Nothing to do"), "\(again.everything)")
        let renew = try await someone.quorate("certs", "renew", "all", "--yes")
        #expect(
          renew.status == 1 && renew.errorOutput.contains("a rotation of the CA is not finished"), "\(renew.everything)"
        )
        // A paused rotation does not prevent a member from being started.
        try await laptop.stop(1)
        let apply = try await someone.quorate("apply", "--yes")
        #expect(apply.status == 0 && apply.errorOutput.contains("certificates stay as they are"))
        #expect(apply.output.contains("3 members are healthy"), "\(apply.everything)")
      }
      let undo = try await someone.quorate("certs", "rotate-ca", "--undo", "--yes")
      #expect(undo.status == 0, "\(undo.everything)")
      try await expectOneAuthority(laptop) { $0 == "etcd-ca" }
      let nothing = try await someone.quorate("certs", "rotate-ca", "--undo", "--yes")
      #expect(nothing.status == 0 && nothing.output.contains("Nothing to do"), "\(nothing.everything)")
      try await traffic.expectAllIsWell()
    }
  }

  @Test(.long) func `A control plane that the configuration does not name is not cut off`() async throws {
    try await Laptop.scenario { laptop in
      try await founded(laptop)
      try #require(try await laptop.etcdctl(0, ["put", "/registry/namespaces/default", "x"]).status == 0)
      let refused = try await laptop.someone.quorate("certs", "rotate-ca", "--yes")
      #expect(refused.status == 1, "\(refused.everything)")
      #expect(
        refused.errorOutput.contains("a control plane keeps its objects in this cluster"), "\(refused.everything)")
      let first = try await laptop.someone.quorate("certs", "rotate-ca", "--until", "trust-both", "--yes")
      #expect(first.status == 0, "\(first.everything)")
      let rest = try await laptop.someone.quorate("certs", "rotate-ca", "--yes")
      #expect(rest.status == 0, "\(rest.everything)")
    }
  }

  @Test(.long)
  func `A kube-apiserver's files are part of the rotation, and it is restarted if it reads them only once`()
    async throws
  {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try someone.write(
        someone.read("cluster.yaml") + "  controlPlane: [{name: cp0, address: 127.0.0.1, root: ./cp0}]\n",
        to: "cluster.yaml")
      try await founded(laptop)
      let missing = try await someone.quorate("certs", "check")
      #expect(
        missing.status == 1 && missing.errorOutput.contains("cp0: the apiserver-etcd-client certificate is missing"))
      let renew = try await someone.quorate("certs", "renew", "--yes")
      #expect(renew.status == 0 && renew.output.contains("1 certificate issued."), "\(renew.everything)")
      #expect(try await someone.quorate("certs", "check").status == 0)
      // Behaves like a kubelet with a static pod: the program is started again when it ends. It answers that it is ready.
      let manifests = someone.folder.appending(path: "cp0/etc/kubernetes/manifests")
      try FileManager.default.createDirectory(at: manifests, withIntermediateDirectories: true)
      try someone.write("kind: Pod\n", to: "cp0/etc/kubernetes/manifests/kube-apiserver.yaml")
      let port = LoopbackPorts.free(1)[0]
      try someone.write(
        """
        import http.server as h, ssl
        class Ready(h.BaseHTTPRequestHandler):
            def do_GET(self): self.send_response(200); self.send_header("Content-Length", 0); self.end_headers()
        server, context = h.HTTPServer(("127.0.0.1", \(port)), Ready), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain("server.pem")
        server.socket = context.wrap_socket(server.socket, server_side=True)
        print("started", flush=True)
        server.serve_forever()
        """, to: "server.py")
      try someone.write(
        #"""
        ln -s "$(python3 -c 'import sys; print(sys.executable)')" kube-apiserver; : >starts
        openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=server -keyout server.pem -out server.pem 2>/dev/null
        while [ ! -e end ]; do
          if ! kill -0 "$p" 2>/dev/null; then
            ./kube-apiserver server.py --secure-port=\#(port) "--etcd-cafile=$PWD/cp0/etc/kubernetes/pki/etcd/ca.crt" &
            p=$!; echo "$p" >>starts
          fi
          sleep 0.1
        done
        kill "$p"
        """#, to: "kubelet")
      let kubelet = try Program(
        ["bash", "kubelet"], in: someone.folder, environment: ["PATH": "/usr/local/bin:/usr/bin:/bin"])
      #expect(await kubelet.wrote("started"))
      let traffic = try await laptop.traffic()
      let rotate = try await someone.quorate("certs", "rotate-ca", "--yes")
      #expect(rotate.status == 0, "\(rotate.everything)")
      #expect(rotate.output.contains("13 certificates issued."), "\(rotate.everything)")
      #expect(try someone.read("starts").split(separator: "\n").count == 3)
      try Data().write(to: someone.folder.appending(path: "end"))
      _ = await kubelet.ended()
      try await expectOneAuthority(laptop) { $0.hasPrefix("etcd-ca-20") }
      let asked = try await someone.run(
        "env", "ETCDCTL_API=3", "etcdctl", "--endpoints=\(laptop.clientURL(1))",
        "--cacert=cp0/etc/kubernetes/pki/etcd/ca.crt", "--cert=cp0/etc/kubernetes/pki/apiserver-etcd-client.crt",
        "--key=cp0/etc/kubernetes/pki/apiserver-etcd-client.key", "endpoint", "health")
      #expect(asked.status == 0, "\(asked.everything)")
      try await traffic.expectAllIsWell()
    }
  }

  @Test(.long) func `An expired CA, which took the cluster down, is replaced at once, and the data is still there`()
    async throws
  {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try await founded(laptop)
      let put = try await laptop.etcdctl(0, ["put", "before", "the end"])
      try #require(put.status == 0, "\(put.everything)")
      try await laptop.forgeAuthority(validity: ("20200101000000Z", "20260101000000Z"))
      for member in 0..<3 { try await laptop.forge(member, validity: ("20200102000000Z", "20251231000000Z")) }
      for member in 0..<3 { try await laptop.restart(member) }
      let renew = try await someone.quorate("certs", "renew", "--yes")
      #expect(renew.status == 1 && renew.errorOutput.contains("the CA expired on 2026-01-01"), "\(renew.everything)")
      #expect(renew.errorOutput.contains("fix: replace it: quorate certs rotate-ca"), "\(renew.everything)")
      let rotate = try await someone.quorate("certs", "rotate-ca", "--yes")
      #expect(rotate.status == 0, "\(rotate.everything)")
      #expect(rotate.errorOutput.contains("the CA has expired, so the cluster is down"), "\(rotate.everything)")
      try await expectOneAuthority(laptop) { $0.hasPrefix("etcd-ca-20") }
      let kept = try await laptop.etcdctl(2, ["get", "before", "--print-value-only"])
      #expect(kept.output == "the end\n", "\(kept.everything)")
    }
  }

  static let moments = [
    #""type":"host-started","stage":"trust-both","host":"infra1""#,
    #""type":"host-finished","stage":"trust-both","host":"infra1""#,
    #""type":"host-started","stage":"reissue","host":"infra1""#,
    #""type":"host-finished","stage":"reissue","host":"infra1""#,
    #""type":"host-started","stage":"trust-new","host":"infra1""#,
    #""type":"host-finished","stage":"trust-new","host":"infra1""#,
  ]

  @Test(arguments: [moments[2]])
  func `If an operator is killed during a phase, the rotation can be undone`(_ moment: String) async throws {
    try await interrupted(at: moment, then: ["--undo"])
  }

  @Test(.long, arguments: moments, [[], ["--undo"]])
  func `Whenever an operator is killed, the rotation can be continued and undone`(_ moment: String, _ next: [String])
    async throws
  {
    try await interrupted(at: moment, then: next)
  }

  private func interrupted(at moment: String, then next: [String]) async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try await founded(laptop)
      let traffic = try await laptop.traffic()
      let killed = try someone.start(["certs", "rotate-ca", "--yes", "--output", "json"])
      let came = await killed.wrote(moment)
      killed.signal(SIGKILL)
      let ending = await killed.ended()
      try #require(came && ending.status == 128 + SIGKILL, "\(ending.everything)")
      // A step that the run started on a host may continue for a moment, and the cluster must be healthy again.
      var last = try await someone.start(["certs", "rotate-ca", "--yes"] + next).ended()
      while last.status == 75 || last.errorOutput.contains("only a healthy cluster's CA can be rotated")
        || last.errorOutput.contains("the lock")
      {
        try Task.checkCancellation()
        last = try await someone.start(["certs", "rotate-ca", "--yes"] + next).ended()
      }
      #expect(last.status == 0, "\(last.everything)")
      try await expectOneAuthority(laptop) { next.isEmpty ? $0.hasPrefix("etcd-ca-20") : $0 == "etcd-ca" }
      try await traffic.expectAllIsWell()
    }
  }
}

import Foundation
import QuorateTesting
import Testing

/// Issuers from `plugins.d`, in whole runs: two as third parties would write them, and some that do what is not
/// allowed.
@Suite(.serialized, .timeLimit(.minutes(10))) struct OutsideIssuers {
  @Test(.long) func `A cluster's certificates are signed by a key that never leaves its HSM`() async throws {
    try await OutsideSite.scenario { site in
      let someone = site.laptop.someone
      let pin = "8264019375"
      try someone.write(pin + "\n", to: "pin", mode: 0o600)
      _ = try await site.sh(
        """
        printf 'directories.tokendir = %s/tokens\\nobjectstore.backend = file\\n' "$PWD" >softhsm2.conf
        mkdir tokens
        export SOFTHSM2_CONF=$PWD/softhsm2.conf PKCS11_MODULE_PATH=/usr/lib/softhsm/libsofthsm2.so
        softhsm2-util --init-token --free --label etcd --pin "$(cat pin)" --so-pin 12345678
        pkcs11-tool --module "$PKCS11_MODULE_PATH" --token-label etcd --login --pin "$(cat pin)" \
          --keypairgen --key-type EC:prime256v1 --label etcd-ca --id 01 --usage-sign
        openssl req -x509 -new -engine pkcs11 -keyform engine -key 'pkcs11:token=etcd;object=etcd-ca;type=private' \
          -passin file:pin -subj /CN=company-ca -days 3650 -out ca.crt \
          -addext basicConstraints=critical,CA:TRUE -addext keyUsage=critical,keyCertSign,cRLSign
        """)
      try await site.install("pkcs11")
      let environment = "{SOFTHSM2_CONF: \(someone.folder.path)/softhsm2.conf}"
      try site.configure(
        issuer: "{plugin: pkcs11, with: {module: /usr/lib/softhsm/libsofthsm2.so, "
          + "key: \"pkcs11:token=etcd;object=etcd-ca\", pinFile: ./pin, environment: \(environment)}}",
        ["ca: {keyAt: issuer, certificate: ./ca.crt}"])
      let applied = try await someone.quorate("apply", "--yes")
      #expect(applied.status == 0, "\(applied.everything)")
      #expect(applied.output.contains("3 members are healthy"), "\(applied.everything)")
      #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
      for member in 0..<3 {
        let pki = site.laptop.root(member) + "/etc/kubernetes/pki/etcd"
        let verified = try await someone.run("openssl", "verify", "-CAfile", "ca.crt", "\(pki)/server.crt")
        #expect(verified.status == 0, "\(verified.everything)")
        #expect(!FileManager.default.fileExists(atPath: pki + "/ca.key"))
      }
      #expect(!applied.everything.contains(pin) && !someone.journals.contains(pin))
      let holding = try await site.sh("grep -rlF -- \"$(cat pin)\" . || true")
      #expect(holding == "./pin\n")
    }
  }

  @Test(.long) func `A cluster's certificates are signed by a cfssl server, each only once`() async throws {
    try await OutsideSite.scenario { site in
      let someone = site.laptop.someone
      // The server's key is made as the operators' page describes, and both sides read the same file.
      let page = try String(contentsOf: Repository.folder.appending(path: "docs/issuers/cfssl.md"), encoding: .utf8)
      let making = try #require(page.split(separator: "\n").first { $0.contains(" >auth.key ") })
      let port = LoopbackPorts.free()[0]
      let process = try await site.sh(
        """
        mkdir ca
        cd ca
        eval "$2"
        usages='"signing","key encipherment"'
        cat >config.json <<END
        {"signing": {"default": {"expiry": "1h", "usages": ["signing"], "auth_key": "k"}, "profiles": {
          "server": {"expiry": "8760h", "usages": [$usages,"server auth"], "auth_key": "k"},
          "client": {"expiry": "8760h", "usages": [$usages,"client auth"], "auth_key": "k"},
          "peer": {"expiry": "8760h", "usages": [$usages,"server auth","client auth"], "auth_key": "k"}}},
         "auth_keys": {"k": {"type": "standard", "key": "file:auth.key"}}}
        END
        echo '{"CN":"company-ca","key":{"algo":"ecdsa","size":256},"ca":{"expiry":"87600h"}}' |
          cfssl gencert -initca - 2>log | cfssljson -bare ca
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout tls.key -out tls.crt \
          -subj /CN=cfssl -addext subjectAltName=IP:127.0.0.1 -days 30 2>log
        cfssl serve -address 127.0.0.1 -port "$1" -ca ca.pem -ca-key ca-key.pem -config config.json \
          -tls-cert tls.crt -tls-key tls.key >serve.log 2>&1 </dev/null &
        echo $!
        until openssl s_client -connect "127.0.0.1:$1" -CAfile tls.crt </dev/null >log 2>&1
        do kill -0 $! || { cat serve.log >&2; exit 1; }
        done
        """, "\(port)", String(making))
      let server = try #require(pid_t(process.trimmingCharacters(in: .whitespacesAndNewlines)))
      defer { kill(server, SIGKILL) }
      let key = try someone.read("ca/auth.key")
      #expect(key.utf8.count == 64)
      try await site.install("cfssl")
      try site.configure(
        issuer: "{plugin: cfssl, with: {url: \"https://127.0.0.1:\(port)\", tlsCA: ./ca/tls.crt, "
          + "authKeyFile: ./ca/auth.key}}", ["ca: {keyAt: issuer}"])
      let applied = try await someone.quorate("apply", "--yes")
      #expect(applied.status == 0, "\(applied.everything)")
      #expect(applied.output.contains("3 members are healthy"), "\(applied.everything)")
      #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
      let signed = try someone.read("ca/serve.log").components(separatedBy: "signed certificate with serial").count - 1
      #expect(signed == 12)
      #expect(!applied.everything.contains(key) && !someone.journals.contains(key))
      // With one more name, one more certificate is signed.
      try site.configure(
        issuer: "{plugin: cfssl, with: {url: \"https://127.0.0.1:\(port)\", tlsCA: ./ca/tls.crt, "
          + "authKeyFile: ./ca/auth.key}}", ["ca: {keyAt: issuer}"], sans: ["etcd.example"])
      let again = try await someone.quorate("apply", "--yes")
      #expect(again.status == 0, "\(again.everything)")
      #expect(
        try someone.read("ca/serve.log").components(separatedBy: "signed certificate with serial").count - 1 == 13)
    }
  }

  /// What the error says for each faulty plugin.
  private static let faults: [(plugin: String, error: String)] = [
    ("segfault", "the plugin faulty crashed (SIGSEGV) in issuer.authority"),
    ("abort", "the plugin faulty crashed (SIGABRT) in issuer.authority"),
    ("hang", "the plugin faulty did not answer in issuer.authority within 2 s, and was ended"),
    ("endless-log", "the plugin faulty did not answer in issuer.authority within 2 s, and was ended"),
    ("garbage", "the plugin faulty gave an unreadable answer in issuer.authority: it is not a JSON object"),
    ("wrong-magic", "does not fit this quorate (magic: expected 0x00455441524f5551, found 0x1122334455667788)"),
    ("wrong-major", "does not fit this quorate (abi_major: expected 1, found 7)"),
    ("short-struct", "does not fit this quorate (struct_size: expected at least 64, found 24)"),
    ("double-reply", "the plugin faulty answered one call twice in issuer.authority"),
    ("exit", "the plugin faulty ended its process in issuer.authority, with status 3"),
    ("runaway-memory", "the plugin faulty has used up its memory in issuer.authority"),
  ]

  /// What the error says for each certificate that does not match its request.
  private static let wrongCertificates: [(plugin: String, error: String)] = [
    ("wrong-key", "its public key is not the request's"), ("extra-name", "elsewhere.example"),
    ("is-authority", "CA:TRUE"), ("outlives-authority", "longer than its CA ("),
    ("wrong-chain", "not issued by this cluster's CA (CN=etcd-ca) but by CN=other-ca"),
  ]

  @Test func `Whatever a faulty issuer does, the error says so and nothing is written to any host`() async throws {
    try await OutsideSite.scenario { site in
      _ = try await site.sh(
        """
        openssl ecparam -name prime256v1 -genkey -noout -out ca.key
        chmod 600 ca.key
        openssl req -x509 -new -key ca.key -subj /CN=etcd-ca -days 3650 -out ca.crt \
          -addext basicConstraints=critical,CA:TRUE -addext keyUsage=critical,keyCertSign,cRLSign
        """)
      let ca = ["ca: {keyAt: operator, certificate: ./ca.crt, key: ./ca.key}"]
      for (id, cases) in [("faulty", Self.faults), ("c-issuer", Self.wrongCertificates)] {
        try site.configure(issuer: "{plugin: \(id)}", ca)
        for (plugin, error) in cases {
          try await site.compile(plugin, as: id)
          let applied = try await site.apply(plugins: plugin)
          #expect(applied.status == 1, "\(plugin): \(applied.everything)")
          #expect(applied.errorOutput.contains(error), "\(plugin): \(applied.everything)")
          #expect(applied.errorOutput.contains("fix: "), "\(plugin): \(applied.everything)")
          #expect(applied.errorOutput.contains("cannot be issued (\(id))"), "\(plugin): \(applied.everything)")
          #expect(try await site.hosts() == "", "\(plugin)")
        }
      }
    }
  }

  @Test(.long)
  func `If an issuer names a CA that is not the cluster's, the run ends, and no host gets a certificate from it`()
    async throws
  {
    try await OutsideSite.scenario { site in
      let own = try await site.sh(
        """
        for name in cluster company; do
          openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout $name.key -out $name.crt \
            -subj /CN=$name-ca -days 30 -addext keyUsage=critical,keyCertSign,cRLSign 2>log
        done
        chmod 600 cluster.key
        awk '{ printf "%s\\\\n", $0 }' company.crt
        """)
      try site.configure(
        issuer: "{plugin: own-ca}", ["ca: {keyAt: operator, certificate: ./cluster.crt, key: ./cluster.key}"])
      for (isNew, verb) in [(false, "names"), (true, "made")] {
        try await site.write(
          plugin: "own-ca", answering: #"reply '' '"isNew":\#(isNew),"authority":{"certificate":"\#(own)"}'"#)
        let applied = try await site.laptop.someone.quorate("apply", "--yes", "--plugin-dir", "plugins")
        #expect(applied.status == 1, "\(applied.everything)")
        #expect(applied.errorOutput.contains("it \(verb) a CA (company-ca, SHA-256 "), "\(applied.everything)")
        #expect(applied.errorOutput.contains("is not the cluster's (cluster-ca, SHA-256 "), "\(applied.everything)")
        #expect(try await site.hosts() == "")
      }
    }
  }

  @Test(.long) func `An issuer's progress is shown while it works, and its other messages on request`() async throws {
    try await OutsideSite.scenario { site in
      let someone = site.laptop.someone
      try site.configure(issuer: "{plugin: slow-ca}")
      try await site.write(
        plugin: "slow-ca",
        answering: #"""
          echo '{"progress":"waiting for the approval of Alice"}'
          echo '{"log":"her queue is long","level":"warning"}'
          echo '{"log":"asked ca.example"}'
          reply '"status":"failed",' '"why":"Alice says no","setting":"approver"'
          """#)
      let plain = try await someone.quorate("apply", "--yes", "--plugin-dir", "plugins")
      #expect(plain.status == 1 && plain.errorOutput.contains("Alice says no"), "\(plain.everything)")
      let place = plain.errorOutput.firstMatch(of: /cluster.yaml:\d+:\d+: error: the certificates cannot be issued/)
      #expect(place != nil, "\(plain.everything)")
      #expect(plain.output.contains("slow-ca    waiting for the approval of Alice\n"), "\(plain.everything)")
      #expect(plain.errorOutput.contains("plugin slow-ca: her queue is long\n"), "\(plain.everything)")
      #expect(!plain.everything.contains("asked ca.example"))
      let verbose = try await someone.quorate("apply", "--yes", "--plugin-dir", "plugins", "--verbose")
      #expect(verbose.errorOutput.contains("plugin slow-ca: asked ca.example\n"), "\(verbose.everything)")
      let json = try await someone.quorate("apply", "--yes", "--plugin-dir", "plugins", "--output", "json")
      #expect(
        json.output.contains(
          #"{"type":"note","plugin":"slow-ca","level":"progress","text":"waiting for the approval of Alice"}"#),
        "\(json.everything)")
    }
  }

  /// Starts a command on a terminal and presses Ctrl-C when it asks for a password. If `text` is not empty, presses it
  /// again when the command prints that text. The terminal's settings are checked from its other end.
  private func interrupt(_ site: OutsideSite, _ command: String, untilItSays text: String = "") async throws -> String {
    try await site.sh(
      #"""
      exec python3 - "$@" <<'END'
      import os, pty, sys, termios
      process, terminal = pty.fork()
      if process == 0:
          os.environ["HOME"] = os.getcwd() + "/home"
          os.execv(sys.argv[1], ["quorate"] + sys.argv[2].split() + ["--plugin-dir", "plugins"])
      def echoes():
          return bool(termios.tcgetattr(terminal)[3] & termios.ECHO)
      def read(text):
          said = b""
          while text not in said:
              said += os.read(terminal, 4096)
      read(b"password of ")
      print("asking:", echoes())
      os.write(terminal, b"\x03")
      if sys.argv[3]:
          read(sys.argv[3].encode())
          os.write(terminal, b"\x03")
      try:
          while os.read(terminal, 4096): pass
      except OSError: pass
      print("status:", os.waitstatus_to_exitcode(os.waitpid(process, 0)[1]))
      print("afterwards:", echoes())
      END
      """#, Repository.quorate, command, text)
  }

  private static let question = #"echo '{"question":1,"secret":"login-password","subject":"anna"}'"#

  @Test func `If a run ends while it is asking for a password, the terminal is left as it was`() async throws {
    try await OutsideSite.scenario { site in
      try site.configure(issuer: "{plugin: ask-ca}")
      try await site.write(plugin: "ask-ca", answering: Self.question)
      let said = try await interrupt(site, "apply --yes", untilItSays: "Stopping when")
      #expect(said == "asking: False\nstatus: 130\nafterwards: True\n")
      // A command that only looks ends at the first Ctrl-C, as with any other signal.
      try site.configure("manifestWriter", plugin: "ask-writer")
      try await site.write(plugin: "ask-writer", kind: "manifestWriter", answering: Self.question)
      #expect(try await interrupt(site, "status") == "asking: False\nstatus: -2\nafterwards: True\n")
    }
  }

  @Test(.long) func `An issuer that answers again after a run was aborted does no harm`() async throws {
    try await OutsideSite.scenario { site in
      try site.configure(issuer: "{plugin: faulty}")
      // This plugin waits until it is told to stop.
      try await site.compile("reply-after-cancel", as: "faulty", answer: "1h")
      let run = try site.laptop.someone.start(["apply", "--yes", "--plugin-dir", "plugins/reply-after-cancel"])
      #expect(await run.complained("waiting until it is told to stop"))
      // Nothing is written yet, so the first Ctrl-C cancels the issuer.
      run.signal(SIGINT)
      let ended = await run.ended()
      #expect(ended.status == 130, "\(ended.everything)")
      #expect(ended.errorOutput.contains("plugin faulty: told to stop"), "\(ended.everything)")
      #expect(ended.errorOutput.contains("the run was interrupted"), "\(ended.everything)")
      #expect(try await site.hosts() == "")
    }
  }

  @Test func `A running cluster is left alone if the certificates for a renewal are wrong`() async throws {
    try await OutsideSite.scenario { site in
      try site.configure(issuer: "{plugin: openssl}")
      let founded = try await site.laptop.someone.quorate("apply", "--yes")
      try #require(founded.status == 0, "\(founded.everything)")
      let (before, processes) = (try await site.hosts(), try (0..<3).map(site.laptop.process))
      try #require(before.contains("infra1/etc/kubernetes/pki/etcd/server.crt"))
      try site.configure(issuer: "{plugin: c-issuer}", sans: ["etcd.example"])
      for (plugin, error) in Self.wrongCertificates {
        try await site.compile(plugin, as: "c-issuer")
        let applied = try await site.apply(plugins: plugin)
        #expect(applied.status == 1, "\(plugin): \(applied.everything)")
        #expect(applied.errorOutput.contains(error), "\(plugin): \(applied.everything)")
        #expect(try await site.hosts() == before, "\(plugin)")
        #expect(try (0..<3).map(site.laptop.process) == processes)
      }
      try site.configure(issuer: "{plugin: openssl}")
      #expect(try await site.laptop.someone.quorate("plan", "--detailed-exit-code").status == 0)
      #expect(try await site.laptop.someone.quorate("health").status == 0)
    }
  }
}

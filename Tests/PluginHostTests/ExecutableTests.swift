import Foundation
import OpenSSLIssuer
import QuorateContracts
import QuoratePKI
import QuoratePluginHost
import QuoratePluginMessages
import QuorateTesting
import Synchronization
import Testing

/// Plugins that are executables.
@Suite struct ExecutableTests {
  private static let now = Instant(secondsSinceEpoch: 1_795_399_380)
  private let toolkit = OpenSSLToolkit(clock: { now })
  private static let pythonIssuer = CompiledPlugin.repository
    .appending(path: "examples/plugins/python-issuer/python-issuer.py").path

  private func authority() async throws -> AuthorityMaterial {
    let profile = AuthorityProfile(
      commonName: "etcd-ca", commonNameIsSAN: true, keyAlgorithm: .ecdsaP256,
      notBefore: Self.now.advanced(bySeconds: -300), notAfter: Self.now.advanced(bySeconds: 87_600 * 3600))
    return try await OpenSSLIssuer().authority(AuthorityRequest(existing: nil, profile: profile)).material
  }

  @Test func `An issuer in one Python file keeps the contract`() async throws {
    let issuer = CompiledPlugin.issuer("python-issuer") { () throws(PluginFault) in
      try await ExecutableCarrier.start(
        executable: PluginFile(path: Self.pythonIssuer), kind: .certIssuer, hostVersion: "0.1.0",
        program: CompiledPlugin.quorate
      ) { _ in }
    }
    let suite = CertIssuerConformance(issuer, toolkit: toolkit, now: Self.now, existing: try await authority()).sending(
      atMost: EveryTest.inputs(40))
    #expect(try await suite.violations() == [])
  }

  @Test(.timeLimit(.minutes(2)))
  func `An issuer in Python with a slow CA notices a cancelled call, and continues`() async throws {
    let reading = "    request = read_request(asked)\n"
    let example = try String(contentsOfFile: Self.pythonIssuer, encoding: .utf8)
    let slow = "    print('signing', flush=True)\n    threading.Event().wait(600)\n"
    let script = try await Script(example.replacing(reading, with: slow + reading))
    let (signing, signal) = AsyncStream.makeStream(of: Void.self)
    let issuer = CompiledPlugin.issuer("python-issuer") { () throws(PluginFault) in
      try await script.start { line in if line.text == "signing" { signal.yield() } }
    }
    let authority = try await authority()
    let profile = CertificateProfile(commonName: "infra0", isServer: true, isClient: true, keyAlgorithm: .ecdsaP256)
    let pair = try #require(try await toolkit.makeKeys(for: [profile]).first)
    let request = IssueRequest(
      id: "infra0/etcd/server", csr: pair.csr, profile: profile, notBefore: Self.now,
      notAfter: Self.now.advanced(bySeconds: 3600))
    let call = Task { try await issuer.issue(IssueBatch(authority: authority, requests: [request])) }
    for await _ in signing { break }
    call.cancel()
    await #expect(throws: PluginError.self) { try await call.value }
    let reply = try await issuer.authority(
      AuthorityRequest(
        existing: authority,
        profile: AuthorityProfile(
          commonName: "etcd-ca", commonNameIsSAN: true, keyAlgorithm: .ecdsaP256, notBefore: Self.now,
          notAfter: Self.now)))
    #expect(reply.material.certificate == authority.certificate)
  }

  /// A connection to a program that is both a service manager and a manifest writer.
  private func member(_ kind: PluginKind) -> RemotePlugin {
    let path = CompiledPlugin.repository.appending(path: "Tests/PluginHostTests/Plugins/member.py").path
    let setup = PluginSetup(kind: kind, settings: .object([:]), baseFolder: "/")
    return RemotePlugin(name: "member", setup: setup) { () throws(PluginFault) in
      try await ExecutableCarrier.start(
        executable: PluginFile(path: path), kind: kind, hostVersion: "0.1.0", program: CompiledPlugin.quorate
      ) { _ in }
    }
  }

  @Test func `An executable can be a manifest writer, and keeps the contract`() async throws {
    let writer = RemoteManifestWriter(member(.manifestWriter))
    #expect(try await ManifestWriterConformance(writer, nonsense: 20).violations() == [])
  }

  @Test func `An executable can be a service manager, and keeps the contract`() async throws {
    let manager = RemoteServiceManager(member(.serviceManager))
    #expect(try await ServiceManagerConformance(manager, nonsense: 20).violations() == [])
  }

  @Test func `A Python issuer's errors are shown in its own words`() async throws {
    let issuer = CompiledPlugin.issuer("python-issuer") { () throws(PluginFault) in
      try await ExecutableCarrier.start(
        executable: PluginFile(path: Self.pythonIssuer), kind: .certIssuer, hostVersion: "0.1.0",
        program: CompiledPlugin.quorate
      ) { _ in }
    }
    let error = await #expect(throws: PluginError.self) {
      try await issuer.issue(
        IssueBatch(authority: AuthorityMaterial(certificate: try await authority().certificate), requests: []))
    }
    #expect(error?.why == "the CA's certificate is there, but not its private key, so nothing can be issued")
    #expect(error?.fix == "name the files that belong together by ca.certificate and ca.key")
  }

  @Test func `The file that was opened is the one that is started`() async throws {
    let script = try await Script("describe() { hello opened; }")
    let opened = try FileHandle(forReadingFrom: URL(filePath: script.path))
    let file = try #require(OwnedDescriptor(duplicating: opened.fileDescriptor))
    try await script.replace(by: "exit 9")
    let carrier = try await script.start(file: file)
    #expect(carrier.identity.summary == "opened")
    await carrier.close()
  }

  @Test func `An executable finds the files next to it, even if it is started from its open file`() async throws {
    let script = try await Script(#"describe() { . "$QUORATE_PLUGIN_FOLDER/beside.sh"; }"#)
    let beside = URL(filePath: script.path).deletingLastPathComponent().appending(path: "beside.sh")
    try Data("hello found\n".utf8).write(to: beside)
    let opened = try FileHandle(forReadingFrom: URL(filePath: script.path))
    let file = try #require(OwnedDescriptor(duplicating: opened.fileDescriptor))
    for file in [nil, file] {
      let carrier = try await script.start(file: file)
      #expect(carrier.identity.summary == "found")
      await carrier.close()
    }
  }

  @Test func `A thousand questions at once each get their own answer, with secrets`() async throws {
    let script = try await Script("any() { ok \"$message\" \"$secrets\"; }")
    let carrier = try await script.start()
    try await withThrowingTaskGroup(of: Bool.self) { group in
      for number in 0..<1000 {
        group.addTask {
          let text = Array(#"{"version":1,"number":\#(number)}"#.utf8)
          let secret = SecretBytes(Array("secret \(number)".utf8))
          let reply = try await carrier.call(
            "echo", PluginMessage(body: text, secrets: [secret]), deadline: .seconds(60))
          return reply.message.body == text && reply.message.secrets.first?.isEqual(to: secret) == true
        }
      }
      for try await isRight in group { #expect(isRight) }
    }
    await carrier.close()
  }

  @Test func `An executable's messages are shown, and so is its standard error`() async throws {
    let lines = Mutex<[PluginLogLine]>([])
    let script = try await Script(
      """
      any() {
        say '{"log":"a\\u001b[31m","level":"warning"}'
        say '{"progress":"halfway"}'
        say 'on the side' >&2
        ok '{"version":1}'
      }
      """)
    let carrier = try await script.start { line in lines.withLock { $0.append(line) } }
    _ = try await carrier.call("x", PluginMessage(body: Array("{}".utf8)), deadline: .seconds(30))
    await carrier.close()
    let written = lines.withLock { $0 }
    #expect(written.first { $0.level == .warning }?.text == "a [31m")
    #expect(written.first { $0.isProgress }?.text == "halfway")
    #expect(written.contains { $0.text == "on the side" && $0.level == .info })
  }

  @Test func `An executable is told about a cancelled call, and may stop on its own`() async throws {
    let script = try await Script(
      """
      any() { echo '{"progress":"asked"}'; }
      cancelled() { echo "{\\"reply\\":$call,\\"status\\":\\"cancelled\\"}"; }
      """)
    let (asked, isAsked) = AsyncStream.makeStream(of: Void.self)
    let carrier = try await script.start { if $0.isProgress { isAsked.yield() } }
    let task = Task { try await carrier.call("x", PluginMessage(), deadline: .seconds(60)) }
    for await _ in asked { break }
    task.cancel()
    let fault = await #expect(throws: PluginFault.self) { try await task.value }
    #expect(fault?.kind == .cancelled(stopped: true))
    await carrier.close()
  }

  @Test func `An executable gets few variables and no terminal, and may start programs only if allowed`()
    async throws
  {
    let text = """
      any() {
        sh -c true 2>/dev/null && started=yes || started=no
        ok "{\\"started\\":\\"$started\\",\\"variables\\":\\"$(export -p 2>&1 | cut -d= -f1 | tr '\\n' ' ')\\"}"
      }
      """
    // The script's shell also starts programs for its pipeline, so only a script that may start programs can list
    // them.
    let allowed = try await Script(text).start(limits: .init(mayStartPrograms: true))
    let reply = try await allowed.call("x", PluginMessage(), deadline: .seconds(30))
    let answer = String(decoding: reply.message.body, as: UTF8.self)
    #expect(answer.contains("\"started\":\"yes\""), "\(answer)")
    #expect(!answer.contains("SSH_") && !answer.contains("TERM "), "\(answer)")
    await allowed.close()

    let alone = try await Script("any() { (exit 7); ok \"{\\\"status\\\":$?}\"; }").start()
    let fault = await #expect(throws: PluginFault.self) {
      try await alone.call("x", PluginMessage(), deadline: .seconds(30))
    }
    #expect(fault?.said?.lowercased().contains("fork") == true, "\(String(describing: fault))")
    await alone.close()
  }

  @Test(arguments: [
    "any() { echo \"PermissionError: [Errno 1] Operation not permitted: 'openssl'\" >&2; exit 1; }",
    #"""
    any() {
      say "{\"reply\":$call,\"status\":\"failed\",\"message\":{\"version\":1,\"why\":\"fork/exec openssl: operation not permitted\"}}"
    }
    """#,
  ])
  func `If a plugin fails because it may not start programs, the error names the manifest's key`(script: String)
    async throws
  {
    let script = try await Script(script)
    for mayStartPrograms in [false, true] {
      let issuer = CompiledPlugin.issuer("test") { () throws(PluginFault) in
        try await script.start(limits: .init(mayStartPrograms: mayStartPrograms))
      }
      let error = await #expect(throws: PluginError.self) {
        try await issuer.issue(IssueBatch(authority: AuthorityMaterial(certificate: []), requests: []))
      }
      #expect(error?.why.lowercased().contains("operation not permitted") == true, "\(String(describing: error))")
      #expect(error?.fix.contains("`mayStartPrograms: true`") == !mayStartPrograms, "\(String(describing: error))")
    }
  }

  @Test func `An executable that crashes leaves no core dump, even if a program handles them`() async throws {
    let script = try await Script(
      """
      any() {
        while read -r first second rest; do
          [ "$first $second" = 'Max core' ] && ok "{\\"core\\":\\"$rest\\"}"
        done </proc/self/limits
      }
      """)
    let carrier = try await script.start()
    let reply = try await carrier.call("x", PluginMessage(), deadline: .seconds(30))
    let words = String(decoding: reply.message.body, as: UTF8.self).split(separator: " ")
    // The kernel ignores 0 here.
    #expect(words.dropFirst(2).prefix(2) == ["1", "1"], "\(words)")
    await carrier.close()
  }

  @Test func `An executable may ask for a secret`() async throws {
    struct Known: SecretSource {
      func secret(_ request: SecretRequest) async -> SecretBytes? {
        request == SecretRequest(purpose: .loginPassword, subject: "anna", plugin: "test")
          ? SecretBytes(Array("typed".utf8)) : nil
      }
    }
    let script = try await Script(
      """
      any() {
        say "{\\"question\\":5,\\"secret\\":\\"$function\\",\\"subject\\":\\"anna\\"}"
        IFS= read -r line
        case $line in
        *'"secret":'*) line=${line#*'"secret":'}; ok '{}' "[${line%'}'}]" ;;
        *) ok '{}' ;;
        esac
      }
      """)
    let carrier = try await script.start(secrets: Known())
    let reply = try await carrier.call("login-password", PluginMessage(), deadline: .seconds(30))
    #expect(reply.message.secrets.first?.isEqual(to: SecretBytes(Array("typed".utf8))) == true)
    let none = try await carrier.call("key-passphrase", PluginMessage(), deadline: .seconds(30))
    #expect(none.status == .ok && none.message.secrets.isEmpty)
    await carrier.close()
  }

  @Test func `For an executable that is slow to identify itself, no unrelated limit is advised`() async throws {
    let script = try await Script("describe() { :; }")
    let fault = await #expect(throws: PluginFault.self) {
      try await script.start(limits: .init(loading: .milliseconds(200)))
    }
    #expect(fault?.kind == .deadline(milliseconds: 200, stopped: true))
    #expect(fault?.fix == "check what the plugin waits for, then run the same command again")
  }

  @Test func `A transport cannot be an executable`() async throws {
    let fault = await #expect(throws: PluginFault.self) { try await Script("").start(kind: .transport) }
    #expect(
      fault.map { "\($0)" }?.hasSuffix(
        "a transport answers with file descriptors, so it must be a library, not an executable") == true)
  }

  struct Case: Sendable, CustomTestStringConvertible {
    var testDescription: String
    var script: String
    var error: String
    var deadline = Duration.seconds(30)
    var limits = ChildCarrier.Limits()
  }

  private static let unreadable = "the plugin test gave an unreadable answer in x: "

  static let cases = [
    Case(
      testDescription: "exits", script: "any() { echo 'KeyError: 7' >&2; exit 3; }",
      error: "the plugin test ended its process in x, with status 3, and said: KeyError: 7"),
    Case(
      testDescription: "panics as Rust does",
      script: """
        any() {
          echo "thread 'main' panicked at src/main.rs:4:5:" >&2
          echo 'no CA' >&2
          echo 'note: run with a backtrace' >&2
          kill -ABRT $$
        }
        """,
      error: "the plugin test crashed (SIGABRT) in x, and said: thread 'main' panicked at src/main.rs:4:5: no CA"),
    Case(
      testDescription: "is killed", script: "any() { kill -SEGV $$; }",
      error: "the plugin test crashed (SIGSEGV) in x"),
    Case(
      testDescription: "is killed within its answer",
      script: #"any() { printf '{"reply":%s,"message":{"a":"' "$call"; kill -SEGV $$; }"#,
      error: "the plugin test crashed (SIGSEGV) in x"),
    Case(
      testDescription: "is killed while what it started goes on", script: "any() { sleep 3600 & kill -SEGV $$; }",
      error: "the plugin test crashed (SIGSEGV) in x", limits: .init(mayStartPrograms: true)),
    Case(
      testDescription: "hangs", script: "any() { while :; do read -r rest; done; }",
      error: "the plugin test did not answer in x within 300 ms, and was ended", deadline: .milliseconds(300)),
    Case(
      testDescription: "writes garbage", script: "any() { echo debugging; }",
      error: unreadable + "a line on its standard output is not a JSON object: \"debugging\""),
    Case(
      testDescription: "writes a message that is none", script: #"any() { echo '{"secrets":["c2VjcmV0"]'; }"#,
      error: unreadable + "a line on its standard output is not a JSON object"),
    Case(
      testDescription: "writes something other than an answer", script: "any() { echo '{}'; }",
      error: unreadable + "a line on its standard output has none of reply, log, progress and question"),
    Case(
      testDescription: "has another status", script: #"any() { echo "{\"reply\":$call,\"status\":\"maybe\"}"; }"#,
      error: unreadable + "`status` is not one of ok, failed, cancelled and unknown"),
    Case(
      testDescription: "writes secrets that are none",
      script: #"any() { echo "{\"reply\":$call,\"message\":{},\"secrets\":[\"?\"]}"; }"#,
      error: unreadable + "`secrets` is not a list of texts in base 64"),
    Case(
      testDescription: "answers twice", script: "any() { ok '{}'; ok '{}'; }",
      error: "the plugin test answered one call twice in x"),
    Case(
      testDescription: "answers what nobody asked", script: "any() { call=77777777; ok '{}'; }",
      error: "the plugin test answered a call that was never made"),
    Case(
      testDescription: "writes without end", script: "any() { while :; do printf '%s' \"$long\"; done; }",
      error: "the plugin test answered too much in x: a line of more than 22374144 bytes, at most 22374144"),
    Case(
      testDescription: "asks for secrets and reads no answer",
      script: #"any() { while :; do say '{"question":1,"secret":"login-password","subject":"anna"}'; done; }"#,
      error: "the plugin test answered too much in x: questions that wait for an answer, at most 10000"),
    Case(
      testDescription: "closes its output", script: "any() { exec >/dev/null; while :; do read -r rest; done; }",
      error: unreadable + "it closed its standard output"),
    Case(
      testDescription: "does not start", script: "#!/nonexistent/interpreter -x",
      error:
        "the plugin plugin.sh cannot be loaded: the interpreter \"/nonexistent/interpreter\" that it names does not "
        + "exist"
    ),
    Case(
      testDescription: "says nothing of itself", script: "exit 0",
      error: "the plugin plugin.sh ended its process in describe, with status 0"),
    Case(
      testDescription: "does not fit", script: "abi=7.0 id=Test kinds='[\"transport\"]'",
      error: "the plugin plugin.sh does not fit this quorate (abi: expected 1.x, found `7.0`; id: expected 1 to 63 "
        + "characters of a-z, 0-9 and '-', the first one a letter, found `Test`; kinds: expected issuer, found transport)"
    ),
  ]

  @Test(arguments: cases)
  func `A faulty executable only causes its own error`(_ faulty: Case) async throws {
    let script = try await Script(faulty.script)
    let fault = await #expect(throws: PluginFault.self) {
      let carrier = try await script.start(limits: faulty.limits)
      // A second answer to the first call is noticed at the second call at the latest.
      _ = try await carrier.call("x", PluginMessage(), deadline: faulty.deadline)
      for _ in 0..<1000 { _ = try await carrier.call("x", PluginMessage(), deadline: faulty.deadline) }
    }
    let text = fault.map { "\($0)" } ?? ""
    #expect(text == faulty.error || text.hasSuffix(": " + faulty.error), "\(text)")
  }

  @Test func `An executable's process ends with its carrier, and so does what it started`() async throws {
    let seconds = Int.random(in: 1_000_000...9_000_000)
    let script = try await Script("any() { sleep \(seconds) & ok '{}'; }")
    do {
      let carrier = try await script.start(limits: .init(mayStartPrograms: true))
      _ = try await carrier.call("x", PluginMessage(), deadline: .seconds(30))
      #expect(await LocalProgram.run(["pgrep", "-f", "sleep \(seconds)"]).status == 0)
      await carrier.close()
    }
    // A killed process exists until the kernel has removed it.
    let gone = "until ! pgrep -f \"sleep $1\"; do :; done"
    #expect(await LocalProgram.run(["timeout", "60", "sh", "-c", gone, "wait", "\(seconds)"]).status == 0)
  }
}

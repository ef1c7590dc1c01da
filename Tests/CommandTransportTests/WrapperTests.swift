import CommandTransport
import QuorateContracts
import SSHTestHost
import Testing

@Suite struct WrapperTests {
  private static let joining = Wrappers.script(#"exec sh -c "$*""#)

  private func text(_ bytes: [UInt8]) -> String { String(decoding: bytes, as: UTF8.self) }

  private func errorOfOpening(_ through: [String], seconds: Double = 60) async throws -> TransportError {
    let transport = try CommandTransport(through: through)
    return try await #require(throws: TransportError.self) { try await transport.open(seconds: seconds) }
  }

  @Test(arguments: [
    Wrappers.keeping, joining, joining + ["sh", "-c", #"'exec sh -c "$*"'"#, "second"],
    Wrappers.keeping + ["sh", "-c"], Wrappers.script(#"echo Welcome; echo Warning >&2; "$@"; echo Bye >&2"#),
  ])
  func `Output and status are the command's, however the wrapper passes on arguments`(_ through: [String]) async throws
  {
    let transport = try CommandTransport(through: through)
    let reply = try await transport.run(#"echo "a  b $LC_ALL"; printf oops >&2; exit 255"#, on: transport.open())
    #expect(reply.status == .exited(255))
    #expect(text(reply.output) == "a  b C\n" && text(reply.errorOutput) == "oops")
  }

  @Test(arguments: [("10.0.0.6", "infra0 at=10.0.0.6\n"), ("fd00::6", "infra0 at=fd00::6\n"), ("box", "box at=box\n")])
  func `Placeholders become the host's name and address`(_ login: String, _ expected: String) async throws {
    let transport = try CommandTransport(through: ["env", "ON={host} at={address}"])
    #expect(text(try await transport.run("echo $ON", on: transport.open(at: login)).output) == expected)
  }

  @Test(arguments: ["--privileged", "a b", "a;b", "$(id)", "../a", "{address}", "a\nb", ""])
  func `A name that could be an option or more than one word is refused`(_ name: String) async throws {
    let transport = try CommandTransport(through: Wrappers.keeping)
    let error = await #expect(throws: TransportError.self) { try await transport.open(name: name) }
    #expect(error?.code == .unsupported && error?.why.contains("cannot replace {host}") == true)
  }

  @Test(arguments: [[], ["docker", "exec", "-i", "{hots}"], ["docker exec -i {host}"]])
  func `A wrapper without a placeholder, or written as one line, is refused`(_ through: [String]) {
    let error = #expect(throws: PluginError.self) { try CommandTransport(through: through) }
    #expect(error?.setting == "through")
  }

  @Test func `A relative path of the program starts from the configuration's folder`() async throws {
    let transport = try CommandTransport(through: ["./env", "ON={host}"], in: "/usr/bin")
    #expect(text(try await transport.run("echo $ON", on: transport.open()).output) == "infra0\n")
  }

  @Test func `If the wrapper fails, the host is unreachable, and the error has the wrapper's message`() async throws {
    let error = try await errorOfOpening(Wrappers.script("echo No such container: $0 >&2; exit 1"))
    #expect(error.code == .unreachable)
    #expect(error.why.hasSuffix(" infra0` exited with status 1; it said: No such container: infra0"))
  }

  @Test func `A wrapper that is not installed is not taken for a host that is down`() async throws {
    let error = try await errorOfOpening(["quorate-no-such-program", "{host}"])
    #expect(error.code == .unsupported && error.why.hasPrefix("quorate-no-such-program cannot be started"))
  }

  @Test func `A wrapper that hangs is ended after the connect timeout`() async throws {
    let error = try await errorOfOpening(Wrappers.script("exec sleep 600"), seconds: 0.2)
    #expect(error.code == .unreachable && error.why.contains("did not answer within 0.2 seconds"))
  }

  @Test(arguments: [(#""$@" </dev/null"#, "(often -i)"), (#""$@" 2>&1"#, "(often -t)")])
  func `A wrapper that drops the input or mixes the outputs is refused`(_ script: String, _ fix: String) async throws {
    let error = try await errorOfOpening(Wrappers.script(script))
    #expect(error.code == .commandNotStarted && error.fix.contains(fix))
  }

  @Test(arguments: [0, 1])
  func `If a command is cut off, the wrapper's status is not taken for the command's`(_ status: Int) async throws {
    let transport = try CommandTransport(
      through: Wrappers.script(#""$@" || { echo link down >&2; exit \#(status); }"#))
    let connection = try await transport.open()
    let error = await #expect(throws: TransportError.self) {
      try await transport.run("echo half; kill -9 $PPID", on: connection)
    }
    #expect(error?.code == .connectionLost)
    #expect(error?.why.contains("status \(status) before") == true && error?.why.hasSuffix("link down") == true)
  }

  @Test(.enabled(if: TestHost.hasUsers))
  func `Under sudo, each failure is blamed on the right program`() async throws {
    let (server, folder) = (try await TestHost.shared.server(), try await TemporaryFolder())
    let gate = Wrappers.script(#"[ -e \#(folder.path("expired")) ] && echo not logged in >&2 && exit 1; exec "$@""#)
    let allowed = try CommandTransport(
      through: gate + Wrappers.ssh(server, user: "asked"), sudo: true, password: TestHost.password)
    let connection = try await allowed.open()
    #expect(text(try await allowed.run("id -u", on: connection).output) == "0\n")

    let wrong = try CommandTransport(through: Wrappers.ssh(server), sudo: true, password: "wrong")
    let refusal = await #expect(throws: TransportError.self) { try await wrong.run("id", on: wrong.open()) }
    #expect(refusal?.code == .elevationPasswordWrong)

    try folder.write("expired", "")
    let loss = await #expect(throws: TransportError.self) { try await allowed.run("id", on: connection) }
    #expect(loss?.code == .connectionLost && loss?.why.hasSuffix("it said: not logged in") == true)
  }
}

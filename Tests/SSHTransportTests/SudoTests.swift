import QuorateContracts
import QuorateTesting
import SSHTestHost
import SSHTransport
import Testing

@Suite(.enabled(if: TestHost.isAvailable)) struct CountingSudoTests {
  private func run(_ sudo: CountingSudo, _ secrets: TestSecrets) async throws -> TransportError? {
    let server = try await TestHost.shared.server(["SetEnv PATH=\(sudo.path)"])
    let transport = try SSHTransport.forTests(server, ["become": .string("sudo")], secrets: secrets)
    defer { Task { await transport.shutdown() } }
    do throws(TransportError) {
      let opened = try await transport.open(
        OpenRequest(name: "infra0", endpoint: server.endpoint, timeoutSeconds: 60))
      for number in 0..<3 as Range<UInt8> {
        let reply = try await transport.run(
          RunRequest(command: FixedCommand(shell: "cat"), input: [.bytes([number])]), on: opened.connection)
        #expect(reply.output == [number])
      }
      return nil
    } catch {
      return error
    }
  }

  @Test func `If sudo -n counts as a failed login, the password is sent at once`() async throws {
    let sudo = try await CountingSudo()
    let error = try await run(sudo, TestSecrets(password: TestHost.password))
    #expect(error == nil, "\(error?.why ?? "")")
    #expect(try sudo.failedLogins == 0)
  }

  @Test func `Without a password, such a sudo sees one failed login, and the error says what is missing`() async throws
  {
    let sudo = try await CountingSudo()
    let error = try await run(sudo, TestSecrets())
    #expect(error?.why.hasSuffix("for a password, and none was given") == true, "\(error?.why ?? "")")
    #expect(try sudo.failedLogins == 1)
  }
}

@Suite(.enabled(if: TestHost.hasUsers)) struct SudoTests {
  private static let whoami = FixedCommand(shell: "id -u; cat")

  /// The result of one elevated command.
  private func run(
    _ user: String, _ secrets: TestSecrets, times: Int = 1, elevated: Bool = true
  ) async throws -> Result<[RunReply], TransportError> {
    let server = try await TestHost.shared.server()
    let transport = try SSHTransport.forTests(server, ["become": .string("sudo")], secrets: secrets)
    let result: Result<[RunReply], TransportError>
    do throws(TransportError) {
      let opened = try await transport.open(
        OpenRequest(name: "infra0", endpoint: server.endpoint(user: user), timeoutSeconds: 60))
      var replies: [RunReply] = []
      for _ in 0..<times {
        replies.append(
          try await transport.run(
            RunRequest(command: Self.whoami, input: [.bytes(Array("data".utf8))], elevated: elevated),
            on: opened.connection))
      }
      result = .success(replies)
    } catch {
      result = .failure(error)
    }
    await transport.shutdown()
    return result
  }

  private func error(_ result: Result<[RunReply], TransportError>) -> TransportError? {
    if case .failure(let error) = result { error } else { nil }
  }

  @Test func `If sudoers needs no password, none is asked for`() async throws {
    let secrets = TestSecrets(password: TestHost.password)
    let replies = try await run("free", secrets).get()
    #expect(replies.map(\.output) == [Array("0\ndata".utf8)])
    #expect(await secrets.requests.isEmpty)
  }

  @Test(arguments: ["asked", "askedfish", "askedcsh", "askedbanner"])
  func `The password is asked for once, and never becomes data`(_ user: String) async throws {
    let secrets = TestSecrets(password: TestHost.password)
    let replies = try await run(user, secrets, times: 3).get()
    #expect(replies.map(\.output) == [[UInt8]](repeating: Array("0\ndata".utf8), count: 3))
    #expect(replies.map(\.errorOutput) == [[], [], []])
    #expect(await secrets.requests == [SecretRequest(purpose: .becomePassword, subject: user)])
  }

  @Test func `If sudo has cached the password, it is not sent and does not become data`() async throws {
    let secrets = TestSecrets(password: TestHost.password)
    let replies = try await run("cached", secrets, times: 3).get()
    #expect(replies.map(\.output) == [[UInt8]](repeating: Array("0\ndata".utf8), count: 3))
  }

  @Test func `A wrong password is reported as exactly that, and not tried again`() async throws {
    let secrets = TestSecrets(password: "wrong")
    let failure = error(try await run("asked", secrets))
    #expect(failure?.code == .elevationPasswordWrong)
    #expect(failure?.why == "the sudo password of asked is wrong")
    let once = error(try await run("once", secrets))
    #expect(once?.code == .elevationPasswordWrong)
  }

  @Test func `If there is no password, the error says how to give one`() async throws {
    let failure = error(try await run("asked", TestSecrets()))
    #expect(failure?.code == .elevationRefused)
    #expect(failure?.why == "sudo asks asked for a password, and none was given")
    #expect(failure?.fix.contains("--ask-become-pass or --become-pass-fd N") == true)
  }

  @Test func `A user who may not use sudo gets an error that says so`() async throws {
    let failure = error(try await run("barred", TestSecrets(password: TestHost.password)))
    #expect(failure?.code == .elevationRefused)
    #expect(
      failure?.why.hasPrefix("sudo does not allow barred to run programs as root") == true, "\(failure?.why ?? "")")
  }

  @Test func `The error names requiretty`() async throws {
    let failure = error(try await run("terminal", TestSecrets()))
    #expect(failure?.code == .elevationRefused)
    #expect(failure?.why == "sudo on this host requires a terminal (`requiretty`)", "\(failure?.why ?? "")")
  }

  @Test func `A command without special rights runs as the login user`() async throws {
    let secrets = TestSecrets(password: TestHost.password)
    let replies = try await run("asked", secrets, elevated: false).get()
    #expect(replies.first?.output.starts(with: Array("0\n".utf8)) == false)
    #expect(await secrets.requests.isEmpty)
  }

  @Test(arguments: ["otherbash"] + (TestHost.has("/usr/bin/fish") ? ["otherfish"] : []))
  func `A start-up file that starts another shell is named as the cause, not sudo`(_ user: String) async throws {
    let failure = error(try await run(user, TestSecrets()))
    #expect(failure?.code == .commandNotStarted, "\(failure?.why ?? "")")
    #expect(failure?.why.contains("starts another shell") == true, "\(failure?.why ?? "")")
  }

  @Test func `If a shell does not start the command, its own words are shown`() async throws {
    let server = try await TestHost.shared.server()
    let transport = try SSHTransport.forTests(server)
    for (user, word) in [("shut", "This account is currently not available"), ("flood", "wrote more than a mebibyte")] {
      do throws(TransportError) {
        let opened = try await transport.open(
          OpenRequest(name: "infra0", endpoint: server.endpoint(user: user), timeoutSeconds: 60))
        _ = try await transport.run(RunRequest(command: Self.whoami), on: opened.connection)
        Issue.record("\(user) ran a command")
      } catch {
        #expect(error.code == .commandNotStarted && error.why.contains(word), "\(error.why)")
      }
    }
    await transport.shutdown()
  }
}

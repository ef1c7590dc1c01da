import Glibc
import QuorateContracts
import QuorateProcesses
import QuorateTesting
import Testing

/// A sudo whose `sudo -n` counts as a failed login (sudo-rs before 0.2.9), for transports that start programs.
@Suite struct SudoTrialTests {
  private struct Secrets: SecretSource {
    var password: String?
    func secret(_ request: SecretRequest) async -> SecretBytes? { password.map { SecretBytes(Array($0.utf8)) } }
  }

  /// Runs an elevated command, and returns how it was attempted.
  private func attempts(
    _ password: String?, needsPassword: Bool = true
  ) async -> (forms: [ElevationForm], error: TransportError?) {
    let elevation = Elevation(becomesRoot: true, secrets: Secrets(password: password))
    var forms: [ElevationForm] = []
    do throws(TransportError) {
      _ = try await elevation.run(RunRequest(command: FixedCommand(shell: "true")), host: "here", user: "anna") {
        attempt async throws(TransportError) in
        forms.append(attempt.form)
        if attempt.checksSudo { return .sudoSpared }
        if attempt.form == .sudo, needsPassword { return .passwordRequired }
        return .reply(RunReply(status: .exited(0)))
      }
      return (forms, nil)
    } catch {
      return (forms, error)
    }
  }

  @Test func `A configured password is sent at once, without trying sudo -n first`() async {
    let (forms, error) = await attempts("right")
    // The first attempt only found out which kind of sudo it is.
    #expect(forms == [.sudo, .sudoWithPassword] && error == nil)
  }

  @Test func `Without a password, sudo -n is tried once`() async {
    #expect(await attempts(nil, needsPassword: false).forms == [.sudo, .sudo])
    let (forms, error) = await attempts(nil)
    #expect(forms == [.sudo, .sudo])
    #expect(error?.why == "sudo asks anna for a password, and none was given")
  }

  @Test func `If two commands start together without a password, one tries sudo -n`() async throws {
    var template = Array("/tmp/quorate-test-XXXXXX".utf8CString)
    let descriptor = mkstemp(&template)
    let file = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    defer {
      close(descriptor)
      unlink(file)
    }
    let words = [
      "sh", "-c", #"echo tried >>"$0"; echo "sudo: interactive authentication is required" >&2; exit 1"#, file,
    ]
    let trial = PasswordTrial()
    let run = { @Sendable () async throws -> Bool in
      let stop = try #require(CallStop())
      let result = await DetachedThread.value {
        CommandProcess(
          words, .sudo, RunRequest(command: FixedCommand(shell: "true")), password: nil, sudoTrial: trial, host: "here",
          user: "anna", stop: stop
        ).run()
      }
      if case .success(.passwordRequired)? = result { return true }
      return false
    }
    async let one = run()
    async let other = run()
    let areRefused = try await [one, other]
    #expect(areRefused == [true, true])
    #expect(String(decoding: try OperatorFiles().read(file), as: UTF8.self) == "tried\n")
  }
}

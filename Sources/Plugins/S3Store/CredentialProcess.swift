internal import FoundationEssentials
internal import Glibc
internal import QuorateContracts
internal import QuorateProcesses
internal import Synchronization

/// The program that a profile names as `credential_process`. It prints keys, such as those of a role or a single sign-on.
///
/// Source: `ProcessProvider` in botocore's `credentials.py`.
struct CredentialProcess: Sendable {
  /// The last result. All calls to a store share it, so the program runs once and not for each file.
  final class Cache: Sendable {
    fileprivate let entry = Mutex<(command: String, keys: AWSKeys, end: Instant?)?>(nil)
  }

  private struct Output: Decodable {
    var version: Int
    var id, secret, token, expiration: String?

    enum CodingKeys: String, CodingKey {
      case version = "Version"
      case id = "AccessKeyId"
      case secret = "SecretAccessKey"
      case token = "SessionToken"
      case expiration = "Expiration"
    }
  }

  /// Split into words as by a shell, but not run by one. Errors leave it out, because it can contain a secret.
  let command: String
  let profile: String
  let cache: Cache

  private static let timeoutSeconds = 60
  /// Keys are renewed this many seconds before they expire.
  private static let margin: Int64 = 60

  private var name: String { "the `credential_process` of the profile \(profile)" }

  /// Runs the program, unless its last keys are still valid. Blocks.
  func keys(stop: StopFlag) throws(PluginError) -> AWSKeys {
    try cache.entry.withLock { entry throws(PluginError) in
      let soon = Instant(secondsSinceEpoch: Int64(time(nil)) + Self.margin)
      if let entry, entry.command == command, entry.end.map({ soon < $0 }) ?? true { return entry.keys }
      let printed = Data(try run(stop))
      guard let output = try? JSONDecoder().decode(Output.self, from: printed), output.version == 1 else {
        throw failure("does not print keys as JSON with \"Version\": 1")
      }
      let keys = try AWSKeys(id: output.id, secret: output.secret, token: output.token, from: "the output of \(name)")
      // Keys with an unreadable expiry are not reused.
      entry = (command, keys, output.expiration.map { Instant(rfc3339: $0) ?? soon })
      return keys
    }
  }

  private func run(_ stop: StopFlag) throws(PluginError) -> [UInt8] {
    let run: ProgramRun
    switch ChildProcess.start(ShellWords.split(command), isDetached: true) {
    case .failure(let error): throw failure("cannot be started: \(error.text)")
    case .success(let process):
      run = ProgramRun(of: process, seconds: Self.timeoutSeconds, keeping: 1 << 20) { stop.isSet }
    }
    switch run.ending {
    case .ended(.exited(0)): return run.output
    case .timedOut: throw failure("timed out after \(Self.timeoutSeconds) s")
    case .ended, .stopped:
      let said = String(decoding: run.errorOutput, as: UTF8.self).split(whereSeparator: \.isNewline).last
      throw failure("failed" + (said.map { ": \($0.prefix(300))" } ?? ""))
    }
  }

  private func failure(_ text: String) -> PluginError {
    S3Settings.refusal(
      "\(name) \(text)", "run that command yourself, and log in if it asks; here it has no terminal", "profile")
  }
}

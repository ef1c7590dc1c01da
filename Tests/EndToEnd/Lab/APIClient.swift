import Foundation
import Testing

/// A client that creates ten ConfigMaps a second in the namespace `default`, on one node after the other
/// (Tests/Lab/client.py). A write that fails is tried once on each other node.
final class APIClient: Sendable {
  /// What became of the writes in some time.
  struct Account: Sendable, Decodable {
    /// How many were acknowledged, at once or by another node.
    var writes: Int
    /// How many of those had failed on a node before.
    var retried: Int
    /// How many failed on every node.
    var failed: Int
    /// The longest time without an acknowledged write, in seconds.
    var longestGap: Double
    /// Up to ten different reasons for attempts that failed.
    var errors: [String]

    var summary: String {
      "\(writes) writes, \(retried + failed) failed at first, \(failed) on every node, longest gap "
        + String(format: "%.2f s", longestGap)
    }
  }

  private let log: String
  private let program: Program

  private static let command = [Lab.verb("run"), "python3", Lab.verb("client.py")]

  /// Starts it, and waits for the end of its first write.
  init(of someone: Operator) async throws {
    log = someone.folder.appending(path: "client-\(UUID().uuidString.prefix(8)).log").path
    program = try Program(Self.command + ["write", log], in: someone.folder, environment: Lab.variables)
    guard await program.wrote("writing") else { throw Lab.Failure(description: await program.ended().everything) }
  }

  deinit { program.signal(SIGKILL) }

  /// The writes from a moment until now. The one that is under way is waited for.
  func account(since moment: Date = .distantPast) async throws -> Account {
    let text = try await ask("report", from: moment, until: Date())
    let account = try JSONDecoder().decode(Account.self, from: Data(text.utf8))
    // A client that has ended sees no failures either.
    try #require(account.writes + account.failed > 0, "the client does not write")
    return account
  }

  /// The names of the writes that were acknowledged in this time, and that a node which answers does not have.
  func lost(from start: Date = .distantPast, until end: Date = Date()) async throws -> [String] {
    try await ask("lost", from: start, until: end).split(separator: "\n").map(String.init)
  }

  /// Ends it after the write that is under way.
  func stop() async throws {
    program.signal(SIGTERM)
    let ending = await program.ended()
    try #require(ending.status == 0, "\(ending.everything)")
  }

  private func ask(_ verb: String, from start: Date, until end: Date) async throws -> String {
    try await Lab.run(Self.command + [verb, log] + [start, end].map { "\($0.timeIntervalSince1970)" })
  }
}

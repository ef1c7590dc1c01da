import Foundation

/// A user of `quorate`, with a folder that contains the configuration, a home folder, and a place in the network.
final class Operator: Sendable {
  /// Where the commands are run.
  enum Place: Sendable {
    /// On this machine.
    case here
    /// In the lab's network, the only place from which its hosts can be reached.
    case lab
  }

  let place: Place
  let folder: URL

  /// Makes a user with an empty folder, which is removed when the value is released.
  init(at place: Place, in parent: URL? = nil) throws {
    self.place = place
    folder = (parent ?? FileManager.default.temporaryDirectory).appending(
      path: "quorate-operator-\(UUID().uuidString.prefix(8))")
    try FileManager.default.createDirectory(
      at: folder.appending(path: "home"), withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
  }

  deinit { try? FileManager.default.removeItem(at: folder) }

  /// Writes a file into the user's folder.
  func write(_ text: String, to name: String, mode: Int = 0o644) throws {
    let file = folder.appending(path: name)
    try Data(text.utf8).write(to: file)
    try FileManager.default.setAttributes([.posixPermissions: mode], ofItemAtPath: file.path)
  }

  /// The text of a file in the user's folder.
  func read(_ name: String) throws -> String { try String(contentsOf: folder.appending(path: name), encoding: .utf8) }

  /// The journals of all runs.
  var journals: String {
    let runs = folder.appending(path: "home/.local/state/quorate/runs")
    let names = (try? FileManager.default.contentsOfDirectory(atPath: runs.path)) ?? []
    return names.sorted().compactMap { try? String(contentsOf: runs.appending(path: $0), encoding: .utf8) }.joined()
  }

  /// Starts `quorate`.
  ///
  /// - Parameters:
  ///   - arguments: The arguments after `quorate`.
  ///   - secrets: What it can read from the descriptors 3, 4, and so on.
  ///   - programs: A folder to put first in the search path; nil: none.
  func start(_ arguments: [String], secrets: [String] = [], programs: String? = nil) throws -> Program {
    let command = (place == .lab ? [Lab.verb("run")] : []) + [Repository.quorate] + arguments
    var environment = environment
    if let programs { environment["PATH"] = programs + ":" + (environment["PATH"] ?? "/usr/bin:/bin") }
    return try Program(command, in: folder, environment: environment, secrets: secrets)
  }

  /// Runs `quorate` and waits until it ends.
  @discardableResult
  func quorate(_ arguments: String..., secrets: [String] = []) async throws -> Program.Ending {
    try await start(arguments, secrets: secrets).ended()
  }

  /// Runs another program in the same place.
  func run(_ arguments: String...) async throws -> Program.Ending {
    try await Program((place == .lab ? [Lab.verb("run")] : []) + arguments, in: folder, environment: environment)
      .ended()
  }

  private var environment: [String: String] {
    var environment = ProcessInfo.processInfo.environment.filter {
      $0.key == "PATH" || $0.key.hasPrefix("QUORATE_LAB_")
    }
    environment["HOME"] = folder.appending(path: "home").path
    environment["USER"] = "operator"
    environment["LC_ALL"] = "C.UTF-8"
    return environment
  }
}

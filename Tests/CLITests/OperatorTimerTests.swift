import Foundation
import QuorateBundle
import Testing

@testable import quorate

/// The units of a timer, in a folder that systemd does not read.
@Suite struct OperatorTimerTests {
  private let folder = FileManager.default.temporaryDirectory.appending(path: "quorate-timer-\(UUID().uuidString)")

  private func timer(at calendar: String) throws -> OperatorTimer {
    var timer = try OperatorTimer(name: "quorate-test", about: "Test", calendar: calendar, commands: [["version"]])
    timer.folder = folder.path
    return timer
  }

  private var files: [String: String] {
    let names = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
    return names.reduce(into: [:]) { files, name in
      files[name] = try? String(contentsOf: folder.appending(path: name), encoding: .utf8)
    }
  }

  /// Installs a timer that systemd refuses to start.
  ///
  /// - Returns: What systemctl was asked to do.
  private func installRefused(at calendar: String) throws -> [String] {
    let timer = try timer(at: calendar)
    var asked: [String] = []
    #expect(throws: RunFailure.self) {
      try timer.install { words throws(RunFailure) in
        asked.append(words.joined(separator: " "))
        if words.first == "enable" { throw RunFailure(code: "timer.systemctl", what: "refused", why: calendar) }
      }
    }
    return asked
  }

  @Test func `A dollar sign in a folder's name is one in a timer's variables and two in its command`() {
    #expect(OperatorTimer.quoted("/home/a$b") == "\"/home/a$$b\"")
    #expect(OperatorTimer.quoted("HOME=/home/a$b", dollar: "$") == "\"HOME=/home/a$b\"")
  }

  @Test func `A timer that cannot be changed continues as before`() throws {
    defer { try? FileManager.default.removeItem(at: folder) }
    try timer(at: "daily").install { _ in }
    let before = files
    #expect(before.count == 2 && before["quorate-test.timer"]?.contains("OnCalendar=daily") == true)
    let asked = try installRefused(at: "dayly")
    #expect(files == before)
    #expect(asked.suffix(2) == ["daemon-reload", "restart quorate-test.timer"])
  }

  @Test func `A second cluster with the same name does not take over the first one's timer`() throws {
    defer { try? FileManager.default.removeItem(at: folder) }
    func timer(for file: String) throws -> OperatorTimer {
      var timer = try OperatorTimer(
        name: "quorate-test", about: "Test", calendar: "daily", commands: [["certs", "renew", "--file", file, "--yes"]])
      timer.folder = folder.path
      return timer
    }
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    let paths = ["a.yaml", "b.yaml"].map { folder.appending(path: $0).path }
    for path in paths { try Data().write(to: URL(filePath: path)) }
    let first = try timer(for: paths[0])
    try first.checkOwn()
    try first.install { _ in }
    let refused = #expect(throws: RunFailure.self) { try timer(for: paths[1]).checkOwn() }
    #expect(
      refused?.code == "timer.other" && refused?.why.hasSuffix("/a.yaml") == true, "\(String(describing: refused))")
    // The same configuration under another path, and a timer whose configuration no longer exists.
    try timer(for: folder.path + "/./a.yaml").checkOwn()
    try FileManager.default.removeItem(atPath: paths[0])
    try timer(for: paths[1]).checkOwn()
  }

  @Test(arguments: ["Linger=no", "Failed to get user: User ID 1000 is not logged in or lingering"])
  func `The command says how to keep a timer running after logout, if it would stop`(_ said: String) throws {
    let told = try #require(try timer(at: "daily").restingWithoutLogin(of: "ops", as: said))
    #expect(told.severity == .warning && told.what == "quorate-test.timer does not run while ops is logged out")
    #expect(told.fix == "loginctl enable-linger ops")
  }

  @Test(arguments: ["Linger=yes", "Failed to connect to bus: No such file or directory", ""])
  func `Lingering is not advised if it is enabled or unknown`(_ said: String) throws {
    #expect(try timer(at: "daily").restingWithoutLogin(of: "ops", as: said) == nil)
  }

  @Test func `A timer that cannot be installed leaves no unit behind`() throws {
    defer { try? FileManager.default.removeItem(at: folder) }
    let asked = try installRefused(at: "dayly")
    #expect(files.isEmpty)
    #expect(asked.last == "daemon-reload")
  }
}

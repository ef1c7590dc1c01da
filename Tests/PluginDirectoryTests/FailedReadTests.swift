import Foundation
import QuorateContracts
import QuoratePluginMessages
import Testing

@testable import QuoratePluginDirectory

/// What cannot be read is an error, never an empty or a missing file.
@Suite final class FailedReadTests {
  private let path = FileManager.default.temporaryDirectory.path + "/quorate-unreadable-\(UUID().uuidString)"

  deinit { unlink(path) }

  @Test func `A lock file that cannot be looked at does not count as no lock`() throws {
    #expect(PluginLock.read(path) == nil)
    try FileManager.default.createSymbolicLink(atPath: path, withDestinationPath: path)
    #expect(PluginLock.read(path)?.findings.map(\.code) == ["plugin.lock"])
  }

  @Test func `A manifest that cannot be read is not taken for an empty one`() throws {
    let writeOnly = OwnedDescriptor(owning: open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600))
    let file = try TrustedFile(writeOnly, path: path, at: nil)
    let error = #expect(throws: FindingsError.self) { try file.read(limit: 100) }
    #expect(error?.findings.map(\.code) == ["plugin.unreadable"])
  }
}

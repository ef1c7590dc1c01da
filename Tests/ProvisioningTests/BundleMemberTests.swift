import Foundation
import QuoratePlan
import QuorateTesting
import Testing

@testable import QuorateProvisioning

@Suite struct BundleMemberTests {
  /// A folder with an archive of `bin/tool`, `bin/other` and `bin/link`.
  private func archive() async throws -> (folder: String, path: String) {
    let folder = FileManager.default.temporaryDirectory.appending(path: "quorate-members-\(UUID().uuidString)").path
    let made = await LocalProgram.run([
      "sh", "-ec",
      """
      umask 077
      mkdir -p "$0/bin"
      cd "$0"
      echo tool >bin/tool
      echo other >bin/other
      ln -s tool bin/link
      tar -czf archive.tar.gz bin
      """, folder,
    ])
    try #require(made.status == 0, "\(made.errorText)")
    return (folder, folder + "/archive.tar.gz")
  }

  @Test func `Files are taken out of an archive once`() async throws {
    let (folder, path) = try await archive()
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let file = try #require(CacheFolder(folder).file(at: path))
    let members = try await ArchiveMembers(folder: folder).members(["bin/tool", "bin/other"], of: file)
    #expect(members.count == 2)
    let tool = try #require(members["bin/tool"])
    #expect(try bytes(at: tool.path) == Array("tool\n".utf8))
    try FileManager.default.removeItem(atPath: path)
    #expect(try await ArchiveMembers(folder: folder).members(["bin/tool", "bin/other"], of: file) == members)
  }

  @Test(arguments: ["bin/none", "bin/link", "bin"])
  func `What is missing or not a file is an error that names it`(_ name: String) async throws {
    let (folder, path) = try await archive()
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let file = try #require(CacheFolder(folder).file(at: path))
    let refusal = await failure { () async throws(RunFailure) in
      _ = try await ArchiveMembers(folder: folder).members([name], of: file)
    }
    #expect(refusal?.code == "install.archive")
    #expect(refusal?.what == "cannot take \(name) out of \(path)")
  }
}

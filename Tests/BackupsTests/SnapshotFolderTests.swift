import Foundation
import QuorateCore
import Testing

@testable import QuorateBackups

/// Which files of a folder are a cluster's snapshots.
@Suite struct SnapshotFolderTests {
  @Test
  func `What is left of another cluster's snapshot is not counted as this cluster's, even if its name starts the same`()
    async throws
  {
    let folder = FileManager.default.temporaryDirectory.appending(path: "quorate-snapshots-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    for name in [
      "prod-20261129T060512Z.db.partial", "prod-20261129T060513Z.db.age.partial", "prod-eu-20261129T060512Z.db.partial",
      "prod-20261129T060514Z.db", "prod-notes.db.partial",
    ] { try Data().write(to: folder.appending(path: name)) }
    let found = try await SnapshotPlace(folder: folder.path).archive.contents(of: "prod").leftovers
    #expect(found.map(\.name).sorted() == ["prod-20261129T060512Z.db.partial", "prod-20261129T060513Z.db.age.partial"])
  }
}

import Foundation
import Testing

@testable import QuorateBundle

@Suite struct ConfigurationChangeTests {
  @Test func `A configuration that is a link is changed in its place, and the link stays`() throws {
    let files = FileManager.default
    let folder = files.temporaryDirectory.appending(path: "quorate-change-\(UUID().uuidString)")
    try files.createDirectory(at: folder.appending(path: "real"), withIntermediateDirectories: true)
    defer { try? files.removeItem(at: folder) }
    let real = folder.appending(path: "real/prod.yaml").path
    let link = folder.appending(path: "cluster.yaml").path
    try Data("before".utf8).write(to: URL(filePath: real))
    try files.createSymbolicLink(atPath: link, withDestinationPath: "real/prod.yaml")
    try ConfigurationChange(
      reference: ConfigurationReference(file: link, environment: nil, pluginFolders: []), before: Array("before".utf8),
      after: Array("after".utf8), subject: .hosts([])
    ).write()
    #expect(try String(contentsOfFile: real, encoding: .utf8) == "after")
    #expect(try files.destinationOfSymbolicLink(atPath: link) == "real/prod.yaml")
  }
}

import Foundation
import QuoratePlan
import QuorateTesting
import Synchronization

@testable import QuorateProvisioning

/// A release with one program, a server that has it, and a folder for one test.
final class DownloadFixture: Sendable {
  static let tool = ReleaseFile(place: "dl.example/v1.2.3/tool", sums: "dl.example/v1.2.3/tool.sha256")
  /// The program: 300,000 bytes, no two pages the same.
  static let content: [UInt8] = (0..<75_000).flatMap { number -> [UInt8] in
    withUnsafeBytes(of: UInt32(number).littleEndian) { Array($0) }
  }

  let folder: String
  let server: DownloadServer
  private let reported = Mutex<[DownloadEvent]>([])

  /// - Parameter files: What the server has besides the program and its sum.
  init(faults: [DownloadServer.Fault] = [], files: [String: [UInt8]] = [:]) async throws {
    folder = FileManager.default.temporaryDirectory.appending(path: "quorate-download-\(UUID().uuidString)").path
    try FileManager.default.createDirectory(
      atPath: folder, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
    let sum = await Self.sum(of: Self.content)
    server = try DownloadServer(
      files.merging([Self.tool.place: Self.content, Self.tool.sums: Array("\(sum)  tool\n".utf8)]) { first, _ in first
      },
      faults: [Self.tool.place: faults])
  }

  /// Must be called at the end of the test.
  func end() {
    server.stop()
    try? FileManager.default.removeItem(atPath: folder)
  }

  /// What one run uses.
  ///
  /// - Parameter skopeo: What stands in for `skopeo`; nil: it is not installed.
  func cache(silence: Int = 30, skopeo: [String]? = nil) -> DownloadCache {
    let skopeo = skopeo ?? [folder + "/none"]
    return DownloadCache(folder: folder + "/cache", mirror: server.url, silence: silence, skopeo: skopeo) {
      [self] event in
      if case .progress = event { return }
      reported.withLock { $0.append(event) }
    }
  }

  /// What was reported, without the time that it took: `fetched tool`.
  var events: [String] {
    reported.withLock { events in
      events.map { event in
        switch event {
        case .progress(let name, _, _): "progress \(name)"
        case .fetched(let name, _, _): "fetched \(name)"
        case .kept(let name): "kept \(name)"
        }
      }
    }
  }

  /// The first byte of each request for the program.
  var starts: [Int] { server.requests.filter { $0.place == Self.tool.place }.map(\.start) }

  /// What `sha256sum` says.
  static func sum(of content: [UInt8]) async -> String {
    String(await LocalProgram.run(["sha256sum"], input: content).text.prefix(64))
  }
}

/// The failure that some work ends with; nil: it succeeds.
func failure(
  of work: () async throws(RunFailure) -> Void
) async -> RunFailure? {
  do throws(RunFailure) { try await work() } catch { return error }
  return nil
}

/// A file's content.
func bytes(at path: String) throws -> [UInt8] { Array(try Data(contentsOf: URL(filePath: path))) }

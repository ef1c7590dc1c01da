import Foundation
import QuoratePlan
import QuorateTesting
import Testing

@testable import QuorateProvisioning

@Suite struct BundleTests {
  private static let runtime = ReleaseFile(
    place: "github.com/containerd/containerd/releases/download/v1.7.27/containerd-1.7.27-linux-amd64.tar.gz",
    sums: "github.com/containerd/containerd/releases/download/v1.7.27/containerd-1.7.27-linux-amd64.tar.gz.sha256sum")
  private static let image = "registry.example/etcd:3.5.21-0"

  private static let contents = BundleContents(
    kubernetes: Version(1, 33, 4), etcd: Version(3, 5, 21), architecture: "amd64",
    files: [DownloadFixture.tool, runtime], images: [image])

  /// A server with the release, and a bundle of it.
  private func bundle() async throws -> (fixture: DownloadFixture, path: String, index: BundleIndex) {
    let runtime = Array("runtime".utf8)
    let sum = await DownloadFixture.sum(of: runtime)
    let fixture = try await DownloadFixture(files: [
      Self.runtime.place: runtime, Self.runtime.sums: Array("\(sum)  \(Self.runtime.name)\n".utf8),
    ])
    // In place of skopeo: writes the archive that the last argument names.
    let script = fixture.folder + "/skopeo"
    try Data("for last; do :; done\nfile=${last#*:}\necho image >\"${file%%:*}\"\n".utf8)
      .write(to: URL(filePath: script))
    let path = fixture.folder + "/site.quorate"
    let writer = BundleWriter(cache: fixture.cache(skopeo: ["sh", script]), contents: Self.contents)
    return (fixture, path, try await writer.write(to: path, isReplacing: false))
  }

  @Test func `A mirror that lacks a file serves its substitute`() async throws {
    let fixture = try await DownloadFixture()
    defer { fixture.end() }
    var wanted = CatalogProgram.containerd.release(Version(1, 7, 27), .amd64)
    wanted.substitutes.append(DownloadFixture.tool)
    #expect(try await fixture.cache().available(wanted).release == DownloadFixture.tool)
  }

  @Test func `A bundle has all files, and gives them out without the server`() async throws {
    let (fixture, path, index) = try await bundle()
    defer { fixture.end() }
    fixture.server.stop()
    #expect(try BundleIndex(ofBundleAt: path) == index)
    #expect(index.files.count == 5 && index.versions == ["containerd": "1.7.27"])
    let files = BundleFile(path: path, cacheFolder: fixture.folder + "/other")
    #expect(try await bytes(at: files.file(DownloadFixture.tool).path) == DownloadFixture.content)
    #expect(try await bytes(at: files.file(Self.runtime).path) == Array("runtime".utf8))
    #expect(try await files.versions() == ["containerd": "1.7.27"])
    #expect(files.origin(of: Self.runtime) == "the bundle site.quorate")
    let image = try #require(try await files.image(Self.image, architecture: "amd64"))
    #expect(try bytes(at: image.path) == Array("image\n".utf8))
  }

  @Test func `A bundle says what it does not have, and leaves other images to the hosts`() async throws {
    let (fixture, path, _) = try await bundle()
    defer { fixture.end() }
    let files = BundleFile(path: path, cacheFolder: fixture.folder + "/other")
    let newer = ReleaseFile(place: "dl.example/v2/tool", sums: "dl.example/v2/tool.sha256")
    let noFile = await failure { () async throws(RunFailure) in _ = try await files.file(newer) }
    #expect(noFile?.code == "install.not-in-bundle")
    #expect(noFile?.why == "it is for Kubernetes 1.33.4 with etcd 3.5.21 on amd64")
    for (name, architecture) in [("registry.example/etcd:3.6.0-0", "amd64"), (Self.image, "arm64")] {
      let noImage = await failure { () async throws(RunFailure) in
        _ = try await files.image(name, architecture: architecture)
      }
      #expect(noImage?.code == "install.not-in-bundle", "\(name)")
    }
    #expect(try await files.image("registry.site:5000/etcd:3.5.21-0", architecture: "amd64") == nil)
  }

  @Test func `A damaged file of a bundle is refused until the bundle is whole`() async throws {
    let (fixture, path, _) = try await bundle()
    defer { fixture.end() }
    let whole = try bytes(at: path)
    let place = try #require(whole.firstRange(of: DownloadFixture.content.prefix(4096)))
    var damaged = whole
    damaged[place.lowerBound + 100] ^= 1
    try Data(damaged).write(to: URL(filePath: path))
    let files = BundleFile(path: path, cacheFolder: fixture.folder + "/other")
    let refusal = await failure { () async throws(RunFailure) in _ = try await files.file(DownloadFixture.tool) }
    #expect(refusal?.code == "install.wrong-sum")
    #expect(try await bytes(at: files.file(Self.runtime).path) == Array("runtime".utf8))
    try Data(whole).write(to: URL(filePath: path))
    #expect(try await bytes(at: files.file(DownloadFixture.tool).path) == DownloadFixture.content)
  }

  @Test func `An incomplete bundle and other files are refused before anything is used`() async throws {
    let (fixture, path, index) = try await bundle()
    defer { fixture.end() }
    func code(_ content: some Collection<UInt8>) throws -> String? {
      try Data(content).write(to: URL(filePath: path))
      do throws(RunFailure) { _ = try BundleIndex(ofBundleAt: path) } catch { return error.code }
      return nil
    }
    let whole = try bytes(at: path)
    #expect(try code(whole) == nil)
    #expect(try code(whole.prefix(whole.count / 2)) == "install.bundle-truncated")
    #expect(try code(whole.prefix(600)) == "install.bundle-truncated")
    for content in [[], Array("text".utf8), DownloadFixture.content, Array(whole.dropFirst(512))] {
      #expect(try code(content) == "install.bundle")
    }
    // The header of the index, and the index.
    let end = 512 + index.text.count
    let newer = String(decoding: whole.prefix(end), as: UTF8.self).replacing("\"format\" : 1", with: "\"format\" : 2")
    #expect(try code(Array(newer.utf8) + whole.dropFirst(end)) == "install.bundle-format")
  }

  @Test func `Any damage to the head of a bundle ends in an error or an index`() async throws {
    let (fixture, path, index) = try await bundle()
    defer { fixture.end() }
    let whole = try bytes(at: path)
    var numbers = RepeatableNumbers(seed: 50)
    var readable = 0
    for _ in 0..<EveryTest.inputs(2000) {
      var damaged = whole
      for _ in 0..<Int.random(in: 1...4, using: &numbers) {
        damaged[Int.random(in: 0..<2048, using: &numbers)] = UInt8.random(in: .min ... .max, using: &numbers)
      }
      try Data(damaged.prefix(8192)).write(to: URL(filePath: path))
      truncate(path, off_t(whole.count))
      do throws(RunFailure) {
        readable += try BundleIndex(ofBundleAt: path).files.count == index.files.count ? 1 : 0
      } catch { #expect(error.code.hasPrefix("install.bundle")) }
    }
    #expect(readable > 0)
  }

  @Test func `An unpacked bundle is a mirror`() async throws {
    let (fixture, path, index) = try await bundle()
    defer { fixture.end() }
    let folder = fixture.folder + "/unpacked"
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: false)
    let unpacked = await LocalProgram.run(["tar", "-xf", path, "-C", folder])
    #expect(unpacked.status == 0, "\(unpacked.errorText)")
    var files = ["versions.json": try bytes(at: folder + "/versions.json")]
    for file in index.files { files[file.place] = try bytes(at: "\(folder)/\(file.place)") }
    let server = try DownloadServer(files)
    defer { server.stop() }
    let mirror = DownloadCache(folder: fixture.folder + "/third", mirror: server.url) { _ in }
    #expect(try await mirror.versions() == index.versions)
    #expect(try await bytes(at: mirror.file(DownloadFixture.tool).path) == DownloadFixture.content)
    #expect(try await bytes(at: mirror.file(Self.runtime).path) == Array("runtime".utf8))
  }

  @Test func `An existing file is replaced only on request, and no partial file stays`() async throws {
    let (fixture, path, index) = try await bundle()
    defer { fixture.end() }
    let before = try bytes(at: path)
    let writer = BundleWriter(cache: fixture.cache(), contents: Self.contents)
    let refusal = await failure { () async throws(RunFailure) in
      _ = try await writer.write(to: path, isReplacing: false)
    }
    #expect(refusal?.code == "install.exists")
    #expect(try bytes(at: path) == before)
    #expect(try await writer.write(to: path, isReplacing: true) == index)
    #expect(!FileManager.default.fileExists(atPath: path + ".partial"))
  }

  @Test func `A bundle of c080bfc2 has all that a bare host needs`() async throws {
    let path = URL(filePath: #filePath).appending(path: "../../Released/c080bfc2/site.quorate").standardized.path
    let index = try BundleIndex(ofBundleAt: path)
    #expect(index.kubernetes == Version(1, 33, 4) && index.etcd == Version(3, 5, 21) && index.files.count == 10)
    let cache = NSTemporaryDirectory() + "quorate-bundle-" + UUID().uuidString
    defer { try? FileManager.default.removeItem(atPath: cache) }
    let supply = ReleaseSupply(files: BundleFile(path: path, cacheFolder: cache), cacheFolder: cache)
    #expect(
      try await supply.installation(of: .ofBareHost, on: .host()).items.map(\.words) == [
        "runc v1.4.3", "containerd v2.3.4", "kubelet v1.33.4", "swap off", "registry.k8s.io/etcd:3.5.21-0",
      ])
  }
}

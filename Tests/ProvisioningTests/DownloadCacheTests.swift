import Foundation
import QuoratePlan
import Testing

@testable import QuorateProvisioning

@Suite struct DownloadCacheTests {
  private let tool = DownloadFixture.tool

  @Test func `A file is fetched once, and checked in the next run without the server`() async throws {
    let fixture = try await DownloadFixture()
    defer { fixture.end() }
    let first = fixture.cache()
    let stored = try await first.file(tool)
    #expect(try bytes(at: stored.path) == DownloadFixture.content)
    #expect(stored.count == DownloadFixture.content.count)
    let sum = await DownloadFixture.sum(of: DownloadFixture.content)
    #expect(stored.sha256 == sum)
    #expect(try await first.file(tool) == stored)
    fixture.server.stop()
    #expect(try await fixture.cache().file(tool) == stored)
    #expect(fixture.events == ["fetched tool", "kept tool"])
    #expect(fixture.starts == [0])
  }

  @Test(arguments: [DownloadServer.Fault.endsAfter(100_000), .stallsAfter(100_000)])
  func `A transfer that is cut off or falls silent continues where it ended`(_ fault: DownloadServer.Fault) async throws
  {
    let fixture = try await DownloadFixture(faults: [fault])
    defer { fixture.end() }
    // Long enough for a busy machine, on which a server that works can be silent for a second too.
    let stored = try await fixture.cache(silence: 5).file(tool)
    #expect(try bytes(at: stored.path) == DownloadFixture.content)
    #expect(fixture.starts == [0, 100_000])
  }

  @Test func `The next run continues what an interrupted one has left`() async throws {
    let fixture = try await DownloadFixture(faults: [.endsAfter(100_000), .answers(503)])
    defer { fixture.end() }
    let refusal = await failure { () async throws(RunFailure) in _ = try await fixture.cache().file(tool) }
    #expect(refusal?.code == "install.refused" && refusal?.why.contains("503") == true)
    #expect(try await bytes(at: fixture.cache().file(tool).path) == DownloadFixture.content)
    #expect(fixture.starts == [0, 100_000, 100_000])
  }

  @Test func `A server that cannot send a part sends the whole file, and it is right`() async throws {
    let fixture = try await DownloadFixture(faults: [.endsAfter(100_000), .sendsAll])
    defer { fixture.end() }
    #expect(try await bytes(at: fixture.cache().file(tool).path) == DownloadFixture.content)
  }

  @Test(arguments: [10, 300_000, 400_000])
  func `What is left of another file is thrown away`(_ count: Int) async throws {
    let fixture = try await DownloadFixture()
    defer { fixture.end() }
    let cache = fixture.cache()
    let path = try cache.folder.path(of: tool.place)
    try Data(repeating: 7, count: count).write(to: URL(filePath: path + ".partial"))
    #expect(try await bytes(at: cache.file(tool).path) == DownloadFixture.content)
    #expect(fixture.starts == [count, 0])
    #expect(!FileManager.default.fileExists(atPath: path + ".partial"))
  }

  @Test func `A file with another sum is refused, with both sums, and nothing of it stays`() async throws {
    let fixture = try await DownloadFixture()
    defer { fixture.end() }
    let other = Array("something else".utf8)
    fixture.server.put(other, at: tool.place)
    let cache = fixture.cache()
    let refusal = await failure { () async throws(RunFailure) in _ = try await cache.file(tool) }
    #expect(refusal?.code == "install.wrong-sum")
    for content in [other, DownloadFixture.content] {
      let sum = await DownloadFixture.sum(of: content)
      #expect(refusal?.why.contains(sum) == true)
    }
    let left = try FileManager.default.contentsOfDirectory(atPath: cache.folder.path + "/dl.example/v1.2.3")
    #expect(left == ["tool.sha256"])
  }

  @Test func `A file that changed in the cache is fetched again`() async throws {
    let fixture = try await DownloadFixture()
    defer { fixture.end() }
    let path = try await fixture.cache().file(tool).path
    var content = DownloadFixture.content
    content[1000] ^= 1
    try Data(content).write(to: URL(filePath: path))
    #expect(try await bytes(at: fixture.cache().file(tool).path) == DownloadFixture.content)
    #expect(fixture.events == ["fetched tool", "fetched tool"])
  }

  @Test func `What a server does not have is named with its address`() async throws {
    let fixture = try await DownloadFixture()
    defer { fixture.end() }
    let file = ReleaseFile(place: "dl.example/v9/tool", sums: "dl.example/v9/tool.sha256")
    let refusal = await failure { () async throws(RunFailure) in _ = try await fixture.cache().file(file) }
    #expect(refusal?.code == "install.not-found")
    #expect(refusal?.what == "there is no \(fixture.server.url)/dl.example/v9/tool.sha256")
  }

  @Test func `A server of another kind, and none at all, are told apart`() async throws {
    let fixture = try await DownloadFixture(faults: [.greets("SSH-2.0-OpenSSH_9.2\r\n")])
    defer { fixture.end() }
    let other = await failure { () async throws(RunFailure) in _ = try await fixture.cache().file(tool) }
    #expect(other?.code == "install.not-http")
    let closed = try DownloadServer([:], isClosed: true)
    defer { closed.stop() }
    let mirror = closed.url.replacing("://", with: "://user:canary@") + "/"
    let cache = DownloadCache(folder: fixture.folder, mirror: mirror) { _ in }
    let none = await failure { () async throws(RunFailure) in _ = try await cache.file(tool) }
    #expect(none?.code == "install.unreachable")
    #expect(none?.what == "\(closed.url)/\(tool.sums) cannot be reached")
  }

  @Test func `Runs at the same time fetch a file once`() async throws {
    let fixture = try await DownloadFixture()
    defer { fixture.end() }
    let paths = try await withThrowingTaskGroup(of: String.self) { group in
      for _ in 0..<6 { group.addTask { try await fixture.cache().file(DownloadFixture.tool).path } }
      return try await group.reduce(into: Set<String>()) { $0.insert($1) }
    }
    #expect(paths.count == 1)
    #expect(fixture.starts == [0])
  }

  @Test func `Cancelling ends a transfer, and keeps what has come`() async throws {
    let fixture = try await DownloadFixture(faults: [.stallsAfter(100_000)])
    defer { fixture.end() }
    let (progress, continuation) = AsyncStream.makeStream(of: Void.self)
    let cache = DownloadCache(folder: fixture.folder, mirror: fixture.server.url) { _ in continuation.yield() }
    let fetching = Task {
      await failure { () async throws(RunFailure) in _ = try await cache.file(DownloadFixture.tool) }
    }
    for await _ in progress { break }
    fetching.cancel()
    let refusal = await fetching.value
    #expect(refusal?.code == "transport.cancelled")
    #expect(try bytes(at: try cache.folder.path(of: tool.place) + ".partial").count > 0)
  }

  @Test func `A full disk is reported as one`() async throws {
    let fixture = try await DownloadFixture()
    defer { fixture.end() }
    let url = "\(fixture.server.url)/\(tool.place)"
    let outcome = try await CancellableWork.run { stop throws(RunFailure) -> FileTransfer.Outcome? in
      let full = open("/dev/full", O_WRONLY | O_CLOEXEC)
      defer { close(full) }
      let transfer = FileTransfer(stop: stop, report: { _, _ in })
      return transfer?.fetch(url, to: full, from: 10, silence: 30)
    }
    #expect(outcome == .notWritten(ENOSPC))
    #expect(RunFailure.notStored("/cache/tool", error: ENOSPC).code == "install.disk-full")
  }

  @Test func `A mirror says which versions it has, or need not`() async throws {
    let silent = try await DownloadFixture()
    defer { silent.end() }
    #expect(try await silent.cache().versions().isEmpty)
    let fixture = try await DownloadFixture(files: ["versions.json": Array(#"{"containerd": "1.6.20"}"#.utf8)])
    defer { fixture.end() }
    #expect(try await fixture.cache().versions() == ["containerd": "1.6.20"])
    fixture.server.put(Array("<html>".utf8), at: "versions.json")
    let refusal = await failure { () async throws(RunFailure) in _ = try await fixture.cache().versions() }
    #expect(refusal?.code == "install.versions")
  }

  @Test func `Nothing is kept where other users can write, nor outside the cache`() async throws {
    let fixture = try await DownloadFixture()
    defer { fixture.end() }
    let folder = CacheFolder(fixture.folder)
    let outside = await failure { () throws(RunFailure) in _ = try folder.path(of: "a/../../b") }
    #expect(outside?.code == "install.file")
    try FileManager.default.setAttributes([.posixPermissions: 0o777], ofItemAtPath: fixture.folder)
    let open = await failure { () throws(RunFailure) in _ = try folder.path(of: "a/b") }
    #expect(open?.code == "install.file")
  }

  @Test func `An image is fetched for its architecture, once, and left to the hosts without skopeo`() async throws {
    let fixture = try await DownloadFixture()
    defer { fixture.end() }
    // Writes its arguments as the archive, as the last one says: docker-archive:FILE:NAME.
    let script = fixture.folder + "/skopeo"
    try Data("#!/bin/sh\nfor last; do :; done\nfile=${last#*:}\necho \"$*\" >\"${file%%:*}\"\n".utf8)
      .write(to: URL(filePath: script))
    let name = "registry.example:5000/etcd:3.5.21-0"
    let image = try await fixture.cache(skopeo: ["sh", script]).image(name, architecture: "arm64")
    let stored = try #require(image)
    let text = String(decoding: try bytes(at: stored.path), as: UTF8.self)
    #expect(text.hasPrefix("--override-os linux --override-arch arm64 copy docker://\(name) docker-archive:"))
    #expect(text.hasSuffix(":\(name)\n"))
    let cache = fixture.cache()
    #expect(try await cache.image(name, architecture: "arm64") == stored)
    #expect(try await cache.image(name, architecture: "amd64") == nil)
    #expect(fixture.events == ["fetched \(name)", "kept \(name)"])
  }

  @Test func `A skopeo that outlived its run cannot change the image that the next one fetches`() async throws {
    let fixture = try await DownloadFixture()
    defer { fixture.end() }
    let script = fixture.folder + "/skopeo"
    try Data("for last; do :; done\nfile=${last#*:}\necho image >\"${file%%:*}\"\n".utf8)
      .write(to: URL(filePath: script))
    let cache = fixture.cache(skopeo: ["sh", script])
    let name = "registry.example/etcd:3.5.21-0"
    let place = try #require(DownloadCache.place(ofImage: name, architecture: "amd64"))
    let partial = URL(filePath: try cache.folder.path(of: place) + ".partial")
    try Data("half".utf8).write(to: partial)
    let outlived = try FileHandle(forWritingTo: partial)
    let image = try #require(try await cache.image(name, architecture: "amd64"))
    try outlived.write(contentsOf: Data("the other half".utf8))
    #expect(try bytes(at: image.path) == Array("image\n".utf8))
  }

  @Test func `What comes from a mirror is kept below the cache, without the mirror's password`() {
    let folder = DownloadCache.folder(ofMirror: "https://user:canary@mirror.example:8080/../../a/./b/")
    #expect(folder == "https:/mirror.example:8080/a/b")
  }
}

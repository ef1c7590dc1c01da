import Foundation
import QuorateContracts
import QuorateTesting
import Synchronization
import Testing

@testable import S3Store

/// What the store `s3` sends, and what it does if servers fail.
@Suite(.timeLimit(.minutes(10))) struct S3FaultTests {
  private static let secret = "canary-of-the-secret-key"
  private static let token = "canary-of-the-token"

  private func store(
    _ server: ScriptedServer, _ address: String = "s3://backups/prod", silence: Int? = nil
  ) throws -> S3Store {
    var settings = try S3Settings(
      .object([
        "address": .string(address), "endpoint": .string(server.url), "region": .string("eu-central-1"),
        "encryption": .string("AES256"),
      ]), baseFolder: "/")
    (settings.pauses, settings.silence) = ([0, 0, 0], silence)
    (settings.singleLimit, settings.partSize) = (100, 60)
    let keys = [
      "AWS_ACCESS_KEY_ID": "operator", "AWS_SECRET_ACCESS_KEY": Self.secret, "AWS_SESSION_TOKEN": Self.token,
    ]
    return S3Store(settings, environment: AWSEnvironment { keys[$0] })
  }

  /// The answers of a server that accepts everything and stores nothing.
  @Sendable private static func usual(_ request: ReceivedRequest) -> ScriptedAnswer {
    if request.method == "HEAD" { return ScriptedAnswer(404) }
    if request.query == "uploads=" {
      return ScriptedAnswer(
        200, "<InitiateMultipartUploadResult><UploadId>a+b/c=</UploadId></InitiateMultipartUploadResult>")
    }
    if request.query.hasPrefix("list-type") || request.query.contains("&list-type") {
      return ScriptedAnswer(200, "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>")
    }
    if request.method == "POST" {
      return ScriptedAnswer(200, "\n  <CompleteMultipartUploadResult><ETag>a-3</ETag></CompleteMultipartUploadResult>")
    }
    return ScriptedAnswer(200, fields: ["etag": "\"tag\"", "x-amz-server-side-encryption": "AES256"])
  }

  private func putting(_ count: Int, to store: S3Store) async throws {
    let pipe = Pipe()
    try pipe.fileHandleForWriting.write(contentsOf: Data(repeating: 7, count: count))
    try pipe.fileHandleForWriting.close()
    let content = PutRequest.Content.descriptor(pipe.fileHandleForReading.fileDescriptor, count: Int64(count))
    try await store.put(PutRequest(name: "a b+ä.db", content: content))
    try pipe.fileHandleForReading.close()
  }

  @Test func `Every request is signed as Amazon describes, and its only secret is the session token`()
    async throws
  {
    let server = try ScriptedServer { request, _ in Self.usual(request) }
    defer { server.stop() }
    let store = try store(server)
    try await putting(150, to: store)
    _ = try await store.get(GetRequest(name: "a%2Fb", output: .collected(limit: 9)))
    _ = try await store.list()
    #expect(server.requests.count >= 7)
    #expect(!server.requests.isEmpty)
    for request in server.requests {
      let fault = SignatureCheck.fault(in: request, secret: Self.secret, region: "eu-central-1")
      #expect(fault == nil, "\(request.method) \(request.path)?\(request.query): \(fault ?? "")")
      #expect(request.fields["x-amz-security-token"] == Self.token)
      #expect(!"\(request)".contains(Self.secret))
    }
    #expect(server.requests.contains { $0.path == "/backups/prod/a%20b%2B%C3%A4.db" })
    #expect(server.requests.filter { $0.fields["x-amz-server-side-encryption"] == "AES256" }.count == 1)
  }

  @Test func `Only a part that failed is sent again`() async throws {
    let failures = FailureCount()
    let server = try ScriptedServer { request, _ in
      if request.query.hasPrefix("partNumber=2"), failures.next() <= 2 { return ScriptedAnswer(503) }
      return Self.usual(request)
    }
    defer { server.stop() }
    try await putting(150, to: store(server))
    let parts = server.requests.filter { $0.query.hasPrefix("partNumber") }.map { $0.query.dropFirst(11).prefix(1) }
    #expect(parts.sorted() == ["1", "2", "2", "2", "3"])
    let end = try #require(server.requests.last)
    #expect(end.query == "uploadId=a%2Bb%2Fc%3D")
    #expect(String(decoding: end.body, as: UTF8.self).contains("<PartNumber>3</PartNumber><ETag>\"tag\"</ETag>"))
  }

  @Test func `A part does not wait for the one before it, and the tags are still in order`() async throws {
    let third = DispatchSemaphore(value: 0)
    let server = try ScriptedServer { request, _ in
      if request.query.hasPrefix("partNumber=2") { third.wait() }
      if request.query.hasPrefix("partNumber=3") { third.signal() }
      var answer = Self.usual(request)
      if request.method == "PUT" { answer.fields["etag"] = String(request.query.dropFirst(11).prefix(1)) }
      return answer
    }
    defer { server.stop() }
    try await putting(150, to: store(server))
    let list = String(decoding: try #require(server.requests.last).body, as: UTF8.self)
    for number in 1...3 { #expect(list.contains("<PartNumber>\(number)</PartNumber><ETag>\(number)</ETag>")) }
  }

  @Test func `A server that serves one connection at a time gets all parts`() async throws {
    let first = Mutex<Int32?>(nil)
    let refused = DispatchSemaphore(value: 0)
    let server = try ScriptedServer { request, _ in
      if request.query == "uploads=" { first.withLock { $0 = request.connection } }
      guard request.query.hasPrefix("partNumber"), !request.query.hasPrefix("partNumber=1") else {
        return Self.usual(request)
      }
      let isFirst = first.withLock { $0 == request.connection }
      // The first connection waits until another one has had a part.
      if isFirst { refused.wait() }
      refused.signal()
      return isFirst ? Self.usual(request) : ScriptedAnswer(503)
    }
    defer { server.stop() }
    try await putting(150, to: store(server))
    let list = String(decoding: try #require(server.requests.last).body, as: UTF8.self)
    for number in 1...3 { #expect(list.contains("<PartNumber>\(number)</PartNumber>")) }
  }

  @Test func `An upload that cannot be finished is removed, with a second attempt if necessary`() async throws {
    let failures = FailureCount()
    let server = try ScriptedServer { request, _ in
      if request.method == "DELETE" { return ScriptedAnswer(failures.next() == 1 ? 503 : 204) }
      return request.query.hasPrefix("partNumber=2") ? ScriptedAnswer(500) : Self.usual(request)
    }
    defer { server.stop() }
    await #expect(throws: SnapshotStoreError.self) { try await putting(150, to: store(server)) }
    #expect(server.requests.suffix(3).map(\.method) == ["PUT", "DELETE", "DELETE"])
    #expect(server.requests.last?.query == "uploadId=a%2Bb%2Fc%3D")
  }

  @Test(arguments: [50, 150])
  func `If two runs write the same name at the same moment, one of them gets an error`(count: Int) async throws {
    let server = try ScriptedServer { request, _ in
      // Another upload's object arrived between the check and this request.
      request.fields["if-none-match"] == "*" ? ScriptedAnswer(412) : Self.usual(request)
    }
    defer { server.stop() }
    let error = await #expect(throws: SnapshotStoreError.self) { try await putting(count, to: store(server)) }
    #expect(error?.code == .exists, "\(String(describing: error))")
  }

  @Test func `A file whose acknowledgement was lost is not mistaken for another run's`() async throws {
    let kept = Mutex<String?>(nil)
    let server = try ScriptedServer { request, _ in
      let mark = kept.withLock { $0 }
      switch request.method {
      case "HEAD": return mark.map { ScriptedAnswer(200, fields: ["x-amz-meta-upload": $0]) } ?? ScriptedAnswer(404)
      case _ where mark != nil: return ScriptedAnswer(412)
      default:
        kept.withLock { $0 = request.fields["x-amz-meta-upload"] }
        return ScriptedAnswer(200, "lost", endsAfter: 0)
      }
    }
    defer { server.stop() }
    try await putting(50, to: store(server))
    #expect(server.requests.map(\.method) == ["HEAD", "PUT", "PUT", "HEAD"])
  }

  @Test(arguments: [
    (50, "PUT", "<html>Please log in</html>"), (150, "PUT", "<html>Please log in</html>"), (150, "POST", "   \n"),
    (150, "POST", "<html>Please log in</html>"),
  ])
  func `Status 200 alone does not mean that a file is stored`(count: Int, method: String, page: String) async throws {
    let server = try ScriptedServer { request, _ in
      request.method == method && request.query != "uploads=" ? ScriptedAnswer(200, page) : Self.usual(request)
    }
    defer { server.stop() }
    let error = await #expect(throws: SnapshotStoreError.self) { try await putting(count, to: store(server)) }
    #expect(error?.why == "the answer has status 200, but is not the confirmation that S3 sends")
  }

  @Test func `Expired keys are called expired, although the answer to HEAD has no body`() async throws {
    let server = try ScriptedServer { _, _ in ScriptedAnswer(400, "<Error><Code>ExpiredToken</Code></Error>") }
    defer { server.stop() }
    let error = await #expect(throws: SnapshotStoreError.self) { try await putting(50, to: store(server)) }
    #expect(error?.code == .denied && error?.why == "the keys have expired")
  }

  @Test(arguments: [("retention=", "v1"), ("legal-hold=", "v1"), ("retention=", "null"), ("none", "v1")])
  func `A snapshot whose lock the keys may not see is not hidden`(denied: String, version: String) async throws {
    let server = try ScriptedServer { request, _ in
      if request.query == denied { return ScriptedAnswer(403, "<Error><Code>AccessDenied</Code></Error>") }
      return ScriptedAnswer(request.method == "GET" ? 404 : 200, fields: ["x-amz-version-id": version])
    }
    defer { server.stop() }
    let store = try store(server)
    let mayBeLocked = denied != "none" && version != "null"
    #expect(try await (store.lock(of: "a.db")?.contains("cannot be seen") == true) == mayBeLocked)
    try? await store.delete("a.db")
    #expect(server.requests.contains { $0.method == "DELETE" } != mayBeLocked)
  }

  @Test(arguments: [(501, ""), (400, "<Error><Code>NotImplemented</Code></Error>")])
  func `A server that does not support conditions gets the file without one`(status: Int, body: String) async throws {
    let server = try ScriptedServer { request, _ in
      request.fields["if-none-match"] == nil ? Self.usual(request) : ScriptedAnswer(status, body)
    }
    defer { server.stop() }
    try await putting(150, to: store(server))
    #expect(server.requests.last?.query == "uploadId=a%2Bb%2Fc%3D")
  }

  @Test(arguments: [50, 150])
  func `A server that ignores the wish to encrypt keeps nothing, and gets no second part`(count: Int) async throws {
    let server = try ScriptedServer { request, _ in
      var answer = Self.usual(request)
      answer.fields["x-amz-server-side-encryption"] = nil
      return answer
    }
    defer { server.stop() }
    let error = await #expect(throws: SnapshotStoreError.self) { try await putting(count, to: store(server)) }
    #expect(error?.why == "the server does not encrypt, although the store's settings ask for it")
    #expect(server.requests.count { $0.method == "PUT" } == 1)
    #expect(server.requests.last?.method == "DELETE")
  }

  @Test func `A server that cannot encrypt is reported with the setting that asks for it`() async throws {
    let server = try ScriptedServer { request, _ in
      request.method == "HEAD"
        ? ScriptedAnswer(404) : ScriptedAnswer(400, "<Error><Code>InvalidRequest</Code><Message></Message></Error>")
    }
    defer { server.stop() }
    let error = await #expect(throws: SnapshotStoreError.self) { try await putting(50, to: store(server)) }
    #expect(error?.why == "the server answers with status 400 (InvalidRequest)")
    #expect(error?.fix.contains("remove `encryption`") == true)
  }

  @Test func `A store that becomes full says so, and keeps no part`() async throws {
    let server = try ScriptedServer { request, _ in
      request.query.hasPrefix("partNumber=2")
        ? ScriptedAnswer(507, "<Error><Code>XMinioStorageFull</Code><Message>No room.</Message></Error>")
        : Self.usual(request)
    }
    defer { server.stop() }
    let error = await #expect(throws: SnapshotStoreError.self) { try await putting(150, to: store(server)) }
    #expect(error?.why == "the server says: No room." && error?.fix == "make room in the store")
    #expect(server.requests.last?.method == "DELETE")
  }

  @Test func `A store that disappears in the middle of a file is given up after some attempts`() async throws {
    let server = try ScriptedServer { request, _ in
      request.method == "HEAD" || request.query == "uploads="
        ? Self.usual(request) : ScriptedAnswer(200, "gone", endsAfter: 0)
    }
    defer { server.stop() }
    let error = await #expect(throws: SnapshotStoreError.self) { try await putting(150, to: store(server)) }
    #expect(error?.code == .unreachable)
    #expect(server.requests.count { $0.query.hasPrefix("partNumber=1") } == 4)
  }

  @Test func `A store that accepts a request and never answers is given up`() async throws {
    let end = DispatchSemaphore(value: 0)
    let server = try ScriptedServer { request, _ in
      end.wait()
      // A caller that waits for the next attempt is released too.
      end.signal()
      return Self.usual(request)
    }
    defer {
      end.signal()
      server.stop()
    }
    let error = await #expect(throws: SnapshotStoreError.self) { try await store(server, silence: 1).list() }
    #expect(error?.code == .unreachable && error?.why.contains("silent for too long") == true)
  }

  @Test func `A store that denies deletion says so, and is asked once`() async throws {
    let server = try ScriptedServer { request, _ in
      request.method == "DELETE"
        ? ScriptedAnswer(403, "<Error><Code>AccessDenied</Code><Message>Access Denied.</Message></Error>")
        : ScriptedAnswer(200)
    }
    defer { server.stop() }
    let error = await #expect(throws: SnapshotStoreError.self) { try await store(server).delete("a.db") }
    #expect(error?.code == .denied)
    #expect(server.requests.map(\.method) == ["HEAD", "DELETE"])
  }

  @Test func `A lock is reported before anything is removed`() async throws {
    let server = try ScriptedServer { request, _ in
      ScriptedAnswer(
        200,
        fields: request.path.hasSuffix("kept.db")
          ? ["x-amz-object-lock-retain-until-date": "2099-01-01T00:00:00Z"] : [:])
    }
    defer { server.stop() }
    let store = try store(server)
    #expect(try await store.lock(of: "kept.db") == "it is locked until 2099-01-01T00:00:00Z")
    #expect(try await store.lock(of: "free.db") == nil)
    #expect(!server.requests.isEmpty && server.requests.allSatisfy { $0.method == "HEAD" })
  }

  /// rclone answers with 200 where others answer with 206.
  @Test(arguments: [206, 200])
  func `If the connection is lost, a snapshot is read on from the same place`(status: Int) async throws {
    let text = String(repeating: "0123456789", count: 100)
    let server = try ScriptedServer { request, count in
      if request.method == "HEAD" { return ScriptedAnswer(200, fields: ["etag": "\"tag\""]) }
      guard let range = request.fields["range"] else { return ScriptedAnswer(200, text, endsAfter: 333) }
      let start = Int(range.dropFirst("bytes=".count).dropLast()) ?? 0
      return ScriptedAnswer(
        status, String(text.dropFirst(start)), fields: ["content-range": "bytes \(start)-999/1000"],
        endsAfter: count < 4 ? 100 : nil)
    }
    defer { server.stop() }
    let file = FileManager.default.temporaryDirectory.appending(path: "quorate-\(UUID().uuidString)")
    try Data().write(to: file)
    defer { try? FileManager.default.removeItem(at: file) }
    let handle = try FileHandle(forWritingTo: file)
    let request = GetRequest(name: "a", output: .descriptor(handle.fileDescriptor))
    #expect(try await store(server).get(request).bytes == 1000)
    #expect(try String(contentsOf: file, encoding: .utf8) == text)
    #expect(
      !server.requests.dropFirst(2).isEmpty
        && server.requests.dropFirst(2).allSatisfy { $0.fields["if-match"] == "\"tag\"" })
  }

  @Test func `Other programs' keys, paths and folders are not listed, and all pages are read`() async throws {
    let pages = [
      ("prod/..", "prod/a%2Bb.db", "true"), ("other/x.db", "prod/", "true"), ("prod/.", "prod/c+d.db", "false"),
    ]
    let server = try ScriptedServer { _, count in
      let (first, second, isCut) = pages[min(count, 2)]
      let keys = [first, second].map { "<Contents><Key>\($0)</Key><Size>5</Size></Contents>" }.joined()
      return ScriptedAnswer(
        200,
        "<?xml version=\"1.0\"?><ListBucketResult xmlns=\"x\"><EncodingType>url</EncodingType>\(keys)"
          + "<IsTruncated>\(isCut)</IsTruncated><NextContinuationToken>t&amp;+\(count)</NextContinuationToken>"
          + "</ListBucketResult>")
    }
    defer { server.stop() }
    #expect(try await store(server).list().map(\.name) == ["a+b.db", "c d.db"])
    #expect(server.requests.map { $0.query.hasPrefix("continuation-token=t%26%2B") } == [false, true, true])
    #expect(
      server.requests.compactMap { SignatureCheck.fault(in: $0, secret: Self.secret, region: "eu-central-1") } == [])
  }

  @Test(arguments: [
    (403, "SignatureDoesNotMatch", SnapshotStoreError.Code.denied), (403, "AccessDenied", .denied),
    (404, "NoSuchBucket", .absent), (400, "AuthorizationHeaderMalformed", .failed), (200, "InternalError", .failed),
    (507, "XMinioStorageFull", .failed),
  ])
  func `A server's refusal is reported, without what was signed`(
    status: Int, code: String, kind: SnapshotStoreError.Code
  ) async throws {
    let server = try ScriptedServer { _, _ in
      ScriptedAnswer(
        status, "<Error><Code>\(code)</Code><Message>It is so.</Message><StringToSign>canary</StringToSign></Error>",
        fields: ["x-amz-bucket-region": "eu-west-1"])
    }
    defer { server.stop() }
    let error = await #expect(throws: SnapshotStoreError.self) { try await store(server).list() }
    #expect(error?.code == kind, "\(String(describing: error))")
    #expect(!"\(String(describing: error))".contains("canary"))
    if code.hasPrefix("Authorization") { #expect(error?.why == "the bucket is in the region eu-west-1") }
  }

  @Test func `A missing server is reported soon, and so is one that does not speak S3`() async throws {
    let port = LoopbackPorts.free()[0]
    let settings = try S3Settings(
      .object(["address": .string("s3://backups"), "endpoint": .string("http://127.0.0.1:\(port)")]), baseFolder: "/")
    let keys = ["AWS_ACCESS_KEY_ID": "a", "AWS_SECRET_ACCESS_KEY": "b"]
    let nobody = S3Store(settings, environment: AWSEnvironment { keys[$0] })
    let error = await #expect(throws: SnapshotStoreError.self) { try await nobody.list() }
    #expect(error?.code == .unreachable)
    let other = try ScriptedServer { _, _ in ScriptedAnswer(200, "<html><body>Hello") }
    defer { other.stop() }
    let told = await #expect(throws: SnapshotStoreError.self) { try await store(other).list() }
    #expect(told?.why == "what answers there does not speak S3")
  }
}

/// Counts calls from any thread.
private final class FailureCount: Sendable {
  private let count = Mutex(0)

  func next() -> Int {
    count.withLock { count in
      count += 1
      return count
    }
  }
}

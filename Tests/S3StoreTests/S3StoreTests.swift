import Foundation
import QuorateContracts
import QuorateTesting
import S3TestServer
import Testing

@testable import S3Store

/// The store `s3` with real servers on this machine.
@Suite(.timeLimit(.minutes(10))) struct S3StoreTests {
  private static let ownServer = ProcessInfo.processInfo.environment["QUORATE_S3_ENDPOINT"]

  private static func settings(_ url: String, _ address: String) throws -> S3Settings {
    var settings = try S3Settings(.object(["address": .string(address), "endpoint": .string(url)]), baseFolder: "/")
    // Servers do not accept smaller parts.
    (settings.singleLimit, settings.partSize) = (6 << 20, 5 << 20)
    return settings
  }

  private static let environment = AWSEnvironment { S3TestServer.keys[$0] }

  private static func store(_ server: S3TestServer, _ address: String = "s3://backups/prod") throws -> S3Store {
    S3Store(try settings(server.url, address), environment: environment)
  }

  /// What the store does wrong with a server, even with a file in parts.
  private static func violations(with program: S3TestServer.Program) async throws -> [String] {
    let server = try await S3TestServer(program)
    defer { server.stop() }
    return await SnapshotStoreConformance(try store(server), largest: 11 << 20).violations()
  }

  @Test(.needs(.moto)) func `It keeps the contract of stores with moto`() async throws {
    #expect(try await Self.violations(with: .moto) == [])
  }

  @Test(.needs(.rclone)) func `It keeps the contract of stores with rclone`() async throws {
    #expect(try await Self.violations(with: .rclone) == [])
  }

  @Test(.needs(.minio)) func `It keeps the contract of stores with MinIO`() async throws {
    #expect(try await Self.violations(with: .minio) == [])
  }

  @Test(.needs(.seaweed)) func `It keeps the contract of stores with SeaweedFS, but for a backslash`() async throws {
    // It reads a backslash as a slash, so such a file is in a folder below. No snapshot is called like that.
    #expect(try await Self.violations(with: .seaweed).filter { !$0.contains("a\\b") } == [])
  }

  @Test(.needs(.moto)) func `A whole bucket can be the store`() async throws {
    let server = try await S3TestServer(.moto)
    defer { server.stop() }
    let found = await SnapshotStoreConformance(try Self.store(server, "s3://backups")).violations()
    #expect(found == [])
  }

  /// Its keys come from where the store looks for them, and it needs a bucket `backups`.
  @Test(.enabled("QUORATE_S3_ENDPOINT names no server") { ownServer != nil })
  func `It keeps the contract of stores with the server that you name`() async throws {
    let settings = try Self.settings(try #require(Self.ownServer), "s3://backups/quorate-test")
    let found = await SnapshotStoreConformance(S3Store(settings), largest: 11 << 20).violations()
    #expect(found == [])
  }

  @Test(.needs(.moto)) func `A snapshot that moto has locked stays, and the message says until when`() async throws {
    try await Self.keepsWhatIsLocked(.moto)
  }

  @Test(.needs(.minio)) func `A snapshot that MinIO has locked stays too`() async throws {
    try await Self.keepsWhatIsLocked(.minio)
  }

  @Test(.needs(.seaweed)) func `A snapshot that SeaweedFS has locked stays too`() async throws {
    try await Self.keepsWhatIsLocked(.seaweed)
  }

  private static func keepsWhatIsLocked(_ program: S3TestServer.Program) async throws {
    let server = try await S3TestServer(program)
    defer { server.stop() }
    let settings = try Self.settings(server.url, "s3://locked/prod")
    var session = try S3Session(settings, Self.environment, stop: StopFlag())
    let locked = S3Request(
      method: .put, key: "prod/kept",
      fields: [
        "x-amz-object-lock-mode: GOVERNANCE", "x-amz-object-lock-retain-until-date: 2099-01-01T00:00:00Z",
      ], body: [120])
    _ = try session.ask("cannot lock an object") { locked }
    let store = try Self.store(server, "s3://locked/prod")
    try await store.put(PutRequest(name: "free", content: .bytes([1])))
    let error = await #expect(throws: SnapshotStoreError.self) { try await store.delete("kept") }
    #expect(error?.code == .locked && error?.why.contains("2099-01-01") == true)
    try await store.delete("free")
    #expect(try await store.list().map(\.name) == ["kept"])
  }
}

extension Trait where Self == ConditionTrait {
  /// For tests with a server that may be missing.
  fileprivate static func needs(_ program: S3TestServer.Program) -> Self {
    .enabled("\(program.rawValue) is not here, or has no S3") { await program.isInstalled }
  }
}

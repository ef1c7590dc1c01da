public import QuorateContracts

/// The store `s3`: a folder in a bucket, on any server that speaks Amazon's protocol.
public struct S3Store: SnapshotStore {
  /// How this plugin is named, configured and made.
  public static let registration = PluginRegistration(
    descriptor: PluginDescriptor(
      id: S3Settings.plugin, kind: .snapshotStore, version: "1.0.0",
      summary: "A bucket of Amazon S3, or of any server that speaks its protocol.", settings: S3Settings.schema),
    make: .snapshotStore { (settings, context) throws(PluginError) in
      S3Store(try S3Settings(settings, baseFolder: context.baseFolder))
    })

  private let settings: S3Settings
  private let environment: AWSEnvironment

  init(_ settings: S3Settings, environment: AWSEnvironment = .own) {
    self.settings = settings
    self.environment = environment
  }

  /// The objects in the folder, without those in its subfolders.
  public func list() async throws(SnapshotStoreError) -> [StoredFile] {
    try await session { session throws(SnapshotStoreError) in
      let what = "cannot list \(settings.address(of: ""))"
      var files: [StoredFile] = []
      var token: String?
      repeat {
        let page = S3Request(
          method: .get,
          query: [
            "list-type": "2", "prefix": settings.prefix, "delimiter": "/", "encoding-type": "url",
          ].merging(token.map { ["continuation-token": $0] } ?? [:]) { $1 })
        let answer = try session.ask(what) { page }
        guard let list = XMLElement(answer.body), list.name == "ListBucketResult" else {
          throw SnapshotStoreError(
            .failed, what: what, why: "what answers there does not speak S3", fix: "check the endpoint")
        }
        let isEncoded = list["EncodingType"] == "url"
        for object in list.all("Contents") {
          guard let written = object["Key"], let bytes = object["Size"].flatMap({ Int64($0) }), bytes >= 0 else {
            throw SnapshotStoreError(
              .failed, what: what, why: "the server lists an object without a name or a size",
              fix: "see the server's log")
          }
          let key = isEncoded ? S3Request.decoded(written) : written
          let name = String(key.dropFirst(settings.prefix.count))
          guard key.hasPrefix(settings.prefix), StoredFile.isName(name) else { continue }
          files.append(StoredFile(name: name, address: settings.address(of: name), bytes: bytes))
        }
        let isCut = list["IsTruncated"] == "true"
        let next = isCut ? list["NextContinuationToken"] : nil
        // A partial list would look like a complete one. And a server that sends the same page forever is not
        // followed.
        guard !isCut || next != nil && next != token, files.count <= 1_000_000 else {
          throw SnapshotStoreError(
            .failed, what: what, why: "the server's list does not end",
            fix: "use another folder, or see the server's log")
        }
        token = next
      } while token != nil
      return files
    }
  }

  /// Sends a file: up to 64 MiB in one request, a larger one in parts.
  @discardableResult
  public func put(_ request: PutRequest) async throws(SnapshotStoreError) -> StoredFile {
    let key = try key(of: request.name)
    return try await session { session throws(SnapshotStoreError) in
      let address = settings.address(of: request.name)
      let what = "cannot write \(address)"
      // Credentials that may only write get a 403, whether the object exists or not.
      let look = S3Request(method: .head, key: key)
      guard try session.ask(what, accepting: [403, 404], { look }).status != 200 else {
        throw SnapshotStoreError(
          .exists, what: "\(address) exists", why: "a snapshot is never written over another file",
          fix: "run the same command again: each snapshot has its own name")
      }
      var upload = S3Upload(session, key: key, what: what)
      return StoredFile(name: request.name, address: address, bytes: try upload.send(request.content))
    }
  }

  /// Reads an object. If the connection is lost, it continues from there.
  public func get(_ request: GetRequest) async throws(SnapshotStoreError) -> GetReply {
    let key = try key(of: request.name)
    return try await session { session throws(SnapshotStoreError) in
      let what = "cannot read \(settings.address(of: request.name))"
      let output = S3Output(request.output, stop: session.stop)
      var tag: String?
      do throws(SnapshotStoreError) {
        // Reading can only continue with the same object.
        let look = S3Request(method: .head, key: key)
        if case .descriptor = request.output { tag = try session.ask(what, accepting: [403], { look }).fields["etag"] }
        _ = try session.ask(what, to: output.take) {
          var next = S3Request(method: .get, key: key)
          if output.count > 0 {
            next.fields = ["range: bytes=\(output.count)-"] + (tag.map { ["if-match: \($0)"] } ?? [])
            next.expected = 206
          }
          return next
        }
      } catch {
        guard let why = output.fault else { throw error }
        throw SnapshotStoreError(why.code, what: what, why: why.text, fix: why.fix)
      }
      return GetReply(bytes: output.count, output: output.collected)
    }
  }

  /// Deletes an object, unless it is locked.
  public func delete(_ name: String) async throws(SnapshotStoreError) {
    let key = try key(of: name)
    try await session { session throws(SnapshotStoreError) in
      let what = "cannot remove \(settings.address(of: name))"
      if let lock = try session.lock(on: key, what) { throw lock }
      let request = S3Request(method: .delete, key: key, expected: 204)
      _ = try session.ask(what, accepting: [404]) { request }
    }
  }

  /// Why an object may not be removed: it is locked, or the keys may not see whether it is.
  public func lock(of name: String) async throws(SnapshotStoreError) -> String? {
    let key = try key(of: name)
    return try await session { session throws(SnapshotStoreError) in
      try session.lock(on: key, "cannot look at \(settings.address(of: name))")?.why
    }
  }

  private func key(of name: String) throws(SnapshotStoreError) -> String {
    // A server, or a proxy before it, could read `..` as the parent folder.
    guard StoredFile.isName(name) else { throw .noName(name) }
    return settings.prefix + name
  }

  /// Carries out a call on its own thread.
  private func session<Value: Sendable>(
    _ body: @escaping @Sendable (inout S3Session) throws(SnapshotStoreError) -> Value
  ) async throws(SnapshotStoreError) -> Value {
    try await DetachedThread.run(orThrow: SnapshotStoreError.noThread) { stop throws(SnapshotStoreError) in
      var session = try S3Session(settings, environment, stop: stop)
      return try body(&session)
    }
  }
}

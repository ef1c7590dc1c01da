internal import Glibc
internal import QuorateContracts

/// A file on its way to the server: in one request, or in parts if it is large. What is sent stays in memory until
/// the server has it, so that it can be sent again.
struct S3Upload {
  var session: S3Session
  let key: String
  /// What could not be done, for the error.
  let what: String

  private var settings: S3Settings { session.settings }

  /// A mark on the object that distinguishes this upload from another one of the same name.
  private let mark = "\(UInt64.random(in: .min ... .max))"
  private static let markField = "x-amz-meta-upload"
  private static let encryptionField = "x-amz-server-side-encryption"

  /// What the server keeps with the object, and how it is to encrypt it.
  private var fields: [String] {
    ["\(Self.markField): \(mark)"] + (settings.encryption.map { ["\(Self.encryptionField): \($0)"] } ?? [])
  }

  init(_ session: S3Session, key: String, what: String) {
    self.session = session
    self.key = key
    self.what = what
  }

  /// Sends the whole file.
  ///
  /// - Returns: The number of bytes.
  mutating func send(_ content: PutRequest.Content) throws(SnapshotStoreError) -> Int64 {
    switch content {
    case .bytes(let bytes):
      try sendWhole(bytes)
      return Int64(bytes.count)
    case .descriptor(let descriptor, let count):
      var source = UploadSource(source: descriptor, count: count, stop: session.stop, what: what)
      if count <= settings.singleLimit {
        try sendWhole(try source.read(upTo: count))
      } else {
        try sendParts(source)
      }
      return count
    }
  }

  private mutating func sendWhole(_ bytes: [UInt8]) throws(SnapshotStoreError) {
    let answer = try claim(S3Request(method: .put, key: key, fields: fields, body: bytes))
    // After a 412, the answer that would say so was lost.
    guard answer.status != 412, !isEncrypted(answer) else { return }
    let request = S3Request(method: .delete, key: key, expected: 204)
    let isGone = (try? session.ask(what, accepting: [404]) { request }) != nil
    throw notEncrypted(isGone ? "" : ", and the file is still there in plain text")
  }

  /// Whether the server encrypts as asked. Some servers ignore it. The others confirm it, at the latest in the answer to
  /// a file or its first part (MinIO).
  private func isEncrypted(_ answers: S3Answer...) -> Bool {
    settings.encryption == nil || answers.contains { $0.fields[Self.encryptionField] != nil }
  }

  private func notEncrypted(_ state: String = "") -> SnapshotStoreError {
    SnapshotStoreError(
      .failed, what: what, why: "the server does not encrypt, although the store's settings ask for it" + state,
      fix: "use another server; or remove `encryption` from the settings, and encrypt here with --through")
  }

  /// Sends the request that creates the object, unless the key has one by then: if two uploads run at the same time,
  /// one of them fails here. A server that does not know such conditions keeps either one.
  ///
  /// - Parameter others: Statuses other than success that are not errors.
  private mutating func claim(
    _ request: S3Request, accepting others: Set<Int> = []
  ) throws(SnapshotStoreError) -> S3Answer {
    var conditional = request
    conditional.fields.append("if-none-match: *")
    let unknown = "NotImplemented"
    let answer = try session.ask(what, accepting: others.union([412, 501]), orCode: unknown) { conditional }
    if answer.status == 501 || XMLElement(answer.body)?["Code"] == unknown {
      return try session.ask(what, accepting: others) { request }
    }
    guard answer.status == 412 else { return answer }
    // The object may be this upload's own: the answer to an earlier attempt was lost.
    let look = S3Request(method: .head, key: key)
    guard try session.ask(what, accepting: [403, 404], { look }).fields[Self.markField] == mark else {
      throw SnapshotStoreError(
        .exists, what: what, why: "another run has written a file of this name at the same moment",
        fix: "run the same command again: each snapshot has its own name")
    }
    return answer
  }

  private mutating func sendParts(_ source: UploadSource) throws(SnapshotStoreError) {
    let begin = S3Request(method: .post, key: key, query: ["uploads": ""], fields: fields)
    let answer = try session.ask(what) { begin }
    guard let id = XMLElement(answer.body)?["UploadId"], !id.isEmpty else {
      throw SnapshotStoreError(
        .failed, what: what, why: "the server does not say how to send a large file", fix: "see the server's log")
    }
    do throws(SnapshotStoreError) {
      let parts = S3Parts(of: source, key: key, upload: id, settings)
      // The first part goes alone: its answer says whether the server encrypts.
      if let first = try parts.sendNext(by: &session), !isEncrypted(answer, first) { throw notEncrypted() }
      try finish(try parts.sendRest(by: &session), upload: id, source.count)
    } catch {
      abortUpload(upload: id)
      throw error
    }
  }

  private mutating func finish(
    _ tags: [String], upload: String, _ count: Int64
  ) throws(SnapshotStoreError) {
    let parts = tags.enumerated().map { index, tag in
      "<Part><PartNumber>\(index + 1)</PartNumber><ETag>\(XMLElement.escaped(tag))</ETag></Part>"
    }
    let list =
      "<CompleteMultipartUpload xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">\(parts.joined())"
      + "</CompleteMultipartUpload>"
    // Some servers join the parts before they answer.
    let request = S3Request(
      method: .post, key: key, query: ["uploadId": upload], body: Array(list.utf8), silence: 600,
      expectsTagInBody: true)
    let answer = try claim(request, accepting: [404])
    guard answer.status == 404 else { return }
    // Either the answer to an earlier attempt was lost, or the upload no longer exists.
    let look = S3Request(method: .head, key: key)
    let there = try session.ask(what, accepting: [404]) { look }
    guard there.status == 200, there.fields["content-length"] == "\(count)",
      there.fields[Self.markField, default: mark] == mark
    else {
      throw SnapshotStoreError(
        .failed, what: what, why: "the server has forgotten what was sent", fix: "run the same command again")
    }
  }

  /// Aborts a multipart upload. If that fails too, the bucket's lifecycle rule for incomplete uploads must clean up.
  private func abortUpload(upload: String) {
    // If the caller has cancelled, the session's own connection sends nothing more. The caller still waits for this
    // one, so there are few attempts.
    guard let connection = try? S3Connection(session.server, stop: StopFlag()) else { return }
    let request = S3Request(method: .delete, key: key, query: ["uploadId": upload], expected: 204, silence: 5)
    for pause in settings.pauses.prefix(2) + [0] {
      // Any answer is final, unless it means that trying later may help.
      if case .answered(let answer) = connection.send(request),
        S3Refusal(answer, isExpected: (200..<300).contains(answer.status))?.isRetryable != true
      {
        return
      }
      poll(nil, 0, Int32(pause))
    }
  }
}

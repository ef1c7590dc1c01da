internal import QuorateContracts

/// A server's explanation for not doing what it was asked.
struct S3Refusal {
  private let status: Int
  /// The name of the error; empty: the answer has none.
  let code: String
  private let message: String
  private let region: String?

  /// Reads an answer; nil if it is not a refusal.
  ///
  /// - Parameter isExpected: Whether the status means success.
  init?(_ answer: S3Answer, isExpected: Bool) {
    let body = answer.body.isEmpty ? nil : XMLElement(answer.body)
    if isExpected, body?.name != "Error" { return nil }
    status = answer.status
    code = body?["Code"] ?? ""
    // The rest of an error can contain the key's id and the signed text.
    message = String((body?["Message"] ?? "").filter { !$0.isNewline }.prefix(300))
    region = answer.fields["x-amz-bucket-region"] ?? body?["Region"]
  }

  /// Whether a retry may succeed.
  var isRetryable: Bool {
    [408, 429, 500, 502, 503, 504].contains(status)
      || ["RequestTimeout", "SlowDown", "InternalError", "OperationAborted", "BadDigest", "ConditionalRequestConflict"]
        .contains(code)
  }

  /// Whether the server rejects the request without saying why.
  var isVague: Bool { code.isEmpty && [400, 401, 403].contains(status) }

  /// The error for the caller.
  func error(_ what: String, _ settings: S3Settings, _ request: S3Request) -> SnapshotStoreError {
    let said = message.isEmpty ? "the server answers with status \(status)" : "the server says: \(message)"
    func refusal(_ kind: SnapshotStoreError.Code, _ why: String, fix: String) -> SnapshotStoreError {
      SnapshotStoreError(kind, what: what, why: why, fix: fix)
    }
    // Servers have different names for an object's lock.
    let isLocked = ["lock", "retention", "worm"].contains { message.lowercased().contains($0) }
    switch code {
    case _ where request.method == .delete && isLocked && status < 500:
      return refusal(.locked, said, fix: "it can go when its lock has ended")
    case "NoSuchBucket":
      return refusal(.absent, "there is no bucket \(settings.bucket)", fix: "make it, or correct the address")
    case "NoSuchKey": return refusal(.absent, "nothing has this name there", fix: "see quorate snapshot list")
    case _ where code.isEmpty && status == 404:
      return refusal(.absent, "nothing has this name there", fix: "see quorate snapshot list")
    case "ConditionalRequestConflict":
      return refusal(.exists, "another run is writing a file of this name", fix: "run the same command again")
    case "RequestTimeTooSkewed":
      return refusal(
        .denied, "the server's clock and this machine's differ too much", fix: "correct this machine's clock")
    case "AuthorizationHeaderMalformed", "PermanentRedirect", "IllegalLocationConstraintException":
      return refusal(
        .failed, region.map { "the bucket is in the region \($0)" } ?? said,
        fix: region.map { "add `region: \($0)` to the store's settings, or set AWS_REGION" } ?? "check the region")
    case _ where status == 301 || status == 307 || status == 400 && code.isEmpty && region != nil:
      return refusal(
        .failed, region.map { "the bucket is in the region \($0)" } ?? "the server redirects the request",
        fix: "check the region and the endpoint")
    case "ExpiredToken", "TokenRefreshRequired":
      return refusal(
        .denied, "the keys have expired",
        fix: "get new keys, then run the same command again; a profile with `credential_process` renews them itself")
    case "InvalidToken", "InvalidTokenId":
      return refusal(.denied, said, fix: "get new keys, then run the same command again")
    case "InvalidAccessKeyId", "SignatureDoesNotMatch":
      return refusal(
        .denied, said, fix: "check the keys in the environment or in ~/.aws/credentials, and which profile is meant")
    case _ where status == 401 || status == 403:
      return refusal(.denied, said, fix: "let these keys do that with the bucket, or use others")
    case _ where status == 507 || code.contains("Full") || code == "QuotaExceeded":
      return refusal(.failed, said, fix: "make room in the store")
    default:
      // Servers without encryption answer 400, 500 or 501, and none says why.
      let isToEncrypt = request.fields.contains { $0.hasPrefix("x-amz-server-side-encryption") }
      return refusal(
        .failed, said + (code.isEmpty ? "" : " (\(code))"),
        fix: "see the server's log"
          + (isToEncrypt ? "; if it cannot encrypt, remove `encryption` from the store's settings" : ""))
    }
  }
}

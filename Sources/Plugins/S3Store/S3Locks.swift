internal import Glibc
internal import QuorateContracts

extension S3Session {
  /// Why an object must not be deleted yet; nil: it is not locked, or does not exist.
  ///
  /// In a bucket with Object Lock, a request to delete is not refused: it hides the object. So the lock is read first.
  mutating func lock(on key: String, _ what: String) throws(SnapshotStoreError) -> SnapshotStoreError? {
    func locked(_ why: String, fix: String = "it can go when its lock has ended") -> SnapshotStoreError {
      SnapshotStoreError(.locked, what: what, why: why, fix: fix)
    }
    let object = try ask(what, accepting: [403, 404]) { S3Request(method: .head, key: key) }
    if object.fields["x-amz-object-lock-legal-hold"]?.uppercased() == "ON" {
      return locked("there is a legal hold on it")
    }
    if let end = object.fields["x-amz-object-lock-retain-until-date"],
      Instant(rfc3339: end).map({ $0.secondsSinceEpoch > time(nil) }) ?? true
    {
      return locked("it is locked until \(end)")
    }
    // Servers leave these fields out if the keys may not read them. Only objects with versions can be locked.
    guard object.status == 403 || object.fields["x-amz-version-id", default: "null"] != "null" else { return nil }
    for (part, permission) in [("retention", "s3:GetObjectRetention"), ("legal-hold", "s3:GetObjectLegalHold")] {
      // A bucket without locks answers 400, an object without one 404, and a server without them 405 or 501.
      let answer = try ask(what, accepting: [400, 404, 405, 501], orCode: "AccessDenied") {
        S3Request(method: .get, key: key, query: [part: ""])
      }
      guard answer.status == 403 else { continue }
      return locked(
        "it may be locked: the keys lack \(permission), so its lock cannot be seen",
        fix: "allow the keys s3:GetObjectRetention and s3:GetObjectLegalHold")
    }
    return nil
  }
}

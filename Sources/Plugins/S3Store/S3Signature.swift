internal import COpenSSL
internal import QuorateContracts

/// Amazon's Signature Version 4. libcurl can sign too, but 8.14 gets a `+` in the query wrong, and servers put one
/// into continuation tokens and upload ids.
enum S3Signature {
  /// All header fields of a request, with its signature.
  static func fields(of request: S3Request, to server: S3Server, keys: AWSKeys, at time: Instant) -> [String] {
    let stamp = time.text.filter { $0 != "-" && $0 != ":" }
    let sum = Digest.sha256(request.body)
    var fields =
      request.headerFields + ["host: \(server.host)", "x-amz-content-sha256: \(sum)", "x-amz-date: \(stamp)"]
    keys.token?.withBytes { fields.append("x-amz-security-token: " + String(decoding: $0, as: UTF8.self)) }
    let signed = fields.map { field in
      let name = field.prefix { $0 != ":" }
      return (name: name, value: field.dropFirst(name.count + 1).split(separator: " ").joined(separator: " "))
    }.sorted { $0.name < $1.name }
    let names = signed.map(\.name).joined(separator: ";")
    let canonical =
      [request.method.rawValue, server.basePath + request.path(bucket: server.bucketInPath), request.queryText]
      + signed.map { "\($0.name):\($0.value)" } + ["", names, sum]
    let scope = [String(stamp.prefix(8)), server.region, "s3", "aws4_request"]
    let scopeText = scope.joined(separator: "/")
    let text = ["AWS4-HMAC-SHA256", stamp, scopeText, Digest.sha256(Array(canonical.joined(separator: "\n").utf8))]
    var first = Array("AWS4".utf8)
    keys.secret.withBytes { first.appendWiping($0) }
    let signature = (scope + [text.joined(separator: "\n")]).reduce(SecretBytes(wiping: &first), hmac)
    fields.append(
      "authorization: AWS4-HMAC-SHA256 Credential=\(keys.id)/\(scopeText), SignedHeaders=\(names), Signature="
        + signature.withBytes { Hexadecimal.text(of: Array($0)) })
    return fields
  }

  private static func hmac(_ key: SecretBytes, _ text: String) -> SecretBytes {
    let bytes = Array(text.utf8)
    return SecretBytes(count: 32) { result in
      key.withBytes { key in
        _ = HMAC(
          EVP_sha256(), key.baseAddress, Int32(key.count), bytes, bytes.count,
          result.baseAddress?.assumingMemoryBound(to: UInt8.self), nil)
      }
    }
  }
}

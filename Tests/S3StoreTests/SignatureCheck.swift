import COpenSSL

/// Signs a request as Amazon describes it ("Signature Version 4"), to compare with what the store has signed.
enum SignatureCheck {
  /// What is wrong with a request's signature; nil if nothing is.
  static func fault(in request: ReceivedRequest, secret: String, region: String) -> String? {
    // AWS4-HMAC-SHA256 Credential=ID/DATE/REGION/s3/aws4_request, SignedHeaders=a;b, Signature=…
    let parts = (request.fields["authorization"] ?? "").split { " ,".contains($0) }.map(String.init)
    func value(_ name: String) -> String? {
      parts.first { $0.hasPrefix(name + "=") }.map { String($0.dropFirst(name.count + 1)) }
    }
    guard parts.first == "AWS4-HMAC-SHA256", let credential = value("Credential"), let names = value("SignedHeaders"),
      let signature = value("Signature"), let time = request.fields["x-amz-date"],
      let sum = request.fields["x-amz-content-sha256"]
    else { return "it is not signed: \(request.fields)" }
    let signed = names.split(separator: ";").map(String.init)
    if signed != signed.sorted() { return "its fields are not in their order: \(names)" }
    for name in ["host", "x-amz-content-sha256", "x-amz-date"] where !signed.contains(name) {
      return "\(name) is not signed"
    }
    if sum != hexadecimal(digest(request.body)) { return "the sum is not the body's" }
    let query = request.query.split(separator: "&").sorted().joined(separator: "&")
    let canonical =
      [request.method, request.path, query] + signed.map { "\($0):\(request.fields[$0] ?? "")" } + ["", names, sum]
    let scope = credential.split(separator: "/").dropFirst().joined(separator: "/")
    guard scope == "\(time.prefix(8))/\(region)/s3/aws4_request" else { return "its scope is \(scope)" }
    let text = ["AWS4-HMAC-SHA256", time, scope, hexadecimal(digest(Array(canonical.joined(separator: "\n").utf8)))]
    var key = Array("AWS4\(secret)".utf8)
    for part in scope.split(separator: "/") { key = code(key, Array(part.utf8)) }
    let expected = hexadecimal(code(key, Array(text.joined(separator: "\n").utf8)))
    return expected == signature ? nil : "its signature is another one than that of \(canonical)"
  }

  private static func digest(_ bytes: [UInt8]) -> [UInt8] {
    var sum = [UInt8](repeating: 0, count: 32)
    EVP_Digest(bytes, bytes.count, &sum, nil, EVP_sha256(), nil)
    return sum
  }

  private static func code(_ key: [UInt8], _ bytes: [UInt8]) -> [UInt8] {
    var sum = [UInt8](repeating: 0, count: 32)
    HMAC(EVP_sha256(), key, Int32(key.count), bytes, bytes.count, &sum, nil)
    return sum
  }

  private static func hexadecimal(_ bytes: [UInt8]) -> String {
    bytes.map { String($0 >> 4, radix: 16) + String($0 & 15, radix: 16) }.joined()
  }
}

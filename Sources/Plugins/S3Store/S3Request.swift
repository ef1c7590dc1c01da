internal import COpenSSL
internal import QuorateContracts

/// One request to a server that speaks S3.
struct S3Request {
  enum Method: String {
    case get = "GET"
    case head = "HEAD"
    case put = "PUT"
    case post = "POST"
    case delete = "DELETE"
  }

  var method: Method
  /// The object's key; nil: the request is about the bucket.
  var key: String?
  /// The query of its URL.
  var query: [String: String] = [:]
  /// Further header fields, as `name: value`, in lower case.
  var fields: [String] = []
  var body: [UInt8] = []
  /// The status that means success.
  var expected = 200
  /// How many seconds the server may be silent.
  var silence = 30
  /// Whether the answer has the object's tag in its body, instead of in a header field.
  var expectsTagInBody = false

  /// Whether an answer with a status of success is the one that S3 gives. A proxy can answer 200 with a page of its own,
  /// and a server sends 200 and blanks while it joins the parts of an upload.
  func isConfirmed(by answer: S3Answer) -> Bool {
    if method == .put { return answer.fields["etag"]?.isEmpty == false }
    return !expectsTagInBody || XMLElement(answer.body)?["ETag"]?.isEmpty == false
  }

  /// The path of its URL, encoded as in the signature.
  ///
  /// - Parameter bucket: The bucket, if it is part of the path.
  func path(bucket: String?) -> String {
    "/" + [bucket, key].compactMap { $0 }.map { Self.encoded($0, keeping: "/") }.joined(separator: "/")
  }

  /// The query of its URL, sorted and encoded as in the signature.
  var queryText: String {
    query.sorted { $0.key < $1.key }.map { "\(Self.encoded($0.key))=\(Self.encoded($0.value))" }.joined(separator: "&")
  }

  /// The header fields, without those of the signature.
  var headerFields: [String] {
    var all = fields
    if method == .put || method == .post { all.append("content-type: application/octet-stream") }
    // Servers require it for objects under Object Lock, and it detects corruption in transit.
    if method == .put, let sum = Digest.md5(body) { all.append("content-md5: \(sum)") }
    return all
  }

  /// A text with every byte encoded except those that RFC 3986 leaves alone (`UriEncode` in the description of the
  /// signature).
  static func encoded(_ text: String, keeping kept: Character? = nil) -> String {
    var result = ""
    for byte in text.utf8 {
      let character = Character(Unicode.Scalar(byte))
      if character.isASCII && (character.isLetter || character.isNumber) || "-._~".contains(character)
        || character == kept
      {
        result.append(character)
      } else {
        result += "%" + (byte < 16 ? "0" : "") + String(byte, radix: 16, uppercase: true)
      }
    }
    return result
  }

  /// The decoded text. Amazon's server writes a space as `+`.
  static func decoded(_ text: String) -> String {
    var bytes: [UInt8] = []
    var rest = Array(text.utf8)[...]
    while let byte = rest.popFirst() {
      if byte == UInt8(ascii: "%"), let value = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16) {
        bytes.append(value)
        rest = rest.dropFirst(2)
      } else {
        bytes.append(byte == UInt8(ascii: "+") ? UInt8(ascii: " ") : byte)
      }
    }
    return String(decoding: bytes, as: UTF8.self)
  }
}

/// What a server answered.
struct S3Answer: Sendable {
  var status: Int
  /// The header fields, by lowercase name.
  var fields: [String: String]
  /// Its body, if it was collected.
  var body: [UInt8]
}

/// Checksums of what is sent.
enum Digest {
  /// In hexadecimal.
  static func sha256(_ bytes: [UInt8]) -> String {
    Hexadecimal.text(of: sum(bytes, EVP_sha256()) ?? [])
  }

  /// In base64; nil if this OpenSSL has no MD5 (FIPS).
  static func md5(_ bytes: [UInt8]) -> String? { sum(bytes, EVP_md5()).map { Base64.encode($0) } }

  private static func sum(_ bytes: [UInt8], _ kind: OpaquePointer?) -> [UInt8]? {
    var sum = [UInt8](repeating: 0, count: Int(EVP_MAX_MD_SIZE))
    var count: UInt32 = 0
    let isMade = bytes.withUnsafeBytes { EVP_Digest($0.baseAddress, $0.count, &sum, &count, kind, nil) == 1 }
    return isMade ? Array(sum.prefix(Int(count))) : nil
  }
}

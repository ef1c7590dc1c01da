internal import QuorateHTTP
internal import QuorateContracts

/// The settings under `with:`, completed from the environment of the AWS tools.
struct S3Settings: Sendable {
  static let plugin = "s3"

  static let schema = SchemaObject([
    SchemaKey(
      "address", .string(form: TextForm.text), required: true, example: "s3://backups/prod",
      "The bucket, and the folder in it. The bucket must be there."),
    SchemaKey(
      "endpoint", .string(form: TextForm.url), default: "AWS_ENDPOINT_URL_S3, the profile's, or Amazon's",
      example: "https://minio.example:9000", "Where the server is."),
    SchemaKey(
      "region", .string(form: TextForm.text), default: "AWS_REGION, the profile's, or us-east-1",
      example: "eu-central-1", "The bucket's region."),
    SchemaKey(
      "bucketIn", .oneOf(["path", "host"]),
      default: "the profile's `addressing_style`, or `path` with an endpoint and `host` without one",
      "Whether the bucket's name is in the path of a URL, or before the server's name."),
    SchemaKey(
      "profile", .string(form: TextForm.text), default: "AWS_PROFILE, or default", example: "backups",
      "The profile in `~/.aws/credentials` and `~/.aws/config` whose keys or `credential_process` are used. "
        + "Keys in the environment (AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN) count only without it."
    ),
    SchemaKey(
      "caFile", .string(form: TextForm.path), default: "AWS_CA_BUNDLE, or the system's", example: "./minio-ca.crt",
      "The CAs (PEM) that the server's certificate is checked against."),
    SchemaKey(
      "encryption", .oneOf(["AES256", "aws:kms"]), default: "what the bucket says",
      "How the server encrypts what it keeps. `aws:kms` uses Amazon's key for S3; another key is set for the bucket."),
    SchemaKey(
      "plainHTTP", .boolean, default: "false",
      "Takes an endpoint without TLS on another machine. A snapshot has every Secret of Kubernetes in it."),
  ])

  /// The bucket.
  var bucket: String
  /// What the keys of the files begin with: empty, or with a slash at its end.
  var prefix: String
  /// The server as the settings name it, without a slash at its end; nil: they do not.
  var endpoint: String?
  var region: String?
  var isBucketInPath: Bool?
  var profile: String?
  var caFile: String?
  var encryption: String?
  var allowsPlainHTTP: Bool

  /// The delays before retries, in milliseconds.
  var pauses = [200, 1000, 4000, 10_000]
  /// How many seconds the server may be silent; nil: it depends on the request.
  var silence: Int?
  /// A file up to this size is sent in one request.
  var singleLimit: Int64 = 64 << 20
  /// The size of the parts of a larger file. A server accepts at most 10,000 parts.
  var partSize = 8 << 20

  /// Reads the settings. Credentials are looked up only when the store is used.
  init(_ settings: SettingsValue, baseFolder: String) throws(PluginError) {
    let address = settings["address"].string ?? ""
    let path = address.hasPrefix("s3://") ? address.dropFirst(5) : ""
    let parts = path.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    bucket = parts.first.map(String.init) ?? ""
    // The bucket's name is part of the server's name, or comes first in the path.
    guard (3...63).contains(bucket.utf8.count), bucket.utf8.first != UInt8(ascii: "."),
      bucket.utf8.allSatisfy({ Self.isLetterOrDigit($0) || $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: ".") }),
      !bucket.contains("..")
    else {
      throw Self.refusal(
        "the address names no bucket",
        "write `s3://BUCKET/FOLDER`; a bucket's name has 3 to 63 small letters, digits and `-`", "address")
    }
    let folders = parts.count > 1 ? parts[1].split(separator: "/").map(String.init) : []
    guard folders.allSatisfy(StoredFile.isName) else {
      throw Self.refusal("the address has a folder `.` or `..`", "write the folder's own name", "address")
    }
    prefix = folders.map { $0 + "/" }.joined()
    endpoint = settings["endpoint"].string
    region = settings["region"].string
    isBucketInPath = settings["bucketIn"].string.map { $0 == "path" }
    profile = settings["profile"].string
    caFile = settings["caFile"].string.map { OperatorPath.resolved($0, from: baseFolder) }
    encryption = settings["encryption"].string
    allowsPlainHTTP = settings["plainHTTP"].boolean ?? false
    if let endpoint { _ = try server(endpoint, "endpoint") }
    if let region { try Self.check(region: region, "region") }
  }

  /// The address of a file, as people write it.
  func address(of name: String) -> String { "s3://\(bucket)/\(prefix)\(name)" }

  /// An endpoint that can be used, without a slash at its end.
  func server(_ url: String, _ setting: String?) throws(PluginError) -> String {
    let isPlain = url.lowercased().hasPrefix("http://")
    guard isPlain || url.lowercased().hasPrefix("https://") else {
      throw Self.refusal("the endpoint does not begin with https://", "write `https://HOST:PORT`", setting)
    }
    let rest = url.dropFirst(isPlain ? 7 : 8)
    let host = rest.prefix { $0 != "/" }
    // The URL is part of messages, so it must not contain a password.
    guard !host.isEmpty, !host.contains("@"), !rest.contains(where: { "?# ".contains($0) }) else {
      throw Self.refusal(
        "the endpoint must name only a server", "write `https://HOST:PORT`; keys belong in ~/.aws/credentials", setting)
    }
    guard !isPlain || allowsPlainHTTP || CurlHandle.isLocal(url) else {
      throw Self.refusal(
        "the endpoint has no TLS, and everything in the cluster would cross the network in plain text",
        "use https://; or accept that by `plainHTTP: true`", setting)
    }
    return url.hasSuffix("/") ? String(url.dropLast()) : url
  }

  static func check(region: String, _ setting: String?) throws(PluginError) {
    guard (1...64).contains(region.utf8.count),
      region.utf8.allSatisfy({ isLetterOrDigit($0) || $0 == UInt8(ascii: "-") })
    else { throw refusal("the region is not valid", "write it like `eu-central-1`", setting) }
  }

  private static func isLetterOrDigit(_ byte: UInt8) -> Bool {
    (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte) || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
  }

  static func refusal(_ why: String, _ fix: String, _ setting: String?) -> PluginError {
    PluginError(plugin: plugin, why: why, fix: fix, setting: setting)
  }
}

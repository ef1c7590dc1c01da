internal import QuorateContracts

/// Keys that sign requests.
struct AWSKeys: Sendable {
  /// The access key's id, which is not a secret.
  let id: String
  let secret: SecretBytes
  /// The session's token; nil: the keys need none.
  let token: SecretBytes?

  /// - Parameter origin: Where they come from, for the error.
  init(id: String?, secret: String?, token: String?, from origin: String) throws(PluginError) {
    guard let id, let secret, !id.isEmpty, !secret.isEmpty else {
      throw S3Settings.refusal(
        "the keys in \(origin) are incomplete", "provide both the access key's id and its secret there", "profile")
    }
    // They become header fields.
    guard (id + (token ?? "")).utf8.allSatisfy({ $0 >= 32 && $0 != 127 }) else {
      throw S3Settings.refusal(
        "a key in \(origin) contains a line break or another control character", "write each key on one line",
        "profile")
    }
    self.id = id
    self.secret = SecretBytes(secret.utf8)
    self.token = token.flatMap { $0.isEmpty ? nil : SecretBytes($0.utf8) }
  }
}

/// Where the keys for each request come from.
enum AWSKeySource: Sendable {
  case stored(AWSKeys)
  case process(CredentialProcess)

  /// Keys that are valid now. Blocks if they have to be fetched.
  func keys(stop: StopFlag) throws(PluginError) -> AWSKeys {
    switch self {
    case .stored(let keys): keys
    case .process(let process): try process.keys(stop: stop)
    }
  }
}

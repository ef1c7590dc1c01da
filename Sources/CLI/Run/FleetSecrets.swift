internal import QuorateBundle

/// The secrets of a look at many clusters. They are fetched before it begins, so no cluster ever waits for a prompt.
struct FleetSecrets: SecretSource {
  private var known: [SecretRequest.Purpose: SecretBytes] = [:]

  /// Fetches those that the options name.
  init(_ connection: ConnectionOptions) async {
    let source = connection.secrets
    // Without its option, the source does not ask for sudo's password, and it would ask for a passphrase.
    for purpose in [SecretRequest.Purpose.becomePassword] + (connection.keyPassFd == nil ? [] : [.keyPassphrase]) {
      known[purpose] = await source.secret(SecretRequest(purpose: purpose, subject: "all clusters"))
    }
  }

  func secret(_ request: SecretRequest) async -> SecretBytes? { known[request.purpose] }
}

internal import QuorateContracts

/// Which keys were tried in a failed login, which were not, and the error for the user.
struct LoginReport: Sendable {
  /// Keys that the host did not accept.
  var refused: [String] = []
  /// The RSA keys among them that were signed with SHA-1.
  var refusedWithSHA1: [String] = []
  /// RSA keys that were not offered, because the host does not accept SHA-1.
  var leftOut: [String] = []
  /// Other reasons why a key was not used.
  var notes: [String] = []
  /// Whether one of the keys could be used by the system's ssh.
  var needsOpenSSH = false

  /// Notes a key that the host did not accept.
  ///
  /// - Parameter type: Its type, if it is known.
  mutating func refuse(_ key: String, type: String?, hasSHA2: Bool = SSHLibrary.hasRSAWithSHA2) {
    refused.append(key)
    // OpenSSH has refused SHA-1 since 8.8. Before that, a policy may forbid it, as on RHEL 9 (8.7). So the host may
    // well know the key.
    if type == "ssh-rsa", !hasSHA2 {
      refusedWithSHA1.append(key)
      needsOpenSSH = true
    }
  }

  /// The error.
  ///
  /// - Parameters:
  ///   - name: The host's name in the configuration.
  ///   - endpoint: Where it listens.
  ///   - methods: The methods that the host would accept; nil: it did not say.
  ///   - fallback: The transport that can do more.
  func error(
    host name: String, endpoint: HostEndpoint, user: String, methods: String?, fallback: String
  ) -> TransportError {
    let address = endpoint.port == 22 ? endpoint.host : "\(endpoint.host) port \(endpoint.port)"
    let sha1 = leftOut + refusedWithSHA1
    if !sha1.isEmpty, refused.count == refusedWithSHA1.count {
      let login = "\(user)@\(endpoint.host)"
      let keys = sha1.count == 1 ? "the only key for \(login) is an RSA key" : "all keys for \(login) are RSA keys"
      return TransportError(
        .credentialUnusable, host: name,
        why: (["\(keys), and \(HostKeyPolicy.rsaReason): " + sha1.joined(separator: ", ")] + notes).joined(
          separator: "; "),
        fix:
          "use \(fallback), or create an ED25519 key (ssh-keygen -t ed25519) and add it to ~\(user)/.ssh/authorized_keys "
          + "on the host")
    }
    if refused.isEmpty {
      return TransportError(
        .credentialUnusable, host: name,
        why: (["there is no key to log in to \(address) with"] + notes).joined(separator: "; "),
        fix: (needsOpenSSH ? "use \(fallback), or " : "")
          + "name a private key with `identityFile`, or load one into an agent (ssh-add)")
    }
    let reason = sha1.isEmpty ? [] : ["\(HostKeyPolicy.rsaReason), as with " + sha1.joined(separator: ", ")]
    let takes = methods.map { "; it accepts: \($0)" } ?? ""
    return TransportError(
      .authenticationFailed, host: name,
      why: (["\(address) accepted none of these keys for \(user): " + refused.joined(separator: ", ") + takes] + reason
        + notes)
        .joined(separator: "; "),
      fix:
        "check that the login name is right, and that ~\(user)/.ssh/authorized_keys on the host has one of these keys"
        + (needsOpenSSH ? "; to use what could not be used here: \(fallback)" : ""))
  }
}

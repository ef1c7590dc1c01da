internal import QuoratePKI
public import QuorateEtcdAPI

/// What etcd's own authentication allows this client to do.
extension EtcdClient {
  /// Whether etcd's authentication is on. Every version reveals this to anyone who tries to log in, before it looks at
  /// the user (etcd `auth/store.go`, `CheckPassword`).
  public func isAuthenticationEnabled() async throws(EtcdError) -> Bool {
    do {
      try await unary("auth status", "Auth/Authenticate", EtcdRequest(), EtcdResponses.ignored)
      return true
    } catch {
      guard let refusal = error.refusal, !refusal.isPassing else { throw error }
      return !refusal.message.contains("authentication is not enabled")
    }
  }

  /// The permission that this client lacks to manage the cluster; nil if none, or if that is unknown.
  func denial() async -> EtcdDenial? {
    guard let user = credentials.parsedCertificate?.commonName, !user.isEmpty else {
      return EtcdDenial(.name, user: "")
    }
    do {
      // Even a user without any rights may ask about itself (etcd `apply_auth.go`, `UserGet`).
      let roles = try await unary("user get", "Auth/UserGet", EtcdRequest().with(1, "name", user), EtcdResponses.roles)
      return roles.contains("root") ? nil : EtcdDenial(.role, user: user)
    } catch {
      return error.refusal?.message.contains("user name not found") == true ? EtcdDenial(.user, user: user) : nil
    }
  }

  /// The same error; if permission was denied, it says which right is missing.
  func explained(_ error: EtcdError) async -> EtcdError {
    guard let refusal = error.refusal, refusal.isDenial, let denial = await denial() else { return error }
    var error = error
    (error.denial, error.why, error.fix) = (denial, denial.why, denial.fix)
    return error
  }
}

extension EtcdRefusal {
  /// Whether permission was denied. Maintenance calls are refused with code 2 (unknown) and the messages of etcd's
  /// `auth/store.go`, others with those of `rpctypes/error.go`.
  fileprivate var isDenial: Bool {
    ["permission denied", "user not found", "user name not found", "user name is empty"].contains {
      message.contains($0)
    }
  }
}

extension EtcdCredentials {
  /// The client's certificate; nil if it cannot be parsed.
  var parsedCertificate: ParsedCertificate? { try? OpenSSLToolkit().parse(certificate: certificate) }
}

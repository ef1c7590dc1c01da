/// The permission that this program lacks in etcd's own authentication (`etcdctl auth enable`). With authentication on,
/// the CN of the client certificate names a user, and managing a cluster needs the role `root` (etcd `auth/store.go`,
/// `AuthInfoFromTLS` and `IsAdminPermitted`).
public struct EtcdDenial: Sendable, Codable, Hashable {
  /// What is missing.
  public enum Lack: String, Sendable, Codable, Hashable {
    /// The client certificate has no CN.
    case name
    /// etcd has no user of that name.
    case user
    /// The user has no role `root`.
    case role
  }

  /// What is missing.
  public var lack: Lack
  /// The user that the client certificate names; empty if it names none.
  public var user: String
  /// What to do about it, as commands for a host of the cluster.
  public var fix: String

  /// Creates a value.
  public init(_ lack: Lack, user: String) {
    self.lack = lack
    self.user = user
    fix = Self.commands(lack, user)
  }

  /// `etcd's authentication is on, and it has no user kube-etcd-healthcheck-client`.
  public var why: String {
    switch lack {
    case .name: "etcd's authentication is on, and the client certificate has no CN to name a user with"
    case .user: "etcd's authentication is on, and etcd has no user \(user), which the client certificate names"
    case .role: "etcd's authentication is on, and its user \(user) does not have the role root"
    }
  }

  /// The same, with commands that work on the member's host exactly as they are shown.
  ///
  /// - Parameters:
  ///   - host: The member's host.
  ///   - files: Certificate, key and CA on the host that were used to ask the member.
  package func told(for host: HostSpec, with files: (certificate: String, key: String, authority: String)) -> EtcdDenial
  {
    guard lack != .name else { return self }
    var denial = self
    denial.fix = Self.typed(Self.commands(lack, user), on: host, with: files)
    return denial
  }

  /// Commands for etcdctl, with all the options that they need on a member's host.
  package static func typed(
    _ commands: String, on host: HostSpec, with files: (certificate: String, key: String, authority: String)
  ) -> String {
    let settings = [
      ("API", "3"), ("ENDPOINTS", host.clientURL), ("CACERT", files.authority), ("CERT", files.certificate),
      ("KEY", files.key),
    ].map { "ETCDCTL_\($0)=\(ShellWord.quoted($1))" }
    return "on \(host.name), with the password of etcd's user root:\nexport \(settings.joined(separator: " "))\n"
      + commands
  }

  private static func commands(_ lack: Lack, _ user: String) -> String {
    let name = ShellWord.quoted(user)
    let add = "etcdctl --user root user add \(name) --no-password"
    let grant = "etcdctl --user root user grant-role \(name) root"
    return switch lack {
    case .name: "quorate apply issues a client certificate with a CN"
    case .user: "\(add)\n\(grant)"
    case .role: grant
    }
  }
}

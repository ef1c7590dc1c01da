import Glibc
internal import QuorateContracts

/// The settings under `with:` for the transport `ssh`.
struct SSHSettings: Sendable {
  /// The login name for hosts without one; nil: the name of the user who runs this program.
  var user: String?
  /// The private key; nil: the usual ones.
  var identityFile: String?
  /// Whether an agent is asked; nil: when `SSH_AUTH_SOCK` is set.
  var agent: Bool?
  /// Whether commands run as root through sudo.
  var becomesRoot = false
  /// The connect timeout and the keepalive interval.
  let timeouts: SSHTimeouts
  /// The known hosts file; nil: the usual two.
  var knownHosts: String?
  /// Fingerprints that are accepted instead of known hosts files.
  var hostKeys: [String] = []
  /// The jump hosts for every host, the nearest first.
  var jump: [JumpHost] = []

  /// The keys, for the reference page.
  static let schema = SchemaObject(
    [
      SchemaKey(
        "user", .string(form: "login name"), default: "your own name",
        "The user to log in as, unless a host has its own `ssh.user`."),
      SchemaKey(
        "identityFile", .string(form: "path"), default: "~/.ssh/id_ed25519, ~/.ssh/id_ecdsa, ~/.ssh/id_rsa",
        "The private key, in the format of OpenSSH or PEM. A passphrase is asked for once, and only when an agent does not "
          + "hold the key."),
      SchemaKey(
        "agent", .boolean, default: "true if SSH_AUTH_SOCK is set", "Whether keys of an ssh-agent are used."),
    ] + SSHTimeouts.keys + [
      SchemaKey(
        "knownHosts", .string(form: "path"), default: "~/.ssh/known_hosts and /etc/ssh/ssh_known_hosts",
        "The file of known host keys."),
      SchemaKey(
        "hostKeys", .list(of: .string(form: "SHA256 fingerprint")),
        "Fingerprints as `ssh-keygen -lf` prints them (SHA256:…). If they are given, a host must have one of these keys, "
          + "and known hosts files are ignored."),
      SchemaKey(
        "jump", .list(of: .anyOf([.string(form: JumpHost.form), .object(JumpHost.schema)])),
        example: "[ops@bastion.example.com, 10.1.0.1:2222]",
        "Jump hosts on the way to every host, the nearest first. Each is logged in to once per run, its key is checked "
          + "like a host's, and it must forward connections (`AllowTcpForwarding local`) or have socat, nc, ncat or "
          + "bash, which then relays."),
    ])

  /// Reads settings that were checked against ``schema``.
  ///
  /// - Parameter baseFolder: Where relative paths start from.
  init(_ value: SettingsValue, baseFolder: String) throws(PluginError) {
    user = value["user"].string
    identityFile = value["identityFile"].string.map { OperatorPath.resolved($0, from: baseFolder) }
    agent = value["agent"].boolean
    becomesRoot = value["become"].string == "sudo"
    timeouts = try SSHTimeouts(value, plugin: "ssh")
    knownHosts = value["knownHosts"].string.map { OperatorPath.resolved($0, from: baseFolder) }
    hostKeys = (value["hostKeys"].list ?? []).compactMap(\.string)
    if let user, !Self.isLoginName(user) {
      throw PluginError(plugin: "ssh", why: "`\(user)` is not a login name", setting: "user")
    }
    for (index, entry) in (value["jump"].list ?? []).enumerated() {
      jump.append(try JumpHost(entry, at: "jump[\(index)]") { OperatorPath.resolved($0, from: baseFolder) })
    }
    try Self.check(hostKeys: hostKeys, at: "hostKeys")
  }

  /// The transport that can do what libssh2 cannot, as it is written in the configuration.
  var fallback: String { HostKeyPolicy.fallback(becomesRoot: becomesRoot) }

  /// The known hosts files to read, in order.
  var knownHostsFiles: [String] {
    knownHosts.map { [$0] } ?? [OperatorPath.resolved("~/.ssh/known_hosts", from: "/"), "/etc/ssh/ssh_known_hosts"]
  }

  /// The private keys that are tried if none is named.
  static var usualIdentityFiles: [String] {
    ["~/.ssh/id_ed25519", "~/.ssh/id_ecdsa", "~/.ssh/id_rsa"].map { OperatorPath.resolved($0, from: "/") }
  }

  /// The socket of an agent to ask, if one is to be asked.
  var agentSocket: String? {
    guard agent != false, let socket = getenv("SSH_AUTH_SOCK").map({ String(cString: $0) }), !socket.isEmpty
    else { return nil }
    return socket
  }

  /// The name of the user who runs this program.
  static var ownName: String { UserAccount(geteuid())?.name ?? "root" }

  /// Whether a text can be a login name.
  static func isLoginName(_ text: String) -> Bool {
    !text.isEmpty && !text.hasPrefix("-") && !text.unicodeScalars.contains { $0.value <= 32 || $0 == "@" }
  }

  /// Throws unless each text is a fingerprint.
  static func check(hostKeys: [String], at setting: String) throws(PluginError) {
    for (index, text) in hostKeys.enumerated() where !isFingerprint(text) {
      throw PluginError(
        plugin: "ssh", why: "`\(text)` is not a SHA-256 fingerprint",
        fix: "write it as `ssh-keygen -lf FILE` prints it: SHA256: and 43 characters", setting: "\(setting)[\(index)]")
    }
  }

  /// Whether a text is a SHA-256 fingerprint as OpenSSH prints it.
  static func isFingerprint(_ text: String) -> Bool {
    text.hasPrefix("SHA256:") && text.utf8.count == 50 && Base64.decode(Array(text.utf8.dropFirst(7)) + [61]) != nil
  }
}

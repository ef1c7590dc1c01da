import Glibc
import QuorateContracts

/// The settings under `with:` for the transport `openssh`.
struct OpenSSHSettings: Sendable {
  /// The login name for hosts without one; nil: the one in ssh_config.
  var user: String?
  /// The port for hosts with port 22; nil: the one in ssh_config.
  var port: UInt16?
  /// The private key; nil: what ssh_config says.
  var identityFile: String?
  /// The file that is read instead of `~/.ssh/config` and `/etc/ssh/ssh_config`; `none`: none at all.
  var configFile: String?
  /// The known hosts file; nil: what ssh_config says.
  var knownHosts: String?
  /// Further options of ssh_config(5), as `Keyword=value`.
  var options: [String] = []
  /// Whether commands run as root by sudo.
  var becomesRoot = false
  /// The connect timeout and the keepalive interval.
  let timeouts: SSHTimeouts

  /// The keys, for the reference page.
  static let schema = SchemaObject(
    [
      SchemaKey(
        "user", .string(form: "login name"), default: "what ssh_config says",
        "The user to log in as, unless a host has its own `ssh.user`."),
      SchemaKey(
        "port", .integer(minimum: 1, maximum: 65_535), default: "what ssh_config says",
        "The port of hosts whose `ssh.port` is 22 or unset."),
      SchemaKey(
        "identityFile", .string(form: "path"), default: "what ssh_config says",
        "The private key, of any kind that ssh supports; an agent may hold it. If it is set, no other keys are offered "
          + "but those that ssh_config names for the host."),
      SchemaKey(
        "configFile", .string(form: "path"), default: "~/.ssh/config and /etc/ssh/ssh_config",
        "The ssh_config file that is read instead of the usual ones; `none` reads none. All of it counts: ProxyJump, "
          + "certificates, Match."),
      SchemaKey(
        "knownHosts", .string(form: "path"), default: "what ssh_config says",
        "The file of known host keys, for jump hosts too. If it is set, no other file is read."),
      SchemaKey(
        "options", .list(of: .string(form: "Keyword=value")),
        example: "[ProxyJump=bastion, Ciphers=aes256-gcm@openssh.com]",
        "Options of ssh_config(5), for those without a key here. Options that run a command or weaken the check of host "
          + "keys are refused; you can put the former into your own ssh_config."),
    ] + SSHTimeouts.keys)

  /// The options that are allowed under `options`: none of them runs a program, loads a library, opens a forwarding,
  /// or changes what this transport relies on (checked host keys, one master connection, no prompts).
  static let allowedOptions: Set<String> = Set(
    [
      "AddressFamily", "BindAddress", "BindInterface", "CanonicalDomains", "CanonicalizeFallbackLocal",
      "CanonicalizeHostname", "CanonicalizeMaxDots", "CanonicalizePermittedCNAMEs", "CASignatureAlgorithms",
      "CertificateFile", "Ciphers", "Compression", "ConnectionAttempts", "FingerprintHash", "GlobalKnownHostsFile",
      "GSSAPIAuthentication", "HostKeyAlgorithms", "HostKeyAlias", "HostName",
      "IdentitiesOnly",
      "IdentityAgent", "IPQoS", "KexAlgorithms", "MACs", "PreferredAuthentications", "ProxyJump",
      "PubkeyAcceptedAlgorithms", "PubkeyAcceptedKeyTypes", "PubkeyAuthentication", "RekeyLimit", "RequiredRSASize",
      "RevokedHostKeys", "TCPKeepAlive", "UserKnownHostsFile",
    ].map { $0.lowercased() })

  /// Reads settings that were checked against ``schema``.
  ///
  /// - Parameter baseFolder: Where relative paths start from.
  init(_ value: SettingsValue, baseFolder: String) throws(PluginError) {
    user = value["user"].string
    port = value["port"].integer.flatMap { UInt16(exactly: $0) }
    identityFile = value["identityFile"].string.map { OperatorPath.resolved($0, from: baseFolder) }
    configFile = value["configFile"].string.map { $0 == "none" ? $0 : OperatorPath.resolved($0, from: baseFolder) }
    knownHosts = value["knownHosts"].string.map { OperatorPath.resolved($0, from: baseFolder) }
    options = (value["options"].list ?? []).compactMap(\.string)
    becomesRoot = value["become"].string == "sudo"
    timeouts = try SSHTimeouts(value, plugin: "openssh")
    if let user, user.isEmpty || user.hasPrefix("-") || user.unicodeScalars.contains(where: { $0.value <= 32 }) {
      throw PluginError(plugin: "openssh", why: "`\(user)` is not a login name", setting: "user")
    }
    for (name, path) in [
      ("identityFile", identityFile), ("configFile", configFile), ("knownHosts", knownHosts),
    ] {
      if let path, path.unicodeScalars.contains(where: { $0.value < 32 || $0 == "\"" || $0 == "\\" }) {
        throw PluginError(plugin: "openssh", why: "ssh cannot be given the path `\(path)`", setting: name)
      }
    }
    if let file = identityFile, file.contains("${") {
      throw PluginError(
        plugin: "openssh", why: "ssh would replace the `${}` in the path `\(file)`",
        fix: "give the key a name without it, or a link with such a name", setting: "identityFile")
    }
    for (index, option) in options.enumerated() { try Self.check(option, at: "options[\(index)]") }
  }

  private static func check(_ option: String, at setting: String) throws(PluginError) {
    let keyword = option.prefix { $0 != "=" }
    guard keyword.utf8.count < option.utf8.count, !keyword.isEmpty,
      keyword.isAlphanumeric(),
      !option.unicodeScalars.contains(where: { $0.value < 32 })
    else {
      throw PluginError(
        plugin: "openssh", why: "`\(HostWords.printable(option))` is not an option", fix: "write it as Keyword=value",
        setting: setting)
    }
    guard allowedOptions.contains(keyword.lowercased()) else {
      throw PluginError(
        plugin: "openssh", why: "the option \(keyword) cannot be set here",
        fix:
          "see whether there is a key for it next to `options`; options that run a command belong in your own "
          + "ssh_config (`configFile`); host keys are always checked", setting: setting)
    }
  }
}

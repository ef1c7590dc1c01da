/// The settings `connectTimeout` and `keepalive` of the transports over SSH.
package struct SSHTimeouts: Sendable {
  /// How long connecting and logging in may take, in seconds; nil: the caller decides.
  package let connect: Double?
  /// Seconds of silence before a keepalive is sent; 0: never.
  package let keepAlive: Int

  /// Both keys, and `become`, which is the same for both transports too.
  package static let keys = [
    SchemaKey(
      "become", .oneOf(["none", "sudo"]), default: "none",
      "How commands become root. `sudo` needs a password only if the host's sudo asks for one; it is never part of the "
        + "configuration (--ask-become-pass, --become-pass-fd)."),
    SchemaKey(
      "connectTimeout", .duration, default: "10s", "How long connecting and logging in may take, for each host."),
    SchemaKey(
      "keepalive", .duration, default: "15s",
      "After this long without an answer, the host is asked for a sign of life; after three times as long, the "
        + "connection counts as lost. 0 turns this off."),
  ]

  package init(_ settings: SettingsValue, plugin: String) throws(PluginError) {
    connect = settings["connectTimeout"].integer.map(Double.init)
    keepAlive = settings["keepalive"].integer ?? 15
    if let connect, connect < 1 {
      throw PluginError(
        plugin: plugin, why: "the time for connecting must be more than 0", fix: "write a time such as 15s",
        setting: "connectTimeout")
    }
    if keepAlive < 0 || keepAlive > 86_400 {
      throw PluginError(plugin: plugin, why: "keepalive is a time from 0s to 24h", setting: "keepalive")
    }
  }
}

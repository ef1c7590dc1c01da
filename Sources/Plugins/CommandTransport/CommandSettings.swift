import QuorateContracts

/// The settings under `with:` for the transport `command`.
struct CommandSettings: Sendable {
  /// The wrapper and its arguments, with placeholders.
  private let through: [String]
  /// Whether commands run as root by sudo.
  let becomesRoot: Bool
  /// How long the wrapper may take for its first command, in seconds; nil: the caller decides.
  let connectSeconds: Double?

  /// The keys, for the reference page.
  static let schema = SchemaObject(
    [
      SchemaKey(
        "through", .list(of: .string(form: "argument")), required: true, example: #"[docker, exec, -i, "{host}"]"#,
        "A program on this machine and its arguments. Quorate appends a command, which the program runs on a host. "
          + "`{host}` is the host's `name`, or its `ssh.host` if that is not an IP address. `{address}` is its "
          + "`ssh.host`, or else its `address`.")
    ] + SSHTimeouts.keys.filter { $0.name != "keepalive" })

  /// Reads settings that were checked against ``schema``.
  ///
  /// - Parameter baseFolder: Where a relative path of the program starts from.
  init(_ value: SettingsValue, baseFolder: String) throws(PluginError) {
    let words = (value["through"].list ?? []).compactMap(\.string)
    guard let program = words.first, words.contains(where: { $0.contains("{host}") || $0.contains("{address}") }) else {
      throw PluginError(
        plugin: "command", why: "`through` has neither {host} nor {address}, so all hosts would be the same machine",
        fix: #"put one where the program takes the host, as in [docker, exec, -i, "{host}"]"#, setting: "through")
    }
    if words.count == 1, program.contains(" ") {
      throw PluginError(
        plugin: "command", why: "`through` is a whole command line, but no shell splits it",
        fix: #"write each argument as an item of the list, as in [docker, exec, -i, "{host}"]"#, setting: "through")
    }
    through = [program.contains("/") ? OperatorPath.resolved(program, from: baseFolder) : program] + words.dropFirst()
    becomesRoot = value["become"].string == "sudo"
    connectSeconds = try SSHTimeouts(value, plugin: "command").connect
  }

  /// The wrapper and its arguments for one host.
  func words(for request: OpenRequest) throws(TransportError) -> [String] {
    let address = request.endpoint.host
    var words = through
    for (placeholder, value) in [
      ("{host}", IPAddress(address) == nil ? address : request.name), ("{address}", address),
    ]
    where through.contains(where: { $0.contains(placeholder) }) {
      // Programs that use the library bypass the configuration's checks, and a wrapper may hand its arguments to a shell.
      guard let first = value.first, first != "-", value.isAlphanumeric(or: "._-:") else {
        throw TransportError(
          .unsupported, host: request.name,
          why:
            "`\(HostWords.printable(value))` cannot replace \(placeholder): it could be read as an option or by a shell",
          fix: "use only letters, digits and `. _ - :`, and do not begin with `-`")
      }
      words = words.map { $0.replacing(placeholder, with: value) }
    }
    return words
  }
}

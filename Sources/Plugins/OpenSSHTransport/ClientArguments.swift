import QuorateContracts

/// How `ssh` is called: for the master connection of a host, and through it.
///
/// Options that must also apply to jump hosts are in our own configuration, which then includes the user's (the first
/// value counts): ssh passes the file, but not its command line, to the ssh that it starts for a jump host.
struct ClientArguments: Sendable {
  /// Where the host listens, according to the configuration.
  let endpoint: HostEndpoint
  /// The control socket.
  let socket: String
  /// Where the master writes its messages.
  let log: String
  private let settings: OpenSSHSettings
  private let configuration: String

  /// Creates the arguments for one host.
  ///
  /// - Parameters:
  ///   - configuration: The file with ``configuration(_:)``.
  ///   - place: The path of the control socket; the log is next to it.
  init(_ settings: OpenSSHSettings, endpoint: HostEndpoint, configuration: String, place: String) {
    self.settings = settings
    self.endpoint = endpoint
    self.configuration = configuration
    socket = place
    log = place + ".log"
  }

  /// The known hosts file of the settings.
  var knownHosts: String? { settings.knownHosts }

  /// The text of the configuration that is put before the user's own.
  ///
  /// - Parameters:
  ///   - files: The files of the settings.
  ///   - asks: Whether ``PassphrasePrompts`` answers what ssh asks; it asks for no passwords even then.
  static func configuration(_ files: ClientFiles, asks: Bool) -> String {
    let own: [String] =
      files.configuration == "none"
      ? []
      : files.configuration.map { ["Include \"\($0)\""] } ?? ["Include ~/.ssh/config", "Include /etc/ssh/ssh_config"]
    let known = files.knownHosts.map { ["UserKnownHostsFile \"\($0)\"", "GlobalKnownHostsFile none"] } ?? []
    let asking =
      asks
      ? ["NumberOfPasswordPrompts 1", "PasswordAuthentication no", "ChallengeResponseAuthentication no"]
      : ["BatchMode yes"]
    // The first value of a keyword counts.
    let firm = [
      "StrictHostKeyChecking yes", "NoHostAuthenticationForLocalhost no", "UpdateHostKeys no", "PermitLocalCommand no",
    ]
    return (firm + asking + known + own).joined(separator: "\n") + "\n"
  }

  /// The options and the destination, which select the host's part of the user's configuration.
  private var target: [String] { ["-F", configuration] + login + ["--", endpoint.host] }

  /// The arguments after `ssh` with which a user logs in by hand in the same way.
  var manualLogin: String {
    ((settings.configFile.map { ["-F", $0] } ?? []) + login + [endpoint.host]).map { word in
      word.isAlphanumeric(or: "_-./:=@,+") ? word : ShellWord.quoted(word)
    }.joined(separator: " ")
  }

  private var login: [String] {
    var words = settings.options.flatMap { ["-o", $0] }
    if let user = endpoint.user ?? settings.user { words += ["-l", user] }
    // 22 is the default for a host without a port, so ssh_config may override it.
    if let port = endpoint.port != 22 ? endpoint.port : settings.port { words += ["-p", "\(port)"] }
    if let file = settings.identityFile { words += identity(file) + ["-o", "IdentitiesOnly=yes"] }
    return words
  }

  /// ssh replaces `%` tokens in the names of keys, but `-i` checks before that whether the file exists.
  private func identity(_ file: String) -> [String] {
    guard file.contains("%") else { return ["-i", file] }
    let name = file.replacing("%", with: "%%").replacing("\\", with: "\\\\").replacing("\"", with: "\\\"")
    return ["-o", "IdentityFile=\"\(name)\""]
  }

  /// Prints the options in effect for the host, without connecting.
  var inquiry: [String] { ["ssh", "-G"] + target }

  /// Starts the master connection, and returns once it exists: it continues in the background, without its own
  /// commands.
  ///
  /// - Parameter seconds: How long one TCP connection may take.
  func master(seconds: Double) -> [String] {
    [
      "ssh", "-M", "-N", "-f", "-T", "-a", "-x", "-E", log, "-o", "ControlMaster=yes", "-o", "ControlPath=\(socket)",
      "-o",
      "ControlPersist=no", "-o", "LogLevel=INFO", "-o", "ClearAllForwardings=yes", "-o", "Tunnel=no", "-o",
      "RemoteCommand=none", "-o", "ConnectTimeout=\(Int(max(1, seconds.rounded(.up))))", "-o",
      "ServerAliveInterval=\(settings.timeouts.keepAlive)", "-o", "ServerAliveCountMax=3",
    ] + target
  }

  /// Uses the master connection only. The user's configuration has already been applied to the master. Without a
  /// master, ssh would open its own connection, which leads nowhere.
  private var client: [String] {
    [
      "ssh", "-F", "none", "-T", "-o", "ControlMaster=no", "-o", "ControlPath=\(socket)", "-o", "ProxyCommand=false",
      "-o",
      "BatchMode=yes",
    ]
  }

  /// Runs a command line on the host.
  func run(_ line: String) -> [String] { client + ["--", endpoint.host, line] }

  /// Connects standard input and output to an address that the host can reach, and says so on standard error.
  func stream(to address: String) -> [String] {
    client + ["-o", "LogLevel=DEBUG1", "-W", address, "--", endpoint.host]
  }

  /// Ends the master once standard input has ended: after a line if the connection is closed, without one if this
  /// process is gone. In that case an ssh may still be connecting, without a socket but with its log open, and no one
  /// else would remove the files.
  var watch: [String] { ["sh", "-c", Self.watching, socket, endpoint.host] }

  private static let watching = #"""
    leave() { ssh -F none -o ControlPath="$0" -O exit -- "$1" >/dev/null 2>&1; }
    if read -r _; then leave "$1"; exit; fi
    for _ in 1 2 3; do
      ! leave "$1" || break
      for f in /proc/[0-9]*/fd/*; do
        if [ "$f" -ef "$0.log" ]; then p=${f#/proc/}; kill "${p%%/*}" 2>/dev/null; fi
      done
      sleep 1
    done
    rm -f -- "$0" "$0".*
    d=${0%/*}
    for f in "$d"/[0-9]*; do [ ! -e "$f" ] || exit 0; done
    rm -f -- "$d/ask" "$d/config" "$d/own" "$d/known"
    rmdir -- "$d" 2>/dev/null
    """#
}

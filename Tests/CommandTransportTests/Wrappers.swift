import CommandTransport
import QuorateContracts
import SSHTestHost

/// Values of `through` for tests.
enum Wrappers {
  /// Keeps the arguments, as `docker exec` does.
  static let keeping = ["env", "ON={host}"]

  /// A shell script with the host in `$0` and the command in `$@`.
  static func script(_ text: String) -> [String] { ["sh", "-c", text, "{host}"] }

  /// The real client, for a test host.
  static func ssh(_ server: TestHost.Server, user: String = TestHost.plainUser, port: UInt16? = nil) -> [String] {
    [
      "ssh", "-F", "none", "-i", "\(server.folder)/id_ed25519", "-o", "UserKnownHostsFile=\(server.folder)/known_hosts",
      "-o", "IdentityAgent=none", "-o", "KexAlgorithms=curve25519-sha256", "-p", "\(port ?? server.port)", "-l", user,
      "{address}",
    ]
  }
}

extension CommandTransport {
  convenience init(through: [String], sudo: Bool = false, password: String? = nil, in folder: String = "/")
    throws(PluginError)
  {
    try self.init(
      settings: .object(["through": .list(through.map { .string($0) }), "become": .string(sudo ? "sudo" : "none")]),
      context: PluginContext(baseFolder: folder, secrets: TestSecrets(password: password)))
  }

  func open(name: String = "infra0", at host: String = "127.0.0.1", seconds: Double = 60) async throws(TransportError)
    -> ConnectionHandle
  {
    try await open(OpenRequest(name: name, endpoint: HostEndpoint(host: host), timeoutSeconds: seconds)).connection
  }

  func run(_ text: StaticString, on connection: ConnectionHandle) async throws(TransportError) -> RunReply {
    try await run(RunRequest(command: FixedCommand(shell: text), timeoutSeconds: 60), on: connection)
  }
}

public import QuorateContracts

/// A probe in a message: exactly one of these.
public struct ProbeBody: Codable, Sendable {
  /// What is at a path.
  public var file: FileQuestion?
  /// The same for a file that contains a secret. Plugins never get its content.
  public var secretFile: FileQuestion?
  /// The names in a folder.
  public var folder: FolderQuestion?
  /// The output of a command that changes nothing.
  public var command: CommandQuestion?
  /// The answer of an HTTP listener on the host.
  public var http: HTTPQuestion?
  /// The answer of a member's own client endpoint.
  public var etcd: EtcdQuestion?

  /// Asks what is at a path.
  public struct FileQuestion: Codable, Sendable {
    /// The path.
    public var path: String
    /// Up to how many bytes of content are wanted; 0: none.
    public var limit: Int
  }

  /// Asks what is in a folder.
  public struct FolderQuestion: Codable, Sendable {
    /// The path.
    public var path: String
  }

  /// Asks what a command prints.
  public struct CommandQuestion: Codable, Sendable {
    /// The name of its answer.
    public var id: String
    /// The command.
    public var command: CommandBody
  }

  /// A request to a plain HTTP listener.
  public struct HTTPQuestion: Codable, Sendable {
    /// The name of its answer.
    public var id: String
    /// One of the host's own addresses.
    public var host: String
    /// The port.
    public var port: UInt16
    /// The path (`/health`).
    public var path: String
  }

  /// A request to a member's JSON gateway.
  public struct EtcdQuestion: Codable, Sendable {
    /// The name of its answer.
    public var id: String
    /// The member's address.
    public var address: IPAddress
    /// Its client port.
    public var port: UInt16
    /// The path (`/v3/maintenance/status`).
    public var path: String
    /// The request, a JSON text.
    public var body: String
    /// Path of the client certificate on the host.
    public var certificate: String
    /// Path of its key.
    public var key: String
    /// Path of the CA's certificate.
    public var authority: String
  }

  init(_ probe: Probe) {
    switch probe {
    case .file(let path, let limit): file = FileQuestion(path: path, limit: limit)
    case .secretFile(let path, let limit): secretFile = FileQuestion(path: path, limit: limit)
    case .folder(let path): folder = FolderQuestion(path: path)
    case .command(let id, let command): self.command = CommandQuestion(id: id, command: CommandBody(command))
    case .http(let id, let host, let port, let path): http = HTTPQuestion(id: id, host: host, port: port, path: path)
    case .etcd(let id, let probe):
      etcd = EtcdQuestion(
        id: id, address: probe.endpoint.address, port: probe.endpoint.port, path: probe.path, body: probe.body,
        certificate: probe.certificate, key: probe.key, authority: probe.authority)
    }
  }

  func probe() throws(MessageFault) -> Probe {
    switch (file, secretFile, folder, command, http, etcd) {
    case (let file?, nil, nil, nil, nil, nil):
      return .file(path: try HostValue.path(file.path), limit: try Self.limit(file))
    case (nil, let file?, nil, nil, nil, nil):
      return .secretFile(path: try HostValue.path(file.path), limit: try Self.limit(file))
    case (nil, nil, let folder?, nil, nil, nil): return .folder(path: try HostValue.path(folder.path))
    case (nil, nil, nil, let command?, nil, nil):
      return .command(id: command.id, try command.command.command())
    case (nil, nil, nil, nil, let http?, nil):
      return .http(
        id: http.id, host: try HostValue.line(http.host, "host"), port: http.port,
        path: try HostValue.line(http.path, "path"))
    case (nil, nil, nil, nil, nil, let etcd?): return .etcd(id: etcd.id, try Self.probe(etcd))
    default: throw MessageFault("a probe is not one of file, secretFile, folder, command, http and etcd")
    }
  }

  private static func probe(_ etcd: EtcdQuestion) throws(MessageFault) -> EtcdProbe {
    EtcdProbe(
      endpoint: NetworkEndpoint(address: etcd.address, port: etcd.port), path: try HostValue.line(etcd.path, "path"),
      body: try HostValue.line(etcd.body, "body"), certificate: try HostValue.path(etcd.certificate),
      key: try HostValue.path(etcd.key), authority: try HostValue.path(etcd.authority))
  }

  /// A limit above what a host may be asked to send is not valid.
  private static func limit(_ file: FileQuestion) throws(MessageFault) -> Int {
    guard (0...16 << 20).contains(file.limit) else {
      throw MessageFault("the limit \(file.limit) of \(file.path) is not in 0...16777216")
    }
    return file.limit
  }
}

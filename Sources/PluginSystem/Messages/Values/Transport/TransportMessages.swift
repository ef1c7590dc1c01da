public import QuorateContracts

extension PluginFunction where Question == OpenRequest, Answer == OpenReply {
  /// ``Transport/open(_:)``.
  public static var transportOpen: Self { Self("transport.open") }
}

extension PluginFunction where Question == RunQuestion, Answer == RunAnswer {
  /// ``Transport/run(_:on:)``.
  public static var transportRun: Self { Self("transport.run") }
}

extension PluginFunction where Question == StreamQuestion, Answer == StreamAnswer {
  /// ``Transport/stream(to:on:)``.
  public static var transportStream: Self { Self("transport.stream") }
}

extension PluginFunction where Question == ConnectionQuestion, Answer == NoAnswer {
  /// ``Transport/close(_:)``.
  public static var transportClose: Self { Self("transport.close") }
}

extension PluginFunction where Question == NoAnswer, Answer == NoAnswer {
  /// ``Transport/shutdown()``.
  public static var transportShutdown: Self { Self("transport.shutdown") }
}

extension OpenRequest: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// The name that messages use for the host.
    public var name: String
    /// Where it listens, and as whom to log in.
    public var endpoint: LoginBody
    /// How long one attempt may take, in seconds; absent: the transport's own setting, or 10.
    public var timeoutSeconds: Double?
  }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) {
    self.init(name: body.name, endpoint: body.endpoint.endpoint, timeoutSeconds: body.timeoutSeconds)
  }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body {
    Body(name: name, endpoint: LoginBody(endpoint), timeoutSeconds: timeoutSeconds)
  }
}

extension OpenReply: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// The transport's own number for the connection; never used twice.
    public var connection: UInt64
    /// The host key's SHA-256 fingerprint as OpenSSH prints it; absent: there is no such thing.
    public var hostKeyFingerprint: String?
    /// The login name that was used; absent: there is no login.
    public var user: String?
  }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) {
    self.init(
      connection: ConnectionHandle(id: body.connection),
      hostKeyFingerprint: body.hostKeyFingerprint.map { HostValue.shown($0) },
      user: body.user.map { HostValue.shown($0) })
  }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body {
    Body(connection: connection.id, hostKeyFingerprint: hostKeyFingerprint, user: user)
  }
}

/// Which connection is meant.
public struct ConnectionQuestion: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// The transport's number for it.
    public var connection: UInt64
  }

  /// The connection.
  public var connection: ConnectionHandle

  /// Creates a value.
  public init(_ connection: ConnectionHandle) { self.connection = connection }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) {
    connection = ConnectionHandle(id: body.connection)
  }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body { Body(connection: connection.id) }
}

/// Where a stream is to lead.
public struct StreamQuestion: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// The transport's number for the connection.
    public var connection: UInt64
    /// An address or name that the host can reach; an IPv6 address without brackets.
    public var host: String
    /// A TCP port.
    public var port: UInt16
  }

  /// The connection.
  public var connection: ConnectionHandle
  /// The address.
  public var host: String
  /// The port.
  public var port: UInt16

  /// Creates a value.
  public init(_ connection: ConnectionHandle, host: String, port: UInt16) {
    self.connection = connection
    self.host = host
    self.port = port
  }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) {
    self.init(ConnectionHandle(id: body.connection), host: body.host, port: body.port)
  }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body { Body(connection: connection.id, host: host, port: port) }
}

/// A stream.
public struct StreamAnswer: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// A connected stream socket.
    public var stream: DescriptorReference
  }

  /// A connected stream socket.
  public var stream: OwnedDescriptor

  /// Creates a value.
  public init(_ stream: OwnedDescriptor) { self.stream = stream }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) { stream = try attached.descriptor(body.stream) }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body { Body(stream: attached.add(stream)) }
}

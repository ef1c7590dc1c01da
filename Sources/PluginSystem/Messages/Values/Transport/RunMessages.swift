public import QuorateContracts

/// A command to run on a host.
public struct RunQuestion: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// The transport's number for the connection.
    public var connection: UInt64
    /// The text for `sh -c` on the host. It never varies, and in single quotes it means the same to every login shell.
    public var command: String
    /// What the command reads on its standard input, in order; its input ends after the last part.
    public var input: [Input]
    /// Where its standard output goes, as it arrives.
    public var output: DescriptorReference
    /// The most bytes of standard error that are kept, the first ones.
    public var errorLimit: Int
    /// The whole call's limit in seconds; absent: none.
    public var timeoutSeconds: Double?
    /// Whether to run it as root, as the transport's settings say.
    public var elevated: Bool
  }

  /// A part of an input: exactly one of these.
  public struct Input: Codable, Sendable {
    /// Bytes as text.
    public var text: String?
    /// Bytes in base 64.
    public var base64: String?
    /// A secret: never log it, and wipe it when the call is over.
    public var secret: SecretReference?
    /// Everything that can be read from a descriptor until its end.
    public var descriptor: DescriptorReference?
  }

  /// A part of an input.
  public enum Part: Sendable {
    /// Bytes that are not secret.
    case bytes([UInt8])
    /// Secret bytes.
    case secret(SecretBytes)
    /// What can be read from a descriptor.
    case descriptor(OwnedDescriptor)
  }

  /// The connection.
  public var connection: ConnectionHandle
  /// What `sh -c` is given.
  public var command: String
  /// Its input.
  public var input: [Part]
  /// Where its output goes.
  public var output: OwnedDescriptor
  /// The most bytes of standard error that are kept.
  public var errorLimit: Int
  /// The whole call's limit in seconds; nil: none.
  public var timeoutSeconds: Double?
  /// Whether to run it as root, as the transport's settings say.
  public var elevated: Bool

  /// Creates a value.
  public init(
    _ connection: ConnectionHandle, command: String, input: [Part], output: OwnedDescriptor, errorLimit: Int,
    timeoutSeconds: Double?, elevated: Bool
  ) {
    self.connection = connection
    self.command = command
    self.input = input
    self.output = output
    self.errorLimit = errorLimit
    self.timeoutSeconds = timeoutSeconds
    self.elevated = elevated
  }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) {
    var parts: [Part] = []
    for part in body.input {
      switch (part.secret, part.descriptor) {
      case (let secret?, nil): parts.append(.secret(try attached.secret(secret)))
      case (nil, let descriptor?): parts.append(.descriptor(try attached.descriptor(descriptor)))
      case (nil, nil):
        var content = ContentBody()
        content.text = part.text
        content.base64 = part.base64
        parts.append(.bytes(try content.bytes("a part of the input")))
      default: throw MessageFault("a part of the input is not one of text, base64, secret and descriptor")
      }
    }
    self.init(
      ConnectionHandle(id: body.connection), command: body.command, input: parts,
      output: try attached.descriptor(body.output), errorLimit: body.errorLimit, timeoutSeconds: body.timeoutSeconds,
      elevated: body.elevated)
  }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body {
    let input = input.map { part in
      switch part {
      case .bytes(let bytes):
        let content = ContentBody(bytes)
        return Input(text: content.text, base64: content.base64)
      case .secret(let secret): return Input(secret: attached.add(secret))
      case .descriptor(let descriptor): return Input(descriptor: attached.add(descriptor))
      }
    }
    return Body(
      connection: connection.id, command: command, input: input, output: attached.add(output), errorLimit: errorLimit,
      timeoutSeconds: timeoutSeconds, elevated: elevated)
  }
}

/// How a command ended.
public struct RunAnswer: MessageValue {
  /// The object on the wire: one of `exited` and `signalled`.
  public struct Body: Codable, Sendable {
    /// Its exit status, 0 to 255.
    public var exited: Int32?
    /// The signal that ended it, without `SIG`.
    public var signalled: String?
    /// The beginning of its standard error; absent: there is none.
    public var errorOutput: ContentBody?
  }

  /// How it ended.
  public var status: ExitStatus
  /// The beginning of its standard error.
  public var errorOutput: [UInt8]

  /// Creates a value.
  public init(_ status: ExitStatus, errorOutput: [UInt8]) {
    self.status = status
    self.errorOutput = errorOutput
  }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) {
    switch (body.exited, body.signalled) {
    case (let code?, nil): status = .exited(code)
    case (nil, let name?): status = .signalled(HostValue.shown(name))
    default: throw MessageFault("an answer is not one of exited and signalled")
    }
    errorOutput = try body.errorOutput?.bytes("errorOutput") ?? []
  }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body {
    var body = Body(errorOutput: errorOutput.isEmpty ? nil : ContentBody(errorOutput))
    switch status {
    case .exited(let code): body.exited = code
    case .signalled(let name): body.signalled = name
    }
    return body
  }
}

public import QuorateContracts

extension PluginFunction where Question == HostDescription, Answer == PluginDescription {
  /// Asks an executable for its identity. This is always the first request; a library has a descriptor instead.
  public static var describe: Self { Self("describe") }
}

/// The host that asks.
public struct HostDescription: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// Quorate's version (`1.2.3`).
    public var quorate: String
    /// Which kind of plugin is needed.
    public var kind: String
  }

  /// Quorate's version.
  public var quorate: String
  /// Which kind of plugin is needed.
  public var kind: PluginKind

  /// Creates a value.
  public init(quorate: String, kind: PluginKind) {
    self.quorate = quorate
    self.kind = kind
  }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) {
    guard let kind = PluginKind(rawValue: body.kind) else { throw MessageFault("kind `\(body.kind)` is not known") }
    self.init(quorate: body.quorate, kind: kind)
  }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body { Body(quorate: quorate, kind: kind.rawValue) }
}

/// The identity that an executable reports. A library has `quorate_descriptor` instead.
public struct PluginDescription: MessageValue, Hashable {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// The version of the contract that it was written for; `"1.2"`.
    public var abi: String
    /// Its name in the configuration: 1 to 63 characters of a-z, 0-9 and '-', the first one a letter.
    public var id: String
    /// Its semantic version (`version` is the message's).
    public var pluginVersion: String
    /// One line for lists.
    public var summary: String?
    /// What it can be: `issuer`, `serviceManager`, `manifestWriter`, `snapshotStore`.
    public var kinds: [String]
    /// The lowest version of Quorate that it works with; absent: any.
    public var lowestHost: String?
  }

  /// The version of the contract.
  public var abi: String
  /// Its name in the configuration.
  public var id: String
  /// Its semantic version.
  public var version: String
  /// One line for lists.
  public var summary: String
  /// What it can be, by name.
  public var kinds: [String]
  /// The lowest version of Quorate that it works with; nil: any.
  public var lowestHost: String?

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) {
    abi = body.abi
    id = body.id
    version = body.pluginVersion
    summary = HostValue.shown(body.summary ?? "")
    kinds = body.kinds
    lowestHost = body.lowestHost
  }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body {
    Body(abi: abi, id: id, pluginVersion: version, summary: summary, kinds: kinds, lowestHost: lowestHost)
  }
}

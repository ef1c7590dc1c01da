public import QuorateContracts

extension PluginFunction where Question == PluginSetup, Answer == NoAnswer {
  /// The first question to every instance.
  public static var configure: Self { Self("configure") }
}

/// What an instance is made with.
public struct PluginSetup: MessageValue {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// The name of the kind (`issuer`).
    public var kind: String
    /// What the configuration has under `with:`.
    public var settings: SettingBody
    /// Where relative paths start from.
    public var baseFolder: String
  }

  /// The kind to run it as.
  public var kind: PluginKind
  /// What is under `with:`, checked against the plugin's schema.
  public var settings: SettingsValue
  /// The folder that relative paths in the settings start from.
  public var baseFolder: String

  /// Creates a value.
  public init(kind: PluginKind, settings: SettingsValue, baseFolder: String) {
    self.kind = kind
    self.settings = settings
    self.baseFolder = baseFolder
  }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) {
    guard let kind = PluginKind(rawValue: body.kind) else { throw MessageFault("kind `\(body.kind)` is not known") }
    self.init(kind: kind, settings: try body.settings.value(attached), baseFolder: body.baseFolder)
  }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body {
    Body(kind: kind.rawValue, settings: SettingBody(settings, &attached), baseFolder: baseFolder)
  }
}

/// An answer that says nothing but that it is done.
public struct NoAnswer: MessageValue {
  /// The object on the wire: empty but for the version.
  public struct Body: Codable, Sendable {}

  /// Creates a value.
  public init() {}

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) {}

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body { Body() }
}

public import QuorateContracts

/// Why a plugin could not do what it was asked: the message of `QUORATE_STATUS_FAILED`.
public struct Failure: MessageValue, Error, Hashable {
  /// The object on the wire.
  public struct Body: Codable, Sendable {
    /// What happened, in a sentence without a full stop, without secrets.
    public var why: String
    /// What the user can do about it.
    public var fix: String?
    /// The setting at fault, as a path below `with:`.
    public var setting: String?
    /// What kind of failure it is. For a transport: `unreachable`, `authentication-failed` (``TransportError/Code``);
    /// for a snapshot store: `absent`, `locked` (``SnapshotStoreError/Code``).
    public var code: String?
    /// For a snapshot store: what failed, in a sentence without a full stop; absent: Quorate names the call.
    public var what: String?
  }

  /// What happened, in a sentence without a full stop.
  public var why: String
  /// What the user can do about it.
  public var fix: String
  /// The setting at fault, as a path below `with:`; nil if no setting is at fault.
  public var setting: String?
  /// For a transport or a snapshot store: the error code.
  public var code: String?
  /// For a snapshot store: what failed; nil if the store does not say.
  public var what: String?

  /// The failure that an error describes.
  public init(_ error: TransportError) {
    why = error.why
    fix = error.fix
    code = error.code.rawValue
  }

  /// The failure that an error describes.
  public init(_ error: SnapshotStoreError) {
    what = error.what
    why = error.why
    fix = error.fix
    code = error.code.rawValue
  }

  /// The failure that an error describes.
  public init(_ error: PluginError) {
    why = error.why
    fix = error.fix
    setting = error.setting
  }

  /// Reads the value.
  public init(body: Body, attached: Attachments) throws(MessageFault) {
    why = HostValue.shown(body.why)
    fix = HostValue.shown(body.fix ?? "")
    setting = body.setting
    code = body.code
    what = body.what.map { HostValue.shown($0) }
  }

  /// The object on the wire.
  public func body(_ attached: inout Attachments) -> Body {
    Body(why: why, fix: fix.isEmpty ? nil : fix, setting: setting, code: code, what: what)
  }
}

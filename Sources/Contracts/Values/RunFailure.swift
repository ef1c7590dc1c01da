/// A setting of one of the configuration's plugins.
public struct PluginSetting: Sendable, Codable, Hashable {
  /// Which plugin.
  public var kind: PluginKind
  /// A path below its `with:`, as ``PluginError/setting`` has it.
  public var path: String

  /// Names a setting.
  public init(of kind: PluginKind, _ path: String) {
    self.kind = kind
    self.path = path
  }
}

/// Something that failed in a run.
public struct RunFailure: Error, Sendable, Codable, Hashable {
  /// The host; nil: the operator's side.
  public var host: String?
  /// The name of the stage, which Core knows as `stage`; nil: before the first one.
  package var stageName: String?
  /// A stable name for programs (`transport.unreachable`, `host.changed`, `issuer.refused`).
  public var code: String
  /// What failed, in a sentence without a full stop.
  public var what: String
  /// Why.
  public var why: String
  /// What to do.
  public var fix: String
  /// The faulty part of the configuration; nil: none, or it is not known.
  public var setting: PluginSetting?

  /// Creates a failure.
  public init(host: String? = nil, code: String, what: String, why: String, fix: String = "") {
    self.host = host
    self.code = code
    self.what = what
    self.why = why
    self.fix = fix
  }
  private enum CodingKeys: String, CodingKey {
    case host, code, what, why, fix, setting
    case stageName = "stage"
  }
}

public import QuorateContracts
public import QuoratePluginMessages

/// How a plugin is reached: in this process, in a child, by an executable. All carry the same messages.
///
/// A carrier holds one instance of a plugin. A fault is final: nothing more is sent to a plugin that broke a rule.
public protocol PluginCarrier: Sendable {
  /// The identity that the plugin reports.
  var identity: PluginIdentity { get }
  /// Whether the plugin may start programs; if it may not, the kernel answers its attempts with "Operation not
  /// permitted".
  var mayStartPrograms: Bool { get }

  /// Calls a function of the plugin. Calls may overlap.
  ///
  /// If the task is cancelled, the plugin is told so, and has five seconds to stop.
  ///
  /// - Parameters:
  ///   - function: The function's name.
  ///   - message: The request.
  ///   - deadline: How long to wait for the plugin; nil: forever. Paused while a secret is asked for.
  /// - Returns: The plugin's reply: a result or an error.
  /// - Throws: ``PluginFault`` if it broke the protocol.
  func call(
    _ function: String, _ message: PluginMessage, deadline: Duration?
  ) async throws(PluginFault) -> CarriedReply

  /// Fails all calls, and kills the plugin if it has a process. For use after an invalid reply.
  ///
  /// - Parameter fault: The fault reported from now on.
  func end(_ fault: PluginFault)

  /// Ends the instance. Calls that are in progress end with ``PluginFault/Kind/closed``.
  func close() async
}

extension PluginCarrier {
  /// Nothing restricts a plugin that has no process of its own.
  public var mayStartPrograms: Bool { true }
}

/// What a plugin answered.
public struct CarriedReply: Sendable {
  /// `quorate_reply.status`.
  public enum Status: UInt32, Sendable {
    /// The message is the answer.
    case ok = 0
    /// The message says why not.
    case failed = 1
    /// The plugin stopped because the call was cancelled.
    case cancelled = 2
    /// The plugin does not have the function.
    case unknownFunction = 3
  }

  /// What the message is.
  public var status: Status
  /// The message.
  public var message: PluginMessage

  /// Creates a reply.
  public init(status: Status, message: PluginMessage = PluginMessage()) {
    self.status = status
    self.message = message
  }
}

/// The identity that a plugin reports: its validated `quorate_descriptor`.
public struct PluginIdentity: Sendable, Codable, Hashable {
  /// Its name in the configuration.
  public var id: String
  /// Its semantic version.
  public var version: String
  /// One line for lists.
  public var summary: String
  /// The lowest version of Quorate that it works with; nil: any.
  public var lowestHost: String?
  /// What it can be; kinds that are not known here are left out.
  public var kinds: [PluginKind]
  /// The ABI that it was made for: its major number.
  public var abiMajor: Int
  /// The ABI that it was made for: its minor number.
  public var abiMinor: Int

  /// Creates a value.
  public init(
    id: String, version: String, summary: String, lowestHost: String?, kinds: [PluginKind], abiMajor: Int, abiMinor: Int
  ) {
    self.id = id
    self.version = version
    self.summary = summary
    self.lowestHost = lowestHost
    self.kinds = kinds
    self.abiMajor = abiMajor
    self.abiMinor = abiMinor
  }
}

/// A log line from a plugin.
public struct PluginLogLine: Sendable, Hashable {
  /// Its severity.
  public enum Level: UInt32, Sendable {
    /// For the plugin's author.
    case debug = 0
    /// Details for those who want them.
    case info = 1
    /// For everybody.
    case warning = 2
  }

  /// Its severity.
  public var level: Level
  /// Whether it reports a call's progress.
  public var isProgress: Bool
  /// The line, without control characters.
  public var text: String

  /// Creates a line of what a plugin wrote.
  init(level: UInt32, isProgress: Bool, bytes: some Collection<UInt8>) {
    self.level = Level(rawValue: level) ?? .info
    self.isProgress = isProgress
    let scalars = String(decoding: bytes.prefix(PluginLimits.logLine), as: UTF8.self).unicodeScalars
    text = String(
      String.UnicodeScalarView(scalars.map { $0.properties.generalCategory == .control ? " " : $0 }))
  }
}

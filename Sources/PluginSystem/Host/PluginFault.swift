public import QuorateContracts
internal import QuoratePluginMessages

/// A failure of an external plugin to load or to follow the protocol.
///
/// An error that the plugin reports itself is a ``QuorateCore/PluginError`` instead.
public struct PluginFault: Error, Sendable, Codable, Hashable {
  /// What it did.
  public enum Kind: Sendable, Codable, Hashable {
    /// The library cannot be loaded; the dynamic linker's message.
    case notLoadable(why: String)
    /// It does not have the entry `quorate_plugin`, or the entry returns nothing.
    case noEntry
    /// Its descriptor has these invalid fields.
    case incompatible([FieldMismatch])
    /// These fields differ from its manifest.
    case unlikeManifest([FieldMismatch])
    /// It may not be loaded.
    case refused(why: String, fix: String)
    /// No process could be started for it.
    case notStarted(why: String)
    /// A signal ended its process; its name without `SIG`.
    case crashed(signal: String)
    /// It ran out of memory.
    case outOfMemory
    /// It ended its process itself.
    case exited(status: Int32)
    /// It timed out. `stopped`: it was killed, which is not possible in Quorate's own process.
    case deadline(milliseconds: UInt64, stopped: Bool)
    /// What it answered cannot be read.
    case garbage(why: String)
    /// Its reply exceeds a limit.
    case tooLarge(what: String, limit: Int)
    /// The request cannot be sent. The plugin keeps running.
    case notAsked(why: String)
    /// Its process has too many open files to receive a request's descriptors.
    case noDescriptors
    /// This process has too many open files to receive a reply's descriptors.
    case noDescriptorsHere
    /// It answered one call twice.
    case repliedTwice
    /// It answered a call that was never made.
    case repliedUnasked
    /// The call was cancelled. `stopped`: the plugin stopped or was killed.
    case cancelled(stopped: Bool)
    /// It has no such function.
    case unknownFunction
    /// The plugin was stopped because of an earlier or concurrent fault in another call.
    indirect case ended(because: PluginFault)
    /// It was closed.
    case closed

    /// No thread could be started for it.
    public static var noThreads: Kind { .notStarted(why: "the system allows no more threads") }
  }

  /// The plugin's id, or the name of its library until it has identified itself.
  public var plugin: String
  /// In which call (`issuer.issue`), or ``loading``; nil: between calls.
  public var call: String?
  /// What it did.
  public var kind: Kind
  /// What it wrote last on its standard error before it ended; nil: nothing, or it has no process of its own.
  public var said: String?
  /// Whether it may have ended because it wanted to start a program, which its manifest does not allow; nil: no.
  public var lacksPrograms: Bool?

  /// The function's name while a plugin is being loaded.
  public static let loading = "loading"

  /// The advice for everyone except the plugin's author.
  public static let report = "report this to the plugin's author"

  /// The question that an executable is asked while it is loaded.
  private static let describing = PluginFunction<HostDescription, PluginDescription>.describe.name

  /// Creates a fault.
  public init(plugin: String, call: String? = nil, _ kind: Kind, said: String? = nil) {
    self.plugin = plugin
    self.call = call
    self.kind = kind
    self.said = said
  }

  /// Runs blocking work for a plugin on its own thread.
  package static func onThread<Value: Sendable>(
    of plugin: String, _ work: @escaping @Sendable () throws(PluginFault) -> Value
  ) async throws(PluginFault) -> Value {
    try await DetachedThread.run(orThrow: PluginFault(plugin: plugin, .noThreads)) { _ throws(PluginFault) in try work()
    }
  }

  /// Creates the fault of a process that has ended.
  init(plugin: String, _ kind: Kind, said: String?, mayStartPrograms: Bool) {
    self.init(plugin: plugin, kind, said: said)
    if !mayStartPrograms, let said, ForbiddenProgram.isBlamed(in: said) { lacksPrograms = true }
  }
}

/// Recognizes the messages of the kernel and of shells when a plugin starts a program without permission.
enum ForbiddenProgram {
  /// What its author, or the user, can do about it.
  static let fix = "if it starts programs, its manifest must allow that: `mayStartPrograms: true`"

  /// Whether a message may mention it.
  static func isBlamed(in text: String) -> Bool {
    let text = text.lowercased()
    return ["operation not permitted", "eperm", "cannot fork"].contains(where: text.contains)
  }
}

/// An invalid field of a descriptor.
public struct FieldMismatch: Sendable, Codable, Hashable {
  /// Its name in quorate_plugin.h.
  public var field: String
  /// What must be there.
  public var expected: String
  /// What is there.
  public var found: String

  /// Creates a value.
  public init(_ field: String, expected: String, found: String) {
    self.field = field
    self.expected = expected
    self.found = found
  }
}

extension PluginFault: CustomStringConvertible {
  /// A sentence without a full stop that names the plugin, the call and what happened.
  public var description: String {
    let place = call.map { $0 == Self.loading ? " while it was loaded" : " in \($0)" } ?? ""
    let words = said.map { ", and said: \($0)" } ?? ""
    switch kind {
    case .notLoadable(let why): return "the plugin \(plugin) cannot be loaded: \(why)"
    case .noEntry: return "\(plugin) is not a plugin: it has no function quorate_plugin that returns a descriptor"
    case .incompatible(let fields):
      let list = fields.map { "\($0.field): expected \($0.expected), found \($0.found)" }.joined(separator: "; ")
      return "the plugin \(plugin) does not fit this quorate (\(list))"
    case .unlikeManifest(let fields):
      let list = fields.map { "\($0.field): expected \($0.expected), found \($0.found)" }.joined(separator: "; ")
      return "the plugin \(plugin) does not match its manifest (\(list))"
    case .refused(let why, _): return "the plugin \(plugin) is not loaded: \(why)"
    case .notStarted(let why): return "no process can be started for the plugin \(plugin): \(why)"
    case .crashed(let signal):
      return "the plugin \(plugin) crashed (SIG\(signal))\(place)\(words)"
    case .outOfMemory: return "the plugin \(plugin) has used up its memory\(place)"
    case .exited(let status): return "the plugin \(plugin) ended its process\(place), with status \(status)\(words)"
    case .deadline(let milliseconds, let stopped):
      let done = call == Self.loading ? "was not loaded" : "did not answer\(place)"
      let now = stopped ? "and was ended" : "and is still running: nothing can stop it before quorate itself ends"
      return "the plugin \(plugin) \(done) within \(Self.time(milliseconds)), \(now)"
    case .garbage(let why): return "the plugin \(plugin) gave an unreadable answer\(place): \(why)"
    case .tooLarge(let what, let limit):
      return "the plugin \(plugin) answered too much\(place): \(what), at most \(limit)"
    case .notAsked(let why): return "the plugin \(plugin) cannot be asked\(place): \(why)"
    case .noDescriptors: return "the plugin \(plugin) has too many open files\(place)"
    case .noDescriptorsHere:
      return "Quorate has too many open files, and cannot receive what the plugin \(plugin) opened\(place)"
    case .repliedTwice: return "the plugin \(plugin) answered one call twice\(place)"
    case .repliedUnasked: return "the plugin \(plugin) answered a call that was never made"
    case .cancelled(true): return "the call to the plugin \(plugin) was cancelled\(place)"
    case .cancelled(false):
      return "the call to the plugin \(plugin) was cancelled\(place), but the plugin is still working on it"
    case .unknownFunction: return "the plugin \(plugin) does not know \(call ?? "what it was asked")"
    case .ended(let fault): return "the plugin \(plugin) is no longer running\(place): \(fault)"
    case .closed: return "the plugin \(plugin) is closed"
    }
  }

  /// What the user can do about it.
  public var fix: String {
    if lacksPrograms == true { return ForbiddenProgram.fix }
    return switch kind {
    case .notLoadable: "check that the file is there, is for this machine, and that what it needs is installed"
    case .noEntry: "name a library that is a plugin for Quorate"
    case .incompatible: "install a version of the plugin that is made for this quorate"
    case .unlikeManifest: "install the plugin and the manifest that belong together"
    case .refused(_, let fix): fix
    case .notStarted: "check the limits of processes, memory and open files"
    case .notAsked: "check what the configuration gives to the plugin"
    case .noDescriptors:
      "allow more with `limits: {openFiles: …}` in its manifest; if that only delays the problem, " + Self.report
    case .noDescriptorsHere: "raise the limit of open files (ulimit -n), then run the same command again"
    case .outOfMemory:
      "allow more with `limits: {memoryMiB: …}` in its manifest; if that only delays the problem, " + Self.report
    case .cancelled, .closed: ""
    case .ended(let fault): fault.fix
    // No manifest changes the timeout for loading and identifying a plugin.
    case .deadline where call == Self.loading || call == Self.describing:
      "check what the plugin waits for, then run the same command again"
    case .deadline:
      "check what the plugin waits for, then run the same command again; to allow more time, set this in its manifest: "
        + "`limits: {answer: 15m}`"
    default: Self.report
    }
  }

  /// The fault as a ``PluginError``.
  public var pluginError: PluginError { PluginError(plugin: plugin, why: description, fix: fix) }

  private static func time(_ milliseconds: UInt64) -> String {
    milliseconds % 1000 == 0 ? "\(milliseconds / 1000) s" : "\(milliseconds) ms"
  }
}

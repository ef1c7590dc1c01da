internal import QuoratePluginMessages
internal import CPluginProcess
internal import Glibc
internal import QuorateContracts
internal import Synchronization

/// A secret that one thread waits for and another one obtains. The waiting thread is not from the shared pool.
final class AwaitedSecret: Sendable {
  private let secret = Mutex<SecretBytes?>(nil)
  private let ends: (read: OwnedDescriptor, write: OwnedDescriptor)

  /// Creates a question; nil when no descriptors are left.
  init?() {
    guard let ends = try? OwnedDescriptor.pipe() else { return nil }
    self.ends = ends
  }

  /// Ends the wait; nil: there is no such secret.
  func answer(_ secret: SecretBytes?) {
    self.secret.withLock { $0 = secret }
    var byte: UInt8 = 1
    _ = write(ends.write.number, &byte, 1)
  }

  /// Waits for the answer. Blocks.
  func wait() -> SecretBytes? {
    var byte: UInt8 = 0
    while read(ends.read.number, &byte, 1) < 0 && errno == EINTR {}
    return secret.withLock { $0 }
  }
}

/// A plugin's requests for secrets, passed on to their source.
final class SecretRequests: Sendable {
  private struct Asked {
    var requests: Set<SecretRequest> = []
    /// How many different ones there were, also beyond the limit.
    var count = 0
  }

  let pending: PendingCalls
  private let source: (any SecretSource)?
  private let kind: PluginKind
  private let log: @Sendable (PluginLogLine) -> Void
  private let asked = Mutex(Asked())

  /// - Parameters:
  ///   - kind: What the plugin is.
  ///   - log: Receives log lines about the plugin.
  init(
    source: (any SecretSource)?, kind: PluginKind, pending: PendingCalls,
    log: @escaping @Sendable (PluginLogLine) -> Void
  ) {
    self.source = source
    self.kind = kind
    self.pending = pending
    self.log = log
  }

  /// Asks; the plugin's deadlines are paused while it waits for a secret that it asks for the first time. A known one
  /// is there at once, and could otherwise extend them forever.
  ///
  /// Only plugins that reach hosts get the secrets for them: sudo's password and the passphrases of keys. Any plugin
  /// may ask for a login of its own.
  func secret(purpose: String, subject: String) async -> SecretBytes? {
    guard let source, let purpose = SecretRequest.Purpose(rawValue: purpose),
      kind == .transport || purpose == .loginPassword
    else { return nil }
    let request = SecretRequest(purpose: purpose, subject: subject, plugin: pending.name)
    let number = asked.withLock { asked -> Int? in
      if asked.requests.contains(request) { return nil }
      asked.count += 1
      if asked.count <= PluginLimits.questions { asked.requests.insert(request) }
      return asked.count
    }
    guard let number else { return await source.secret(request) }
    guard number <= PluginLimits.questions else {
      if number == PluginLimits.questions + 1 {
        let text = "\(PluginLimits.questions) secrets were asked for; it is given no others"
        log(PluginLogLine(level: PluginLogLine.Level.warning.rawValue, isProgress: false, bytes: Array(text.utf8)))
      }
      return nil
    }
    pending.hold()
    defer { pending.release() }
    return await source.secret(request)
  }
}

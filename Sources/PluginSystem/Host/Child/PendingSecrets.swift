internal import QuorateContracts
internal import QuoratePluginMessages
internal import Synchronization

/// In a plugin's process: the secrets that it has asked for, each waited for on its own thread.
final class PendingSecrets: Sendable {
  private struct State {
    var last: UInt64 = 0
    var waiting: [UInt64: AwaitedSecret] = [:]
    /// Whether answers are read: not while the instance is made or ended, by the thread that reads them.
    var areRead = false
  }

  private let socket: FrameSocket
  private let state = Mutex(State())

  init(_ socket: FrameSocket) { self.socket = socket }

  /// The instance exists: responses are read from now on.
  func begin() { state.withLock { $0.areRead = true } }

  /// The instance is about to be destroyed: fails all waiting requests.
  func end() {
    let waiting = state.withLock { state in
      state.areRead = false
      defer { state.waiting = [:] }
      return state.waiting
    }
    for awaited in waiting.values { awaited.answer(nil) }
  }

  /// Asks, and waits. Blocks, unless no answer can come: then there is no such secret.
  func ask(purpose: String, subject: String) -> SecretBytes? {
    guard let awaited = AwaitedSecret() else { return nil }
    let asked = state.withLock { state -> UInt64? in
      guard state.areRead else { return nil }
      state.last += 1
      state.waiting[state.last] = awaited
      return state.last
    }
    let name = String(purpose.prefix(64))
    guard let number = asked,
      socket.send(
        Frame(form: .askSecret, call: number, name: name, message: PluginMessage(body: Array(subject.utf8))))
    else { return nil }
    return awaited.wait()
  }

  /// Takes an answer.
  func answer(_ number: UInt64, _ secret: SecretBytes?) {
    state.withLock { $0.waiting.removeValue(forKey: number) }?.answer(secret)
  }
}

internal import CPluginProcess
internal import Glibc
internal import QuorateContracts
internal import QuoratePluginMessages
internal import Synchronization

/// One end of the socket between this process and a child. Its calls block: each on a thread outside the shared pool.
final class FrameSocket: Sendable {
  /// Why nothing more comes.
  enum Ending: Error, Sendable, Hashable {
    /// The other side closed it, or ended.
    case closed
    /// The bytes received are not a frame.
    case garbage(String)
    /// The frame of this call came without all of its descriptors: this process may have no more. The next one can be read.
    case noDescriptors(call: UInt64)
  }

  private let descriptor: OwnedDescriptor
  private let peerEnd: OwnedDescriptor?
  private let turn = Mutex(())
  private let outgoing = Mutex(Outgoing())

  private struct Outgoing {
    var frames: [Frame] = []
    var isBeingSent = false
  }

  /// - Parameter peerEnd: Can be read from when the process at the other end has ended, even if
  ///   what it started keeps the socket open; nil: the socket alone says it.
  init(_ descriptor: OwnedDescriptor, peerEnd: OwnedDescriptor? = nil) {
    self.descriptor = descriptor
    self.peerEnd = peerEnd
  }

  /// Sends a frame whole, also while others send theirs.
  ///
  /// - Returns: Whether the other side took it.
  @discardableResult
  func send(_ frame: Frame) -> Bool {
    let head = Frame.Head(frame).bytes
    let text = Array(frame.name.utf8)
    return turn.withLock { _ in
      head.withUnsafeBytes { sendAll($0, descriptors: frame.message.descriptors.map(\.number)) }
        && text.withUnsafeBytes { sendAll($0) } && frame.message.body.withUnsafeBytes { sendAll($0) }
        && frame.message.secrets.allSatisfy { secret in
          var count = UInt32(secret.count).littleEndian
          return withUnsafeBytes(of: &count) { sendAll($0) } && secret.withBytes { sendAll($0) }
        }
    }
  }

  /// Queues a frame after the earlier ones; a separate thread sends them. Does not block.
  ///
  /// - Returns: Whether it will be sent; false if the system allows no more threads.
  @discardableResult
  func queue(_ frame: Frame) -> Bool {
    let isFirst = outgoing.withLock { outgoing in
      outgoing.frames.append(frame)
      defer { outgoing.isBeingSent = true }
      return !outgoing.isBeingSent
    }
    if !isFirst { return true }
    let isStarted = DetachedThread.start { [self] in
      while let frames = takeQueued() { for frame in frames { send(frame) } }
    }
    if !isStarted { outgoing.withLock { $0 = Outgoing() } }
    return isStarted
  }

  private func takeQueued() -> [Frame]? {
    outgoing.withLock { outgoing in
      guard !outgoing.frames.isEmpty else {
        outgoing.isBeingSent = false
        return nil
      }
      defer { outgoing.frames = [] }
      return outgoing.frames
    }
  }

  private func sendAll(_ bytes: UnsafeRawBufferPointer, descriptors: [Int32] = []) -> Bool {
    var sent = 0
    while sent < bytes.count {
      let rest = UnsafeRawBufferPointer(rebasing: bytes[sent...])
      let count = quorate_send(
        descriptor.number, rest.baseAddress, rest.count, descriptors, sent == 0 ? descriptors.count : 0)
      guard count > 0 else { return false }
      sent += count
    }
    return true
  }

  /// Waits for the next frame. One thread at a time.
  func receive() throws(Ending) -> Frame {
    var descriptors: [OwnedDescriptor] = []
    let bytes = try receive(Frame.Head.count, descriptors: &descriptors)
    guard let head = Frame.Head(bytes) else { throw .garbage("it wrote to the connection of its process") }
    var none: [OwnedDescriptor] = []
    // Repairing invalid UTF-8 could make the name too long.
    guard let name = String(validating: try receive(head.nameCount, descriptors: &none), as: UTF8.self) else {
      throw .garbage("a name that is not UTF-8")
    }
    let body = try receive(head.bodyCount, descriptors: &none)
    var message = PluginMessage(body: body)
    for _ in 0..<head.secretCount {
      let size = try receive(4, descriptors: &none)
      let count = size.enumerated().reduce(0) { $0 | Int($1.element) << (8 * $1.offset) }
      guard count <= PluginLimits.secret else { throw .garbage("a secret of \(count) bytes") }
      message.secrets.append(try receiveSecret(count))
    }
    guard descriptors.count >= head.descriptorCount else { throw .noDescriptors(call: head.call) }
    guard descriptors.count == head.descriptorCount else {
      throw .garbage("\(descriptors.count) descriptors came instead of \(head.descriptorCount)")
    }
    message.descriptors = descriptors
    return Frame(
      form: head.form, call: head.call, code: head.code, name: name, message: message)
  }

  private func receive(_ count: Int, descriptors: inout [OwnedDescriptor]) throws(Ending) -> [UInt8] {
    guard count > 0 else { return [] }
    var bytes = [UInt8](repeating: 0, count: count)
    let outcome = bytes.withUnsafeMutableBytes { fill($0, descriptors: &descriptors) }
    if let outcome { throw outcome }
    return bytes
  }

  /// Reads a secret into the memory that it stays in.
  private func receiveSecret(_ count: Int) throws(Ending) -> SecretBytes {
    var none: [OwnedDescriptor] = []
    var outcome: Ending?
    let secret = SecretBytes(count: count) { outcome = fill($0, descriptors: &none) }
    if let outcome { throw outcome }
    return secret
  }

  private func fill(_ buffer: UnsafeMutableRawBufferPointer, descriptors: inout [OwnedDescriptor]) -> Ending? {
    var filled = 0
    while filled < buffer.count {
      let rest = UnsafeMutableRawBufferPointer(rebasing: buffer[filled...])
      guard waitForInput() else { return .closed }
      var numbers = [Int32](repeating: -1, count: Int(QUORATE_DESCRIPTORS_MAX))
      var numberCount = 0
      let count = quorate_receive(descriptor.number, rest.baseAddress, rest.count, &numbers, &numberCount)
      descriptors += numbers.prefix(numberCount).map { OwnedDescriptor(owning: $0) }
      guard count > 0 else { return .closed }
      filled += count
    }
    return nil
  }

  /// Waits until something can be read, the end included.
  ///
  /// - Returns: false when the other process has ended and nothing of it is left.
  private func waitForInput() -> Bool {
    guard let peerEnd else { return true }
    var waited = [
      pollfd(fd: descriptor.number, events: Int16(POLLIN), revents: 0),
      pollfd(fd: peerEnd.number, events: Int16(POLLIN), revents: 0),
    ]
    while poll(&waited, 2, -1) < 0 && errno == EINTR {}
    return waited[0].revents != 0 || waited[1].revents == 0
  }

  /// Ends both directions: a thread that waits in ``receive()`` returns.
  func shutDown() { shutdown(descriptor.number, Int32(SHUT_RDWR)) }
}

internal import CPluginProcess
internal import Glibc
internal import QuorateContracts
internal import QuoratePluginMessages
internal import Synchronization

/// What goes to the standard input of an executable, a JSON object a line.
final class LineWriter: Sendable {
  /// A part of a line.
  private enum Part: Sendable {
    case bytes([UInt8])
    case secret(SecretBytes)
    /// Not part of the line: they are passed through a socket before it.
    case descriptors([OwnedDescriptor], through: OwnedDescriptor)
  }

  private struct Outgoing {
    var lines: [[Part]] = []
    var isBeingSent = false
    /// Nothing follows what is queued; the descriptor is closed then.
    var isLast = false
    var descriptor: OwnedDescriptor?
  }

  private let outgoing: Mutex<Outgoing>
  private let streams: OwnedDescriptor?

  /// Writes to a pipe.
  ///
  /// - Parameter streams: The socket that descriptors are passed through; nil: there are none.
  init(_ descriptor: OwnedDescriptor, streams: OwnedDescriptor? = nil) {
    outgoing = Mutex(Outgoing(descriptor: descriptor))
    self.streams = streams
  }

  /// Whether a question may have descriptors.
  var takesStreams: Bool { streams != nil }

  /// How many lines the executable has not taken yet.
  var waiting: Int { outgoing.withLock { $0.lines.count } }

  /// Queues a question. Does not block.
  ///
  /// - Returns: Whether it will be written; false if the system allows no more threads.
  func ask(_ call: UInt64, _ function: String, _ message: PluginMessage, deadlineMilliseconds: UInt64) -> Bool {
    var line: [Part] = []
    var text = Array(#"{"call":\#(call),"function":"\#(function)","deadline":\#(deadlineMilliseconds)"#.utf8)
    if !message.body.isEmpty {
      // A line break in JSON can only be between values, where a space means the same.
      text += Array(#","message":"#.utf8) + message.body.map { $0 == 10 ? 32 : $0 }
    }
    if !message.secrets.isEmpty {
      text += Array(#","secrets":["#.utf8)
      for (index, secret) in message.secrets.enumerated() {
        text += Array((index == 0 ? "\"" : "\",\"").utf8)
        line += [.bytes(text), .secret(Self.encoded(secret))]
        text = []
      }
      text += Array("\"]".utf8)
    }
    if let streams, !message.descriptors.isEmpty {
      line.insert(.descriptors(message.descriptors, through: streams), at: 0)
      text += Array(#","descriptors":\#(message.descriptors.count)"#.utf8)
    }
    return queue(line + [.bytes(text + Array("}\n".utf8))])
  }

  /// Cancels a call.
  func cancel(_ call: UInt64) { _ = queue([.bytes(Array("{\"cancel\":\(call)}\n".utf8))]) }

  /// Answers a question; nil: there is no such secret.
  func answer(_ question: UInt64, _ secret: SecretBytes?) {
    guard let secret else { return _ = queue([.bytes(Array("{\"answer\":\(question)}\n".utf8))]) }
    _ = queue([
      .bytes(Array("{\"answer\":\(question),\"secret\":\"".utf8)), .secret(Self.encoded(secret)),
      .bytes(Array("\"}\n".utf8)),
    ])
  }

  /// Ends the input after what was queued.
  func close() {
    let unused = outgoing.withLock { outgoing -> OwnedDescriptor? in
      outgoing.isLast = true
      return outgoing.isBeingSent ? nil : outgoing.descriptor.take()
    }
    withExtendedLifetime(unused) {}
  }

  private static func encoded(_ secret: SecretBytes) -> SecretBytes {
    SecretBytes(count: Base64.encodedCount(secret.count)) { text in
      secret.withBytes { Base64.encode($0, into: text) }
    }
  }

  private func queue(_ line: [Part]) -> Bool {
    let isFirst = outgoing.withLock { outgoing -> Bool in
      if outgoing.isLast { return false }
      outgoing.lines.append(line)
      defer { outgoing.isBeingSent = true }
      return !outgoing.isBeingSent
    }
    if !isFirst { return true }
    let isStarted = DetachedThread.start { [self] in
      while let (line, descriptor) = next() {
        // If it fails, there is no reader any longer, and the listening thread says why.
        if !line.allSatisfy({ Self.write($0, to: descriptor.number) }) { return end() }
      }
    }
    if !isStarted { end() }
    return isStarted
  }

  private func next() -> (line: [Part], OwnedDescriptor)? {
    outgoing.withLock { outgoing in
      guard let descriptor = outgoing.descriptor else { return nil }
      if outgoing.lines.isEmpty {
        outgoing.isBeingSent = false
        if outgoing.isLast { outgoing.descriptor = nil }
        return nil
      }
      return (outgoing.lines.removeFirst(), descriptor)
    }
  }

  private func end() {
    outgoing.withLock { outgoing in
      outgoing.isLast = true
      outgoing.isBeingSent = false
      outgoing.lines = []
      outgoing.descriptor = nil
    }
  }

  private static func write(_ part: Part, to descriptor: Int32) -> Bool {
    switch part {
    case .bytes(let bytes): bytes.withUnsafeBytes { FileDescriptors.write(all: $0, to: descriptor) }
    case .secret(let secret): secret.withBytes { FileDescriptors.write(all: $0, to: descriptor) }
    case .descriptors(let own, let socket): pass(own, through: socket)
    }
  }

  /// With one byte, as nothing can be passed without any. They wait in the socket until the line is read that needs them.
  private static func pass(_ descriptors: [OwnedDescriptor], through socket: OwnedDescriptor) -> Bool {
    var byte: UInt8 = 0
    let numbers = descriptors.map(\.number)
    return withExtendedLifetime(descriptors) {
      quorate_send(socket.number, &byte, 1, numbers, numbers.count) == 1
    }
  }

}

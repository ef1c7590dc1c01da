internal import CLibSSH2
import Glibc
internal import QuorateContracts

extension SSHConnection {
  /// Opens a stream from the host to an address.
  ///
  /// - Returns: One end of a socket pair, for the caller; the other end is connected to the host until either closes.
  func stream(to target: StreamTarget) async throws(TransportError) -> Int32 {
    while true { if let descriptor = try await stream(to: target, patience: 3600) { return descriptor } }
  }

  /// Opens a stream from the host to an address, unless another one is being opened: libssh2 opens one at a time, and
  /// for a silent address, the host answers only after minutes.
  ///
  /// - Parameter patience: How many seconds to wait for the other one.
  /// - Returns: The stream; nil if the other one is still being opened, or was never answered.
  func stream(to target: StreamTarget, patience: Double) async throws(TransportError) -> Int32? {
    if let lost { throw lost }
    let (host, port, address) = target.parts
    let deadline = Deadline(
      seconds: 30,
      error: TransportError(
        .streamTargetUnreachable, host: name, why: "\(name) got no answer from \(address) within 30 seconds"))
    // For a jump host, the caller then makes another connection. On the target host itself, a program relays.
    if answerIsOwed, !keepsSpare { return nil }
    if forwardingIsRefused || answerIsOwed { return try await relay(to: target) }
    let channel: SSHChannel
    switch try await open(.stream(host: host, port: port), deadline, patience: patience) {
    case nil: return nil
    case .success(let opened)?: channel = opened
    case .failure(let failure)?:
      if let lost { throw lost }
      // Only libssh2's message has the host's reason (RFC 4254 section 5.1).
      if failure.code == LIBSSH2_ERROR_CHANNEL_FAILURE, failure.message.contains("prohibited") {
        return try await relay(to: target)
      }
      throw streamError(failure, address: address)
    }
    guard let (near, far) = FileDescriptors.socketPair() else {
      leave(channel)
      throw .noDescriptors(host: name)
    }
    let bridge = StreamBridge(channel: channel, socket: BorrowedDescriptor(owning: far))
    Task { await carry(bridge) }
    return near
  }

  private func carry(_ bridge: StreamBridge) async {
    while lost == nil {
      switch bridge.step(scratch: scratch) {
      case .moved:
        session?.wire.flush()
        await Task.yield()
      case .waiting(let events):
        bridge.socket.wake(self, when: events)
        await pause()
      case .ended: return leave(bridge.channel)
      case .broken(let failure):
        note(failure)
        return leave(bridge.channel)
      }
    }
  }

  /// Opens a stream through a program on the host, because its sshd does not forward.
  private func relay(to target: StreamTarget) async throws(TransportError) -> Int32 {
    forwardingIsRefused = true
    return try await StreamRelay.open(to: target, host: name, log: context.log) {
      request async throws(TransportError) in
      try await self.cancellable { () async throws(TransportError) in try await self.run(request) }
    }
  }

  private func streamError(_ failure: SSHFailure, address: String) -> TransportError {
    if failure.code == LIBSSH2_ERROR_CHANNEL_FAILURE || failure.code == LIBSSH2_ERROR_TIMEOUT {
      return .streamUnreachable(host: name, address: address)
    }
    return TransportError(
      .internal, host: name, why: "no stream to \(address): \(SSHLibrary.name) says \(failure.message)")
  }
}

/// Bytes between a channel and a socket, in both directions.
final class StreamBridge {
  /// The result of a step.
  enum Step {
    /// Something moved: step again.
    case moved
    /// Nothing to do until something happens, on the channel or to the socket (epoll's events).
    case waiting(UInt32)
    /// Both directions have ended.
    case ended
    /// libssh2 cannot continue.
    case broken(SSHFailure)
  }

  let channel: SSHChannel
  let socket: BorrowedDescriptor
  private var up: [UInt8] = []
  private var down: [UInt8] = []
  private var upHasEnded = false
  private var endIsSent = false
  private var downHasEnded = false

  init(channel: SSHChannel, socket: BorrowedDescriptor) {
    self.channel = channel
    self.socket = socket
  }

  /// Moves what can be moved now.
  func step(scratch: UnsafeMutableRawBufferPointer) -> Step {
    var hasMoved = false
    if let failure = moveUp(scratch, &hasMoved) ?? moveDown(scratch, &hasMoved) { return .broken(failure) }
    if hasMoved { return .moved }
    if channel.isClosed, down.isEmpty { return .ended }
    if downHasEnded, endIsSent { return .ended }
    // The caller closed its end completely: there is no reader left.
    var entry = pollfd(fd: socket.io.descriptor, events: 0, revents: 0)
    if upHasEnded, poll(&entry, 1, 0) > 0, entry.revents & Int16(POLLHUP) != 0 { return .ended }
    var events: UInt32 = 0
    if !upHasEnded, up.isEmpty { events |= EPOLLIN.rawValue }
    if !down.isEmpty { events |= EPOLLOUT.rawValue }
    return .waiting(events)
  }

  private func moveUp(_ scratch: UnsafeMutableRawBufferPointer, _ hasMoved: inout Bool) -> SSHFailure? {
    if up.isEmpty, !upHasEnded, channel.wire.unsentCount < Wire.highWater {
      switch socket.io.read(into: scratch) {
      case .moved(let count): up = Array(scratch[..<count])
      case .wouldBlock: break
      case .ended, .failed: upHasEnded = true
      }
    }
    while !up.isEmpty {
      switch up.withUnsafeBytes({ channel.write($0) }) {
      case .done(0), .again: return nil
      case .failed(let failure): return failure
      case .done(let count):
        up.removeFirst(count)
        hasMoved = true
      }
    }
    if upHasEnded, !endIsSent, case .done = channel.sendEnd() {
      endIsSent = true
      hasMoved = true
    }
    return nil
  }

  private func moveDown(_ scratch: UnsafeMutableRawBufferPointer, _ hasMoved: inout Bool) -> SSHFailure? {
    if down.isEmpty, !downHasEnded {
      switch channel.read(0, into: scratch) {
      case .done(0), .again:
        if channel.isAtEnd {
          downHasEnded = true
          shutdown(socket.io.descriptor, Int32(SHUT_WR))
        }
      case .failed(let failure): return failure
      case .done(let count): down = Array(scratch[..<count])
      }
    }
    guard !down.isEmpty else { return nil }
    switch down.withUnsafeBytes({ socket.io.write($0) }) {
    case .moved(let count):
      down.removeFirst(count)
      hasMoved = true
    case .wouldBlock: break
    case .ended, .failed:
      down = []
      downHasEnded = true
      upHasEnded = true
    }
    return nil
  }
}

internal import CPluginABI
internal import QuorateContracts
internal import QuoratePluginMessages

/// A request, copied out of the host's memory: the C function that delivered it returns before it is handled.
struct IncomingCall: Sendable {
  /// The call that the current task handles; 0: none.
  @TaskLocal static var current: UInt64 = 0

  let id: UInt64
  let function: String
  let message: PluginMessage

  /// Copies a request.
  init(_ start: UnsafePointer<quorate_call>) {
    let call = copied(start, quorate_call())
    id = call.id
    function = call.function.map { String(cString: $0) } ?? ""
    var message = PluginMessage(
      body: Array(UnsafeBufferPointer(start: call.message.data, count: call.message.count)))
    for index in 0..<Int(call.secret_count) {
      guard let secret = call.secrets?[index] else { break }
      message.secrets.append(SecretBytes(UnsafeBufferPointer(start: secret.data, count: secret.count)))
    }
    for index in 0..<Int(call.descriptor_count) {
      guard let number = call.descriptors?[index], let own = OwnedDescriptor(duplicating: number) else { break }
      message.descriptors.append(own)
    }
    self.message = message
  }
}

/// The host's functions (`quorate_host`).
///
/// `@unchecked Sendable` is safe: it is a copy that is never written. The host's functions may be called on any thread
/// from `create` until `destroy` has returned (quorate_plugin.h, THREADS); `context`, the only other pointer that is
/// used, is for them.
struct HostFunctions: @unchecked Sendable {
  private let host: quorate_host

  /// Reads the table; nil if a function is missing.
  init?(_ start: UnsafePointer<quorate_host>) {
    host = copied(start, quorate_host())
    guard host.reply != nil, host.log != nil, host.progress != nil else { return nil }
  }

  /// Answers a call.
  func reply(_ call: UInt64, status: UInt32, _ message: PluginMessage) {
    let secrets = message.secrets.map { secret in
      secret.withBytes { quorate_bytes(data: $0.baseAddress?.assumingMemoryBound(to: UInt8.self), count: $0.count) }
    }
    let descriptors = message.descriptors.map(\.number)
    var reply = quorate_reply()
    reply.struct_size = UInt32(MemoryLayout<quorate_reply>.size)
    reply.status = status
    reply.secret_count = UInt32(secrets.count)
    reply.descriptor_count = UInt32(descriptors.count)
    // The secrets' memory stays valid while `message` is alive.
    withExtendedLifetime(message) {
      message.body.withUnsafeBufferPointer { body in
        secrets.withUnsafeBufferPointer { secrets in
          descriptors.withUnsafeBufferPointer { descriptors in
            reply.message = quorate_bytes(data: body.baseAddress, count: body.count)
            reply.secrets = secrets.baseAddress
            reply.descriptors = descriptors.baseAddress
            host.reply?(host.context, call, &reply)
          }
        }
      }
    }
  }

  /// Asks for a secret. Blocks until someone has typed it; nil if there is no way to get it.
  func secret(_ request: SecretRequest) -> SecretBytes? {
    guard let ask = host.secret else { return nil }
    // The callback is called at most once, before `ask` returns.
    final class Taken { var secret: SecretBytes? }
    let taken = Taken()
    let subject = Array(request.subject.utf8)
    subject.withUnsafeBufferPointer { subject in
      request.purpose.rawValue.withCString { purpose in
        ask(
          host.context, 0, purpose, quorate_bytes(data: subject.baseAddress, count: subject.count),
          Unmanaged.passUnretained(taken).toOpaque()
        ) { taker, bytes in
          guard let taker, let bytes else { return }
          let lent = UnsafeBufferPointer(start: bytes.pointee.data, count: bytes.pointee.count)
          Unmanaged<Taken>.fromOpaque(taker).takeUnretainedValue().secret = SecretBytes(lent)
        }
      }
    }
    return taken.secret
  }

  /// Reports the progress of the call that the current task handles.
  func progress(_ line: String) {
    Array(line.utf8).withUnsafeBufferPointer {
      host.progress?(host.context, IncomingCall.current, quorate_bytes(data: $0.baseAddress, count: $0.count))
    }
  }

  /// Writes a log line.
  func log(_ line: String) {
    Array(line.utf8).withUnsafeBufferPointer {
      host.log?(host.context, 0, QUORATE_LOG_INFO, quorate_bytes(data: $0.baseAddress, count: $0.count))
    }
  }
}

/// Copies a struct that begins with its size. Fields that the other side's version lacks stay zero.
private func copied<Struct>(_ start: UnsafePointer<Struct>, _ zero: Struct) -> Struct {
  var target = zero
  let size = Int(UnsafeRawPointer(start).loadUnaligned(as: UInt32.self))
  withUnsafeMutableBytes(of: &target) { bytes in
    bytes.copyMemory(from: UnsafeRawBufferPointer(start: start, count: min(size, bytes.count)))
  }
  return target
}

internal import QuorateContracts
internal import QuoratePluginMessages

/// What is sent over the socket between this process and a plugin's child process. Both ends are the same program, so
/// this is not a contract: it may change with every version.
///
/// Its layout: a head of nine 32 bit numbers (a mark, the form, the call in two halves, a code, and the sizes of what
/// follows), the name, the body, and each secret after its length. Descriptors are sent together with the head. All
/// numbers are little-endian.
struct Frame: Sendable {
  /// What it says.
  enum Form: UInt32, Sendable {
    /// To the child: load this library (the body is a ``LoadRequest``, together with its descriptor if it is open).
    case load = 1
    /// To the child: call the function `name`; the body is the request, the code is the timeout in milliseconds.
    case call = 2
    /// To the child: cancel this call.
    case cancel = 3
    /// To the child: destroy the instance and end.
    case close = 4
    /// From the child: an answer; the code is its status. To `load`: the body is a ``PluginIdentity``.
    case reply = 5
    /// From the child: a ``PluginFault``.
    case fault = 6
    /// From the child: a line of the log; the code is its level.
    case line = 7
    /// From the child: a call's progress.
    case progress = 8
    /// From the child: a secret is asked for; `call` numbers the question, `name` is its purpose, the body its subject.
    case askSecret = 9
    /// To the child: the answer to that; no secret: there is none.
    case secret = 10
  }

  var form: Form
  var call: UInt64 = 0
  var code: UInt32 = 0
  var name = ""
  var message = PluginMessage()

  /// The first part of a frame, which says how long the others are.
  struct Head: Sendable, Hashable {
    static let count = 36
    static let mark: UInt32 = 0x3146_5051
    static let longestName = 256

    var form: Form
    var call: UInt64
    var code: UInt32
    var nameCount: Int
    var bodyCount: Int
    var secretCount: Int
    var descriptorCount: Int

    /// What a frame begins with.
    init(_ frame: Frame) {
      form = frame.form
      call = frame.call
      code = frame.code
      nameCount = frame.name.utf8.count
      bodyCount = frame.message.body.count
      secretCount = frame.message.secrets.count
      descriptorCount = frame.message.descriptors.count
    }

    /// Reads a head; nil if it is invalid, or announces more than is allowed.
    init?(_ bytes: [UInt8]) {
      guard bytes.count == Self.count else { return nil }
      let numbers = stride(from: 0, to: Self.count, by: 4).map { start -> UInt32 in
        bytes[start..<start + 4].reversed().reduce(0) { $0 << 8 | UInt32($1) }
      }
      guard numbers[0] == Self.mark, let form = Form(rawValue: numbers[1]) else { return nil }
      self.form = form
      call = UInt64(numbers[2]) | UInt64(numbers[3]) << 32
      code = numbers[4]
      nameCount = Int(numbers[5])
      bodyCount = Int(numbers[6])
      secretCount = Int(numbers[7])
      descriptorCount = Int(numbers[8])
      guard nameCount <= Self.longestName, bodyCount <= PluginLimits.message, secretCount <= PluginLimits.secrets,
        descriptorCount <= PluginLimits.descriptors
      else { return nil }
    }

    /// The head as it goes over the wire.
    var bytes: [UInt8] {
      let numbers: [UInt32] = [
        Self.mark, form.rawValue, UInt32(truncatingIfNeeded: call), UInt32(truncatingIfNeeded: call >> 32), code,
        UInt32(nameCount), UInt32(bodyCount), UInt32(secretCount), UInt32(descriptorCount),
      ]
      var bytes: [UInt8] = []
      for number in numbers { withUnsafeBytes(of: number.littleEndian) { bytes += $0 } }
      return bytes
    }
  }
}

/// What a child is told to load.
struct LoadRequest: Sendable, Codable {
  /// The library's file.
  var library: String
  /// The kind to run it as.
  var kind: PluginKind
  /// The version of Quorate.
  var hostVersion: String
  var limits: ProcessLimits
}

/// The part of ``ChildCarrier/Limits`` that a plugin's process applies to itself.
struct ProcessLimits: Sendable, Codable {
  var memoryBytes: UInt64
  var openFiles: UInt64
  var mayStartPrograms: Bool
  var mayGainPrivileges: Bool
}

extension ProcessLimits {
  init(_ limits: ChildCarrier.Limits) {
    self.init(
      memoryBytes: limits.memoryBytes, openFiles: limits.openFiles, mayStartPrograms: limits.mayStartPrograms,
      mayGainPrivileges: limits.mayGainPrivileges)
  }
}

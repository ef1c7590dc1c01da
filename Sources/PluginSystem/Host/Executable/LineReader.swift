internal import QuorateContracts
internal import Glibc
internal import QuoratePluginMessages

/// Lines from a pipe, in memory that is wiped: they may hold secrets. For one thread.
struct LineReader: ~Copyable {
  /// The result of a read.
  enum Outcome { case more, ended }

  private let descriptor: OwnedDescriptor
  private let longest: Int
  private var memory: UnsafeMutableRawBufferPointer
  private var filled = 0
  /// How much of the filled part has no line break.
  private var searched = 0
  /// Whether a line was longer than it may be; what comes after is still read, and forgotten.
  private(set) var isTooLong = false

  /// Reads from a pipe.
  ///
  /// - Parameter longest: The most bytes of a line.
  init(_ descriptor: OwnedDescriptor, longest: Int) {
    self.descriptor = descriptor
    self.longest = longest
    memory = .allocate(byteCount: 65_536, alignment: 16)
  }

  deinit { Self.release(memory) }

  /// The descriptor's number, to wait for.
  var number: Int32 { descriptor.number }

  /// Reads what is available, and gives each complete line, without its end, to `take`. Blocks while there is
  /// nothing.
  mutating func read(_ take: (UnsafeBufferPointer<UInt8>) -> Void) -> Outcome {
    if filled == memory.count { grow() }
    let count = Glibc.read(descriptor.number, memory.baseAddress.map { $0 + filled }, memory.count - filled)
    if count < 0 && errno == EINTR { return .more }
    guard count > 0 else {
      // The last line may lack its end.
      if filled > 0 {
        take(UnsafeBufferPointer(rebasing: UnsafeRawBufferPointer(memory).bindMemory(to: UInt8.self)[..<filled]))
      }
      filled = 0
      return .ended
    }
    filled += count
    let bytes = UnsafeRawBufferPointer(memory).bindMemory(to: UInt8.self)
    var start = 0
    while let first = bytes.baseAddress {
      let from = max(start, searched)
      guard let found = memchr(first + from, 10, filled - from) else { break }
      let end = UnsafeRawPointer(found) - UnsafeRawPointer(first)
      take(UnsafeBufferPointer(rebasing: bytes[start..<end]))
      start = end + 1
      searched = start
    }
    searched = filled - start
    if start > 0, let first = memory.baseAddress {
      if searched > 0 { memmove(first, first + start, searched) }
      explicit_bzero(first + searched, filled - searched)
      filled = searched
    }
    if filled > longest {
      isTooLong = true
      filled = 0
      searched = 0
    }
    return .more
  }

  private mutating func grow() {
    let larger = UnsafeMutableRawBufferPointer.allocate(byteCount: memory.count * 2, alignment: 16)
    larger.copyMemory(from: UnsafeRawBufferPointer(rebasing: memory[..<filled]))
    Self.release(memory)
    memory = larger
  }

  private static func release(_ memory: UnsafeMutableRawBufferPointer) {
    memory.wipe()
    memory.deallocate()
  }
}

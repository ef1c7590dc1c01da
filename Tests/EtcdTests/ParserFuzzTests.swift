import Foundation
import Glibc
import QuorateCore
import QuorateTesting
import Testing

@testable import QuorateEtcd

/// Feeds damaged bytes to everything that reads a member's answers.
@Suite struct ParserFuzzTests {
  /// The same numbers in every run.
  struct Random: RandomNumberGenerator {
    private var numbers: RepeatableNumbers

    init(seed: UInt64) { numbers = RepeatableNumbers(seed: seed) }

    mutating func next() -> UInt64 { numbers.next() }

    mutating func damaged(_ bytes: [UInt8]) -> [UInt8] {
      var bytes = bytes
      for _ in 0..<Int.random(in: 1...4, using: &self) where !bytes.isEmpty {
        let index = Int.random(in: 0..<bytes.count, using: &self)
        switch Int.random(in: 0...4, using: &self) {
        case 0: bytes[index] = UInt8.random(in: 0...255, using: &self)
        case 1: bytes.remove(at: index)
        case 2: bytes.insert(UInt8.random(in: 0...255, using: &self), at: index)
        case 3: bytes.removeLast(bytes.count - index)
        default: bytes[index] ^= 0x80
        }
      }
      return bytes
    }
  }

  /// The answer of etcd 3.4.23 to HashKV, with a header {1, 2, 3, 4}, a hash of 5 and a compact revision of -1.
  private static let hash: [UInt8] = {
    let message: [UInt8] =
      [0x0A, 8, 8, 1, 16, 2, 24, 3, 32, 4, 0x10, 5, 0x18] + Array(repeating: 0xFF, count: 9) + [0x01]
    return [0, 0, 0, 0, UInt8(message.count)] + message
  }()

  private static func read(_ bytes: [UInt8], asked: Int64 = 0) throws -> EtcdHash {
    try GRPCMessage.read(bytes, as: EtcdResponses.hash(asked: asked))
  }

  @Test func `A gRPC answer is read`() throws {
    let hash = try Self.read(Self.hash)
    #expect(hash == EtcdHash(memberID: try #require(EtcdID(2)), hash: 5, revision: 3, compactRevision: -1))
    #expect(try Self.read(Self.hash, asked: 2).revision == 2)
  }

  @Test func `A gRPC request is valid protobuf`() {
    #expect(GRPCMessage.framed(EtcdRequest().with(1, "revision", signed: 0)) == [0, 0, 0, 0, 0])
    #expect(GRPCMessage.framed(EtcdRequest().with(1, "revision", signed: 300)) == [0, 0, 0, 0, 3, 8, 0xAC, 0x02])
    let request = EtcdRequest().with(2, "a", "ab").with(3, "b", true).with(4, "c", [""]).with(5, "d", signed: 7)
    #expect(request.protobuf == [0x12, 2, 97, 98, 0x18, 1, 0x28, 7])
    #expect(request.json == Array(#"{"a":"ab","b":true,"d":"7"}"#.utf8))
  }

  @Test(
    arguments: [
      [], [0, 0, 0, 0], [1, 0, 0, 0, 0], [0, 0, 0, 0, 0], [0, 0, 0, 0, 9, 8], [0, 0xFF, 0xFF, 0xFF, 0xFF],
      [0, 0, 0, 0, 2, 0x0A, 0x7F], [0, 0, 0, 0, 11] + Array(repeating: 0xFF, count: 11),
      [0, 0, 0, 0, 1, 0x0B], [0, 0, 0, 0, 12, 0x0A, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0x01, 0],
    ] as [[UInt8]])
  func `Anything but a gRPC answer is refused`(_ bytes: [UInt8]) {
    #expect(throws: EtcdFormatError.self) { try Self.read(bytes) }
  }

  @Test func `Damaged gRPC answers never stop the program`() {
    var random = Random(seed: 1)
    for _ in 0..<EveryTest.inputs(20_000) { _ = try? Self.read(random.damaged(Self.hash)) }
  }

  /// A snapshot of 1024 bytes, and their SHA-256.
  private static let snapshot: [UInt8] = {
    let content = (0..<1024).map { UInt8(truncatingIfNeeded: $0 &* 7) }
    return content + Sum.of(content)
  }()

  private func feed(_ sink: SnapshotSink, _ bytes: [UInt8], _ random: inout Random) -> String? {
    var rest = bytes[...]
    while !rest.isEmpty {
      let part = rest.prefix(Int.random(in: 1...300, using: &random))
      rest = rest.dropFirst(part.count)
      if let why = part.withUnsafeBytes({ sink.take($0, isCancelled: { false }) }) { return why }
    }
    return nil
  }

  /// The same snapshot as gRPC sends it: one message per piece.
  private static let messages: [UInt8] = {
    let (content, sum) = (snapshot.dropLast(32), snapshot.suffix(32))
    var bytes: [UInt8] = []
    for start in stride(from: 0, to: 1024, by: 100) {
      let piece = Array(content[start..<min(start + 100, 1024)])
      bytes += GRPCMessage.framed(
        EtcdRequest().with(2, "", UInt64(1024 - start - piece.count)).with(3, "", bytes: piece))
    }
    return bytes + GRPCMessage.framed(EtcdRequest().with(3, "", bytes: Array(sum)))
  }()

  @Test func `A snapshot is written unchanged, no matter in which pieces it arrives`() throws {
    var random = Random(seed: 2)
    for _ in 0..<50 {
      let file = tmpfile()
      defer { fclose(file) }
      let sink = SnapshotSink(descriptor: fileno(file), progress: nil)
      #expect(feed(sink, Self.messages, &random) == nil)
      #expect(try sink.finish().get().bytes == 1056)
      var written = [UInt8](repeating: 0, count: 2000)
      #expect(pread(fileno(file), &written, 2000, 0) == 1056)
      #expect(Array(written[..<1056]) == Self.snapshot)
    }
  }

  @Test func `A damaged snapshot is never accepted`() {
    var random = Random(seed: 3)
    let target = open("/dev/null", O_WRONLY | O_CLOEXEC)
    defer { close(target) }
    for _ in 0..<EveryTest.inputs(3000) {
      let damaged = random.damaged(Self.messages)
      let sink = SnapshotSink(descriptor: target, progress: nil)
      guard feed(sink, damaged, &random) == nil, case .success(let snapshot) = sink.finish() else { continue }
      // Damage that leaves the content unchanged: in a remaining size.
      #expect(snapshot.sha256 == Sum.hexadecimal(Self.snapshot.suffix(32)))
    }
  }

  @Test func `A message of more than four megabytes is refused`() {
    let target = open("/dev/null", O_WRONLY | O_CLOEXEC)
    defer { close(target) }
    let sink = SnapshotSink(descriptor: target, progress: nil)
    let prefix: [UInt8] = [0, 0, 0x40, 0, 1]
    #expect(prefix.withUnsafeBytes { sink.take($0, isCancelled: { false }) } != nil)
  }
}

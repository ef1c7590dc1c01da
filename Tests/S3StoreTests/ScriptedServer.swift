import Foundation
import Glibc
import Synchronization

/// A request that a ``ScriptedServer`` received.
struct ReceivedRequest: Sendable {
  var method: String
  /// The path as it was sent.
  var path: String
  /// The text after the question mark.
  var query: String
  /// The header fields, by lowercase name.
  var fields: [String: String]
  var body: [UInt8]
  /// The descriptor of the connection that it came on.
  var connection: Int32 = -1
}

/// The answer of a ``ScriptedServer``.
struct ScriptedAnswer: Sendable {
  var status = 200
  var fields: [String: String] = [:]
  var body: [UInt8] = []
  /// The number of bytes of the body after which the connection ends; nil: it ends after the next request.
  var endsAfter: Int?

  init(_ status: Int = 200, _ text: String = "", fields: [String: String] = [:], endsAfter: Int? = nil) {
    self.status = status
    self.fields = fields
    body = Array(text.utf8)
    self.endsAfter = endsAfter
  }
}

/// An HTTP server on 127.0.0.1 with the answers of a test. It records its requests.
final class ScriptedServer: Sendable {
  let url: String
  private let listener: Int32
  private let received = Mutex<[ReceivedRequest]>([])

  /// Starts it.
  ///
  /// - Parameter answer: Answers a request, given the number of earlier ones.
  init(_ answer: @escaping @Sendable (ReceivedRequest, Int) -> ScriptedAnswer) throws {
    listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    var name = sockaddr_in()
    name.sin_family = sa_family_t(AF_INET)
    name.sin_addr.s_addr = in_addr_t(0x7F00_0001).bigEndian
    var size = socklen_t(MemoryLayout<sockaddr_in>.size)
    let listener = listener
    let isListening = withUnsafeMutablePointer(to: &name) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { address in
        bind(listener, address, size) == 0 && listen(listener, 64) == 0 && getsockname(listener, address, &size) == 0
      }
    }
    guard isListening else { throw POSIXError(.EADDRINUSE) }
    url = "http://127.0.0.1:\(UInt16(bigEndian: name.sin_port))"
    Thread.detachNewThread { [self] in
      while true {
        let peer = accept(listener, nil, nil)
        guard peer >= 0 else { break }
        Thread.detachNewThread { [self] in
          while let request = Self.read(peer) {
            guard Self.send(answer(request, note(request)), to: request, peer) else { break }
          }
          close(peer)
        }
      }
      close(listener)
    }
  }

  /// Closes the port.
  func stop() { shutdown(listener, Int32(SHUT_RDWR)) }

  /// Everything that it was asked so far.
  var requests: [ReceivedRequest] { received.withLock { $0 } }

  private func note(_ request: ReceivedRequest) -> Int {
    received.withLock { received in
      received.append(request)
      return received.count - 1
    }
  }

  private static func read(_ peer: Int32) -> ReceivedRequest? {
    var head: [UInt8] = []
    var byte: UInt8 = 0
    while !head.suffix(4).elementsEqual([13, 10, 13, 10]) {
      guard recv(peer, &byte, 1, 0) == 1 else { return nil }
      head.append(byte)
    }
    let lines = String(decoding: head, as: UTF8.self).components(separatedBy: "\r\n")
    let words = lines[0].split(separator: " ")
    guard words.count == 3 else { return nil }
    var fields: [String: String] = [:]
    for line in lines.dropFirst() {
      guard let colon = line.firstIndex(of: ":") else { continue }
      fields[line[..<colon].lowercased()] = line[line.index(after: colon)...].trimmingCharacters(in: .whitespaces)
    }
    if fields["expect"] != nil { _ = write(Array("HTTP/1.1 100 Continue\r\n\r\n".utf8), to: peer) }
    var body = [UInt8](repeating: 0, count: Int(fields["content-length"] ?? "") ?? 0)
    var filled = 0
    while filled < body.count {
      let count = body[filled...].withUnsafeMutableBytes { recv(peer, $0.baseAddress, $0.count, 0) }
      guard count > 0 else { return nil }
      filled += count
    }
    let target = words[1].split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
    return ReceivedRequest(
      method: String(words[0]), path: String(target[0]), query: target.count > 1 ? String(target[1]) : "",
      fields: fields, body: body, connection: peer)
  }

  /// - Returns: Whether the connection stays open.
  private static func send(_ answer: ScriptedAnswer, to request: ReceivedRequest, _ peer: Int32) -> Bool {
    let fields = answer.fields.merging(["content-length": "\(answer.body.count)"]) { first, _ in first }
    let head =
      "HTTP/1.1 \(answer.status) Scripted\r\n" + fields.map { "\($0): \($1)\r\n" }.joined() + "\r\n"
    let body = request.method == "HEAD" ? [] : answer.body.prefix(answer.endsAfter ?? .max)
    return write(Array(head.utf8) + body, to: peer) && answer.endsAfter == nil
  }

  private static func write(_ bytes: [UInt8], to peer: Int32) -> Bool {
    var sent = 0
    while sent < bytes.count {
      let count = bytes[sent...].withUnsafeBytes { Glibc.send(peer, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
      guard count > 0 else { return false }
      sent += count
    }
    return true
  }
}

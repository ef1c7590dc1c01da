internal import Dispatch
internal import QuorateContracts
internal import Synchronization

/// The parts of a large file. Several connections send them, so that checksums, the network and the server's work overlap.
/// Each connection has one part in memory.
final class S3Parts: Sendable {
  private static let connections = 4

  private struct Part {
    /// From 1.
    var number: Int64
    var bytes: [UInt8]
  }

  private let key: String
  private let upload: String
  private let what: String
  private let size: Int64
  private let source: Mutex<UploadSource>
  /// The tags of the parts that have arrived, by their numbers.
  private let tags = Mutex<[Int64: String]>([:])
  /// The parts that further connections could not send.
  private let handedBack = Mutex<[Part]>([])
  /// The first failure. No part is begun after it.
  private let failure = Mutex<SnapshotStoreError?>(nil)

  init(of source: UploadSource, key: String, upload: String, _ settings: S3Settings) {
    (self.key, self.upload, what) = (key, upload, source.what)
    // A server takes at most 10,000 parts.
    size = max(Int64(settings.partSize), (source.count + 9_999) / 10_000)
    self.source = Mutex(source)
  }

  /// Sends one part.
  ///
  /// - Returns: The server's answer; nil: no part is left.
  func sendNext(by session: inout S3Session) throws(SnapshotStoreError) -> S3Answer? {
    guard let part = try next() else { return nil }
    return try send(part, by: &session)
  }

  private func next() throws(SnapshotStoreError) -> Part? {
    let part = try source.withLock { source throws(SnapshotStoreError) in
      Part(number: source.offset / size + 1, bytes: try source.read(upTo: size))
    }
    return part.bytes.isEmpty ? nil : part
  }

  @discardableResult
  private func send(_ part: Part, by session: inout S3Session) throws(SnapshotStoreError) -> S3Answer {
    let request = S3Request(
      method: .put, key: key, query: ["partNumber": "\(part.number)", "uploadId": upload], body: part.bytes)
    let answer = try session.ask(what) { request }
    tags.withLock { $0[part.number] = answer.fields["etag"] }
    return answer
  }

  /// Sends all parts that are left. When it returns or throws, none is in progress any more.
  ///
  /// - Returns: The tags of all parts, in their order.
  func sendRest(by session: inout S3Session) throws(SnapshotStoreError) -> [String] {
    let (settings, server, stop) = (session.settings, session.server, session.stop)
    let others = DispatchGroup()
    // If a thread cannot be made, or the server admits fewer connections, the first one does the others' share.
    for _ in 1..<Self.connections {
      others.enter()
      let isStarted = DetachedThread.start { [self] in
        if var own = try? S3Session(settings, answering: server, stop: stop) { sendUntilOneFails(by: &own) }
        others.leave()
      }
      if !isStarted { others.leave() }
    }
    keepSending(by: &session)
    others.wait()
    if let failure = failure.withLock({ $0 }) { throw failure }
    for part in handedBack.withLock({ $0 }) { try send(part, by: &session) }
    return tags.withLock { $0.sorted { $0.key < $1.key }.map(\.value) }
  }

  /// The work of an additional connection. A part that fails is handed back to the first one.
  private func sendUntilOneFails(by session: inout S3Session) {
    do throws(SnapshotStoreError) {
      while failure.withLock({ $0 == nil }), let part = try next() {
        guard (try? send(part, by: &session)) != nil else { return handedBack.withLock { $0.append(part) } }
      }
    } catch { failure.withLock { $0 = $0 ?? error } }
  }

  private func keepSending(by session: inout S3Session) {
    do throws(SnapshotStoreError) {
      while failure.withLock({ $0 == nil }), try sendNext(by: &session) != nil {}
    } catch { failure.withLock { $0 = $0 ?? error } }
  }
}

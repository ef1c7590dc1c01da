internal import Dispatch
internal import QuorateContracts
internal import Synchronization

/// The parts of a large file. Several connections send them, so that checksums, the network and the server's work overlap.
/// Each connection has one part in memory.
final class S3Parts: Sendable {
  private static let connections = 4

  private let key: String
  private let upload: String
  private let what: String
  private let size: Int64
  private let source: Mutex<UploadSource>
  /// The tags of the parts that have arrived, by their numbers.
  private let tags = Mutex<[Int64: String]>([:])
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
    let (number, bytes) = try source.withLock { source throws(SnapshotStoreError) in
      (source.offset / size + 1, try source.read(upTo: size))
    }
    guard !bytes.isEmpty else { return nil }
    let request = S3Request(
      method: .put, key: key, query: ["partNumber": "\(number)", "uploadId": upload], body: bytes)
    let answer = try session.ask(what) { request }
    guard let tag = answer.fields["etag"] else {
      throw SnapshotStoreError(.failed, what: what, why: "the server gives a part no tag", fix: "see the server's log")
    }
    tags.withLock { $0[number] = tag }
    return answer
  }

  /// Sends all parts that are left. When it returns or throws, none is under way any more.
  ///
  /// - Returns: The tags of all parts, in their order.
  func sendRest(by session: inout S3Session) throws(SnapshotStoreError) -> [String] {
    let (settings, server, stop) = (session.settings, session.server, session.stop)
    let others = DispatchGroup()
    // If a thread or a connection cannot be made, the others do its share.
    for _ in 1..<Self.connections {
      others.enter()
      let isStarted = DetachedThread.start { [self] in
        if var own = try? S3Session(settings, answering: server, stop: stop) { keepSending(by: &own) }
        others.leave()
      }
      if !isStarted { others.leave() }
    }
    keepSending(by: &session)
    others.wait()
    if let failure = failure.withLock({ $0 }) { throw failure }
    return tags.withLock { $0.sorted { $0.key < $1.key }.map(\.value) }
  }

  private func keepSending(by session: inout S3Session) {
    do throws(SnapshotStoreError) {
      while failure.withLock({ $0 == nil }), try sendNext(by: &session) != nil {}
    } catch { failure.withLock { $0 = $0 ?? error } }
  }
}

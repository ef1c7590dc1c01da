internal import QuorateHTTP
internal import Glibc
internal import QuorateContracts

/// One call to the store, with its connection and its retries. Used on one thread.
struct S3Session {
  let settings: S3Settings
  let server: S3Server
  let stop: StopFlag
  private let connection: S3Connection
  /// Whether the server has answered at all. If not, a lost connection is not worth a long wait.
  private var hasAnswered = false

  init(_ settings: S3Settings, _ environment: AWSEnvironment, stop: StopFlag) throws(SnapshotStoreError) {
    self.settings = settings
    self.stop = stop
    do throws(PluginError) { server = try settings.server(in: environment) } catch {
      throw SnapshotStoreError(
        .denied, what: "the store \(settings.address(of: "")) cannot be used", why: error.why, fix: error.fix)
    }
    connection = try S3Connection(server, stop: stop)
  }

  /// One more session with a server that has already answered.
  init(_ settings: S3Settings, answering server: S3Server, stop: StopFlag) throws(SnapshotStoreError) {
    (self.settings, self.server, self.stop) = (settings, server, stop)
    connection = try S3Connection(server, stop: stop)
    hasAnswered = true
  }

  /// Sends a request, and retries it if that may help.
  ///
  /// - Parameters:
  ///   - what: What could not be done, for the error.
  ///   - accepting: Statuses other than the expected one that are not errors.
  ///   - code: The name of an error that is accepted too, whatever its status.
  ///   - sink: Takes the body; nil: it is collected.
  ///   - next: Makes the request; called for each attempt.
  mutating func ask(
    _ what: String, accepting others: Set<Int> = [], orCode code: String? = nil, to sink: S3Connection.Sink? = nil,
    _ next: () -> S3Request
  ) throws(SnapshotStoreError) -> S3Answer {
    var pauses = settings.pauses[...]
    while true {
      var request = next()
      if let silence = settings.silence { request.silence = silence }
      let error: SnapshotStoreError
      let isRetryable: Bool
      switch connection.send(request, to: sink) {
      case .answered(let answer):
        hasAnswered = true
        // If nothing is streamed, servers differ in how they report success. The end of an upload can fail after its
        // answer has started.
        let isExpected = answer.status == request.expected || sink == nil && (200..<300).contains(answer.status)
        if let refusal = S3Refusal(answer, isExpected: isExpected) {
          if others.contains(answer.status) || refusal.code == code { return answer }
          let explained = explanation(of: refusal, to: request)
          (error, isRetryable) = (explained.error(what, settings, request), explained.isRetryable)
        } else {
          if request.isConfirmed(by: answer) { return answer }
          error = SnapshotStoreError(
            .failed, what: what,
            why: "the answer has status \(answer.status), but is not the confirmation that S3 sends",
            fix: "check the endpoint, and any proxy in front of it")
          isRetryable = true
        }
      case .noKeys(let failure): throw SnapshotStoreError(.denied, what: what, why: failure.why, fix: failure.fix)
      case .unreachable(let why, let fix, let maySucceed):
        error = SnapshotStoreError(.unreachable, what: what, why: why, fix: fix)
        isRetryable = maySucceed
        // The server's name may have a typo, so the wait is short.
        if !hasAnswered { pauses = pauses.prefix(1) }
      case .lost(let why, let hasMoved):
        // A long transfer may be interrupted often, as long as it makes progress.
        if hasMoved { pauses = settings.pauses[...] }
        error = SnapshotStoreError(
          .unreachable, what: what, why: why, fix: "check the server and the way to it, then run the same command again"
        )
        isRetryable = true
      case .stopped:
        throw SnapshotStoreError(.cancelled, what: what, why: "it was cancelled", fix: "run the same command again")
      }
      guard isRetryable, let pause = pauses.popFirst() else { throw error }
      wait(milliseconds: pause)
    }
  }

  /// The answer to HEAD has no body, and so no reason. The same request as GET gets one.
  private func explanation(of refusal: S3Refusal, to request: S3Request) -> S3Refusal {
    guard request.method == .head, refusal.isVague,
      case .answered(let answer) = connection.send(S3Request(method: .get, key: request.key), to: { _ in false }),
      let explained = S3Refusal(answer, isExpected: answer.status == 200), !explained.isVague
    else { return refusal }
    return explained
  }

  private func wait(milliseconds: Int) {
    var left = milliseconds
    while left > 0, !stop.isSet {
      poll(nil, 0, Int32(min(left, 100)))
      left -= 100
    }
  }
}

extension S3Settings {
  /// The server and the keys for it.
  func server(in environment: AWSEnvironment) throws(PluginError) -> S3Server {
    let profile = try environment.profile(profile)
    let region = region ?? profile.region ?? "us-east-1"
    try Self.check(region: region, nil)
    let named = if let endpoint { Optional(endpoint) } else { try profile.endpoint() }
    let url = try named.map { url throws(PluginError) in try server(url, endpoint == nil ? nil : "endpoint") }
    let ending = region.hasPrefix("cn-") ? ".cn" : ""
    let base = url ?? "https://s3.\(region).amazonaws.com\(ending)"
    // A certificate for all buckets does not cover a bucket name with a dot.
    let isInPath = isBucketInPath ?? profile.isBucketInPath ?? (url != nil || bucket.contains("."))
    return S3Server(
      url: isInPath ? base : base.replacing("://", with: "://\(bucket).", maxReplacements: 1),
      bucketInPath: isInPath ? bucket : nil, region: region,
      caFile: caFile ?? profile.authorities, isLocal: CurlHandle.isLocal(base),
      keys: try profile.keys())
  }
}

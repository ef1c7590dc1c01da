/// One request to a member, and the limits for its answer.
struct Exchange: Sendable {
  /// How a request is sent and where the answer goes.
  enum Form: Sendable {
    /// JSON by HTTP/1.1 on the open connection; the answer is collected.
    case json
    /// A gRPC message by HTTP/2 on the connection kept for gRPC; the answer is collected, or written to a sink as it
    /// arrives.
    case grpc((any BodySink)?)
    /// No request: a TLS handshake on a separate connection, to get the certificates that the member presents.
    case handshake(verifying: Bool)
    /// No request: a TLS handshake, then up to a second for the member to refuse the client's certificate.
    case diagnosis

    var isGRPC: Bool { if case .grpc = self { true } else { false } }

    /// Where the answer's body is written; nil if it is collected.
    var sink: (any BodySink)? { if case .grpc(let sink) = self { sink } else { nil } }
  }

  /// The call's name in etcdctl.
  var call: String
  var form: Form
  var path: String
  var body: [UInt8]
  /// The timeout of the whole exchange. 0: no limit, but it fails after ``silenceLimit`` without a byte.
  var timeoutMilliseconds: Int
  /// The most bytes to collect.
  var limit: Int
  /// Whether it is safe to send the request twice.
  var isRepeatable: Bool

  /// Seconds without a byte after which a streamed response times out.
  static let silenceLimit = 30
}

/// Receives a streamed body, on the client's own thread.
protocol BodySink: Sendable {
  /// Takes the next bytes.
  ///
  /// - Parameter isCancelled: Checked while writing blocks.
  /// - Returns: Nil to continue, or the reason to stop.
  func take(_ bytes: UnsafeRawBufferPointer, isCancelled: @Sendable () -> Bool) -> String?
}

/// The result of an exchange.
enum Outcome: Sendable {
  case answered(Answer)
  /// A connection is needed and no stream was given. `hasBeenSent`: the request was already sent on the previous
  /// connection, which was lost.
  case needsStream(hasBeenSent: Bool)
  case failed(Failure)
}

/// An HTTP answer, or the certificates of a handshake.
struct Answer: Sendable {
  var status: Int
  var body: [UInt8]
  /// The headers and trailers that are used, by lowercase name.
  var fields: [String: String]
  /// The certificates that the member showed, each as libcurl's list of `name:value`.
  var certificates: [[String]]
}

/// Why an exchange failed.
struct Failure: Sendable {
  /// libcurl's code.
  var code: UInt32
  /// libcurl's error text, and OpenSSL's.
  var text: String
  /// What is wrong with the member's certificate, as an X509_V_… code; 0 if nothing is.
  var verification: Int
  /// Whether the connection was ready and at least part of the request was sent.
  var hasBeenSent: Bool
  /// Whether a new connection ended before any byte of an answer.
  var wasSilent = false
  /// Why this program stopped the exchange; nil if it did not.
  var stop: Stop?

  enum Stop: Sendable, Equatable {
    case cancelled
    case tooLarge
    case sink(String)
    case unavailable(String)
  }
}

/// A part of a trial that can run alone: `quorate plugins test --only leaks`.
public enum TrialPart: String, Sendable, Hashable, CaseIterable {
  /// Calls of an unknown function.
  case unknown
  /// Malformed requests.
  case refusals
  /// 1,000 calls at once.
  case calls
  /// Calls that are cancelled at once.
  case cancel
  /// How long its slowest answer takes.
  case time
  /// The conformance suite of its kind.
  case suite
  /// For an issuer: the suite without a given CA.
  case ownCA = "own-ca"
  /// For an issuer: a large batch.
  case batch
  /// For a transport: streams and a slow host. For a snapshot store: a large file.
  case streams
  /// Leaked memory and file descriptors.
  case leaks
}

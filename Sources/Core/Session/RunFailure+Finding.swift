extension Finding {
  /// The error that a failure is.
  init(_ failure: RunFailure) {
    self.init(.error, code: failure.code, host: failure.host, what: failure.what, why: failure.why, fix: failure.fix)
  }
}

extension RunFailure {
  /// The failure that a finding describes.
  init(_ finding: Finding) {
    self.init(host: finding.host, code: finding.code, what: finding.what, why: finding.why, fix: finding.fix)
  }
}

extension HostLayout {
  /// The file that says since when the member is paused. It exists from `member pause` until the member is started.
  package var pauseRecord: String { quorateFolder + "/paused" }
}

extension ObservedHost {
  /// When the host's member was paused; nil if it was not, or if something has started it since.
  func pausedSince(_ host: HostSpec, _ service: ServiceReply) -> Instant? {
    guard service.needsStart, !listens(on: host.peerEndpoint) else { return nil }
    return answers.file(host.layout.pauseRecord).text.flatMap { Instant($0.trimmed) }
  }
}

extension Finding {
  /// The finding that a member is down on purpose.
  static func paused(_ host: String, since: Instant, _ severity: Severity) -> Finding {
    Finding(
      severity, code: .memberPaused, host: host, what: "the member is paused since \(since.text)",
      why: "it was stopped for work on its host", fix: "when that work is done: quorate member resume \(host)")
  }

  /// The error that members cannot be changed while one is paused.
  static func pauseInTheWay(_ host: String, since: Instant) -> Finding {
    var finding = paused(host, since: since, .error)
    finding.why = "members are added and removed only while the others run"
    finding.fix = "when the work on its host is done, run quorate member resume \(host), then the same command again"
    return finding
  }
}

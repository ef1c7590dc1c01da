internal import QuorateCore

/// The way from one member's host to another's peer port.
struct PeerLink: Sendable {
  let from: String
  let to: String
  /// The fastest of the attempts to connect, in seconds; nil: none succeeded without a retry.
  var roundTrip: Double?
  /// Why no attempt succeeded; nil: one did, or none was made.
  var fault: String?
  /// etcd's segments in this direction, and those of them that were lost; nil: unknown.
  var segments: (sent: Double, lost: Double)?

  var name: String { "\(from) → \(to)" }

  /// The share of lost segments; nil if too few were sent to tell.
  var loss: Double? { segments.flatMap { $0.sent >= 20 || $0.lost >= 3 ? $0.lost / max($0.sent, $0.lost) : nil } }

  /// Whether 1 % of the segments or more were lost.
  var isLossy: Bool { (loss ?? 0) >= 0.01 }

  /// Whether a round trip takes half a member's heartbeat or more.
  func isSlow(for member: DoctorTarget) -> Bool { (roundTrip ?? 0) >= member.heartbeat / 2 }

  /// Reads the attempts among the lines of `watch.sh links`.
  mutating func read(_ lines: [Substring], to endpoint: NetworkEndpoint) {
    let attempts = lines.map(\.words).filter {
      $0.count > 3 && $0[1] == "\(endpoint.address)" && $0[2] == "\(endpoint.port)"
    }
    let succeeded = attempts.filter { $0[3] == "0" }
    // The kernel sends a lost SYN again after a second.
    roundTrip = succeeded.compactMap { $0.dropFirst(4).first.flatMap { Double($0) } }.filter { $0 < 0.95 }.min()
    guard succeeded.isEmpty, let last = attempts.last else { return }
    let error = last.dropFirst(5).joined(separator: " ")
    fault = last[3] == "124" || error.isEmpty ? "no answer" : HostWords.printable(error.lowercased())
  }
}

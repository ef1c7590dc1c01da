internal import QuorateCore

/// Why members gave no snapshot, for a reader: those with the same reason and the same cure are one failure, which names
/// them all.
struct SnapshotRefusals {
  private(set) var failures: [RunFailure] = []
  private var groups: [(shape: [Word], hosts: [String], first: RunFailure)] = []

  /// A word of a failure's text; nil: the host's own name.
  private typealias Word = Substring?

  /// Adds what one host's member said.
  mutating func add(_ failure: RunFailure, of host: HostSpec) {
    failures.append(failure)
    let shape = Self.shape(of: failure, host)
    if let index = groups.firstIndex(where: { $0.shape == shape }) {
      groups[index].hosts.append(host.name)
    } else {
      groups.append((shape, [host.name], failure))
    }
  }

  /// One failure for each reason, in the order in which they came up.
  var byReason: [RunFailure] {
    groups.map { _, hosts, first in
      guard hosts.count > 1 else { return first }
      var failure = first
      failure.host = nil
      failure.what = "cannot take a snapshot of the members of \(hosts.joined(separator: ", "))"
      return failure
    }
  }

  /// What a failure says, whichever host it is about: reason and cure name the host, its files and its endpoint.
  private static func shape(of failure: RunFailure, _ host: HostSpec) -> [Word] {
    let text = [failure.code, failure.why, failure.fix].joined(separator: "\n")
    return text.replacing(host.clientEndpoint.description, with: "").split {
      !($0.isLetter || $0.isNumber || $0 == "-" || $0 == ".")
    }.map { $0 == host.name ? nil : $0 }
  }
}

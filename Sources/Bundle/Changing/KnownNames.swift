internal import QuorateConfiguration
internal import QuorateCore

/// Names in arguments are checked before any host is reached.
extension ManagedCluster {
  /// - Parameter option: The option that names it; nil: an argument does.
  func expect(host name: String, option: String? = nil, now: String = ClusterProblem.nothingDone) throws(ClusterProblem)
  {
    let names = spec.hosts.map(\.name)
    guard !names.contains(name) else { return }
    let failure = RunFailure(
      code: "usage.host",
      what: (option.map { "\($0) names \(name), which" } ?? name) + " is not a host of \(spec.name)",
      why: "its hosts are \(names.joined(separator: ", "))",
      fix: NearestName.find(name, among: names).map { "did you mean `\($0)`?" } ?? "correct the name")
    throw ClusterProblem([failure], now: now)
  }

  func expect(hostsOrNodes names: [String]) throws(ClusterProblem) {
    let known = (spec.hosts + spec.controlPlane).map(\.name)
    guard let unknown = names.first(where: { !known.contains($0) }) else { return }
    throw .unknown(unknown, "there is no host `\(unknown)`", known: known)
  }
}

extension ClusterProblem {
  /// The state after a wrong argument.
  package static let nothingDone = "nothing was done"

  static func unknown(_ name: String, _ what: String, known: [String]) -> ClusterProblem {
    let near = NearestName.find(name, among: known).map { "did you mean `\($0)`? " } ?? ""
    let failure = RunFailure(
      code: "usage.unknown-name", what: what, why: "", fix: "\(near)known: \(known.joined(separator: ", "))")
    return ClusterProblem([failure], now: nothingDone)
  }
}

internal import QuorateBundle

/// The control plane's nodes, a line or an object each. Without nodes in the configuration it prints nothing.
struct ControlPlaneText {
  let plane: ControlPlane
  let console: Console

  func show() {
    guard plane.isConfigured else { return }
    guard console.format == .text else { return showObjects() }
    console.result(row("node", "API server", "endpoints", "CA", "certificate"))
    for node in plane.nodes {
      console.result(
        row(
          node.host.name, state(of: node), endpoints(of: node), Self.trust[node.trust] ?? "unknown",
          days(of: node)?.daysText ?? "-"))
      for url in node.strangers { console.result(row("", "\(url) is no member")) }
      for name in node.unknownMembers { console.result(row("", "does not know \(name)")) }
    }
    for failure in plane.failures { console.result(row(failure.host ?? "", "unknown", "-", "-", "-")) }
    guard plane.configuredEndpoints?.isEmpty == false else { return }
    let differences = plane.configMapDifferences
    console.result("  kubeadm-config " + (differences.isEmpty ? "names the members" : "differs:"))
    for difference in differences { console.result(row("", difference)) }
  }

  private static let trust: [APIServerNode.Trust: String] = [.cluster: "right", .other: "another", .missing: "missing"]

  private func row(_ cells: String...) -> String {
    "  "
      + zip(cells, [10, 12, 22, 8, 0]).enumerated().map { index, cell in
        index == cells.count - 1 ? cell.0 : cell.0.padded(to: cell.1)
      }.joined(separator: " ")
  }

  private func days(of node: APIServerNode) -> Int64? { node.certificateEnd.map { plane.now.days(until: $0) } }

  private func state(of node: APIServerNode) -> String {
    node.link == .none ? "none" : node.readiness == .ready ? "ready" : node.readiness.isDown ? "not ready" : "unknown"
  }

  private func endpoints(of node: APIServerNode) -> String {
    switch node.link {
    case .none: "-"
    case .balanced: node.endpoints.allSatisfy(APIServerNode.isLoopback) ? "loopback" : "a load balancer"
    case .elsewhere: node.endpoints.allSatisfy(APIServerNode.isLoopback) ? "loopback" : "another etcd"
    case .direct, .detached: (node.strangers + node.unknownMembers).isEmpty ? "the members" : "differ:"
    }
  }

  private func showObjects() {
    for node in plane.nodes {
      let isKnown = node.readiness == .ready || node.readiness.isDown
      console.object(
        "node",
        [
          ("host", .string(node.host.name)), ("link", .string(node.link.rawValue)),
          ("ready", (isKnown ? .boolean(node.readiness == .ready) : nil) ?? .null),
          ("why", .optional(node.readiness.reason)), ("endpoints", .strings(node.endpoints)),
          ("notMembers", .strings(node.strangers)), ("unknownMembers", .strings(node.unknownMembers)),
          ("ca", .string(node.trust.rawValue)),
          ("certificateDays", days(of: node).map { .integer(Int($0)) } ?? .null),
        ])
    }
  }
}

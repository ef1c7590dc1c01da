import Foundation
import Testing

extension OnTheLab {
  /// The client judges the scenarios under a control plane, so it must see what goes wrong.
  @Suite(.needsNodes) struct KubernetesClient {
    @Test(.long, .enabled(if: Lab.nodes.count == 2, "it needs two nodes"))
    func `It tells one API server that refuses from all that do, and finds a write that is gone`() async throws {
      let plane = try await ControlPlane.external(of: try await Lab.founded(altering: true))
      func refusing(_ nodes: [LabHost]) async throws -> APIClient.Account {
        let rule = "INPUT -s \(Lab.operatorAddress) -p tcp --dport 6443 -j REJECT --reject-with tcp-reset"
        for node in nodes { try await node.shell("iptables -A \(rule)") }
        // Each of these waits for a write that ends after it has begun.
        let account = try await plane.during("\(nodes.count) of 2 API servers refuse") {
          for _ in 1...4 { _ = try await plane.client.account() }
        }
        for node in nodes { try await node.shell("iptables -D \(rule)") }
        return account
      }
      let none = try await refusing([])
      #expect(none.writes > 0 && none.retried == 0 && none.failed == 0, "\(none)")
      let one = try await refusing([Lab.nodes[0]])
      #expect(one.retried > 0 && one.failed == 0, "\(one)")
      let both = try await refusing(Lab.nodes)
      #expect(both.failed > 0 && both.longestGap > 0.2, "\(both)")

      try await plane.client.stop()
      #expect(try await plane.client.lost().isEmpty)
      let name = try await plane.kubectl(
        "get", "configmaps", "-l", "lab=client", "-o", "jsonpath={.items[0].metadata.name}")
      try await plane.kubectl("delete", "configmap", name)
      #expect(try await plane.client.lost() == [name])
    }
  }
}

import Foundation
import Testing

/// A real control plane on the lab's nodes, made by `kubeadm init` and `kubeadm join`, and a client that writes to it
/// all the time. Scenarios are judged by that client and by `kubectl`, not by what Quorate says.
final class ControlPlane: Sendable {
  /// The nodes' addresses, as `export certs --to-hosts` takes them.
  static let addresses = Lab.nodes.map(\.address).joined(separator: ",")

  /// The client. It ends when this value is released.
  let client: APIClient
  private let someone: Operator

  private init(_ arguments: [String], encrypted: Bool, of someone: Operator) async throws {
    _ = try await Lab.run([Lab.verb("control-plane")] + arguments + (encrypted ? ["--encrypt"] : []))
    self.someone = someone
    client = try await APIClient(of: someone)
  }

  /// Makes one on top of the operator's cluster, as getting-started says: `export certs --to-hosts`, `export kubeadm`,
  /// kubeadm.
  ///
  /// - Parameters:
  ///   - encrypted: Whether Secrets are encrypted at rest.
  ///   - exportingCertificates: false if the nodes have their three files already.
  static func external(
    of someone: Operator, encrypted: Bool = false, exportingCertificates: Bool = true
  ) async throws -> ControlPlane {
    if exportingCertificates {
      let files = try await someone.quorate("export", "certs", "--to-hosts", addresses)
      try #require(files.status == 0, "\(files.everything)")
    }
    let export = try await someone.quorate("export", "kubeadm")
    try #require(export.status == 0, "\(export.everything)")
    try someone.write(export.output, to: "external-etcd.yaml")
    let file = someone.folder.appending(path: "external-etcd.yaml").path
    return try await ControlPlane(["--external", file], encrypted: encrypted, of: someone)
  }

  /// Makes one whose nodes have their own etcd.
  static func stacked(
    of someone: Operator, on nodes: [LabHost] = Lab.nodes, encrypted: Bool = false
  ) async throws -> ControlPlane {
    try await ControlPlane(["--stacked"] + nodes.map(\.name), encrypted: encrypted, of: someone)
  }

  /// Runs kubectl in the operator's folder, with a node that is ready. If it fails, the test fails; for its status,
  /// there is `someone.run("kubectl", …)`.
  ///
  /// - Parameter node: The node to ask, ready or not.
  @discardableResult
  func kubectl(_ arguments: String..., on node: LabHost? = nil) async throws -> String {
    let server = node.map { ["--server=https://\($0.address):6443"] } ?? []
    let command = [Lab.verb("run"), "kubectl", "--request-timeout=60s"] + server + arguments
    let ending = try await Program(command, in: someone.folder, environment: Lab.variables).ended()
    try #require(ending.status == 0, "kubectl \(arguments.joined(separator: " ")): \(ending.everything)")
    return ending.output
  }

  /// Does a step of a scenario, and prints what became of the client's writes meanwhile.
  @discardableResult
  func during(_ step: String, _ work: () async throws -> Void) async throws -> APIClient.Account {
    let began = Date()
    try await work()
    let seconds = Int(Date().timeIntervalSince(began).rounded())
    let account = try await client.account(since: began)
    print("traffic: \(step), \(seconds) s: \(account.summary)")
    return account
  }
}

extension Trait where Self == ConditionTrait {
  /// For scenarios with a control plane.
  static var needsNodes: Self { .enabled(if: !Lab.nodes.isEmpty, "the lab has no nodes: Tests/Lab/up --nodes 2") }
}

/// What a control-plane node says about itself, for its entry in the configuration.
package struct NodeIdentity: Sendable {
  /// Its host name; nil: it did not say.
  package var name: String?
  /// Its first IP address; nil: it did not say.
  package var address: IPAddress?
  /// Whether a kube-apiserver is set up there as a static pod; nil: that is not known.
  package var hasAPIServer: Bool?

  package init(name: String? = nil, address: IPAddress? = nil, hasAPIServer: Bool? = nil) {
    (self.name, self.address, self.hasAPIServer) = (name, address, hasAPIServer)
  }
}

extension ClusterRun {
  /// Asks a node, which must be connected.
  package func identity(of node: HostSpec) async -> NodeIdentity {
    let look = Survey([
      .command(id: "name", HostCommand(["uname", "-n"], timeoutSeconds: 10)),
      .command(id: "addresses", HostCommand(["hostname", "-I"], timeoutSeconds: 10)),
      .file(path: ControlPlaneNode.manifest(node.layout), limit: 0),
    ])
    guard let session = session.sessions[node.name],
      let seen = try? await look.observe(session, toolkit: settings.toolkit, wallClock: settings.wallClock)
    else { return NodeIdentity() }
    let addresses = seen.answers.output("addresses")?.split(whereSeparator: \.isWhitespace) ?? []
    return NodeIdentity(
      name: seen.answers.output("name")?.trimmed, address: addresses.first.flatMap { IPAddress(String($0)) },
      hasAPIServer: seen.hasStaticAPIServer(node.layout))
  }
}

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

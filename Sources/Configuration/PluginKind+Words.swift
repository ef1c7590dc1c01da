internal import QuoratePlan

extension PluginKind {
  /// The key in `spec` that chooses a plugin of this kind.
  var key: String { rawValue }

  /// The kind in words: `service manager`.
  var noun: String {
    switch self {
    case .transport: "transport"
    case .certIssuer: "issuer"
    case .serviceManager: "service manager"
    case .manifestWriter: "manifest writer"
    case .snapshotStore: "snapshot store"
    }
  }

  /// The kind in words, with its article: `a transport`.
  var phrase: String { (self == .certIssuer ? "an " : "a ") + noun }
}

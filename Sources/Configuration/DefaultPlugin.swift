internal import QuoratePlan

/// The plugins that are used if the configuration chooses none: those of the guide.
enum DefaultPlugin {
  static let transport = "ssh"
  static let certIssuer = "openssl"
  static let serviceManager = "systemd-kubelet"
  static let manifestWriter = "static-pod"
  static let snapshotStore = "folder"

  static func name(_ kind: PluginKind) -> String {
    switch kind {
    case .transport: transport
    case .certIssuer: certIssuer
    case .serviceManager: serviceManager
    case .manifestWriter: manifestWriter
    case .snapshotStore: snapshotStore
    }
  }
}

import Foundation

/// The lab's registry of images (Tests/Lab/registry).
enum Registry {
  /// Runs it until the work is done. The operator's skopeo asks it instead of the registries of Kubernetes.
  static func serving(_ someone: Operator, while work: () async throws -> Void) async throws {
    try await Lab.serving([Lab.verb("registry"), someone.folder.appending(path: folder).path], once: "ready\n", work)
  }

  /// Lets the hosts pull from it too. It must be running.
  static func openToHosts(of someone: Operator) async throws {
    let certificate = try someone.read(folder + "/registry.crt")
    for host in Lab.hosts {
      try await host.shell(
        """
        echo '\(Lab.operatorAddress) registry.k8s.io k8s.gcr.io' >>/etc/hosts
        mkdir -p /etc/ssl/certs
        echo '\(certificate)' >/etc/ssl/certs/registry.pem
        """)
    }
  }

  /// Where skopeo looks for `registries.conf`.
  private static let folder = "home/.config/containers"
}

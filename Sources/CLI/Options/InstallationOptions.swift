internal import ArgumentParser
internal import QuorateBundle

/// Whether hosts get what they lack, and from where.
struct InstallationOptions: ParsableArguments {
  @Flag(name: .long, help: "Install what the hosts lack, such as the kubelet and containerd; the plan shows it first.")
  var install = false

  @Option(name: .long, help: "Install it from this file, which `quorate bundle make` has written; needs no network.")
  var bundle: String?

  /// Gives a cluster the source of programs that these options choose.
  func apply(to cluster: inout ManagedCluster) {
    cluster.spec.installation = source(besides: cluster.spec.installation)
  }

  func source(besides configured: InstallationSpec?) -> InstallationSpec? {
    Self.source(install: install, bundle: bundle, besides: configured)
  }

  /// - Parameter configured: The source that the configuration names.
  static func source(install: Bool, bundle: String?, besides configured: InstallationSpec?) -> InstallationSpec? {
    if let bundle { return InstallationSpec(source: .bundle, bundleFile: ThisMachine.absolute(bundle)) }
    guard install, configured == nil || configured?.source == .hosts else { return configured }
    return InstallationSpec(source: .upstream, mirror: configured?.mirror)
  }
}

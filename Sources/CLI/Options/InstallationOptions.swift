internal import ArgumentParser
internal import QuorateCore

/// Whether hosts get what they lack, and from where.
struct InstallationOptions: ParsableArguments {
  @Flag(name: .long, help: "Install what the hosts lack, such as the kubelet and containerd; the plan shows it first.")
  var install = false

  @Option(name: .long, help: "Install it from this file, which `quorate bundle make` has written; needs no network.")
  var bundle: String?

  /// The source of programs that these options choose; nil: there is none.
  ///
  /// - Parameter configured: The one that the configuration names.
  func source(besides configured: InstallationSpec?) -> InstallationSpec? {
    Self.source(install: install, bundle: bundle, besides: configured)
  }

  /// Likewise, from their values.
  static func source(install: Bool, bundle: String?, besides configured: InstallationSpec?) -> InstallationSpec? {
    if let bundle {
      return InstallationSpec(source: .bundle, bundleFile: ConfigurationOptions.absolute(bundle))
    }
    guard install, configured == nil || configured?.source == .hosts else { return configured }
    return InstallationSpec(source: .upstream, mirror: configured?.mirror)
  }
}

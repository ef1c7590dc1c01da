internal import ArgumentParser
internal import QuorateBundle
internal import QuorateCore
internal import QuorateProvisioning

/// Where a trial restore gets its etcd if this machine has none that fits.
struct EtcdReleaseOptions: ParsableArguments {
  @Flag(name: .long, help: "Download the snapshot's version of etcd for the trial, if this machine lacks it.")
  var install = false

  @Option(name: .long, help: "Take it from this file, which `quorate bundle make` has written; needs no network.")
  var bundle: String?

  /// The words that give them again, in any folder.
  var words: [String] {
    (install ? ["--install"] : []) + (bundle.map { ["--bundle", ConfigurationOptions.absolute($0)] } ?? [])
  }

  /// The source that these options or the configuration choose; nil: none has etcd's releases.
  func supply(besides configured: InstallationSpec?, _ console: Console) throws(RunFailure) -> (any ProgramSupply)? {
    // A distribution's packages are for hosts.
    let configured = configured?.source == .packages ? nil : configured
    guard let source = InstallationOptions.source(install: install, bundle: bundle, besides: configured),
      source.source != .hosts
    else { return nil }
    return try ProgramSupplies.make(
      source, cacheFolder: try ThisMachine.cacheFolder(),
      report: DownloadReporter(console: console, journal: nil).report)
  }
}

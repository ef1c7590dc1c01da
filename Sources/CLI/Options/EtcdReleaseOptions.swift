internal import ArgumentParser
internal import QuorateBundle
internal import QuorateProvisioning

/// Where a trial restore gets its etcd if this machine has none that fits.
struct EtcdReleaseOptions: ParsableArguments {
  @Flag(name: .long, help: "Download the snapshot's version of etcd for the trial, if this machine lacks it.")
  var install = false

  @Option(name: .long, help: "Take it from this file, which `quorate bundle make` has written; needs no network.")
  var bundle: String?

  /// The words that give them again, in any folder.
  var words: [String] {
    (install ? ["--install"] : []) + (bundle.map { ["--bundle", ThisMachine.absolute($0)] } ?? [])
  }

  /// Gives a cluster the source of etcd that these options choose.
  func apply(to cluster: inout ManagedCluster) {
    // A distribution's packages are for hosts.
    let configured = cluster.spec.installation?.source == .packages ? nil : cluster.spec.installation
    cluster.spec.installation = InstallationOptions.source(install: install, bundle: bundle, besides: configured)
  }
}

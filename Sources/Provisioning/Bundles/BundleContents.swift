internal import QuoratePlan

/// What belongs in a bundle.
struct BundleContents: Sendable {
  var kubernetes: Version
  var etcd: Version
  /// As registries name it: `amd64`.
  var architecture: String
  var files: [ReleaseFile]
  /// The images' names.
  var images: [String]

  /// The versions of the programs that come from GitHub, by their projects' names. etcd is left out: the cluster has its version.
  var versions: [String: String] {
    var versions: [String: String] = [:]
    for (project, version) in files.compactMap(\.githubRelease) where project != "etcd" {
      versions[project] = version.description
    }
    return versions
  }
}

extension BundleContents {
  /// What hosts need for a version of Kubernetes, as the catalog has it.
  ///
  /// - Parameter available: Which versions a mirror has of the other programs, as its `versions.json` says.
  init(
    kubernetes: Version, etcd: Version, architecture: String, available: [String: String]
  ) throws(RunFailure) {
    self.init(
      kubernetes: kubernetes, etcd: etcd, architecture: architecture,
      files: try ReleaseCatalog.files(
        kubernetes: kubernetes, etcd: etcd, machine: architecture, versions: available),
      images: try ReleaseCatalog.images(kubernetes: kubernetes, etcd: etcd))
  }
}

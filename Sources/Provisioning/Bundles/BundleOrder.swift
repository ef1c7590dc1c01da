public import QuoratePlan

/// A request for a bundle: everything that hosts without a network need for a cluster.
public struct BundleOrder: Sendable {
  /// The version of Kubernetes that the cluster is for.
  public var kubernetes: Version
  /// The version of etcd that it runs.
  public var etcd: Version
  /// The hosts' processors, as registries name them: `amd64`, `arm64`.
  public var architecture: String
  /// The URL of a mirror to download the files from; nil: the projects' servers.
  public var mirror: String?

  /// Creates an order.
  ///
  /// - Parameter etcd: The version of etcd; nil: the one that kubeadm of that version deploys.
  /// - Throws: ``RunFailure`` if that version of Kubernetes is not known.
  public init(
    kubernetes: Version, etcd: Version? = nil, architecture: String = "amd64", mirror: String? = nil
  ) throws(RunFailure) {
    guard let release = KubernetesRelease(kubernetes) else {
      throw RunFailure(
        code: "usage.version", what: "Kubernetes v\(kubernetes) is not known",
        why: "this version knows \(KubernetesRelease.knownRangeText)", fix: "name one of those versions")
    }
    self.kubernetes = kubernetes
    self.etcd = etcd ?? release.etcdVersion
    self.architecture = architecture
    self.mirror = mirror
  }

  /// Downloads the files to this machine, and writes the bundle.
  ///
  /// - Parameters:
  ///   - path: The bundle's absolute path. It is `PATH.partial` until it is complete.
  ///   - isReplacing: Whether it may take another file's place.
  ///   - cacheFolder: Where the files are kept for the next time. An absolute path.
  ///   - report: Receives download progress. It is called on any thread.
  /// - Returns: What is in it.
  /// - Throws: ``RunFailure`` if something cannot be downloaded or written. What was downloaded is kept.
  public func fill(
    _ path: String, isReplacing: Bool = false, cacheFolder: String,
    report: @escaping @Sendable (DownloadEvent) -> Void
  ) async throws(RunFailure) -> BundleIndex {
    try BundleWriter.check(path, isReplacing: isReplacing)
    let cache = DownloadCache(folder: cacheFolder, mirror: mirror, report: report)
    let contents = try BundleContents(
      kubernetes: kubernetes, etcd: etcd, architecture: architecture, available: try await cache.versions())
    return try await BundleWriter(cache: cache, contents: contents).write(to: path, isReplacing: isReplacing)
  }
}

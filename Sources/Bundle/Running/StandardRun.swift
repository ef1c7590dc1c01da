public import QuorateCore
internal import QuorateEtcd
internal import QuoratePKI

extension ClusterRun.Settings {
  /// Settings with OpenSSL for keys and certificates and libcurl for etcd, as the command `quorate` has them. A pipeline's
  /// commands run on this machine too.
  ///
  /// - Parameters:
  ///   - spec: What the user wants.
  ///   - otherHosts: Hosts that are not the specification's any more, and whose members leave.
  ///   - plugins: Who does it.
  ///   - wallClock: Seconds since 1970.
  ///   - holder: Who runs this, for the lock.
  ///   - acceptsDowntime: Whether a cluster of one or two members may be interrupted.
  ///   - takesSnapshot: Whether a snapshot is taken before data or membership is changed.
  ///   - snapshotFolder: The folder on this machine for such snapshots.
  ///   - connectSeconds: How long one attempt to connect may take; nil: what the transport's own setting says.
  ///   - report: Takes what happens.
  public static func standard(
    spec: ClusterSpec, otherHosts: [HostSpec] = [], plugins: PluginSet, wallClock: @escaping @Sendable () -> Double,
    holder: String, acceptsDowntime: Bool = false, takesSnapshot: Bool = true, snapshotFolder: String? = nil,
    connectSeconds: Double? = nil,
    report: @escaping @Sendable (RunEvent) -> Void = { _ in }
  ) -> ClusterRun.Settings {
    var settings = ClusterRun.Settings(
      spec: spec, otherHosts: otherHosts, plugins: plugins, toolkit: OpenSSLToolkit(), etcdClients: EtcdClient.factory,
      wallClock: wallClock,
      holder: holder, acceptsDowntime: acceptsDowntime, takesSnapshot: takesSnapshot,
      snapshotFolder: snapshotFolder, connectSeconds: connectSeconds, report: report)
    settings.operatorCommands = { await .running($0, in: $1) }
    return settings
  }
}

/// Where things are on a control-plane node, and what is asked of it.
///
/// The kube-apiserver reads its client certificate for every connection (etcd `client/pkg/transport`,
/// `TLSInfo.ClientConfig`). It reads the trusted CAs and its endpoints only when it starts.
enum ControlPlaneNode {
  /// The static pods that keep data from etcd in memory.
  private static let readers = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"]

  /// The static pod's manifest.
  static func manifest(_ layout: HostLayout) -> String { layout.manifestsFolder + "/kube-apiserver.yaml" }

  /// Where the manifest is while a restore has the kube-apiserver stopped.
  static func movedManifest(_ layout: HostLayout) -> String { layout.kubernetesFolder + "/kube-apiserver.yaml.quorate" }

  /// While this file exists, the kube-apiserver has not been seen ready since its CA file or its manifest was written.
  static func restartMark(_ layout: HostLayout) -> String { layout.quorateFolder + "/kube-apiserver.restart" }

  /// The text of that file, for someone who finds it on the node.
  static let restartMarkText = "the kube-apiserver must be restarted: quorate apply does that\n"

  /// The manifests of the control plane's static pods, and where these are while a restore has them stopped.
  static func readerPaths(_ layout: HostLayout) -> [String] {
    readers.map { "\(layout.manifestsFolder)/\($0).yaml" } + movedReaderPaths(layout)
  }

  /// Where the manifests are while a restore has stopped their pods.
  static func movedReaderPaths(_ layout: HostLayout) -> [String] {
    readers.map { "\(layout.kubernetesFolder)/\($0).yaml.quorate" }
  }

  /// The files by which a node reaches etcd.
  static func fileProbes(_ layout: HostLayout) -> [Probe] {
    let (role, limit) = (CertificateRole.apiserverEtcdClient, Probe.fileLimit)
    let read = [
      layout.authorityCertificate, layout.certificate(role), layout.pendingRequest(role), manifest(layout),
      movedManifest(layout), layout.reservation,
    ]
    let seen =
      readerPaths(layout) + [
        layout.kubernetesFolder, layout.pkiFolder, layout.etcdPKIFolder, layout.quorateFolder, layout.pendingFolder,
        layout.staticPodManifest, restartMark(layout),
      ]
    return read.map { .file(path: $0, limit: limit) } + seen.map { .file(path: $0, limit: 0) }
      + [layout.key(role), layout.pendingKey(role)].map { .secretFile(path: $0, limit: limit) }
  }
}

extension ObservedHost {
  /// Whether a restart has begun but not finished. The kube-apiserver then still has the old CAs or endpoints, or is not
  /// running at all.
  func awaitsRestart(_ layout: HostLayout) -> Bool {
    ([ControlPlaneNode.restartMark(layout)] + ControlPlaneNode.movedReaderPaths(layout)).contains {
      answers.file($0).kind != .absent
    }
  }

  /// Whether the kube-apiserver there is a static pod, which Quorate can restart.
  func hasStaticAPIServer(_ layout: HostLayout) -> Bool {
    [ControlPlaneNode.manifest(layout), ControlPlaneNode.movedManifest(layout)].contains {
      answers.file($0).kind != .absent
    }
  }
}

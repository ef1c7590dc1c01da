/// What Core itself must know of every host, whatever the plugins are.
enum CoreProbes {
  /// What shows whether a host has a member's data, and on which disk.
  static func dataProbes(for host: HostSpec) -> [Probe] {
    let layout = host.layout
    return [
      // The nearest folders that exist: for files, then for data. The text is a constant, the paths are arguments.
      .command(
        id: ObservedHost.freeSpaceProbe,
        HostCommand(
          [
            "sh", "-c",
            #"for p; do while [ ! -d "$p" ]; do p=${p%/*}; [ -n "$p" ] || p=/; done; set -- "$@" "$p"; shift; done; "#
              + #"exec df -Pk -- "$@""#, "sh",
            layout.kubernetesFolder, layout.dataFolder,
          ],
          timeoutSeconds: 5)),
      .folder(path: layout.walFolder), .file(path: layout.memberRecord, limit: Probe.fileLimit),
      .file(path: DataMount.table(layout), limit: Probe.fileLimit),
    ]
  }

  static func probes(for host: HostSpec) -> [Probe] {
    let layout = host.layout
    var probes = dataProbes(for: host)
    probes += [
      .file(path: ObservedHost.machineIDPath, limit: 256), .file(path: ProbeAnswers.askingFolder, limit: 0),
      TCPSockets.probe,
      .file(path: layout.kubernetesFolder, limit: 0), .file(path: layout.pkiFolder, limit: 0),
      .file(path: layout.etcdPKIFolder, limit: 0), .file(path: layout.manifestsFolder, limit: 0),
      .file(path: layout.quorateFolder, limit: 0), .file(path: layout.pendingFolder, limit: 0),
      .file(path: layout.dataFolder, limit: 0),
      .file(path: layout.kubeadmConfiguration, limit: Probe.fileLimit),
      .file(path: layout.installedRecord, limit: Probe.fileLimit),
      .file(path: layout.authorityCertificate, limit: Probe.fileLimit), .file(path: layout.authorityKey, limit: 0),
      .file(path: layout.rotationFolder, limit: 0),
      .file(path: layout.nextAuthorityCertificate, limit: Probe.fileLimit),
      .file(path: layout.nextAuthorityKey, limit: 0),
      .folder(path: layout.dataFolder + "/member"),
      .file(path: layout.dataFolder + "/member", limit: 0), .file(path: layout.walFolder, limit: 0),
      .file(path: layout.databaseFile, limit: 0), .folder(path: layout.manifestsFolder),
      .file(path: layout.staticPodManifest, limit: Probe.fileLimit),
      .file(path: layout.parkedManifest, limit: Probe.fileLimit),
      .file(path: layout.memberUnit, limit: Probe.fileLimit), .file(path: layout.restoreRecord, limit: Probe.fileLimit),
      .file(path: layout.restoreScript, limit: 0),
      .folder(path: layout.dataFolder),
      .file(path: layout.pauseRecord, limit: 256), .file(path: layout.removalRecord, limit: Probe.fileLimit),
      .file(path: layout.rollRecord, limit: 256), .file(path: layout.owedCommands, limit: Probe.fileLimit),
      .file(path: layout.reservation, limit: Probe.fileLimit),
    ]
    probes += layout.notes.map { .file(path: $0, limit: 0) }
    // Below a root other than `/`, a host's member runs as the user who made the folders.
    if host.root == nil { probes += layout.dataFolder.foldersAbove.map { .file(path: $0, limit: 0) } }
    if let adopted = host.adopted {
      probes.append(.file(path: adopted.authority, limit: Probe.fileLimit))
      if let key = adopted.authorityKey { probes.append(.file(path: key, limit: 0)) }
    }
    for stage in Stage.ID.own { probes.append(.folder(path: layout.stagingFolder(of: stage))) }
    for role in CertificateRole.allCases {
      probes.append(.file(path: layout.certificate(role), limit: Probe.fileLimit))
      probes.append(.secretFile(path: layout.key(role), limit: Probe.fileLimit))
      probes.append(.file(path: layout.pendingRequest(role), limit: Probe.fileLimit))
      probes.append(.secretFile(path: layout.pendingKey(role), limit: Probe.fileLimit))
    }
    // The metrics are a hundred kilobytes; only what needs them asks for them.
    probes += EtcdSurvey.probes(for: host).filter { $0.key != EtcdSurvey.metricsKey }
    return probes
  }
}

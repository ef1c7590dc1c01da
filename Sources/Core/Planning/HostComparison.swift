/// A host's wanted state compared with what was seen there.
struct HostComparison {
  let input: PlanInput

  /// - Parameters:
  ///   - joins: How its member joins, and how many seconds its start may take; nil: it is a member, or founds.
  ///   - right: Takes the paths of files that are as they should be.
  func difference(
    of host: HostInput, joins: (as: Membership.Joining, seconds: Int)? = nil, right: inout [String]
  ) -> HostDifference {
    var part = HostDifference(host: host)
    let layout = host.host.layout
    let owner = host.service.owner

    for file in host.service.files { append(file, host, to: &part.service, &right) }
    for path in host.observed.formerServiceFiles(of: host.host, host.service) where host.seen(path).kind == .regular {
      part.service.append(
        .remove(path: path, seen: host.seen(path), reasons: ["the service manager no longer names it"]))
    }
    part.changesService = !part.service.isEmpty
    if part.changesService || host.service.needsActivation {
      part.service =
        missingFolders(for: host.service.files.map(\.path), host) + part.service + host.service.activationSteps
    }
    let folders = wantedFolders(host, &right)
    part.service = folders.before + part.service + folders.after

    authorityFiles(host, into: &part, &right)
    let madeFiles = part.files.filter { step in
      if case .write(let change) = step, case .slot = change.file.content { true } else { false }
    }
    for var pair in host.pairs {
      if pair.renewal.isEmpty, let reason = host.reasonToReissue(for: input.spec.certificates) {
        pair.renewal = [reason]
      }
      append(pair, host, into: &part, &right)
    }
    keep(madeFiles, host, into: &part)
    // Something else has started the member since, such as a reboot.
    if host.isHealthy { part.leftovers += host.endingPause }
    let manifests = input.isFounded ? host.existing : host.founding
    for file in manifests.configuration { append(file, host, to: &part.files, &right) }
    if let joins {
      let written = input.spec.hosts.initialCluster
      part.joined = manifests.manifest.map {
        $0.joining((written, joins.as.members.initialCluster), startSeconds: joins.seconds)
      }
      append(joiningRecord(host), host, to: &part.files, &right)
      part.hardening = [completion(of: host)]
    } else {
      append(record(host, completed: input.isFounded), host, to: &part.files, &right)
    }
    for file in joins == nil ? manifests.manifest : part.joined { append(file, host, to: &part.manifest, &right) }
    part.manifestDiffers = manifests.manifest.contains { !$0.meansTheSame(as: host.seen($0.path)) }
    part.manifestDiffersInMore = manifests.manifest.contains { desired in
      let seen = host.seen(desired.path)
      return !desired.runsTheSame(as: seen)
        && !host.founding.manifest.contains { $0.path == desired.path && $0.meansTheSame(as: seen) }
    }

    if !input.isFounded {
      // What founding writes is what hardening replaces; its fingerprint is not known before it was written.
      for file in host.existing.configuration + [record(host, completed: true)] + host.existing.manifest {
        let before = (host.founding.configuration + host.founding.manifest).first { $0.path == file.path }
        if let before, before == file { continue }
        var seen = ObservedFile(kind: .regular, mode: file.mode, owner: owner, fingerprint: ObservedFile.planned)
        if case .bytes(let bytes)? = before?.content { seen.content = bytes }
        part.hardening.append(
          .write(FileChange(file: owned(file, owner), seen: seen, reasons: [reason(hardening: file, layout)])))
      }
    }
    let written = (part.files + part.manifest).compactMap { step in
      if case .write(let change) = step { change.file.path } else { nil }
    }
    part.files += folderAttributes(host)
    // A folder that the service needs as well is made together with it; whichever needs it first also makes its
    // parents.
    part.folders = missingFolders(for: written, host).filter { !part.service.contains($0) }
    if host.seen(layout.dataFolder).kind == .absent,
      !input.isFounded || joins != nil || input.moves.data[host.host.name] != nil
    {
      // kubeadm makes it 0700; the kubelet's DirectoryOrCreate would leave it readable (kubeadm `etcd/local.go`).
      part.folders.append(
        .makeFolder(path: layout.dataFolder, mode: 0o700, owner: host.service.memberOwner ?? owner))
    }
    return part
  }

  private func reason(hardening file: DesiredFile, _ layout: HostLayout) -> String {
    file.path == layout.memberRecord ? "cluster id and member id" : "initial-cluster-state: new -> existing"
  }

  private func authorityFiles(_ host: HostInput, into part: inout HostDifference, _ right: inout [String]) {
    let layout = host.host.layout
    let content: DesiredFile.Content =
      input.authority.certificate.map { .bytes($0) } ?? .slot(Slot.authorityCertificate)
    // A certificate that says the same in other bytes is right; AuthorityResolution refused another one, unless an
    // interrupted run left it.
    if host.seen(layout.authorityCertificate).kind == .regular, !input.abandonedAuthorities.contains(host.host.name) {
      let there = DesiredFile(
        path: layout.authorityCertificate, mode: 0o644,
        content: host.seen(layout.authorityCertificate).content.map { .bytes($0) } ?? content)
      append(there, host, to: &part.files, &right)
    } else {
      append(
        DesiredFile(path: layout.authorityCertificate, mode: 0o644, content: content), host, to: &part.files, &right)
    }
    guard input.spec.authority.keyAt == .firstHost, host.host == input.spec.hosts.first else { return }
    let seen = host.seen(layout.authorityKey)
    let key = DesiredFile(path: layout.authorityKey, mode: 0o600, content: .slot(Slot.authorityKey))
    if seen.kind == .absent {
      // An existing CA whose key is nowhere to be found is reported only when something must be signed.
      if input.authority.isKeyMissing { return }
      // An adopted cluster keeps its CA's key in its present place, and only there.
      if case .existing(_, .host(host.host.name, _)) = input.authority { return }
      append(key, host, to: &part.files, &right, isSecret: true)
    } else {
      appendAttributes(key, host, to: &part.files, &right)
    }
  }

  func append(_ pair: PairState, _ host: HostInput, into part: inout HostDifference, _ right: inout [String]) {
    let layout = host.host.layout
    let owner = host.service.owner(of: pair.role)
    let key = layout.key(pair.role)
    let certificate = layout.certificate(pair.role)
    if pair.renewal.isEmpty {
      for path in [key, certificate] {
        guard let reasons = pair.attributes[path] else {
          right.append(path)
          continue
        }
        part.files.append(
          .setAttributes(
            path: path, mode: path == key ? 0o600 : 0o644, owner: owner, seen: host.seen(path),
            reasons: reasons))
      }
      return
    }
    let order = CertificateOrder(
      host: host.host.name, role: pair.role, profile: pair.profile, reasons: pair.renewal, pending: pair.pending)
    part.orders.append(order)
    for (path, slot, mode) in [(key, order.keySlot, 0o600), (certificate, order.certificateSlot, 0o644)]
      as [(String, String, UInt16)]
    {
      part.files.append(
        .write(
          FileChange(
            file: DesiredFile(path: path, mode: mode, owner: owner, content: .slot(slot)),
            seen: host.seen(path), isSecret: path == key, seenKey: host.observed.keyFingerprints[path] ?? nil,
            reasons: (host.seen(path).kind == .absent ? [] : pair.renewal)
              + (pair.pending.map { [path == key ? "the key that waits for its certificate" : $0.text] } ?? []))))
    }
  }

  /// The orders kept on a host if the issuer does not answer at once, and the remains of earlier ones.
  ///
  /// - Parameter made: The CA's files, if this run makes the CA: without them its key would be lost.
  func keep(_ made: [Step], _ host: HostInput, into part: inout HostDifference) {
    guard !input.leavesCertificates else { return }
    let layout = host.host.layout
    for role in CertificateRole.allCases {
      let isReused = part.orders.contains { $0.role == role && $0.pending != nil }
      for path in [layout.pendingKey(role), layout.pendingRequest(role)] where host.seen(path).kind != .absent {
        part.leftovers.append(
          .remove(
            path: path, seen: host.seen(path),
            reasons: [isReused ? "when the certificate is in place" : "out of date"]))
      }
    }
    guard !part.orders.isEmpty || !made.isEmpty else { return }
    var writes = made
    for order in part.orders {
      for (path, slot) in [
        (layout.pendingKey(order.role), order.pendingKeySlot), (layout.pendingRequest(order.role), order.pendingSlot),
      ] {
        writes.append(
          .write(
            FileChange(
              file: DesiredFile(
                path: path, mode: 0o600, owner: host.service.owner, content: .slot(slot)),
              seen: host.seen(path), isSecret: slot == order.pendingKeySlot)))
      }
    }
    let paths = writes.compactMap { if case .write(let change) = $0 { change.file.path } else { nil } }
    part.keeping = missingFolders(for: paths, host) + writes
  }

  private func append(
    _ file: DesiredFile, _ host: HostInput, to steps: inout [Step], _ right: inout [String], isSecret: Bool = false
  ) {
    let seen = host.seen(file.path)
    guard seen.kind == .regular, case .bytes(let wanted) = file.content, seen.content == wanted else {
      var reasons: [String] = []
      if seen.kind == .regular { reasons = ["content differs" + FlagDifferences(file, seen).text] }
      if seen.kind == .symlink { reasons = ["is a symbolic link"] }
      steps.append(
        .write(
          FileChange(file: owned(file, host.service.owner), seen: seen, isSecret: isSecret, reasons: reasons)))
      return
    }
    appendAttributes(file, host, to: &steps, &right)
  }

  private func appendAttributes(_ file: DesiredFile, _ host: HostInput, to steps: inout [Step], _ right: inout [String])
  {
    let seen = host.seen(file.path)
    let owner = file.owner ?? host.service.owner
    var reasons: [String] = []
    if seen.mode != file.mode { reasons.append("mode is \(seen.mode.octalText), not \(file.mode.octalText)") }
    if seen.owner != owner { reasons.append("owner is \(seen.owner), not \(owner)") }
    guard !reasons.isEmpty else {
      right.append(file.path)
      return
    }
    steps.append(.setAttributes(path: file.path, mode: file.mode, owner: owner, seen: seen, reasons: reasons))
  }

  private func owned(_ file: DesiredFile, _ owner: FileOwner) -> DesiredFile {
    var file = file
    file.owner = file.owner ?? owner
    return file
  }

  /// The record of a host's member; completed: with the ids, which only a started member knows.
  private func record(_ host: HostInput, completed: Bool) -> DesiredFile {
    let path = host.host.layout.memberRecord
    let seen = host.observed.record(host.host.layout)
    let manager = input.spec.memberRunner
    // A record without a validity keeps the present certificates. Pairs that were issued for another validity are all
    // replaced by the same plan.
    let validity =
      input.leavesCertificates ? seen?.validitySeconds : recordedValidity(after: seen)
    if var seen, seen.isFounded, completed, seen.token == input.identity.token {
      seen.serviceManager = manager
      seen.validitySeconds = validity
      (seen.dataMount, seen.serviceFiles) = (host.dataMount, serviceFiles(host))
      return DesiredFile(path: path, mode: 0o600, content: .bytes(seen.json))
    }
    // What founding starts is asked for its ids during the run.
    guard !completed || input.isFounded else {
      return DesiredFile(path: path, mode: 0o600, content: .slot(Slot.record(of: host.host.name)))
    }
    var record = MemberRecord(
      cluster: input.spec.name, member: host.host.name, token: input.identity.token, serviceManager: manager,
      validitySeconds: validity)
    record.madeFolders = seen.map(\.madeFolders) ?? unmadeFolders(host)
    record.formerClusters = input.identity.formerClusters
    (record.dataMount, record.serviceFiles) = (host.dataMount, serviceFiles(host))
    if completed, let ids = ids(of: host.host) { (record.clusterID, record.memberID) = ids }
    return DesiredFile(path: path, mode: 0o600, content: .bytes(record.json))
  }

  /// The files to record. Only a wrapper's change with its settings.
  private func serviceFiles(_ host: HostInput) -> [String]? {
    input.spec.wrappedServiceManager == nil ? nil : host.service.files.map(\.path).sorted()
  }

  /// The time that a host's pairs were issued for once the plan is carried out, in seconds.
  private func recordedValidity(after seen: MemberRecord?) -> Int64? {
    seen == nil || seen?.validitySeconds != nil ? input.spec.certificates.validitySeconds : nil
  }

  /// The missing folders, out of those that are made for a member.
  private func unmadeFolders(_ host: HostInput) -> [String] {
    let layout = host.host.layout
    let parents = (host.service.files + host.existing.configuration + host.existing.manifest).map(\.path.parentFolder)
    let all = [
      layout.kubernetesFolder, layout.pkiFolder, layout.etcdPKIFolder, layout.manifestsFolder, layout.dataFolder,
    ]
    return Set(all + parents + host.service.folders.map(\.path)).filter {
      host.observed.answers.byKey[$0] == .file(.absent)
    }.sorted()
  }

  /// The record of a member that has no vote yet. It has no cluster id, because a member whose record says that the
  /// cluster was founded is not started without data.
  private func joiningRecord(_ host: HostInput) -> DesiredFile {
    var record = MemberRecord(
      cluster: input.spec.name, member: host.host.name, token: input.identity.token,
      serviceManager: input.spec.memberRunner,
      validitySeconds: recordedValidity(after: host.observed.record(host.host.layout)))
    record.madeFolders = host.observed.record(host.host.layout).map(\.madeFolders) ?? unmadeFolders(host)
    record.formerClusters = input.identity.formerClusters
    (record.dataMount, record.serviceFiles) = (host.dataMount, serviceFiles(host))
    return DesiredFile(path: host.host.layout.memberRecord, mode: 0o600, content: .bytes(record.json))
  }

  /// What completes it, once it has its vote.
  private func completion(of host: HostInput) -> Step {
    let owner = host.service.owner
    let path = host.host.layout.memberRecord
    var seen = ObservedFile(kind: .regular, mode: 0o600, owner: owner, fingerprint: ObservedFile.planned)
    if case .bytes(let bytes) = joiningRecord(host).content { seen.content = bytes }
    let file = DesiredFile(path: path, mode: 0o600, owner: owner, content: .slot(Slot.record(of: host.host.name)))
    return .write(FileChange(file: file, seen: seen, reasons: ["cluster id and member id"]))
  }

  /// The ids of the cluster and of a host's member, as a member of this cluster reported them in the survey; nil
  /// while none answers: a later run then completes the record.
  private func ids(of host: HostSpec) -> (cluster: String, member: String)? {
    for list in input.observation.members.compactMap(\.memberList) {
      // One whose address changes is listed at the old one until then.
      let isMoving = input.moves.addresses.contains(host.name)
      guard list.header.clusterID.description == input.identity.clusterID,
        let member = list.members.first(where: {
          $0.peerURLs.contains(host.peerURL) || isMoving && $0.name == host.name
        })
      else { continue }
      return (list.header.clusterID.description, member.id.description)
    }
    return nil
  }

  /// Corrects folders that have the wrong owner, that others can write to, or that keep out the user whom the member
  /// runs as: someone who can replace a file is not stopped by its mode. Any other folder with a stricter mode than
  /// kubeadm's stays as it is.
  private func folderAttributes(_ host: HostInput) -> [Step] {
    let layout = host.host.layout
    let owner = host.service.owner
    // What the member itself reads is below these.
    let passed = [layout.kubernetesFolder, layout.pkiFolder, layout.etcdPKIFolder]
    var folders: [(path: String, mode: UInt16, owner: FileOwner)] =
      passed.map { ($0, 0o755, owner) } + [
        (layout.manifestsFolder, 0o755, owner), (layout.quorateFolder, 0o700, owner),
      ]
    // An adopted member may run as a user of its own until it is restarted.
    if input.spec.adopted == nil { folders.append((layout.dataFolder, 0o700, host.service.memberOwner ?? owner)) }
    return folders.compactMap { path, mode, owner -> Step? in
      let seen = host.seen(path)
      guard seen.kind == .folder else { return nil }
      let isOpen = seen.mode & 0o022 != 0
      let shutOut = host.service.memberOwner.flatMap { passed.contains(path) && seen.keepsOut($0) ? $0.user : nil }
      // Root may write everywhere; but if etcd has its own user, its data must belong to that user.
      let isForeign = seen.owner.user != owner.user && (seen.owner.user != "root" || host.service.memberOwner == owner)
      guard isOpen || isForeign || shutOut != nil else { return nil }
      return .setAttributes(
        path: path, mode: isOpen || shutOut != nil ? mode : seen.mode, owner: isForeign ? owner : nil, seen: seen,
        reasons: (isOpen ? ["others can write in it (mode \(seen.mode.octalText))"] : [])
          + (shutOut.map { ["\($0) cannot get in (mode \(seen.mode.octalText))"] } ?? [])
          + (isForeign ? ["owner is \(seen.owner), not \(owner)"] : []))
    }
  }

  /// Folders that must be made before files can be written, outermost first.
  func missingFolders(for paths: [String], _ host: HostInput) -> [Step] {
    let layout = host.host.layout
    let known: [(path: String, mode: UInt16)] = [
      (layout.kubernetesFolder, 0o755), (layout.pkiFolder, 0o755), (layout.etcdPKIFolder, 0o755),
      (layout.manifestsFolder, 0o755), (layout.quorateFolder, 0o700), (layout.pendingFolder, 0o700),
      (layout.rotationFolder, 0o700),
    ]
    var steps: [Step] = []
    var made: Set<String> = []
    // Every file is staged below Quorate's own folder first.
    let wanted = host.service.folders.map(\.path)
    let parents =
      (paths.isEmpty ? [] : [layout.quorateFolder]) + paths.map(\.parentFolder).filter { !wanted.contains($0) }
    for parent in parents {
      for folder in known where parent == folder.path || parent.hasPrefix(folder.path + "/") {
        guard host.seen(folder.path).kind == .absent, made.insert(folder.path).inserted else { continue }
        steps.append(.makeFolder(path: folder.path, mode: folder.mode, owner: host.service.owner))
      }
      if !known.contains(where: { $0.path == parent }), made.insert(parent).inserted,
        host.observed.answers.byKey[parent] == .file(.absent)
      {
        steps.append(.makeFolder(path: parent, mode: 0o755, owner: host.service.owner))
      }
    }
    return steps
  }
}

extension HostInput {
  /// Why pairs are replaced that were issued for another time than the configuration says; nil: they were not, or nothing
  /// is known of it.
  func reasonToReissue(for wanted: CertificateSpec) -> String? {
    guard let issued = observed.record(host.layout)?.validitySeconds, issued != wanted.validitySeconds else {
      return nil
    }
    return "issued for \(Self.text(issued)), not \(Self.text(wanted.validitySeconds))"
  }

  private static func text(_ seconds: Int64) -> String {
    seconds % 3600 == 0 ? "\(seconds / 3600)h" : seconds % 60 == 0 ? "\(seconds / 60)m" : "\(seconds)s"
  }
}

extension ObservedHost {
  /// The files that the service manager named when the host's record was written, and does not name now.
  func formerServiceFiles(of host: HostSpec, _ service: ServiceReply) -> [String] {
    (record(host.layout)?.serviceFiles ?? []).filter { path in !service.files.contains { $0.path == path } }
  }
}

extension ObservedFile {
  /// The fingerprint of a file that an earlier stage of the same plan writes.
  static let planned = "planned"
}

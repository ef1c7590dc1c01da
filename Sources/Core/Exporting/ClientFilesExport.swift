/// Takes the kube-apiserver's client pair from the first host to where control planes look for it.
struct ClientFilesExport {
  let settings: RunSettings
  /// The open connections, by host name.
  let sessions: [String: HostSession]

  /// Checks that the configuration gives hosts the kube-apiserver's client pair at all.
  static func checkClientPair(of spec: ClusterSpec) throws(RunFailure) {
    guard spec.apiserverClient == .none else { return }
    throw RunFailure(
      code: "export.none", what: "no host has the kube-apiserver's client pair",
      why: "the configuration says `apiserverClient: none`",
      fix: "set apiserverClient to first or every and run quorate apply, or issue a pair of your own from the CA")
  }

  /// Reads the pair and the CA's certificate from the first host, and checks that they belong together and are valid now.
  func read() async throws(RunFailure) -> ClientFiles {
    guard let host = settings.spec.hosts.first, let session = sessions[host.name] else {
      throw RunFailure(
        code: .transportUnreachable, what: "the first host is not connected", why: "an earlier attempt failed")
    }
    try Self.checkClientPair(of: settings.spec)
    let layout = host.layout
    let paths = (
      layout.authorityCertificate, layout.certificate(.apiserverEtcdClient), layout.key(.apiserverEtcdClient)
    )
    var answer: HostAnswer
    do {
      answer = try await session.perform(
        [.files(limit: Probe.fileLimit, paths: [paths.0, paths.1, paths.2])], timeoutSeconds: 30)
    } catch { throw RunFailure(error, doing: "read the client pair of", host: host) }
    defer { answer.wipe() }
    guard case .files(let found)? = answer.replies.first else {
      throw Self.notRight(host, "\(paths.1) cannot be read")
    }
    var contents: [Range<Int>] = []
    for path in [paths.0, paths.1, paths.2] {
      guard let content = found[path]?.content else {
        throw Self.notRight(host, found[path] == nil ? "\(path) is not there" : "\(path) cannot be read")
      }
      contents.append(content)
    }
    let (authority, certificate) = (answer.content(contents[0]), answer.content(contents[1]))
    let key = answer.secret(contents[2])
    let toolkit = settings.toolkit
    guard let parsed = try? toolkit.parse(certificate: certificate) else {
      throw Self.notRight(host, "\(paths.1) is not a certificate")
    }
    guard (try? toolkit.publicKeyFingerprint(ofKey: key)) == parsed.publicKeyFingerprint else {
      throw Self.notRight(host, "\(paths.2) is not the key of \(paths.1)")
    }
    guard toolkit.isIssued(certificate, by: authority) else {
      throw Self.notRight(host, "\(paths.1) was not issued by \(paths.0)")
    }
    guard parsed.extendedKeyUsages.contains("clientAuth") else {
      throw Self.notRight(host, "\(paths.1) is not a client certificate")
    }
    switch parsed.validity(at: Instant(secondsSinceEpoch: Int64(settings.wallClock()))) {
    case .valid: break
    case .expired: throw Self.notRight(host, "\(paths.1) expired on \(parsed.notAfter.dayText)")
    case .notYetValid: throw Self.notRight(host, "\(paths.1) is not valid before \(parsed.notBefore.text)")
    }
    return ClientFiles(authority: authority, certificate: certificate, key: key, notAfter: parsed.notAfter)
  }

  private static func notRight(_ host: HostSpec, _ why: String) -> RunFailure {
    RunFailure(
      host: host.name, code: "export.not-right",
      what: "the kube-apiserver's client pair on \(host.name) cannot be used",
      why: why, fix: "run quorate verify, then quorate apply")
  }

  /// Puts the files where kubeadm looks for them on a control-plane node. Files that are already right stay.
  func place(_ files: ClientFiles, on host: HostSpec, replacing: Bool) async throws(RunFailure) -> [PlacedFile] {
    guard let session = sessions[host.name] else { throw RunFailure.notConnected(host) }
    let layout = host.layout
    let folder = layout.pkiFolder
    let folders = [layout.kubernetesFolder, folder, layout.etcdPKIFolder]
    let (manifest, mark) = (ControlPlaneNode.manifest(layout), ControlPlaneNode.restartMark(layout))
    let paths = files.files.map { "\(folder)/\($0.name)" }
    var seen: [String: ObservedFile] = [:]
    var isSame: [String: Bool] = [:]
    do {
      var answer = try await session.perform(
        [
          .files(limit: Probe.fileLimit, paths: paths),
          .files(limit: 0, paths: folders + [manifest, layout.staticPodManifest, layout.quorateFolder, mark]),
        ], timeoutSeconds: 30)
      defer { answer.wipe() }
      for reply in answer.replies {
        guard case .files(let found) = reply else { continue }
        for (path, entry) in found {
          seen[path] = entry.file
          guard let index = paths.firstIndex(of: path), let content = entry.content else { continue }
          isSame[path] = files.files[index].content.isEqual(to: answer.secret(content))
        }
      }
    } catch { throw RunFailure(error, doing: "check the files on", host: host) }
    let others = paths.filter { seen[$0] != nil && isSame[$0] != true }
    guard others.isEmpty || seen[manifest] == nil || seen[layout.staticPodManifest] == nil else {
      throw RunFailure(
        host: host.name, code: .hostKubernetesNode,
        what: "\(host.name) is a control-plane node with kubeadm's own (stacked) etcd",
        why: "its member and its API server use these files, and would stop working with others",
        fix: "name only nodes whose kubeadm is set up for external etcd, or is not set up yet")
    }
    guard others.isEmpty || replacing else { throw .differentFiles(others, host: host.name) }

    var operations: [HostOperation] = [.expect(paths.map { (path: $0, seen: seen[$0] ?? .absent) })]
    var placed: [PlacedFile] = []
    for path in folders where seen[path] == nil {
      operations.append(.makeFolder(path: path, mode: 0o755, owner: nil))
    }
    var puts: [HostOperation] = []
    // The kube-apiserver reads its CAs only when it starts. The mark makes the next apply restart it.
    if seen[manifest] != nil, isSame[paths[0]] != true, seen[mark] == nil {
      if seen[layout.quorateFolder] == nil {
        operations.append(.makeFolder(path: layout.quorateFolder, mode: 0o700, owner: nil))
      }
      let text = Array(ControlPlaneNode.restartMarkText.utf8)
      puts.append(
        .put(index: paths.count, path: mark, mode: 0o600, owner: nil, content: .bytes(text), count: text.count))
    }
    // A pair is replaced as a pair.
    let isPairRight = paths.dropFirst().allSatisfy { isSame[$0] == true }
    for (index, (file, path)) in zip(files.files, paths).enumerated() {
      let stays = isSame[path] == true && (index == 0 || isPairRight)
      guard !stays else {
        let hasMode = seen[path]?.mode == file.mode
        if !hasMode { operations.append(.setAttributes(path: path, mode: file.mode, owner: nil)) }
        placed.append(PlacedFile(path: path, change: hasMode ? .unchanged : .mode))
        continue
      }
      puts.append(
        .put(
          index: index, path: path, mode: file.mode, owner: nil, content: .secret(file.content),
          count: file.content.count))
      placed.append(PlacedFile(path: path, change: seen[path] == nil ? .added : .replaced))
    }
    let stage = folder + "/.quorate-staged"
    // An earlier run that was interrupted may have left a copy of the key there.
    operations +=
      puts.isEmpty
      ? [.discard(stage: stage, onlyIfSeen: false)] : [.stage(stage)] + puts + [.commit(stage: stage, keep: false)]
    do {
      var answer = try await session.perform(operations, timeoutSeconds: 60)
      answer.wipe()
    } catch { throw RunFailure(error, doing: "place files on", host: host) }
    return placed
  }
}

extension OperatorFiles {
  /// Puts the files into a folder on this machine, with the same names as in `/etc/kubernetes/pki`. All of them are
  /// written next to their final places and synced before the first is renamed.
  ///
  /// - Parameters:
  ///   - files: The files.
  ///   - folder: The folder. If it is missing, it is created for its owner only.
  ///   - replacing: Whether different files may be overwritten.
  /// - Throws: ``RunFailure``. With the code `export.different`, nothing was changed.
  public func place(_ files: ClientFiles, in folder: String, replacing: Bool) throws(RunFailure) -> [PlacedFile] {
    let paths = files.files.map { "\(folder)/\($0.name)" }
    var isSame: [Bool?] = []
    for (file, path) in zip(files.files, paths) {
      isSame.append(exists(path) ? (try? readSecret(path))?.isEqual(to: file.content) ?? false : nil)
    }
    let others = zip(paths, isSame).filter { $0.1 == false }.map(\.0)
    guard others.isEmpty || replacing else { throw .differentFiles(others, host: nil) }
    try makeFolder(folder, mode: 0o700)
    try makeFolder(folder + "/etcd", mode: 0o755)
    let isPairRight = isSame.dropFirst().allSatisfy { $0 == true }
    var placed: [PlacedFile] = []
    var writes: [(content: SecretBytes, path: String, mode: UInt32)] = []
    for (index, (file, path)) in zip(files.files, paths).enumerated() {
      if isSame[index] == true, index == 0 || isPairRight {
        placed.append(PlacedFile(path: path, change: try correct(mode: file.mode, of: path) ? .mode : .unchanged))
      } else {
        writes.append((file.content, path, UInt32(file.mode)))
        placed.append(PlacedFile(path: path, change: isSame[index] == nil ? .added : .replaced))
      }
    }
    try replaceTogether(writes)
    return placed
  }
}

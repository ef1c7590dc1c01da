/// What is changed on one control-plane node, as steps. A kube-apiserver that must read something again is restarted at
/// the end. A mark is there from before the first write until it is ready, and tells the next run that the restart is missing.
struct NodeUpdate {
  let host: HostSpec
  private let observed: ObservedHost

  /// The new file of CAs, and why; nil: it stays.
  var authority: (content: DesiredFile.Content, reason: String)?
  /// The new client pair; nil: it stays.
  var renewal: NodeRenewal?
  /// The manifest with other endpoints; nil: it stays.
  var manifest: FileChange?
  /// What must succeed before the manifest is changed.
  var check: HostCommand?
  /// How the kube-apiserver is restarted; nil: it is not.
  var restart: HostCommand?
  /// What an earlier stage of the same plan does there; nil: nothing.
  var earlier: HostSteps?

  init(_ host: HostSpec, _ observed: ObservedHost) {
    self.host = host
    self.observed = observed
  }

  private var layout: HostLayout { host.layout }

  /// Whether the kube-apiserver reads something that is changed only when it starts.
  var needsRestart: Bool { authority != nil || manifest != nil }

  var steps: HostSteps {
    let planned = ObservedFile(kind: .regular, mode: 0o644, fingerprint: ObservedFile.planned)
    let mark = ControlPlaneNode.restartMark(layout)
    let seenMark = earlier != nil ? .absent : observed.answers.file(mark)
    let marks = needsRestart && restart != nil && observed.hasStaticAPIServer(layout)
    var marking: [Step] = []
    if marks {
      if earlier == nil, observed.answers.file(layout.quorateFolder).kind == .absent {
        marking.append(.makeFolder(path: layout.quorateFolder, mode: 0o700, owner: nil))
      }
      let file = DesiredFile(path: mark, mode: 0o600, text: ControlPlaneNode.restartMarkText)
      marking.append(.write(FileChange(file: file, seen: seenMark, reasons: ["until the kube-apiserver is restarted"])))
    }
    var files = renewal?.writes ?? []
    if let authority {
      let seen = observed.answers.file(layout.authorityCertificate)
      let file = DesiredFile(
        path: layout.authorityCertificate, mode: 0o644, owner: seen.kind == .regular ? seen.owner : nil,
        content: authority.content)
      let before = earlier?.steps.contains { $0.writes(file.path) } == true ? planned : seen
      files.insert(.write(FileChange(file: file, seen: before, reasons: [authority.reason])), at: 0)
    }
    let checking = check.map { [Step.execute($0)] } ?? []
    // The check uses the node's files, so it comes first only if these stay.
    var steps = files.isEmpty ? checking + marking : missingFolders + marking + files + checking
    if let manifest { steps.append(.write(manifest)) }
    if let restart {
      steps.append(.execute(restart))
      if marks || seenMark.kind != .absent {
        steps.append(
          .remove(path: mark, seen: marks ? planned : seenMark, reasons: ["the kube-apiserver is restarted"]))
      }
    }
    return HostSteps(host: host.name, steps: steps + (renewal?.leftovers ?? []))
  }

  private var missingFolders: [Step] {
    [layout.kubernetesFolder, layout.pkiFolder, layout.etcdPKIFolder]
      .filter { observed.answers.file($0).kind == .absent }.map { .makeFolder(path: $0, mode: 0o755, owner: nil) }
  }
}

extension NodeUpdate {
  /// Gives the node the cluster's CA.
  mutating func trust(_ plan: AuthorityPlan) {
    authority = (plan.certificate.map { .bytes($0) } ?? .slot(Slot.authorityCertificate), "the cluster's CA")
  }

  /// Gives the kube-apiserver other endpoints.
  ///
  /// - Parameters:
  ///   - current: Its manifest, as it is by then.
  ///   - path: Where that is by then.
  mutating func point(_ current: APIServerManifest, at path: String, to endpoints: [String]) {
    guard let bytes = current.with(endpoints) else { return }
    var seen = current.file
    if earlier != nil || observed.answers.file(path) != seen { seen.fingerprint = ObservedFile.planned }
    let changes =
      endpoints.filter { !current.endpoints.contains($0) }.map { "with \($0)" }
      + current.endpoints.filter { !endpoints.contains($0) }.map { "without \($0)" }
    manifest = FileChange(
      file: DesiredFile(path: path, mode: seen.mode, owner: seen.owner, content: .bytes(bytes)), seen: seen,
      reasons: ["--etcd-servers " + changes.joined(separator: ", ")])
  }
}

extension Stage {
  /// Adds nodes, with the certificates that they get.
  mutating func add(_ updates: [NodeUpdate]) {
    hosts += updates.map(\.steps)
    certificates += updates.compactMap(\.renewal?.order)
    keeping += updates.compactMap(\.renewal?.keeping)
  }
}

/// Turns the steps of one host into the operations of one program.
struct StepCompiler {
  /// The operations, in order.
  private(set) var operations: [HostOperation] = []
  /// The index of the step that each operation belongs to; nil: to none.
  private(set) var stepOfOperation: [Int?] = []

  /// How long a member may take to show a new certificate, in seconds. etcd does so at the next handshake.
  static let servedSeconds = 30

  private let layout: HostLayout
  private let stage: Stage.ID
  private let slots: SlotValues
  private var pending: [(step: Int, change: FileChange)] = []

  /// A pair that a running member uses is kept staged until the member is seen to show it: a crash between the two
  /// renames is then finished without the issuer.
  private let keepsStaged: Bool
  /// How many files were staged by now. Copies that are kept are not written over.
  private var staged = 0

  /// Compiles steps.
  ///
  /// - Parameters:
  ///   - holder: The lock's holder; the program checks that it still holds the lock.
  ///   - despiteAlarms: Whether there may be an alarm meanwhile, so that no member is healthy: a member that answers
  ///     is enough then.
  ///   - keepsStaged: Whether staged copies stay until the member shows them; false if none of the files is for the
  ///     member. Nil: as usual for such stages.
  ///   - failure: Prints why the member does not come up, if it will not come up by waiting
  ///     (``MemberDiagnosis/failure``).
  /// - Throws: ``RunFailure`` when a slot is empty.
  init(
    _ steps: [Step], stage: Stage.ID, host: HostSpec, holder: String, slots: SlotValues,
    despiteAlarms: Bool = false, keepsStaged: Bool? = nil, failure: HostCommand? = nil
  ) throws(RunFailure) {
    layout = host.layout
    self.stage = stage
    self.slots = slots
    self.keepsStaged = keepsStaged ?? StageKind.of(stage).rules.contains(.replacesPairsInUse)
    add(.holding(file: layout.lockFile, holder: holder))
    let expected = steps.expectations
    if !expected.isEmpty { add(.expect(expected)) }
    for case .awaitHealth(_, _, true, let instance, _) in steps {
      add(.mark(host.metricsEndpoint, instance: instance))
      break
    }
    for (index, step) in steps.enumerated() {
      if case .write(let change) = step {
        pending.append((index, change))
        // The record says that the files after it are Quorate's, so it is in place before any of them is staged.
        if change.file.path == layout.installedRecord { try flush() }
        continue
      }
      try flush()
      switch step {
      case .write: break
      case .makeFolder(let path, let mode, let owner): add(.makeFolder(path: path, mode: mode, owner: owner), index)
      case .setAttributes(let path, let mode, let owner, _, _):
        add(.setAttributes(path: path, mode: mode, owner: owner), index)
      case .resumeStaged(let folder):
        // Kept if a later step discards them.
        add(.resume(stage: folder, keep: steps.contains(.discardStaged(folder: folder))), index)
      case .discardStaged(let folder): add(.discard(stage: folder, onlyIfSeen: true), index)
      case .remove(let path, _, _): add(.remove(path), index)
      case .execute(let command), .run(let command): add(.execute(command), index)
      case .awaitHealth(let endpoint, let seconds, let restarted, let instance, let surely):
        add(
          .await(
            endpoint, seconds: seconds, restarted: restarted, despiteAlarms: despiteAlarms, instance: instance,
            unchangedAfter: surely == true ? nil : 90, failure: failure), index)
      case .awaitTrust(let endpoint, let authorities):
        add(.trusts(endpoint, authorities: authorities, layout: layout, seconds: Self.servedSeconds), index)
      case .awaitServed(let endpoint, let certificate):
        add(.served(endpoint, certificate: certificate, seconds: Self.servedSeconds), index)
      // These do not run on the host: the steps are split here.
      case .etcd, .receive, .runHere: break
      // The steps after it do what it says.
      case .install: break
      }
    }
    try flush()
    if self.keepsStaged { add(.discard(stage: layout.stagingFolder(of: stage), onlyIfSeen: true)) }
  }

  /// Two programs with the same indices: one whose wait for the member ends early, and one that continues with that
  /// wait. Nil if there is no such wait, or it depends on what the program saw before a restart.
  func splittingWait(after seconds: Int) -> (first: StepCompiler, rest: StepCompiler)? {
    for case (let index, .await(let endpoint, let all, false, let alarms, let instance, let unchanged, let failure))
      in operations.enumerated() where all > seconds
    {
      var (first, rest) = (self, self)
      first.operations[index] = .await(
        endpoint, seconds: seconds, restarted: false, despiteAlarms: alarms, instance: instance,
        unchangedAfter: unchanged, failure: failure)
      // The finished operations are replaced by a check of the lock.
      rest.operations.replaceSubrange(..<index, with: repeatElement(operations[0], count: index))
      return (first, rest)
    }
    return nil
  }

  private mutating func add(_ operation: HostOperation, _ step: Int? = nil) {
    operations.append(operation)
    stepOfOperation.append(step)
  }

  /// Puts pending files in place: staged, synced, renamed, in the steps' order. If there are several staging folders, all
  /// files are staged before the first one is renamed.
  private mutating func flush() throws(RunFailure) {
    var folders: [String] = []
    for (_, change) in pending where !folders.contains(stagingFolder(of: change)) {
      folders.append(stagingFolder(of: change))
    }
    for folder in folders {
      add(.stage(folder))
      for (step, change) in pending where stagingFolder(of: change) == folder { try put(change, step) }
    }
    for folder in folders {
      // Programs are never kept staged: no run continues with them.
      let keeps = keepsStaged && folder == layout.stagingFolder(of: stage)
      add(.commit(stage: folder, keep: keeps), pending.last { stagingFolder(of: $0.change) == folder }?.step)
    }
    pending = []
  }

  private func stagingFolder(of change: FileChange) -> String {
    var isProgram = StageKind.of(stage).rules.contains(.bringsPrograms)
    // In other stages, programs come together with the member's own files.
    if case .slot(let name) = change.file.content, slots.isFile(name) { isProgram = true }
    return isProgram ? change.file.path.besideFolder : layout.stagingFolder(of: stage)
  }

  private mutating func put(_ change: FileChange, _ step: Int) throws(RunFailure) {
    let file = change.file
    let content: InputPart
    let count: Int
    switch file.content {
    case .bytes(let bytes): (content, count) = (.bytes(bytes), bytes.count)
    case .slot(let name): (content, count) = try slots.part(slots.holds(file.path) ? file.path : name)
    }
    if case .descriptor = content {
      add(
        .stream(
          index: staged, path: file.path, mode: file.mode, owner: file.owner, content: content, count: count,
          sha256: file.sha256 ?? ""), step)
    } else {
      add(
        .put(index: staged, path: file.path, mode: file.mode, owner: file.owner, content: content, count: count), step)
    }
    staged += 1
  }
}

extension [Step] {
  /// What must still be as the survey saw it; what an earlier stage of the same plan writes is not among it.
  var expectations: [(path: String, seen: ObservedFile)] {
    compactMap(\.expectation).filter { $0.seen.fingerprint != ObservedFile.planned }
  }
}

extension Step {
  /// What must still be as the survey saw it.
  fileprivate var expectation: (path: String, seen: ObservedFile)? {
    switch self {
    case .write(let change): (change.file.path, change.seen)
    // What comes and goes in a folder changes it too.
    case .setAttributes(_, _, _, let seen, _) where seen.kind == .folder: nil
    case .setAttributes(let path, _, _, let seen, _), .remove(let path, let seen, _): (path, seen)
    default: nil
    }
  }

  /// How the step is named in an error: `write /etc/…`.
  public var summary: String {
    switch self {
    case .install(let item): "install \(item.title)"
    case .makeFolder(let path, _, _): "make \(path)"
    case .write(let change): "write \(change.file.path)"
    case .setAttributes(let path, _, _, _, _): "set mode and owner of \(path)"
    case .resumeStaged(let folder): "finish an interrupted replacement from \(folder)"
    case .discardStaged(let folder): "remove \(folder)"
    case .remove(let path, _, _): "remove \(path)"
    case .execute(let command): command.summary
    case .run(let command): "run `\(command.summary)`"
    case .runHere(let command): "run `\(command.summary)` on the operator's machine"
    case .awaitHealth: "wait until the member is healthy"
    case .awaitServed(let endpoint, let certificate): "confirm that \(endpoint) presents \(certificate)"
    case .awaitTrust(let endpoint, let authorities): "confirm that \(endpoint) trusts the CAs in \(authorities)"
    case .etcd(let change): change.summary
    case .receive(let upload): "copy the snapshot to \(upload.path)"
    }
  }
}

/// The values for a plan's slots, during a run.
struct SlotValues: Sendable {
  private var values: [String: InputPart] = [:]
  private var counts: [String: Int] = [:]

  /// Takes another's values over.
  mutating func merge(_ other: SlotValues) {
    values.merge(other.values) { $1 }
    counts.merge(other.counts) { $1 }
  }

  /// Whether a slot is filled.
  func holds(_ name: String) -> Bool { values[name] != nil }

  /// Whether a slot is filled with a large file, which is sent from a descriptor.
  func isFile(_ name: String) -> Bool { if case .descriptor? = values[name] { true } else { false } }

  mutating func set(_ name: String, _ bytes: [UInt8]) {
    values[name] = .bytes(bytes)
    counts[name] = bytes.count
  }

  mutating func set(_ name: String, _ secret: SecretBytes) {
    values[name] = .secret(secret)
    counts[name] = secret.count
  }

  /// Sets a file that is sent from a descriptor, which must stay open meanwhile.
  mutating func set(_ name: String, _ descriptor: Int32, count: Int) {
    values[name] = .descriptor(descriptor)
    counts[name] = count
  }

  /// The CA that this run made, with its key.
  var authority: AuthorityMaterial? {
    guard case .bytes(let certificate)? = values[Slot.authorityCertificate],
      case .secret(let key)? = values[Slot.authorityKey]
    else { return nil }
    return AuthorityMaterial(certificate: certificate, key: key)
  }

  func part(_ name: String) throws(RunFailure) -> (InputPart, Int) {
    guard let value = values[name], let count = counts[name] else {
      throw RunFailure(
        code: "run.slot-empty", what: "\(name) does not exist",
        why: "no earlier stage of this run made it", fix: "make a new plan")
    }
    return (value, count)
  }
}

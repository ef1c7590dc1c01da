/// The survey of one host: all probes joined into one command.
struct Survey: Sendable {
  /// The probes, without duplicates; if two have the same path, the larger limit counts, and the file is secret if
  /// either says so.
  let probes: [Probe]

  private let operations: [HostOperation]
  private let keys: [OperationKeys]

  /// The answers in an operation's reply.
  private enum OperationKeys {
    case files([Probe])
    case folders([String])
    case one(String)
    /// Of each command, those who asked for it.
    case commands([[String]])
    case etcd([String])
    case member([String])
  }

  /// A command that may take longer than this, in seconds, does not share its time limit with others.
  private static let sharedSeconds = 10

  /// Joins probes.
  ///
  /// - Parameters:
  ///   - asked: The probes.
  ///   - versionFolder: The folder on the host that may keep the versions of large programs; nil: they are always asked.
  init(_ asked: [Probe], versionsIn versionFolder: String? = nil) {
    var order: [String] = []
    var byKey: [String: Probe] = [:]
    for probe in asked {
      guard let known = byKey[probe.key] else {
        order.append(probe.key)
        byKey[probe.key] = probe
        continue
      }
      if probe.limit > known.limit || probe.isSecret {
        byKey[probe.key] = (known.isSecret ? known : probe).raising(to: max(probe.limit, known.limit))
      }
    }
    let probes = order.compactMap { byKey[$0] }
    self.probes = probes

    var operations: [HostOperation] = []
    var keys: [OperationKeys] = []
    var files: [Probe] = []
    var folders: [String] = []
    var commands: [(command: HostCommand, ids: [String])] = []
    var plain: [(id: String, host: String, port: UInt16, path: String)] = []
    var etcd: [(id: String, probe: EtcdProbe)] = []
    for probe in probes {
      switch probe {
      case .file, .secretFile: files.append(probe)
      case .folder(let path): folders.append(path)
      case .command(let id, let command):
        if let index = commands.firstIndex(where: { $0.command.isSame(as: command) }) {
          commands[index].ids.append(id)
        } else if command.timeoutSeconds <= Self.sharedSeconds {
          commands.append((command, [id]))
        } else {
          operations.append(.command(command))
          keys.append(.one(id))
        }
      case .http(let id, let host, let port, let path): plain.append((id, host, port, path))
      case .etcd(let id, let probe): etcd.append((id, probe))
      }
    }
    if !folders.isEmpty {
      operations.append(.folders(folders))
      keys.append(.folders(folders))
    }
    if !files.isEmpty {
      let read = files.filter { $0.limit > 0 }
      operations.append(
        .look(
          seen: files.filter { $0.limit <= 0 }.map(\.key), read: read.map(\.key), limit: read.map(\.limit).max() ?? 0))
      keys.append(.files(files))
    }
    while let first = etcd.first?.probe {
      let same = etcd.filter { $0.probe.sharesConnection(with: first) }
      etcd.removeAll { $0.probe.sharesConnection(with: first) }
      if let question = plain.popLast() {
        operations.append(
          .member(same.map(\.probe), host: question.host, port: question.port, path: question.path))
        keys.append(.member(same.map(\.id) + [question.id]))
      } else {
        operations.append(.etcd(same.map(\.probe)))
        keys.append(.etcd(same.map(\.id)))
      }
    }
    for question in plain {
      operations.append(.http(host: question.host, port: question.port, path: question.path))
      keys.append(.one(question.id))
    }
    // Versions come last: by then, a run that takes the locks meanwhile has made the folder that keeps them.
    commands = commands.filter { $0.command.versionFile == nil } + commands.filter { $0.command.versionFile != nil }
    if !commands.isEmpty {
      operations.append(.commands(commands.map(\.command), versionsIn: versionFolder))
      keys.append(.commands(commands.map(\.ids)))
    }
    self.operations = operations
    self.keys = keys
  }

  /// Asks a host. Its files may change each time while they are read: then something there never rests.
  private func look(_ session: HostSession) async throws -> HostAnswer {
    do { return try await session.perform(operations, timeoutSeconds: 120) } catch let error as HostProgramError
      where error.operation == "files"
    {
      throw RunFailure(
        host: session.host.name, code: "host.files", what: "cannot survey \(session.host.name)",
        why: "its files changed each time while they were read (\(error.why))",
        fix: "see what keeps writing in \(session.host.layout.kubernetesFolder), then run the same command again")
    }
  }

  /// Carries out the survey on one host.
  ///
  /// - Parameters:
  ///   - session: The host's connection.
  ///   - toolkit: Reads private keys, of which only the public key's fingerprint is kept.
  ///   - wallClock: Seconds since 1970 on this machine, to compare the host's clock with.
  func observe(
    _ session: HostSession, toolkit: any CertificateToolkit, wallClock: @Sendable () -> Double
  ) async throws -> ObservedHost {
    let before = wallClock()
    var answer = try await look(session)
    let after = wallClock()
    defer { answer.wipe() }
    var observed = ObservedHost(name: session.host.name, hostKeyFingerprint: session.opened.hostKeyFingerprint)
    var byKey: [String: ProbeAnswer] = [:]
    for (keys, reply) in zip(keys, answer.replies) {
      switch (keys, reply) {
      case (.files(let probes), .files(let found)):
        for probe in probes {
          let path = probe.key
          guard let (file, content) = found[path] else {
            byKey[path] = .file(.absent)
            continue
          }
          var seen = file
          // All were read up to the largest limit.
          if let content, file.size <= probe.limit {
            if probe.isSecret {
              observed.keyFingerprints[path] = .some(try? toolkit.publicKeyFingerprint(ofKey: answer.secret(content)))
            } else {
              seen.content = answer.content(content)
            }
          }
          byKey[path] = .file(seen)
        }
      case (.folders(let paths), .folders(let found)):
        for path in paths { byKey[Probe.folder(path: path).key] = .folder(found[path]) }
      case (.commands(let asked), .commands(let answers)):
        for (ids, (status, output)) in zip(asked, answers) {
          for id in ids { byKey[id] = .command(status: status, output: output) }
        }
      case (.one(let key), .command(let status, let output)): byKey[key] = .command(status: status, output: output)
      case (.one(let key), .http(let raw)): byKey[key] = HTTPAnswer.parse(raw)
      case (.etcd(let ids), .etcd(let answers)):
        for (id, (status, body)) in zip(ids, answers) { byKey[id] = .http(status: status, body: body) }
      case (.member(let ids), .member(let answers)): for (id, answer) in zip(ids, answers) { byKey[id] = answer }
      case (.etcd(let ids), .unavailable(let why)): for id in ids { byKey[id] = .unavailable(why) }
      case (.one(let key), .unavailable(let why)): byKey[key] = .unavailable(why)
      default: break
      }
    }
    observed.answers = ProbeAnswers(byKey)
    if let there = observed.answers.askedAt {
      // Where in the round trip that was is unknown, so nothing within it counts.
      observed.clockOffsetSeconds = there < before ? there - before : there > after ? there - after : 0
    }
    return observed
  }
}

extension [Probe] {
  /// The folders that the files are in: a plan makes a folder that is missing before it writes a file there.
  var foldersOfFiles: [Probe] {
    compactMap { probe in
      guard case .file(let path, _) = probe, !path.parentFolder.isEmpty else { return nil }
      return .file(path: path.parentFolder, limit: 0)
    }
  }
}

extension Probe {
  /// The size up to which content is read; 0 for other probes.
  fileprivate var limit: Int {
    switch self {
    case .file(_, let limit), .secretFile(_, let limit): limit
    default: 0
    }
  }

  fileprivate var isSecret: Bool { if case .secretFile = self { true } else { false } }

  fileprivate func raising(to limit: Int) -> Probe {
    switch self {
    case .file(let path, _): .file(path: path, limit: limit)
    case .secretFile(let path, _): .secretFile(path: path, limit: limit)
    default: self
    }
  }
}

extension HostCommand {
  /// Whether it does the same as another one, in the same time.
  fileprivate func isSame(as other: HostCommand) -> Bool {
    arguments == other.arguments && timeoutSeconds == other.timeoutSeconds
  }
}

extension EtcdProbe {
  fileprivate func sharesConnection(with other: EtcdProbe) -> Bool {
    endpoint == other.endpoint && certificate == other.certificate && key == other.key && authority == other.authority
  }
}

/// Finds what the hosts of a cluster may get at their members' turns. No supply is asked, and nothing is changed.
struct ExchangeCandidates {
  let assessment: ClusterAssessment
  /// See ``OperationTraits/looksForNewerPrograms``.
  let looksForNewer: Bool
  /// Whether only hosts whose members join get other programs.
  var isOnlyForJoining = false

  /// - Returns: The exchanges by host name, and a warning about each program that stays because somebody has changed it.
  func find(in input: PlanInput) async throws -> (exchanges: [String: ProgramExchange], changed: [Finding]) {
    guard input.isFounded else { return ([:], []) }
    var exchanges: [String: ProgramExchange] = [:]
    for host in input.hosts where host.unreadableInstalledRecord(.error) == nil {
      guard !isOnlyForJoining || input.joins(host) else { continue }
      var exchange = ProgramExchange(programs: try await programs(of: host, in: input))
      for need in host.service.needs where !need.isMet && host.isHealthy {
        if case .image(let name) = need.kind { exchange.images.append(name) }
      }
      if !exchange.isEmpty { exchanges[host.host.name] = exchange }
    }
    let there = try await FilesOnHost.look(
      at: exchanges.mapValues { FilesOnHost.Question(files: $0.programs.map(\.path), others: []) }, assessment.sessions)
    var changed: [Finding] = []
    for host in input.hosts {
      let name = host.host.name
      for program in exchanges[name]?.programs ?? [] {
        let file = host.observed.installed(host.host.layout)?.files.first { $0.path == program.path }
        if file?.isUnchanged(there[name]?.sums[program.path]) == true { continue }
        exchanges[name]?.programs.removeAll { $0 == program }
        changed.append(
          Finding(
            .warning, code: "install.foreign-file", host: name,
            what: "\(program.path) stays, and is not replaced"
              + (program.version.map { " by \(program.name) \($0)" } ?? ""),
            why: "it was changed since Quorate put it there",
            fix: "install the new version there yourself, or move the file away"))
      }
    }
    return (exchanges.filter { !$0.value.isEmpty }, changed)
  }

  /// The programs that Quorate has installed on a host, and that have another version than the configuration says, or may
  /// have a newer one.
  private func programs(of host: HostInput, in input: PlanInput) async throws(PluginError) -> [ProgramExchange.Program]
  {
    guard let record = host.observed.installed(host.host.layout) else { return [] }
    var programs: [ProgramExchange.Program] = []
    for need in host.service.needs {
      guard case .program(let name) = need.kind, let path = record.path(of: name),
        need.version == nil || need.seen != nil && need.seen != need.version,
        let questions = try await questions(about: name, at: path, on: host)
      else { continue }
      let recorded = record.items.first { $0.name == name }.flatMap { Version($0.version) }
      let program = ProgramExchange.Program(
        name: name, path: path, present: need.seen ?? recorded, version: need.version, questions: questions)
      // If a member does not answer, nobody knows which version wrote its data, and an older etcd may not start with it.
      let keepsData = input.runningVersions[host.host.name] != nil || need.seen?.minorText == need.version?.minorText
      if program.isMember
        ? host.programDecidesVersion && need.version != nil && keepsData : host.isHealthy || input.joins(host)
      {
        programs.append(program)
      }
    }
    return looksForNewer || record.pending != nil || programs.contains { $0.version != nil } ? programs : []
  }

  /// The probes that ask for a program's version; nil: the member runs another program than the one at the path.
  private func questions(
    about program: String, at path: String, on host: HostInput
  ) async throws(PluginError) -> [String]? {
    // The same context as in the survey, so these are the probes that were answered.
    let context = assessment.context(of: host.host, token: nil, phase: .founding)
    let plugins = assessment.settings.plugins
    let probes =
      (try await plugins.serviceManager.probes(for: context)) + (try await plugins.manifestWriter.probes(for: context))
    var questions: [String] = []
    for case .command(let id, let command) in probes {
      if command.arguments == ["sh", "-c", "command -v \(program)"] {
        let found = host.observed.answers.output(id)?.split(whereSeparator: \.isNewline).first.map(String.init)
        guard found == path else { return nil }
      } else if command.arguments == [program, "--version"] || command.arguments == [path, "--version"] {
        questions.append(id)
      } else if command.arguments.count == 2, command.arguments[1] == "--version",
        command.arguments[0].hasSuffix("/\(program)")
      {
        return nil
      }
    }
    return questions
  }
}

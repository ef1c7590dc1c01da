internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateCore

/// What a member verb makes of the configuration: the hosts as they are to be, checked before anything is done.
struct MemberEdit {
  /// The configuration with the hosts as they are to be.
  let loaded: LoadedConfiguration
  var spec: ClusterSpec
  /// The hosts that are no longer in it.
  let otherHosts: [HostSpec]
  /// What becomes of the file.
  let change: ConfigurationChange

  /// Makes the change in memory, and checks it as any configuration is checked.
  ///
  /// - Throws: The exit status, after the reason was printed.
  init(
    _ changes: [HostListEdit.Change], of options: ConfigurationOptions, _ loaded: LoadedConfiguration,
    _ console: Console
  ) throws {
    let problems = ProblemReport(console: console)
    if options.file == ConfigurationFile.standardInput, !changes.isEmpty {
      problems.report(
        Finding(
          .error, code: "config.hosts.not-editable", what: "the configuration was read from standard input",
          why: "the list of hosts is updated in the file when the members change", fix: "name the file: -f cluster.yaml"
        ))
      throw ExitStatus.configuration.code
    }
    let (before, after): ([UInt8], [UInt8])
    switch ConfigurationFile.read(options.file, from: ConfigurationOptions.workingFolder) {
    case .success(let bytes): before = bytes
    case .failure(let failure):
      problems.report(failure.finding)
      throw ExitStatus.configuration.code
    }
    do throws(HostListEdit.Refusal) {
      after = changes.isEmpty ? before : try HostListEdit(before, loaded).text(with: changes)
    } catch {
      problems.report(
        Finding(
          .error, code: "config.hosts.not-editable", position: error.position,
          what: "the hosts in \(options.file) cannot be changed from here", why: error.why,
          fix: "change them by hand, then run quorate apply: it adds and removes the members one at a time"))
      throw ExitStatus.configuration.code
    }
    self.loaded = options.read(after)
    let hosts = loaded.spec?.hosts ?? []
    let new = self.loaded.findings.filter { !loaded.findings.contains($0) }
    let lines = String(decoding: after, as: UTF8.self).split(separator: "\n", omittingEmptySubsequences: false)
    problems.report(
      new.map { Self.explained(Self.placed($0, changes, lines), after: changes, hosts, options.arguments) },
      now: "nothing was changed on any host")
    guard let spec = self.loaded.spec, !self.loaded.findings.contains(where: { $0.severity == .error }) else {
      throw ExitStatus.configuration.code
    }
    let names = Set(spec.hosts.map(\.name))
    guard Self.names(after: changes, hosts) == names else {
      problems.report(
        Finding(
          .error, code: "config.hosts.not-editable", what: "the hosts in \(options.file) cannot be changed from here",
          why: "they are in several places: in `spec` and in an environment",
          fix: "change them by hand, then run quorate apply: it adds and removes the members one at a time"))
      throw ExitStatus.configuration.code
    }
    self.spec = spec
    otherHosts = hosts.filter { old in !spec.hosts.contains { $0.name == old.name } }
    let list = spec.hosts.map(\.name)
    let text = list.joined(separator: ", ")
    change = ConfigurationChange(
      path: options.file, before: before, after: after, sentence: "The hosts in the configuration are now \(text).",
      byHand: "make its hosts \(text)", fields: [("hosts", .strings(list))])
  }

  /// A finding about an entry that is only in the command line. The user's file has no such line: what counts is the option.
  private static func placed(
    _ finding: Finding, _ changes: [HostListEdit.Change], _ lines: [Substring]
  ) -> Finding {
    guard let line = finding.position?.line, lines.indices.contains(line - 1) else { return finding }
    // The file itself was YAML before, and what an entry leaves open is noticed after it.
    let isOfForm = finding.subject == .configuration(.yaml)
    for case let (name, entry)? in changes.map(\.newEntry) where isOfForm || lines[line - 1].hasSuffix("- " + entry) {
      var finding = finding
      finding.position = nil
      finding.what = "in the entry of \(name), with what --entry adds: \(finding.what)"
      return finding
    }
    return finding
  }

  /// A finding about the changed configuration. An even number of members is reported as a fault of the change: the
  /// file itself has nothing to fix, and someone who has lost a host wants to replace it.
  ///
  /// - Parameter arguments: What names the configuration to another command.
  private static func explained(
    _ finding: Finding, after changes: [HostListEdit.Change], _ hosts: [HostSpec], _ arguments: String
  ) -> Finding {
    guard finding.subject == .configuration(.evenHosts), finding.severity == .error else { return finding }
    let count = names(after: changes, hosts).count
    let replace = "quorate member replace\(arguments) OLD NAME=ADDRESS"
    let allow = "set `spec.allowEvenMembers: true`"
    var finding = finding
    finding.what = "the cluster would have an even number of members: \(count)"
    finding.fix =
      count > hosts.count
      ? "if a host is gone, replace it: \(replace); otherwise add two at once, or \(allow)"
      : "replace the host: \(replace); otherwise " + (hosts.count > 3 ? "remove two at once, or " : "") + allow
    return finding
  }

  /// The names that a list of hosts must have in the end.
  private static func names(after changes: [HostListEdit.Change], _ hosts: [HostSpec]) -> Set<String> {
    var names = Set(hosts.map(\.name))
    for change in changes {
      switch change {
      case .add(let name, _): names.insert(name)
      case .remove(let name): names.remove(name)
      case .replace(let old, let name, _):
        names.remove(old)
        names.insert(name)
      }
    }
    return names
  }
}

extension HostListEdit.Change {
  /// The host that it brings, and its entry; nil: none.
  fileprivate var newEntry: (name: String, entry: String)? {
    switch self {
    case .add(let name, let entry): (name, entry)
    case .replace(_, let name, let entry): (name, entry)
    case .remove: nil
    }
  }
}

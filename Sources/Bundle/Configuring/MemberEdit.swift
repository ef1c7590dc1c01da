internal import QuorateConfiguration
internal import QuorateCore

/// What a member verb makes of the configuration: the hosts as they are to be, checked before anything is done.
struct MemberEdit {
  /// The cluster with the hosts as they are to be.
  private(set) var cluster: ManagedCluster
  /// What becomes of the file; nil: nothing.
  private(set) var change: ConfigurationChange?

  /// Makes the change in memory, and checks it as any configuration is checked.
  init(_ changes: [HostListEdit.Change], of old: ManagedCluster) throws(ClusterProblem) {
    cluster = old
    guard !changes.isEmpty else { return }
    guard let reference = old.reference, let loaded = old.loaded, let before = reference.bytes else {
      let isInput = old.reference?.file == ConfigurationFile.standardInput
      throw Self.refusal(
        isInput ? "the configuration was read from standard input" : "the configuration's file cannot be read",
        why: "the list of hosts is updated in the file when the members change", fix: "name the file: -f cluster.yaml")
    }
    let notEditable = "the hosts in \(reference.file) cannot be changed from here"
    let after: [UInt8]
    do { after = try HostListEdit(before, loaded).text(with: changes) } catch {
      throw Self.refusal(notEditable, why: error.why, at: error.position)
    }
    let edited = old.finder.read(reference, after)
    let hosts = old.spec.hosts
    let lines = String(decoding: after, as: UTF8.self).split(separator: "\n", omittingEmptySubsequences: false)
    let new = edited.findings.filter { !loaded.findings.contains($0) }.map {
      Self.explained(Self.placed($0, changes, lines), after: changes, hosts)
    }
    guard let spec = edited.spec, !edited.findings.hasErrors else {
      throw ClusterProblem(
        .unchanged, Diagnostics(findings: new, now: ClusterProblem.nothingChanged), cause: .configuration)
    }
    old.warn(new)
    guard Self.names(after: changes, hosts) == Set(spec.hosts.map(\.name)) else {
      throw Self.refusal(notEditable, why: "they are in several places: in `spec` and in an environment")
    }
    (cluster.spec.hosts, cluster.loaded) = (spec.hosts, edited)
    cluster.leavingHosts += hosts.filter { host in !spec.hosts.contains { $0.name == host.name } }
    change = ConfigurationChange(
      reference: reference, before: before, after: after, subject: .hosts(spec.hosts.map(\.name)))
  }

  private static func refusal(
    _ what: String, why: String, at position: SourcePosition? = nil,
    fix: String = "change them by hand, then run quorate apply: it adds and removes the members one at a time"
  ) -> ClusterProblem {
    ClusterProblem(
      .unchanged,
      [Finding(.error, code: "config.hosts.not-editable", position: position, what: what, why: why, fix: fix)])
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
  private static func explained(
    _ finding: Finding, after changes: [HostListEdit.Change], _ hosts: [HostSpec]
  ) -> Finding {
    guard finding.subject == .configuration(.evenHosts), finding.severity == .error else { return finding }
    let count = names(after: changes, hosts).count
    let replace = "quorate member replace OLD NAME=ADDRESS"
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

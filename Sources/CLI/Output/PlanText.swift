internal import QuorateBundle

/// A plan for a reader: host by host, stage by stage, a line each, with why. Hosts that get the same are shown together.
struct PlanText {
  let plan: Plan
  let console: Console
  let showsDifferences: Bool
  /// Whether every host is shown on its own, even if others get the same.
  var showsEachHost = false

  func lines() -> [String] {
    var lines = [heading, ""]
    for group in groups {
      lines.append(title(of: group))
      guard !group.entries.isEmpty else { continue }
      lines += self.lines(for: group.entries, hosts: group.hosts.count) + [""]
    }
    let own = entries(for: PipelineCommand.operatorName, HostWording(host: nil, isShared: false))
    if !own.isEmpty, !plan.hosts.contains(where: { $0.name == PipelineCommand.operatorName }) {
      lines.append("\(console.styled(PipelineCommand.operatorName, .bold))  this machine")
      lines += self.lines(for: own, hosts: 1) + [""]
    }
    if !plan.stages.isEmpty { lines += (lines.last == "" ? [] : [""]) + stageLines + [""] }
    lines.append(summary)
    return lines
  }

  /// The width of the column with the stages' names. A command of the user's does not widen it.
  var labelWidth: Int { max(10, plan.stages.filter { $0.command == nil }.map(\.id.rawValue.count).max() ?? 0) }

  /// The changes in one place, or in several that get the same.
  private func lines(for entries: [PlanGroup.Entry], hosts count: Int) -> [String] {
    var stage: Stage.ID?
    return entries.flatMap { entry in
      let label = entry.stage == stage ? "" : entry.stage.rawValue
      stage = entry.stage
      let hosts = entry.hosts.count == count ? "" : " (\(entry.hosts.joined(separator: ", ")) only)"
      return entry.lines.enumerated().map { index, line in
        "  \((index == 0 ? label : "").padded(to: labelWidth)) \(line)\(index == 0 ? hosts : "")"
      }
    }
  }

  /// The hosts in the plan's order, each with those that get the same.
  private var groups: [PlanGroup] {
    guard !showsEachHost else { return plan.hosts.map { group(of: $0, HostWording(host: $0, isShared: false)) } }
    var groups: [PlanGroup] = []
    for host in plan.hosts {
      let own = group(of: host, HostWording(host: host, isShared: true))
      var isTaken = false
      for index in groups.indices where !isTaken { isTaken = groups[index].take(own) }
      if !isTaken { groups.append(own) }
    }
    return groups.map { group in
      guard let host = group.hosts.first, group.hosts.count == 1 else { return group }
      return self.group(of: host, HostWording(host: host, isShared: false))
    }
  }

  private func group(of host: HostSpec, _ wording: HostWording) -> PlanGroup {
    let entries = entries(for: host.name, wording)
    return PlanGroup(
      host, entries: entries, right: plan.alreadyRight[host.name]?.count ?? 0,
      leftOut: entries.isEmpty ? plan.leftOut.filter { $0.hosts.contains(host.name) }.map(\.id.rawValue) : [])
  }

  private func entries(for place: String, _ wording: HostWording) -> [PlanGroup.Entry] {
    plan.steps(for: place).flatMap { stage, steps in
      steps.map { PlanGroup.Entry(stage: stage.id, lines: lines(for: $0, stage, wording), hosts: [place]) }
    }
  }

  /// `infra0, infra1  10.0.0.6, 10.0.0.7  (24 files are correct)`
  private func title(of group: PlanGroup) -> String {
    let addresses = group.hosts.map { "\($0.address)" }
    let places = addresses.indices.filter { !addresses[..<$0].contains(addresses[$0]) }.map { addresses[$0] }
    let isBelowRoot = group.hosts.count > 1 && group.hosts.contains { !$0.layout.root.isEmpty }
    let title =
      console.styled(group.hosts.map(\.name).joined(separator: ", "), .bold)
      + "  \(places.joined(separator: ", "))\(isBelowRoot ? ", below each host's root" : "")"
    let right =
      switch group.right {
      case 0: ""
      case 1: "(1 file is correct)"
      default: "(\(group.right) files are correct)"
      }
    guard group.entries.isEmpty else { return right.isEmpty ? title : "\(title)  \(right)" }
    guard group.leftOut.isEmpty else { return "\(title)  left out: \(group.leftOut.joined(separator: ", "))" }
    return "\(title)  no change" + (right.isEmpty ? "" : " \(right)")
  }

  private var heading: String {
    let spec = plan.spec
    let release = spec.kubernetesVersion.flatMap(KubernetesRelease.init)
    let etcd = spec.etcdVersion ?? release?.etcdVersion
    let hosts = spec.hosts.count == 1 ? "1 host" : "\(spec.hosts.count) hosts"
    let kubernetes = spec.kubernetesVersion.map { "\($0)" } ?? "?"
    let version =
      spec.versionSource == .configuration
      ? spec.etcdVersion != nil
        ? ", as the configuration says; Kubernetes \(kubernetes)"
        : ", as in kubeadm \(kubernetes)"
      : "; Kubernetes v\(kubernetes), according to kubeadm on the hosts"
    // The token is decided by the plan that follows.
    let token = plan.onlyInstalls ? "" : "; token \(plan.token)"
    return "\(console.styled(spec.name, .bold)): \(hosts), etcd \(etcd.map { "\($0)" } ?? "?")\(version)\(token)"
  }

  private var stageLines: [String] {
    plan.stages.map { stage in
      let how: String =
        switch stage.rollout {
        case .together where stage.command?.place == .here: "on the operator's machine"
        case .together:
          Set(stage.hosts.map(\.host)) == Set(plan.spec.hosts.map(\.name))
            ? "on all hosts together" : "on " + stage.hosts.map(\.host).joined(separator: ", ")
        case .oneAtATime
        where stage.hosts.allSatisfy({ own in plan.spec.controlPlane.contains { $0.name == own.host } }):
          "one control-plane node at a time, each when the one before is ready"
        case .oneAtATime(let gate) where !gate.disturbs:
          "one host at a time, while the members are a healthy quorum; none is stopped"
        case .oneAtATime: "one member at a time, each while the others are a healthy quorum"
        }
      let after = stage.after.isEmpty ? "" : ", after \(stage.after.map(\.rawValue).joined(separator: " and "))"
      let health = stage.followsHealth ? ", when the members are healthy" : ""
      let plugins = [stage.issuer.map { ", issuer \($0.plugin)" }, stage.transport.map { ", transport \($0.plugin)" }]
      return
        "  \(stage.id.rawValue.padded(to: labelWidth)) \(how)\(after)\(health)\(plugins.compactMap(\.self).joined())"
    }
  }

  /// `Plan: 22 to add, 1 to change, 3 of 3 hosts.`
  var summary: String {
    guard !plan.isEmpty else { return plan.nothingToDoText }
    let counts = PlanCounts(plan)
    let files =
      "\(counts.additions) to add, \(counts.changes) to change, "
      + (counts.removals == 0 ? "" : "\(counts.removals) to remove, ") + "\(counts.certificatesText) to issue, "
    return "Plan: " + (counts.changesFiles ? files : "steps ")
      + "on \(counts.hosts) of \(counts.allHosts) \(counts.allHosts == 1 ? "host" : "hosts")."
      + (plan.leftOut.isEmpty ? "" : "\n" + plan.leftOutText)
  }

  private func lines(for step: Step, _ stage: Stage, _ wording: HostWording) -> [String] {
    let path = wording.path
    switch step {
    case .install(let item):
      let size = item.bytes.map { "\($0.sizeText), " } ?? ""
      return [added(item.title, "\(size)from \(item.origin)")]
    case .makeFolder(let folder, let mode, _): return [added("\(path(folder))/", "mode \(mode.octalText)")]
    case .write(let change):
      var reason = change.reasons.joined(separator: "; ")
      if case .slot(let name) = change.file.content, reason.isEmpty {
        reason = name == Slot.authorityKey ? "the CA's key" : name.hasSuffix(".key") ? "new key" : "issued"
      }
      let file = path(change.file.path)
      let line = change.isAddition ? added(file, reason) : changed(file, reason)
      return [line] + (showsDifferences ? ContentDifference(change).lines.map { "    " + coloured($0) } : [])
    case .setAttributes(let file, _, _, _, let reasons): return [changed(path(file), reasons.joined(separator: "; "))]
    case .resumeStaged(let folder): return [changed(path(folder), "finish a replacement that was interrupted")]
    case .discardStaged(let folder): return [removed(path(folder), "left over from an interrupted run")]
    case .remove(let file, _, let reasons): return [removed(path(file), reasons.joined(separator: "; "))]
    case .execute(let command): return ["> \(wording.summary(command.summary))"]
    case .run(let command): return ["> run `\(command.summary)`"]
    case .runHere(let command):
      return ["> run `\(command.summary)`" + (stage.command == nil ? " on the operator's machine" : "")]
    case .awaitHealth(_, _, let restarted, _, _):
      return ["> wait until the member \(restarted ? "has restarted and " : "")reports healthy"]
    case .awaitServed(let endpoint, let certificate):
      return ["> confirm that \(wording.listener(endpoint)) presents \(path(certificate))"]
    case .awaitTrust(let endpoint, let authorities):
      return ["> confirm that \(wording.listener(endpoint)) trusts the CAs in \(path(authorities))"]
    case .etcd(.putBack(let keys)): return keys.map { added($0.name, "as at revision \($0.revision)") }
    case .etcd(let change): return ["> etcd: \(change.summary)"]
    case .receive(let upload):
      return ["> copy the snapshot (\(Int(upload.bytes).sizeText)) to \(path(upload.path))"]
    }
  }

  private func added(_ path: String, _ reason: String) -> String { line("+", .green, path, reason) }
  private func changed(_ path: String, _ reason: String) -> String { line("~", .yellow, path, reason) }
  private func removed(_ path: String, _ reason: String) -> String { line("-", .red, path, reason) }

  private func line(_ sign: String, _ style: Console.Style, _ path: String, _ reason: String) -> String {
    "\(console.styled(sign, style)) \(path)\(reason.isEmpty ? "" : "  \(console.styled(reason, .faint))")"
  }

  private func coloured(_ line: String) -> String {
    line.hasPrefix("+") ? console.styled(line, .green) : line.hasPrefix("-") ? console.styled(line, .red) : line
  }
}

/// How a step's line names what belongs to its host.
private struct HostWording {
  /// Nil: the operator's machine.
  let host: HostSpec?
  /// Whether the line is for several hosts: what each has of its own is left out.
  let isShared: Bool

  /// A path; for several hosts, without their roots.
  func path(_ path: String) -> String {
    guard isShared, let root = host?.layout.root, path.hasPrefix(root + "/") else { return path }
    return String(path.dropFirst(root.count))
  }

  /// A service manager's command: `start member infra0`, or `start the member`.
  func summary(_ summary: String) -> String {
    guard isShared, let host else { return summary }
    let text = String("\(summary) ".replacing("member \(host.name) ", with: "the member ").dropLast())
    return host.layout.root.isEmpty ? text : text.replacing(host.layout.root + "/", with: "/")
  }

  /// Where a member listens: `10.0.0.6:2379`, or `port 2379`.
  func listener(_ endpoint: NetworkEndpoint) -> String {
    isShared && endpoint.address == host?.address ? "port \(endpoint.port)" : "\(endpoint)"
  }
}

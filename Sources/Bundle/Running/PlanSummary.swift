extension Plan {
  /// The summary of a plan with nothing to do.
  package var nothingToDoText: String {
    goal.nothingToDo(in: spec.name, isPart: !leftOut.isEmpty) + (leftOut.isEmpty ? "" : " " + leftOutText)
  }

  /// `Left out: hardening on infra0, infra1 (--skip hardening).`
  package var leftOutText: String {
    let parts = leftOut.map { "\($0.id.rawValue) on \($0.hosts.joined(separator: ", ")) (\($0.why))" }
    return parts.isEmpty ? "" : "Left out: \(parts.joined(separator: "; "))."
  }

  /// Its findings, with the state that things are in; nil: it is not refused.
  ///
  /// - Parameter changedBefore: What the same run has changed before this plan; nil: nothing.
  package func refusal(changedBefore: String? = nil) -> Diagnostics? {
    let isRight = isEmpty && alreadyRight.values.contains { !$0.isEmpty }
    let now = isRight ? "the files on the hosts are right, and nothing was changed" : ClusterProblem.nothingChanged
    return isRefused ? Diagnostics(findings: findings, now: changedBefore ?? now) : nil
  }
}

/// How much a plan does.
package struct PlanCounts {
  package var additions = 0
  package var changes = 0
  package var removals = 0
  package var certificates = 0
  /// The hosts that have steps. One that the plan knows by two names counts once.
  package var hosts = 0
  /// Those, and the ones that it leaves alone.
  package var allHosts = 0

  /// `55 added, 9 changed, 12 certificates issued.`; removals are mentioned only if there were any.
  var doneText: String {
    guard changesFiles else { return "done on \(hosts == 1 ? "1 host" : "\(hosts) hosts")." }
    return "\(additions) added, \(changes) changed, " + (removals == 0 ? "" : "\(removals) removed, ")
      + "\(certificatesText) issued."
  }

  /// Whether there is anything to count but hosts.
  package var changesFiles: Bool { additions + changes + removals + certificates > 0 }

  /// `1 certificate`, `12 certificates`.
  package var certificatesText: String { certificates == 1 ? "1 certificate" : "\(certificates) certificates" }

  package init(_ plan: Plan) {
    var touched: Set<String> = []
    // Two stages that need the same folder both make sure of it.
    var folders: Set<String> = []
    for stage in plan.stages {
      certificates += stage.certificates.count
      for host in stage.hosts {
        if stage.command?.place != .here { touched.insert(host.host) }
        for step in host.steps {
          switch step {
          case .makeFolder(let path, _, _): additions += folders.insert("\(host.host) \(path)").inserted ? 1 : 0
          case .write(let change): if change.isAddition { additions += 1 } else { changes += 1 }
          case .setAttributes, .resumeStaged: changes += 1
          case .discardStaged, .remove: removals += 1
          case .etcd(.putBack(let keys)): additions += keys.count
          // The steps after it are counted.
          case .install: break
          case .execute, .run, .runHere, .awaitHealth, .awaitServed, .awaitTrust, .etcd, .receive: break
          }
        }
      }
    }
    let nameless = { (host: HostSpec) in
      var host = host
      host.name = ""
      return host
    }
    let known = plan.hosts.filter { touched.contains($0.name) }
    hosts = Set(known.map(nameless)).count + touched.subtracting(known.map(\.name)).count
    allHosts = Set(plan.hosts.map(nameless)).count
  }
}

/// Members that are kubeadm's own, on control-plane nodes. Quorate looks at them and backs them up, and changes nothing on
/// their hosts: the kubelet there is the node's, and the API server knows no other member.
package struct StackedMembers {
  private let hosts: [String]

  /// Finds them among the hosts that were surveyed.
  package init(_ hosts: [HostSpec], _ observed: [String: ObservedHost]) {
    self.hosts = hosts.filter { observed[$0.name]?.hasStackedMember($0) == true }.map(\.name)
  }

  package var isEmpty: Bool { hosts.isEmpty }

  /// Why nothing is changed, host by host.
  package var refusals: [Finding] {
    hosts.map { host in
      Finding(
        .error, code: .hostKubernetesNode, host: host,
        what: "the host is a control-plane node with kubeadm's own (stacked) etcd",
        why:
          "kubeadm manages that member, and the API server there reaches no other; a change by Quorate would cut it off",
        fix: "leave its members, certificates and upgrades to kubeadm; quorate status, quorate health and "
          + "quorate snapshot save work as it is. To move it to hosts of its own: quorate migrate --help")
    }
  }

  /// Replaces what was found on these hosts. Those findings compare them with what Quorate would make, and its advice would do harm.
  func replacing(_ findings: [Finding]) -> [Finding] {
    guard !isEmpty else { return findings }
    return refusals
      + findings.filter { finding in
        if case .etcd = finding.subject { true } else { finding.host.map(hosts.contains) != true }
      }
  }

  /// Refuses a plan that would change a host or who is a member, or stop a member, whichever verb made it.
  func protect(from plan: inout Plan) {
    let isHarmless = plan.stages.allSatisfy { stage in
      !stage.rules.contains(.changesMembers)
        && stage.hosts.flatMap(\.steps).allSatisfy { if case .etcd = $0 { !$0.mayStopMember } else { false } }
    }
    guard !isEmpty, !isHarmless || plan.findings.contains(where: refusals.contains) else { return }
    (plan.stages, plan.findings, plan.alreadyRight) = ([], refusals, [:])
  }
}

extension [Finding] {
  /// Without the advice to reset a node that has a member's data: `kubeadm reset` empties etcd's data folder.
  func sparingData(on hosts: [HostSpec], _ observed: [String: ObservedHost]) -> [Finding] {
    map { finding in
      guard finding.subject == .host(.kubernetesNode), let host = hosts.first(where: { $0.name == finding.host }),
        observed[host.name]?.hasRemains(host.layout) == true
      else { return finding }
      var finding = finding
      finding.fix = "use another host. Do not reset this one: \(host.layout.dataFolder) holds a member's data"
      return finding
    }
  }
}

internal import QuorateContracts
internal import QuorateKubeadm

/// A manifest that a host's kubeadm wrote, with the placeholder instead of the token.
struct KubeadmManifest {
  let text: String
  let member: MemberContext

  /// The manifest with the cluster's token; nil if ``findings`` contains an error.
  ///
  /// The token is a separate value after its flag, and both it and the placeholder are written plain and in one piece.
  /// Nothing else in kubeadm's text depends on it.
  var completed: String? {
    guard let token = member.token, !findings.contains(where: { $0.severity == .error }),
      let place = text.firstRange(of: KubeadmRun.token)
    else { return nil }
    return text[..<place.lowerBound] + token + text[place.upperBound...]
  }

  /// What rules out using it, or is worth knowing.
  var findings: [Finding] {
    if let token = member.token, !Self.isPlain(token) {
      return [
        finding(
          .error, "etcd.token",
          "the cluster's token \(token.debugDescription) has other characters than letters, digits and `-`",
          why: "it cannot be put into a manifest that kubeadm wrote", fix: "choose the manifest writer static-pod")
      ]
    }
    let lost = missingFlags
    guard lost.isEmpty, text.ranges(of: KubeadmRun.token).count == 1 else {
      let names = lost.isEmpty ? "the token once" : lost.map { "--\($0)" }.joined(separator: ", ")
      return [
        finding(
          .error, "kubeadm.other-manifest", "what the host's kubeadm writes does not have \(names)",
          why: "a member started with it would not belong to this cluster",
          fix: "choose the manifest writer static-pod, and report this with the output of kubeadm version")
      ]
    }
    let flags = MemberManifest(text).flags.sorted { $0.key < $1.key }.map {
      EtcdArgument(name: $0.key, value: $0.value)
    }
    if let pair = EtcdFlagFault.spellings(flags).first, EtcdFlagFault.spellings(member.extraArguments).isEmpty {
      return [
        finding(
          .error, pair.fault.kind.rawValue, pair.fault.what,
          why: "\(pair.fault.why), and the host's kubeadm sets one of them itself",
          fix: "use the other name in `extraArgs`, or choose the manifest writer static-pod")
      ]
    }
    guard let image, image != member.image else { return [] }
    return [
      finding(
        .warning, "kubeadm.image",
        "the host's kubeadm starts \(image), and for v\(member.kubernetesVersion) Quorate expects \(member.image)",
        why: "kubeadm's manifest is used as it is",
        fix: "to choose the image yourself, set etcd.imageRepository and etcd.imageTag")
    ]
  }

  /// Flags that kubeadm was told to write but did not.
  private var missingFlags: [String] {
    var told = member
    told.token = KubeadmRun.token
    let flags = MemberManifest(text).flags
    return EtcdFlags.overrides(of: told).filter { flags[$0.name] != $0.value }.map(\.name)
  }

  /// The image that it starts.
  var image: String? { MemberManifest(text).images.first.flatMap { ImageName.isName($0) ? $0 : nil } }

  /// Whether YAML contains the token unchanged, without quotes.
  static func isPlain(_ token: String) -> Bool {
    (1...200).contains(token.utf8.count) && token.isAlphanumeric(or: "-")
  }

  private func finding(
    _ severity: Finding.Severity, _ code: String, _ what: String, why: String, fix: String
  ) -> Finding {
    Finding(severity, code: code, host: member.host.name, what: what, why: why, fix: fix)
  }
}

package import QuorateCore

/// Checks the controls against how etcd runs, and against its files.
package struct SecurityAudit {
  private let members: [(target: DoctorTarget, files: [StoredFile]?, answers: ProbeAnswers?)]

  /// A file or folder, as `stat` describes it.
  struct StoredFile {
    var mode: UInt16
    var owner: Substring
    var path: String
  }

  /// Prints mode, owner and path of the arguments, and of all below the first one.
  private static let listingText =
    #"find "$1" ! -type l -exec stat -c '%a %U:%G %n' {} +; shift; stat -L -c '%a %U:%G %n' -- "$@"; true"#

  package init(of targets: [DoctorTarget], by run: ClusterRun) async {
    let running = targets.filter { $0.process != nil }
    let probes = running.map { target -> (String, [Probe]) in
      let layout = target.host.layout
      let paths =
        [layout.pkiFolder, layout.staticPodManifest, target.dataFolder]
        + Self.pairFlags.compactMap { target.flags[$0] }
      let authorities = Set([target.flags["trusted-ca-file"], layout.pkiFolder + "/ca.crt"].compactMap(\.self))
      return (
        target.host.name,
        [.command(id: "files", HostCommand(["sh", "-c", Self.listingText, "quorate"] + paths, timeoutSeconds: 10))]
          + authorities.map { .file(path: $0, limit: 65_536) }
      )
    }
    let seen = await run.look(Dictionary(uniqueKeysWithValues: probes))
    members = running.map { target in
      // A host that does not answer leaves its files unknown.
      let answers = try? seen.first { $0.host == target.host }?.seen.get().answers
      let files = answers?.output("files")?.split(separator: "\n").compactMap { line -> StoredFile? in
        let parts = line.split(separator: " ", maxSplits: 2)
        guard parts.count == 3, let mode = UInt16(parts[0], radix: 8) else { return nil }
        return StoredFile(mode: mode, owner: parts[1], path: String(parts[2]))
      }
      return (target, files, answers)
    }
  }

  private static let pairFlags = ["cert-file", "key-file", "peer-cert-file", "peer-key-file"]
  private typealias Verdict = (result: SecurityControl.Result, why: String)
  private static let met: Verdict = (.pass, "")

  /// The controls, in the benchmark's order.
  ///
  /// - Parameter usage: What a snapshot says of Secrets, or why there is none.
  package func controls(usage: SnapshotUsage?, orElse why: String) -> [SecurityControl] {
    fileControls + [secrets(usage, why)] + flagControls
  }

  private var flagControls: [SecurityControl] {
    func encrypts(_ number: String, _ title: String, on listener: String, with flags: String...) -> SecurityControl {
      control(number, title) { target, _, _ in
        if let flag = flags.first(where: { (target.flags[$0] ?? "").isEmpty }) {
          return (.fail, "--\(flag) is not set")
        }
        // With a certificate too, etcd serves an http address in plain text.
        let isPlain = target.flags[listener].map { EtcdURL.all(in: $0).contains { !$0.isSecure } } ?? true
        return isPlain ? (.fail, "--\(listener) has an address without TLS") : Self.met
      }
    }
    func sets(_ number: String, _ title: String, _ flag: String, to wanted: Bool) -> SecurityControl {
      control(number, title) { target, _, _ in
        let isOn = target.flags[flag].map { ["", "1", "t", "true"].contains($0.lowercased()) } ?? false
        return isOn == wanted ? Self.met : (.fail, "--\(flag) is \(isOn ? "on" : "off")")
      }
    }
    return [
      encrypts("2.1", "Clients are served with TLS", on: "listen-client-urls", with: "cert-file", "key-file"),
      sets("2.2", "Clients need a certificate", "client-cert-auth", to: true),
      sets("2.3", "No self-signed certificate for clients", "auto-tls", to: false),
      encrypts(
        "2.4", "Members talk to each other with TLS", on: "listen-peer-urls", with: "peer-cert-file", "peer-key-file"),
      sets("2.5", "Members need a certificate", "peer-client-cert-auth", to: true),
      sets("2.6", "No self-signed certificate for members", "peer-auto-tls", to: false),
      control("2.7", "etcd has a CA of its own") { target, _, answers in
        guard let path = target.flags["trusted-ca-file"] else { return (.fail, "--trusted-ca-file is not set") }
        let other = target.host.layout.pkiFolder + "/ca.crt"
        guard let own = answers?.file(path).text else { return (.unknown, "etcd's CA cannot be read") }
        guard let kubernetes = answers?.file(other).text, !kubernetes.trimmed.isEmpty else {
          return (.unknown, "Kubernetes' CA is not on the host: compare the two by hand")
        }
        return own.contains(kubernetes.trimmed) ? (.fail, "it trusts Kubernetes' CA, \(other)") : Self.met
      },
    ]
  }

  private var fileControls: [SecurityControl] {
    func files(
      _ number: String, _ title: String, _ isMeant: @escaping (DoctorTarget, String) -> Bool, mode: UInt16 = 0o7777,
      owner: Substring? = nil, exception: (DoctorTarget, [StoredFile]) -> String? = { _, _ in nil }
    ) -> SecurityControl {
      control(number, title) { target, all, _ in
        guard let all, all.contains(where: { $0.path == target.dataFolder }) else {
          return (.unknown, "its files cannot be read")
        }
        let meant = all.filter { isMeant(target, $0.path) }
        if meant.isEmpty {
          return target.isStaticPod ? (.unknown, "not found in the usual place") : (.exception, "this setup has none")
        }
        let wrong = meant.filter { $0.mode & ~mode != 0 || owner != nil && $0.owner != owner }
        guard let first = wrong.first else { return Self.met }
        if let why = exception(target, wrong) { return (.exception, why) }
        let found = owner == nil ? "has mode \(String(first.mode, radix: 8))" : "belongs to \(first.owner)"
        return (.fail, HostWords.printable("\(first.path) \(found)"))
      }
    }
    let isManifest = { (target: DoctorTarget, path: String) in path == target.host.layout.staticPodManifest }
    let isData = { (target: DoctorTarget, path: String) in path == target.dataFolder }
    func isPair(_ target: DoctorTarget, _ path: String, _ ending: String, _ flag: String) -> Bool {
      path.hasSuffix(ending) || [flag, "peer-" + flag].contains { target.flags[$0] == path }
    }
    return [
      files("1.1.7", "etcd's manifest has mode 600 or stricter", isManifest, mode: 0o600),
      files("1.1.8", "etcd's manifest belongs to root:root", isManifest, owner: "root:root"),
      files("1.1.11", "The data folder has mode 700 or stricter", isData, mode: 0o700),
      files("1.1.12", "The data folder belongs to etcd:etcd", isData, owner: "etcd:etcd") { target, wrong in
        target.isStaticPod && wrong[0].owner == "root:root" ? "a static pod runs etcd as root, as with kubeadm" : nil
      },
      files(
        "1.1.19", "The PKI folder belongs to root:root", { $1.hasPrefix($0.host.layout.pkiFolder) }, owner: "root:root"
      ) {
        target, wrong in
        let own = Self.pairFlags.compactMap { target.flags[$0] }
        return wrong.allSatisfy { own.contains($0.path) }
          ? "etcd does not run as root, and must read its own keys" : nil
      },
      files("1.1.20", "Certificates have mode 644 or stricter", { isPair($0, $1, ".crt", "cert-file") }, mode: 0o644),
      files("1.1.21", "Keys have mode 600 or stricter", { isPair($0, $1, ".key", "key-file") }, mode: 0o600),
    ]
  }

  /// The benchmark looks at a flag of the kube-apiserver. Secrets that were written before it was set stay in plain text.
  private func secrets(_ usage: SnapshotUsage?, _ why: String) -> SecurityControl {
    var control = SecurityControl(
      number: "1.2.27", title: "Secrets are stored encrypted", result: .unknown, details: [why])
    guard let usage else { return control }
    let all = usage.plainSecrets + usage.encryptedSecrets
    if usage.plainSecrets > 0 {
      let first = usage.encryptedSecrets == 0 ? "give the kube-apiserver --encryption-provider-config, then " : ""
      control.result = .fail
      control.details = [
        "\(usage.plainSecrets) of \(all) in plain text; \(first)rewrite them:",
        "kubectl get secrets -A -o json | kubectl replace -f -",
      ]
    } else {
      (control.result, control.details) = all == 0 ? (.unknown, ["there are no Secrets"]) : (.pass, [])
    }
    return control
  }

  private func control(
    _ number: String, _ title: String, _ check: (DoctorTarget, [StoredFile]?, ProbeAnswers?) -> Verdict
  ) -> SecurityControl {
    let unread: Verdict = (.unknown, "etcd's settings cannot be read")
    let verdicts = members.map { target, files, answers in
      (name: target.name, verdict: target.flags.isEmpty ? unread : check(target, files, answers))
    }
    let worst = [SecurityControl.Result.fail, .unknown, .exception, .pass].first { result in
      verdicts.contains { $0.verdict.result == result }
    }
    let byReason = Dictionary(grouping: verdicts.filter { $0.verdict.result != .pass }, by: \.verdict.why)
    return SecurityControl(
      number: number, title: title, result: worst ?? .unknown,
      details: byReason.map { "\($1.map(\.name).joined(separator: ", ")): \($0)" }.sorted())
  }
}

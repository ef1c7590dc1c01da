@testable import QuorateCore

/// A planner's input for tests: three hosts, `a`, `b` and `c`. They are either empty, or have a cluster without any
/// differences.
struct PlannerInputs {
  func host(_ name: String) -> HostSpec {
    let number = ["a": 1, "b": 2, "c": 3][name] ?? 9
    return HostSpec(name: name, address: IPAddress("10.0.0.\(number)") ?? .loopbackV4)
  }

  func seen(_ text: String, mode: UInt16 = 0o600) -> ObservedFile {
    ObservedFile(kind: .regular, mode: mode, size: text.utf8.count, fingerprint: text, content: Array(text.utf8))
  }

  func input(isFounded: Bool = false) -> PlanInput {
    let hosts = ["a", "b", "c"].map(host)
    let spec = ClusterSpec(
      name: "prod", kubernetesVersion: Version(1, 20, 2), hosts: hosts, transport: PluginChoice("t"),
      issuer: PluginChoice("i"), serviceManager: PluginChoice("s"), manifestWriter: PluginChoice("m"))
    var records: [String: MemberRecord] = [:]
    if isFounded {
      for host in hosts {
        records[host.name] = MemberRecord(
          cluster: "prod", member: host.name, token: "t0", clusterID: "1", memberID: "2", serviceManager: "s")
      }
    }
    return PlanInput(
      spec: spec, identity: ClusterIdentity(spec: spec, records: records, newToken: "t0"),
      authority: isFounded ? .existing(certificate: Array("ca".utf8), key: .host("a", path: "/ca.key")) : .new,
      hosts: hosts.map { hostInput($0, isFounded: isFounded, record: records[$0.name]) }, findings: [],
      now: Instant(secondsSinceEpoch: 0), acceptsDowntime: false)
  }

  private func hostInput(_ host: HostSpec, isFounded: Bool, record: MemberRecord?) -> HostInput {
    let layout = host.layout
    func manifests(_ phase: String) -> ManifestReply {
      ManifestReply(
        configuration: [DesiredFile(path: layout.kubeadmConfiguration, mode: 0o600, text: "\(phase) configuration")],
        manifest: [DesiredFile(path: layout.staticPodManifest, mode: 0o600, text: "\(phase) manifest")])
    }
    var answers = ProbeAnswers()
    if isFounded {
      answers.byKey[layout.kubeadmConfiguration] = .file(seen("existing configuration"))
      answers.byKey[layout.staticPodManifest] = .file(seen("existing manifest"))
      answers.byKey["/unit"] = .file(seen("unit", mode: 0o644))
      answers.byKey[layout.authorityCertificate] = .file(seen("ca", mode: 0o644))
      answers.byKey[layout.authorityKey] = .file(seen("key"))
      if let record { answers.byKey[layout.memberRecord] = .file(seen(String(decoding: record.json, as: UTF8.self))) }
    }
    return HostInput(
      host: host, observed: ObservedHost(name: host.name, answers: answers),
      service: ServiceReply(
        files: [DesiredFile(path: "/unit", mode: 0o644, text: "unit")], activation: [HostCommand(["reload"])]),
      founding: manifests("new"), existing: manifests("existing"),
      pairs: CertificateRole.allCases.map { role in
        PairState(
          role: role,
          profile: CertificateProfile(commonName: host.name, isServer: true, isClient: true, keyAlgorithm: .ecdsaP256),
          renewal: isFounded ? [] : ["missing"], attributes: [:])
      },
      isHealthy: isFounded)
  }
}

extension ProbeAnswers {
  /// Lets a host's data folder contain a member's data.
  mutating func holdData(_ layout: HostLayout) {
    byKey[layout.dataFolder + "/member/"] = .folder(["snap", "wal"])
    byKey[layout.walFolder + "/"] = .folder(["0000000000000000-0000000000000000.wal"])
  }
}

extension DesiredFile {
  /// Its content, if the plan has it.
  var givenBytes: [UInt8]? { if case .bytes(let bytes) = content { bytes } else { nil } }
}

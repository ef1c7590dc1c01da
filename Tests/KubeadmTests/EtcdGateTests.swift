import QuorateTesting
import Testing

@testable import QuorateKubeadm

/// Feature gates, and flags that have two names. What is refused here is what etcd 3.6.14 and 3.7.1 refuse.
@Suite struct EtcdGateTests {
  private let etcd = Version(3, 6, 14)

  private func arguments(_ values: KeyValuePairs<String, String>) -> [EtcdArgument] {
    values.map { EtcdArgument(name: $0.key, value: $0.value) }
  }

  private func member(_ values: KeyValuePairs<String, String>) throws -> MemberContext {
    var member = try #require(MemberFixture.member())
    (member.kubernetesVersion, member.etcdVersion, member.extraArguments) = (Version(1, 34, 3), etcd, arguments(values))
    return member
  }

  /// The flags of a member that say something about the check at its start, or about watchers.
  private func flags(_ values: KeyValuePairs<String, String>) throws -> [String] {
    let release = try #require(KubernetesRelease(Version(1, 34, 3)))
    return EtcdFlags(of: try member(values), release: release, etcd: etcd).commandLine.filter {
      $0.contains("gates") || $0.contains("corrupt") || $0.contains("watch")
    }
  }

  private func fault(_ name: String, _ value: String, _ etcd: Version?) -> EtcdFlagFault? {
    EtcdFlagFault.of(EtcdArgument(name: name, value: value), for: etcd)
  }

  @Test func `The user's old name of a flag replaces the default`() throws {
    #expect(
      try flags(["experimental-initial-corrupt-check": "false", "experimental-watch-progress-notify-interval": "9s"])
        == ["--experimental-initial-corrupt-check=false", "--experimental-watch-progress-notify-interval=9s"])
    #expect(
      try flags(["experimental-initial-corrupt-check": "true", "feature-gates": "CompactHashCheck=true"])
        .contains("--feature-gates=CompactHashCheck=true"))
  }

  @Test func `The user's gates are merged with the default, for kubeadm too`() throws {
    let merged = "InitialCorruptCheck=true,CompactHashCheck=true"
    #expect(try flags(["feature-gates": "CompactHashCheck=true"]).first == "--feature-gates=" + merged)
    #expect(
      try flags(["feature-gates": "InitialCorruptCheck=false"]).first == "--feature-gates=InitialCorruptCheck=false")
    let told = EtcdFlags.overrides(of: try member(["feature-gates": "CompactHashCheck=true"]))
    #expect(told.contains(EtcdArgument(name: "feature-gates", value: merged)))
  }

  @Test func `A setting under its old and its new name is refused beforehand`() {
    let rows = EtcdFlagTable.flags.filter { $0.name.hasPrefix("experimental-") && $0.isKnown(to: etcd) }
    #expect(!rows.isEmpty)
    for row in rows {
      let old = EtcdArgument(name: row.name, value: "true")
      let isGate = EtcdGates.since[old.setting] != nil
      #expect(isGate || EtcdFlagTable.knows(old.setting, etcd), "\(row.name)")
      let new = EtcdArgument(name: isGate ? "feature-gates" : old.setting, value: old.setting + "=true")
      #expect(EtcdFlagFault.ofPairs(in: [old, new]).first?.flags == [old.name, new.name])
    }
  }

  @Test func `A gate is checked against the version`() {
    #expect(fault("feature-gates", "CompactHashCheck=true, AllBeta=false", etcd) == nil)
    #expect(fault("feature-gates", "NoSuchGate=true", etcd)?.isCertain == true)
    #expect(fault("feature-gates", "NoSuchGate=true", nil)?.isCertain == true)
    #expect(fault("feature-gates", "NoSuchGate=true", Version(3, 8, 0))?.isCertain == false)
    #expect(fault("feature-gates", "CompactHashChek=true", etcd)?.fix == "did you mean `CompactHashCheck`?")
    #expect(fault("feature-gates", "PriorityRequest=true", etcd)?.fix == "remove it, or use etcd 3.7 or later")
    #expect(fault("feature-gates", "PriorityRequest=true,FastLeaseKeepAlive=false", Version(3, 7, 1)) == nil)
  }

  @Test func `Advice about a gate keeps the user's value and the other gates`() {
    let old = EtcdArgument(name: "experimental-initial-corrupt-check", value: "false")
    #expect(
      EtcdFlagFault.of(old, for: Version(3, 7, 1))?.fix == "write `feature-gates: InitialCorruptCheck=false` instead")
    #expect(
      EtcdFlagFault.of(old, for: Version(3, 7, 1), besides: arguments(["feature-gates": "AllBeta=true"]))?.fix
        == "remove it, and add `InitialCorruptCheck=false` to `feature-gates`")
    #expect(
      fault("feature-gates", "CompactHashCheck=true", Version(3, 5, 30))?.fix
        == "write `experimental-compact-hash-check-enabled: true` instead")
  }

  @Test func `Values that etcd parses and then refuses are not valid`() {
    #expect(fault("compact-hash-check-time", "0s", etcd)?.kind == .value)
    #expect(fault("experimental-compact-hash-check-time", "-1m", Version(3, 5, 16))?.kind == .value)
    #expect(fault("compact-hash-check-time", "1m", etcd) == nil)
    #expect(fault("discovery-fallback", "proxy", etcd)?.kind == .value)
    #expect(fault("discovery-fallback", "proxy", Version(3, 5, 16)) == nil)
    #expect(
      EtcdFlagFault.ofPairs(in: arguments(["tls-min-version": "TLS1.3", "tls-max-version": "TLS1.2"])).count == 1)
    #expect(EtcdFlagFault.ofPairs(in: arguments(["tls-min-version": "TLS1.3", "cipher-suites": "x"])).count == 1)
    #expect(EtcdFlagFault.ofPairs(in: arguments(["tls-min-version": "TLS1.3", "tls-max-version": "TLS1.3"])).isEmpty)
  }
}

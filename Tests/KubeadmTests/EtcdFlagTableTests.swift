import Foundation
import QuorateTesting
import Testing

@testable import QuorateKubeadm

/// Compares the table of etcd's flags with the etcd programs on this machine: `etcd FLAG=VALUE --version` reads its
/// flags first and starts nothing.
@Suite struct EtcdFlagTableTests {
  /// Debian's own, a newer one if `QUORATE_NEWER_ETCD` names its folder, one in each folder inside
  /// `QUORATE_OTHER_ETCD`, and those of `QUORATE_ETCD_RELEASES`.
  static let programs: [String] = {
    let environment = ProcessInfo.processInfo.environment
    let others = environment["QUORATE_OTHER_ETCD"].map { folder in
      ((try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []).sorted().map { "\(folder)/\($0)" }
    }
    let named = ["QUORATE_NEWER_ETCD", "QUORATE_ETCD_RELEASES"].flatMap {
      (environment[$0] ?? "").split(separator: ":").map(String.init)
    }
    let folders = ["/usr/bin"] + named + (others ?? [])
    return folders.map { $0 + "/etcd" }.filter(FileManager.default.isExecutableFile)
  }()

  private static func run(_ program: String, _ arguments: [String]) async -> (status: Int, output: String) {
    let result = await LocalProgram.run([program] + arguments)
    return (Int(result.status), result.text + result.errorText)
  }

  private static func version(of program: String) async throws -> Version {
    let line = await run(program, ["--version"]).output.split(separator: "\n").first ?? ""
    return try #require(Version(String(line.drop { !$0.isNumber })))
  }

  /// A value that etcd accepts for a flag.
  private static func goodValue(_ flag: EtcdFlag) -> String {
    switch flag.value {
    case .text, .ignored: "x"
    case .boolean: "true"
    case .integer, .unsigned, .unsigned32: "7"
    case .duration, .interval, .retention: "5s"
    case .urls, .origins: "http://127.0.0.1:1"
    case .gates: "InitialCorruptCheck=true"
    case .word(let words): words.last ?? ""
    }
  }

  @Test(arguments: programs)
  func `etcd knows exactly the flags that the table lists for it`(_ program: String) async throws {
    let etcd = try await Self.version(of: program)
    var known: [String] = []
    for (name, rows) in EtcdFlagTable.byName where name != "version" && name != "config-file" {
      let row = rows.first { $0.isKnown(to: etcd) }
      let argument = "--\(name)=\(Self.goodValue(row ?? rows[0]))"
      if row != nil {
        known.append(argument)
      } else {
        let answer = await Self.run(program, [argument, "--version"])
        #expect(answer.status != 0 && answer.output.contains("not defined"), "\(name): \(answer.output.prefix(200))")
      }
    }
    let answer = await Self.run(program, known + ["--version"])
    #expect(answer.status == 0, "\(answer.output.prefix(200))")
  }

  @Test(arguments: programs) func `Every flag in etcd's help is in the table`(_ program: String) async throws {
    let etcd = try await Self.version(of: program)
    let help = await Self.run(program, ["--help"]).output
    let names = help.split(separator: "\n").compactMap { line -> String? in
      let text = line.drop { $0 == " " }
      guard text.hasPrefix("--"), line.hasPrefix("  ") else { return nil }
      return String(text.dropFirst(2).prefix { $0.isLetter || $0.isNumber || $0 == "-" })
    }
    #expect(names.count > 60)
    for name in names { #expect(EtcdFlagTable.knows(name, etcd), "\(name)") }
  }

  @Test(arguments: programs) func `A value is refused here if etcd refuses it`(_ program: String) async throws {
    let etcd = try await Self.version(of: program)
    let values = [
      "8GB", "8589934592", "-1", "0x10", "1_000", "09", "+5", "", "true", "yes", "T", "5s", "5", "1.5h3m", "2d", ".5s",
      "99999999999999999999", "3000000000", "*", "https://a:443", "https://a",
    ]
    // One flag of each type is enough.
    for name in [
      "quota-backend-bytes", "max-txn-ops", "max-concurrent-streams", "pre-vote", "grpc-keepalive-timeout", "cors",
      "name",
    ] {
      guard EtcdFlagTable.knows(name, etcd) else { continue }
      let isTaken = { EtcdFlagFault.of(EtcdArgument(name: name, value: $0), for: etcd) == nil }
      let taken = values.filter(isTaken).map { "--\(name)=\($0)" }
      let answer = await Self.run(program, taken + ["--version"])
      #expect(answer.status == 0 && !taken.isEmpty, "\(name): \(answer.output.prefix(200))")
      for value in values where !isTaken(value) {
        #expect(await Self.run(program, ["--\(name)=\(value)", "--version"]).status != 0, "\(name)=\(value)")
      }
    }
  }

  @Test func `Every row can be read, and no version has a flag twice`() {
    #expect(EtcdFlagTable.flags.count == EtcdFlagTable.rows.split(separator: "\n").count)
    for rows in EtcdFlagTable.byName.values where rows.count > 1 {
      #expect(Set(rows.flatMap(\.since.keys)).count == rows.map(\.since.count).reduce(0, +), "\(rows[0].name)")
    }
  }

  private func fault(_ name: String, _ value: String, _ etcd: Version?) -> EtcdFlagFault? {
    EtcdFlagFault.of(EtcdArgument(name: name, value: value), for: etcd)
  }

  @Test func `For a misspelt flag, the right name is suggested`() {
    let old = Version(3, 4, 13)
    #expect(fault("quota-backend-byte", "1", old)?.fix == "did you mean `quota-backend-bytes`?")
    #expect(fault("quota-backend-byte", "1", nil)?.what == "etcd does not know the flag `quota-backend-byte`")
    #expect(fault("max-concurrent-streams", "5", old)?.why.contains("3.4.20") == true)
    #expect(fault("max-concurrent-streams", "5", Version(3, 4, 20)) == nil)
    #expect(fault("compaction-batch-limit", "5", old)?.fix.contains("`experimental-compaction-batch-limit`") == true)
  }

  @Test func `For a number with a unit, the number that etcd accepts is suggested`() {
    let etcd = Version(3, 5, 16)
    for (name, value, meant) in [
      ("quota-backend-bytes", "8GB", "8589934592"), ("quota-backend-bytes", "8 GiB", "8589934592"),
      ("quota-backend-bytes", "1.5G", "1610612736"), ("quota-backend-bytes", "8,589,934,592", "8589934592"),
      ("max-request-bytes", "512k", "524288"), ("heartbeat-interval", "100ms", "100"),
      ("election-timeout", "5s", "5000"),
      ("auth-token-ttl", "5m", "300"), ("pre-vote", "yes", "true"), ("grpc-keepalive-timeout", "20", "20s"),
      ("grpc-keepalive-interval", "1d", "24h"), ("log-level", "DEBUG", "debug"), ("log-level", "warning", "warn"),
      ("tls-min-version", "1.3", "TLS1.3"),
    ] {
      #expect(fault(name, value, etcd)?.fix == "write `\(meant)`", "\(name): \(value)")
      #expect(fault(name, meant, etcd) == nil)
    }
    #expect(fault("quota-backend-bytes", "plenty", etcd)?.fix == "correct the value")
  }

  @Test func `For a removed flag, its replacement is suggested`() {
    #expect(
      fault("experimental-compaction-batch-limit", "9", Version(3, 7, 0))?.fix
        == "write `compaction-batch-limit` instead")
    #expect(
      fault("experimental-compact-hash-check-enabled", "true", Version(3, 7, 0))?.fix
        == "write `feature-gates: CompactHashCheck=true` instead")
    #expect(fault("enable-v2", "true", Version(3, 6, 5))?.fix == "remove it")
    #expect(fault("experimental-backend-bbolt-freelist-type", "map", Version(3, 5, 0)) != nil)
    #expect(fault("next-cluster-version-compatible", "true", Version(3, 5, 0)) != nil)
    #expect(fault("discovery-proxy", "x", Version(3, 7, 0)) != nil)
    #expect(fault("discovery-fallback", "exit", Version(3, 7, 0)) == nil)
  }

  @Test func `A flag of an unknown etcd version gets a warning and is not refused`() {
    #expect(fault("enable-v2", "true", Version(3, 8, 0))?.isCertain == false)
    #expect(fault("quota-backend-bytes", "8GB", Version(3, 9, 1))?.isCertain == false)
    #expect(fault("entirely-new-thing", "1", Version(3, 7, 90))?.isCertain == false)
    #expect(fault("entirely-new-thing", "1", Version(3, 7, 0))?.isCertain == true)
    #expect(fault("snapshot-count", "1", Version(3, 8, 0)) == nil)
  }

  @Test func `An election timeout below five heartbeats is refused, as etcd does`() {
    func faults(_ values: [(String, String)]) -> Int {
      EtcdFlagFault.ofPairs(in: values.map { EtcdArgument(name: $0.0, value: $0.1) }).count
    }
    #expect(faults([("heartbeat-interval", "500")]) == 1)
    #expect(faults([("heartbeat-interval", "200")]) == 0)
    #expect(faults([("heartbeat-interval", "500"), ("election-timeout", "5000")]) == 0)
    #expect(faults([("heartbeat-interval", "0")]) == 1)
    #expect(faults([("election-timeout", "300")]) == 1)
    #expect(faults([("election-timeout", "60000")]) == 1)
    #expect(faults([("snapshot-count", "1")]) == 0)
  }

  @Test func `Persisting lease checkpoints is refused if none are sent, in either spelling`() {
    func faults(_ values: [(String, String)]) -> [String] {
      EtcdFlagFault.ofPairs(in: values.map { EtcdArgument(name: $0.0, value: $0.1) }).flatMap(\.flags)
    }
    let flag = "experimental-enable-lease-checkpoint"
    #expect(faults([(flag + "-persist", "true")]) == [flag + "-persist"])
    #expect(faults([(flag + "-persist", "true"), (flag, "1")]) == [])
    #expect(faults([("feature-gates", "InitialCorruptCheck=true,LeaseCheckpointPersist=true")]) == ["feature-gates"])
    #expect(faults([("feature-gates", "LeaseCheckpoint=true,LeaseCheckpointPersist=true")]) == [])
  }

  @Test func `The suggested replacement also works with the etcd that is still running`() {
    let argument = EtcdArgument(name: "experimental-backend-bbolt-freelist-type", value: "map")
    #expect(EtcdFlagFault.of(argument, for: Version(3, 5, 16))?.fix.contains("`backend-bbolt-freelist-type`") == true)
    #expect(EtcdFlagFault.of(argument, for: Version(3, 5, 16), running: Version(3, 4, 23))?.fix == "remove it")
  }

  @Test(arguments: KubernetesRelease.knownMinors)
  func `etcd accepts every flag that kubeadm and Quorate give it`(_ minor: Int) throws {
    let member = try #require(MemberFixture.member())
    let release = try #require(KubernetesRelease(Version(1, minor)))
    for argument in EtcdFlags(of: member, release: release, etcd: release.etcdVersion).arguments {
      #expect(EtcdFlagFault.of(argument, for: release.etcdVersion) == nil, "\(argument)")
    }
  }
}

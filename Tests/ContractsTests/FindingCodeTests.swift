import Foundation
import QuorateContracts
import Testing

@Suite struct FindingCodeTests {
  /// Codes as saved plans and plugins spell them.
  private static let released: [Finding.Subject: String] = [
    .connection(.unreachable): "transport.unreachable transport.timed-out",
    .connection(.cancelled): "transport.cancelled",
    .cluster(.split): "cluster.split",
    .cluster(.leftBehind): "cluster.left-behind",
    .cluster(.halfFounded): "cluster.half-founded",
    .host(.otherOwner): "host.other-cluster host.other-member host.other-cluster-id",
    .host(.otherPrograms): "host.other-etcd host.other-static-pods host.other-daemon",
    .host(.kubernetesNode): "host.kubernetes-node",
    .host(.rights): "host.not-root host.not-owner host.not-admin",
    .host(.clock): "host.clock",
    .host(.lacks): "host.no-kubelet host.no-runtime host.no-etcd host.no-image host.swap",
    .host(.room): "host.disk host.disk-readonly",
    .host(.unmounted): "host.unmounted",
    .host(.peerPort): "host.peer-port",
    .host(.unexpected): "host.expect",
    .host(.changed): "host.changed",
    .host(.lostLock): "host.holding",
    .host(.notPrepared): "host.makefolder host.stage host.put host.stream",
    .host(.awaiting): "host.await",
    .host(.notServed): "host.served",
    .host(.rejectedImages): "host.import",
    .host(.takenOver): "host.taken-over",
    .host(.spared): "operator.not-begun",
    .foreignData: "data.foreign data.foreign-wal",
    .member(.otherServiceManager): "member.other-service-manager",
    .member(.failing): "member.failing",
    .member(.otherArguments): "member.other-arguments",
    .member(.notRunning): "member.not-running",
    .member(.refused): "member.refused",
    .member(.paused): "member.paused",
    .member(.lostData): "member.data-lost member.data-unreadable member.other-data member.removed",
    .member(.other): "member.unsupervised",
    .authority(.foreign): "ca.foreign",
    .authority(.keyAstray): "ca.key-astray",
    .authority(.rotating): "ca.rotation",
    .authority(.expired): "ca.expired",
    .authority(.unreadable): "ca.unreadable",
    .misplacedAuthority: "rotation.misplaced",
    .etcd(.version): "etcd.program etcd.version etcd.faulty-release",
    .etcd(.split): "etcd.cluster-split",
    .etcd(.listsDiffer): "etcd.lists-differ",
    .etcd(.peerAddress): "etcd.member-peer-url",
    .etcd(.alarm): "etcd.alarm",
    .etcd(.denied): "etcd.denied",
    .etcd(.notConfigured): "etcd.member-not-configured",
    .etcd(.missing): "etcd.member-missing",
    .etcd(.notServing): "etcd.member-unreachable etcd.member-unhealthy etcd.member-silent",
    .etcd(.noQuorum): "etcd.quorum-lost etcd.no-leader etcd.leaders-differ",
    .etcd(.membersUnknown): "etcd.members-unknown",
    .etcd(.noSnapshot): "etcd.snapshot-failed",
    .downtime: "members.downtime",
    .gate: "gate.closed",
    .lock: "run.locked",
    .pendingCertificate: "issuer.pending",
    .snapshot(.program): "snapshot.command",
    .snapshot(.memberStopped): "snapshot.member-stopped",
    .snapshot(.locked): "snapshot.locked",
    .snapshot(.storeSilent): "snapshot.unreachable",
    .snapshot(.nameTaken): "snapshot.exists",
    .snapshot(.useless): "snapshot.damaged snapshot.not-proven snapshot.other",
    .snapshot(.encrypted): "snapshot.encrypted",
    .snapshot(.localFile): "snapshot.file",
    .snapshot(.denied): "snapshot.denied",
    .configuration(.evenHosts): "config.hosts.even",
    .configuration(.unknownPlugin): "config.unknown-plugin",
    .openChange: "control-plane.open",
    .stacked: "adopt.stacked",
    .connection(.lost): "transport.connection-lost",
    .cluster(.other): "cluster.not-founded",
    .host(.other): "host.port-taken",
    .hosts: "hosts.same-machine",
    .kubernetes: "kubernetes.derived",
    .authority(.other): "ca.key-missing ca.expired-soon",
    .etcd(.flag): "etcd.flag-value",
    .etcd(.other): "etcd.versions-differ",
    .upgrade: "upgrade.going-back",
    .restore: "restore.unfinished",
    .alarmCause: "alarm.any",
    .snapshot(.other): "snapshot.other-cluster snapshot.busy",
    .configuration(.yaml): "config.yaml.syntax",
    .configuration(.other): "config.changed config.unknown-key",
    .plugin: "plugin.any",
    .controlPlane: "control-plane.differs",
    .usage: "usage.any",
    .other: "host data.two-places gate.blind run.internal members.voter-down adopt.listener",
  ]

  @Test func `No code is renamed, and none changes its subject`() {
    for (subject, codes) in Self.released {
      for code in codes.split(separator: " ") { #expect(Finding.Subject(code: String(code)) == subject, "\(code)") }
    }
    for code in FindingCode.allCases {
      #expect(Self.released[code.subject]?.split(separator: " ").contains(code.rawValue[...]) == true, "\(code)")
    }
  }

  @Test func `A code that has a constant is spelled nowhere else`() throws {
    let sources = URL(filePath: #filePath).appending(path: "../../../Sources").standardized
    // Templates are plugins from outside, which cannot see the constants.
    let exempt = ["Contracts/Values/FindingCode.swift", "PluginSystem/Templates/"]
    let files = try FileManager.default.subpathsOfDirectory(atPath: sources.path).filter { path in
      path.hasSuffix(".swift") && !exempt.contains(where: path.hasPrefix)
    }
    try #require(files.count > 400)
    for file in files {
      let bytes = try Data(contentsOf: sources.appending(path: file))
      let texts = bytes.split(separator: UInt8(ascii: "\"")).lazy.filter { $0.count < 40 }
      let spelled = texts.compactMap { FindingCode(rawValue: String(decoding: $0, as: UTF8.self)) }
      #expect(Array(spelled) == [], "\(file)")
    }
  }
}

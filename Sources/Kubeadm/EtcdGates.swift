/// The value of `--feature-gates` (since etcd 3.6): comma-separated `Name=true`.
///
/// Source: `etcd --help` of 3.6.14 and 3.7.1, which lists the gates and the flag that each one replaces.
struct EtcdGates: Sendable, Hashable {
  /// The flag's name.
  static let flag = "feature-gates"

  /// Every gate, with the first minor version of etcd 3 that has it.
  static let since = [
    "AllAlpha": 6, "AllBeta": 6, "CompactHashCheck": 6, "InitialCorruptCheck": 6, "LeaseCheckpoint": 6,
    "LeaseCheckpointPersist": 6, "SetMemberLocalAddr": 6, "StopGRPCServiceOnDefrag": 6,
    "TxnModeWriteWithSharedBuffer": 6, "FastLeaseKeepAlive": 7, "PriorityRequest": 7,
  ]

  /// The gates that replace a flag, by that flag's name.
  static let replacing = [
    "experimental-compact-hash-check-enabled": "CompactHashCheck",
    "experimental-enable-lease-checkpoint": "LeaseCheckpoint",
    "experimental-enable-lease-checkpoint-persist": "LeaseCheckpointPersist",
    "experimental-initial-corrupt-check": "InitialCorruptCheck",
    "experimental-stop-grpc-service-on-defrag": "StopGRPCServiceOnDefrag",
    "experimental-txn-mode-write-with-shared-buffer": "TxnModeWriteWithSharedBuffer",
  ]

  /// Each gate with its value, in written order.
  let settings: [EtcdArgument]

  init(_ text: String) {
    settings = text.split(separator: ",").map { gate in
      let name = gate.prefix { $0 != "=" }
      return EtcdArgument(name: name.withoutBlanks, value: gate.dropFirst(name.count + 1).withoutBlanks)
    }
  }

  /// The gates among a member's arguments. If the flag occurs twice, the last one counts.
  init(in arguments: [EtcdArgument]) { self.init(arguments.last { $0.name == Self.flag }?.value ?? "") }

  /// A gate's value; nil: it is not set.
  subscript(name: String) -> String? { settings.last { $0.name == name }?.value }

  /// The old flag of a gate; nil: it never was one.
  static func flag(replacedBy gate: String) -> String? { replacing.first { $0.value == gate }?.key }
}

extension Substring {
  /// Without leading and trailing spaces, which etcd ignores.
  fileprivate var withoutBlanks: String { split(separator: " ").joined(separator: " ") }
}

/// Why a member would not start with an argument: its etcd does not know the flag, or does not accept the value.
package struct EtcdFlagFault: Sendable, Hashable {
  /// The flag's name, or its value. The raw value is the finding's code.
  package enum Kind: String, Sendable {
    case name = "etcd.flag-unknown"
    case value = "etcd.flag-value"
  }

  /// Whether this is certain. It is not for versions of etcd that this program does not know.
  package var isCertain: Bool
  /// What is at fault.
  package var kind: Kind
  /// What is wrong.
  package var what: String
  /// Why.
  package var why: String
  /// What to write instead.
  package var fix: String

  /// Looks at one argument.
  ///
  /// - Parameters:
  ///   - argument: The argument.
  ///   - etcd: The version that is going to start with it; nil: it is not known yet, and a value is fine if any
  ///     version accepts it.
  ///   - running: The version that runs until then. What is proposed must work with it too.
  /// - Returns: The fault; nil if there is none.
  package static func of(
    _ argument: EtcdArgument, for etcd: Version?, running: Version? = nil
  ) -> EtcdFlagFault? {
    let rows = EtcdFlagTable.byName[argument.name] ?? []
    guard let etcd else {
      guard !rows.isEmpty else {
        return unknown(argument.name, to: "etcd", among: EtcdFlagTable.flags, isCertain: true)
      }
      return rows.contains { $0.value.accepts(argument.value) } ? nil : wrongValue(argument, rows[rows.count - 1])
    }
    let known = EtcdFlagTable.nearest(to: etcd)
    let isLookedAt = known.minor == etcd.minor && known.major == etcd.major
    let fault: EtcdFlagFault?
    if let row = rows.first(where: { $0.isKnown(to: known) }) {
      fault = row.value.accepts(argument.value) ? nil : wrongValue(argument, row)
    } else if let first = rows.flatMap(\.firstVersions).filter({ $0 > known }).min() {
      fault = tooNew(argument.name, etcd, first: first, isCertain: known.patch <= EtcdFlagTable.newest(known.minor))
    } else if let last = rows.flatMap(\.firstVersions).max() {
      fault = gone(argument.name, etcd, after: last, running: running)
    } else {
      let candidates = EtcdFlagTable.flags.filter { $0.isKnown(to: known) }
      fault = unknown(
        argument.name, to: "etcd \(etcd)", among: candidates,
        isCertain: known.patch <= EtcdFlagTable.newest(known.minor))
    }
    guard var fault else { return nil }
    if !isLookedAt {
      fault.isCertain = false
      fault.what = "etcd \(etcd) may not start with `\(argument.name)` as it is set"
      fault.why = "etcd \(known.minorText) would not, and Quorate does not know the flags of \(etcd.minorText)"
    }
    return fault
  }

  private static func unknown(
    _ name: String, to etcd: String, among candidates: [EtcdFlag], isCertain: Bool
  ) -> EtcdFlagFault {
    let near = EditDistance.nearest(name, among: candidates.filter { $0.value != .ignored }.map(\.name), most: 4)
    return EtcdFlagFault(
      isCertain: isCertain || near != nil, kind: .name,
      what: "\(etcd) \(isCertain || near != nil ? "does" : "may") not know the flag `\(name)`",
      why: "no member would start with it",
      fix: near.map { "did you mean `\($0)`?" } ?? "remove it, or write the flag as `etcd --help` shows it")
  }

  private static func tooNew(_ name: String, _ etcd: Version, first: Version, isCertain: Bool) -> EtcdFlagFault {
    let before = "experimental-" + name
    let isNamedOtherwise = EtcdFlagTable.knows(before, etcd)
    return EtcdFlagFault(
      isCertain: isCertain, kind: .name,
      what: "etcd \(etcd) \(isCertain ? "does" : "may") not know the flag `\(name)` yet",
      why: "it came with \(first); no member would start with it",
      fix: isNamedOtherwise
        ? "write `\(before)`, as it was called before" : "remove it, or use etcd \(first) or later")
  }

  private static func gone(_ name: String, _ etcd: Version, after last: Version, running: Version?) -> EtcdFlagFault {
    EtcdFlagFault(
      isCertain: true, kind: .name, what: "etcd \(etcd) no longer has the flag `\(name)`",
      why: "etcd \(last.minorText) was the last to have it; no member would start with it",
      fix: successor(of: name, for: [etcd] + [running].compactMap(\.self)).map { "write `\($0)` instead" }
        ?? "remove it")
  }

  private static func wrongValue(_ argument: EtcdArgument, _ flag: EtcdFlag) -> EtcdFlagFault {
    let value = argument.value.count > 60 ? argument.value.prefix(60) + "…" : argument.value[...]
    let unit = EtcdFlagUnit(of: flag)
    return EtcdFlagFault(
      isCertain: true, kind: .value, what: "`\(value)` is not a value that etcd accepts for `\(flag.name)`",
      why: "it accepts \(flag.value.description)\(unit.map { " (\($0.rawValue))" } ?? "")",
      fix: flag.value.meant(by: argument.value, unit: unit).map { "write `\($0)`" } ?? "correct the value")
  }

  /// The flag's replacement, if all of these versions know it. Experimental flags lost that prefix or became feature
  /// gates (etcd `server/features/etcd_features.go`, `ExperimentalFlagToFeatureMap`).
  private static func successor(of name: String, for versions: [Version]) -> String? {
    let renamed = ["debug": "log-level: debug", "log-output": "log-outputs", "log-package-levels": "log-level"]
    let gates = [
      "stop-grpc-service-on-defrag": "StopGRPCServiceOnDefrag", "initial-corrupt-check": "InitialCorruptCheck",
      "compact-hash-check-enabled": "CompactHashCheck", "enable-lease-checkpoint": "LeaseCheckpoint",
      "txn-mode-write-with-shared-buffer": "TxnModeWriteWithSharedBuffer",
      "enable-lease-checkpoint-persist": "LeaseCheckpointPersist",
    ]
    let plain = name.hasPrefix("experimental-") ? String(name.dropFirst(13)) : name
    let successor = renamed[name] ?? gates[plain].map { "feature-gates: \($0)=true" } ?? plain
    let flag = String(successor.prefix { $0 != ":" })
    return flag != name && versions.allSatisfy { EtcdFlagTable.knows(flag, $0) } ? successor : nil
  }
}

extension EtcdFlagTable {
  /// The version itself if its minor version is known, otherwise the newest one of the nearest known minor version.
  static func nearest(to etcd: Version) -> Version {
    guard etcd.major == 3 else { return Version(3, minors.upperBound, newest(minors.upperBound)) }
    let minor = min(max(etcd.minor, minors.lowerBound), minors.upperBound)
    return minor == etcd.minor ? etcd : Version(3, minor, newest(minor))
  }

  static func newest(_ minor: Int) -> Int { newestPatch[minor] ?? 0 }

  /// Whether an etcd knows a flag. For an unknown version, the nearest known one decides.
  static func knows(_ name: String, _ etcd: Version) -> Bool {
    let known = nearest(to: etcd)
    return byName[name]?.contains { $0.isKnown(to: known) } == true
  }
}

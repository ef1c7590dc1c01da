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
  ///   - others: The member's other arguments.
  /// - Returns: The fault; nil if there is none.
  package static func of(
    _ argument: EtcdArgument, for etcd: Version?, running: Version? = nil, besides others: [EtcdArgument] = []
  ) -> EtcdFlagFault? {
    let rows = EtcdFlagTable.byName[argument.name] ?? []
    guard let etcd else {
      guard !rows.isEmpty else {
        return unknown(argument.name, to: "etcd", among: EtcdFlagTable.flags, isCertain: true)
      }
      return valueFault(argument, rows.first { $0.value.accepts(argument.value) } ?? rows[rows.count - 1], for: nil)
    }
    let known = EtcdFlagTable.nearest(to: etcd)
    let isLookedAt = known.minor == etcd.minor && known.major == etcd.major
    let fault: EtcdFlagFault?
    if let row = rows.first(where: { $0.isKnown(to: known) }) {
      fault = valueFault(argument, row, for: known)
    } else if let first = rows.flatMap(\.firstVersions).filter({ $0 > known }).min() {
      fault = tooNew(argument, etcd, first: first, isCertain: known.patch <= EtcdFlagTable.newest(known.minor))
    } else if let last = rows.flatMap(\.firstVersions).max() {
      fault = gone(argument, etcd, after: last, running: running, besides: others)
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

  private static func tooNew(
    _ argument: EtcdArgument, _ etcd: Version, first: Version, isCertain: Bool
  ) -> EtcdFlagFault {
    let before = "experimental-" + argument.name
    var fix = "remove it, or use etcd \(first) or later"
    if EtcdFlagTable.knows(before, etcd) {
      fix = "write `\(before)`, as it was called before"
    } else if argument.name == EtcdGates.flag, let flags = flags(insteadOf: EtcdGates(argument.value), for: etcd) {
      fix = "write \(flags) instead"
    }
    return EtcdFlagFault(
      isCertain: isCertain, kind: .name,
      what: "etcd \(etcd) \(isCertain ? "does" : "may") not know the flag `\(argument.name)` yet",
      why: "it came with \(first); no member would start with it", fix: fix)
  }

  private static func gone(
    _ argument: EtcdArgument, _ etcd: Version, after last: Version, running: Version?, besides others: [EtcdArgument]
  ) -> EtcdFlagFault {
    var fix = "remove it"
    if let (flag, value) = successor(of: argument),
      [etcd, running ?? etcd].allSatisfy({ EtcdFlagTable.knows(flag, $0) })
    {
      fix = "write `\(flag)\(value.map { ": \($0)" } ?? "")` instead"
      if flag == EtcdGates.flag, let value, others.contains(where: { $0.name == flag }) {
        fix = "remove it, and add `\(value)` to `\(flag)`"
      }
    }
    return EtcdFlagFault(
      isCertain: true, kind: .name, what: "etcd \(etcd) no longer has the flag `\(argument.name)`",
      why: "etcd \(last.minorText) was the last to have it; no member would start with it", fix: fix)
  }

  private static func valueFault(_ argument: EtcdArgument, _ flag: EtcdFlag, for etcd: Version?) -> EtcdFlagFault? {
    guard flag.value.accepts(argument.value) else { return wrongValue(argument, flag) }
    return flag.value == .gates ? ofGates(argument.value, for: etcd) : nil
  }

  private static func wrongValue(_ argument: EtcdArgument, _ flag: EtcdFlag) -> EtcdFlagFault {
    let value = argument.value.count > 60 ? argument.value.prefix(60) + "…" : argument.value[...]
    let unit = EtcdFlagUnit(of: flag)
    return EtcdFlagFault(
      isCertain: true, kind: .value, what: "`\(value)` is not a value that etcd accepts for `\(flag.name)`",
      why: "it accepts \(flag.value.description)\(unit.map { " (\($0.rawValue))" } ?? "")",
      fix: flag.value.meant(by: argument.value, unit: unit).map { "write `\($0)`" } ?? "correct the value")
  }

  /// The flag that replaces an argument, with its value if that is another one. Experimental flags lost that prefix or
  /// became feature gates.
  private static func successor(of argument: EtcdArgument) -> (flag: String, value: String?)? {
    if let gate = EtcdGates.replacing[argument.name] { return (EtcdGates.flag, "\(gate)=\(argument.value)") }
    switch argument.name {
    case "debug": return ("log-level", "debug")
    case "log-output": return ("log-outputs", nil)
    case "log-package-levels": return ("log-level", nil)
    default: return argument.nameWithoutPrefix.map { ($0, nil) }
    }
  }
}

extension EtcdArgument {
  /// The name without `experimental-`; nil if it does not begin with that.
  var nameWithoutPrefix: String? {
    name.hasPrefix("experimental-") ? String(name.trimmingPrefix("experimental-")) : nil
  }

  /// What it sets, by the newest name: a flag's, or a feature gate's.
  var setting: String { EtcdGates.replacing[name] ?? nameWithoutPrefix ?? name }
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
  package static func knows(_ name: String, _ etcd: Version) -> Bool {
    let known = nearest(to: etcd)
    return byName[name]?.contains { $0.isKnown(to: known) } == true
  }
}

/// Feature gates that an etcd does not have.
extension EtcdFlagFault {
  /// The first unknown gate in a value of `feature-gates`; nil if there is none.
  ///
  /// - Parameter etcd: A version in ``EtcdFlagTable``; nil: any of them will do.
  static func ofGates(_ value: String, for etcd: Version?) -> EtcdFlagFault? {
    let minor = etcd?.minor ?? EtcdFlagTable.minors.upperBound
    let known = EtcdGates.since.filter { $0.value <= minor }.keys.sorted()
    guard let gate = EtcdGates(value).settings.first(where: { !known.contains($0.name) })?.name else { return nil }
    let near = EtcdGates.since[gate] == nil ? EditDistance.nearest(gate, among: known, most: 4) : nil
    // A later patch release may have more gates.
    let isCertain = near != nil || (etcd.map { $0.patch <= EtcdFlagTable.newest(minor) } ?? true)
    let what =
      "\(etcd.map { "etcd \($0)" } ?? "etcd") \(isCertain ? "does" : "may") not know the feature gate `\(gate.prefix(60))`"
    if let since = EtcdGates.since[gate] {
      return EtcdFlagFault(
        isCertain: isCertain, kind: .value, what: what + " yet",
        why: "it came with 3.\(since); no member would start with it", fix: "remove it, or use etcd 3.\(since) or later"
      )
    }
    return EtcdFlagFault(
      isCertain: isCertain, kind: .value, what: what, why: "no member would start with it",
      fix: near.map { "did you mean `\($0)`?" } ?? "remove it, or choose one of \(known.joined(separator: ", "))")
  }

  /// What to write for gates before etcd 3.6; nil if one of them has no flag in that version.
  static func flags(insteadOf gates: EtcdGates, for etcd: Version) -> String? {
    let flags = gates.settings.compactMap { gate in
      EtcdGates.flag(replacedBy: gate.name).flatMap { EtcdFlagTable.knows($0, etcd) ? "`\($0): \(gate.value)`" : nil }
    }
    return flags.isEmpty || flags.count < gates.settings.count ? nil : flags.joined(separator: " and ")
  }
}

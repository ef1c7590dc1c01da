extension EtcdFlagFault {
  /// What would keep a member from starting with its extra arguments. The configuration is checked by the same rules,
  /// but if it does not say which etcd the hosts have, only this check knows the version.
  ///
  /// - Parameters:
  ///   - member: The member.
  ///   - etcd: The version that it starts as; nil: it is not known.
  ///   - running: The version that it runs; nil: it does not run, or does not say it.
  package static func findings(for member: MemberContext, etcd: Version?, running: Version? = nil) -> [Finding] {
    let faults =
      member.extraArguments.compactMap { of($0, for: etcd, running: running, besides: member.extraArguments) }
      + ofPairs(in: member.extraArguments).map(\.fault)
    return faults.filter(\.isCertain).map { fault in
      Finding(
        .error, code: fault.kind.rawValue, host: member.host.name, what: fault.what, why: fault.why,
        fix: fault.fix)
    }
  }

  /// Values that are valid alone but not together, with their flags: before it starts, etcd compares some values with
  /// others (etcd `embed/config.go`, `Validate`).
  ///
  /// - Parameter arguments: All of a member's arguments. If a name occurs twice, the last one counts.
  package static func ofPairs(in arguments: [EtcdArgument]) -> [(flags: [String], fault: EtcdFlagFault)] {
    spellings(arguments) + [elections(arguments), checkpoints(arguments), protocols(arguments)].compactMap(\.self)
  }

  /// Settings that are given under their old name and under the new one. etcd 3.6 knows both names, and refuses the
  /// pair even if the values are equal.
  package static func spellings(_ arguments: [EtcdArgument]) -> [(flags: [String], fault: EtcdFlagFault)] {
    let gates = EtcdGates(in: arguments)
    return arguments.filter { $0.nameWithoutPrefix != nil }.compactMap { old in
      let isGate = gates[old.setting] != nil
      guard isGate || arguments.contains(where: { $0.name == old.setting }) else { return nil }
      return (
        [old.name, isGate ? EtcdGates.flag : old.setting],
        EtcdFlagFault(
          isCertain: true, kind: .value,
          what: "etcd does not start with both `\(old.name)` and \(isGate ? "the feature gate " : "")`\(old.setting)`",
          why: "they are the old and the new name of one setting",
          fix: "keep only one: the new name from etcd 3.6 on, the old one before")
      )
    }
  }

  private static func protocols(_ arguments: [EtcdArgument]) -> ([String], EtcdFlagFault)? {
    func value(_ name: String) -> String { arguments.last { $0.name == name }?.value ?? "" }
    guard value("tls-min-version") == "TLS1.3" else { return nil }
    let (other, why) =
      value("tls-max-version") == "TLS1.2"
      ? ("tls-max-version", "the minimum is above the maximum")
      : ("cipher-suites", "the cipher suites of TLS 1.3 cannot be chosen")
    guard !value(other).isEmpty else { return nil }
    return (
      [other, "tls-min-version"],
      EtcdFlagFault(
        isCertain: true, kind: .value, what: "etcd does not start with `tls-min-version: TLS1.3` and this `\(other)`",
        why: why, fix: "remove one of them")
    )
  }

  private static func elections(_ arguments: [EtcdArgument]) -> ([String], EtcdFlagFault)? {
    func milliseconds(_ name: String) -> UInt64? {
      arguments.last { $0.name == name }.flatMap { EtcdFlagValue.magnitude($0.value[...]) }
    }
    let (heartbeat, election) = (milliseconds("heartbeat-interval"), milliseconds("election-timeout"))
    let (beat, timeout) = (heartbeat ?? 100, election ?? 1000)
    let longest: UInt64 = 50_000
    func fault(_ why: String, _ fix: String) -> EtcdFlagFault {
      EtcdFlagFault(
        isCertain: true, kind: .value,
        what: "etcd does not start with `heartbeat-interval` \(beat) and `election-timeout` \(timeout)", why: why,
        fix: fix)
    }
    if heartbeat == 0 {
      return (["heartbeat-interval"], fault("members must hear from their leader regularly", "write `100`"))
    }
    if let election, election > longest {
      return (
        ["election-timeout"], fault("an election timeout is at most \(longest) ms", "write `1000`, or up to `50000`")
      )
    }
    guard heartbeat != nil || election != nil, beat > timeout / 5 else { return nil }
    let fitting =
      beat <= longest / 10 ? "set `election-timeout: \(max(beat * 10, 1000))`" : "set a shorter `heartbeat-interval`"
    return (
      ["heartbeat-interval", "election-timeout"],
      fault("the election timeout must be at least five heartbeats, and ten are usual", fitting)
    )
  }

  /// Lease checkpoints can be persisted only if they are sent. etcd 3.6 made both flags feature gates, and accepts
  /// both forms.
  private static func checkpoints(_ arguments: [EtcdArgument]) -> ([String], EtcdFlagFault)? {
    let gates = EtcdGates(in: arguments).settings
    func isOn(_ name: String) -> Bool {
      (arguments + gates).last { $0.name == name }.flatMap { EtcdFlagValue.boolean($0.value) } == true
    }
    func fault(_ persist: String, _ sends: String, fix: String) -> EtcdFlagFault {
      EtcdFlagFault(
        isCertain: true, kind: .value, what: "etcd does not start with only `\(persist)`",
        why: "it stores what `\(sends)` sends", fix: fix)
    }
    let flag = "experimental-enable-lease-checkpoint"
    guard !isOn("LeaseCheckpoint") else { return nil }
    if isOn(flag + "-persist"), !isOn(flag) {
      return ([flag + "-persist"], fault(flag + "-persist", flag, fix: "set `\(flag): true` too"))
    }
    guard isOn("LeaseCheckpointPersist") else { return nil }
    return (
      ["feature-gates"],
      fault("LeaseCheckpointPersist", "LeaseCheckpoint", fix: "add `LeaseCheckpoint=true` to `feature-gates`")
    )
  }
}

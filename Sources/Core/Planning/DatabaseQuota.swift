/// The quota of the members' databases (`quota-backend-bytes`). During an alarm for space, a larger quota is part of
/// what ends the alarm: nothing else may be changed, and if the data needs the room, nothing else helps.
struct DatabaseQuota {
  let input: PlanInput

  /// The quota that a member runs with, in bytes; `Int64.max` if it has none. Since 3.6 etcd reports it; before that,
  /// the manifest has it.
  func running(of member: MemberObservation) -> Int64 {
    if let said = member.status?.databaseQuota { return Self.quota(said) }
    guard let host = input.hosts.first(where: { $0.host.name == member.host }),
      let manifest = host.existing.manifest.lazy.compactMap({ host.seen($0.path).text }).first
    else { return wanted(of: member.host) }
    return Self.quota(MemberManifest(manifest).flags[Self.flag])
  }

  /// The quota that the configuration gives a host's member, in bytes; `Int64.max` if it gives none.
  func wanted(of host: String) -> Int64 {
    input.spec.quota(on: input.spec.hosts.first { $0.name == host })
  }

  /// What says how a larger quota comes to the members.
  func raisingText(of member: MemberObservation, for size: Int64) -> String {
    var quota = max(running(of: member), wanted(of: member.host))
    guard quota == running(of: member) || quota <= size else {
      return "the configuration has a larger quota, but also other changes to the member: undo those until the alarm "
        + "is cleared"
    }
    while quota <= size, quota < 1 << 62 { quota *= 2 }
    let setting =
      "set \(Self.flag): \(quota) in etcd.extraArgs; quorate alarms disarm then restarts the members with it"
    // `MaxQuotaBytes`; etcd starts with more, and logs a warning.
    return quota > 8 << 30 ? setting + ". etcd advises against more than 8 GiB: find out first what fills it" : setting
  }

  static let flag = "quota-backend-bytes"

  fileprivate static func quota(_ value: String?) -> Int64 { quota(value.flatMap(EtcdFlagValue.integer) ?? 0) }

  /// What the flag's number means (etcd `server/storage/quota.go`, in 3.4 `etcdserver/quota.go`, `NewBackendQuota`): 0 is the
  /// default of 2 GiB, and with a negative number the database may grow without end.
  fileprivate static func quota(_ number: Int64) -> Int64 { number < 0 ? .max : number == 0 ? 2 << 30 : number }
}

extension ClusterSpec {
  /// The quota that the configuration gives a host's member, in bytes.
  package func quota(on host: HostSpec?) -> Int64 {
    DatabaseQuota.quota(((host?.extraArguments ?? []) + extraArguments).first { $0.name == DatabaseQuota.flag }?.value)
  }
}

extension ClusterObservation {
  /// Which right etcd's authentication denies this program, if a member says so, and that member's host.
  public var denied: (host: String, denial: EtcdDenial)? {
    members.lazy.compactMap { member in member.denial.map { (member.host, $0) } }.first
  }

  /// Reports that etcd's authentication keeps this program from managing the cluster. It is an error if not even the
  /// members are known, because then their silence proves nothing.
  var denialFinding: Finding? {
    guard let (_, denial) = denied else { return nil }
    let isBlind = !members.contains { $0.memberList != nil }
    return Finding(
      isBlind ? .error : .warning, code: .etcdDenied,
      what: isBlind
        ? "etcd does not let Quorate list the members" : "etcd lets Quorate list the members, but not change them",
      why: denial.why, fix: denial.fix)
  }

}

extension PlanInput {
  /// Withdraws the refusal of data without a member's record, if its own log proves that it is this cluster's: the host
  /// was reinstalled or reset, and has kept its data disk.
  ///
  /// - Parameters:
  ///   - members: Ids of members that are known to be this cluster's.
  ///   - adopted: A cluster whose members the verb takes over. If they are all down, none can confirm its data.
  mutating func recognizeOwnData(
    members: [EtcdID] = [], adopted: AdoptedCluster? = nil, by assessment: ClusterAssessment
  ) async {
    guard findings.contains(where: { $0.subject == .foreignData }) else { return }
    let logs = await assessment.logs(on: hosts.filter { $0.observed.hasData($0.host.layout) }.map(\.host))
    let records = hosts.compactMap { $0.observed.record($0.host.layout) }.filter { $0.cluster == spec.name }
    let removals = hosts.compactMap { $0.observed.removal($0.host.layout) }.filter { $0.cluster == spec.name }
    var clusters = Set(records.compactMap(\.clusterID) + removals.map(\.clusterID))
    clusters.formUnion(records.flatMap { $0.formerClusters ?? [] }.map(\.clusterID))
    clusters.formUnion(logs.filter { $0.memberID.map(members.contains) == true }.compactMap(\.clusterID?.description))
    for host in hosts {
      guard let id = logs.first(where: { $0.host == host.host.name })?.clusterID?.description else { continue }
      // An etcd that runs there is not Quorate's, and would not be stopped, unless it is adopted.
      guard id == adopted?.clusterID || clusters.contains(id) && !host.observed.listens(on: host.host.peerEndpoint)
      else { continue }
      findings.removeAll { $0.subject == .foreignData && $0.host == host.host.name }
    }
  }
}

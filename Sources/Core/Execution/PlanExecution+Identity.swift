/// The ids of a founded member, for its host's record. They are in the answer that the gate needs anyway.
extension PlanExecution {
  /// How long a member that was healthy may take to answer again: a kubelet may restart a pod that it has just started.
  private static let identityTimeout = Duration.seconds(60)

  /// Whether a host's steps write a record whose ids are not known yet.
  func lacksIDs(_ host: HostSteps, _ slots: SlotValues) -> Bool {
    let record = Slot.record(of: host.host)
    return plan.foundsCluster && !slots.holds(record)
      && host.steps.contains { step in
        if case .write(let change) = step, case .slot(record) = change.file.content { true } else { false }
      }
  }

  /// Asks all members, until the one on a host returns the member list. Its header has that member's ids.
  ///
  /// - Parameter seen: What the members answered before, if that is recent enough.
  /// - Returns: The host's record in its slot, and the answers that it was made from.
  func identify(
    _ host: String, in stage: Stage.ID, seen: ClusterObservation?
  ) async throws(RunFailure) -> (slots: SlotValues, observation: ClusterObservation) {
    let deadline = settings.clock.now + Self.identityTimeout
    var observation = if let seen { seen } else { await observe() }
    while true {
      let member = observation[host]
      if let header = member?.memberList?.header {
        var record = MemberRecord(
          cluster: plan.spec.name, member: host, token: plan.token, clusterID: "\(header.clusterID)",
          memberID: "\(header.memberID)", serviceManager: plan.spec.memberRunner,
          validitySeconds: plan.spec.certificates.validitySeconds)
        let written = plan.writtenRecord(of: host)
        (record.madeFolders, record.formerClusters) = (written?.madeFolders, written?.formerClusters)
        (record.dataMount, record.serviceFiles) = (written?.dataMount, written?.serviceFiles)
        var slots = SlotValues()
        slots.set(Slot.record(of: host), record.json)
        return (slots, observation)
      }
      guard !stop.isRequested, await settings.clock.pause(.milliseconds(250), before: deadline)
      else {
        throw RunFailure(
          host: host, stage: stage, code: "etcd.no-answer", what: "\(host)'s member did not return the member list",
          why: member?.silence ?? member?.health.reason ?? "it is healthy, but nothing answered at its client URL",
          fix: "look at etcd's log on the host, then run the same command again")
      }
      observation = await observe()
    }
  }
}

extension Plan {
  /// The record that the plan writes before the member knows its ids, or that is there already.
  func writtenRecord(of name: String) -> MemberRecord? {
    guard let host = hosts.first(where: { $0.name == name }) else { return nil }
    for (_, steps) in self.steps(for: name) {
      for case .write(let change) in steps where change.file.path == host.layout.memberRecord {
        if case .bytes(let bytes) = change.file.content { return MemberRecord(json: bytes) }
        if let seen = change.seen.content { return MemberRecord(json: seen) }
      }
    }
    return nil
  }
}

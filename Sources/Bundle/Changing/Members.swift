internal import QuorateConfiguration
internal import QuorateCore

/// Changes of members. The list of hosts changes with them, in ``spec`` and in the configuration's file.
extension ManagedCluster {
  /// Adds members, one at a time. Each starts as a learner, and gets its vote once it has caught up.
  @discardableResult
  public mutating func addMembers(_ members: [NewMember]) async throws(ClusterProblem) -> ClusterChange {
    let new = try members.map { member throws(ClusterProblem) in try isKnown(member) ? nil : member }
    return try await change(
      new.compactMap { $0.map { .add(name: $0.name, entry: $0.text) } }, by: .addMember(members.map(\.name)))
  }

  /// Removes members. Their data stays on their hosts.
  @discardableResult
  public mutating func removeMembers(_ names: [String]) async throws(ClusterProblem) -> ClusterChange {
    // One that the configuration does not have may still be a member.
    let known = names.filter { name in spec.hosts.contains { $0.name == name } }
    return try await change(known.map { .remove(name: $0) }, by: .removeMember(names))
  }

  /// Replaces a member. If the old one serves, the new one joins first.
  @discardableResult
  public mutating func replaceMember(_ old: String, with new: NewMember) async throws(ClusterProblem) -> ClusterChange {
    guard old != new.name else {
      let failure = RunFailure(
        code: "usage.same-name", what: "a member cannot be replaced by one with the same name",
        why: "two members with one name cannot be told apart while both exist",
        fix: "give the new member another name; if the host was reinstalled, correct its address in the "
          + "configuration, and quorate apply repairs the member")
      throw ClusterProblem([failure], now: ClusterProblem.nothingDone)
    }
    guard spec.hosts.map(\.name) != [old] else {
      let failure = RunFailure(
        code: "usage.only-member", what: "\(old) is the only member, and cannot be replaced in one step",
        why: "a replacement needs a member that stays",
        fix:
          "set `allowEvenMembers: true`, add the new member (quorate member add NAME=ADDRESS), then remove \(old). If "
          + "its data is lost, put the new host into the configuration, and run quorate restore FILE")
      throw ClusterProblem([failure], now: ClusterProblem.nothingDone)
    }
    let (isOldThere, isNewThere) = (spec.hosts.contains { $0.name == old }, try isKnown(new))
    // If it was removed from the configuration before, an even number of hosts remains.
    if !isNewThere, !spec.hosts.count.isMultiple(of: 2), !spec.allowEvenMembers { try expect(host: old) }
    let changes: [HostListEdit.Change] =
      switch (isOldThere, isNewThere) {
      case (true, false): [.replace(name: old, by: new.name, entry: new.text)]
      case (true, true): [.remove(name: old)]
      case (false, false): [.add(name: new.name, entry: new.text)]
      case (false, true): []
      }
    return try await change(changes, by: .replaceMember(old, with: new.name))
  }

  private mutating func change(
    _ changes: [HostListEdit.Change], by request: PlanRequest
  ) async throws(ClusterProblem) -> ClusterChange {
    let edit = try MemberEdit(changes, of: self)
    // Also after a failure: with the old hosts, the next call would take the change back.
    defer {
      if edit.change?.isWritten == true { (spec.hosts, loaded) = (edit.cluster.spec.hosts, edit.cluster.loaded) }
    }
    return try await edit.cluster.perform(request, writing: edit.change)
  }

  /// Whether the configuration has a host already.
  func isKnown(_ new: NewMember) throws(ClusterProblem) -> Bool {
    guard let host = spec.hosts.first(where: { $0.name == new.name }) else { return false }
    guard host.address != new.address else { return true }
    let failure = RunFailure(
      host: new.name, code: "usage.other-address",
      what: "the configuration has \(new.name) at \(host.address), not at \(new.address)",
      why: "a member keeps its name and its address", fix: "give the new member another name")
    throw ClusterProblem([failure], now: ClusterProblem.nothingDone)
  }
}

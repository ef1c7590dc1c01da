import Synchronization
import Testing

@testable import QuorateCore

/// The look at members after a run was killed.
@Suite struct EndedRunSurveyTests {
  /// How often the members are looked at, if one of them has an old list in the first looks.
  private func looks(lagging: Int) async -> Int {
    let counter = Atomic(0)
    return await ClusterRun.lookUntilMembersAgree(SimulatedTime().clock) {
      let count = counter.add(1, ordering: .relaxed).newValue
      var members = ObservedClusters(states: [.healthy, .healthy, .healthy]).observation
      if count <= lagging { members.members[2].memberList?.members.removeLast() }
      return (count, members)
    }
  }

  @Test func `A member that has not heard of the killed run's last change is waited for`() async {
    #expect(await looks(lagging: 0) == 1)
    #expect(await looks(lagging: 2) == 3)
  }

  @Test func `Members that go on disagreeing are given up on`() async {
    #expect(await looks(lagging: .max) == 11)
  }
}

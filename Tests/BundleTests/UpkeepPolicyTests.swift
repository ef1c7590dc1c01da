import QuorateCore
import Testing

@testable import QuorateBundle

/// What `upkeep` decides. `UpkeepRunScenarios` has real clusters.
@Suite struct UpkeepPolicyTests {
  private static let now = Instant(secondsSinceEpoch: 1_800_000_000)

  /// The decision about databases with a quota of 1000 MiB.
  private func decision(
    size: Int64, inUse: Int64, members: Int = 3, _ change: (inout UpkeepFacts) -> Void = { _ in }
  ) -> UpkeepDecision {
    var policy = UpkeepPolicy()
    (policy.defragmentation, policy.renews) = (UpkeepPolicy.Defragmentation(), true)
    var facts = UpkeepFacts(now: Self.now)
    facts.databases = Array(
      repeating: .init(bytes: size << 20, bytesInUse: inUse << 20, quota: 1000 << 20), count: members)
    change(&facts)
    return UpkeepDecision(policy, facts)
  }

  private func outcomes(_ decision: UpkeepDecision) -> [String] {
    decision.items.map { "\($0.task.name) \($0.outcome)" } + decision.troubles.map(\.code)
  }

  @Test(arguments: [1, 2, 3] as [UInt64]) func `No rule is broken in two years of random faults`(seed: UInt64) throws {
    var simulation = UpkeepSimulation(seed: seed)
    try simulation.live(days: 730)
    #expect(simulation.broken.isEmpty)
    #expect(Set(UpkeepSimulation.Sight.allCases).subtracting(simulation.sights).isEmpty)
  }

  @Test func `A renewal waits for a database near its quota, and a routine defragmentation for a renewal`() {
    #expect(
      outcomes(decision(size: 800, inUse: 100) { $0.areCertificatesDue = true }) == ["defrag due", "renew later"])
    #expect(
      outcomes(decision(size: 790, inUse: 100) { $0.areCertificatesDue = true }) == ["renew due", "defrag later"])
  }

  @Test func `After a failed proof, a new snapshot is proven, and nothing is pruned for it`() {
    var policy = UpkeepPolicy()
    (policy.backupSeconds, policy.proofSeconds, policy.keep) = (6 * 3600, 24 * 3600, UpkeepPolicy.Keep())
    var facts = UpkeepFacts(now: Self.now)
    (facts.lastBackup, facts.isLatestRefuted) = (Self.now.advanced(bySeconds: -3600), true)
    #expect(outcomes(UpkeepDecision(policy, facts)) == ["backup due", "proof due"])
  }

  @Test func `The history is dropped only if the database would stay large`() {
    #expect(!decision(size: 850, inUse: 500).compacts)
    #expect(decision(size: 850, inUse: 700).compacts)
  }

  @Test(arguments: [1, 2]) func `A cluster that would stop is not defragmented`(members: Int) {
    #expect(outcomes(decision(size: 500, inUse: 100, members: members)) == ["defrag held"])
    let full = decision(size: 900, inUse: 100, members: members)
    #expect(outcomes(full) == ["defrag held", "upkeep.full"])
    #expect(full.troubles.first?.fix.hasSuffix("quorate defrag --accept-downtime") == true)
  }

  @Test func `A database that nears its quota during a pause needs a person`() {
    #expect(outcomes(decision(size: 500, inUse: 100) { $0.obstacle = "a is paused" }) == ["defrag held"])
    #expect(
      outcomes(decision(size: 900, inUse: 100) { $0.obstacle = "a is paused" }) == ["defrag held", "upkeep.full"])
  }

  @Test func `A database that its data fills is not defragmented in every run`() {
    func after(_ hours: Int64, size: Int64, inUse: Int64) -> [String] {
      outcomes(
        decision(size: size, inUse: inUse) {
          $0.record = $0.record.finishing(
            .defrag, at: Self.now.advanced(bySeconds: -hours * 3600), databaseBytes: 790 << 20)
        })
    }
    #expect(after(1, size: 810, inUse: 810) == ["defrag held", "upkeep.full"])
    #expect(after(1, size: 850, inUse: 850) == ["defrag due"])
    #expect(after(1, size: 810, inUse: 600) == ["defrag due"])
    #expect(after(24, size: 810, inUse: 810) == ["defrag due"])
  }
}

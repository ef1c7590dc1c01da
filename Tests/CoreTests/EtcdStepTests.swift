import Foundation
import Testing

@testable import QuorateCore

/// Calls to etcd as steps of a run.
@Suite struct EtcdStepTests {
  /// Three members that serve. The first one leads.
  private let observation = ObservedClusters(states: [.healthy, .healthy, .healthy]).observation

  private func moveLeader(_ run: TrialRun, to target: String?, from host: String) async -> RunFailure? {
    do throws(RunFailure) {
      _ = try await run.execution.changeEtcd(.moveLeader(to: target), of: host, .leader, knowing: observation)
      return nil
    } catch { return error }
  }

  @Test func `A run that has lost its lock asks no member for a change`() async throws {
    try await TemporaryFolder.with { folder in
      let run = try TrialRun(in: folder, lockedBy: "ben")
      let failure = await moveLeader(run, to: "infra1", from: "infra0")
      #expect(failure?.code == "host.holding", "\(String(describing: failure))")
      #expect(run.member.asked.isEmpty)
    }
  }

  @Test func `A member that has lost the lead is not made leader by asking again`() async throws {
    try await TemporaryFolder.with { folder in
      let run = try TrialRun(in: folder)
      let failure = await moveLeader(run, to: nil, from: "infra0")
      #expect(failure == nil)
      #expect(run.member.asked == [ObservedClusters.id(2)])
      // By now, another member leads than the one in the step.
      let second = await moveLeader(run, to: nil, from: "infra1")
      #expect(second == nil)
      #expect(run.member.asked.count == 1)
    }
  }

  @Test func `A call that the user cancelled is not blamed on etcd`() async throws {
    try await TemporaryFolder.with { folder in
      let run = try TrialRun(in: folder, isCutOff: true)
      // In its own task, because the member cancels the task that asks it.
      let failure = await Task { await moveLeader(run, to: "infra1", from: "infra0") }.value
      #expect(run.member.asked.count == 1)
      #expect(failure?.code == "transport.cancelled", "\(String(describing: failure))")
    }
  }

  /// Three members of 3.6 that know of a downgrade to 3.5, with the versions of their storage.
  private func goingBack(storage: [String]) -> ClusterFacts {
    var observation = ObservedClusters(states: [.healthy, .healthy, .healthy], version: "3.6.11").observation
    for (index, version) in storage.enumerated() {
      observation.members[index].status?.downgradeTarget = "3.5.0"
      observation.members[index].status?.storageVersion = version
    }
    return ClusterFacts(observation)
  }

  @Test func `A downgrade is enabled once, and is done only when every member has migrated its storage`() async throws {
    try await TemporaryFolder.with { folder in
      let run = try TrialRun(in: folder)
      var areDone: [Bool] = []
      for storage in [[], ["3.6.0"], ["3.5.0", "3.5.0", "3.6.0"], ["3.5.0", "3.5.0", "3.5.0"]] {
        let attempt = await run.execution.enableDowngrade(to: Version(3, 5, 32), goingBack(storage: storage))
        if case .refused(let why, _, _) = attempt { Issue.record("\(why)") }
        if case .done = attempt { areDone.append(true) } else { areDone.append(false) }
      }
      #expect(areDone == [false, false, false, true])
      #expect(run.member.downgrades == ["enable 3.5"])
    }
  }

  @Test func `A downgrade right after an upgrade waits until the storage has followed`() async throws {
    try await TemporaryFolder.with { folder in
      let run = try TrialRun(in: folder)
      var observation = goingBack(storage: []).observation
      observation.members[2].status?.storageVersion = "3.5.0"
      guard case .again(let why) = await run.execution.enableDowngrade(to: Version(3, 5, 32), ClusterFacts(observation))
      else {
        Issue.record("it does not wait")
        return
      }
      #expect(why == "infra2 runs etcd 3.6, and its storage still has version 3.5")
      #expect(run.member.downgrades.isEmpty)
    }
  }

  @Test func `A downgrade is cancelled only if one was enabled`() async throws {
    try await TemporaryFolder.with { folder in
      let run = try TrialRun(in: folder)
      _ = await run.execution.cancelDowngrade(goingBack(storage: []))
      #expect(run.member.downgrades.isEmpty)
      _ = await run.execution.cancelDowngrade(goingBack(storage: ["3.6.0", "3.6.0", "3.6.0"]))
      #expect(run.member.downgrades == ["cancel 3.5"])
    }
  }

  @Test func `A member that restarts during founding is asked for its id again`() async throws {
    try await TemporaryFolder.with { folder in
      try folder.write("list", EtcdGatewayTests.list, mode: 0o644)
      try await folder.writeProgram("curl", "#!/bin/sh\n" + Self.answering)
      let run = try TrialRun(in: folder, programs: folder.path)
      let gone = ObservedClusters(states: [.unreachable, .healthy, .healthy]).observation
      try #require(gone["infra0"]?.memberList == nil)
      let identified = try await run.execution.identify("infra0", in: .hardening, seen: gone)
      #expect(identified.slots.holds(Slot.record(of: "infra0")))
      #expect(identified.observation["infra0"]?.memberList != nil)
    }
  }

  @Test func `The answers that the gate has seen are enough for a member's ids`() async throws {
    try await TemporaryFolder.with { folder in
      try await folder.writeProgram("curl", "#!/bin/sh\n: >\"${0%/*}/asked\"\n")
      let run = try TrialRun(in: folder, programs: folder.path)
      let seen = ObservedClusters(states: [.healthy, .healthy, .healthy]).observation
      let identified = try await run.execution.identify("infra1", in: .hardening, seen: seen)
      #expect(identified.slots.holds(Slot.record(of: "infra1")))
      #expect(!FileManager.default.fileExists(atPath: folder.path + "/asked"))
    }
  }

  @Test func `A member that never returns its ids is named, with the reason`() async throws {
    try await TemporaryFolder.with { folder in
      let run = try TrialRun(in: folder)
      // Otherwise it would be asked for a minute.
      run.execution.stop.request()
      let gone = ObservedClusters(states: [.unreachable, .healthy, .healthy]).observation
      let failure = await #expect(throws: RunFailure.self) {
        try await run.execution.identify("infra0", in: .hardening, seen: gone)
      }
      #expect(failure?.code == "etcd.no-answer")
      #expect(failure?.host == "infra0")
      #expect(failure?.why == gone["infra0"]?.health.reason)
    }
  }

  /// What a curl prints that has asked for the member list, the status, the alarms and the health.
  private static let answering = #"""
    cat "${0%/*}/list"
    printf '\n#200\n{}\n#200\n{}\n#200\n{"health":"true"}\n#200\n'
    """#

  @Test func `root's curlrc does not affect calls to a member`() async throws {
    try await TemporaryFolder.with { folder in
      try folder.write("list", EtcdGatewayTests.list, mode: 0o644)
      try await folder.writeProgram(
        "curl",
        #"""
        #!/bin/sh
        # curl leaves its configuration files alone where -q comes first (curl.1); `include` there would print headers.
        [ "$1" = -q ] || printf 'HTTP/2 200\n\n'
        \#(Self.answering)
        """#)
      let run = try TrialRun(in: folder, programs: folder.path)
      #expect(await run.execution.observe()["infra0"]?.memberList != nil)
    }
  }

  @Test func `If the user cancels an issuer's pause, the run reports no fault`() {
    #expect(RunFailure(issuing: CancellationError(), stage: .files).code == "transport.cancelled")
  }

  @Test(arguments: zip(["snapshot.file", "snapshot.command"], ["transport.unsupported", "snapshot.command"]))
  func `The reason why a host refuses a snapshot is not hidden by the broken pipe that follows`(
    _ cause: String, _ told: String
  ) async throws {
    let source = SnapshotSource { () async throws(RunFailure) -> SnapshotSource.Stream in
      SnapshotSource.Stream(descriptor: -1) {
        RunFailure(code: cause, what: "cannot write the snapshot", why: "Broken pipe")
      }
    }
    try await TemporaryFolder.with { folder in
      let run = try TrialRun(in: folder, source: source)
      // The hosts in this test cannot read from descriptors.
      let failure = await #expect(throws: RunFailure.self) {
        try await run.execution.receive(
          SnapshotUpload(path: folder.path + "/snapshot.db", bytes: 1, sha256: ""), on: "infra0", .preparing)
      }
      #expect(failure?.code == told)
    }
  }
}

import Testing

@testable import QuorateCore

/// The run does not wait for a start that has failed, but waits for a slow one.
@Suite struct FailedStartTests {
  @Test(arguments: HostProgramTests.shells)
  func `A start that fails ends the wait at once, and says why`(_ shell: String) async throws {
    let endpoint = NetworkEndpoint(address: .loopbackV4, port: 1)
    let failure = HostCommand(["sh", "-c", "[ \"$QUORATE_SECONDS\" -ge 1 ] && echo \"$1\"", "x", "etcd's end: | 2"])
    let error = await #expect(throws: HostProgramError.self) {
      // The test's time limit would end before this.
      try await perform([.await(endpoint, seconds: 3600, restarted: false, failure: failure)], shell: shell)
    }
    #expect(error?.why == "the member does not come up: etcd's end: | 2")
  }

  @Test func `A start that failed once, or that no one calls failed, is still waited for`() async throws {
    try await TemporaryFolder.with { folder in
      let endpoint = NetworkEndpoint(address: .loopbackV4, port: 1)
      // It reports a failure every other time only, so the report was about the previous start.
      let once = HostCommand([
        "sh", "-c", "[ -e \"$1\" ] && rm \"$1\" || { : >\"$1\"; echo failed; }", "x", folder.path + "/x",
      ])
      for failure in [once, HostCommand(["true"]), HostCommand(["false"])] {
        let error = await #expect(throws: HostProgramError.self) {
          try await perform([.await(endpoint, seconds: 5, restarted: false, failure: failure)])
        }
        #expect(error?.why == "not healthy after 5 s: nothing listens on 127.0.0.1 port 1")
      }
    }
  }

  @Test func `Members that are starting or electing are waited for, and those that will not come are not`() {
    func mayRecover(_ states: [ObservedClusters.State], without hopeless: Set<String> = [], alarm: Bool = false)
      -> Bool
    {
      let observation = ObservedClusters(states: states, alarm: alarm).observation
      return ClusterHealth(observation).mayRecover(observation, without: hopeless)
    }
    #expect(mayRecover([.unhealthy, .unhealthy, .unhealthy]))
    #expect(mayRecover([.unreachable, .unreachable, .unreachable]))
    #expect(mayRecover([.healthy, .healthy, .unreachable]))
    #expect(!mayRecover([.healthy, .healthy, .healthy]))
    #expect(!mayRecover([.healthy, .healthy, .unreachable], without: ["infra2"]))
    #expect(mayRecover([.healthy, .unreachable, .unreachable], without: ["infra2"]))
    #expect(!mayRecover([.unhealthy, .unreachable, .unreachable], without: ["infra1", "infra2"]))
    #expect(!mayRecover([.healthy, .healthy, .unreachable], alarm: true))
  }

  @discardableResult
  private func perform(_ operations: [HostOperation], shell: String = "sh") async throws -> HostAnswer {
    try await ShellTransport(shell: shell).perform(operations)
  }
}
